// The moves that are open, with their actions, and those that have ended.

import {itemButtons} from './actions.js';
import {followHistory, get} from './api.js';
import {h} from './dom.js';
import {count, prose, words} from './format.js';
import {badge, card, controls, empty, itemLink, loaded, pastMoves, route, table, tile, time} from './parts.js';

const OPEN_ROWS = 15;
const HISTORY_ROWS = 50;
const PERIODS = [['1h', 'Last hour'], ['12h', '12 hours'], ['7d', '7 days']];

export function movesPage(parameters, render) {
  const since = PERIODS.find(([age]) => age === parameters.get('since'))?.[0] ?? '1h';
  let filter = '';
  const filterField = () => h('input', {type: 'search', 'aria-label': 'Filter the open moves', placeholder: 'Filter', oninput: event => {
    filter = event.target.value.toLowerCase();
    render();
  }});
  const periods = () => PERIODS.map(([age, label]) => h('a', {class: 'tab', href: `#/moves?since=${age}`, 'aria-current': age === since && 'true'}, label));
  return {
    title: 'Moves',
    sources: {
      moves: {load: () => get('moves'), every: 1500},
      history: {load: followHistory(since, HISTORY_ROWS), every: 3000},
      status: {load: () => get('status'), every: 10_000},
    },
    view: (session, {moves, history, status}) => [
      h('div', {class: 'page-head'}, h('h1', {}, 'Moves')),
      h('div', {class: 'tiles three', 'data-key': 'tiles'}, tiles(moves.value)),
      status.value?.controls.length > 0 && card('Pauses, holds and drains', null, controls(session, status.value.controls)),
      card('Open moves', filterField(), loaded(moves, value => openMoves(session, value, filter))),
      card('History', periods(), loaded(history, value => historyView(session, value))),
    ],
  };
}

function tiles(moves) {
  const figure = field => moves ? count(moves[field]) : '–';
  return [
    tile('Under way', figure('underWay'), 'copying, or waiting to switch'),
    tile('Stuck', figure('stuck'), 'in need of an operator', moves?.stuck > 0 ? 'failed' : ''),
    tile('Cooling down', figure('coolingDown'), 'moved; the old copy is kept'),
  ];
}

/** The state of an open move. */
export function stateBadge(move) {
  if (move.stuck) {
    return badge('Stuck', 'failed');
  }
  if (move.held && move.cancellable) {
    return badge('Held', 'warning');
  }
  return move.state === 'COOLDOWN' ? badge('Moved', 'ok') : badge(words(move.state), 'accent');
}

function openMoves(session, {moves, underWay, coolingDown}, filter) {
  const matches = move => `${move.customer}:${move.item} ${move.source} ${move.target} ${move.state}`.toLowerCase().includes(filter);
  const shown = moves.filter(matches).slice(0, OPEN_ROWS);
  const total = underWay + coolingDown;
  const buttons = move => itemButtons(session, {customer: move.customer, item: move.item}, move.held, move);
  return [
    shown.length === 0 ? empty(total === 0 ? 'No move is under way or cooling down.' : 'No move matches the filter.') : table([
      ['Since', move => move.since && time(move.since), 'nowrap'],
      ['Item', itemLink, 'name'],
      ['Route', move => route(session, move.source, move.target)],
      ['State', stateBadge],
      ['Now', move => [prose(move.text), move.obstacle && h('div', {class: 'obstacle'}, prose(move.obstacle))], 'text soft'],
      session.role === 'OPERATOR' && ['Actions', buttons, 'actions'],
    ].filter(Boolean), shown, move => move.id),
    shown.length < total && h('p', {class: 'soft small note'},
      `${count(shown.length)} of ${count(total)} are shown, the stuck ones first.`,
      moves.length < total && ` The filter searches the first ${count(moves.length)}; a customer's page shows all of its moves.`),
  ];
}

function shadowCounts(moves) {
  const [confirmed, dropped] = ['CONFIRMED', 'DROPPED'].map(end => moves.filter(move => move.probation === end).length);
  return confirmed + dropped > 0 && h('p', {class: 'soft small note'}, `Shadows on probation in this list: ${count(confirmed)} confirmed, ${count(dropped)} dropped.`);
}

function historyView(session, {moves, truncated}) {
  return moves.length === 0 ? empty('Nothing has moved in this period.') : [
    pastMoves(session, moves),
    shadowCounts(moves),
    truncated && h('p', {class: 'soft small note'}, `These are the latest ${moves.length}. `, h('code', {}, 'foreshard history'), ' lists earlier ones.'),
  ];
}
