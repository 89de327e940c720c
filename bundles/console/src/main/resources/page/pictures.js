// Draws the ring diagram and the traffic charts.
import { h } from './dom.js';
import { amount } from './parts.js';
import { CURVE_SECONDS, linksOf, state } from './state.js';

const RADIUS = 104;
const LINK_GAP = 7;
/** In a larger cluster, the diagram omits the names and draws only links that are down. */
const FEW_NODES = 8;
const MAX_NAME_CHARACTERS = 14;
const PENS = 6;
/** While no console is open, a node takes a sample every ten seconds. A longer gap means that it did not run. */
const GAP_MILLIS = 15000;

export function ring(view) {
  const places = new Map(view.nodes.map((node, index) => {
    const angle = 2 * Math.PI * index / view.nodes.length;
    return [node.id, { x: RADIUS * Math.sin(angle), y: -RADIUS * Math.cos(angle) }];
  }));
  const few = view.nodes.length <= FEW_NODES;
  const all = linksOf(view).filter(link => link.ends.every(id => places.has(id)));
  const numbers = [...new Set(all.map(link => link.number))].sort();
  const shift = link => (numbers.indexOf(link.number) - (numbers.length - 1) / 2) * LINK_GAP;
  const members = view.nodes.filter(node => node.member).map(node => node.name).join(', ');
  return h('svg.ring', { viewBox: '-230 -152 460 304', role: 'img', 'aria-label': `A ring of ${members}` },
    h('circle.track', { r: RADIUS }),
    all.filter(link => few || !link.isUp).map(link => chord(link, link.ends.map(id => places.get(id)), shift(link))),
    view.nodes.map(node => disc(node, places.get(node.id), few)));
}

function chord(link, [from, to], shift) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const aside = shift / Math.hypot(dx, dy);
  return h(`path.link.${link.isUp ? 'good' : 'bad'}`, { d: `M${from.x - dy * aside} ${from.y + dx * aside}l${dx} ${dy}` });
}

function disc(node, { x, y }, few) {
  const side = Math.abs(x) < 1 ? 0 : Math.sign(x);
  const name = node.name.length > MAX_NAME_CHARACTERS ? `${node.name.slice(0, MAX_NAME_CHARACTERS - 1)}…` : node.name;
  return h(`g.node.${node.member ? 'good' : 'bad'}`, { transform: `translate(${x} ${y})` },
    h('circle', { r: few ? 21 : 10 }),
    h('text.id', {}, node.member ? node.id : '✕'),
    few && h('text', { x: side * 29, y: side ? 0 : Math.sign(y) * 34, 'text-anchor': ['end', 'middle', 'start'][side + 1] }, name));
}

/** A line of a legend. */
export const stroke = (classes, ...words) =>
  h('li', {}, h('svg', { viewBox: '0 0 26 8', 'aria-hidden': true }, h(`path.${classes}`, { d: 'M0 4H26' })), words);

/** Charts one field of each node's traffic. Lines differ in dash pattern as well as in colour. */
export function curves(view, field, unit) {
  const lines = view.nodes.map(node => ({ node, points: points(view, state.details.get(node.id), field) })).filter(line => line.points.length);
  const all = lines.flatMap(line => line.points);
  const most = Math.max(2, ...all.map(point => point.value));
  const decade = 10 ** Math.floor(Math.log10(most));
  const top = [1, 2, 4, 6, 8, 10].find(step => step * decade >= most) * decade;
  const minutes = Math.ceil(Math.max(1, ...all.map(point => point.ageMillis)) / 60000);
  const step = (point, index, line) => `${line[index - 1]?.ageMillis - point.ageMillis < GAP_MILLIS ? 'L' : 'M'}`
    + `${Math.round(1000 - point.ageMillis / (60 * minutes))} ${Math.round(1000 - 1000 * point.value / top)}`;
  return [
    h('div.plot', { 'aria-hidden': true },
      h('div.scale', {}, [top, top / 2, 0].map(value => h('span', {}, amount(value, unit)))),
      h('svg', { viewBox: '0 0 1000 1000', preserveAspectRatio: 'none' },
        h('path.rule', { d: 'M0 0H1000M0 500H1000M0 1000H1000' }),
        lines.map((line, index) => h(`path.pen${index % PENS}`, { d: line.points.map(step).join('') }))),
      h('div.times', {}, h('span', {}, `${minutes} min ago`), h('span', {}, 'now'))),
    h('ul.legend', {}, lines.map(({ node }, index) =>
      stroke(`pen${index % PENS}`, node.name, h('b', {}, node.report ? amount(node.report.traffic.at(-1)[field], unit) : '–')))),
  ];
}

const points = (view, details, field) => details.traffic
  .map(sample => ({ ageMillis: view.epochMillis + details.clockAheadMillis - sample.epochMillis, value: sample[field] }))
  .filter(point => point.ageMillis >= 0 && point.ageMillis <= CURVE_SECONDS * 1000);
