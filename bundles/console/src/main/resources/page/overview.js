// The overview page (ring, quorum, nodes and traffic), and the status banner above every page.
import { propose } from './dialogs.js';
import { h } from './dom.js';
import { badge, button, card, choice, count, muted, table } from './parts.js';
import { curves, ring, stroke } from './pictures.js';
import { linksOf, mayAct, nameOf } from './state.js';

const LEVELS = { off: 'normal', on: 'debug', trace: 'trace' };
const MAX_PIPS = 40;

/** Returns the status banner's severity, headline and details. */
export function verdict(view) {
  const members = view.nodes.filter(node => node.member).map(node => node.id);
  const missing = view.nodes.filter(node => !node.member && !isQuarantined(view, node)).map(node => node.name);
  const down = linksOf(view).filter(link => !link.isUp && link.ends.every(id => members.includes(id))).length;
  const troubles = [
    missing.length && `Missing: ${missing.join(', ')}.`,
    down && `${count(down, 'link')} down between members.`,
    view.health.quarantined.length && `Quarantined: ${view.health.quarantined.map(nameOf).join(', ')}.`,
    view.health.relays.length && 'Some traffic is relayed.',
    !view.settled && 'A new ring is forming.',
  ].filter(Boolean);
  const words = [`${members.length} of ${count(view.nodes.length, 'node')} in the ring.`, ...troubles].join(' ');
  if (!view.votes.quorate) return ['bad', 'No quorum', words];
  return [troubles.length || view.health.faults.length ? 'warn' : 'good', view.votes.basis === 'NO_PROVIDER' ? 'Running' : 'Quorate', words];
}

const isQuarantined = (view, node) => view.health.quarantined.includes(node.id);

export const overview = view => [
  view.health.faults.length > 0 && card('Faults', null,
    view.health.faults.map(({ message, advice }) => h('p', {}, badge('warn', [message, h('br'), muted(advice)])))),
  h('div.pair', {},
    card(`Ring ${view.ring}`, h('ul.legend', {}, stroke('link.good', 'link up'), stroke('link.bad', 'link down')), ring(view)),
    card('Quorum', null, tally(view.votes), h('h3', {}, 'If one more node fails'), forecasts(view))),
  card('Nodes', mayAct() && button('Reload corosync.conf', () => propose('RELOAD', view.self)),
    table(['Node', 'Id', 'State', 'Votes', 'Links', 'Log level', mayAct() && 'Action'], view.nodes.map(node => nodeRow(view, node)))),
  h('div.pair', {},
    card('Ring messages sent per second', null, curves(view, 'messagesPerSecond')),
    card('Bytes sent per second', null, curves(view, 'bytesPerSecond', 'B'))),
];

function tally({ basis, quorate, members, device, needed, expected }) {
  if (basis !== 'VOTES') return h('p.muted', {}, 'This node does not count votes.');
  const present = Object.values(members).reduce((sum, votes) => sum + votes, device);
  const pip = (_, index) => h(`span${index < present ? '.cast' : ''}${index + 1 === needed ? '.needed' : ''}`);
  return [
    h('dl.figures', {}, [['votes', present], ['needed', needed], ['expected', expected], ['from the quorum device', device || null]]
      .map(([name, value]) => value !== null && h('div', {}, h('dt', {}, name), h('dd', {}, value)))),
    expected <= MAX_PIPS && h(`div.pips.${quorate ? 'good' : 'bad'}`, { 'aria-hidden': true }, Array.from({ length: expected }, pip)),
  ];
}

function forecasts(view) {
  const members = view.nodes.filter(node => node.member);
  return [...new Set(members.map(node => node.ifGone.sentence))].map(sentence => {
    const alike = members.filter(node => node.ifGone.sentence === sentence);
    const who = alike.length > 1 && alike.length === members.length ? 'any node' : alike.map(node => node.name).join(' or ');
    return h('p', {}, badge(alike[0].ifGone.danger ? 'warn' : 'good', [sentence, h('br'), muted(who)]));
  });
}

function nodeRow(view, node) {
  const known = [
    [node.name, node.id === view.self && h('span.tag', {}, 'this node')],
    node.id >>> 0,
    isQuarantined(view, node) ? badge('warn', 'quarantined') : node.member ? badge('good', 'member') : badge('bad', 'missing'),
    view.votes.members[node.id],
  ];
  if (!node.report) return [...known, node.member && muted(node.console ? 'no report' : 'no console'), null, null];
  const { links, debug } = node.report;
  const up = links.filter(link => link.state === 'up').length;
  const levels = Object.values(LEVELS).map(level => [level, level]);
  return [...known,
    links.length ? badge(up === links.length ? 'good' : 'warn', `${up} of ${links.length} up`) : muted('none'),
    mayAct() ? choice(`Log level of ${node.name}`, levels, LEVELS[debug], level => propose('LOG_LEVEL', node.id, level)) : LEVELS[debug],
    button('Stop', () => propose('STOP_NODE', node.id), { 'aria-label': `Stop ${node.name}` })];
}
