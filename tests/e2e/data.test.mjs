// The table of data below the logs.

import assert from "node:assert/strict";

import { accessibilityFindings, pageTest } from "./harness.mjs";
import { frame, goTo, holds, isInSight, pause, send, stepUntil, switchView } from "./page-actions.mjs";

const LAPTOP = { width: 1366, height: 650 };
const KEYS = ["city", "name", "pet"];

/**
 * Opens a run in the laboratory that writes each key twice, one write every 100 ms, and goes to its end.
 * node-3 is cut off before the last two writes, and node-4 is down.
 */
async function openRun(page, keys) {
  const writes = ["one", "two"]
    .flatMap((value) => keys.map((key) => ({ do: "set", client: "app", to: "node-0", key, value })))
    .map((write, position) => ({ at_ms: 200 + 100 * position, ...write }));
  const steps = [
    { at_ms: 10, do: "timeout", node: "node-0" },
    { at_ms: 150, do: "crash", node: "node-4" },
    ...writes.slice(0, -2),
    { at_ms: writes.at(-2).at_ms, do: "partition", groups: [["node-3"], ["node-0", "node-1", "node-2", "node-4"]] },
    ...writes.slice(-2),
  ];
  await page.evaluate((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], "keys.json"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, JSON.stringify({ version: 1, name: "Keys", nodes: 5, seed: 1, until_ms: 600_000, steps }));
  await page.getByText("Opened keys.json.").waitFor();
  await pause(page);
  await goTo(page, writes.at(-1).at_ms + 300);
  await holds(page, keys.at(-1), "two", ["node-0"]);
}

const table = (page) => page.getByRole("group", { name: "Data of all servers" });
const cells = (page, name) => table(page).getByRole("row", { name }).getByRole("cell").allTextContents();
/** Returns the value at the end of each log, and the line below it. */
const rowValues = (page) => page.locator("[data-row-value]").evaluateAll((all) => all.map((it) => [...it.children].map((part) => (part.hidden ? "" : part.textContent))));

for (const [screen, viewport, view] of [
  ["a laptop", LAPTOP, "Play"],
  ["a laptop", LAPTOP, "Laboratory"],
  ["a projector", { width: 1280, height: 720 }, "Play"],
  ["a phone", { width: 360, height: 640 }, "Play"],
]) {
  pageTest(`On ${screen}, ${view} shows whose data is old`, { viewport: LAPTOP }, async ({ page }) => {
    await openRun(page, KEYS);
    await switchView(page, view);
    if (screen === "a projector") await page.keyboard.press("z");
    await page.setViewportSize(viewport);
    await frame(page);
    if (screen === "a phone") await page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
    await frame(page);
    assert.deepEqual(await cells(page, "node-0"), ["7", "two", "two", "two"]);
    assert.deepEqual(await cells(page, "node-3"), ["5 of 7", "two", "one(old)", "one(old)"]);
    assert.deepEqual(await cells(page, "node-4"), ["down"]);
    if (view === "Play" && screen !== "a phone") {
      assert.deepEqual(await rowValues(page), [["two", ""], ["two", ""], ["two", ""], ["one", "applied 5 of 7"], ["down", ""]]);
      for (const value of await page.locator("[data-row-value]").all()) assert.ok(await isInSight(value), await value.textContent());
      await page.getByRole("button", { name: "More keys" }).click();
      await frame(page);
    }
    await holds(page, "pet", "one", ["node-3"]);
    for (const cell of await table(page).getByRole("cell").all()) assert.ok(await isInSight(cell), await cell.textContent());
    assert.ok(await isInSight(page.getByRole("rowheader", { name: "node-4" }).first()), "the last log");
    assert.deepEqual(await accessibilityFindings(page), []);
  });
}

pageTest("The legend explains a crown and a pile only while the logs show one", async ({ page, openPage }) => {
  const shows = (selector) => page.locator(selector).first().isVisible();
  const marks = async () => ({ crown: await shows(".log-row .entry[data-noop]"), pile: await shows(".log-row > .pile") });
  const legend = async () => ({ crown: await shows('.log-legend [data-key="no-op"]'), pile: await shows('.log-legend [data-key="fold"]') });
  await openRun(page, KEYS);
  assert.ok(await shows(".entry[data-term-only][data-noop] > span"), "the no-op has shrunk, and keeps its crown");
  assert.deepEqual(await legend(), await marks());

  await openPage("#s=default&t=3000000");
  await page.locator('[data-clock][data-time-us="3000000"]').waitFor();
  await frame(page);
  assert.deepEqual(await marks(), { crown: false, pile: true });
  assert.deepEqual(await legend(), { crown: false, pile: false }, "the laboratory's one line leaves a pile to its indexes");

  await switchView(page, "Play");
  await page.locator(".logs:not(.shrinks) .log-row > .pile").first().waitFor();
  assert.deepEqual(await legend(), await marks());
});

