// The odds: a worker simulates a thousand futures of one moment, and the page can open one of them.

import assert from "node:assert/strict";

import { AFTER_ELECTION, FAST, choose, leader } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

/** Crashes the leader, and opens the odds. Returns their dialog. */
async function ask(page) {
  const { name } = await leader(page);
  await choose(page, name, "Crash");
  await page.getByRole("button", { name: "What if …" }).click();
  await page.getByRole("button", { name: "Odds: a thousand futures from here" }).click();
  return page.getByRole("dialog", { name: "Odds" });
}

/** Waits until all futures are simulated. On a busy machine that takes long, so the time limit is for each hundred. */
async function allFutures(page) {
  for (let count = 100; count <= 1000; count += 100) {
    await eventually(page, `${count} futures`, (count) => Number(document.querySelector("[data-odds]").dataset.count) >= count, count);
  }
  assert.equal(await page.locator("[data-odds]").getAttribute("data-count"), "1000");
}

pageTest("After a crash, the odds say how soon a leader is elected, and a future can be opened as a branch", { ...AFTER_ELECTION, ...FAST }, async ({ page }) => {
  const dialog = await ask(page);
  await allFutures(page);
  const leaders = dialog.locator('[data-chart="leader"]');
  await leaders.getByText(/^In half of the futures, a leader is at work within \d.* ms\. In nine of ten, /).waitFor();
  assert.ok((await leaders.locator("rect").count()) > 1, "futures differ");
  assert.deepEqual(await accessibilityFindings(page), []);

  const slowest = leaders.getByRole("button", { name: /^most: / });
  const [, amount, unit] = (await slowest.textContent()).match(/([\d.]+) (ms|s)$/);
  const after = Number(amount) * (unit === "s" ? 1_000_000 : 1_000);
  await slowest.click();
  await dialog.waitFor({ state: "hidden" });
  await page.locator("[data-branch]").waitFor();
  const began = Number(await page.locator("[data-branch]").getAttribute("data-from-us"));
  // The branch starts to play at once.
  const elected = await eventually(page, "the next leader", () => {
    return document.querySelector('[data-node][data-role="leader"]') && document.querySelector("[data-clock]").dataset.timeUs;
  });
  const took = (await elected.jsonValue()) - began;
  assert.ok(took > after * 0.9, `${took} µs, and ${after} were predicted`);
});

pageTest("The odds can be stopped, and computed again", AFTER_ELECTION, async ({ page }) => {
  const dialog = await ask(page);
  await eventually(page, "some futures", () => Number(document.querySelector("[data-odds]").dataset.count) > 0);
  // The worker may finish before the click. Then the button is "Look again".
  await dialog.getByRole("button", { name: /^(Stop|Look again)$/ }).click();
  await dialog.getByRole("button", { name: /^(Stop|Look again)$/ }).waitFor();
  await page.keyboard.press("Escape");
  await dialog.waitFor({ state: "hidden" });
  await page.keyboard.press("y");
  await dialog.waitFor();
  await allFutures(page);
});

pageTest("If the worker's script has not arrived, the odds say so, and the page goes on", { ...AFTER_ELECTION, open: false, allow: [/worker|ERR_FAILED/] }, async ({ page, openPage }) => {
  await page.route("**/worker*.js", (route) => route.abort());
  await openPage();
  const dialog = await ask(page);
  await dialog.getByText("the browser does not start a worker").first().waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Undo" }).click();
  await leader(page);
});
