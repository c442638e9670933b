// The caption under the stage, and the terms that explain themselves.

import assert from "node:assert/strict";

import { accessibilityFindings, pageTest } from "./harness.mjs";
import { leader } from "./page-actions.mjs";
import { translatorOf } from "./translator.mjs";

/** Play, paused while a leader has nothing to do. */
const QUIET = { fragment: "#s=initial_election&t=600000&view=play" };

const says = (page, text) => page.locator(".caption", { hasText: text }).waitFor();
const term = (page, id) => page.locator(`.caption [data-glossary="${id}"]`);

pageTest("The caption answers an action and its undoing, translated too, and keeps its height", QUIET, async ({ page }) => {
  const { name } = await leader(page);
  await says(page, `${name} is the leader`);
  const { height } = await page.locator(".caption").boundingBox();
  await (await translatorOf(page, { method: "copies" }))();
  await page.getByRole("button", { name: `Crash ${name}` }).click();
  await says(page, `The leader, ${name}, has crashed`);
  assert.equal((await page.locator(".caption").boundingBox()).height, height);
  await page.keyboard.press("ControlOrMeta+z");
  await says(page, `${name} is the leader`);
});

pageTest("A term explains itself on hover and on focus, and Escape closes that", QUIET, async ({ page }) => {
  const tooltip = page.getByRole("tooltip");
  await term(page, "heartbeat").hover();
  assert.equal(await tooltip.textContent(), await term(page, "heartbeat").getAttribute("aria-description"));
  await page.mouse.move(0, 0);
  await tooltip.waitFor({ state: "detached" });

  await term(page, "leader").focus();
  await page.keyboard.press("Tab");
  await tooltip.filter({ hasText: "A heartbeat is" }).waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.keyboard.press("Escape");
  await tooltip.waitFor({ state: "detached" });
});

const PHONE = { ...QUIET, viewport: { width: 320, height: 640 }, hasTouch: true };

pageTest("On a phone, a tap explains a term within the window, and a tap elsewhere closes that", PHONE, async ({ page }) => {
  const tooltip = page.getByRole("tooltip");
  for (const id of ["leader", "timer"]) {
    await term(page, id).tap();
    const { x, y, width, height } = await tooltip.boundingBox();
    assert.ok(x >= 0 && y >= 0 && x + width <= 320 && y + height <= 640, `the tooltip of ${id} is cut off`);
    await page.locator(".caption").tap({ position: { x: 2, y: 50 } });
    await tooltip.waitFor({ state: "detached" });
  }
});
