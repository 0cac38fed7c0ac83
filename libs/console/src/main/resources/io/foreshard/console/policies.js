// The placement policies in force.

import {get} from './api.js';
import {h} from './dom.js';
import {capitalized, plural, sentence, visible} from './format.js';
import {card, empty, id, loaded, place, table, time} from './parts.js';

export function policiesPage() {
  return {
    title: 'Policies',
    sources: {policies: {load: () => get('policies'), every: 5000}},
    view: (session, {policies}) => [
      h('div', {class: 'page-head'}, h('h1', {}, 'Policies')),
      card('In force', policies.value && plural(policies.value.length, 'rule'),
        loaded(policies, all => all.length === 0 ? empty('There is no policy, so every item may live in any region.') : policyTable(session, all)),
        h('p', {class: 'soft small note'},
          'An item may be only where all of its policies allow it. ', h('code', {}, 'foreshard policy'), ' changes them, and a customer\'s page shows those that apply.')),
    ],
  };
}

function residency(session, {effectivePin, effectiveRegions, partlyRestrictedBy}) {
  const places = effectivePin && effectiveRegions?.length !== 0 ? [effectivePin] : effectiveRegions;
  return h('div', {},
    places?.length > 0 ? places.map(name => [place(session, name), ' ']) : h('span', {class: 'soft'}, places ? 'no region' : 'any region'),
    partlyRestrictedBy.length > 0 && h('div', {class: 'soft small'}, `less where ${visible(partlyRestrictedBy.join(' or '))} applies`));
}

function policyTable(session, policies) {
  return table([
    ['Name', policy => h('strong', {}, visible(policy.name)), 'name'],
    ['Customers', policy => id(policy.customers), 'labelled'],
    ['Items', policy => id(policy.items), 'labelled'],
    ['Allowed in', policy => residency(session, policy), 'labelled'],
    ['Effect', policy => sentence(capitalized(policy.demands)), 'text soft'],
    ['Changed', policy => policy.updated && time(policy.updated), 'nowrap labelled'],
  ], policies, policy => policy.name);
}
