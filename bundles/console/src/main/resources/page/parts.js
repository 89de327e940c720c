// The components that all pages share.
import { h } from './dom.js';

const SIGNS = { good: '✓', warn: '!', bad: '✕', idle: '–' };
const NUMBER = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const TIME_FIELDS = { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' };
const URGENCY = { bad: 2, warn: 1 };
const MAX_NAMES = 6;

/** Returns the symbol of a state. A symbol and text convey each state, so that colour is never the only cue. */
export const sign = tone => h(`span.sign.${tone}`, { 'aria-hidden': true }, SIGNS[tone]);
export const badge = (tone, words) => h('span.badge', {}, sign(tone), h('span', {}, words));
export const muted = words => h('span.muted', {}, words);
export const tag = words => [' ', h('span.tag', {}, words)];
export const button = (words, onclick, more) => h('button', { type: 'button', onclick, ...more }, words);

export const card = (title, tools, ...content) =>
  h('section.card', {}, h('div.head', {}, h('h2', {}, title), h('div.tools', {}, tools)), content);

/** On a narrow screen each row becomes a block, whose cells are named by data-label. */
export const table = (heads, rows) => h('table', {},
  h('thead', {}, h('tr', {}, heads.filter(Boolean).map(head => h('th', { scope: 'col' }, head)))),
  h('tbody', {}, rows.map(([first, ...cells]) => h('tr', {},
    h('th', { scope: 'row' }, first),
    cells.map((cell, index) => heads[index + 1] && h('td', { 'data-label': heads[index + 1] }, cell))))));

/** Returns a group of buttons that selects one option. Each option is a pair [value, label]. */
export const choice = (label, options, chosen, choose) => h('div.choice', { role: 'group', 'aria-label': label },
  options.map(([value, words]) => button(words, () => choose(value), { 'aria-pressed': String(value === chosen) })));

export const count = (number, thing) => `${number} ${thing}${number === 1 ? '' : 's'}`;
export const millis = micros => `${NUMBER.format(micros / 1000)} ms`;

/** Lists the first few names and counts the others. */
export const names = all => all.slice(0, MAX_NAMES).join(', ') + (all.length > MAX_NAMES ? ` and ${all.length - MAX_NAMES} more` : '');

/** Returns a copy of a list with the failures first, then the warnings, and otherwise in the same order. */
export const faultsFirst = (items, toneOf) => [...items].sort((a, b) => (URGENCY[toneOf(b)] ?? 0) - (URGENCY[toneOf(a)] ?? 0));

/** Another node may report a time that a Date cannot hold, which must not break the page. */
const timeFormatter = format => epochMillis => Number.isNaN(new Date(epochMillis).getTime()) ? 'invalid time' : format.format(epochMillis);
export const time = timeFormatter(new Intl.DateTimeFormat('en', TIME_FIELDS));
export const timestamp = timeFormatter(new Intl.DateTimeFormat('en', { ...TIME_FIELDS, fractionalSecondDigits: 3 }));

/** Formats a duration in its two largest units. */
export function duration(totalMillis) {
  const seconds = totalMillis / 1000;
  const parts = [[seconds / 86400, 'd'], [seconds / 3600 % 24, 'h'], [seconds / 60 % 60, 'min'], [seconds % 60, 's']];
  return parts.slice(parts.findIndex(([value]) => value >= 1)).slice(0, 2).map(([value, unit]) => `${Math.floor(value)} ${unit}`).join(' ');
}

export function amount(number, unit = '') {
  const power = Math.min(3, Math.floor(Math.log10(Math.max(number, 1)) / 3));
  return `${NUMBER.format(number / 1000 ** power)} ${['', 'k', 'M', 'G'][power]}${unit}`.trim();
}