pageTest("An entry names its key only once the run has applied a second one, and scripts always read it", { viewport: LAPTOP }, async ({ page }) => {
  const entry = (index) => page.locator(`[data-log="node-0:${index}"]`);
  const showsKey = async (index) => (await entry(index).locator(".entry-key").boundingBox()).width > 1;
  await openRun(page, KEYS);
  await goTo(page, 300);
  await stepUntil(page, "the leader has the second write", () => document.querySelector('[data-log="node-0:3"]') !== null);
  await switchView(page, "Play");
  assert.match(await entry(2).textContent(), /city = one/);
  assert.deepEqual([await showsKey(2), await showsKey(3)], [false, true], "the entry for the second key is not applied yet");
  await entry(2).click();
  await frame(page);
  assert.ok(await showsKey(2), "a selected entry has all its words");
  await switchView(page, "Laboratory");
  await goTo(page, 370);
  await switchView(page, "Play");
  assert.deepEqual([await showsKey(2), await showsKey(3)], [true, true]);
});

pageTest("Entries name their key while a read has put another one on the stage", { viewport: LAPTOP }, async ({ page }) => {
  await openRun(page, ["city"]);
  await switchView(page, "Play");
  await page.locator("[data-value-only]").first().waitFor();
  await send(page, "Get", { key: "name" });
  await page.locator(".data-heading").getByText("name", { exact: true }).waitFor();
  assert.equal(await page.locator("[data-value-only]").count(), 0);
});

pageTest("In Play, the values stand at the ends of the logs or in the table, and never in both", { viewport: LAPTOP }, async ({ page }) => {
  await openRun(page, ["city"]);
  await switchView(page, "Play");
  for (const [viewport, hasColumn] of [[LAPTOP, true], [{ width: 900, height: 650 }, false], [LAPTOP, true]]) {
    await page.setViewportSize(viewport);
    await page.locator(hasColumn ? ".data-table.for-screen-readers" : ".data-table:not(.for-screen-readers)").waitFor();
    assert.equal(await page.locator("[data-row-value]:visible").count(), hasColumn ? 5 : 0);
    assert.equal(await page.locator('[data-kv="node-0:city"]').count(), 1);
    assert.equal(await page.getByRole("button", { name: "More keys" }).count(), 0);
  }
});

pageTest("A second key moves nothing, and its value lights up", { viewport: LAPTOP }, async ({ page }) => {
  await openRun(page, KEYS);
  await goTo(page, 305);
  const parts = [".logs", ".data-table", '[data-kv="node-0:city"]', ".request"];
  const places = () => Promise.all(parts.map((part) => page.locator(part).boundingBox()));
  const before = await places();
  await goTo(page, 370);
  await page.locator('.just-applied[data-kv="node-0:name"]').waitFor();
  assert.deepEqual(await places(), before);
  assert.equal(await page.locator('.just-applied[data-kv="node-0:city"]').count(), 0);
});

pageTest("Of many keys, the last ones are shown, and each value has one element", { viewport: LAPTOP }, async ({ page }) => {
  const keys = [..."abcdefgh"];
  const shown = async () => (await page.locator(".data-key").allTextContents()).sort();
  const names = () => page.locator('[data-kv^="node-0:"]').evaluateAll((all) => all.map((value) => value.dataset.kv).sort());
  const expected = keys.map((key) => `node-0:${key}`);
  await openRun(page, keys);
  assert.deepEqual(await shown(), ["f", "g", "h"]);
  assert.deepEqual(await names(), expected);
  await page.getByRole("button", { name: "More keys" }).click();
  assert.deepEqual(await shown(), keys);
  assert.deepEqual(await names(), expected);
  await page.getByRole("button", { name: "Fewer keys" }).click();
  await page.getByRole("tab", { name: "Data" }).click();
  assert.deepEqual(await names(), expected);
});

pageTest("The tab Data appears only if the table lacks a key, or is absent", { viewport: LAPTOP }, async ({ page, openPage }) => {
  const tab = page.getByRole("tab", { name: "Data" });
  await openRun(page, [..."abcd"]);
  await tab.waitFor();
  await goTo(page, 490);
  await tab.waitFor({ state: "hidden" });
  await openPage("#s=paper_figure8_d&view=laboratory");
  await tab.waitFor();
});
