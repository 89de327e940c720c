// Maintains the connection to the node, and draws the page that the URL selects.
import { call, follow, logIn, whoAmI } from './api.js';
import { askForLogin, refused } from './dialogs.js';
import { h, render } from './dom.js';
import { forgetIncident, incident } from './incident.js';
import { bundles, groups, links, timeline } from './lists.js';
import { overview, verdict } from './overview.js';
import { button, muted, sign } from './parts.js';
import { change, outdateDetails, receive, state } from './state.js';

const PAGES = { overview, links, groups, bundles, timeline, incident };
const RETRY_MILLIS = 1000;
let connection;

function draw() {
  const current = Object.keys(PAGES).find(name => location.hash === `#${name}`) ?? 'overview';
  const cluster = state.view?.cluster || 'Carousel';
  const [tone, headline, words] = situation();
  const title = `${headline} · ${cluster}`;
  if (document.title !== title) document.title = title;
  document.body.classList.toggle('stale', Boolean(state.offline));
  render(document.querySelector('header'),
    h('h1', {}, h('img', { src: 'icon.svg', alt: '' }), cluster),
    h('nav', {}, Object.keys(PAGES).map(name => h('a', { href: `#${name}`, 'aria-current': name === current && 'page' }, name))),
    h('div.tools', {}, account(state.user)));
  render(document.querySelector('#verdict'), h(`p.banner.${tone}`, {}, sign(tone), h('strong', {}, headline), h('span', {}, words)));
  render(document.querySelector('#page'), state.view && PAGES[current](state.view));
}

function situation() {
  if (state.offline) {
    const age = state.view ? ` The data shown is from ${new Date(state.view.epochMillis).toLocaleTimeString()}.` : '';
    return ['bad', 'No connection', state.offline + age];
  }
  if (state.user === null) return ['idle', 'Not logged in', 'Log in to view the cluster.'];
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
  draw();
}

addEventListener('statechange', draw);
addEventListener('hashchange', navigate);
document.addEventListener('visibilitychange', connect);
navigate();
