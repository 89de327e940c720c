// The page that collects an incident and shows its charts.
import { ask, call } from './api.js';
import { refused } from './dialogs.js';
import { h } from './dom.js';
import { amount, badge, button, card } from './parts.js';
import { change, mayAct, state } from './state.js';

export function forgetIncident() {
  if (state.incident) [state.incident, ...state.incident.charts].forEach(({ url }) => URL.revokeObjectURL(url));
  state.incident = null;
}

async function collect() {
  if (state.isCollecting) return;
  forgetIncident();
  change({ isCollecting: true });
  try {
    const summary = await ask('incident', {});
    const archive = await (await call('incident')).blob();
    state.incident = {
      ...summary,
      name: `incident-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}.zip`,
      sizeBytes: archive.size,
      url: URL.createObjectURL(archive),
      charts: summary.charts.map(({ title, svg }) => ({ title, url: URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' })) })),
    };
  } catch (failure) {
    refused('Could not collect the archive', failure);
  }
  change({ isCollecting: false });
}

export const incident = () => [
  card('Incident archive', mayAct() && button(state.isCollecting ? 'Collecting…' : 'Collect', collect, { class: 'main good' }),
    h('p', {}, 'Collects the flight data, logs, counters and configuration (without secrets) of all nodes in one archive, with charts of recent membership changes.'),
    !mayAct() && h('p.muted', {}, 'Log in as an operator to collect an archive, or run ', h('code', {}, 'carousel incident'), ' on a node.'),
    h('div', { role: 'status' }, state.incident && contents(state.incident))),
  state.incident?.charts.map(({ title, url }, index) => h('details.card', { open: index === 0 },
    h('summary', {}, title),
    h('div.chart', { tabindex: 0, role: 'group', 'aria-label': title },
      h('img', { src: url, alt: 'Sequence chart. The archive contains the same data as text in datagrams.json and timeline.txt' })))),
];

const contents = ({ name, url, sizeBytes, nodes, missing }) => [
  h('p', {}, badge('good', [h('a', { href: url, download: name }, `Download ${name}`), ` (${amount(sizeBytes, 'B')}) with data from ${nodes.join(', ')}`])),
  missing.map(sentence => h('p', {}, badge('warn', sentence))),
];
