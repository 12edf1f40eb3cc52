// @ts-check
// Builds and updates elements. Text always becomes a text node, so a name or a note is never read as markup.

/** @param {string} selector */
function element(selector) {
  return /** @type {HTMLElement} */ (document.querySelector(selector));
}

/** @param {string} selector */
function inputElement(selector) {
  return /** @type {HTMLInputElement} */ (element(selector));
}

/**
 * `spec` is a tag with optional classes, such as "span.quiet.small".
 * @param {string} spec @param {Attributes} [attributes] @param {...Content} content
 * @returns {Element}
 */
function h(spec, attributes = {}, ...content) {
  const [tag, ...classes] = spec.split(".");
  const made = ["svg", "path", "line", "text"].includes(tag) ?
    document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  made.classList.add(...classes);
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined) made.setAttribute(name, String(value));
  }
  appendContent(made, content);
  return made;
}

/** @param {Element} parent @param {Content} content */
function appendContent(parent, content) {
  if (Array.isArray(content)) content.forEach((part) => appendContent(parent, part));
  else if (content) parent.append(content);
}

/**
 * Changes only what differs, so that the focus, the selection and scroll positions survive a refresh.
 * @param {Element} parent @param {Content} content
 */
function show(parent, content) {
  updateChildren(parent, h("div", {}, content));
}

/**
 * Nodes with the same identity are updated in place.
 * @param {Node} node
 */
function identityOf(node) {
  return node instanceof Element ? `${node.tagName} ${node.getAttribute("data-key") ?? ""}` : "text";
}

/** @param {Element} parent @param {Element} model */
function updateChildren(parent, model) {
  /** @type {Map<string, ChildNode[]>} */
  const unused = new Map();
  for (const node of parent.childNodes) {
    const same = unused.get(identityOf(node)) ?? [];
    same.push(node);
    unused.set(identityOf(node), same);
  }
  const children = [...model.childNodes].map((wanted) => {
    const node = unused.get(identityOf(wanted))?.shift();
    if (node) updateNode(node, wanted);
    return node ?? wanted;
  });
  for (const node of [...unused.values()].flat()) node.remove();
  let next = parent.firstChild;
  for (const node of children) {
    if (node === next) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/** @param {Node} node @param {Node} model */
function updateNode(node, model) {
  if (node instanceof Element && model instanceof Element) {
    for (const name of node.getAttributeNames()) {
      // Only the user opens and closes a <details>.
      if (name !== "open" && !model.hasAttribute(name)) node.removeAttribute(name);
    }
    for (const {name, value} of model.attributes) {
      if (node.getAttribute(name) !== value) node.setAttribute(name, value);
    }
    updateChildren(node, model);
  } else if (node.nodeValue !== model.nodeValue) {
    node.nodeValue = model.nodeValue;
  }
}
