// A rule of Raft is left out: the page explains what goes wrong, keeps the rule beside it, and finds another run.

import assert from "node:assert/strict";

import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { choose, tapInSight } from "./page-actions.mjs";

pageTest("A student breaks a rule, and sees why it is there", async ({ page, openPage }) => {
  await page.getByRole("button", { name: "Break it …" }).click();
  const dialog = page.getByRole("dialog", { name: "Break it" });
  await dialog.getByRole("button", { name: /vote for two candidates/ }).waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await dialog.getByRole("button", { name: /vote for two candidates/ }).click();

  const card = page.locator(".case, .foot");
  const press = (name) => card.getByRole("button", { name, exact: true }).click();
  const isBroken = (is) => (document.querySelector("[data-checks]").dataset.violations !== "0") === is;
  await eventually(page, "three steps", () => document.querySelectorAll(".case-cards li").length === 3);
  await eventually(page, "the short link", () => location.hash === "#break=one-vote-per-term");
  await eventually(page, "no guarantee is broken yet", isBroken, false);
  assert.deepEqual(await accessibilityFindings(page), []);
  await press("See it break");
  await eventually(page, "the next event breaks it", isBroken, true);

  await press("Keep the rule");
  const comparison = page.locator("[data-compare]");
  await comparison.getByText("With the rule", { exact: true }).waitFor();
  await comparison.getByText("Without the rule", { exact: true }).waitFor();
  await comparison.locator(".compare-role[data-differs]", { hasText: "voted for" }).first().waitFor();
  await comparison.getByRole("button", { name: "Close" }).click();

  await press("Find another");
  await eventually(page, "the worker finds one", () => location.hash.startsWith("#break=1."));
  const hash = await page.evaluate(() => location.hash);
  await openPage(hash);
  await card.getByRole("button", { name: "See it break" }).waitFor();
});

pageTest("Without the rule of Figure 8, the run goes on until somebody is harmed", { fragment: "#break=commit-only-current-term" }, async ({ page }) => {
  const card = page.locator(".case, .foot");
  for (const name of ["See it break", "Show a run with harm", "See it break"]) {
    await card.getByRole("button", { name, exact: true }).click();
  }
  await card.getByText(/This breaks the guarantee “state machine safety”/i).waitFor();
  await eventually(page, "the last card is in sight", () => {
    const card = document.querySelector(".case-cards > li:last-child");
    const { x, width, top, bottom } = card.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => card.contains(document.elementFromPoint(x + width / 2, y)));
  });
});

pageTest("A changed run has no explanation, and a button leads back to the original", { fragment: "#break=log-up-to-date" }, async ({ page }) => {
  const card = page.locator(".case, .foot");
  await page.locator(".case-cards button").first().click();
  await choose(page, "node-1", "Crash");
  await card.getByText("You have changed this run").waitFor();
  assert.equal(await page.locator(".case-cards li").count(), 0);
  await card.getByRole("button", { name: "Back to the original run" }).click();
  await page.locator(".case-cards button").first().click();
  await card.getByRole("button", { name: "See it break" }).click();
  await eventually(page, "a guarantee is broken", () => document.querySelector("[data-checks]").dataset.violations !== "0");
});

pageTest("A laptop shows the whole card beside the logs, and the menu names the run in words", { viewport: { width: 1366, height: 650 }, fragment: "#break=log-up-to-date&view=laboratory" }, async ({ page }) => {
  await eventually(page, "three steps", () => document.querySelectorAll(".case-cards li").length === 3);
  const [last, logs, bar] = await Promise.all([".case-cards > li:last-child", ".logs", ".foot"].map((part) => page.locator(part).boundingBox()));
  assert.ok(logs.y >= 0 && last.x >= logs.x + logs.width && last.y + last.height <= bar.y, JSON.stringify({ last, logs, bar }));
  assert.match(await page.locator("select.scenario option:checked").textContent(), /^May a server that lacks a committed entry/);
});

pageTest("The worker finds a run that lacks two rules", { fragment: "#break=one-vote-per-term,commit-majority" }, async ({ page }) => {
  await page.locator(".case, .foot").getByRole("button", { name: "See it break" }).click();
  await eventually(page, "a guarantee is broken", () => document.querySelector("[data-checks]").dataset.violations !== "0");
});

