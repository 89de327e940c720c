// The overview page (ring, quorum, nodes and traffic), and the status banner above every page.
import { actionButton, propose } from './dialogs.js';
import { h } from './dom.js';
import { linkFaults } from './links.js';
import { logLevel, nodeLink, nodeState } from './nodes.js';
import { badge, button, card, count, muted, tag } from './parts.js';
import { curves, ring, stroke } from './pictures.js';
import { searchCard } from './search.js';
import { faultsCard, notesCard, servicesCard, standbyButton, standbyTag } from './services.js';
import { mayAct, nameOf } from './state.js';

const MAX_PIPS = 40;

/** Returns the status banner's severity, headline and details. */
export function verdict(view) {
  const members = view.nodes.filter(node => node.member).map(node => node.id);
  const missing = view.nodes.filter(node => !node.member && !isQuarantined(view, node)).map(node => node.name);
  const down = linkFaults(view).filter(link => link.state !== 'up');
  const troubles = [
    missing.length && `Missing: ${missing.join(', ')}.`,
    down[0]?.sentence,
    down.length > 1 && `${count(down.length - 1, 'more link')} ${down.length > 2 ? 'are' : 'is'} down.`,
    view.health.quarantined.length && `Quarantined: ${view.health.quarantined.map(nameOf).join(', ')}.`,
    view.health.relays.length && 'Some traffic is relayed.',
    !view.settled && 'A new ring is forming.',
  ].filter(Boolean);
  const { faults, faultCount, checked, maintenance } = view.health;
  const words = [
    `${members.length} of ${count(view.nodes.length, 'node')} in the ring.`,
    ...troubles,
    maintenance.standbyNodeIds.length && `In standby: ${maintenance.standbyNodeIds.map(nameOf).join(', ')}.`,
    faultCount && `${count(faultCount, 'fault')}.`,
  ].filter(Boolean).join(' ');
  if (!view.votes.quorate) return ['bad', 'No quorum', words];
  const headline = view.votes.basis === 'NO_PROVIDER' ? 'Running' : 'Quorate';
  if (faults.some(fault => fault.critical)) return ['bad', 'Service down', `${headline}. ${words}`];
  if (troubles.length || faultCount) return ['warn', headline, words];
  return checked ? ['good', headline, words] : ['idle', headline, `${words} Checking the services…`];
}

const isQuarantined = (view, node) => view.health.quarantined.includes(node.id);

export const overview = view => [
  h('div.optional', {}, faultsCard(view.health)),
  h('div.optional', {}, servicesCard(view)),
  h('div.optional', {}, notesCard(view.health)),
  h('div.pair', {},
    card(`Ring ${view.ring}`, h('ul.legend', {}, stroke('link.good', 'link up'), stroke('link.bad', 'link down')), ring(view)),
    card('Quorum', null, tally(view.votes), h('h3', {}, 'If one more node fails'), forecasts(view))),
  searchCard({
    title: 'Nodes',
    tools: mayAct() && button('Reload corosync.conf', () => propose('RELOAD', view.self)),
    heads: ['Node', 'Id', 'State', 'Votes', 'Links', 'Log level', mayAct() && 'Actions'],
    rows: view.nodes.map(node => nodeRow(view, node)),
  }),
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
    const who = alike.length > 1 && alike.length === members.length ? 'Any node' : alike.map(node => node.name).join(' or ');
    return h('p', {}, badge(alike[0].ifGone.danger ? 'warn' : 'good', [h('b', {}, `${who}: `), sentence]));
  });
}

function nodeRow(view, node) {
  const known = [
    [nodeLink(node), node.id === view.self && tag('this node'), node.witness && tag('witness'), node.member && !node.console && tag('no console')],
    node.id >>> 0,
    [nodeState(view, node), standbyTag(view.health.maintenance, node)],
    view.votes.members[node.id],
  ];
  if (!node.report) return [...known, node.member && muted('not reported'), null, h('div.tools', {}, standbyButton(view, node))];
  const { links } = node.report;
  const up = links.filter(link => link.state === 'up').length;
  return [...known,
    links.length ? badge(up === links.length ? 'good' : 'warn', `${up} of ${links.length} up`) : muted('none'),
    logLevel(node),
    h('div.tools', {}, standbyButton(view, node), actionButton('Stop', node.name, 'STOP_NODE', node.id))];
}
