// The load balancer page. Each node reports its own checks and counters, and the page combines them.
import { actionButton, askForValue, propose } from './dialogs.js';
import { h } from './dom.js';
import { amount, badge, button, card, count, faultsFirst, muted, names, tag } from './parts.js';
import { gaps, isLoading, queryMembers } from './queries.js';
import { searchCard } from './search.js';
import { mayAct, nameOf } from './state.js';

const MAX_WEIGHT = 65535;

/** Returns one array for each entry of a list, with every node's report of that entry. */
function combine(results, list, keyOf = entry => entry.name) {
  const combined = new Map();
  for (const { node, data } of results) {
    for (const entry of data?.[list] ?? []) combined.set(keyOf(entry), [...combined.get(keyOf(entry)) ?? [], { ...entry, node }]);
  }
  return [...combined.values()];
}

const total = (reports, field) => reports.reduce((sum, report) => sum + report[field], 0);
const reporters = reports => names(reports.map(report => report.node.name));
const selector = backend => `${backend.pool}/${backend.name}`;

export function balancer(view) {
  const results = queryMembers(view, 'BALANCER');
  const problems = [...new Set(results.flatMap(result => result.data?.problems ?? []))].map(problem => h('p.line', {},
    badge('bad', [problem, muted(` (${reporters(results.filter(result => result.data?.problems.includes(problem)))})`)])));
  const lists = [{
    title: 'Virtual addresses',
    heads: ['Name', 'Address', 'Port', 'Pool', 'State', 'Packets'],
    rows: combine(results, 'services').map(serviceRow),
  }, {
    title: 'Floating addresses',
    heads: ['Name', 'Addresses', 'Owner', 'Other nodes'],
    rows: combine(results, 'floating').map(floatingRow),
  }, {
    title: 'Backends',
    heads: ['Backend', 'Pool', 'State', 'Health check', 'Weight', 'Share', 'Flows', 'Traffic', mayAct() && 'Actions'],
    rows: faultsFirst(combine(results, 'backends', selector), ([backend]) => backendState(backend)[0]).map(backendRow),
  }].filter(list => list.rows.length);
  const idle = results.filter(({ data }) => data?.backends.length && !data.services.length);
  const forwards = results.some(({ data }) => data?.services.length);
  return [
    h('div.optional', {}, problems.length > 0 && card('Problems', null, problems)),
    h('div.optional', {}, idle.length > 0 && card('Notes', null, h('p.line', {}, badge(forwards ? 'idle' : 'warn',
      `No packets are forwarded by ${reporters(idle)}. Such a node has no maglev.tunnel.ID key, or no virtual address is configured.`)))),
    lists.map(searchCard),
    !lists.length && !problems.length && card('Load balancer', null, h('p.muted', {}, results.some(isLoading)
      ? 'Loading…'
      : 'No node reports a load balancer. To set one up, add a "maglev" section to corosync.conf.')),
    gaps(results),
  ];
}

function serviceRow(reports) {
  const [{ name, address, protocol, port, pool }] = reports;
  const unready = reports.filter(report => !report.ready);
  const readiness = unready.length
    ? badge(unready.length === reports.length ? 'bad' : 'warn', `not ready on ${reporters(unready)}`)
    : badge('good', `ready on ${count(reports.length, 'node')}`);
  return [name, address, `${port || 'any'}/${protocol}`, pool, readiness, amount(total(reports, 'packets'))];
}

// For people, "standby" is the maintenance mode.
const ROLE_LABELS = { standby: 'idle', maintenance: 'in standby' };

function floatingRow(reports) {
  const [{ name, addresses, ownerNodeId }] = reports;
  return [
    name,
    addresses.join(', '),
    ownerNodeId ? badge('good', nameOf(ownerNodeId)) : badge('bad', 'none'),
    reports.filter(report => report.node.id !== ownerNodeId).map(({ node, role }) => tag(`${node.name}: ${ROLE_LABELS[role] ?? role.replace('_', ' ')}`)),
  ];
}

function backendState({ state, configuredState }) {
  if (configuredState === 'disabled') return ['warn', 'disabled'];
  return [{ up: 'good', draining: 'warn' }[state] ?? 'bad', state];
}

function healthCheck(reports) {
  const failing = reports.filter(report => report.check === 'dead');
  if (failing.length) return badge('warn', [`fails on ${reporters(failing)}`, h('br'), muted(failing[0].checkDetail)]);
  return reports.some(report => report.check === 'alive') ? badge('good', 'passes') : muted(reports[0].check);
}

function backendRow(reports) {
  const [backend] = reports;
  return [
    [backend.name, backend.address !== backend.name && tag(backend.address)],
    backend.pool,
    badge(...backendState(backend)),
    healthCheck(reports),
    backend.weight,
    `${Math.round(100 * backend.share)} %`,
    amount(total(reports, 'activeFlows')),
    amount(total(reports, 'bytes'), 'B'),
    h('div.tools', {}, backendActions(backend)),
  ];
}

function backendActions(backend) {
  const target = selector(backend);
  const askForWeight = () => askForValue(`Change the weight of ${target}`, 'Weight',
    h('input', { type: 'number', min: 0, max: MAX_WEIGHT, value: backend.weight, required: true }),
    weight => propose('SET_WEIGHT', backend.node.id, Number(weight), target));
  return [
    [['up', 'Enable', 'ENABLE_BACKEND'], ['draining', 'Drain', 'DRAIN_BACKEND'], ['disabled', 'Disable', 'DISABLE_BACKEND']]
      .filter(([result]) => result !== backend.configuredState)
      .map(([, label, kind]) => actionButton(label, target, kind, backend.node.id, '', target)),
    button('Weight', askForWeight, { 'aria-label': `Weight of ${target}` }),
  ];
}
