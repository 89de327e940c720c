// The page of the satellites and their parents.
import { actionButton, askForValue, propose } from './dialogs.js';
import { h } from './dom.js';
import { badge, button, card, faultsFirst, muted, table, tag } from './parts.js';
import { gaps, isLoading, query, servingNode } from './queries.js';
import { searchCard } from './search.js';
import { mayAct, nameOf } from './state.js';

const TONES = { connected: 'good', connecting: 'warn', moving: 'warn' };
const DAY_MILLIS = 86400000;

/** Every parent knows all satellites, so this asks one node after the other until it finds a parent. */
export function satellites(view) {
  const results = [];
  for (const node of new Set([servingNode(view), ...view.nodes.filter(one => one.member)])) {
    const result = query(node, 'SATELLITES');
    if (result.data?.parents.length) return [summary(view, result), satelliteList(view, result)];
    if (isLoading(result)) return card('Satellites', null, h('p.muted', {}, 'Loading…'));
    results.push(result);
  }
  return [
    card('Satellites', null, h('p.muted', {}, 'No node reports satellites. To add some, put a "satellites" section in corosync.conf.')),
    gaps(results),
  ];
}

/** Returns the tone and the description of a certificate's expiry. */
function validity(view, { expiryMillis, warningMillis }) {
  const isNear = view.epochMillis >= warningMillis;
  const days = Math.floor((expiryMillis - view.epochMillis) / DAY_MILLIS);
  return days < 0 ? ['bad', 'has expired'] : [isNear ? 'warn' : 'good', `expires in ${days} d`];
}

function summary(view, { node, data }) {
  const connected = data.satellites.filter(satellite => satellite.parent).length;
  const figures = [['connected', connected], ['without a parent', data.satellites.length - connected]];
  const parentRow = ({ id, satelliteCount, draining }) => [
    nameOf(id),
    draining ? badge('warn', 'drained') : badge('good', 'accepting'),
    satelliteCount,
    actionButton(draining ? 'Resume' : 'Drain', nameOf(id), draining ? 'RESUME_PARENT' : 'DRAIN_PARENT', node.id, id >>> 0),
  ];
  return h('div.pair', {},
    card('Connections', null,
      h('dl.figures', {}, figures.map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value)))),
      h('p.line', {}, badge({ on: 'good', paused: 'warn' }[data.rebalancing] ?? 'idle',
        [`Automatic rebalancing: ${data.rebalancing}`, h('br'), muted(data.rebalancingReason)])),
      data.certificates.map(certificate => {
        const [tone, words] = validity(view, certificate);
        return tone !== 'good' && h('p.line', {}, badge(tone, `A certificate of ${node.name} ${words}: ${certificate.description}`));
      })),
    card('Parents', mayAct() && button('Spread evenly', () => propose('SPREAD_SATELLITES', node.id)),
      table(['Parent', 'State', 'Satellites', mayAct() && 'Action'], data.parents.map(parentRow))));
}

function satelliteList(view, { node, data }) {
  const stateTone = satellite => TONES[satellite.state] ?? 'bad';
  const urgency = satellite => satellite.parent && satellite.expiryMillis ? validity(view, satellite)[0] : stateTone(satellite);
  const hasCertificates = data.satellites.some(satellite => satellite.expiryMillis);
  return searchCard({
    title: 'Satellites',
    heads: ['Satellite', 'Id', 'Address', 'State', 'Parent', hasCertificates && 'Certificate', mayAct() && 'Actions'],
    rows: faultsFirst(data.satellites, urgency).map(satellite => [
      satellite.name,
      satellite.id,
      satellite.address,
      badge(stateTone(satellite), [satellite.state.replace('_', ' '), satellite.reason && [h('br'), muted(satellite.reason)]]),
      [satellite.parent ? nameOf(satellite.parent) : muted('none'), satellite.pinnedParent !== 0 && tag('pinned')],
      satellite.expiryMillis ? badge(...validity(view, satellite)) : null,
      h('div.tools', {}, satelliteActions(node, data.parents, satellite)),
    ]),
    empty: 'No satellites are configured.',
  });
}

function satelliteActions(node, parents, { id, name, parent, pinnedParent }) {
  const others = parents.filter(other => other.id !== parent && !other.draining);
  const askForParent = () => askForValue(`Move ${name}`, 'New parent',
    h('select', {}, others.map(other => h('option', { value: other.id >>> 0 }, nameOf(other.id)))),
    chosen => propose('MOVE_SATELLITE', node.id, chosen, String(id)));
  return [
    others.length > 0 && button('Move', askForParent, { 'aria-label': `Move ${name}` }),
    pinnedParent !== 0 && actionButton('Unpin', name, 'UNPIN_SATELLITE', node.id, '', String(id)),
  ];
}
