// The dialogs that confirm an action and ask for a login.
import { ask, logIn } from './api.js';
import { h, render } from './dom.js';
import { badge, button } from './parts.js';

const NOTICE_MILLIS = 6000;
const NEEDS_FORCE = 428;
const POLL_MILLIS = 1000;
/** Longer than any wait of the node. A broken tunnel can swallow a response without closing the connection. */
const RESPONSE_MILLIS = 60000;
const dialog = document.querySelector('dialog');
const notice = document.querySelector('#notice');
/** The titles of the actions that the node is still working on, by id. */
const pending = new Map();
let noticeTimer;
let isWaiting = false;

function open(title, ...content) {
  dialog.close();
  dialog.replaceChildren();
  render(dialog, h('h2', { id: 'question' }, title), content);
  dialog.showModal();
}

const close = () => dialog.close();
const buttons = (...all) => h('div.tools', {}, all);

export function refused(title, failure) {
  open(title, h('p', {}, badge('bad', failure.message)), buttons(button('Close', close)));
}

function tell(content) {
  clearTimeout(noticeTimer);
  render(notice, [...pending.values()].map(title => h('div', {}, `In progress: ${title}…`)), content);
}

/** Runs one request at a time, so that a second dialog cannot replace the one that the user is reading. */
async function waitFor(words, failureTitle, work) {
  if (isWaiting) return;
  isWaiting = true;
  tell(words);
  try {
    await work();
  } catch (failure) {
    tell();
    refused(failureTitle, failure);
  } finally {
    isWaiting = false;
  }
}

/** Shows an action's impact and asks for confirmation. Cancel has the focus, so a second Enter is harmless. */
export const propose = (kind, node, subject = '', target = '') => waitFor('Previewing the impact…', 'This action is not possible', async () => {
  const act = { kind, node, subject: String(subject), target };
  let forecast;
  try {
    forecast = await ask('forecast', act);
  } catch (failure) {
    if (failure.status !== NEEDS_FORCE) throw failure;
    tell();
    open('This action needs force', h('p', {}, badge('bad', failure.message)),
      buttons(button('Close', close), button('Force', () => propose(kind, node, 'force', target))));
    return;
  }
  const { danger, sentence } = forecast.quorum;
  const tone = danger ? 'bad' : 'good';
  tell();
  open(`${forecast.title}?`,
    h('p', {}, forecast.effect),
    h(`p.banner.${tone}`, {}, badge(tone, sentence)),
    buttons(
      button('Cancel', close, { autofocus: true }),
      button(danger ? 'Confirm anyway' : 'Confirm', () => perform(act, forecast), { class: `main ${tone}` })));
});

const perform = (act, forecast) => waitFor(`${forecast.title}…`, 'Result unknown', async () => {
  close();
  try {
    const progress = await ask('act', { act, forecast }, AbortSignal.timeout(RESPONSE_MILLIS));
    if (progress.state === 'DONE') reportDone(forecast.title);
    else awaitInBackground(progress, forecast.title);
  } catch (failure) {
    tell();
    // Only a rejection shows what has happened. Without a response, or with a proxy's error, the action may have run.
    if (failure.status < 500) refused(`Not completed: ${forecast.title}`, failure);
    else refused(`Result unknown: ${forecast.title}`, unknownResult(failure));
  }
});

const unknownResult = failure => new Error(`${failure.message} The action may have run. Check the timeline before you repeat it.`);

function reportDone(title) {
  tell(badge('good', `Done: ${title}`));
  noticeTimer = setTimeout(tell, NOTICE_MILLIS);
}

/** Waits for an action that can take minutes. The user can run other actions meanwhile. */
async function awaitInBackground(first, title) {
  function report(heading, failure) {
    if (dialog.open || isWaiting) {
      tell(badge('bad', `${heading}: ${title}. ${failure.message}`));
    } else {
      tell();
      refused(`${heading}: ${title}`, failure);
    }
  }
  pending.set(first.id, title);
  tell();
  try {
    let progress = first;
    while (progress.state === 'RUNNING') {
      await new Promise(resolve => setTimeout(resolve, POLL_MILLIS));
      progress = await ask('progress', progress, AbortSignal.timeout(RESPONSE_MILLIS));
    }
    pending.delete(first.id);
    if (progress.state === 'DONE') reportDone(title);
    else report('Not completed', progress);
  } catch (failure) {
    pending.delete(first.id);
    report('Result unknown', unknownResult(failure));
  }
}

/** Returns a button that proposes an action. Screen readers also announce what it applies to. */
export const actionButton = (label, appliesTo, kind, node, subject = '', target = '') => button(label, () => propose(kind, node, subject, target), {
  'aria-label': `${label} ${appliesTo}`,
  'data-subject': `${appliesTo.replace(/^of /, '')} ${subject}`,
});

/** Shows a form with one input or select element, and passes its value to submit(). */
export function askForValue(title, label, field, submit) {
  function onsubmit(event) {
    event.preventDefault();
    close();
    submit(event.target.elements[0].value);
  }
  open(title, h('form', { onsubmit },
    h('p', {}, h('label', {}, label, field)),
    buttons(button('Cancel', close), h('button.main.good', {}, 'Continue'))));
}

export function askForLogin(loggedIn) {
  async function onsubmit(event) {
    event.preventDefault();
    try {
      await logIn(Object.fromEntries(new FormData(event.target)));
      close();
      dialog.replaceChildren();
      loggedIn();
    } catch (failure) {
      render(dialog.querySelector('[role=alert]'), badge('bad', failure.message));
    }
  }
  open('Log in', h('form', { onsubmit },
    h('label', {}, 'User name', h('input', { name: 'name', autocomplete: 'username', autocapitalize: 'none', required: true })),
    h('label', {}, 'Password', h('input', { name: 'password', type: 'password', autocomplete: 'current-password', required: true })),
    h('p', { role: 'alert' }),
    h('p.muted', {}, 'No password? Run ', h('code', {}, 'carousel console'), ' on the node to get a login link.'),
    buttons(button('Cancel', close), h('button.main.good', {}, 'Log in'))));
}
