// The links page: the faults, a matrix of all pairs of nodes, and the details of each link.
import { actionButton } from './dialogs.js';
import { h } from './dom.js';
import { badge, card, millis, muted, sign, tag } from './parts.js';
import { searchCard } from './search.js';
import { mayAct, nameOf } from './state.js';

/** A larger matrix shows only a symbol for each link. */
const MAX_DETAILED_NODES = 8;
const MAX_FAULTS = 12;

/** Returns a link's tone and label, and a severity by which faults sort first. */
function assess({ state, lossPercent, latencyMicros }) {
  if (state === 'out') return { severity: 3, tone: 'warn', label: 'disabled' };
  if (state !== 'up') return { severity: 2, tone: 'bad', label: 'down' };
  if (lossPercent) return { severity: 1, tone: 'warn', label: `${lossPercent} % loss` };
  return { severity: 0, tone: 'good', label: millis(latencyMicros) };
}

/** Returns every reported end of a link, the most severe first. */
const linkEnds = view => view.nodes
  .flatMap(node => (node.report?.links ?? []).map(link => ({ ...link, ...assess(link), from: node.id })))
  .sort((a, b) => b.severity - a.severity);

/** Returns each faulty link between two members once, with a sentence that names it. */
export function linkFaults(view) {
  const members = new Set(view.nodes.filter(node => node.member).map(node => node.id));
  const faults = new Map();
  for (const link of linkEnds(view).filter(end => end.severity && members.has(end.peer))) {
    const name = `Link ${link.number} between ${[link.from, link.peer].sort((a, b) => a - b).map(nameOf).join(' and ')}`;
    const fault = { up: `has ${link.label}`, out: `is disabled on ${nameOf(link.from)}` }[link.state] ?? 'is down';
    if (!faults.has(name)) faults.set(name, { ...link, sentence: `${name} ${fault}.` });
  }
  return [...faults.values()];
}

export function links(view) {
  const ends = linkEnds(view);
  if (!ends.length) return card('Links', null, h('p.muted', {}, 'No links to other nodes.'));
  const faults = linkFaults(view);
  return [
    faultCard(view, faults),
    card('Link matrix', muted('Round trip of each link, measured by the node on the left'), matrix(view, ends, faults)),
    searchCard({
      title: 'All links',
      heads: ['From', 'To', 'Link', 'State', 'Round trip', 'Loss, last 30 s', 'MTU', 'Address'],
      rows: ends.map(link => linkRow(view, link)),
    }),
  ];
}

function faultCard(view, faults) {
  const lines = [
    ...faults.map(fault => badge(fault.tone, fault.sentence)),
    ...view.nodes.filter(node => !node.member).map(node => badge('bad', `${node.name} is not in the ring.`)),
  ];
  return card('Faults', lines.length > MAX_FAULTS && muted(`the first ${MAX_FAULTS} of ${lines.length}`),
    (lines.length ? lines.slice(0, MAX_FAULTS) : [badge('good', 'All reported links are up.')]).map(line => h('p.line', {}, line)));
}

function matrix(view, ends, faults) {
  const faultCount = node => node.member ? faults.filter(link => link.from === node.id || link.peer === node.id).length : ends.length;
  const nodes = [...view.nodes].sort((a, b) => faultCount(b) - faultCount(a));
  const isCompact = nodes.length > MAX_DETAILED_NODES;
  const row = node => {
    const own = ends.filter(link => link.from === node.id).sort((a, b) => a.number - b.number);
    return h('tr', {},
      h('th', { scope: 'row' }, node.name),
      nodes.map(peer => cell(view, own.filter(link => link.peer === peer.id), isCompact)),
      mayAct() && h('td', {}, h('div.tools', {}, switches(node, own))));
  };
  return h('div.scroll', { tabindex: 0, role: 'group', 'aria-label': 'Link matrix' },
    h(`table.matrix${isCompact ? '.compact' : ''}`, {},
      h('thead', {}, h('tr', {},
        ['From', ...nodes.map(node => `to ${node.name}`), mayAct() && 'Actions'].map(head => head && h('th', { scope: 'col' }, head)))),
      h('tbody', {}, nodes.filter(node => node.report).map(row))));
}

function cell(view, pair, isCompact) {
  if (!pair.length) return h('td');
  const tone = ['bad', 'warn', 'good'].find(candidate => pair.some(link => link.tone === candidate));
  const symbol = link => {
    const label = `Link ${link.number} from ${nameOf(link.from)} to ${nameOf(link.peer)}: ${link.label}`;
    return h('span.badge', { role: 'img', title: label, 'aria-label': label }, sign(link.tone));
  };
  return h(`td.${tone}`, {}, isCompact
    ? pair.map(symbol)
    : [pair.map(link => h('div', {}, badge(link.tone, [muted(`link ${link.number}: `), link.label]))), relayTag(view, pair[0])]);
}

function relayTag(view, link) {
  const relay = view.health.relays.find(({ from, to }) => from === link.from && to === link.peer);
  return relay && tag(`relayed through ${nameOf(relay.via)}`);
}

const switches = (node, own) => [...new Set(own.map(link => link.number))].map(number => {
  const isDisabled = own.some(link => link.number === number && link.state === 'out');
  return actionButton(`${isDisabled ? 'Enable' : 'Disable'} link ${number}`, `on ${node.name}`,
    isDisabled ? 'LINK_IN' : 'LINK_OUT', node.id, number);
});

function linkRow(view, link) {
  const isUp = link.state === 'up';
  return [
    nameOf(link.from),
    nameOf(link.peer),
    link.number,
    [isUp ? badge('good', 'up') : badge(link.tone, link.label), relayTag(view, link) ?? (isUp && link.active && tag('in use'))],
    isUp ? millis(link.latencyMicros) : '–',
    link.lossPercent ? badge('warn', `${link.lossPercent} %`) : '0 %',
    link.mtuBytes,
    muted(`${link.transport} ${link.address}`),
  ];
}
