// The chart of one item: observed accesses by region, the forecast after them, and above both a band with its homes.

import {h} from './dom.js';
import {clock, rounded} from './format.js';
import {colorOf} from './parts.js';
import uPlot from './uplot.js';

const HEIGHT = 280;
const BAND_HEIGHT = 22;
const FONT = 'system-ui, sans-serif';

/** Returns an object that draws into an element, and redraws only if the data, the width or the colors have changed. */
export function demandChart() {
  let plot = null;
  let drawn = [];
  return {
    draw(element, session, explanation, item) {
      const wanted = [element, item, element?.clientWidth, cssValue('--ink')];
      if (wanted.every((value, index) => value === drawn[index])) {
        return;
      }
      drawn = wanted;
      plot?.destroy();
      plot = element && newPlot(element, session, explanation, item);
    },
  };
}

const cssValue = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const seconds = instant => Date.parse(instant) / 1000;

function newPlot(element, session, explanation, item) {
  const color = region => cssValue(`--${colorOf(session, region)}`);
  const lines = item.demand.flatMap(({region, observed, forecast}) => [
    {region, windows: observed, width: 1.5, fill: `${color(region)}55`},
    {region, windows: forecast, width: 1, fill: `${color(region)}22`, dash: [2 * devicePixelRatio, 2 * devicePixelRatio], isForecast: true},
  ]);
  const times = [...new Set(lines.flatMap(line => line.windows.flatMap(window => [seconds(window.begin), seconds(window.end)])))].sort((a, b) => a - b);
  const values = lines.map(line => valuesAt(times, line.windows));
  const axis = {stroke: cssValue('--soft'), font: `12px ${FONT}`, grid: {stroke: cssValue('--line'), width: 1}, ticks: {show: false}};
  const tip = h('div', {class: 'tip'});
  element.replaceChildren(tip);
  return new uPlot({
    width: element.clientWidth,
    height: HEIGHT,
    padding: [BAND_HEIGHT + 10, 24, 0, 0],
    legend: {show: false},
    cursor: {y: false, points: {show: false}, drag: {x: false}},
    scales: {y: {range: (_, min, max) => [0, Math.max(1, max) * 1.15]}},
    axes: [
      {...axis, size: 28, space: 62, grid: {show: false}, values: (_, ticks, index, space, step) => ticks.map(tick => tickLabel(tick, step))},
      {...axis, size: 40, label: 'accesses per window', labelFont: `12px ${FONT}`, labelSize: 16},
    ],
    series: [{}, ...lines.map(({region, width, fill, dash}) => ({
      stroke: color(region), width, fill, dash, points: {show: false}, paths: uPlot.paths.stepped({align: 1}),
    }))],
    hooks: {
      draw: [plot => drawHomes(plot, homes(explanation, item), color), plot => drawNow(plot, lines)],
      setCursor: [({cursor}) => tip.replaceChildren(...(cursor.idx === null ? [] : tipRows(times, lines, values, cursor.idx)))],
    },
  }, [times, ...values], element);
}

/** The end of the last window repeats its value, so that the last step has its full width. */
function valuesAt(times, windows) {
  const byTime = new Map([
    ...windows.map(window => [seconds(window.end), window.accesses]),
    ...windows.map(window => [seconds(window.begin), window.accesses]),
  ]);
  return times.map(time => byTime.get(time) ?? null);
}

function tickLabel(tick, stepSeconds) {
  const day = {day: 'numeric', month: 'short'};
  const date = new Date(tick * 1000);
  const isMidnight = date.getHours() + date.getMinutes() + date.getSeconds() === 0;
  return date.toLocaleString('en-GB', isMidnight ? day : {timeStyle: stepSeconds < 60 ? 'medium' : 'short'});
}

function tipRows(times, lines, values, index) {
  const rows = lines.map((line, number) => ({...line, value: values[number][index]})).filter(({value}) => value !== null);
  return [
    h('strong', {}, clock(times[index] * 1000)),
    ...rows.map(({region, isForecast, value}) => h('div', {}, `${region}: ${rounded(value)}${isForecast ? ' expected' : ''}`)),
  ];
}

/** Returns the regions in which the item has lived, each with the second at which it arrived. */
function homes({moves}, item) {
  const own = moves.filter(move => move.outcome === 'MOVED' && move.item === item.item);
  if (own.length === 0) {
    return [{region: item.region, from: item.since ? seconds(item.since) : -Infinity}];
  }
  return [{region: own[0].sourceRegion, from: -Infinity}, ...own.map(move => ({region: move.targetRegion, from: seconds(move.time)}))];
}

function drawHomes(plot, stays, color) {
  const {ctx, bbox} = plot;
  const scale = devicePixelRatio;
  const x = time => plot.valToPos(Math.min(Math.max(time, plot.scales.x.min), plot.scales.x.max), 'x', true);
  ctx.save();
  Object.assign(ctx, {font: `600 ${12 * scale}px ${FONT}`, textAlign: 'right', textBaseline: 'middle', fillStyle: cssValue('--soft')});
  ctx.fillText('home', bbox.left - 8 * scale, BAND_HEIGHT * scale / 2);
  ctx.textAlign = 'left';
  stays.forEach(({region, from}, index) => {
    const [left, right] = [x(from), x(stays[index + 1]?.from ?? Infinity)];
    ctx.fillStyle = color(region);
    ctx.fillRect(left, 0, right - left, BAND_HEIGHT * scale);
    if (ctx.measureText(region).width + 12 * scale < right - left) {
      ctx.fillStyle = cssValue('--paper');
      ctx.fillText(region, left + 6 * scale, BAND_HEIGHT * scale / 2);
    }
  });
  ctx.restore();
}

/** Marks where the forecast begins. */
function drawNow(plot, lines) {
  const begins = lines.filter(line => line.isForecast && line.windows.length > 0).map(line => seconds(line.windows[0].begin));
  if (begins.length === 0) {
    return;
  }
  const {ctx, bbox} = plot;
  const scale = devicePixelRatio;
  const x = plot.valToPos(Math.min(...begins), 'x', true);
  ctx.save();
  Object.assign(ctx, {font: `${12 * scale}px ${FONT}`, textAlign: 'left', textBaseline: 'top', fillStyle: cssValue('--soft')});
  ctx.fillRect(x, bbox.top, scale, bbox.height);
  ctx.fillText('forecast', x + 6 * scale, bbox.top + 2 * scale);
  ctx.restore();
}
