// The page of the supervised applications on all nodes.
import { actionButton } from './dialogs.js';
import { h } from './dom.js';
import { nodeLink } from './nodes.js';
import { badge, card, faultsFirst, muted, names, table, tag } from './parts.js';
import { gaps, isLoading, queryMembers } from './queries.js';
import { searchCard } from './search.js';
import { modeButtons, modeTags, owner, successorsOf } from './services.js';
import { mayAct, nameOf } from './state.js';

const TONES = { running: 'good', failed: 'bad', pausing: 'warn', waiting_for_quorum: 'warn' };
const LABELS = { standby: 'idle', pausing: 'waiting to restart', waiting_for_quorum: 'waiting for quorum' };

export function applications(view) {
  const results = queryMembers(view, 'APPLICATIONS');
  const instances = results
    .flatMap(({ node, data }) => (data ?? []).map(application => ({ ...application, node })))
    .sort((a, b) => a.name.localeCompare(b.name));
  const singletons = instances.filter(instance => instance.singleton);
  const singletonRows = [...new Set(singletons.map(instance => instance.name))]
    .map(name => singletonRow(singletons.filter(instance => instance.name === name), view));
  return [
    h('div.optional', {}, singletons.length > 0
      && card('Singletons', null, table(['Application', 'Runs on', 'Ready to take over', 'Fencing token', mayAct() && 'Maintenance'], singletonRows))),
    searchCard({
      title: 'Supervised applications',
      heads: ['Application', 'Node', 'State', 'Process', 'Restarts', 'Last failure', mayAct() && 'Actions'],
      rows: faultsFirst(instances, instance => TONES[instance.state]).map(instanceRow),
      empty: results.some(isLoading) ? 'Loading…' : 'No node reports an application. To supervise one, add a "sam" section to corosync.conf.',
    }),
    gaps(results),
  ];
}

function singletonRow(instances, view) {
  const { name, ownerNodeId, fencingToken, waitReason } = instances.find(one => one.ownerNodeId === one.node.id) ?? instances[0];
  // The serving node may be a witness, which has no singletons.
  const phase = view.health.singletons.find(one => one.name === name && one.ownerNodeId === ownerNodeId)?.phase
    ?? instances.find(instance => instance.node.id === ownerNodeId)?.state;
  const ready = successorsOf(view.health, name).map(id => nameOf(id));
  return [
    [name, modeTags(view.health.maintenance, name)],
    ownerNodeId ? owner({ ownerNodeId, phase }) : badge('bad', ['no node', h('br'), muted(waitReason)]),
    ready.length ? names(ready) : badge('warn', 'none reported'),
    fencingToken || null,
    modeButtons(view, name),
  ];
}

function verbsFor(state) {
  if (['stopped', 'stopping', 'failed'].includes(state)) return ['Start'];
  return ['standby', 'waiting_for_quorum'].includes(state) ? ['Stop'] : ['Stop', 'Restart'];
}

const instanceRow = ({ name, node, state, processId, user, restarts, lastFailure }) => [
  name,
  nodeLink(node),
  badge(TONES[state] ?? 'idle', LABELS[state] ?? state),
  processId ? [processId, user && tag(user)] : null,
  restarts,
  lastFailure ? muted(lastFailure) : null,
  h('div.tools', {}, verbsFor(state).map(verb =>
    actionButton(verb, `${name} on ${node.name}`, `${verb.toUpperCase()}_APPLICATION`, node.id, '', name))),
];
