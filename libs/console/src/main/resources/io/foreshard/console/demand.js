// What the analyzer has found: the recent anomalies with the alarms of regions, and the highest mobility scores.

import {get} from './api.js';
import {h} from './dom.js';
import {clock, count, plural, prose, rounded, words} from './format.js';
import {badge, card, empty, itemLink, loaded, place, table, time} from './parts.js';

const ALARM_TONES = {LASTING: 'failed', UNKNOWN: 'warning', ENDED: 'plain'};

export function anomaliesPage(parameters) {
  const byExcess = parameters.get('rank') === 'excess';
  const tab = (label, href, current) => h('a', {class: 'tab', href, 'aria-current': current && 'true'}, label);
  return {
    title: 'Anomalies',
    sources: {anomalies: {load: () => get('anomalies', byExcess ? {rank: 'excess'} : {}), every: 5000}},
    view: (session, {anomalies}) => [
      h('div', {class: 'page-head'}, h('h1', {}, 'Anomalies'),
        h('div', {class: 'tabs'}, tab('Latest', '#/anomalies', !byExcess), tab('Largest excess', '#/anomalies?rank=excess', byExcess))),
      loaded(anomalies, value => anomalyCards(session, value, byExcess)),
    ],
  };
}

export function scoresPage() {
  return {
    title: 'Scores',
    sources: {scores: {load: () => get('scores'), every: 5000}},
    view: (session, {scores}) => [
      h('div', {class: 'page-head'}, h('h1', {}, 'Scores')),
      card('Highest mobility scores', scores.value?.total > 0 && `of ${plural(scores.value.total, 'item')}`,
        loaded(scores, value => scoresView(session, value)),
        h('p', {class: 'soft small note'},
          'A score says how much of an item\'s forecast demand comes from afar. A visit that has just begun raises it too, even if the home remains ',
          'the best region for the whole forecast. An item without data is scored for the home that it would get. ',
          'The item\'s page says why it moves or stays.')),
    ],
  };
}

/** An empty list is only called empty if everything could be read. */
export function anomalyCards(session, {since, latest, total, alarms, gaps}, byExcess = false) {
  return [
    alarms.length > 0 && card('Alarms of regions', null, alarmTable(session, alarms)),
    card('Recent anomalies', `since ${clock(since)}`,
      gapNotes(gaps),
      latest.length > 0 ? anomalyTable(session, latest) : gaps.length === 0 && empty('The analyzer has reported no anomaly.'),
      latest.length > 0 && h('p', {class: 'soft small note'}, 'The excess is the number of accesses beyond the expected ones, by the latest figures of each anomaly.'),
      total > latest.length && h('p', {class: 'soft small note'},
        `These are the ${byExcess ? 'largest' : 'latest'} ${latest.length} of ${count(total)}. `, h('code', {}, 'foreshard tail access-anomalies'), ' lists the first reports of all.')),
  ];
}

const gapNotes = gaps => gaps.map(text => h('p', {class: 'callout warning'}, prose(text)));

function alarmTable(session, alarms) {
  return table([
    ['Since', alarm => time(alarm.since), 'nowrap'],
    ['Region', alarm => place(session, alarm.region), 'name'],
    ['Kind', alarm => badge(words(alarm.kind))],
    ['State', alarm => badge(words(alarm.state), ALARM_TONES[alarm.state])],
    ['Evidence', alarm => prose(alarm.text), 'text soft'],
  ], alarms, alarm => alarm.id);
}

function anomalyTable(session, anomalies) {
  return table([
    ['Time', anomaly => time(anomaly.time), 'nowrap'],
    ['Item', itemLink, 'name'],
    ['Region', anomaly => place(session, anomaly.region)],
    ['Kind', anomaly => badge(words(anomaly.kind))],
    ['Evidence', anomaly => prose(anomaly.text), 'text soft'],
    ['Excess', anomaly => count(Math.round(anomaly.observed - anomaly.expected) || 0), 'number'],
    ['Severity', anomaly => rounded(anomaly.severity), 'number'],
  ], anomalies, anomaly => anomaly.id);
}

function scoresView(session, {since, highest, total, gaps}) {
  const whyEmpty = total > 0
    ? 'Every item has the score 0.'
    : `No item has a score from after ${clock(since)}. The overview shows whether the analyzer runs and gets recent accesses.`;
  return [gapNotes(gaps), highest.length > 0 ? scoreTable(session, highest) : gaps.length === 0 && empty(whyEmpty)];
}

function scoreTable(session, scores) {
  return table([
    ['Item', itemLink, 'name'],
    ['Home', score => place(session, score.homeRegion), 'labelled'],
    ['Best region', score => place(session, score.bestRegion), 'labelled'],
    ['Score', score => h('strong', {}, rounded(score.score)), 'number'],
    ['95 % interval', score => `${rounded(score.lower)} to ${rounded(score.upper)}`, 'number'],
    ['Demand per hour', score => rounded(score.demandPerHour), 'number'],
    ['Published', score => time(score.time), 'number'],
    ['Note', score => prose(score.reason ?? ''), 'text soft'],
  ], scores, score => `${score.customer}:${score.item}`);
}
