// The pieces that several pages show.

import {actionButton} from './actions.js';
import {query} from './api.js';
import {h} from './dom.js';
import {bytes, capitalized, clock, count, duration, prose, sentence, visible, words} from './format.js';

const COLORS = 8;
const MAX_CONTROLS = 8;

/** Returns the CSS class that sets --region to the color of a region, or of the region of a partition. */
export function colorOf(session, name) {
  const regions = Object.entries(session.regions);
  const own = regions.findIndex(([region]) => region === name);
  const index = own >= 0 ? own : regions.findIndex(([, partitions]) => partitions.includes(name));
  return index < 0 ? 'region-none' : `region-${index % COLORS}`;
}

export const place = (session, name) => h('span', {class: `place ${colorOf(session, name)}`}, name);

export const route = (session, from, to) => h('span', {class: 'route'}, place(session, from), h('span', {class: 'soft'}, ' → '), place(session, to));

export const id = text => h('bdi', {class: 'id'}, visible(text));

export const customerAddress = (customer, item) => `#/customer${query({id: customer, item: item === '*' ? null : item})}`;

export const itemLink = ({customer, item}) => h('a', {href: customerAddress(customer, item)}, id(`${customer}:${item}`));

/** The tone is ok, warning, failed, accent or plain. */
export const badge = (text, tone = 'plain') => h('span', {class: `badge ${tone}`}, text);

export const time = instant => h('time', {datetime: instant, title: instant}, clock(instant));

export const empty = text => h('p', {class: 'empty'}, text);

export const sentences = all => h('ul', {class: 'sentences'}, all.map(text => h('li', {}, prose(text))));

export function card(title, aside, ...content) {
  return h('section', {class: 'card', 'data-key': title, 'aria-label': title},
    h('div', {class: 'card-head'}, h('h2', {}, title), aside && h('div', {class: 'aside'}, aside)),
    content);
}

export function tile(label, value, note, tone = '') {
  return h('div', {class: `tile ${tone}`}, h('div', {class: 'soft'}, label), h('div', {class: 'figure'}, value), h('div', {class: 'soft small'}, note));
}

/** Shows what a source has loaded. After a failure the last answer stays, below the reason. */
export function loaded(source, view) {
  return [
    source.error && h('p', {class: 'callout warning', 'data-key': 'error'}, sentence(source.error), source.value && ' This is the last answer.'),
    source.value ? view(source.value) : !source.error && empty('Loading …'),
  ];
}

/** Each column has a title, a function that returns its cell, and perhaps a class. On a narrow screen a row becomes a block. */
export function table(columns, rows, keyOf) {
  return h('table', {},
    h('thead', {}, h('tr', {}, columns.map(([title, , kind]) => h('th', {scope: 'col', class: kind}, title)))),
    h('tbody', {}, rows.map(row => h('tr', {'data-key': keyOf(row)},
      columns.map(([title, cell, kind]) => h('td', {class: kind, 'data-title': title}, cell(row)))))));
}

const OUTCOME_TONES = {MOVED: 'ok', ABORTED: 'warning', REFUSED: 'plain'};

const isDropped = move => move.probation === 'DROPPED';

export const outcome = move => isDropped(move) ? badge('Dropped', 'plain') : badge(words(move.outcome), OUTCOME_TONES[move.outcome]);

const probationNote = move => move.probation && h('div', {}, `Its shadow on probation was ${move.probation.toLowerCase()}.`);

/** The planner's reasons begin with the cause and continue with figures, which are folded away. */
function reason(text) {
  const [cause, figures] = prose(text).split(/; (.*)/s);
  return figures ? h('details', {}, h('summary', {}, cause), figures) : prose(text);
}

const why = move => [reason(move.reason || words(move.trigger)), probationNote(move),
  !isDropped(move) && move.failure && h('div', {}, sentence(capitalized(move.failure)))];

/** The groups of a customer's history, the latest first. */
export function moveGroups(session, groups) {
  return table([
    ['Time', ({first, latest}) => [first !== latest.time && [time(first), ' – '], time(latest.time)]],
    ['What', group => id(group.subject), 'name'],
    ['Route', ({latest}) => route(session, latest.source, latest.target)],
    ['Outcome', ({latest}) => outcome(latest)],
    ['Latest reason', ({latest}) => why(latest), 'text soft'],
    ['Size', group => group.latest.outcome === 'MOVED' ? bytes(group.bytes) : null, 'number'],
  ], [...groups].reverse(), ({latest}) => latest.id + latest.outcome);
}

/** The moves of a history, the latest first. */
export function pastMoves(session, moves) {
  return table([
    ['Time', move => time(move.time), 'nowrap'],
    ['Item', itemLink, 'name'],
    ['Route', move => route(session, move.source, move.target)],
    ['Outcome', outcome],
    ['Why', why, 'text soft'],
    ['Size', move => move.outcome === 'MOVED' ? bytes(move.bytes) : null, 'number'],
    ['Pause', move => move.outcome === 'MOVED' ? duration(move.pauseMillis) : null, 'number'],
  ], [...moves].reverse(), move => move.id + move.outcome);
}

/** What operators have set, each with the button that ends it if the console can. Every pause is shown, and the rest as far as there is room. */
export function controls(session, all) {
  const holdsLast = [...all].sort((a, b) => (a.kind === 'HOLD') - (b.kind === 'HOLD'));
  const shown = holdsLast.filter((control, index) => index < MAX_CONTROLS || control.kind.startsWith('PAUSE'));
  const key = control => `${control.kind} ${control.name ?? ''} ${control.subject}`;
  return [
    all.filter(control => control.warning).map(control => h('p', {class: 'callout warning', 'data-key': key(control)}, visible(control.warning))),
    h('ul', {class: 'rows', 'data-key': 'rows'}, shown.map(control => h('li', {'data-key': key(control)},
      h('span', {class: 'grow'}, prose(control.text)), endButton(session, control)))),
    all.length > shown.length && h('p', {class: 'soft small note'}, h('code', {}, 'foreshard status'), ` lists all ${count(all.length)}.`),
  ];
}

function endButton(session, {kind, subject, name}) {
  const colon = subject.indexOf(':');
  switch (kind) {
    case 'HOLD':
      return actionButton(session, 'release', {customer: subject.slice(0, colon), item: subject.slice(colon + 1)});
    case 'PAUSE_REGION':
      return actionButton(session, 'resume', {region: subject});
    case 'PAUSE_ALL':
      return actionButton(session, 'resume', name ? {name} : {});
    default:
      return null;
  }
}
