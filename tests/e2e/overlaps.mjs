// Finds what touches on the stage, and in the laboratory's panel.

/**
 * Runs in the page. Returns the words and badges that intersect other words, a badge, a power button, a border or another
 * server, and the crosses on which a tap would hit a power button or a server. While time is stopped, also the
 * messages on a cross or a crown.
 */
export function overlaps() {
  const ring = document.querySelector(".run:not([inert]) .ring");
  if (!ring?.checkVisibility()) return [];
  const all = (selector) => [...ring.querySelectorAll(selector)].filter((it) => it.getBoundingClientRect().width > 0);
  /** A rectangle whose corners have a radius. `inset` is the share of its height that is empty above and below. */
  const shape = (element, { radius = 0, inset = 0 }) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    const r = Math.min(radius, width / 2, height / 2);
    const group = element.closest("[data-picture], .nodes > g, .waiting > g");
    const name = `${group?.dataset.picture ?? element.getAttribute("class")} “${element.ariaLabel ?? (element.textContent || group?.querySelector("text")?.textContent)}”`;
    return { x: x + width / 2, y: y + height / 2, w: width / 2 - r, h: height * (0.5 - inset) - r, r, group, name };
  };
  const touch = (a, b) => {
    const [across, down] = [Math.abs(a.x - b.x) - a.w - b.w, Math.abs(a.y - b.y) - a.h - b.h];
    return (across > 0 && down > 0 ? Math.hypot(across, down) : Math.max(across, down)) < a.r + b.r - 0.5;
  };
  const [servers, buttons] = [".node-body", ".power"].map((selector) => all(selector).map((it) => shape(it, { radius: Infinity })));
  const crowns = all(".node-crown").map((it) => shape(it, { radius: 4 }));
  const words = all(":is(.nodes, .pictures) text").map((it) => shape(it, { inset: 0.22 }));
  const badges = all(":is([data-picture=tag], [data-picture=count], [data-picture=copy]) > :first-child").map((it) => shape(it, { radius: 9 }));
  const boxes = all(".client-box, .person").map((it) => shape(it, { radius: 8 }));
  const waiting = all(".waiting rect[rx]").map((it) => shape(it, { radius: Infinity }));
  const border = all(".crack").flatMap((path) => {
    const matrix = path.getScreenCTM();
    const points = [...path.getAttribute("d").matchAll(/([\d.]+) ([\d.]+)/g)].map(([, x, y]) => new DOMPoint(x, y).matrixTransform(matrix));
    return points.map(({ x, y }) => ({ x, y, w: 0, h: 0, r: 1, name: "the border" }));
  });

  const faults = new Set();
  const compare = (some, others, belongs = (a, b) => a.group === b.group) => {
    for (const a of some) for (const b of others) if (!belongs(a, b) && touch(a, b)) faults.add(`${a.name} touches ${b.name}`);
  };
  const frames = [...badges, ...boxes, ...waiting];
  compare(words, words, (a, b) => a === b);
  compare([...words, ...frames], [...frames, ...buttons, ...crowns]);
  compare([...words, ...badges, ...servers], border);
  compare([...boxes, ...waiting, ...words.filter((it) => !it.group.dataset.picture)], servers);
  compare(badges, servers, (badge, server) => Math.abs(badge.x - server.x) < 1 && badge.y > server.y);
  const messages = all('.messages:not(.moving) [data-message]:not([data-motion="lost"]) .figure').map((it) => shape(it, { radius: Infinity }));
  const crosses = all(".lane-cross").map((it) => ({ ...shape(it, {}), w: 6, h: 6 }));
  compare([...messages, ...waiting], [...crosses, ...crowns], () => false);
  const stage = ring.getBoundingClientRect();
  for (const { x, y, w, h, r, name } of [...words, ...frames, ...buttons]) {
    if (Math.min(x - w - stage.left, stage.right - x - w, y - h - stage.top, stage.bottom - y - h) < r - 1) faults.add(`${name} is off the stage`);
  }
  for (const cross of all(".lane-cross")) {
    const { x, y } = shape(cross, {});
    const hit = document.elementFromPoint(x, y)?.closest(".power, .node");
    if (hit) faults.add(`a tap on the cross of ${cross.closest(".lane").dataset.link} hits “${hit.ariaLabel}”`);
  }
  return [...faults];
}

/** Runs in the page. Returns the laboratory's regions that intersect, and the words and fields that do in its open panel. */
export function panelOverlaps() {
  const faults = [];
  const compare = (parts) => {
    for (const [position, a] of parts.entries()) {
      for (const b of parts.slice(position + 1)) {
        const across = Math.min(a.box.right, b.box.right) - Math.max(a.box.left, b.box.left);
        const down = Math.min(a.box.bottom, b.box.bottom) - Math.max(a.box.top, b.box.top);
        // The box of a line is taller than its letters.
        if (across > 1 && down > 4) faults.push(`${a.name} touches ${b.name}`);
      }
    }
  };
  const boxes = (parent, selector) =>
    [...parent.querySelectorAll(selector)].filter((it) => it.checkVisibility()).map((it) => ({ name: it.className || it.localName, box: it.getBoundingClientRect() }));
  compare(boxes(document, ".stage, .caption, .guide > .hint, .logs, .stage-foot, .data-table, .side"));

  const panel = document.querySelector("[role=tabpanel]:not([hidden])");
  if (panel.scrollWidth > panel.clientWidth) faults.push("the panel scrolls sideways");
  const parts = boxes(panel, "input, select");
  const texts = document.createTreeWalker(panel, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { currentNode: text, currentNode: { parentElement: owner } } = texts;
    // The diagram has layers, and a cell of the data cuts a long value.
    if (!text.data.trim() || !owner.checkVisibility() || owner.closest("svg, select, .state-table, .for-screen-readers")) continue;
    const range = new Range();
    range.selectNode(text);
    // The lines of Events scroll above their foot, which hides those that are further down.
    const end = owner.closest(".events-lines")?.getBoundingClientRect() ?? { top: -Infinity, bottom: Infinity };
    for (const { left, right, top, bottom } of range.getClientRects()) {
      parts.push({ name: `“${text.data}”`, box: { left, right, top: Math.max(top, end.top), bottom: Math.min(bottom, end.bottom) } });
    }
  }
  compare(parts);
  return faults;
}
