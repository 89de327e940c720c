// The overview's cards of problems and of services, and the tags of the maintenance modes.
import { h } from './dom.js';
import { badge, card, count, muted, table, tag } from './parts.js';
import { nameOf } from './state.js';

const entry = tone => ({ message, advice, critical }) =>
  h('p', {}, badge(critical ? 'bad' : tone, [message, advice && [h('br'), muted(advice)]]));

export const faultsCard = ({ faults, faultCount }) => faults.length > 0 && card('Faults', null,
  faults.map(entry('warn')),
  faultCount > faults.length && h('p.muted', {}, `"carousel doctor" lists ${count(faultCount - faults.length, 'more fault')}.`));

export const notesCard = ({ notes }) => notes.length > 0 && card('Notes', null, notes.map(entry('idle')));

/** Returns a tag for each maintenance mode of a singleton. */
export function modeTags({ disabled, frozen, preferredNodeIds }, name) {
  return [
    disabled.includes(name) && tag('disabled'),
    frozen.includes(name) && tag('frozen'),
    Object.hasOwn(preferredNodeIds, name) && tag(`prefers ${nameOf(preferredNodeIds[name])}`),
  ];
}

export const standbyTag = ({ standbyNodeIds }, node) => standbyNodeIds.includes(node.id) && tag('standby');

const owner = (ownerNodeId, tone = 'bad') => ownerNodeId ? badge('good', nameOf(ownerNodeId)) : badge(tone, 'no node');

export function servicesCard({ singletons, floating, maintenance }) {
  const rows = [
    ...singletons.map(({ name, ownerNodeId }) =>
      [name, 'Singleton', [owner(ownerNodeId, maintenance.disabled.includes(name) ? 'warn' : 'bad'), modeTags(maintenance, name)]]),
    ...floating.map(({ name, addresses, ownerNodeId }) => [name, `Floating address ${addresses.join(', ')}`, owner(ownerNodeId)]),
  ];
  return rows.length > 0 && card('Services', null, table(['Service', 'Kind', 'Runs on'], rows));
}
