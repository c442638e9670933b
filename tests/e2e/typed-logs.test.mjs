// Typed logs: the answers follow the text and the clicks, and both the logs and their history can be played.

import assert from "node:assert/strict";

import { becomes, paused, switchView, viewIs } from "./page-actions.mjs";
import { accessibilityFindings, pageTest } from "./harness.mjs";

const dialogOf = (page) => page.getByRole("dialog", { name: "Type logs" });
const fieldOf = (page) => dialogOf(page).getByRole("textbox", { name: /^Write a line/ });
const exists = (page, answer) => dialogOf(page).locator(`[data-exists="${answer}"]`).waitFor();

pageTest("A link opens logs with their answers, and their history ends in them", { fragment: "#logs=3/3,3,4/3,3,5" }, async ({ page }) => {
  const dialog = dialogOf(page);
  await exists(page, "yes");
  assert.deepEqual(await dialog.locator('[data-could-win="true"] th').allTextContents(), ["S2", "S3"]);
  assert.deepEqual(await accessibilityFindings(page), []);

  await dialog.getByRole("button", { name: "Play the history" }).click();
  await becomes(page, "node-2", { "last-index": "0" });
  await page.keyboard.press("z");
  const end = page.locator(".notice").getByText("These are the logs that you typed");
  for (let moment = 0; moment < 4; moment++) {
    await page.keyboard.press("PageDown");
  }
  await end.first().waitFor();
  await paused(page);
  await becomes(page, "node-2", { role: "leader", term: "5", "last-index": "3" });
  await becomes(page, "node-0", { "last-index": "1" });
});

pageTest("From Learn, logs are typed, mended with clicks and keys, kept over a reload, and played", async ({ page }) => {
  const [dialog, field] = [dialogOf(page), fieldOf(page)];
  const open = () => page.getByRole("button", { name: "Type logs …" }).click();
  await switchView(page, "Learn");
  await open();
  await field.fill("1 2\n1 <b> 3");
  await dialog.getByText("Line 2, column 4: “b” is not understood here.").waitFor();
  await field.fill("2 1");
  await exists(page, "no");
  await dialog.getByRole("button", { name: "Play from here" }).waitFor({ state: "hidden" });
  await field.fill("S1 has 1 2, S2 has 1 3, S3 has 1 4.\nCan that happen?");
  await dialog.getByText("Nobody could have won term 4").waitFor();
  await dialog.getByText("3 servers, all running, no leader given. Line 2 is not used.").waitFor();

  await dialog.getByRole("group", { name: "S1" }).getByRole("button", { name: /^entry 2/ }).click();
  await exists(page, "yes");
  await page.keyboard.press("2");
  await exists(page, "no");
  await dialog.getByRole("button", { name: "Try it with 5 servers" }).click();
  await exists(page, "yes");
  await dialog.getByRole("button", { name: "S3: down" }).click();
  await dialog.getByRole("button", { name: "S3: leader" }).click();

  await page.reload();
  await open();
  assert.equal(await field.inputValue(), "S1: 1 2\nS2: 1 3\nS3: 1 4 (leader) (down)\nS4: empty\nS5: empty\n");
  await dialog.getByRole("button", { name: "Play from here" }).click();
  await viewIs(page, "play");
  await becomes(page, "node-2", { role: "down" });
  await page.locator('[data-log="node-2:2"][data-term="4"]').waitFor();

  await open();
  await dialog.waitFor();
  await page.evaluate(() => (location.hash = "#lesson=1"));
  await viewIs(page, "learn");
  await dialog.waitFor({ state: "hidden" });
});

pageTest("Skipped parts are shown as text, and the other reading is one click away", { fragment: "#logs=1" }, async ({ page }) => {
  const [dialog, field] = [dialogOf(page), fieldOf(page)];
  await field.fill("S1: (1,2) (2,3) // the <b>longest</b>\nS2: (1,2)");
  await dialog.getByText("“the <b>longest</b>” (line 1)").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await dialog.getByRole("button", { name: "Read as (term, index)" }).click();
  await dialog.getByText("Pairs are read as").waitFor({ state: "hidden" });
  assert.equal(await field.inputValue(), "S1: 1 2\nS2: 1\n");
});

pageTest("Undo never takes typed text away", { fragment: "#logs=1" }, async ({ page }) => {
  const undo = dialogOf(page).getByRole("button", { name: "Undo" });
  await dialogOf(page).locator(".typed-examples button").first().click();
  await fieldOf(page).fill("S1: 1 2");
  await dialogOf(page).getByRole("button", { name: "S1: down" }).click();
  await undo.click();
  await undo.click({ force: true });
  assert.equal(await fieldOf(page).inputValue(), "S1: 1 2");
});
