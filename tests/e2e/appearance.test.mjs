// The look of the page: themes, phones, and reduced motion.

import assert from "node:assert/strict";

import { AFTER_ELECTION, FAST, NODES, becomes, choose, holds, leader, openTools, pause, paused, play, send, step, stepUntil } from "./page-actions.mjs";
import { eventually, pageTest } from "./harness.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

/** Returns the brightness of the page's background, from 0 to 255. */
function lightness(page) {
  return page.evaluate(() => {
    const canvas = document.createElement("canvas").getContext("2d");
    canvas.fillStyle = getComputedStyle(document.body).backgroundColor;
    canvas.fillRect(0, 0, 1, 1);
    const [red, green, blue] = canvas.getImageData(0, 0, 1, 1).data;
    return (red + green + blue) / 3;
  });
}

for (const [colorScheme, fits] of [
  ["light", (lightness) => lightness > 200],
  ["dark", (lightness) => lightness < 60],
]) {
  pageTest(`The page follows the system's theme: ${colorScheme}`, { colorScheme }, async ({ page }) => {
    assert.ok(fits(await lightness(page)), `${await lightness(page)}`);
  });
}

pageTest("A chosen theme is remembered", { colorScheme: "light" }, async ({ page, openPage }) => {
  const button = (await openTools(page)).getByRole("button", { name: /^Theme/ });
  for (let clicks = 0; clicks < 3 && !/dark/.test(await button.textContent()); clicks++) {
    await button.click();
  }
  assert.ok((await lightness(page)) < 60);
  await openPage();
  await openTools(page);
  assert.match(await button.textContent(), /dark/);
  assert.ok((await lightness(page)) < 60, "it is light again after a reload");
});

pageTest("On a phone the ring fills the width and nothing scrolls sideways", { ...PHONE, ...AFTER_ELECTION }, async ({ page }) => {
  const boxes = await Promise.all(NODES.map((name) => page.locator(`[data-node="${name}"]`).boundingBox()));
  const left = Math.min(...boxes.map(({ x }) => x));
  const right = Math.max(...boxes.map(({ x, width }) => x + width));
  assert.ok(left >= 0 && right <= 390, `a node is cut off: ${left} to ${right}`);
  assert.ok(right - left >= 0.85 * 390, `the ring takes ${right - left} of 390`);
  const tabs = page.getByRole("tab");
  for (let index = 0; index < (await tabs.count()); index++) {
    await tabs.nth(index).tap();
    const { scrollWidth, clientWidth } = await page.evaluate(() => {
      scrollTo(1_000, 0);
      return { scrollWidth: document.documentElement.scrollWidth + scrollX, clientWidth: innerWidth };
    });
    assert.ok(scrollWidth <= clientWidth, `${await tabs.nth(index).textContent()}: ${scrollWidth} > ${clientWidth}`);
  }
});

pageTest("The top bar fits into a window of any width", AFTER_ELECTION, async ({ page }) => {
  for (let width = 1440; width >= 640; width -= 40) {
    await page.setViewportSize({ width, height: 768 });
    const right = await page.evaluate(() =>
      Math.max(...[...document.querySelectorAll(".top *")].map((part) => part.getBoundingClientRect().right)),
    );
    assert.ok(right <= width, `${width} pixels are too few: the top bar ends at ${right}`);
  }
});

pageTest("A leader can be crashed and restarted, and a request sent, by touch", { ...PHONE, ...FAST }, async ({ page }) => {
  const first = await leader(page);
  await page.locator(`[data-node="${first.name}"]`).tap();
  const crash = page.getByRole("button", { name: "Crash", exact: true });
  const { height, width, x } = await crash.boundingBox();
  assert.ok(height >= 24 && x >= 0 && x + width <= 390, "the menu does not fit");
  await crash.tap();
  await becomes(page, first.name, { role: "down" });
  await leader(page, { term: first.term + 1, not: [first.name] });
  await page.locator(`[data-node="${first.name}"]`).tap();
  await page.getByRole("button", { name: "Restart", exact: true }).tap();
  await page.getByRole("tab", { name: "Network", exact: true }).tap();
  await send(page, "Set", { key: "by", value: "touch" });
  await holds(page, "by", "touch");
  await page.locator("[data-log]").filter({ hasText: "by" }).first().waitFor();
});

