// The timeline page, which shows each event once, however many nodes have reported it.
import { h } from './dom.js';
import { badge, choice, muted, names, timestamp } from './parts.js';
import { gaps } from './queries.js';
import { searchCard } from './search.js';
import { change, nameOf, state } from './state.js';

const KINDS = {
  ALL: 'All', MEMBERSHIP: 'Members', QUORUM: 'Quorum', LINK: 'Links', OWNER: 'Owners', PROBLEM: 'Problems',
  RELOAD: 'Reloads', BUNDLE: 'Bundles', ACT: 'Actions',
};
const kindOf = ({ kind, category }) => Object.hasOwn(KINDS, category) ? category : kind;
const MERGE_MILLIS = 10000;
/** A report is up to this old when it is shown, so a smaller offset between two clocks cannot be measured. */
const MIN_CLOCK_OFFSET_MILLIS = 7000;

/** Returns what identifies an event on all nodes. Nodes word a new ring differently, but all begin with its id. */
function identity({ kind, text, departedNode }) {
  if (departedNode) return `departure ${departedNode}`;
  return `${kind} ${(kind === 'MEMBERSHIP' && text.match(/^Ring [\w.]+/)?.[0]) || text}`;
}

/** Returns what an event is about. Reports of one state are not merged across a report of another state. */
function subject(event) {
  if (event.kind === 'LINK') return event.text.replace(/ (is|was) .*/, '');
  if (event.category === 'OWNER') return event.text.replace(/ (is|was|has) .*/, '');
  return event.kind === 'QUORUM' ? event.kind : identity(event);
}

/** A second report from the same node is a repetition of the event, so it starts a new group. */
const belongsTo = (group, report) => identity(group[0]) === identity(report)
  && report.epochMillis - group[0].epochMillis < MERGE_MILLIS
  && group.every(other => other.observer !== report.observer);

/** Chooses the report to show. One received leave message proves a clean stop; otherwise the majority decides. */
function representative(reports) {
  const support = report => reports.filter(other => other.text === report.text).length;
  return reports.find(report => report.departedNode && !report.trouble)
    ?? reports.reduce((best, report) => support(report) > support(best) ? report : best);
}

/** Merges the selected events in a map from node id to details. Returns them newest first, with their observers. */
export function mergeEvents(detailsByNode, isSelected = () => true) {
  const reports = [...detailsByNode].flatMap(([observer, { events, clockAheadMillis }]) => {
    const offsetMillis = Math.abs(clockAheadMillis) > MIN_CLOCK_OFFSET_MILLIS ? clockAheadMillis : 0;
    return events.filter(isSelected).map(event => ({ ...event, observer, epochMillis: event.epochMillis - offsetMillis }));
  }).sort((a, b) => a.epochMillis - b.epochMillis);
  const groups = [];
  const latest = new Map();
  for (const report of reports) {
    const group = latest.get(subject(report));
    if (group && belongsTo(group, report)) {
      group.push(report);
    } else {
      groups.push([report]);
      latest.set(subject(report), groups.at(-1));
    }
  }
  return groups.reverse().map(group => ({
    ...representative(group),
    epochMillis: group[0].epochMillis,
    observers: group.map(report => report.observer).sort((a, b) => a - b),
  }));
}

/** Returns the event in which a node last left the ring, if any node remembers it. */
export const lastDeparture = node => mergeEvents(state.details, event => event.departedNode === node.id)[0];

function tone({ trouble, departedNode }) {
  if (!trouble) return 'idle';
  return departedNode ? 'bad' : 'warn';
}

export function timeline(view) {
  const kind = state.eventKind ?? 'ALL';
  return [
    searchCard({
      title: 'Recent events',
      tools: choice('Event type', Object.entries(KINDS), kind, eventKind => change({ eventKind })),
      heads: ['Time', 'Event', 'Reported by'],
      rows: mergeEvents(state.details, event => kind === 'ALL' || kindOf(event) === kind).map(event => [
        h('span.muted.time', {}, timestamp(event.epochMillis)),
        badge(tone(event), event.text),
        muted(names(event.observers.map(nameOf))),
      ]),
      empty: 'No events of this type.',
    }),
    gaps(view.nodes.filter(node => node.report).map(node => ({ node, error: state.details.get(node.id).error }))),
  ];
}
