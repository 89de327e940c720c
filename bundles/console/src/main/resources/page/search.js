// A card whose list can be searched. Long lists are drawn in portions, but the search covers all rows.
import { h } from './dom.js';
import { button, card, muted, table } from './parts.js';
import { change } from './state.js';

const PORTION_ROWS = 100;
const MIN_SEARCHABLE_ROWS = 6;
const searches = new Map();

export const clearSearches = () => searches.clear();

/** Returns the text of described elements. Buttons are left out, or "stop" would match every row. */
function textOf(content) {
  if (Array.isArray(content)) return content.map(textOf).join(' ');
  if (content?.tag) return content.tag === 'button' ? '' : textOf(content.children);
  return content === false ? '' : String(content ?? '');
}

/**
 * Returns a card with the rows that contain all search terms. The rows form a table with the given heads, unless draw()
 * is given. The text `empty` replaces a list without rows.
 */
export function searchCard({ title, tools, note, heads, rows, empty, draw = shown => table(heads, shown) }) {
  const { text, limit } = searches.get(title) ?? { text: '', limit: PORTION_ROWS };
  const update = search => {
    searches.set(title, search);
    change();
  };
  const terms = text.toLowerCase().split(/\s+/).filter(Boolean);
  const found = rows.filter(row => terms.every(term => textOf(row).toLowerCase().includes(term)));
  const field = h('input', {
    type: 'search',
    placeholder: 'Search',
    'aria-label': `Search ${title}`,
    value: text,
    oninput: event => update({ text: event.target.value, limit: PORTION_ROWS }),
  });
  const matches = h('span.muted', { role: 'status' }, terms.length > 0 && `${found.length} of ${rows.length}`);
  return card(title, [h('div.tools', {}, tools), h('div.tools', {}, (rows.length >= MIN_SEARCHABLE_ROWS || text !== '') && [field, matches])],
    note && h('p.muted', {}, note),
    found.length ? draw(found.slice(0, limit)) : h('p.muted', {}, rows.length ? 'Nothing matches the search.' : empty),
    found.length > limit && h('p.tools', {},
      button('Show more', () => update({ text, limit: limit + PORTION_ROWS })),
      muted(`${limit} of ${found.length} shown`)));
}
