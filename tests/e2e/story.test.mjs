// The story of a run, in the laboratory's third column.

import assert from "node:assert/strict";

import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { choose, frame, goTo, isInSight, select, time } from "./page-actions.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const AFTER_A_SECOND = { fragment: "#s=default&t=1000000" };

const lines = (page) => page.locator(".story li");
const line = (page, words) => lines(page).filter({ hasText: words });
const openTab = (page) => page.getByRole("tab", { selected: true });

/** Chooses an item in the menu of a server, and returns to the story. */
async function act(page, server, item) {
  await choose(page, server, item);
  await page.keyboard.press("Escape");
}

/** Waits until the list has had time to follow the present moment. */
async function settled(page) {
  await frame(page);
  await frame(page);
}

pageTest("After a crash and a split, the story says who led when and why the last leader stepped down", { ...LAPTOP, ...AFTER_A_SECOND }, async ({ page }) => {
  await act(page, "node-3", "Crash");
  await goTo(page, 1_600);
  await act(page, "node-3", "Restart");
  await goTo(page, 2_000);
  await page.getByRole("button", { name: /^Split/ }).click();
  await goTo(page, 2_900);
  await line(page, "wins term 3").waitFor();
  assert.equal(await lines(page).count(), 7);
  for (const each of await lines(page).all()) assert.ok(await isInSight(each));
  assert.match(await line(page, "steps down").textContent(), /node-4 steps down\.\s*It no longer hears from a majority\./);

  // A click goes back. The later lines stay where they are, and lead forward again.
  const last = await lines(page).last().boundingBox();
  await line(page, "crashes").getByRole("button").click();
  await eventually(page, "five lines are still to come", () => document.querySelectorAll('.story [data-past="false"]').length === 5);
  assert.equal(Math.round((await time(page)) / 1_000), 1_000);
  assert.equal((await lines(page).last().boundingBox()).y, last.y);
  assert.match(await page.locator(":focus").textContent(), /crashes/);
  assert.deepEqual(await accessibilityFindings(page), []);
  await lines(page).last().getByRole("button").click();
  await page.locator('[data-role="leader"][data-term="3"]').waitFor();
});

pageTest("A selection opens the inspector, and Escape returns to the story", { ...LAPTOP, ...AFTER_A_SECOND }, async ({ page }) => {
  assert.equal(await openTab(page).textContent(), "Events");
  await select(page, "node-1");
  await page.locator(".inspector").waitFor();
  await page.keyboard.press("Escape");
  await lines(page).first().waitFor();

  // The same server opens it again, and a reload does not.
  await select(page, "node-1");
  await page.getByRole("tab", { name: "Events" }).click();
  await select(page, "node-1");
  await page.locator(".inspector").waitFor();
  await page.reload();
  await lines(page).first().waitFor();

  await page.getByRole("tab", { name: "Dashboard" }).click();
  await select(page, "node-2");
  assert.equal(await openTab(page).textContent(), "Dashboard", "a panel that somebody watches stays");
});

pageTest("The story follows the present, but not while somebody reads an earlier line", { ...LAPTOP, fragment: "#s=commit_figure8_old_term_not_counted&t=1000" }, async ({ page }) => {
  const present = page.locator('.story [data-past="true"]').last();
  await goTo(page, 100);
  await line(page, "wins term 4").waitFor();
  await settled(page);
  assert.ok(await isInSight(present));
  assert.ok((await page.locator(".story").evaluate((story) => story.scrollTop)) > 0, "not all lines fit");

  await page.locator(".story").hover();
  await page.mouse.wheel(0, -2_000);
  await eventually(page, "the reader is at the top", () => document.querySelector(".story").scrollTop === 0);
  await settled(page);
  await page.mouse.move(0, 0);
  await goTo(page, 400);
  await line(page, "wins term 5").waitFor();
  await settled(page);
  assert.equal(await page.locator(".story").evaluate((story) => story.scrollTop), 0);
});

pageTest("The description heads the story, and a coming key moment leads there", { ...LAPTOP, fragment: "#s=commit_figure8_old_term_not_counted&t=1000" }, async ({ page }) => {
  const description = page.locator(".hint:visible");
  assert.equal(await description.count(), 1);
  assert.ok((await description.boundingBox()).x >= (await page.locator(".story").boundingBox()).x);
  const moment = page.locator(".story .key-moment").nth(2);
  assert.equal(await moment.getAttribute("data-past"), "false");
  await moment.getByRole("button").click();
  await eventually(page, "three key moments are past", () => document.querySelectorAll('.key-moment[data-past="true"]').length === 3);
  await settled(page);
  assert.ok(await isInSight(moment));
});

pageTest("On a phone, the description stays with the logs", { viewport: { width: 360, height: 640 }, fragment: "#s=commit_figure8_old_term_not_counted&t=1000" }, async ({ page }) => {
  const description = await page.locator(".hint:visible").boundingBox();
  assert.ok(description.y < (await page.getByRole("tablist").boundingBox()).y);
});
