// Projector mode, shortcuts that can be switched off, and the settings of a new run.

import assert from "node:assert/strict";

import { AFTER_ELECTION, becomes, choose, leader, menu, paused, play, playing, send } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

pageTest("Projector mode hides the panels and keeps Undo and What if, until it is switched off", AFTER_ELECTION, async ({ page }) => {
  const { name } = await leader(page);
  await page.keyboard.press("z");
  await page.getByRole("tablist").waitFor({ state: "hidden" });
  assert.deepEqual(await accessibilityFindings(page), []);
  await choose(page, name, "Crash");
  await becomes(page, name, { role: "down" });
  await page.getByRole("button", { name: "Undo" }).click();
  await becomes(page, name, { role: "leader" });
  await page.getByRole("button", { name: "What if" }).click();
  await page.keyboard.press("f");
  await page.locator("[data-log][data-safe]").first().waitFor();
  await page.keyboard.press("Escape");
  await send(page, "Set", { key: "seen", value: "by all" });
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Projector" }).click();
  await page.getByRole("tablist").waitFor();
});

pageTest("Shortcuts of a single character can be switched off", async ({ page, openPage }) => {
  const { name } = await leader(page);
  await page.keyboard.press("?");
  await page.getByRole("checkbox", { name: /^Single letters/ }).uncheck();
  await page.keyboard.press("Escape");
  for (const open of [async () => {}, openPage]) {
    await open();
    await leader(page);
    await page.locator(`[data-node="${name}"]`).focus();
    for (const key of ["c", "1", "?", "."]) await page.keyboard.press(key);
    await playing(page);
    assert.equal(await menu(page, "node-1").isVisible(), false);
    assert.equal(await page.getByRole("dialog", { name: "How to use" }).isVisible(), false);
    await page.keyboard.press("ArrowRight");
    await paused(page);
    await play(page);
  }
});

pageTest("A run can start again with other settings; an error is shown beside its field", AFTER_ELECTION, async ({ page }) => {
  await page.getByRole("tab", { name: "Network", exact: true }).click();
  const form = page.getByRole("form", { name: "How the run begins" });
  const nodes = form.getByLabel("Nodes");
  await nodes.fill("12");
  await nodes.press("Enter");
  await form.getByText("expected a whole number from 1 to 9, found the number 12").waitFor();
  await eventually(page, "the field has the focus", () => document.activeElement.matches("[aria-invalid]"));
  assert.equal(await page.locator("[data-node]").count(), 5, "the run goes on");
  assert.deepEqual(await accessibilityFindings(page), []);
  await nodes.fill("3");
  await form.getByLabel("Heartbeat every").fill("20");
  await form.getByRole("button", { name: "Start again with these" }).click();
  await eventually(page, "three nodes", () => document.querySelectorAll("[data-node]").length === 3);
  assert.equal(await form.getByLabel("Heartbeat every").inputValue(), "20");
  await page.getByText("expected a whole number").waitFor({ state: "hidden" });
});
