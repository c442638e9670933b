// The one layout of all views: what keeps its place, and what stays in sight.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { isInSight, select, send, switchView } from "./page-actions.mjs";

const LAPTOP = { width: 1366, height: 650 };
const PHONE = { width: 390, height: 844 };
const PHONE_SIDEWAYS = { width: 844, height: 390 };

pageTest("The stage has the same box in every view and at every step of a lesson", { viewport: LAPTOP, fragment: "#lesson=5" }, async ({ page }) => {
  const box = () => page.locator(".ring").boundingBox();
  const first = await box();
  assert.ok(first.x === 0 && first.width > 800 && first.height > 430, JSON.stringify(first));
  const steps = await page.locator(".lesson-steps button").all();
  assert.ok(steps.length > 4);
  for (const step of steps) {
    await step.click();
    assert.deepEqual(await box(), first, await step.getAttribute("title"));
  }
  for (const view of ["Play", "Laboratory"]) {
    await switchView(page, view);
    assert.deepEqual(await box(), first, view);
  }
});

for (const viewport of [LAPTOP, PHONE, PHONE_SIDEWAYS]) {
  pageTest(`Send and Play stay in sight when a server is selected, at ${viewport.width} pixels`, { viewport, fragment: "#s=default&t=3000000" }, async ({ page }) => {
    for (const [view, name] of [["Play", "node-0"], ["Laboratory", "node-1"]]) {
      await switchView(page, view);
      const hasDrawer = viewport === PHONE && view === "Play";
      if (hasDrawer) await page.getByRole("button", { name: "Send …" }).click();
      await send(page, "Set", { key: "city", value: "Amsterdam" });
      await select(page, name);
      for (const name of [hasDrawer ? "Send …" : "Send", "Play"]) assert.ok(await isInSight(page.getByRole("button", { name, exact: true })), `${name} in ${view}`);
      await page.keyboard.press("Escape");
    }
  });
}

pageTest("The laboratory opens with at most 24 controls beside its tabs, and its diagram can fill the window", { viewport: LAPTOP, fragment: "#s=default&t=320000" }, async ({ page }) => {
  const controls = await page
    .locator("button, a, input, select, [role=slider]")
    .evaluateAll((all) => all.filter((it) => it.checkVisibility() && !it.closest(".ring, .term, .side, .notice")).map((it) => it.ariaLabel ?? it.textContent));
  assert.ok(controls.length <= 24, controls.join(", "));
  await page.getByRole("tab", { name: "Diagram" }).click();
  await page.getByRole("button", { name: "Make it large" }).click();
  const { width, height } = await page.locator("[data-diagram]").boundingBox();
  assert.ok(width > 1300 && height > 430, `${width} × ${height}`);
});

pageTest("The rows of the logs stay in place when entries are replaced", { viewport: LAPTOP, open: false }, async ({ page, openPage }) => {
  const topsAt = async (us) => {
    await openPage(`#s=replicate_figure7_logs_converge&t=${us}&view=play`);
    await page.locator(`[data-clock][data-time-us="${us}"]`).waitFor();
    return page.locator(".simple-row").evaluateAll((rows) => rows.map((row) => Math.round(row.getBoundingClientRect().top)));
  };
  assert.deepEqual(await topsAt(1_000), await topsAt(375_000));
  await page.locator('[data-look="removed"]').first().waitFor();
});

pageTest("A repaired log is as high as it was, and a receding one keeps its colours", { viewport: LAPTOP, fragment: "#lesson=3" }, async ({ page }) => {
  const entry = (node) => page.locator(`[data-log="${node}:2"]`);
  const colours = (node) => entry(node).evaluate((it) => ["backgroundColor", "filter", "opacity"].map((name) => getComputedStyle(it)[name]));
  const { height } = await entry("node-0").boundingBox();
  await page.locator(".lesson-steps button").nth(4).click();
  await page.locator('[data-recedes] [data-log="node-4:2"]').waitFor();
  assert.deepEqual(await colours("node-4"), await colours("node-0"));
  await page.locator(".lesson-steps button").nth(6).click();
  await page.locator('[data-look="removed"]').waitFor();
  assert.ok(Math.abs((await entry("node-0").boundingBox()).height - height) < 1);
});

pageTest("An embedded side shows the data without a click", { viewport: LAPTOP, fragment: "#s=default&t=3000000&embed=stage,side" }, async ({ page }) => {
  assert.ok(await isInSight(page.locator(".state-table [data-kv]").first()));
});

pageTest("A notice makes way for the keyboard", { viewport: LAPTOP, fragment: "#s=commit_figure8_old_term_not_counted&t=109000" }, async ({ page }) => {
  const isCovered = () =>
    page.locator(".hint").evaluate((words) => {
      const { x, y, width, height } = words.getBoundingClientRect();
      return !words.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    });
  await page.locator(".notice").waitFor();
  assert.ok(await isCovered());
  await page.locator(".hint").press("Tab");
  assert.ok(!(await isCovered()));
});
