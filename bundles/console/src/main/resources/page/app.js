// Maintains the connection to the node, and draws the page that the URL selects.
import { call, follow, logIn, whoAmI } from './api.js';
import { applications } from './applications.js';
import { balancer } from './balancer.js';
import { askForLogin, refused } from './dialogs.js';
import { h, render, renderKeepingFocus } from './dom.js';
import { forgetIncident, incident } from './incident.js';
import { links } from './links.js';
import { bundles, groups } from './lists.js';
import { nodes } from './nodes.js';
import { overview, verdict } from './overview.js';
import { button, muted, sign } from './parts.js';
import { dropUnusedQueries } from './queries.js';
import { satellites } from './satellites.js';
import { clearSearches } from './search.js';
import { change, outdateDetails, receive, state } from './state.js';
import { timeline } from './timeline.js';

const PAGES = { overview, nodes, links, applications, satellites, balancer, groups, bundles, timeline, incident };
const LABELS = { balancer: 'load balancer' };
const RETRY_MILLIS = 1000;
let connection;

function draw() {
  const [requested, ...path] = location.hash.slice(1).split('/');
  const current = Object.hasOwn(PAGES, requested) ? requested : 'overview';
  const cluster = state.view?.cluster || 'Carousel';
  const [tone, headline, words] = situation();
  const title = `${headline} · ${cluster}`;
  if (document.title !== title) document.title = title;
  document.body.classList.toggle('stale', Boolean(state.offline));
  render(document.querySelector('header'),
    h('h1', {}, h('img', { src: 'icon.svg', alt: '' }), cluster),
    h('div.tools', {}, account(state.user)),
    h('nav', {}, Object.keys(PAGES).map(name => h('a', { href: `#${name}`, 'aria-current': name === current && 'page' }, LABELS[name] ?? name))));
  render(document.querySelector('#verdict'), h(`p.banner.${tone}`, {}, sign(tone), h('strong', {}, headline), h('span', {}, words)));
  renderKeepingFocus(document.querySelector('#page'), state.view && PAGES[current](state.view, ...path));
  dropUnusedQueries();
}

function situation() {
  if (state.offline) {
    const age = state.view ? ` The data shown is from ${new Date(state.view.epochMillis).toLocaleTimeString()}.` : '';
    return ['bad', 'No connection', state.offline + age];
  }
  if (state.user === null) return ['idle', 'Not logged in', 'Run "carousel console" on the node to get a login link.'];
  return state.view ? verdict(state.view) : ['idle', 'Connecting…', ''];
}

const account = user => user?.name
  ? [muted(`${user.name}, ${user.operator ? 'operator' : 'read only'}`), button('Log out', logOut)]
  : [muted(user && 'read only'), button('Log in', () => askForLogin(connect))];

async function logOut() {
  await call('logout', {}).catch(failure => refused('Could not end the session on the node', failure));
  sessionStorage.removeItem('token');
  connect();
}

/** Replaces the current connection. A hidden tab stays disconnected, to save load and browser connections. */
async function connect() {
  connection?.abort();
  const own = connection = new AbortController();
  if (document.hidden) return;
  let offline = 'The node that serves this page is not responding.';
  try {
    const user = await whoAmI();
    if (own !== connection) return;
    if (!user?.operator) forgetIncident();
    change(user ? { user } : { user, view: null, offline: null });
    if (!user) return;
    outdateDetails();
    await follow(own, receive);
  } catch (failure) {
    if (failure.status) offline = failure.message;
  }
  if (own !== connection) return;
  change({ offline });
  setTimeout(() => own === connection && connect(), RETRY_MILLIS);
}

async function navigate() {
  const ticket = new URLSearchParams(location.hash.slice(1)).get('ticket');
  if (ticket) {
    history.replaceState(null, '', '#overview');
    await logIn({ ticket }).catch(failure => refused('Login failed', failure));
  }
  if (ticket || !connection) connect();
  clearSearches();
  draw();
}

addEventListener('statechange', draw);
addEventListener('hashchange', navigate);
document.addEventListener('visibilitychange', connect);
navigate();
