// Goes through the whole course, and finds what a small window cuts or covers. These functions run in the page.

import { overlaps } from "./overlaps.mjs";

/** Puts `look` and `walk` into the window of a page. `translate` gives the names of buttons in the page's language. */
export function installWalk(page, translate = (english) => english) {
  const names = Object.fromEntries(["Finish the course", "Hint"].map((name) => [name, translate(name)]));
  return page.evaluate(`
    window.look = () => [...(${cutWords})(), ...(${overlaps})(), ...(innerWidth < innerHeight || innerHeight <= 560 ? (${lookAtSmallWindow})() : [])];
    window.walk = (answers) => (${walk})(${JSON.stringify(names)}, answers); 0`);
}

/** Returns the words that reach out of their button, or out of a box that does not scroll. */
function cutWords() {
  const faults = [];
  const texts = document.createTreeWalker(document.querySelector(".page"), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { currentNode: text, currentNode: { parentElement: owner } } = texts;
    if (!/\p{L}/u.test(text.data) || !owner.checkVisibility({ visibilityProperty: true }) || owner.closest("[inert], .brand, title, select, textarea, .for-screen-readers, .skip, .message")) continue;
    const range = new Range();
    range.selectNode(text);
    const words = range.getBoundingClientRect();
    for (let box = owner; box; box = box.parentElement) {
      const { overflowX, overflowY, clipPath, position } = getComputedStyle(box);
      if (clipPath !== "none" || /auto|scroll/.test(overflowX + overflowY)) break;
      const { left, right, top, bottom } = box.getBoundingClientRect();
      const holds = (overflow) => overflow !== "visible" || box.matches("button, .page");
      const isTooWide = holds(overflowX) && (words.left < left - 1 || words.right > right + 1);
      // The box of a line is taller than its letters.
      const isTooHigh = holds(overflowY) && (words.top < top - 4 || words.bottom > bottom + 4);
      if (isTooWide || isTooHigh) faults.push(`“${text.data.slice(0, 40)}” is cut by ${box.getAttribute("class") ?? box.localName}`);
      if (position === "fixed") break;
    }
  }
  return faults;
}

/** Returns what is cut, too small, or covered wherever the page is scrolled to. */
function lookAtSmallWindow() {
  const faults = [];
  const all = (selector) => [...document.querySelectorAll(selector)].filter((it) => it.checkVisibility({ visibilityProperty: true }) && !it.closest("[inert], .for-screen-readers, .skip"));
  const name = (it) => `${it.getAttribute("class") ?? it.localName} “${it.textContent.slice(0, 24)}”`;
  const root = document.documentElement;
  if (root.scrollWidth > innerWidth) faults.push("the page scrolls sideways");
  for (const box of all(".beside, .logs-column, .log-scroll, .lesson-say, .lesson-now")) {
    if (getComputedStyle(box).overflowY !== "visible" && box.scrollHeight > box.clientHeight + 3) faults.push(`${name(box)} hides its end`);
  }

  const isTiny = innerHeight <= 256;
  for (const part of isTiny ? all(".foot, .lesson-help, .experiment, .requests, .inspector, .faq-answer, .notices") : []) {
    if (/fixed|sticky/.test(getComputedStyle(part).position)) faults.push(`${name(part)} is pinned`);
  }
  // The legend in the help draws servers too, which nobody has to hit.
  for (const server of all(".node-body:not(dialog *)")) if (server.getBoundingClientRect().width < 40) faults.push("a server is too small to hit");

  const pinned = ".foot button:not(li > *)";
  const words = ".caption p, .experiment, .notice, .faq-answer > p, .card h2, .lesson-say, .lesson-list > li, .lesson-question label, .lesson-status button";
  const scrolled = scrollY;
  for (const part of all(`${pinned}, ${words}, .node-body, .log-row > .log-name`)) {
    // What is pinned must be in sight at the top of the page. A reader scrolls to the rest.
    const { y, height } = part.getBoundingClientRect();
    scrollTo(0, part.matches(pinned) && !isTiny ? 0 : scrollY + y - Math.max(0, (innerHeight - height) / 4));
    const { left, right, top, bottom } = part.getBoundingClientRect();
    const end = Math.min(bottom, top + innerHeight);
    const onTop = document.elementFromPoint((left + right) / 2, (top + end) / 2);
    if (left < -1 || top < -1 || right > innerWidth + 1 || end > innerHeight + 1) faults.push(`${name(part)} is off the screen`);
    else if (!(part.closest(".node") ?? part).contains(onTop)) faults.push(`${name(part)} is under ${name(onTop)}`);
    if (part.matches("button, p") && (part.scrollWidth > part.clientWidth + 1 || part.scrollHeight > part.clientHeight + 2)) faults.push(`${name(part)} is cut`);
  }
  scrollTo(0, scrolled);

  for (const choice of innerWidth <= 480 ? all('[data-logs="false"] > [data-sign="wrong"]') : []) faults.push(`${name(choice)} is wrong, and nobody chose it`);

  const texts = document.createTreeWalker(document.querySelector(".page"), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { currentNode: text, currentNode: { parentElement: owner } } = texts;
    if (!text.data.trim() || !owner.checkVisibility() || owner.closest("[inert], title, .for-screen-readers, .message, .slices")) continue;
    const scale = owner.getScreenCTM?.();
    const size = parseFloat(getComputedStyle(owner).fontSize) * (scale ? Math.hypot(scale.c, scale.d) : 1);
    if (size < 10.95) faults.push(`${name(owner)} has ${size.toFixed(1)} px`);
  }
  return faults;
}

