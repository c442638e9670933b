// Functions that use the page as a person does. They find nodes, links, messages, logs and keys by accessible names and
// by the page's stable attributes (data-node, data-link, …). They never sleep, but wait for a state of the page.

import assert from "node:assert/strict";

import { eventually } from "./wait.mjs";

export const NODES = ["node-0", "node-1", "node-2", "node-3", "node-4"];

/** The options of a test that begins at a fixed moment of the default run: paused, just after the first election. */
export const AFTER_ELECTION = { fragment: "#s=default&t=250000" };
/** The same a little later, when all nodes know the leader, and it has committed its first entry. */
export const AFTER_COMMIT = { fragment: "#s=default&t=320000" };
/** The options of a test that waits for a playing run, but for no short moment of it. An election takes seconds. */
export const FAST = { speed: 45 };

/** Returns the state of a node, from its attributes on the stage. */
export async function node(page, name) {
  return stateOf(await page.locator(`[data-node="${name}"]`).evaluate(({ dataset }) => ({ ...dataset })));
}

/** Returns the states of all nodes, as one frame shows them. */
export async function nodes(page) {
  const all = await page.locator("[data-node]").evaluateAll((all) => all.map(({ dataset }) => ({ ...dataset })));
  assert.notEqual(all.length, 0, "the stage has no nodes");
  return all.map(stateOf);
}

function stateOf({ node, role, term, commit, lastIndex }) {
  return { name: node, role, term: Number(term), commit: Number(commit), lastIndex: Number(lastIndex) };
}

/** Waits for a leader of at least this term that is not in `not`. Returns its state at that moment. */
export async function leader(page, { term = 1, not = [] } = {}) {
  const found = await eventually(
    page,
    `a leader of term ${term} or later${not.length ? `, not ${not}` : ""}`,
    ({ term, not }) => {
      const leaders = [...document.querySelectorAll('[data-node][data-role="leader"]')].map(({ dataset }) => ({ ...dataset }));
      return leaders.find((leader) => Number(leader.term) >= term && !not.includes(leader.node));
    },
    { term, not },
  );
  return stateOf(await found.jsonValue());
}

/** Waits until the node has these attributes: `becomes(page, "node-0", { role: "down" })`. */
export function becomes(page, name, attributes) {
  const selector = Object.entries(attributes).map(([key, value]) => `[data-${key}="${value}"]`);
  return page.locator(`[data-node="${name}"]${selector.join("")}`).waitFor();
}

/** Opens a node's menu with the mouse and chooses an item that it offers at once. */
export async function choose(page, name, item) {
  await select(page, name);
  await menu(page, name).getByRole("button", { name: item, exact: true }).click();
}

/** Opens a node's menu with the mouse, and shows all its items. */
export async function showMore(page, name) {
  await select(page, name);
  await menu(page, name).getByRole("button", { name: "More" }).click();
}

/** Selects a node with the mouse, which opens its menu. */
export async function select(page, name) {
  await page.locator(`[data-node="${name}"]`).click();
  await menu(page, name).waitFor();
}

/** Switches to "Play", "Learn" or "Laboratory", and waits until the page shows that view. */
export async function switchView(page, name) {
  await page.getByRole("navigation", { name: "Views" }).getByRole("link", { name }).click();
  await viewIs(page, name.toLowerCase());
}

/** Waits until the page shows "play", "learn" or "laboratory". */
export async function viewIs(page, view) {
  await page.locator(`:root[data-view="${view}"]`).waitFor();
  await frame(page);
}

/** Chooses a scenario by `{ label }` or `{ index }`, and waits until the page has opened it and set its speed. */
export async function chooseScenario(page, option) {
  await page.getByRole("combobox", { name: "Scenario" }).selectOption(option);
}

export function menu(page, name) {
  return page.getByRole("group", { name: new RegExp(`^What to do to ${name}`) });
}

/** Does something with a control that a narrow window has behind More. */
export async function withAllControls(page, act) {
  const more = page.locator(".opens-controls");
  const mustOpen = (await more.isVisible()) && (await more.getAttribute("aria-expanded")) === "false";
  if (mustOpen) await more.click();
  await act();
  if (mustOpen) await more.click();
}

