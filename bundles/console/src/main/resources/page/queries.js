// Fetches the data that only some pages need. Drawing a page requests its data, so a closed page costs nothing.
import { ask } from './api.js';
import { h } from './dom.js';
import { badge } from './parts.js';
import { change, state } from './state.js';

const REFRESH_MILLIS = 2500;
/** Slows a page that queries every node of a large cluster to five requests per second. */
const MILLIS_PER_QUERY = 200;
const SLOW_MILLIS = 5000;
const TIMEOUT_MILLIS = 25000;
const entries = new Map();

/** Returns why a node cannot be queried, or null if it can. */
export function unavailable(node) {
  if (!node.member) return 'The node is not in the ring.';
  if (!node.console) return 'The node runs Corosync, Carousel 0.8.0, or Carousel without the console bundle.';
  return null;
}

/** Returns the latest {node, data, error} of a topic, and refreshes it if due. While loading, it has only the node. */
export function query(node, topic) {
  const error = unavailable(node);
  if (error) return { node, error };
  const key = `${node.id} ${topic} ${state.user?.operator}`;
  if (!entries.has(key)) entries.set(key, { requestedMillis: -Infinity });
  const entry = entries.get(key);
  const ageMillis = performance.now() - entry.requestedMillis;
  entry.isUsed = true;
  if (entry.isPending) {
    if (ageMillis > SLOW_MILLIS) return { node, error: 'The node is not responding.' };
  } else if (!state.offline && (entry.revision !== node.report?.revision
      || ageMillis > Math.max(REFRESH_MILLIS, entries.size * MILLIS_PER_QUERY))) {
    refresh(entry, node, topic);
  }
  return { node, ...entry.result };
}

async function refresh(entry, node, topic) {
  Object.assign(entry, { isPending: true, requestedMillis: performance.now(), revision: node.report?.revision });
  entry.result = await ask('query', { node: node.id, topic }, AbortSignal.timeout(TIMEOUT_MILLIS))
    .then(({ data }) => ({ data }), failure => ({ error: failure.message }));
  entry.isPending = false;
  change();
}

export const queryMembers = (view, topic) => view.nodes.filter(node => node.member).map(node => query(node, topic));
export const servingNode = view => view.nodes.find(node => node.id === view.self);
export const isLoading = result => !result.data && !result.error;

/** Drops the data that no page has requested since the last call, including an operator's data after a logout. */
export function dropUnusedQueries() {
  for (const [key, entry] of entries) {
    if (!entry.isUsed) entries.delete(key);
    entry.isUsed = false;
  }
}

/** Names the nodes whose data is missing from a page, with one line for each reason. */
export const gaps = results => [...new Set(results.map(result => result.error).filter(Boolean))].map(error => {
  const names = results.filter(result => result.error === error).map(result => result.node.name);
  return h('p.muted.gap', {}, badge('idle', `No data from ${names.join(', ')}: ${error}`));
});

/** Draws a result's data with draw(), or explains why there is none. */
export function whenLoaded(result, draw) {
  if (result.data) return draw(result.data);
  return h('section.card', {}, result.error ? gaps([result]) : h('p.muted.gap', {}, 'Loading…'));
}
