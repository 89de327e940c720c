// The pages that are lists: links, groups, bundles and the time line.
import { propose } from './dialogs.js';
import { h } from './dom.js';
import { badge, button, card, choice, millis, muted, table } from './parts.js';
import { change, mayAct, nameOf, state } from './state.js';

const MAX_EVENTS = 300;
const TONES = { up: 'good', active: 'good', down: 'bad', unresolved: 'bad', out: 'warn', stopped: 'warn' };
const KINDS = { ALL: 'All', MEMBERSHIP: 'Members', QUORUM: 'Quorum', LINK: 'Links', RELOAD: 'Reloads', BUNDLE: 'Bundles', ACT: 'Actions' };
const TIME = new Intl.DateTimeFormat('en', {
  month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3, hourCycle: 'h23',
});

const stateBadge = word => badge(TONES[word] ?? 'idle', word === 'out' ? 'disabled' : word);
const reporting = view => view.nodes.filter(node => node.report);

export const links = view => reporting(view).map(node => card(`From ${node.name}`, mayAct() && linkSwitches(node),
  node.report.links.length
    ? table(['To', 'Link', 'State', 'Mean round trip', 'Loss, last 30 s', 'MTU', 'Address'], node.report.links.map(link => linkRow(link, relayOf(view, node, link))))
    : h('p.muted', {}, 'No links to other nodes.')));

const relayOf = (view, node, link) => view.health.relays.find(({ from, to }) => from === node.id && to === link.peer);

const linkRow = (link, relay) => [
  nameOf(link.peer),
  link.number,
  h('span', {}, stateBadge(link.state), relay
    ? h('span.tag', {}, `relayed through ${nameOf(relay.via)}`)
    : link.state === 'up' && link.active && h('span.tag', {}, 'in use')),
  link.state === 'up' ? millis(link.latencyMicros) : '–',
  link.lossPercent ? badge('warn', `${link.lossPercent} %`) : '0 %',
  link.mtuBytes,
  muted(`${link.transport} ${link.address}`),
];

const linkSwitches = ({ id, name, report }) => [...new Set(report.links.map(link => link.number))].map(number => {
  const isOut = report.links.some(link => link.number === number && link.state === 'out');
  const words = isOut ? `Enable link ${number}` : `Disable link ${number}`;
  return button(words, () => propose(isOut ? 'LINK_IN' : 'LINK_OUT', id, number), { 'aria-label': `${words} on ${name}` });
});

export const groups = view => card('Process groups',
  view.groupCount > view.groups.length && muted(`the first ${view.groups.length} of ${view.groupCount}`),
  table(['Group', 'Size', 'Node and process'], view.groups.map(({ name, size, members }) => [
    name || muted('(no name)'),
    size,
    h('span', {},
      members.map(member => h('span.tag', {}, `${nameOf(member.nodeId)} · ${member.processId >>> 0}`)),
      size > members.length && muted(` and ${size - members.length} more`)),
  ])));

export function bundles(view) {
  const nodes = reporting(view);
  const node = nodes.find(({ id }) => id === state.bundlesOf) ?? nodes.find(({ id }) => id === view.self);
  const all = [...state.details.get(node.id).bundles].sort((a, b) => a.name.localeCompare(b.name));
  const list = (title, areProviders) => card(`${title} on ${node.name}`, null, table(
    ['Bundle', areProviders && 'Provides', 'Version', 'State', mayAct() && 'Action'],
    all.filter(bundle => (bundle.provides.length > 0) === areProviders).map(bundle =>
      [bundle.name, bundle.provides.join(', '), muted(bundle.version), stateBadge(bundle.state), bundleSwitch(node, bundle)])));
  return [
    choice('Node', nodes.map(({ id, name }) => [id, name]), node.id, bundlesOf => change({ bundlesOf })),
    list('Providers', true),
    list('Other bundles', false),
  ];
}

function bundleSwitch(node, bundle) {
  if (bundle.state === 'fragment') return null;
  if (bundle.vital && bundle.state === 'active') return muted('shell only');
  const [words, kind] = bundle.state === 'active' ? ['Stop', 'STOP_BUNDLE'] : ['Start', 'START_BUNDLE'];
  return button(words, () => propose(kind, node.id, bundle.id), { 'aria-label': `${words} ${bundle.name}` });
}

export function timeline() {
  const kind = state.eventKind ?? 'ALL';
  const events = [...state.details]
    .flatMap(([id, details]) => details.events.map(event => ({ id, ...event })))
    .filter(event => kind === 'ALL' || event.kind === kind)
    .sort((a, b) => a.epochMillis - b.epochMillis)
    .slice(-MAX_EVENTS)
    .reverse();
  return card('Recent events', choice('Event type', Object.entries(KINDS), kind, eventKind => change({ eventKind })),
    events.length
      ? h('ol.events', {}, events.map(event => h('li', {},
        muted(TIME.format(event.epochMillis)), h('b', {}, nameOf(event.id)), badge(event.trouble ? 'warn' : 'idle', event.text))))
      : h('p.muted', {}, 'No events of this type.'));
}