/** Moves the speed slider. 0 is the slowest speed, 100 the fastest. */
export async function speed(page, position) {
  await withAllControls(page, () => page.getByRole("slider", { name: "Speed" }).fill(String(position)));
}

/** Returns the simulated time, in microseconds. */
export async function time(page) {
  return Number(await page.locator("[data-clock]").getAttribute("data-time-us"));
}

/** Waits until `ms` milliseconds of simulated time have passed since `since`, in microseconds (default: now). */
export async function passes(page, ms, since) {
  const until = (since ?? (await time(page))) + ms * 1000;
  await eventually(
    page,
    `the clock passes ${until} µs`,
    (until) => Number(document.querySelector("[data-clock]").dataset.timeUs) >= until,
    until,
  );
}

export function playing(page) {
  return page.locator('[data-clock][data-playing="true"]').waitFor();
}

export function paused(page) {
  return page.locator('[data-clock][data-playing="false"]').waitFor();
}

export async function pause(page) {
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await paused(page);
}

/** Presses Play. The run may have stopped again by itself when this returns, for example at a key moment. */
export async function play(page) {
  await page.getByRole("button", { name: "Play", exact: true }).click();
}

/** Makes one step, and waits until the page shows it. */
export async function step(page, direction) {
  await page.getByRole("button", { name: `Step ${direction}` }).click();
}

/**
 * Steps forward until `probe(argument)` returns a true value in the page, and returns that value. The loop runs in the
 * page, where a step takes a fraction of the time of a click with the mouse.
 */
export async function stepUntil(page, what, probe, argument) {
  const loop = async (button, probe, argument) => {
    for (let steps = 0; steps < 400 && !probe(argument); steps++) {
      button.click();
      await new Promise(requestAnimationFrame);
    }
    return probe(argument);
  };
  await frame(page);
  const inPage = new Function("button", "argument", `return (${loop})(button, ${probe}, argument)`);
  const found = await page.getByRole("button", { name: "Step forward" }).evaluate(inPage, argument);
  assert.ok(found, `400 steps did not show that ${what}`);
  await frame(page);
  return found;
}

/** Types a moment into the clock of a paused run, and waits until the page shows that moment. */
export async function goTo(page, ms) {
  const clock = page.getByRole("textbox", { name: "Go to this time" });
  await clock.fill(`${ms} ms`);
  await clock.press("Enter");
  await page.locator(`[data-clock][data-playing="false"][data-time-us="${ms * 1000}"]`).waitFor();
}

/** Waits until the page has drawn all changes so far. */
export function frame(page) {
  return page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn))));
}

/** Waits until a long run has reached its moment. Until then, the page refuses actions. */
export function caughtUp(page) {
  return eventually(page, "the run has caught up", () => !document.querySelector(".words[inert]"));
}

/** Unfolds a part of the open dialog *Share*, unless it is unfolded. */
export async function unfold(page, title) {
  const folded = page.locator("#share details:not([open]) > summary").filter({ hasText: title });
  await page.locator("#share details").first().waitFor();
  if ((await folded.count()) > 0) await folded.click();
}

/** Returns the code with which the open dialog *Share* embeds the run. */
export async function embedCode(page) {
  await unfold(page, "Within another page");
  return page.getByRole("textbox", { name: "Embed code" }).inputValue();
}

/** Opens the laboratory's menu of tools, unless it is open, and returns it. */
export async function openTools(page) {
  const tools = page.getByRole("dialog", { name: "Tools" });
  if (!(await tools.isVisible())) await page.getByRole("button", { name: "Tools", exact: true }).click();
  return tools;
}

/** Presses a button in the menu of tools, and leaves the menu closed. */
export async function useTool(page, name) {
  const tools = await openTools(page);
  await tools.getByRole("button", { name, exact: true }).click();
  if (await tools.isVisible()) await tools.getByRole("button", { name: "Close" }).click();
  await frame(page);
}

/** Starts the run again with this seed, or with the current one if there is no argument. */
export async function restart(page, seed) {
  const tools = await openTools(page);
  if (seed !== undefined) await tools.getByRole("textbox", { name: "Seed" }).fill(String(seed));
  await useTool(page, "Start over");
}

