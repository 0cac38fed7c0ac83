// Where a customer lives and why, as "foreshard explain" and "foreshard history" print it, with a chart of one item.

import {actionButton, itemButtons} from './actions.js';
import {followHistory, get} from './api.js';
import {demandChart} from './chart.js';
import {anomalyCards} from './demand.js';
import {h} from './dom.js';
import {bytes, clock, count, prose, rounded, sentence, visible} from './format.js';
import {stateBadge} from './moves.js';
import {badge, card, customerAddress, empty, id, loaded, moveGroups, pastMoves, place, sentences, table} from './parts.js';

const SUGGESTIONS = 12;
const MAX_ITEMS_UNASKED = 5;
const MAX_GROUPED_MOVES = 1000;

export function customerPage(parameters, render) {
  const customer = parameters.get('id');
  if (!customer) {
    return searchPage();
  }
  const onlyItem = parameters.get('item');
  const withItems = parameters.has('items');
  const chart = demandChart();
  let selectedName = onlyItem;
  const selected = explanation => {
    const item = explanation.items.find(one => one.item === selectedName) ?? explanation.items[0];
    selectedName = item?.item; // the order changes with the demand, and the chart must not jump to another item
    return item;
  };
  const isSummary = explanation => !withItems && explanation.items.length > MAX_ITEMS_UNASKED;
  const select = name => {
    selectedName = name;
    render();
  };
  return {
    title: visible(customer),
    sources: {
      explanation: {load: () => get('explain', {customer, item: onlyItem}), every: 3000},
      ...(!onlyItem && {history: {load: () => get('history', {customer, limit: MAX_GROUPED_MOVES}), every: 30_000}}),
    },
    view: (session, {explanation, history}) => [
      h('div', {class: 'page-head'},
        h('h1', {}, id(onlyItem ? `${customer}:${onlyItem}` : customer)),
        explanation.value?.controlGroup && badge('Control group', 'accent'),
        onlyItem && h('a', {href: customerAddress(customer)}, 'All items of this customer')),
      loaded(explanation, value => [
        summaryView(session, value, history),
        isSummary(value)
          ? h('p', {'data-key': 'more'}, h('a', {href: `${customerAddress(customer)}&items=1`}, 'Show single items and moves'))
          : itemsView(session, value, selected(value), select),
        // During an upgrade, an executor that knows no anomalies may answer.
        value.anomalies && (value.items.length > 0 || value.anomalies.total > 0) && anomalyCards(session, value.anomalies),
      ]),
    ],
    draw: (session, {explanation: {value}}) => chart.draw(document.querySelector('.chart'), session, value, value && !isSummary(value) ? selected(value) : undefined),
  };
}

function searchPage() {
  const suggestions = history => [...new Set(history.moves.map(move => move.customer).reverse())].slice(0, SUGGESTIONS);
  return {
    title: 'Customer',
    sources: {history: {load: followHistory('1h', 50), every: 10_000}},
    view: (session, {history}) => [
      h('div', {class: 'page-head'}, h('h1', {}, 'Customer')),
      h('p', {class: 'lead'}, 'To see where a customer lives and why, enter ', h('code', {}, 'CUSTOMER'), ' or ', h('code', {}, 'CUSTOMER:ITEM'), ' in the search field above.'),
      card('Recently moved', null, loaded(history, value => value.moves.length === 0
        ? empty('Nothing has moved in the last hour.')
        : h('div', {class: 'tabs'}, suggestions(value).map(name => h('a', {class: 'tab', href: customerAddress(name), 'data-key': name}, id(name)))))),
    ],
  };
}

/** During an upgrade, an executor may answer that knows neither the customer as a whole nor groups of moves. */
function summaryView(session, {customer, warnings, sentences: lead, whole}, history) {
  return [
    warnings.map(text => h('p', {class: 'callout warning'}, sentence(text))),
    h('div', {class: 'lead', 'data-key': 'lead'}, sentences(lead)),
    whole && card('Where its data lives', customerButtons(session, {customer, item: '*'}, whole), shareTable(session, whole)),
    whole && history && card('The last 24 hours', null, loaded(history, ({groups = [], truncated, moves}) => [
      groups.length === 0 ? empty('Nothing has moved in this period.') : moveGroups(session, groups),
      truncated && h('p', {class: 'soft small note'}, `These lines sum up only the latest ${count(moves.length)} moves.`),
    ])),
  ];
}

