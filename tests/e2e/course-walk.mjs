// Goes through the whole course, and finds what a small window cuts or covers. These functions run in the page.

import { overlaps } from "./overlaps.mjs";

/** Puts `look` and `walk` into the window of a page. `translate` gives the names of buttons in the page's language. */
export function installWalk(page, translate = (english) => english) {
  const names = Object.fromEntries(["Read on", "Finish the course", "Hint"].map((name) => [name, translate(name)]));
  return page.evaluate(`
    window.look = () => [...(${cutWords})(), ...(${overlaps})(), ...(innerWidth < innerHeight ? (${lookAtPhone})() : [])];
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
    for (let box = owner; box && !box.matches(".lesson-body"); box = box.parentElement) {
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

/** Returns what is cut, covered, too small or out of sight, on an upright screen. */
function lookAtPhone() {
  const faults = [];
  const all = (selector) => [...document.querySelectorAll(selector)].filter((it) => it.checkVisibility({ visibilityProperty: true }) && !it.closest("[inert], .for-screen-readers, .skip"));
  const name = (it) => `${it.getAttribute("class") ?? it.localName} “${it.textContent.slice(0, 24)}”`;
  const root = document.documentElement;
  if (root.scrollHeight > innerHeight || root.scrollWidth > innerWidth) faults.push("the page scrolls");

  for (const run of all(".run")) if (run.scrollHeight > run.clientHeight + 1) faults.push(`the run has ${run.scrollHeight - run.clientHeight} px too many`);
  const inSight = all(".node-body, .stage-actions > button, .lesson > footer > button, .foot button:not(li > *), .caption p, .experiment, .simple-row > .simple-name");
  for (const part of inSight) {
    const { left, right, top, bottom } = part.getBoundingClientRect();
    const onTop = document.elementFromPoint((left + right) / 2, (top + bottom) / 2);
    if (left < -1 || top < -1 || right > innerWidth + 1 || bottom > innerHeight + 1) faults.push(`${name(part)} is off the screen`);
    else if (!(part.closest(".node") ?? part).contains(onTop)) faults.push(`${name(part)} is under ${name(onTop)}`);
    if (part.matches("button, p") && (part.scrollWidth > part.clientWidth + 1 || part.scrollHeight > part.clientHeight + 2)) faults.push(`${name(part)} is cut`);
  }

  for (const choice of all('[data-logs="false"] > [data-sign="wrong"]')) faults.push(`${name(choice)} is wrong, and nobody chose it`);

  const body = document.querySelector(".lesson-body");
  const texts = document.createTreeWalker(document.querySelector(".page"), NodeFilter.SHOW_TEXT);
  let isBlank = body !== null;
  while (texts.nextNode()) {
    const { currentNode: text, currentNode: { parentElement: owner } } = texts;
    if (!text.data.trim() || !owner.checkVisibility() || owner.closest("[inert], title, .for-screen-readers, .message")) continue;
    const scale = owner.getScreenCTM?.();
    const size = parseFloat(getComputedStyle(owner).fontSize) * (scale ? Math.hypot(scale.c, scale.d) : 1);
    if (size < 10.95) faults.push(`${name(owner)} has ${size.toFixed(1)} px`);
    if (!body?.contains(owner)) continue;
    const [range, box] = [new Range(), body.getBoundingClientRect()];
    range.selectNode(text);
    const pageOf = (x) => Math.floor((x - box.left + body.scrollLeft) / box.width);
    const isCut = (line) => line.width > 1 && (line.bottom > box.bottom + 1 || pageOf(line.left + 0.5) !== pageOf(line.right - 0.5));
    if ([...range.getClientRects()].some(isCut)) faults.push(`${name(owner)} is cut`);
    isBlank &&= ![...range.getClientRects()].some((line) => line.left >= box.left && line.right <= box.right);
  }
  if (isBlank) faults.push("the page of the card is blank");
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
  const click = async (button) => {
    const before = one("").outerHTML;
    button.click();
    while (one("").outerHTML === before) await frame();
    // The card counts its pages in the next frame.
    await frame();
    await frame();
  };
  const check = async () => {
    found.pages++;
    found.faults.push(...window.look().map((fault) => `${location.hash} ${one("").dataset.page}: ${fault}`));
    await window.onPage?.(`${location.hash} ${one("").dataset.page}`);
  };
  const isOnPage = (part) => innerWidth > innerHeight || Math.abs(part.getBoundingClientRect().left - one(".lesson-body").getBoundingClientRect().left) < 40;
  const question = () => one("h2").textContent + one(".lesson-place").textContent.replace(/ · .*|Question.*/, "") + (found.asked ?? "");
  for (;;) {
    await check();
    while (one(".lesson-next").textContent === names["Read on"]) {
      await click(one(".lesson-next"));
      await check();
    }
    if (named("Finish the course")) return found;
    if (one("form")) {
      found.asked = one(".lesson-say").textContent;
      const right = answers[question()];
      for (const [position, input] of all("input").entries()) {
        if (input.type === "number") Object.assign(input, { value: right?.number ?? "9" }).dispatchEvent(new Event("input", { bubbles: true }));
        else if (!right || (input.name === "prediction" && !one(".decision") ? right.marks[position] : input.type === "radio" && !one(`[name="${input.name}"]:checked`))) input.click();
      }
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
      if (!isOnPage(one(".lesson-hint"))) found.faults.push(`${location.hash}: the hint is on another page`);
      await check();
    }
    const next = one(".lesson-steps li:has([aria-current]) + li button");
    await click(next && location.hash.startsWith("#lesson") ? next : one(".lesson-next"));
  }
}