/** Fills the request form and sends it. In a narrow window, it first opens the form. */
export async function send(page, operation, { key, value, expected, ask }) {
  const form = page.getByRole("form", { name: "Send a request" });
  const opener = page.getByRole("button", { name: "Request", exact: true, expanded: false });
  if (await opener.isVisible()) await opener.click();
  await form.getByLabel("Operation").selectOption(operation);
  await form.getByLabel("Key").fill(key);
  if (expected !== undefined) await form.getByLabel("Expected").fill(expected);
  if (value !== undefined) await form.getByLabel("Value").fill(value);
  if (ask !== undefined) await form.getByLabel("Ask").selectOption(ask);
  await form.getByRole("button", { name: "Send" }).click();
}

/** Waits until these nodes have this value for the key. With `null`, waits until they do not have the key. */
export function holds(page, key, value, names = NODES) {
  return eventually(
    page,
    `${key} is ${value} on ${names}`,
    ({ key, value, names }) =>
      names.every((name) => {
        const cell = document.querySelector(`[data-kv="${CSS.escape(name)}:${CSS.escape(key)}"]`);
        return value === null ? cell === null : cell?.textContent.trim() === value;
      }),
    { key, value, names },
  );
}

/** Returns the visible cells of a node's log, in order: `[{ index, term, state, text }]`. */
export function log(page, name) {
  return page.locator(`[data-log^="${name}:"]`).evaluateAll((cells) =>
    cells
      .map(({ dataset, textContent }) => ({
        index: Number(dataset.log.split(":")[1]),
        term: Number(dataset.term),
        state: dataset.state,
        text: textContent.trim(),
      }))
      .sort((a, b) => a.index - b.index),
  );
}

/** Returns the point of the window at this part of a lane, just beside its line. */
export function pointOnLane(page, from, to, part = 0.5) {
  return page.locator(`[data-link="${from}:${to}"] .lane-hit`).evaluate((area, part) => {
    const { x, y } = new DOMPoint(part * area.width.baseVal.value, 3).matrixTransform(area.getScreenCTM());
    return { x, y };
  }, part);
}

/** Cuts or heals one direction of a link with a click on its lane, while Shift is held. */
export async function clickLane(page, from, to) {
  const { x, y } = await pointOnLane(page, from, to);
  await page.keyboard.down("Shift");
  await page.mouse.click(x, y);
  await page.keyboard.up("Shift");
}

/** Waits until this direction of the link is cut, or with `cut` false, until it works. */
export function cutIs(page, from, to, cut) {
  return page.locator(`[data-link="${from}:${to}"][data-cut="${cut}"]`).waitFor({ state: "attached" });
}

/** Returns the number of violations that the safety checks have found in the run. */
export async function violations(page) {
  return Number(await page.locator("[data-checks]").getAttribute("data-violations"));
}

/** Fails if a guarantee of Raft was broken in the run that the page shows. */
export async function assertSafe(page) {
  assert.equal(await violations(page), 0, "a guarantee of Raft was broken");
}

/** Whether all of this element is inside the window, with nothing over its middle. */
export function isInSight(locator) {
  return locator.evaluate((element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const isInside = left >= 0 && top >= 0 && right <= innerWidth + 1 && bottom <= innerHeight + 1;
    return isInside && element.contains(document.elementFromPoint((left + right) / 2, (top + bottom) / 2));
  });
}

/** Taps the middle of an element, which must be in sight. Playwright's own tap would scroll to it first. */
export async function tapInSight(locator) {
  await locator.waitFor();
  assert.ok(await isInSight(locator), `${locator} is not in sight`);
  const { x, y, width, height } = await locator.boundingBox();
  await locator.page().touchscreen.tap(x + width / 2, y + height / 2);
}

/**
 * Lets the next request for `url` fail, in a page or a whole context. The route stays: if it removed itself, as with
 * Playwright's `times`, a request that is sent at that moment could hang.
 */
export async function failOnce(owner, url) {
  let count = 0;
  await owner.route(url, (route) => (count++ === 0 ? route.abort() : route.fallback()));
}