/**
 * Shows every page of every step, and every hint. It answers as `answers` says, and otherwise marks everything. Returns the
 * faults, the right answers, the verdicts, and the number of pages.
 */
async function walk(names, answers = {}) {
  const found = { faults: [], right: {}, verdicts: [], pages: 0 };
  const one = (selector) => document.querySelector(`.lesson ${selector}`);
  const all = (selector) => [...document.querySelectorAll(`.lesson ${selector}`)];
  const named = (name) => all("button:not(.lesson-place)").find((button) => button.textContent === names[name]);
  const frame = () => new Promise((drawn) => requestAnimationFrame(drawn));
  const content = () => all("").map((part) => part.outerHTML).join("");
  const click = async (button) => {
    const before = content();
    button.click();
    while (content() === before) {
      // The essentials end with a dialog.
      document.querySelector("#ending[open] .primary")?.click();
      await frame();
    }
    // The card scrolls into sight in the next frame.
    await frame();
    await frame();
  };
  const check = async () => {
    found.pages++;
    found.faults.push(...window.look().map((fault) => `${location.hash} ${one("").dataset.page}: ${fault}`));
    await window.onPage?.(`${location.hash} ${one("").dataset.page}`);
  };
  const beginsInSight = (part) => {
    const { left, top } = part.getBoundingClientRect();
    return part.contains(document.elementFromPoint(left + 20, top + 12));
  };
  const question = () => one("h2").textContent + one(".lesson-place").textContent.replace(/ · .*|Question.*/, "") + (found.asked ?? "");
  for (;;) {
    if (!beginsInSight(one(".lesson-say"))) found.faults.push(`${location.hash}: the card begins out of sight`);
    await check();
    if (named("Finish the course")) return found;
    if (one(".lesson-question")) {
      found.asked = one(".lesson-say").textContent;
      const right = answers[question()];
      for (const [position, input] of all("input").entries()) {
        if (input.type === "number") Object.assign(input, { value: right?.number ?? "9" }).dispatchEvent(new Event("input", { bubbles: true }));
        else if (!right || (input.name === "prediction" && !one(".decision") ? right.marks[position] : input.type === "radio" && !one(`[name="${input.name}"]:checked`))) input.click();
      }
      scrollTo(0, document.documentElement.scrollHeight);
      await click(one(".lesson-next"));
      continue;
    }
    const { page } = one("").dataset;
    if (page === "answer") {
      const isRight = (choice) => ["right", "missed"].includes(choice.dataset.sign);
      found.right[question()] = { marks: all("[data-sign]").map(isRight), number: all("[data-sign]").find(isRight)?.querySelector("b").textContent };
      found.verdicts.push(one(".lesson-answer").dataset.right);
    }
    while (page === "task" && !/^\D*(\d)\D+\1/.test(one(".lesson-hint")?.textContent)) {
      await click(named("Hint"));
      if (!beginsInSight(one(".lesson-hint"))) found.faults.push(`${location.hash}: the hint is out of sight`);
      const isUpright = innerWidth < innerHeight && innerWidth >= 360;
      if (isUpright && document.querySelector(".ring").getBoundingClientRect().top < -1) found.faults.push(`${location.hash}: the hint has scrolled the servers away`);
      await check();
    }
    if (page === "task") await window.onTask?.(location.hash);
    const next = one(".lesson-steps li:has([aria-current]) + li button");
    await click(next && location.hash.startsWith("#lesson") ? next : one(".lesson-next"));
  }
}