pageTest("With reduced motion, the page waits for Play, and runs no animations and no transitions", { ...FAST, reducedMotion: "reduce" }, async ({ page }) => {
  await paused(page);
  await play(page);
  const { name } = await leader(page);
  // Record the duration of each animation and transition from now on.
  await page.evaluate(() => {
    window.moved = [];
    const note = ({ type }) => {
      const timings = document.getAnimations().map(({ effect }) => effect.getComputedTiming());
      for (const { duration, iterations } of timings) window.moved.push({ type, ms: duration * iterations });
    };
    addEventListener("animationstart", note, true);
    addEventListener("transitionrun", note, true);
  });
  await pause(page);
  await choose(page, name, "Crash");
  await step(page, "forward");
  await play(page);
  await leader(page, { not: [name] });
  const moved = await page.evaluate(() => window.moved);
  assert.deepEqual(moved.filter(({ ms }) => ms > 1), []);
});

/**
 * Finds a flying message that is not close to a node or to words. Returns the colours that the canvas shows there, and whether a
 * click there would hit a message. Returns null if there is no such message, or if it still has all of
 * `oldColours`. Its fill is the same in both themes.
 */
function drawnMessage(oldColours = []) {
  const middle = (element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return { x: x + width / 2, y: y + height / 2 };
  };
  const nodes = [...document.querySelectorAll("[data-node] .node-body")].map(middle);
  const words = [...document.querySelectorAll(".stage-svg [data-picture]:has(text)")].map((it) => it.getBoundingClientRect());
  const isClear = ({ x, y }) =>
    nodes.every((node) => Math.hypot(node.x - x, node.y - y) > 80) &&
    words.every(({ left, right, top, bottom }) => Math.max(left - x, x - right, top - y, y - bottom) > 20);
  const message = [...document.querySelectorAll("[data-message][data-motion='flying'] .hit")].find((hit) => isClear(middle(hit)));
  if (!message) return null;
  const { x, y } = middle(message);
  const canvas = document.querySelector("canvas");
  const { left, top } = canvas.getBoundingClientRect();
  const { data } = canvas.getContext("2d").getImageData(x - left - 8, y - top - 8, 16, 16);
  const colours = new Set();
  for (let at = 0; at < data.length; at += 4) if (data[at + 3] === 255) colours.add(data.slice(at, at + 3).join());
  if (oldColours.length > 0 && oldColours.every((colour) => colours.has(colour))) return null;
  return { colours: [...colours], isPointedAt: !!document.elementFromPoint(x, y).closest("[data-message]") };
}

pageTest("A message is drawn where it can be clicked, in the colours of the theme", { ...AFTER_ELECTION, colorScheme: "light" }, async ({ page }) => {
  const drawn = await stepUntil(page, "a message is clear of the nodes", drawnMessage);
  assert.ok(drawn.isPointedAt, "something lies over the message");
  assert.notEqual(drawn.colours.length, 0, "nothing is drawn there");
  await page.emulateMedia({ colorScheme: "dark" });
  // A change of the theme takes all messages off the stage until the page's next frame.
  const other = await eventually(page, "it has other colours", drawnMessage, drawn.colours);
  assert.notEqual((await other.jsonValue()).colours.length, 0, "nothing is drawn there in the dark theme");
});

pageTest("Entries that are not applied show the colour of their term", { fragment: "#s=commit_figure8_old_term_not_counted&t=109000" }, async ({ page }) => {
  const border = (entry) => page.locator(`[data-log="${entry}"]`).evaluate((cell) => getComputedStyle(cell).borderTopColor);
  assert.notEqual(await border("node-0:2"), await border("node-4:2"));
});

pageTest("The top bar fits beside the buttons of a real node", { open: false }, async ({ page, url, openPage }) => {
  await page.route(url, (route) => (route.request().method() === "HEAD" ? route.fulfill({ headers: { "served-by": "node-0" } }) : route.continue()));
  await page.route("**/v1/**", (route) => route.fulfill({ json: {} }));
  await openPage("#s=default");
  await page.getByRole("button", { name: "Watch the cluster" }).waitFor();
  for (const width of [1536, 1440, 1280]) {
    await page.setViewportSize({ width, height: 768 });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
  }
});
