// The page of one node: its process, clients, log and configuration.
import { actionButton, propose } from './dialogs.js';
import { h } from './dom.js';
import { amount, badge, card, choice, duration, muted, tag, time } from './parts.js';
import { query, servingNode, whenLoaded } from './queries.js';
import { searchCard } from './search.js';
import { standbyButton, standbyTag } from './services.js';
import { change, mayAct, state } from './state.js';
import { lastDeparture } from './timeline.js';

const LEVELS = { off: 'normal', on: 'debug', trace: 'trace' };
const SECTIONS = { clients: ['Clients', clients], log: ['Log', log], configuration: ['Configuration', configuration] };
const LOG_TONES = { emerg: 'bad', alert: 'bad', crit: 'bad', error: 'bad', warning: 'warn' };

export const nodeLink = node => h('a', { href: `#nodes/${node.id >>> 0}` }, node.name);

/** Returns a node's state. For a missing node, it includes when and how the node left, if that is known. */
export function nodeState(view, node) {
  if (view.health.quarantined.includes(node.id)) return badge('warn', 'quarantined');
  if (node.member) return badge('good', 'member');
  const departure = lastDeparture(node);
  if (!departure) return badge('bad', 'missing');
  const since = muted(` since ${time(departure.epochMillis)}`);
  return departure.trouble ? badge('bad', ['failed', since]) : badge('warn', ['stopped', since]);
}

export function logLevel(node) {
  const current = LEVELS[node.report.debug];
  const options = Object.values(LEVELS).map(level => [level, level]);
  return mayAct() ? choice(`Log level of ${node.name}`, options, current, level => propose('LOG_LEVEL', node.id, level)) : current;
}

export function nodes(view, id, requestedSection) {
  const node = id ? view.nodes.find(one => String(one.id >>> 0) === id) : servingNode(view);
  const section = Object.hasOwn(SECTIONS, requestedSection) ? requestedSection : 'clients';
  const open = (nodeId, name) => { location.hash = `#nodes/${nodeId >>> 0}/${name}`; };
  const picker = choice('Node', view.nodes.map(one => [one.id, one.name]), node?.id, chosen => open(chosen, section));
  if (!node) return [picker, card('Unknown node', null, h('p.muted', {}, `The cluster has no node with the id ${id}.`))];
  return [
    picker,
    summary(view, node, query(node, 'PROCESS').data),
    choice('Section', Object.entries(SECTIONS).map(([name, [label]]) => [name, label]), section, name => open(node.id, name)),
    section === 'clients' || state.user?.operator
      ? SECTIONS[section][1](node)
      : card(SECTIONS[section][0], null, h('p.muted', {}, `Log in as an operator to see the ${section}.`)),
  ];
}

const mebibytes = bytes => `${Math.round(bytes / 2 ** 20)} MiB`;

function summary(view, node, process) {
  const facts = [
    ['State', [nodeState(view, node), standbyTag(view.health.maintenance, node), node.witness && tag('witness')]],
    ['Node id', node.id >>> 0],
    ['Addresses', node.addresses.join(', ')],
    ['Version', node.report?.version],
    ...process ? [
      ['Uptime', duration(process.uptimeMillis)],
      ['Resident memory', process.residentBytes && mebibytes(process.residentBytes)],
      ['Java heap', `${mebibytes(process.heapBytes)} of ${mebibytes(process.maxHeapBytes)}`],
      ['Platform', process.platform],
      ['Process id', process.processId],
    ] : [],
    ['Log level', node.report && logLevel(node)],
  ];
  return card(node.name, mayAct() && [standbyButton(view, node), node.report && actionButton('Stop', node.name, 'STOP_NODE', node.id)],
    h('dl.facts', {}, facts.filter(([, value]) => value).map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value)))));
}

function clients(node) {
  return whenLoaded(query(node, 'CLIENTS'), all => searchCard({
    title: 'Connected clients',
    heads: ['Client', 'Process id', 'Services', 'Requests', 'Unread events'],
    rows: all.map(client => [
      client.name || muted('(unknown)'),
      client.processId,
      client.services.join(', '),
      amount(client.requests),
      client.queuedEvents ? badge('warn', amount(client.queuedEvents)) : 0,
    ]),
    empty: 'No clients are connected through the C libraries.',
  }));
}

function log(node) {
  const onlyWarnings = state.onlyWarnings ?? false;
  return whenLoaded(query(node, 'LOG'), lines => searchCard({
    title: 'Log',
    tools: choice('Priority', [[false, 'All'], [true, 'Warnings and errors']], onlyWarnings, value => change({ onlyWarnings: value })),
    note: 'The newest line comes first. Secrets from the configuration are masked.',
    rows: lines.filter(line => !onlyWarnings || Object.hasOwn(LOG_TONES, line.priority)).reverse().map(line =>
      h(`li.${LOG_TONES[line.priority] ?? 'idle'}`, {},
        muted(time(line.epochMillis)), h('b', {}, line.priority), muted(line.subsystem), h('span', {}, line.text))),
    draw: rows => h('ol.log', {}, rows),
    empty: 'No such lines were logged recently.',
  }));
}

function configuration(node) {
  return whenLoaded(query(node, 'CONFIGURATION'), settings => searchCard({
    title: 'Effective configuration',
    tools: mayAct() && actionButton('Reload corosync.conf', 'on all nodes', 'RELOAD', node.id),
    note: 'The values in use, including those that the node has derived. Secrets are left out.',
    heads: ['Key', 'Value'],
    rows: settings.map(({ key, value }) => [h('code', {}, key), h('code', {}, value)]),
    empty: 'The node reported no settings.',
  }));
}
