// The pages that are lists: groups and bundles.
import { propose } from './dialogs.js';
import { h } from './dom.js';
import { badge, button, card, choice, faultsFirst, muted, tag } from './parts.js';
import { gaps, query, queryMembers, servingNode, unavailable, whenLoaded } from './queries.js';
import { searchCard } from './search.js';
import { mayAct, nameOf, state } from './state.js';

const TONES = { active: 'good', unresolved: 'bad' };
/** Linux has no larger process id. A node uses such ids for its internal groups and for repeated joins. */
const MAX_PROCESS_ID = 2 ** 22;

const stateBadge = word => badge(TONES[word] ?? 'idle', word);

export function groups(view) {
  const clients = new Map(queryMembers(view, 'CLIENTS').map(({ node, data }) => [node.id, data]));
  const reports = new Map(view.nodes.map(node => [node.id, node.report]));
  const processName = ({ nodeId, processId }) => processId > MAX_PROCESS_ID || processId === reports.get(nodeId)?.processId
    ? 'carousel'
    : `${clients.get(nodeId)?.find(client => client.processId === processId)?.name ?? 'process'} ${processId >>> 0}`;
  return whenLoaded(query(servingNode(view), 'GROUPS'), ({ groups, total }) => searchCard({
    title: 'Process groups',
    tools: total > groups.length && muted(`the first ${groups.length} of ${total}`),
    heads: ['Group', 'Size', 'Node and process'],
    rows: groups.map(({ name, size, members }) => [
      name || muted('(no name)'),
      size,
      h('span', {},
        members.map(member => tag(`${nameOf(member.nodeId)} · ${processName(member)}`)),
        size > members.length && muted(` and ${size - members.length} more`)),
    ]),
    empty: 'No process has joined a group.',
  }));
}

/** The URL names the node, so that neither a reload nor a failure puts another node's Stop buttons in its place. */
export function bundles(view, id) {
  const node = id ? view.nodes.find(one => String(one.id >>> 0) === id) : servingNode(view);
  const picker = choice('Node', view.nodes.map(one => [one.id, one.name]), node?.id, chosen => { location.hash = `#bundles/${chosen >>> 0}`; });
  if (!node) return [picker, card('Unknown node', null, h('p.muted', {}, `The cluster has no node with the id ${id}.`))];
  if (!node.report) return [picker, card('Bundles', null, gaps([{ node, error: unavailable(node) ?? 'The node is not responding.' }]))];
  const details = state.details.get(node.id);
  const all = [...details.bundles].sort((a, b) => a.library - b.library || a.name.localeCompare(b.name));
  return [
    picker,
    searchCard({
      title: 'Bundles',
      heads: ['Bundle', 'Provides', 'Version', 'State', mayAct() && 'Action'],
      rows: faultsFirst(all, bundle => TONES[bundle.state]).map(bundle => [
        bundle.name,
        bundle.library ? muted('library') : bundle.provides.join(', ') || null,
        muted(bundle.version),
        stateBadge(bundle.state),
        bundleSwitch(node, bundle),
      ]),
      empty: details.error ?? 'Loading…',
    }),
  ];
}

function bundleSwitch(node, bundle) {
  if (bundle.state === 'fragment' || (bundle.library && bundle.state === 'active')) return null;
  if (bundle.vital && bundle.state === 'active') return muted('shell only');
  const [words, kind] = bundle.state === 'active' ? ['Stop', 'STOP_BUNDLE'] : ['Start', 'START_BUNDLE'];
  return button(words, () => propose(kind, node.id, bundle.id), { 'aria-label': `${words} ${bundle.name}` });
}
