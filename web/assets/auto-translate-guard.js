// Keeps the page working while the browser translates it.
//
// A translator replaces, merges and reorders the nodes of a sentence. Leptos still holds the old nodes, so it would
// update texts that nobody sees, and insert next to nodes that have no parent. This script remembers the children of
// each element that a translator changes, and puts them back just before the page changes one of them. The translator
// then sees an English sentence appear, and translates it. All other sentences keep their translations.
//
// The script tells the page's changes from a translator's by wrapping the DOM functions that the page uses. Browsers
// run their translators apart from the page's scripts, where these wrappers do not exist.

(() => {
  /** The children that the page has given to each element that a translator has changed since. */
  const originalChildren = new WeakMap();
  /** The text that the page has given to each text node that a translator has rewritten in place. */
  const originalText = new WeakMap();
  let isTranslated = false;
  /** While this is true, the wrappers only call the DOM. */
  let isBypassed = false;

  const observer = new MutationObserver(remember);
  const observe = () => observer.observe(document.body, { subtree: true, childList: true, characterDataOldValue: true });
  // A saved file adds this script when its body is there.
  if (document.body) observe();
  else addEventListener("DOMContentLoaded", observe);

  const itself = (node) => node;
  const itsParent = (node) => node.parentNode;
  wrap(Node, "insertBefore", itself);
  wrap(Node, "appendChild", itself);
  wrap(Node, "textContent", (node) => (node instanceof Element ? node : node.parentNode));
  wrap(Node, "nodeValue", itsParent);
  wrap(Element, "innerHTML", itself);
  wrap(Element, "remove", itsParent);
  wrap(HTMLSelectElement, "remove", itsParent);
  wrap(CharacterData, "remove", itsParent);

  /** Wraps a method or a setter. `changedElement` returns the element whose children a call on a node changes. */
  function wrap({ prototype }, name, changedElement) {
    const property = Object.getOwnPropertyDescriptor(prototype, name);
    const kind = property.set ? "set" : "value";
    const change = property[kind];
    property[kind] = function (...values) {
      // A translator that runs among the page's scripts gives itself away: the page has no `font` elements.
      if (!isBypassed && values[0] instanceof HTMLFontElement) {
        isBypassed = true;
        queueMicrotask(() => (isBypassed = false));
      }
      if (isBypassed) return change.apply(this, values);
      isBypassed = true;
      try {
        remember(observer.takeRecords());
        if (isTranslated) restoreAround(changedElement(this));
        return change.apply(this, values);
      } finally {
        // These are the page's own changes.
        observer.takeRecords();
        isBypassed = false;
      }
    };
    Object.defineProperty(prototype, name, property);
  }

  /** Remembers how the page was before these changes of a translator. */
  function remember(records) {
    if (records.length === 0) return;
    const recordsByElement = new Map();
    for (const record of records) {
      const { type, target, oldValue } = record;
      if (type === "characterData" && !originalText.has(target)) originalText.set(target, oldValue);
      const element = type === "childList" ? target : target.parentNode;
      // The body has no text of its own, and browser extensions keep their elements there.
      if (!element || element === document.body) continue;
      if (!recordsByElement.has(element)) recordsByElement.set(element, []);
      recordsByElement.get(element).push(record);
    }
    for (const [element, changes] of recordsByElement) {
      isTranslated = true;
      if (!originalChildren.has(element)) originalChildren.set(element, childrenBefore(element, changes));
    }
    for (const element of recordsByElement.keys()) {
      for (const child of originalChildren.get(element)) {
        // Leptos asks a node for its parent before it inserts a sibling. `parentElement` still tells the truth.
        if (child.parentElement !== element && !isDisplaced(child)) {
          Object.defineProperty(child, "parentNode", { value: element, configurable: true });
        }
      }
    }
  }

  /** Returns the children that the element had before these changes. */
  function childrenBefore(element, records) {
    let children = [...element.childNodes];
    for (const { addedNodes, removedNodes, previousSibling } of records.toReversed()) {
      const added = new Set(addedNodes);
      children = children.filter((child) => !added.has(child));
      children.splice(children.indexOf(previousSibling) + 1, 0, ...removedNodes);
    }
    return children;
  }

  function isDisplaced(node) {
    return Object.hasOwn(node, "parentNode");
  }

  /** Restores an element, and its place in the page: a translator may have replaced it, or an ancestor, by a copy. */
  function restoreAround(element) {
    restore(element);
    for (let node = element; node; node = node.parentNode) {
      if (isDisplaced(node)) restore(node.parentNode);
    }
  }

  /** Gives an element its original children back. Those that are in place do not move, so they keep the focus. */
  function restore(element) {
    const children = originalChildren.get(element);
    if (!children) return;
    originalChildren.delete(element);
    const isOriginal = new Set(children);
    for (const child of [...element.childNodes]) {
      if (!isOriginal.has(child)) element.removeChild(child);
    }
    let next = element.firstChild;
    for (const child of children) {
      delete child.parentNode;
      if (originalText.has(child)) child.data = originalText.get(child);
      originalText.delete(child);
      if (child === next) next = next.nextSibling;
      else element.insertBefore(child, next);
    }
  }
})();
