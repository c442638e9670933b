// A selected message shows what it carries, and what it will do.

import assert from "node:assert/strict";

import { accessibilityFindings, pageTest } from "./harness.mjs";
import { frame, isInSight } from "./page-actions.mjs";

const LAPTOP = { width: 1366, height: 650 };
const PROJECTOR = { width: 1280, height: 720 };
/** Entries 81 to 83 are on their way from node-2 to node-1. */
const BATCH = "#s=replicate_fast_backtrack&t=1171000";

function overlap(one, other) {
  return one.x < other.x + other.width && other.x < one.x + one.width && one.y < other.y + other.height && other.y < one.y + one.height;
}

for (const [screen, viewport, view] of [
  ["in Play", LAPTOP, "view=play"],
  ["in the laboratory", LAPTOP, "view=laboratory"],
  ["on a projector", PROJECTOR, "projector"],
  ["on a phone", { width: 360, height: 640 }, "view=play"],
]) {
  pageTest(`A selected batch shows its fields, its checks and its entries ${screen}`, { viewport, fragment: `${BATCH}&${view}` }, async ({ page }) => {
    await page.locator('[data-message][data-to="node-1"][aria-label*="3 entries"]').last().dispatchEvent("click");
    await page.getByRole("heading", { name: "If it arrives now, node-1 checks" }).waitFor();
    await frame(page);
    const [term, previous] = await page.locator(".forecast li").all();
    assert.match(await previous.textContent(), /Both have entry 80 of term 3/);
    // A phone has room for the beginning of the list, and scrolls to the rest.
    assert.ok(await isInSight(viewport.width > 480 ? previous : term));
    assert.equal(await page.locator('dt:has-text("prev_log_index") + dd').textContent(), "80");

    const rows = page.locator(".log-row");
    assert.equal(await rows.nth(1).locator(".must-match").textContent(), "t3?");
    assert.equal(await rows.nth(2).locator(".carried").count(), 1);
    const card = page.getByRole("region", { name: "Selected message" });
    assert.ok(await isInSight(card));
    for (const mark of await page.locator('.must-match, .carried, :is([data-node="node-1"], [data-node="node-2"]) .node-body').all()) {
      assert.ok(!overlap(await card.boundingBox(), await mark.boundingBox()));
    }
    assert.deepEqual(await accessibilityFindings(page), []);

    await card.getByRole("button", { name: "Close" }).click();
    await page.locator(".forecast, .must-match, .carried").first().waitFor({ state: "detached" });
  });
}

for (const view of ["play", "laboratory"]) {
  // The message replaces entries 2 to 55 of node-0.
  const fragment = `#s=replicate_fast_backtrack&t=1061000&view=${view}`;
  pageTest(`The checklist of a conflict fits on a laptop, in the view ${view}`, { viewport: LAPTOP, fragment }, async ({ page }) => {
    await page.locator('[data-message][data-to="node-0"][aria-label*="64 entries"]').last().dispatchEvent("click");
    await page.locator(".forecast").getByText("It removes entries 2 to 55.").waitFor();
    await frame(page);
    for (const part of await page.locator(".forecast :is(h2, li, p), .log-row > .log-name").all()) {
      assert.ok(await isInSight(part), await part.textContent());
    }
  });
}

pageTest("A projector has match_index, next_index and Ask", { viewport: PROJECTOR, fragment: `${BATCH}&projector` }, async ({ page }) => {
  assert.ok(await isInSight(page.getByRole("combobox", { name: "Ask" })));
  assert.equal(await page.locator('[data-mark="match"], [data-mark="next"]').count(), 8);
});
