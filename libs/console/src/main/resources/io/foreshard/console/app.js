// Shows the page that the address names, keeps its sources up to date, and watches the executor that serves it.
//
// A page is a function of the address's parameters that returns its title, its sources and its view. A source has a function that
// loads it and the milliseconds between two loads. The view gets the session and, for each source, its last value and its error.

import {get, token} from './api.js';
import {customerPage} from './customer.js';
import {anomaliesPage, scoresPage} from './demand.js';
import {h, patch} from './dom.js';
import {clock, sentence} from './format.js';
import {movesPage} from './moves.js';
import {overviewPage} from './overview.js';
import {customerAddress} from './parts.js';
import {policiesPage} from './policies.js';

const PAGES = new Map([
  ['/', overviewPage], ['/moves', movesPage], ['/scores', scoresPage], ['/anomalies', anomaliesPage],
  ['/customer', customerPage], ['/policies', policiesPage],
]);
const HEARTBEAT_MILLIS = 2000;
const HEARTBEAT_TIMEOUT_MILLIS = 8000;

const main = document.querySelector('main');
let session = null;
let signIn = null; // while a token is needed: why the last one was refused, or ''
let lastAnswer = null;
let offline = false;
let live = true;
let page = null;
let data = {};
let wakeUps = [];

function open() {
  const [path, parameters] = (location.hash.slice(1) || '/').split(/\?(.*)/s);
  const known = PAGES.has(path) ? path : '/';
  page = PAGES.get(known)(new URLSearchParams(parameters), render);
  data = Object.fromEntries(Object.keys(page.sources).map(name => [name, {}]));
  document.title = `${page.title} · Foreshard`;
  document.querySelectorAll('nav a').forEach(link => link.ariaCurrent = link.hash === `#${known}` ? 'page' : null);
  main.replaceChildren();
  render();
  Object.entries(page.sources).forEach(([name, source]) => follow(page, source, data[name]));
}

/** Waits for each answer before it asks again, so that a slow server gets fewer requests and not more. */
async function follow(owner, source, state) {
  for (let forced = true; page === owner; forced = await sleep(source.every)) {
    if (session && !offline && (forced || (live && !document.hidden))) {
      try {
        Object.assign(state, {value: await source.load(), error: null});
      } catch (error) {
        state.error = error.message;
      }
      render();
    }
  }
}

/** Resolves to true if refresh() ends it early. */
function sleep(millis) {
  return new Promise(resolve => {
    wakeUps.push(resolve);
    setTimeout(() => {
      wakeUps = wakeUps.filter(other => other !== resolve);
      resolve(false);
    }, millis);
  });
}

function refresh() {
  wakeUps.forEach(wake => wake(true));
}

async function heartbeat() {
  await checkSession();
  setTimeout(heartbeat, HEARTBEAT_MILLIS);
}

async function checkSession() {
  const wasConnected = session && !offline;
  const sent = token.get();
  try {
    session = await get('session', {}, HEARTBEAT_TIMEOUT_MILLIS);
    [signIn, offline, lastAnswer] = [null, false, new Date()];
  } catch (error) {
    offline = error.status !== 401;
    if (!offline && sent === token.get()) {
      [session, signIn] = [null, sent ? sentence(error.message) : signIn ?? ''];
      token.clear();
    }
  }
  render();
  if (!wasConnected) {
    refresh();
  }
}

function render() {
  document.body.classList.toggle('offline', offline);
  patch(document.getElementById('offline'), offline && offlineView());
  patch(document.querySelector('footer'), session && footerView());
  if (signIn !== null) {
    patch(main, signInView());
  } else if (session) {
    patch(main, page.view({...session, offline}, data));
    page.draw?.(session, data);
  }
}

function offlineView() {
  return h('p', {class: 'callout failed'},
    h('strong', {}, `${session?.executor ?? 'The executor'}, which serves this page, does not answer. `),
    lastAnswer && `What you see is from ${clock(lastAnswer)}. `,
    'If executors run on other hosts, they continue the migrations and have their own consoles. ',
    'This page reconnects as soon as an executor listens here again.');
}

function footerView() {
  const signOut = () => {
    token.clear();
    location.reload();
  };
  return [
    h('span', {}, `Served by ${session.executor} · Foreshard ${session.version} · `, h('a', {href: 'openapi.json'}, 'API')),
    session.user && h('span', {},
      `${session.user}, ${session.role === 'OPERATOR' ? 'operator' : 'viewer (read only)'} `,
      h('button', {type: 'button', onclick: signOut}, 'Sign out')),
  ];
}

function signInView() {
  const submit = event => {
    event.preventDefault();
    token.set(event.target.elements.token.value.trim());
    checkSession();
  };
  return h('form', {class: 'card sign-in', 'data-key': 'sign-in', onsubmit: submit},
    h('h1', {}, 'Sign in'),
    h('p', {class: 'soft'}, 'Enter your token from ', h('code', {}, 'console.users'), '. This tab keeps it until you close it.'),
    h('label', {}, 'Token', h('input', {name: 'token', type: 'password', required: true, pattern: ' *[!-~]+ *', autocomplete: 'current-password'})),
    h('p', {class: 'callout failed', role: 'alert'}, signIn || null),
    h('div', {class: 'buttons'}, h('button', {type: 'submit', class: 'primary'}, 'Sign in')));
}

document.getElementById('search').onsubmit = event => {
  event.preventDefault();
  const [customer, item] = event.target.querySelector('input').value.split(/:(.*)/s);
  location.hash = customerAddress(customer, item || null);
  event.target.reset();
};

document.getElementById('live').onclick = event => {
  live = !live;
  event.currentTarget.ariaPressed = live;
  document.body.classList.toggle('still', !live);
  if (live) {
    refresh();
  }
};

addEventListener('hashchange', open);
addEventListener('acted', refresh);
addEventListener('resize', render);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', render);
document.addEventListener('visibilitychange', () => live && !document.hidden && refresh());

open();
heartbeat();
