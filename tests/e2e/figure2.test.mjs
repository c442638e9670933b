// Figure 2 in the tab Events: the ways to it, its marks, and a click on a rule.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { AFTER_COMMIT, frame, isInSight, time } from "./page-actions.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true };
const LARGE = { viewport: { width: 1920, height: 1080 } };

const button = (page, name) => page.getByRole("button", { name, exact: true });
const rule = (page, name) => page.locator(".figures").getByRole("group").getByRole("button", { name });
const figure4 = (page) => page.getByRole("img", { name: /^Figure 4\. A server starts as a follower/ });

/** Waits until all of this element is inside the window and the panel. */
async function comesIntoSight(page, locator) {
  await locator.waitFor();
  const isWhole = (element) => {
    const { top, bottom } = element.getBoundingClientRect();
    const isPinned = getComputedStyle(element).position === "fixed";
    const panel = (isPinned ? undefined : element.closest(".figures")?.getBoundingClientRect()) ?? { top, bottom };
    return top >= Math.max(0, panel.top) - 1 && bottom <= Math.min(innerHeight, panel.bottom) + 1;
  };
  await eventually(page, `${locator} is in sight`, isWhole, await locator.elementHandle());
}

for (const [device, options] of Object.entries({ laptop: LAPTOP, phone: PHONE })) {
  pageTest(`Three clicks from the first screen show when a follower deletes entries: ${device}`, { ...options, firstVisit: true }, async ({ page }) => {
    await page.getByRole("banner").getByText("Learn", { exact: true }).click();
    assert.ok(await isInSight(button(page, "Figure 2")));
    await button(page, "Figure 2").click();
    await comesIntoSight(page, figure4(page));
    assert.equal(await rule(page, /./).count(), 21);
    for (const each of await rule(page, /./).all()) assert.ok(await isInSight(each), `${each}`);

    // A phone scrolls up to the stage, so this is the place on the page.
    const placeOf = async (rule) => {
      const box = await rule.boundingBox();
      return device === "phone" ? { ...box, y: box.y + (await page.evaluate(() => scrollY)) } : box;
    };
    const before = await placeOf(rule(page, "Delete a conflict"));
    await rule(page, "Delete a conflict").click();
    await comesIntoSight(page, page.locator(".figure-words", { hasText: /Delete your log from its first conflict.*node-0 removes entry 3/ }));
    assert.equal(await time(page), 457_000);
    assert.deepEqual(await placeOf(button(page, "3. Delete a conflict, last applied by node-0")), before, "no rule moves");
    assert.deepEqual(await accessibilityFindings(page), []);

    await page.locator(".figure-words").getByRole("button", { name: "Close" }).click();
    await comesIntoSight(page, figure4(page));
    await page.getByRole("img", { name: "Follower: node-0 and node-2" }).waitFor();
    await page.getByRole("img", { name: "Leader: node-1" }).waitFor();
  });
}

pageTest("On a large screen, the wording leaves Figure 4 in its place", { ...LARGE, colorScheme: "dark", fragment: "#s=paper_figure2" }, async ({ page }) => {
  await comesIntoSight(page, figure4(page));
  const before = await figure4(page).boundingBox();
  for (const [name, words] of [["Commit by majority", "your own copy counts too"], ["How this Raft differs", "Pipelining raises"]]) {
    await page.getByRole("button", { name }).click();
    await comesIntoSight(page, page.locator(".figure-words", { hasText: words }));
    assert.deepEqual(await figure4(page).boundingBox(), before);
  }
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.keyboard.press("Escape");
  await page.locator(".figure-words").waitFor({ state: "detached" });
});

pageTest("A rule that does not happen in this run leads to the example, and N steps through it", { ...LAPTOP, ...AFTER_COMMIT }, async ({ page }) => {
  await button(page, "Figure 2").click();
  await button(page, "Send heartbeats, last applied by node-3").waitFor();
  await rule(page, "Lower nextIndex").click();
  await page.locator(".figure-words").getByText("No server applies this rule within 20 seconds of this moment.").waitFor();
  await button(page, "Show an example").click();
  await button(page, "Lower nextIndex, last applied by node-1").waitFor();
  assert.equal(await time(page), 367_000);

  await rule(page, "Win with a majority").click();
  await button(page, "Win with a majority, last applied by node-1").waitFor();
  await page.keyboard.press("Shift+N");
  await button(page, "Win with a majority, last applied by node-0").waitFor();
  assert.equal(await time(page), 32_000);
  await button(page, "Story").click();
  await page.locator(".story").waitFor();
});

pageTest("A rule that the run leaves out is struck out", { ...LAPTOP, fragment: "#s=without_commit_only_current_term&t=1000" }, async ({ page }) => {
  await button(page, "Figure 2").click();
  const commit = button(page, "Commit by majority, left out of this run");
  await commit.click();
  await page.locator(".figure-words").getByText("This run leaves out this rule, or a part of it.").waitFor();
  assert.equal(await commit.evaluate((element) => getComputedStyle(element).textDecorationLine), "line-through");
});

pageTest("A recording of real nodes has marks too", { ...LAPTOP, ...AFTER_COMMIT }, async ({ page }) => {
  const text = await readFile(new URL("../data/recorded.jsonl", import.meta.url), "utf8");
  await page.evaluate((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], "recorded.jsonl"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, text);
  await page.locator('[data-source="recording"]').waitFor();
  await frame(page);
  await button(page, "Figure 2").click();
  await rule(page, "Commit by majority").click();
  await button(page, "Raise matchIndex, last applied by node-2").waitFor();
  await button(page, "Commit by majority, last applied by node-2").waitFor();
});
