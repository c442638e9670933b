// Play's client writes through faults, the page leads on at its ends, and the form does what a visitor means.

import assert from "node:assert/strict";

import { eventually, pageTest } from "./harness.mjs";
import { NODES, clickLane, frame, holds, leader, nodes, pause, play, select, send, speed, tapInSight } from "./page-actions.mjs";

const LAPTOP = { firstVisit: true, viewport: { width: 1366, height: 650 } };
const PHONE = { firstVisit: true, viewport: { width: 360, height: 640 }, hasTouch: true };
/** A position of the speed slider at which a write takes about a second. */
const BRISK = 60;

const button = (page, name) => page.getByRole("button", { name, exact: true });
const form = (page) => page.getByRole("form", { name: "Send a request" });

/** Plays quickly until all servers have a city, and returns the leader's name. */
async function afterFirstWrite(page) {
  const more = button(page, "More");
  const isFolded = await more.isVisible();
  if (isFolded) await more.click();
  await speed(page, BRISK);
  if (isFolded) await page.keyboard.press("Escape");
  await page.locator('[data-kv="node-0:city"]').waitFor({ state: "attached" });
  return (await leader(page)).name;
}

/** Waits until these servers have committed two more entries. A new leader's no-op is only one. */
async function commitsGoOn(page, names) {
  const before = Math.max(...(await nodes(page)).map(({ commit }) => commit));
  const haveCommitted = ({ names, before }) => names.every((name) => document.querySelector(`[data-node="${name}"]`).dataset.commit > before + 2);
  await eventually(page, `${names} commit further writes`, haveCommitted, { names, before });
}

/** Splits the network, and returns the old leader and the large side once that has a leader. */
async function split(page) {
  const old = await afterFirstWrite(page);
  await button(page, "Split the network").click();
  const { name: successor } = await leader(page, { term: 2, not: [old] });
  const isLinked = async (name) => name === successor || (await page.locator(`[data-link="${successor}:${name}"][data-cut="false"]`).count()) > 0;
  const linked = await Promise.all(NODES.map(isLinked));
  return { old, large: NODES.filter((_, position) => linked[position]) };
}

pageTest("The client writes on after a crash", LAPTOP, async ({ page }) => {
  const old = await afterFirstWrite(page);
  await button(page, `Crash ${old}`).click();
  await commitsGoOn(page, NODES.filter((name) => name !== old));
});

pageTest("The client writes on after a cut, and stops at the visitor's request", LAPTOP, async ({ page }) => {
  await afterFirstWrite(page);
  await clickLane(page, "node-3", "node-4");
  await page.locator('[data-link="node-3:node-4"][data-cut="true"]').waitFor({ state: "attached" });
  await commitsGoOn(page, NODES);
  await button(page, "Send").click();
  await page.getByRole("img", { name: "app stopped writing when you took over." }).waitFor();
  await holds(page, "city", "Oslo");
});

pageTest("In a split, the client writes on to the large side, and the small one catches up later", LAPTOP, async ({ page }) => {
  const { old, large } = await split(page);
  const commitOf = async (name) => (await nodes(page)).find((it) => it.name === name).commit;
  const stuck = await commitOf(old);
  await commitsGoOn(page, large);
  assert.equal(await commitOf(old), stuck);
  await button(page, "Heal all").click();
  await commitsGoOn(page, NODES);
});

pageTest("A double click sends one write, and a key of spaces is refused in our words", LAPTOP, async ({ page }) => {
  await afterFirstWrite(page);
  await pause(page);
  await form(page).getByLabel("Key").fill("  ");
  await button(page, "Send").click();
  assert.equal(await form(page).getByLabel("Key").evaluate((field) => field.validationMessage), "Type a key, such as “city”.");
  assert.equal(await page.locator('[data-client="you"]').count(), 0);

  await form(page).getByLabel("Operation").selectOption("Append");
  await form(page).getByLabel("Key").fill("marks");
  await form(page).getByLabel("Value").fill("x");
  await button(page, "Send").dblclick();
  await send(page, "Append", { key: "marks", value: "y" });
  await play(page);
  await holds(page, "marks", "xy");
});

pageTest("On a phone, a late refusal is told in whole words", PHONE, async ({ page }) => {
  const { old } = await split(page);
  const card = page.locator('[data-client="you"]');
  await send(page, "Get", { key: "city", ask: old });
  await send(page, "Set", { key: "city", value: "Bern", ask: old });
  await send(page, "Set", { key: "city", value: "Rome", ask: "the leader" });
  await card.getByText("done ✓").waitFor();
  await button(page, "Heal all").click();
  await card.getByText("earlier: refused").waitFor();
  // The card lets taps through to the stage, so only the stage may be found in its place.
  const { x, y, width, height } = await card.boundingBox();
  assert.ok(await page.evaluate(([x, y]) => document.elementFromPoint(x, y).matches(".stage-svg"), [x + width / 2, y + height / 2]));
  await page.getByText("Your earlier request to get “city”: refused, so nothing was read.").waitFor({ state: "attached" });
  await page.getByText("Not committed, and in no log: city = Bern.").waitFor({ state: "attached" });
});

pageTest("A read that times out, and a compare-and-set that fails, say so", LAPTOP, async ({ page }) => {
  const old = await afterFirstWrite(page);
  await send(page, "Compare-and-set", { key: "city", expected: "Bern", value: "Rome" });
  await page.locator(".caption").getByText("Nothing changes, because").waitFor();

  await button(page, "Split the network").click();
  await speed(page, 90);
  await send(page, "Get", { key: "city", ask: old });
  await page.locator('[data-client="you"]').getByText("no answer", { exact: true }).waitFor();
  assert.doesNotMatch(await page.locator(".page").textContent(), /may or may not/);
});

pageTest("The columns of the keys that stay keep their order", LAPTOP, async ({ page }) => {
  await afterFirstWrite(page);
  const written = ["city"];
  for (const key of ["m", "z", "a", "q", "z", "b", "m"]) {
    await send(page, "Set", { key, value: `${written.length}` });
    await holds(page, key, `${written.length}`);
    written.push(key);
    const shown = await page.locator(".data-key").allTextContents();
    assert.deepEqual(shown, [...new Set(written)].filter((it) => shown.includes(it)));
  }
  await button(page, "More keys").waitFor();
});

pageTest("A selected server shows its vote and its commit index, in the height of the strip's buttons", PHONE, async ({ page }) => {
  const name = await afterFirstWrite(page);
  await pause(page);
  await select(page, "node-0");
  const variables = page.locator(".strip header > p");
  assert.match(await variables.innerText(), new RegExp(`^voted for ${name}, commit index \\d+$`));
  assert.ok(await variables.evaluate((line) => line.scrollWidth <= line.clientWidth));
  const heights = await Promise.all([".strip header", ".strip .close"].map(async (part) => (await page.locator(part).boundingBox()).height));
  assert.ok(heights[0] <= 32 && heights[1] <= 32, `${heights}`);
});

pageTest("The end of an answer leads to the next question", { ...PHONE, fragment: "#faq=split-brain", reducedMotion: "reduce" }, async ({ page }) => {
  const question = page.locator("#faq-question");
  const first = await question.innerText();
  await tapInSight(button(page, "Next question"));
  await frame(page);
  assert.notEqual(await question.innerText(), first);
  await page.goBack();
  await question.getByText(first.slice(0, 8)).waitFor();
});
