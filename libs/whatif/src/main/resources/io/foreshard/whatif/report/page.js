const r = JSON.parse(document.getElementById('result').textContent);
const css = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const el = id => document.getElementById(id);
const whole = x => Math.round(x).toLocaleString('en');
const percent = x => (100 * x).toFixed(1) + ' %';
const add = (parent, tag, text, kind) => {
  const child = document.createElement(tag);
  child.textContent = text;
  if (kind) child.className = kind;
  parent.append(child);
  return child;
};
const shape = (parent, tag, attributes, text) => {
  const node = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  if (text) node.textContent = text;
  parent.append(node);
  return node;
};
const tableLine = (id, cells, tag, kind) => { const tr = document.createElement('tr'); if (kind) tr.className = kind; cells.forEach(c => { const x = document.createElement(tag); x.textContent = c; tr.append(x); }); el(id).append(tr); };
// lines: [{ label, stroke, width, dash, format, values }]
const drawChart = (id, x, xs, title, y, lines) => {
  const axis = { stroke: css('--soft'), grid: { stroke: css('--line'), width: 1 }, ticks: { stroke: css('--line') } };
  new uPlot({ width: Math.max(320, el(id).clientWidth - 28), height: 270, scales: { x: { time: false }, y },
    legend: { markers: { dash: (u, i) => lines[i - 1]?.dash ? 'dashed' : 'solid' } },
    axes: [{ ...axis, label: x }, { ...axis, label: title, size: 74 }],
    series: [{ label: x, value: (u, v) => v == null ? '' : v.toFixed(1) }, ...lines.map(s => ({ label: s.label, stroke: s.stroke, width: s.width, dash: s.dash, points: { show: false }, value: (u, v) => v == null ? '' : s.format(v) }))] },
    [xs, ...lines.map(s => s.values)], el(id));
};
const fromZero = { range: (u, min, max) => [0, Math.max(max * 1.1, 0.01)] };
