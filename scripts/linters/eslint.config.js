// ESLint's recommended rules. The pages run in a browser, and everything else in Node.
'use strict';

const js = require('@eslint/js');
const globals = require('globals');

const pages = ['libs/console/**'];

module.exports = [
  js.configs.recommended,
  { files: pages.map((folder) => `${folder}/*.js`), languageOptions: { globals: globals.browser } },
  { ignores: pages, languageOptions: { sourceType: 'commonjs', globals: globals.node } },
];
