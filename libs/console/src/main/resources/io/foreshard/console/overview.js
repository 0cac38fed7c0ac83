// The first page: whether everything works, what moves, and what that achieves.

import {actionButton} from './actions.js';
import {followHistory, get} from './api.js';
import {h} from './dom.js';
import {flowPicture} from './flows.js';
import {bytes, capitalized, clock, count, duration, plural, prose, rounded, sentence, words} from './format.js';
import {badge, card, controls, empty, itemLink, loaded, outcome, place, route, table, tile, time} from './parts.js';

const FEED_ROWS = 7;
const ACTIVE_MILLIS = 20_000;
const SEVERITY = {FAILED: 0, UNKNOWN: 1, WARNING: 2, OK: 3};

export function overviewPage() {
  return {
    title: 'Overview',
    sources: {
      status: {load: () => get('status'), every: 5000},
      overview: {load: () => get('overview'), every: 3000},
      history: {load: followHistory('1h', 50), every: 2000},
    },
    view: (session, {status, overview, history}) => [
      h('div', {class: 'page-head'}, h('h1', {}, 'Overview'), status.value && !status.error && !session.offline && summary(status.value)),
      status.value?.controls.length > 0 && card('Pauses, holds and drains', null, controls(session, status.value.controls)),
      h('div', {class: 'tiles', 'data-key': 'tiles'}, tiles(overview.value)),
      h('div', {class: 'columns', 'data-key': 'moves'},
        card('Moves between regions', overview.value && `since ${clock(overview.value.flowsSince)}`,
          h('div', {class: 'flows'}, loaded(overview, value => picture(session, value, history.value)))),
        card('Latest moves', h('a', {href: '#/moves'}, 'All moves'), loaded(history, value => feed(session, value.moves)))),
      h('div', {class: 'columns', 'data-key': 'results'},
        card('Benefit', 'waiting per access, lower is better', loaded(overview, value => benefit(value.benefit))),
        card('Regions', pauseAll(session, status.value), loaded(overview, value => regions(session, value.regions)))),
      card('Access logs', 'records of the last hour', loaded(status, value => accessLogs(session, value))),
      card('Health', null, loaded(status, value => health(value.parts.filter(part => part.kind !== 'ACCESS_LOG')))),
    ],
  };
}

const summary = status => h('p', {class: `summary ${status.health.toLowerCase()}`}, h('span', {class: 'dot'}), sentence(status.summary));

const perAccess = (group, sum) => group?.accesses > 0 ? group[sum] / group.accesses : null;

/** The ledger books what each move and copy has saved, so this needs no control group. */
const waitingWithout = group => group.accesses > 0 ? (group.waitedMillis + group.savedByMovesMillis + group.savedByCopiesMillis) / group.accesses : null;

function tiles(overview) {
  const {treated, control} = overview?.benefit ?? {};
  const moves = overview?.flows.reduce((sum, flow) => sum + flow.moves, 0);
  const waiting = group => group?.accesses > 0 ? duration(perAccess(group, 'waitedMillis')) : '–';
  const local = group => group?.accesses > 0 ? `${count(100 * (1 - perAccess(group, 'remoteAccesses')))} %` : '–';
  const compared = control?.accesses > 0;
  return [
    tile('Moves', overview ? count(moves) : '–', overview && `since ${clock(overview.flowsSince)}`),
    tile('Accesses near their data', local(treated), compared && `control group: ${local(control)}`),
    tile('Waiting per access', waiting(treated), compared ? `control group: ${waiting(control)}`
      : treated?.accesses > 0 && `without Foreshard: ${duration(waitingWithout(treated))}`),
    tile('Waiting saved', treated?.accesses > 0 ? duration(treated.savedByMovesMillis + treated.savedByCopiesMillis) : '–', treated?.accesses > 0 && 'by moves and copies'),
  ];
}

function picture(session, overview, history) {
  const recent = (history?.moves ?? []).filter(move => move.outcome === 'MOVED' && Date.parse(history.until) - Date.parse(move.time) < ACTIVE_MILLIS);
  const active = flow => recent.some(move => move.sourceRegion === flow.from && move.targetRegion === flow.to);
  return flowPicture(session, overview, active, document.querySelector('.flows')?.clientWidth || 600);
}

function feed(session, moves) {
  if (moves.length === 0) {
    return empty('Nothing has moved in the last hour.');
  }
  return h('ul', {class: 'rows feed'}, moves.slice(-FEED_ROWS).reverse().map(move => h('li', {'data-key': move.id + move.outcome},
    h('div', {class: 'grow'}, h('div', {class: 'one-line'}, itemLink(move)), h('div', {class: 'small'}, route(session, move.sourceRegion, move.targetRegion))),
    move.outcome !== 'MOVED' && outcome(move),
    h('span', {class: 'soft small'}, time(move.time)))));
}