pageTest("A rule that only keeps the cluster moving says so, and shows what its absence costs", { fragment: "#break=pre-vote-sets-no-timer" }, async ({ page }) => {
  const card = page.locator(".case, .foot");
  await card.getByText("Nobody gets a wrong answer").waitFor();
  await card.getByText("but nobody leads").waitFor();
  assert.equal(await card.getByRole("button", { name: "Find another" }).count(), 0);
  await card.getByRole("button", { name: "All rules" }).click();
  const boxes = (rule) => page.locator("li", { has: page.locator(`[data-rule="${rule}"]`) }).getByRole("checkbox");
  await boxes("one-vote-per-term").waitFor();
  assert.equal(await boxes("higher-term-adopted").count(), 0);
  await page.keyboard.press("Escape");
  await card.getByRole("button", { name: "Keep the rule" }).click();
  await page.locator("[data-compare] .compare-role[data-differs=true]").first().waitFor();
});

pageTest("A comparison in Play does not offer to start over", { fragment: "#break=one-vote-per-term&view=play" }, async ({ page }) => {
  await page.getByRole("button", { name: "Keep the rule" }).click();
  const comparison = page.getByRole("dialog", { name: "Two branches" });
  await comparison.waitFor();
  assert.equal(await comparison.getByRole("button", { name: "Start over" }).count(), 0);
});

const SMALL_PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true, isMobile: true };

/** Whether an element lies between the top of the window and the bar. */
async function isAboveBar(locator) {
  const [box, bar] = await Promise.all([locator.boundingBox(), locator.page().locator(".foot").boundingBox()]);
  return box.y >= 0 && box.y + box.height <= bar.y;
}

// These have the longest step, the longest verdict, and two steps at one moment.
for (const rule of ["stale-pre-vote-answered", "snapshot-drops-conflict", "conflict-removed"]) {
  pageTest(`A phone shows each step of ${rule} below its picture`, { ...SMALL_PHONE, fragment: `#break=${rule}` }, async ({ page }) => {
    const card = page.locator(".case");
    const shown = card.getByRole("listitem");
    const isOff = card.getByText("In this run, the rule is off.");
    await isOff.waitFor();
    assert.ok(await isAboveBar(isOff));
    assert.equal(await shown.count(), 0);
    const steps = await card.locator("li").allTextContents();
    assert.ok(steps.length >= 3);
    const stepIs = async (number) => {
      await card.getByText(`${number} of ${steps.length}`, { exact: true }).waitFor();
      assert.equal(await shown.textContent(), steps[number - 1]);
      assert.ok((await isAboveBar(shown)) && (await isAboveBar(page.locator(".ring"))), steps[number - 1]);
    };
    for (let number = 1; number <= steps.length; number++) {
      await tapInSight(card.getByRole("button", { name: "Next", exact: true }));
      await stepIs(number);
    }
    assert.equal(await page.getByText("did not come true").count(), 0);
    assert.deepEqual(await accessibilityFindings(page), []);
    await tapInSight(card.getByRole("button", { name: "Back", exact: true }));
    await stepIs(steps.length - 1);
  });
}

pageTest("A stale read is the red headline, and Keep the rule tells both results", { fragment: "#break=read-needs-later-round" }, async ({ page }) => {
  await page.getByRole("button", { name: "See it break" }).click();
  await page.locator(".stage-note [data-wrong]", { hasText: "Oslo: out of date" }).waitFor();
  await page.getByRole("button", { name: "Keep the rule" }).click();
  await page.getByText("In the end, c3 reads “Oslo” without the rule, and “Rome” with it.").waitFor();
});

pageTest("The headline does not blame the server that skipped a repeated request", { fragment: "#break=snapshot-carries-sessions" }, async ({ page }) => {
  await page.getByRole("button", { name: "See it break" }).click();
  await page.locator(".stage-note").getByText("node-0 and node-1 did not do the same at index 3.").waitFor();
});

pageTest("Beside a translated card, the logs are translated too", { fragment: "#break=conflict-removed&lang=zh-Hans" }, async ({ page }) => {
  await page.locator(".logs").getByText("日志", { exact: true }).waitFor();
  assert.equal(await page.locator('.logs[lang="en"]').count(), 0);
});
