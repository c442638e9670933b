// What a visitor does has a visible end. The presenter's tests have the words; these need a browser.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { AFTER_COMMIT, becomes, choose, cutIs, goTo, holds, leader, pause, pointOnLane, select, send, switchView } from "./page-actions.mjs";

const PLAY = { fragment: "#s=default&t=320000&view=play" };
const button = (page, name) => page.getByRole("button", { name, exact: true });
const openTab = (page, name) => page.getByRole("tab", { name }).click();

/** Opens Play's own run, paused at this moment. Only the laboratory has a clock to type into. */
async function playAt(page, ms) {
  await pause(page);
  await goTo(page, ms);
  await switchView(page, "Play");
}

pageTest("A double click on a power button or a link acts once", PLAY, async ({ page }) => {
  await button(page, "Crash node-2").dblclick();
  await becomes(page, "node-2", { role: "down" });
  const { x, y } = await pointOnLane(page, "node-3", "node-4");
  await page.mouse.dblclick(x, y);
  await cutIs(page, "node-3", "node-4", true);
  await button(page, "Restart node-2").click();
  await becomes(page, "node-2", { role: "follower" });
});

pageTest("Play says that it is paused, trims a key, and offers Ask while two servers lead", { fragment: "#view=laboratory" }, async ({ page }) => {
  await playAt(page, 2400);
  const old = await leader(page);
  await send(page, "Set", { key: "city ", value: "Oslo" });
  await page.locator(".caption", { hasText: "You send city = Oslo. The run is paused" }).waitFor();
  assert.equal(await page.getByLabel("Ask").isVisible(), false);

  await switchView(page, "Laboratory");
  await goTo(page, 3000);
  await holds(page, "city", "Oslo");
  await choose(page, old.name, "Isolate");
  await goTo(page, 6000);
  await switchView(page, "Play");
  await send(page, "Set", { key: "city", value: "Bern", ask: old.name });
  await page.getByRole("img", { name: `you: “city = Bern”; waits for ${old.name}` }).waitFor();
});

pageTest("On a small phone, a request to the first leader has its words", { fragment: "#view=laboratory" }, async ({ page }) => {
  await playAt(page, 2400);
  await page.setViewportSize({ width: 360, height: 640 });
  await send(page, "Set", { key: "city", value: "Oslo" });
  await page.locator('[data-message][data-from="you"] text', { hasText: "city = Oslo" }).waitFor({ state: "attached" });
});

pageTest("In Play, the buttons of a server fill its strip, in the normal size of text", PLAY, async ({ page }) => {
  await select(page, "node-2");
  const [room, last] = await Promise.all([".strip", ".strip .actions > :last-child"].map((part) => page.locator(part).boundingBox()));
  const free = room.y + room.height - (last.y + last.height);
  assert.ok(free >= 0 && free < last.height, `${free} px are free`);
  assert.ok(await button(page, "Crash").evaluate((crash) => parseFloat(getComputedStyle(crash).fontSize) >= 15));
});

pageTest("Twenty arrow keys on a slider are one step, and all tabs are whole", { ...AFTER_COMMIT, viewport: { width: 1280, height: 720 } }, async ({ page }) => {
  await openTab(page, "Network");
  assert.ok(await page.getByRole("tablist").evaluate((tabs) => tabs.scrollWidth <= tabs.clientWidth));
  const loss = page.getByRole("slider", { name: "Loss" });
  // A slow machine must not make a pause between two keys.
  await loss.evaluate((slider) => {
    slider.focus();
    for (let count = 0; count < 20; count++) {
      slider.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
      slider.stepUp();
      for (const type of ["input", "change"]) slider.dispatchEvent(new Event(type, { bubbles: true }));
    }
  });
  await page.getByText("20 %").first().waitFor();
  await button(page, "Undo").click();
  assert.equal(await loss.inputValue(), "0");
});

pageTest("Settings that a scenario cannot have offer a way on, and no rule is ticked in vain", { fragment: "#s=majority_partition_continues" }, async ({ page }) => {
  await openTab(page, "Network");
  await page.getByRole("textbox", { name: /^Nodes/ }).fill("3");
  await button(page, "Start again with these").click();
  await page.getByRole("alert").getByText("step at 1.000 s needs node-3").waitFor();
  await button(page, "Start with an empty cluster instead").click();
  await page.locator('[data-node="node-3"]').waitFor({ state: "detached" });

  await page.getByText("All rules of Raft are kept").click();
  const rule = page.getByRole("checkbox", { name: /^A server that hears from a leader refuses/ });
  assert.ok(await rule.isChecked());
  await page.getByRole("checkbox", { name: /^CheckQuorum/ }).uncheck();
  assert.ok(!(await rule.isChecked()) && (await rule.isDisabled()));
});

pageTest("The large diagram says what the votes say", { fragment: "#s=default&t=250000" }, async ({ page }) => {
  await openTab(page, "Diagram");
  await button(page, "Make it large").click();
  for (const words of ["vote for me?", "yes"]) await page.locator("[data-diagram]").getByText(words, { exact: true }).first().waitFor();
});
