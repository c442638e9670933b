// The action that follows another one does what the person means: after Undo, with a menu open, or from another place.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { pageIs } from "./lesson-actions.mjs";
import { becomes, cutIs, menu, pause, paused, playing, pointOnLane, switchView, tapInSight, viewIs } from "./page-actions.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 }, firstVisit: true };
const PHONE = { viewport: { width: 360, height: 560 }, hasTouch: true, firstVisit: true };
/** Paused before the first message, which could lie over a link. */
const IN_PLAY = { fragment: "#s=default&t=1000&view=play" };

const button = (page, name) => page.getByRole("button", { name, exact: true });
const isPlaying = async (page) => (await page.locator("[data-clock]").getAttribute("data-playing")) === "true";

pageTest("In Play, an action resumes the run that Undo has paused, but not one that the visitor has", LAPTOP, async ({ page }) => {
  await button(page, "Crash node-2").click();
  await button(page, "Undo").click();
  await paused(page);
  await button(page, "Split the network").click();
  await playing(page);

  await pause(page);
  await button(page, "Undo").click();
  await button(page, "Crash node-2").click();
  await becomes(page, "node-2", { role: "down" });
  assert.equal(await isPlaying(page), false);
});

pageTest("A tap that closes a menu cuts no link and crashes no server, and the next one does", { ...PHONE, ...IN_PLAY }, async ({ page }) => {
  const tapLink = async () => {
    const { x, y } = await pointOnLane(page, "node-2", "node-3");
    assert.ok(await page.evaluate(({ x, y }) => document.elementFromPoint(x, y).closest(".stage-svg") !== null, { x, y }), "the link is covered");
    await page.touchscreen.tap(x, y);
  };
  const tapPower = () => tapInSight(button(page, "Crash node-4"));
  const menus = [
    // Beside the strip, a power button acts as always.
    [page.locator('[data-node="node-0"] .node-body'), menu(page, "node-0"), [tapLink]],
    [button(page, "More controls"), page.getByRole("slider", { name: "Speed" }), [tapLink, tapPower]],
  ];
  for (const [opener, content, taps] of menus) {
    for (const tap of taps) {
      const { x, y, width, height } = await opener.boundingBox();
      await page.touchscreen.tap(x + width / 2, y + height / 2);
      await content.waitFor();
      await tap();
      await content.waitFor({ state: "hidden" });
      assert.equal(await page.locator('[data-cut="true"], [data-role="down"]').count(), 0, `${opener}`);
    }
  }
  await tapLink();
  await cutIs(page, "node-2", "node-3", true);
  await tapPower();
  await becomes(page, "node-4", { role: "down" });
});

pageTest("A click that closes a menu cuts no link, but another server opens its own", { ...LAPTOP, ...IN_PLAY }, async ({ page }) => {
  for (const name of ["node-1", "node-0"]) {
    await page.locator(`[data-node="${name}"]`).click();
    await menu(page, name).waitFor();
  }
  const { x, y } = await pointOnLane(page, "node-2", "node-3");
  await page.mouse.move(x, y);
  assert.equal(await page.locator(".lit").count(), 0);
  await page.mouse.click(x, y);
  await menu(page, "node-0").waitFor({ state: "detached" });
  await button(page, "Guarantees kept").click();
  await page.mouse.click(x, y);
  await page.locator("#checks-list").waitFor({ state: "hidden" });
  assert.equal(await page.locator('[data-cut="true"]').count(), 0);
  await page.mouse.click(x, y);
  await cutIs(page, "node-2", "node-3", true);
});

pageTest("Teach by hand returns to typed logs, and Start over takes their moves away", { ...LAPTOP, fragment: "#logs=1,2/1/1" }, async ({ page }) => {
  await button(page, "Play from here").click();
  await button(page, "Crash S2").click();
  await button(page, "Back to the first example").click();
  await page.reload();
  await button(page, "Teach by hand").click();
  await becomes(page, "node-1", { role: "down" });
  await button(page, "Start over").click();
  await becomes(page, "node-1", { role: "follower" });
  await becomes(page, "node-0", { "last-index": 2 });
  await button(page, "Undo").click();
  await becomes(page, "node-1", { role: "down" });
});

pageTest("On a phone, Start over empties the lecture of a link, and Undo brings its moves back", { ...PHONE, fragment: "#s=paper_figure8_d" }, async ({ page }) => {
  const moves = page.locator(".moves li");
  const count = await moves.count();
  assert.ok(count > 1);
  await tapInSight(button(page, "More controls"));
  await tapInSight(button(page, "Start over"));
  assert.equal(await moves.count(), 1);
  await tapInSight(button(page, "Undo"));
  assert.equal(await moves.count(), count);
});

pageTest("From a lesson, Laboratory returns to its copy, and Play leads to its own run", { ...LAPTOP, fragment: "#lesson=2.1" }, async ({ page }) => {
  await switchView(page, "Laboratory");
  await button(page, "Crash node-1").click();
  await switchView(page, "Learn");
  await page.locator('[data-node="node-1"]:not([data-role="down"])').waitFor();
  await switchView(page, "Laboratory");
  await becomes(page, "node-1", { role: "down" });
  await switchView(page, "Play");
  await page.getByRole("heading", { name: "Raft keeps five servers in agreement." }).waitFor();

  await button(page, "Learn how it works").click();
  await pageIs(page, "card");
  await switchView(page, "Play");
  await page.getByRole("heading", { name: "Raft keeps five servers in agreement." }).waitFor();
});

pageTest("Show the moves keeps the run by hand", { ...LAPTOP, fragment: "#s=paper_figure8_d&view=laboratory" }, async ({ page }) => {
  await button(page, "Show the moves").click();
  await viewIs(page, "play");
  assert.ok((await page.locator(".moves li").count()) > 1);
});

pageTest("After a wrong link, the next one survives a reload without a warning", { ...LAPTOP, fragment: "#lesson=99" }, async ({ page, openPage }) => {
  await page.getByText("The link cannot be opened").first().waitFor();
  await openPage("#view=learn");
  await viewIs(page, "learn");
  await page.reload();
  await viewIs(page, "learn");
  assert.equal(await page.locator(".notice").count(), 0);
});

pageTest("A selection that ends beside a dialog leaves it open, and a click there closes it", { ...LAPTOP, ...IN_PLAY }, async ({ page }) => {
  await button(page, "Help").click();
  const dialog = page.locator("dialog[open]");
  const { x, y, height } = await dialog.getByRole("heading").first().boundingBox();
  await page.mouse.move(x + 20, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(2, y + height / 2);
  await page.mouse.up();
  assert.notEqual(await page.evaluate(() => `${getSelection()}`), "");
  assert.equal(await dialog.count(), 1);
  await page.mouse.click(2, y);
  await dialog.waitFor({ state: "detached" });
});

pageTest("Typed logs with a row that has no known name get a question instead of answers", { ...LAPTOP, fragment: "#logs=1/1/1" }, async ({ page }) => {
  const dialog = page.getByRole("dialog", { name: "Type logs" });
  await dialog.getByRole("textbox", { name: /^Write a line/ }).fill("New leader: 1 1 2\nFollower 1: 1 1\nFollower 2: 1 1 1");
  await dialog.getByText("it is not clear whose log this is").first().waitFor();
  assert.equal(await dialog.getByText("Entries 1 to 3 are safe").count(), 0);
});
