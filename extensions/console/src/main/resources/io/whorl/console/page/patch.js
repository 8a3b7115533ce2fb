// Updates elements in place. What stays in the page keeps the keyboard's focus, its selection and its scroll position.
//
// An element that is reused keeps its old event listeners, so refreshed content leaves events to its container.

/** Makes the children of an element equal to the given nodes. An element with "data-key" is reused only for that key. */
export function patchChildren(parent, wanted) {
  const unused = new Map();
  for (const child of parent.childNodes) {
    if (!unused.has(identity(child))) {
      unused.set(identity(child), []);
    }
    unused.get(identity(child)).push(child);
  }
  const children = wanted.map(node => {
    const existing = unused.get(identity(node))?.shift();
    return existing ? patch(existing, node) : node;
  });
  [...unused.values()].flat().forEach(child => child.remove());
  arrange(parent, children);
}

function identity(node) {
  return `${node.nodeName} ${node.dataset?.key ?? ''}`;
}

function patch(existing, wanted) {
  if (existing.isEqualNode(wanted)) {
    return existing;
  }
  if (existing.nodeType === Node.TEXT_NODE) {
    existing.data = wanted.data;
    return existing;
  }
  existing.getAttributeNames().filter(name => !wanted.hasAttribute(name)).forEach(name => existing.removeAttribute(name));
  for (const { name, value } of wanted.attributes) {
    if (name === 'style') {
      // The content security policy forbids setting the attribute.
      existing.style.cssText = value;
    } else {
      existing.setAttribute(name, value);
    }
  }
  patchChildren(existing, [...wanted.childNodes]);
  return existing;
}

/** An element loses the focus when it moves, so the others move around it. */
function arrange(parent, children) {
  let next = null;
  for (const child of children.reverse()) {
    const isInPlace = child.parentNode === parent && child.nextSibling === next;
    if (!isInPlace && !child.contains(document.activeElement)) {
      parent.insertBefore(child, next);
    }
    next = child;
  }
}
