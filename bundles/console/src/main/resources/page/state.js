// The page's state. Its size does not grow over time.
import { ask } from './api.js';

export const CURVE_SECONDS = 300;

export const state = {
  /** Undefined until the node has responded, and null if a login is required. */
  user: undefined,
  view: null,
  /** Why the view is out of date. */
  offline: null,
  /** Bundles, events and traffic by node id; kept when the node leaves the ring. */
  details: new Map(),
};

export function change(values) {
  Object.assign(state, values);
  dispatchEvent(new Event('statechange'));
}

export function receive(view) {
  state.details = new Map(view.nodes.map(({ id }) => [id, state.details.get(id) ?? { bundles: [], events: [], traffic: [] }]));
  for (const { id, report } of view.nodes.filter(node => node.report)) {
    const details = state.details.get(id);
    details.clockAheadMillis = report.traffic.at(-1).epochMillis - view.epochMillis;
    const older = details.traffic.filter(sample => sample.epochMillis < report.traffic[0].epochMillis);
    details.traffic = [...older, ...report.traffic].slice(-CURVE_SECONDS);
    if (details.revision !== report.revision && !details.isComing) fetchDetails(id, details, report.revision);
  }
  change({ view, offline: null });
}

/** Fetches a node's details. A failed request is retried when the next view arrives. */
async function fetchDetails(id, details, revision) {
  details.isComing = true;
  const fetched = await ask('details', id).then(all => ({ ...all, revision, error: null }), failure => ({ error: failure.message }));
  Object.assign(details, fetched, { isComing: false });
  change();
}

/** Marks all details as outdated, so that the charts fetch the data that they missed while disconnected. */
export function outdateDetails() {
  state.details.forEach(details => delete details.revision);
}

export const nameOf = id => state.view.nodes.find(node => node.id === id)?.name ?? `node ${id >>> 0}`;
export const mayAct = () => Boolean(state.user?.operator) && !state.offline;

/** Returns each link once, with the worse of the states that its two ends report. */
export function linksOf(view) {
  const links = new Map();
  for (const node of view.nodes) {
    for (const link of node.report?.links ?? []) {
      const ends = [node.id, link.peer].sort((a, b) => a - b);
      const key = `${ends} ${link.number}`;
      if (links.get(key)?.isUp !== false) links.set(key, { ends, number: link.number, isUp: link.state === 'up' });
    }
  }
  return [...links.values()];
}
