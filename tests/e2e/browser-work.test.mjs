// How often the browser must compute styles and layouts. These tests count, because times depend on the machine.

import assert from "node:assert/strict";

import { crowdedMessageLog } from "../../scripts/crowded-message-log.mjs";
import { eventually, pageTest } from "./harness.mjs";
import { frame, switchView } from "./page-actions.mjs";

const FULL_LOGS = { fragment: "#s=default&t=60000000" };

/** Returns how many layouts the browser makes during `act`, and the number of elements in each computation of styles. */
async function workOf(page, act) {
  const browser = page.context().browser();
  await browser.startTracing(page, { categories: ["devtools.timeline"] });
  let trace;
  try {
    await act();
    await frame(page);
  } finally {
    trace = await browser.stopTracing();
  }
  const { traceEvents } = JSON.parse(trace);
  const named = (name) => traceEvents.filter((event) => event.name === name);
  return { layouts: named("Layout").length, restyled: named("UpdateLayoutTree").map(({ args }) => args.elementCount ?? 0) };
}

function assertBetween(count, least, most, what) {
  assert.ok(count >= least && count <= most, `${count} ${what}`);
}

pageTest("Hundreds of messages appear over several frames, without a layout for each shape", FULL_LOGS, async ({ page }) => {
  await page.locator('[data-clock][data-time-us="60000000"]').waitFor();
  const inFlight = 200;
  await page.locator("#messages").evaluate((layer) => {
    window.added = [];
    new MutationObserver((changes) => window.added.push(changes.length)).observe(layer, { childList: true });
  });
  const { layouts } = await workOf(page, async () => {
    await page.evaluate((text) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([text], "crowded.jsonl"));
      document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
    }, crowdedMessageLog(inFlight));
    await eventually(page, "all messages fly", (count) => document.querySelectorAll("[data-message]").length >= count, inFlight);
  });
  assertBetween(layouts, 1, 25, "layouts");
  assertBetween(Math.max(...(await page.evaluate(() => window.added))), 1, 20, "elements were added in one frame");
});

pageTest("A new element on the stage restyles neither the logs nor the links", FULL_LOGS, async ({ page }) => {
  await page.locator('[data-clock][data-time-us="60000000"]').waitFor();
  await page.locator(".story li").first().waitFor();
  await eventually(page, "nothing moves", () => document.getAnimations().every(({ playState }) => playState !== "running"));
  const { restyled } = await workOf(page, () =>
    page.locator("#messages").evaluate((layer) => void layer.append(document.createElementNS(layer.namespaceURI, "g"))),
  );
  assertBetween(Math.max(...restyled), 1, 130, "elements were restyled");
});

pageTest("A switch of the view keeps the elements of the logs, and needs few layouts", FULL_LOGS, async ({ page }) => {
  await page.locator('[data-clock][data-time-us="60000000"]').waitFor();
  const row = await page.locator(".log-row").first().elementHandle();
  for (const view of ["Play", "Laboratory", "Learn"]) {
    const { layouts } = await workOf(page, () => switchView(page, view));
    assertBetween(layouts, 1, 8, `layouts for ${view}`);
    assert.ok(await row.evaluate((row) => row.isConnected), view);
  }
});
