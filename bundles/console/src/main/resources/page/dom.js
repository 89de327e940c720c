// Describes elements and updates the document to match. Strings are always inserted as text, never as HTML.

const SVG = new Set(['svg', 'g', 'circle', 'path', 'text']);

/** Describes an element: h('p.muted', {title: '…'}, children). False or null attributes and children are omitted. */
export function h(selector, attributes = {}, ...children) {
  const [tag, ...classes] = selector.split('.');
  return { tag, attributes: classes.length ? { class: classes.join(' '), ...attributes } : attributes, children };
}

const isThere = value => value !== false && value !== null && value !== undefined;

/** Changes only what differs, so that each update preserves the focus, selection and scroll position. */
export function render(parent, ...children) {
  const wanted = children.flat(Infinity).filter(isThere);
  wanted.forEach((child, index) => {
    const old = parent.childNodes[index];
    const node = child.tag ? element(old, child) : text(old, String(child));
    if (!old) parent.append(node);
    else if (old !== node) old.replaceWith(node);
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}

/**
 * Renders lists whose rows change places. The focus follows its control, so that Enter cannot act on another row. If the
 * control is gone, as Disable is after its use, the focus goes to the first control with the same data-subject.
 */
export function renderKeepingFocus(parent, ...children) {
  const label = parent.contains(document.activeElement) && document.activeElement.ariaLabel;
  const subject = label && document.activeElement.dataset.subject;
  render(parent, ...children);
  if (!label || document.activeElement.ariaLabel === label) return;
  document.activeElement.blur();
  const find = (attribute, value) => value && parent.querySelector(`[${attribute}="${CSS.escape(value)}"]`);
  (find('aria-label', label) ?? find('data-subject', subject))?.focus({ preventScroll: true });
}

function text(old, words) {
  if (!(old instanceof Text)) return new Text(words);
  if (old.data !== words) old.data = words;
  return old;
}

function element(old, { tag, attributes, children }) {
  const node = old?.localName === tag ? old : create(tag);
  for (const name of Object.keys({ ...node.given, ...attributes })) {
    const value = attributes[name];
    if (name.startsWith('on')) node[name] = value ?? null;
    else if (value === node.given?.[name]) continue;
    else if (name === 'value' && tag === 'input') node.value = value ?? '';
    else if (isThere(value)) node.setAttribute(name, value);
    else node.removeAttribute(name);
  }
  node.given = attributes;
  render(node, children);
  return node;
}

const create = tag => SVG.has(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
