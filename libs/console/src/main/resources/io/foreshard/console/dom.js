// Builds elements and updates them in place. Strings always become text nodes, never markup.

const HANDLERS = ['onclick', 'oninput', 'onchange', 'onsubmit'];

/** Returns an HTML element. Attributes and children that are null, undefined or false are left out. */
export function h(tag, attributes, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

/** Returns an SVG element. */
export function svg(tag, attributes, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (HANDLERS.includes(name)) {
      element[name] = value;
    } else if (isPresent(value)) {
      setAttribute(element, name, value === true ? '' : value);
    }
  }
  element.append(...present(children));
  return element;
}

const isPresent = value => value !== null && value !== undefined && value !== false;
const present = children => children.flat(Infinity).filter(isPresent);

function setAttribute(element, name, value) {
  if (name === 'style') {
    element.style.cssText = value; // the content security policy forbids the attribute, but not the property
  } else {
    element.setAttribute(name, value);
  }
}

/**
 * Makes the children of an element look like the given ones. Elements that stay keep their focus, selection and animation, which
 * matters on a page that changes every second. Rows are matched by data-key. The content of an element with data-opaque is left alone.
 */
export function patch(parent, ...children) {
  const wanted = present(children).map(child => child instanceof Node ? child : document.createTextNode(child));
  const keys = new Set(wanted.map(keyOf));
  const keyed = new Map();
  for (const child of [...parent.children].filter(keyOf)) {
    keys.has(keyOf(child)) ? keyed.set(keyOf(child), child) : child.remove();
  }
  wanted.forEach((next, index) => {
    const here = parent.childNodes[index] ?? null;
    const old = keyOf(next) ? keyed.get(keyOf(next)) : here && !keyOf(here) ? here : undefined;
    keyed.delete(keyOf(next));
    if (old?.nodeName !== next.nodeName) {
      parent.insertBefore(next, here);
      return;
    }
    if (old !== here) {
      parent.insertBefore(old, here);
    }
    update(old, next);
  });
  while (parent.childNodes.length > wanted.length) {
    parent.lastChild.remove();
  }
}

const keyOf = node => node.dataset?.key;

function update(old, next) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== next.data) {
      old.data = next.data;
    }
    return;
  }
  next.toggleAttribute('open', old.hasAttribute('open')); // the reader has unfolded it
  old.getAttributeNames().filter(name => !next.hasAttribute(name)).forEach(name => old.removeAttribute(name));
  for (const {name, value} of next.attributes) {
    if (old.getAttribute(name) !== value) {
      setAttribute(old, name, value);
    }
  }
  HANDLERS.forEach(name => old[name] = next[name]);
  if (!old.hasAttribute('data-opaque')) {
    patch(old, ...next.childNodes);
  }
}
