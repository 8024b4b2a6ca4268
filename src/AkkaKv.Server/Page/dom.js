// Builds elements, and updates the page in place. Strings become text nodes, never markup.

const svgTags = new Set(['svg', 'path']);
const isPresent = value => value !== null && value !== undefined && value !== false;

/** An element. Attributes and children that are null, undefined or false are left out. A function is an event listener, which `patch` does not update. */
export function make(tag, attributes, ...children) {
  const element = svgTags.has(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(name.slice('on'.length), value);
    else if (isPresent(value)) setAttribute(element, name, value);
  }
  element.append(...children.flat(Infinity).filter(isPresent));
  return element;
}

/**
 * Makes `shown` look like `wanted` with the fewest changes, so that focus, selected text and scroll positions survive.
 * Children are matched by their id or data-key, and otherwise in order.
 */
export function patch(shown, wanted) {
  if (shown.nodeType === Node.TEXT_NODE) {
    if (shown.data !== wanted.data) shown.data = wanted.data;
    return;
  }
  for (const name of shown.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) shown.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (shown.getAttribute(name) !== value) setAttribute(shown, name, value);
  }
  // After a click, an input no longer follows its attribute.
  if (shown instanceof HTMLInputElement) Object.assign(shown, { checked: wanted.checked, value: wanted.value });
  patchChildren(shown, childrenByKey(shown), childrenByKey(wanted));
}

function patchChildren(parent, shown, wanted) {
  for (const [key, child] of shown) {
    if (!wanted.has(key)) child.remove();
  }
  let next = parent.firstChild;
  for (const [key, fresh] of wanted) {
    const child = shown.get(key) ?? fresh;
    if (child !== fresh) patch(child, fresh);
    if (child === next) next = next.nextSibling;
    else parent.insertBefore(child, next);
  }
}

function childrenByKey(parent) {
  const counts = new Map();
  return new Map([...parent.childNodes].map(child => {
    const name = `${child.nodeName} ${child.id || child.dataset?.key}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    return [`${name} ${counts.get(name)}`, child];
  }));
}

function setAttribute(element, name, value) {
  // The content security policy refuses the attribute, and allows the property.
  if (name === 'style') element.style.cssText = value;
  else element.setAttribute(name, value);
}
