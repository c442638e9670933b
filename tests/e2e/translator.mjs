// Imitates the page translation of browsers. It "translates" a text by putting it between ⟦ and ⟧.

/**
 * Returns a function that translates everything on the page that is not translated yet, and returns these texts.
 *
 * All translators join adjacent text nodes. They differ in what they do then:
 * - `fonts` replaces the nodes by `font` elements;
 * - `rewrite` writes into the first node, drops the others, and takes all siblings out and puts them back;
 * - `copies` makes a new text node, and replaces inline elements beside it by copies.
 *
 * As in browsers, the translator runs apart from the page's scripts, unless `isIsolated` is false.
 */
export async function translatorOf(page, { method, isIsolated = true }) {
  const expression = `(${translate})(${JSON.stringify(method)})`;
  if (!isIsolated) return () => page.evaluate(expression);
  const session = await page.context().newCDPSession(page);
  const { frameTree } = await session.send("Page.getFrameTree");
  const { executionContextId: contextId } = await session.send("Page.createIsolatedWorld", { frameId: frameTree.frame.id });
  return async () => {
    const { result, exceptionDetails } = await session.send("Runtime.evaluate", { expression, contextId, returnByValue: true });
    if (exceptionDetails) throw new Error(result.description);
    return result.value;
  };
}

function translate(method) {
  const translated = [];
  const replace = (parent, nodes) => {
    const text = nodes.map(({ data }) => data).join("");
    if (!/[a-z]{2}/i.test(text) || text.includes("⟦")) return false;
    translated.push(text);
    const marked = `⟦${text}⟧`;
    if (method === "rewrite") {
      nodes.shift().data = marked;
    } else if (method === "fonts") {
      const font = document.createElement("font");
      font.textContent = marked;
      parent.insertBefore(font, nodes[0]);
    } else {
      nodes[0].before(marked);
    }
    for (const node of nodes) node.remove();
    return true;
  };
  const visit = (element) => {
    if (element.matches("script, style, textarea, svg, font")) return;
    for (const child of [...element.children]) visit(child);
    if (!element.translate) return;
    const runs = [[]];
    for (const node of element.childNodes) {
      if (node instanceof Text) runs.at(-1).push(node);
      else runs.push([]);
    }
    if (!runs.map((run) => replace(element, run)).includes(true)) return;
    if (method === "rewrite") element.replaceChildren(...element.childNodes);
    if (method === "copies") {
      for (const inline of element.querySelectorAll(":scope > :is(b, small, span):not(:has(button))")) {
        inline.replaceWith(inline.cloneNode(true));
      }
    }
  };
  visit(document.body);
  return translated;
}