function benefit(ledger) {
  if (!ledger) {
    return empty('The ledger cannot be read.');
  }
  const {treated, control} = ledger;
  const means = [
    {name: 'Moves', saved: treated.savedByMovesMillis, sent: treated.movedBytes},
    {name: 'Copies', saved: treated.savedByCopiesMillis, sent: ledger.copiedBytes},
  ];
  const bars = [
    ['Control group', 'never moved', perAccess(control, 'waitedMillis'), ''],
    ['Without Foreshard', 'by the ledger', waitingWithout(treated), ''],
    ['With Foreshard', plural(treated.items, 'item'), perAccess(treated, 'waitedMillis'), 'accent'],
  ].filter(([, , millis]) => millis !== null);
  const longest = Math.max(1e-9, ...bars.map(([, , millis]) => millis));
  return [
    bars.map(([label, note, millis, kind]) => h('div', {class: 'bar'},
      h('div', {}, label, h('div', {class: 'soft small'}, note)),
      h('div', {class: 'track'}, h('div', {class: `fill ${kind}`, style: `width: ${100 * millis / longest}%`})),
      h('strong', {}, duration(millis)))),
    table([
      ['By', one => one.name, 'name'],
      ['Waiting saved', one => duration(one.saved), 'number'],
      ['Sent between regions', one => bytes(one.sent), 'number'],
    ], means, one => one.name),
    ...advice(ledger).map(text => h('p', {class: 'soft'}, text)),
  ];
}

function advice({advisedMoves, advisedSavingMillis, uncheckedAdvice, assumedAdvice}) {
  const sum = ({moves, savingMillis}) => `${plural(moves, 'move')} with a predicted saving of ${duration(savingMillis)}`;
  return [
    advisedMoves > 0 && `The planner has advised ${sum({moves: advisedMoves, savingMillis: advisedSavingMillis})}.`,
    uncheckedAdvice?.moves > 0 && `That includes ${sum(uncheckedAdvice)} for items whose data has not been checked yet.`,
    assumedAdvice?.moves > 0 && `Advice for items without data is not counted, since their homes are only assumed: ${sum(assumedAdvice)}.`,
  ].filter(Boolean);
}

/** A named pause may end at any time, so an operator can add another beside it. */
function pauseAll(session, status) {
  const paused = status?.controls.some(control => control.kind === 'PAUSE_ALL' && !control.name);
  return status && (paused ? badge('All paused', 'warning') : actionButton(session, 'pause', {}, 'Pause all'));
}

function regions(session, all) {
  const size = one => `${plural(one.items, 'item')}, ${bytes(one.bytes)}${one.capacityBytes > 0 ? ` of ${bytes(one.capacityBytes)}` : ''} `;
  const partition = one => h('div', {class: 'soft small'},
    `${one.name}: `, one.reachable ? size(one) : badge('Unreachable', 'failed'), one.draining && badge('Draining', 'warning'));
  return h('ul', {class: 'rows'}, all.map(region => h('li', {'data-key': region.name},
    h('div', {class: 'grow'},
      h('div', {}, place(session, region.name), h('span', {class: 'soft small'}, ` · ${plural(region.sidecars, 'sidecar')}`)),
      region.partitions.map(partition)),
    region.paused ? badge('Paused', 'warning') : actionButton(session, 'pause', {region: region.name}))));
}

const healthBadge = part => badge(part.health === 'OK' ? 'OK' : words(part.health), part.health.toLowerCase());

/** The table has the figures. Below it stand the findings of the logs that need attention, or about which nothing is known. */
function accessLogs(session, status) {
  const parts = status.parts.filter(part => part.kind === 'ACCESS_LOG');
  const known = parts.filter(part => part.accessLog);
  const age = instant => h('time', {datetime: instant, title: instant}, `${duration(Math.max(0, Date.parse(status.time) - Date.parse(instant)))} ago`);
  const reasons = log => Object.entries(log.rejected).map(([reason, records]) => `${count(records)} ${reason}`).join(', ');
  return [
    known.length > 0 && table([
      ['Region', ({accessLog: log}) => log.region ? place(session, log.region) : h('span', {class: 'soft'}, 'Without region'), 'name'],
      ['Latest access', ({accessLog: log}) => log.region && (log.latestAccess ? age(log.latestAccess) : 'none yet'), 'number'],
      ['Delay', ({accessLog: log}) => log.delayMillis === null ? null : duration(log.delayMillis), 'number'],
      ['Accepted', ({accessLog: log}) => log.region && count(log.accepted), 'number'],
      ['Rejected', ({accessLog: log}) => `${rounded(100 * log.rejectedShare)} %`, 'number'],
      ['Reasons', part => reasons(part.accessLog) || null, 'text soft'],
      ['Health', healthBadge, 'actions'],
    ], known, part => part.name),
    parts.filter(part => part.health !== 'OK').map(part =>
      h('p', {class: 'callout warning note', 'data-key': part.name}, sentence(`${capitalized(part.name)}: ${part.text}`))),
  ];
}

function health(parts) {
  const worstFirst = [...parts].sort((a, b) => SEVERITY[a.health] - SEVERITY[b.health]);
  return h('ul', {class: 'health'}, worstFirst.map(part => h('li', {'data-key': part.name},
    h('div', {class: 'grow'}, h('div', {}, part.name === 'etcd' ? part.name : capitalized(part.name)), h('div', {class: 'soft small'}, prose(part.text))),
    healthBadge(part))));
}
