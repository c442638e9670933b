// The page leaves work for the end of a drag of the timeline. However the drag ends, nothing may stay out of date.

import assert from "node:assert/strict";

import { eventually, pageTest } from "./harness.mjs";
import { frame, time } from "./page-actions.mjs";

const END_US = 30_000_000;
const LONG_RUN = { fragment: `#s=default&t=${END_US}` };

const track = (page) => page.getByRole("slider", { name: "Moment" });

/** Waits until the page shows this moment. It simulates a long run over several frames. */
const reaches = (page, us) => page.locator(`[data-clock][data-time-us="${us}"]`).waitFor();

/** Returns the point of the timeline at this fraction of its width. */
async function pointAt(page, fraction) {
  const { x, y, width, height } = await track(page).boundingBox();
  return { x: x + fraction * width, y: y + height / 2 };
}

/** Drags the timeline back by about ten seconds, and keeps the mouse's button down. */
async function dragBack(page) {
  const from = await pointAt(page, 0.7);
  const to = await pointAt(page, 0.45);
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y, { steps: 4 });
  await frame(page);
}

/** Returns what scripts read from these elements. */
function read(page, selector) {
  return page.locator(selector).evaluateAll((elements) => {
    const names = ["node", "role", "term", "commit", "lastIndex", "log", "state", "kv"];
    return elements.map(({ dataset, textContent }) => [...names.map((name) => dataset[name]), dataset.node ? "" : textContent].join()).sort();
  });
}

/** Compares the page with one that has opened a link to its present moment. */
async function assertCurrent({ page, newProfile }, selector = "[data-node], [data-log], [data-kv]") {
  const fresh = await newProfile();
  const us = await time(page);
  await fresh.openPage(`#s=default&t=${us}`);
  await reaches(fresh.page, us);
  await fresh.page.locator(".fold [data-log]").first().waitFor({ state: "attached" });
  assert.deepEqual(await read(page, selector), await read(fresh.page, selector));
  await fresh.page.close();
}

pageTest("What is visible follows a drag, and the rest follows its release and each key", LONG_RUN, async (given) => {
  const { page } = given;
  await reaches(page, END_US);
  const folded = await read(page, ".fold [data-log]");
  await dragBack(page);
  await assertCurrent(given, "[data-node], .entry[data-log], [data-kv]");
  assert.ok((await read(page, ".fold [data-log]")).every((entry) => folded.includes(entry)), "the folded entries wait");
  // The release is far from the timeline.
  await page.mouse.move((await pointAt(page, 0.4)).x, 200);
  await page.mouse.up();
  await assertCurrent(given);
  const released = await time(page);
  await track(page).press("PageUp");
  assert.ok((await time(page)) < released);
  await assertCurrent(given);
});

pageTest("The logs catch up when the browser cancels a finger's drag", { ...LONG_RUN, hasTouch: true }, async (given) => {
  const { page, context } = given;
  await reaches(page, END_US);
  const session = await context.newCDPSession(page);
  const touch = (type, ...touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
  await touch("touchStart", await pointAt(page, 0.7));
  await touch("touchMove", await pointAt(page, 0.45));
  await eventually(page, "the run has gone back", () => document.querySelector("[data-clock]").dataset.timeUs < 20_000_000);
  await touch("touchCancel");
  await frame(page);
  await assertCurrent(given);
});

pageTest("A drag ends when a link removes the timeline", LONG_RUN, async (given) => {
  const { page, openPage } = given;
  await reaches(page, END_US);
  await dragBack(page);
  await openPage("#s=paper_figure8_d");
  await track(page).waitFor({ state: "detached" });
  await page.mouse.up();
  await openPage("#s=default&t=20000000&view=laboratory");
  await reaches(page, 20_000_000);
  await assertCurrent(given);
});

pageTest("The diagram gets its older past when the timeline is released", LONG_RUN, async ({ page }) => {
  await reaches(page, END_US);
  await page.getByRole("tab", { name: "Diagram" }).click();
  const diagram = page.locator("[data-diagram]");
  while (await diagram.evaluate(({ dataset }) => dataset.toUs - dataset.fromUs < 10_000_000)) await diagram.press("-");
  await dragBack(page);
  const writes = '[data-diagram] path[data-look="write"]';
  const whileHeld = await page.locator(writes).getAttribute("d");
  await page.mouse.up();
  await eventually(page, "more writes", ([writes, before]) => document.querySelector(writes).getAttribute("d").length > before.length, [writes, whileHeld]);
});
