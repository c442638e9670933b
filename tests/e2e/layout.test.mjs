// The one layout of all views: what keeps its place, and what stays in sight.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { frame, isInSight, select, send, switchView } from "./page-actions.mjs";

const LAPTOP = { width: 1366, height: 650 };
const PHONE = { width: 390, height: 844 };

pageTest("The stage has the same box in every view and at every step of a lesson", { viewport: LAPTOP, fragment: "#lesson=5" }, async ({ page }) => {
  const box = () => page.locator(".ring").boundingBox();
  const first = await box();
  assert.ok(first.x === 0 && first.width > 800 && first.height > 430, JSON.stringify(first));
  const steps = await page.locator(".lesson-steps button").all();
  assert.ok(steps.length > 4);
  for (const step of steps) {
    await step.click();
    await frame(page);
    assert.deepEqual(await box(), first, await step.getAttribute("title"));
  }
  for (const view of ["Play", "Laboratory"]) {
    await switchView(page, view);
    assert.deepEqual(await box(), first, view);
  }
});

for (const viewport of [LAPTOP, PHONE]) {
  pageTest(`Send and Play stay in sight when a server is selected, at ${viewport.width} pixels`, { viewport, fragment: "#s=default&t=3000000" }, async ({ page }) => {
    for (const [view, name] of [["Play", "node-0"], ["Laboratory", "node-1"]]) {
      await switchView(page, view);
      await send(page, "Set", { key: "city", value: "Amsterdam" });
      await select(page, name);
      for (const name of ["Send", "Play"]) assert.ok(await isInSight(page.getByRole("button", { name, exact: true })), `${name} in ${view}`);
      await page.keyboard.press("Escape");
    }
  });
}

pageTest("The laboratory opens with at most 23 controls beside its tabs, and its diagram can fill the window", { viewport: LAPTOP, fragment: "#s=default&t=320000" }, async ({ page }) => {
  const controls = await page
    .locator("button, a, input, select, [role=slider]")
    .evaluateAll((all) => all.filter((it) => it.checkVisibility() && !it.closest(".ring, .term, .side, .notice")).map((it) => it.ariaLabel ?? it.textContent));
  assert.ok(controls.length <= 23, controls.join(", "));
  await page.getByRole("tab", { name: "Diagram" }).click();
  await page.getByRole("button", { name: "Make it large" }).click();
  await frame(page);
  const { width, height } = await page.locator("[data-diagram]").boundingBox();
  assert.ok(width > 1300 && height > 430, `${width} × ${height}`);
});

pageTest("The rows of the logs stay in place when entries are replaced", { viewport: LAPTOP, open: false }, async ({ page, openPage }) => {
  const topsAt = async (us) => {
    await openPage(`#s=replicate_figure7_logs_converge&t=${us}&view=play`);
    await page.locator(`[data-clock][data-time-us="${us}"]`).waitFor();
    return page.locator(".replica-row").evaluateAll((rows) => rows.map((row) => Math.round(row.getBoundingClientRect().top)));
  };
  assert.deepEqual(await topsAt(1_000), await topsAt(375_000));
  await page.locator('[data-look="removed"]').first().waitFor();
});
