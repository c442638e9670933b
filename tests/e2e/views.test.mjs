// The three views of a run: Play, Learn and the laboratory. The session's own tests say which link opens which view.

import assert from "node:assert/strict";

import { assertSafe, becomes, choose, frame, holds, leader, pause, paused, send, speed, switchView, time, viewIs } from "./page-actions.mjs";
import { accessibilityFindings, pageTest } from "./harness.mjs";

const FIRST_VISIT = { firstVisit: true, viewport: { width: 1366, height: 650 } };

/** Whether all of this element is inside the window, with nothing over its middle. */
function isInSight(locator) {
  return locator.evaluate((element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const isInside = left >= 0 && top >= 0 && right <= innerWidth + 1 && bottom <= innerHeight + 1;
    return isInside && element.contains(document.elementFromPoint((left + right) / 2, (top + bottom) / 2));
  });
}

pageTest("A first visitor gets Play, with at most 16 controls, and scripts find their names there", FIRST_VISIT, async ({ page }) => {
  await viewIs(page, "play");
  await speed(page, 50);
  await leader(page);
  await send(page, "Set", { key: "pet", value: "cat" });
  await holds(page, "pet", "cat");
  await pause(page);
  await page.getByLabel("Operation").selectOption({ index: 3 });
  await page.getByLabel("Expected").waitFor();
  const controls = await page
    .locator("button, a, input, select, textarea, summary, [role=slider]")
    .evaluateAll((all) => all.filter((it) => it.checkVisibility() && !it.closest(".stage, .term")).map((it) => it.ariaLabel ?? it.textContent));
  assert.ok(controls.length <= 16, controls.join(", "));
  assert.doesNotMatch(await page.locator(".page").innerText(), /seed|pre-?vote|quorum|index|AppendEntries|state machine/i);
  assert.ok(await isInSight(page.getByRole("button", { name: "Learn how it works" })));
  assert.equal(await page.locator('[data-source="simulation"], [data-timeline], [data-log="node-0:1"]').count(), 3);
  await assertSafe(page);
  assert.deepEqual(await accessibilityFindings(page), []);
});

pageTest("The views show the same moment; a reload keeps the view, and a link does not change the remembered one", FIRST_VISIT, async (given) => {
  const { page, openPage, url } = given;
  await pause(page);
  await choose(page, "node-2", "Crash");
  const at = await time(page);
  for (const view of ["Laboratory", "Play", "Laboratory"]) await switchView(page, view);
  assert.equal(await page.getByRole("combobox", { name: "Scenario" }).count(), 1, "a menu that was removed stays removed");
  await page.goBack();
  await viewIs(page, "play");
  await switchView(page, "Learn");
  await becomes(page, "node-2", { role: "down" });
  assert.equal(await time(page), at);

  await openPage("#s=log_matching");
  await viewIs(page, "laboratory");
  await page.reload();
  await viewIs(page, "laboratory");
  await page.goBack();
  await viewIs(page, "learn");
  await becomes(page, "node-2", { role: "down" });
  await page.goto(`${url}index.html`);
  await viewIs(page, "learn");
});

pageTest("A notice neither covers the card of a lesson nor moves the stage", FIRST_VISIT, async ({ page }) => {
  await pause(page);
  await choose(page, "node-2", "Crash");
  await page.getByRole("button", { name: "Learn how it works" }).click();
  await viewIs(page, "learn");
  // The notice about the changed run disappears by itself. This one stays.
  await page.locator("body").evaluate((body) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["{}"], "wrong.json"));
    body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  });
  const notice = page.locator('.notice[data-tone="bad"]');
  await notice.waitFor();
  const boxes = () => Promise.all([".lesson", ".stage"].map((part) => page.locator(part).boundingBox()));
  const [card, stage] = await boxes();
  assert.ok((await notice.boundingBox()).x >= card.x + card.width);
  await page.getByRole("button", { name: "Dismiss" }).click();
  await notice.waitFor({ state: "detached" });
  assert.deepEqual(await boxes(), [card, stage]);
});

pageTest("On a phone no view scrolls sideways, and a lesson's button is in sight with the stage", { ...FIRST_VISIT, fragment: "#lesson=3" }, async ({ page }) => {
  for (const viewport of [{ width: 390, height: 844 }, { width: 844, height: 390 }]) {
    await page.setViewportSize(viewport);
    for (const view of ["Play", "Laboratory", "Learn"]) {
      await switchView(page, view);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), viewport.width, view);
    }
    for (const part of [".lesson-next", '[data-node="node-0"]', '[data-node="node-3"]']) {
      assert.ok(await isInSight(page.locator(part)), `${part} at ${viewport.width} pixels`);
    }
  }
});

const EMBEDDED = { viewport: { width: 700, height: 450 }, fragment: "#s=default&t=320000&embed=stage,logs" };

pageTest("A small embedded page has separate servers, a restart, a timeline, and a link to the full page", EMBEDDED, async ({ page, url }) => {
  await paused(page);
  await frame(page);
  const bodies = await page.locator("[data-node] .node-body").evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()));
  for (const [place, one] of bodies.entries()) {
    for (const other of bodies.slice(0, place)) assert.ok(Math.hypot(one.x - other.x, one.y - other.y) > 1.5 * one.width);
  }
  const full = page.getByRole("link", { name: "Full page" });
  const again = page.getByRole("button", { name: "Start again" });
  for (const part of [full, again, page.getByRole("slider", { name: "Moment" }), page.getByText("Speed", { exact: true })]) {
    assert.ok(await isInSight(part), `${part}`);
  }
  assert.equal(await full.getAttribute("href"), `${url}#s=default&t=320000&view=play`);
});
