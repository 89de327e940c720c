// The overview's cards of problems and of services, and the tags and buttons of the maintenance modes.
import { actionButton, askForValue, propose } from './dialogs.js';
import { h } from './dom.js';
import { badge, button, card, count, muted, table, tag } from './parts.js';
import { mayAct, nameOf } from './state.js';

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

export function standbyButton({ health: { maintenance, hasMaintenance } }, node) {
  if (maintenance.standbyNodeIds.includes(node.id)) return actionButton('End standby', `of ${node.name}`, 'UNSTANDBY', node.id);
  return hasMaintenance && !node.witness && actionButton('Standby', node.name, 'STANDBY', node.id);
}

/** Returns the ids of the nodes that could take a singleton over. */
export const successorsOf = ({ successors }, name) => successors.find(one => one.singleton === name)?.nodeIds ?? [];

function moveButton({ health }, name) {
  const destinations = successorsOf(health, name);
  const choose = () => askForValue(`Move ${name}`, 'Node',
    h('select', {}, destinations.map(id => h('option', { value: id }, nameOf(id)))),
    id => propose('MOVE_SINGLETON', Number(id), '', name));
  return destinations.length > 0 && button('Move', choose, { 'aria-label': `Move ${name}` });
}

/** Returns the buttons that change a singleton's maintenance modes. */
export function modeButtons(view, name) {
  const { disabled, frozen, preferredNodeIds } = view.health.maintenance;
  const [isDisabled, isFrozen] = [disabled.includes(name), frozen.includes(name)];
  const mode = verb => actionButton(verb, name, `${verb.toUpperCase()}_SINGLETON`, view.self, '', name);
  return h('div.tools', {},
    !isDisabled && !isFrozen && [moveButton(view, name), mode('Disable')],
    isDisabled && mode('Enable'),
    mode(isFrozen ? 'Unfreeze' : 'Freeze'),
    Object.hasOwn(preferredNodeIds, name) && actionButton('Clear preference', `of ${name}`, 'CLEAR_PREFERENCE', view.self, '', name));
}

/** Names the owner of a singleton or floating address. */
export function owner({ ownerNodeId, phase = 'running' }, tone = 'bad') {
  if (!ownerNodeId) return badge(tone, 'no node');
  return phase === 'running' ? badge('good', nameOf(ownerNodeId)) : badge('warn', `${phase} on ${nameOf(ownerNodeId)}`);
}

export function servicesCard(view) {
  const { singletons, floating, maintenance } = view.health;
  const rows = [
    ...singletons.map(one => [
      one.name,
      'Singleton',
      [owner(one, maintenance.disabled.includes(one.name) ? 'warn' : 'bad'), modeTags(maintenance, one.name)],
      modeButtons(view, one.name),
    ]),
    ...floating.map(one => [one.name, `Floating address ${one.addresses.join(', ')}`, owner(one), null]),
  ];
  const heads = ['Service', 'Kind', 'Runs on', mayAct() && singletons.length > 0 && 'Actions'];
  return rows.length > 0 && card('Services', null, table(heads, rows));
}
