// The picture of the regions and the moves between them. A circle's area grows with its items, an arrow's width with its moves.

import {svg} from './dom.js';
import {compact, plural} from './format.js';
import {colorOf} from './parts.js';

/** More labels than this would cover each other. */
const MAX_LABELS = 8;

/**
 * @param active returns whether something has just moved along a flow
 * @param width in pixels; the picture is laid out for it, so that its text keeps its size on a small screen
 */
export function flowPicture(session, {regions, flows}, active, width) {
  const height = regions.length <= 2 ? 260 : width < 500 ? 340 : 410;
  const nodes = layOut(regions, width, height);
  const between = flows.filter(flow => flow.from !== flow.to && nodes.has(flow.from) && nodes.has(flow.to)).sort((a, b) => b.moves - a.moves);
  const arrows = between.map(flow => ({flow, ...curve(nodes.get(flow.from), nodes.get(flow.to), 2.5 + 7.5 * Math.sqrt(flow.moves / between[0].moves))}));
  const description = between.map(flow => `${plural(flow.moves, 'move')} from ${flow.from} to ${flow.to}`).join(', ') || 'No moves between regions';
  const all = [...nodes.values()];
  return svg('svg', {viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': description},
    svg('g', {}, all.flatMap((a, index) => all.slice(index + 1).map(b => svg('line', {class: 'link', x1: a.x, y1: a.y, x2: b.x, y2: b.y})))),
    svg('g', {}, arrows.map(arrow => arrowView(session, arrow, active(arrow.flow)))),
    svg('g', {}, arrows.slice(0, MAX_LABELS).map(arrow => labelView(session, arrow))),
    svg('g', {}, all.map(node => nodeView(session, node, height))));
}

/** Places the regions on an ellipse that fills the picture. */
function layOut(regions, width, height) {
  const maxRadius = (width < 500 ? 34 : 46) * (regions.length > 5 ? 0.75 : 1);
  const items = regions.map(region => region.partitions.reduce((sum, partition) => sum + partition.items, 0));
  const first = regions.length === 2 ? Math.PI : -Math.PI / 2 - Math.PI / regions.length;
  const angles = regions.map((_, index) => first + 2 * Math.PI * index / regions.length);
  const margin = Math.max(maxRadius + 16, width * 0.16);
  const xs = stretch(angles.map(Math.cos), margin, width - margin);
  const ys = stretch(angles.map(Math.sin), maxRadius + 32, height - maxRadius - 32);
  return new Map(regions.map((region, index) => [region.name, {
    region,
    items: items[index],
    x: xs[index],
    y: ys[index],
    radius: maxRadius * (0.7 + 0.3 * Math.sqrt(items[index] / Math.max(1, ...items))),
  }]));
}

function stretch(values, from, to) {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  return values.map(value => max - min < 1e-6 ? (from + to) / 2 : from + (to - from) * (value - min) / (max - min));
}

/** Bends to the left of its direction, so that the two directions between two regions do not overlap. */
function curve(from, to, thickness) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const bend = Math.max(0.13, 34 / Math.hypot(dx, dy));
  const control = {x: (from.x + to.x) / 2 + dy * bend, y: (from.y + to.y) / 2 - dx * bend};
  const head = 8 + thickness;
  const start = towards(from, control, from.radius + 9);
  const tip = towards(to, control, to.radius + 6);
  const end = towards(tip, control, head);
  const side = {x: (end.y - tip.y) * 0.55, y: (tip.x - end.x) * 0.55};
  return {
    thickness,
    path: `M${start.x} ${start.y}Q${control.x} ${control.y} ${end.x} ${end.y}`,
    head: `${tip.x},${tip.y} ${end.x + side.x},${end.y + side.y} ${end.x - side.x},${end.y - side.y}`,
    middle: {x: (start.x + 2 * control.x + end.x) / 4, y: (start.y + 2 * control.y + end.y) / 4},
  };
}

function towards(point, target, distance) {
  const share = distance / Math.hypot(target.x - point.x, target.y - point.y);
  return {x: point.x + (target.x - point.x) * share, y: point.y + (target.y - point.y) * share};
}

function arrowView(session, {flow, path, head, thickness}, active) {
  return svg('g', {class: `flow ${colorOf(session, flow.to)}`, 'data-key': `${flow.from} ${flow.to}`},
    svg('title', {}, `${plural(flow.moves, 'move')} from ${flow.from} to ${flow.to}`),
    svg('path', {class: 'band', d: path, 'stroke-width': thickness}),
    svg('polygon', {points: head}),
    active && svg('path', {class: 'travelling', d: path, 'stroke-width': Math.max(5, thickness * 0.8)}));
}

function labelView(session, {flow, middle}) {
  const text = compact(flow.moves);
  const width = 16 + 7.5 * text.length;
  return svg('g', {class: `flow-label ${colorOf(session, flow.to)}`, transform: `translate(${middle.x} ${middle.y})`},
    svg('rect', {x: -width / 2, y: -10, width, height: 20, rx: 10}),
    svg('text', {y: 4.5}, text));
}

function nodeView(session, {region, items, x, y, radius}, height) {
  const reachable = region.partitions.every(partition => partition.reachable);
  const state = !reachable ? 'unreachable' : region.paused ? 'paused' : '';
  return svg('g', {class: `node ${colorOf(session, region.name)} ${state}`, transform: `translate(${x} ${y})`},
    svg('circle', {r: radius}),
    svg('text', {class: 'amount', y: 2}, reachable ? compact(items) : '?'),
    svg('text', {class: 'unit', y: 17}, items === 1 ? 'item' : 'items'),
    svg('text', {class: 'name', y: y < height / 2 - 1 ? -radius - 11 : radius + 21}, region.name + (state && ` (${state})`)));
}
