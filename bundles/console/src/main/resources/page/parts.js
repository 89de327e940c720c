// The components that all pages share.
import { h } from './dom.js';

const SIGNS = { good: '✓', warn: '!', bad: '✕', idle: '–' };
const NUMBER = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

/** Returns the symbol of a state. A symbol and text convey each state, so that colour is never the only cue. */
export const sign = tone => h(`span.sign.${tone}`, { 'aria-hidden': true }, SIGNS[tone]);
export const badge = (tone, words) => h('span.badge', {}, sign(tone), h('span', {}, words));
export const muted = words => h('span.muted', {}, words);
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

export function amount(number, unit = '') {
  const power = Math.min(3, Math.floor(Math.log10(Math.max(number, 1)) / 3));
  return `${NUMBER.format(number / 1000 ** power)} ${['', 'k', 'M', 'G'][power]}${unit}`.trim();
}