function customerButtons(session, target, {held, moving, reversible}) {
  return [itemButtons(session, target, held, {cancellable: moving}), reversible && actionButton(session, 'reverse', target)];
}

function shareTable(session, {partition, shares}) {
  return table([
    ['Partition', share => [place(session, share.partition), ' ', share.partition === partition && badge('Home')], 'name'],
    ['Keys', share => `${share.moreKeys ? 'at least ' : ''}${count(share.keys)}`, 'number'],
    shares.some(share => share.tableGroups.length > 0) && ['Table groups', share => share.tableGroups.join(', ')],
    ['Size', share => bytes(share.bytes + share.rowBytes), 'number'],
  ].filter(Boolean), shares, share => share.partition);
}

function itemsView(session, explanation, item, select) {
  const {customer, items, moves} = explanation;
  return [
    item && h('div', {class: 'columns', 'data-key': 'item'},
      card('Demand, forecast and home', id(item.item), demandView(session, item)),
      card('Why it is here', buttons(session, explanation, item), whyView(session, item))),
    items.length > 1 && card('Items', explanation.moreItems && `the ${items.length} busiest`, itemTable(session, items, item, select),
      explanation.moreItems && h('p', {class: 'soft small note'}, 'Search for ', id(`${customer}:ITEM`), ' to see another one.')),
    (explanation.exists || moves.length > 0) && card('Moves', null, moves.length === 0 ? empty('No move of this customer is known.') : pastMoves(session, moves)),
  ];
}

function buttons(session, {customer}, item) {
  const target = {customer, item: item.item};
  const held = item.controls.some(control => control.kind === 'HOLD' && control.subject === `${customer}:${item.item}`);
  const hasOwnButtons = item.item !== '*'; // the whole customer has them in its summary
  return hasOwnButtons && [itemButtons(session, target, held, item.move), !item.move && item.since && actionButton(session, 'reverse', target)];
}

function demandView(session, item) {
  if (!item.demand.some(({observed, forecast}) => observed.length + forecast.length > 0)) {
    return empty('There is no chart, because no access of this item is known.');
  }
  const sum = windows => rounded(windows.reduce((total, window) => total + window.accesses, 0));
  return [
    h('div', {class: 'chart', 'data-opaque': true, role: 'img', 'aria-label': 'Accesses by region over time; the table below has their sums'}),
    table([
      ['From', demand => [place(session, demand.region), ' ', demand.region === item.region && badge('Home')], 'name'],
      ['Observed', demand => sum(demand.observed), 'number'],
      ['Forecast', demand => sum(demand.forecast), 'number'],
    ], item.demand, demand => demand.region),
  ];
}

function whyView(session, item) {
  return [
    h('p', {class: 'home'}, place(session, item.partition), ' ', item.move && stateBadge(item.move), item.since && h('span', {class: 'soft small'}, ` since ${clock(item.since)}`)),
    item.score !== null && h('div', {class: 'score'},
      h('div', {class: 'small'}, h('span', {}, 'Mobility score ', h('strong', {}, rounded(item.score))), h('span', {class: 'soft'}, `threshold ${rounded(item.threshold)}`)),
      h('div', {class: 'track'},
        h('div', {class: `fill ${item.score >= item.threshold ? 'accent' : ''}`, style: `width: ${100 * item.score}%`}),
        h('div', {class: 'threshold', style: `left: ${100 * item.threshold}%`}))),
    sentences(item.sentences),
  ];
}

function itemTable(session, items, selected, select) {
  return table([
    ['Item', item => h('button', {type: 'button', class: 'tab', 'aria-pressed': String(item === selected), onclick: () => select(item.item)}, id(item.item)), 'name'],
    ['Home', item => place(session, item.partition)],
    ['Score', item => item.score === null ? null : rounded(item.score), 'number'],
    ['Now', item => [item.scoreReason && `Its score was ${item.scoreReason}. `, prose(item.stay?.text ?? item.move?.text ?? '')], 'text soft'],
  ], items, item => item.item);
}
