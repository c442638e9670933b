// The three views of a run: Play, Learn and the laboratory. The session's own tests say which link opens which view.

import assert from "node:assert/strict";

import {
  assertSafe,
  becomes,
  choose,
  cutIs,
  frame,
  holds,
  isInSight,
  leader,
  pause,
  paused,
  play,
  send,
  speed,
  switchView,
  time,
  viewIs,
} from "./page-actions.mjs";
import { accessibilityFindings, pageTest } from "./harness.mjs";
import { pageIs, press } from "./lesson-actions.mjs";

const FIRST_VISIT = { firstVisit: true, viewport: { width: 1366, height: 650 } };

pageTest("A first visitor gets Play, with one main button, and scripts find their names there", FIRST_VISIT, async ({ page }) => {
  await viewIs(page, "play");
  await speed(page, 65);
  await leader(page);
  await page.getByRole("button", { name: "Switch it off" }).waitFor();
  assert.deepEqual(await page.locator("button.primary:visible").allInnerTexts(), ["Switch it off"]);
  await page.getByText("the consensus algorithm inside etcd").waitFor();
  await send(page, "Set", { key: "pet", value: "cat" });
  await holds(page, "pet", "cat");
  await pause(page);
  await page.getByLabel("Operation").selectOption({ index: 3 });
  await page.getByLabel("Expected").waitFor();
  // One line names the paper's words, after the plain ones, and one heading the state machine.
  const paperWords = await page.locator(".paper-words").innerText();
  assert.match(paperWords, /^Vote requests.*RequestVote.*copies.*AppendEntries/);
  const others = (await page.locator(".page").innerText()).replace(paperWords, "").replace("State machine", "");
  assert.doesNotMatch(others, /seed|pre-?vote|quorum|index|RequestVote|AppendEntries|state machine/i);
  assert.ok(await isInSight(page.getByRole("button", { name: "Learn how it works" })));
  assert.equal(await page.locator('[data-source="simulation"], [data-timeline], [data-log="node-0:1"]').count(), 3);
  await assertSafe(page);
  assert.deepEqual(await accessibilityFindings(page), []);
});

pageTest("Links, messages, menus, marks and branches have their names and attributes in Play", FIRST_VISIT, async ({ page }) => {
  const attached = (selector) => page.locator(selector).first().waitFor({ state: "attached" });
  await attached('[data-message][data-kind="append-entries"][data-from^="node-"][data-to^="node-"][data-motion="flying"]');
  await speed(page, 55);
  await holds(page, "city", "Lima");
  await pause(page);
  await attached('[data-client="app"]');
  const first = await leader(page);
  const [one, other, third] = ["node-0", "node-1", "node-2", "node-3"].filter((name) => name !== first.name);
  await page.getByRole("button", { name: `${first.name}, leader, term ${first.term}`, exact: true }).waitFor();

  await choose(page, one, "Take snapshot");
  await page.getByText(/^snapshot 1–/).waitFor();
  for (const [action, role] of [["Pause", "paused"], ["Resume", "follower"], ["Crash", "down"], ["Wipe disk", "down"]]) {
    await choose(page, other, action);
    await becomes(page, other, { role });
  }
  await choose(page, other, "Restart");
  await becomes(page, other, { role: "follower", "last-index": 0 });
  await choose(page, one, "Transfer leadership");
  await play(page);
  await becomes(page, one, { role: "leader" });
  await pause(page);
  await page.locator(`[data-link="${one}:${third}"]`).dispatchEvent("click");
  await cutIs(page, third, one, true);
  await choose(page, third, "Time out");
  await becomes(page, third, { role: "candidate" });
  for (const mark of ["election", "pause", "crash", "wipe", "restart", "cut"]) await attached(`[data-timeline] [data-mark="${mark}"]`);

  await page.getByRole("slider", { name: "Moment" }).press("Home");
  await becomes(page, third, { term: 0 });
  await page.getByRole("button", { name: `Crash ${one}` }).click();
  await becomes(page, one, { role: "down" });
  await page.locator("[data-branch][data-from-us][data-to-us]").click();
  await page.locator(`[data-node="${one}"]:not([data-role="down"])`).waitFor();
});

pageTest("The views show the same moment; a reload keeps the view, and a link does not change the remembered one", FIRST_VISIT, async (given) => {
  const { page, openPage, url } = given;
  await pause(page);
  await choose(page, "node-2", "Crash");
  const at = await time(page);
  const field = (name) => page.getByLabel(name, { exact: true });
  await field("Operation").selectOption("cas");
  await field("Expected").fill("Bergen");
  for (const view of ["Laboratory", "Play", "Laboratory"]) await switchView(page, view);
  assert.deepEqual([await field("Operation").inputValue(), await field("Expected").inputValue()], ["cas", "Bergen"]);
  assert.equal(await page.getByRole("combobox", { name: "Scenario" }).count(), 1, "a menu that was removed stays removed");
  await page.goBack();
  await viewIs(page, "play");
  await switchView(page, "Learn");
  await becomes(page, "node-2", { role: "down" });
  assert.equal(await time(page), at);

  await openPage("#s=log_matching");
  await viewIs(page, "laboratory");
  await page.reload();
  await viewIs(page, "laboratory");
  await page.goBack();
  await viewIs(page, "learn");
  await becomes(page, "node-2", { role: "down" });
  await page.goto(`${url}index.html`);
  await viewIs(page, "learn");
});

pageTest("The laboratory's link shows the run of Play, unless it names a run or a moment", { open: false, reducedMotion: "reduce" }, async ({ page, openPage }) => {
  const scenario = () => page.getByRole("combobox", { name: "Scenario" }).evaluate((menu) => menu.selectedOptions[0].textContent);
  const open = async (link) => {
    await page.goto("about:blank");
    await openPage(link);
    await viewIs(page, "laboratory");
  };
  await open("#view=laboratory");
  assert.match(await scenario(), /^Five servers keep the same data/);
  await choose(page, "node-2", "Crash");
  await open("#view=laboratory");
  await becomes(page, "node-2", { role: "down" });
  for (const link of ["#s=default&view=laboratory", "#t=1000&view=laboratory", "#embed=stage,top&view=laboratory"]) {
    await open(link);
    await becomes(page, "node-2", { role: "follower" });
    assert.doesNotMatch(await scenario(), /keep the same data/, link);
  }
});

pageTest("Back and Forward between two views keep the work of both, also after a reload", FIRST_VISIT, async ({ page }) => {
  await pause(page);
  await switchView(page, "Laboratory");
  await choose(page, "node-2", "Crash");
  await choose(page, "node-3", "Crash");
  await page.goBack();
  await viewIs(page, "play");
  await choose(page, "node-4", "Crash");
  await page.reload();
  await becomes(page, "node-4", { role: "down" });
  await viewIs(page, "play");
  await page.goForward();
  await viewIs(page, "laboratory");
  await page.goBack();
  await viewIs(page, "play");
  await switchView(page, "Laboratory");
  for (const node of ["node-2", "node-3", "node-4"]) await becomes(page, node, { role: "down" });
});

pageTest("The history never shows an old copy of a run that a link or Undo has kept", FIRST_VISIT, async ({ page }) => {
  await pause(page);
  await page.evaluate(() => (location.hash = "#view=laboratory"));
  await viewIs(page, "laboratory");
  await choose(page, "node-2", "Crash");
  await page.goBack();
  await viewIs(page, "play");
  await becomes(page, "node-2", { role: "down" });
  await page.getByRole("button", { name: "Start over" }).click();
  await page.getByRole("button", { name: "Undo" }).click();
  await choose(page, "node-3", "Crash");
  await page.goForward();
  await viewIs(page, "laboratory");
  for (const node of ["node-2", "node-3"]) await becomes(page, node, { role: "down" });
});

pageTest("A task goes on after Back and a reload", FIRST_VISIT, async ({ page }) => {
  const learnHow = page.getByRole("button", { name: "Learn how" });
  await learnHow.click();
  await press(page, "Task");
  await choose(page, "node-1", "Crash");
  await becomes(page, "node-1", { role: "down" });
  await page.goBack();
  await viewIs(page, "play");
  await page.reload();
  await learnHow.click();
  await pageIs(page, "task");
  await becomes(page, "node-1", { role: "down" });
});

pageTest("A task goes on when another page links to it again, and after Back to the earlier visit", { fragment: "#lesson=2.5" }, async ({ page, openPage }) => {
  await choose(page, "node-1", "Crash");
  await becomes(page, "node-1", { role: "down" });
  await page.goto("about:blank");
  await openPage("#lesson=2.5");
  await becomes(page, "node-1", { role: "down" });
  await choose(page, "node-4", "Crash");
  await becomes(page, "node-4", { role: "down" });
  await page.goBack();
  await page.goBack();
  await pageIs(page, "task");
  await becomes(page, "node-4", { role: "down" });
});

pageTest("Forward returns to the laboratory's changes of a question's run", { fragment: "#lesson=2.2" }, async ({ page }) => {
  await switchView(page, "Laboratory");
  await choose(page, "node-1", "Crash");
  await becomes(page, "node-1", { role: "down" });
  await page.goBack();
  await pageIs(page, "question");
  await page.locator('[data-node="node-1"]:not([data-role="down"])').waitFor();
  await page.goForward();
  await viewIs(page, "laboratory");
  await becomes(page, "node-1", { role: "down" });
});

pageTest("A shared run of Play leads back to the first example", FIRST_VISIT, async ({ page, openPage }) => {
  const wayBack = page.getByRole("button", { name: "Back to the first example" });
  await pause(page);
  await choose(page, "node-2", "Crash");
  assert.equal(await wayBack.count(), 0);
  await page.getByRole("button", { name: "Share and save", exact: true }).click();
  const link = await page.getByRole("textbox", { name: "Link", exact: true }).inputValue();
  await page.getByRole("dialog").press("Escape");
  await page.getByRole("button", { name: "Undo" }).click();
  await becomes(page, "node-2", { role: "follower" });
  await page.goto("about:blank");
  await openPage(new URL(link).hash);
  await becomes(page, "node-2", { role: "down" });
  await wayBack.click();
  await becomes(page, "node-2", { role: "follower" });
  await wayBack.waitFor({ state: "detached" });
});

pageTest("A short notice neither covers the card of a lesson nor moves the stage", FIRST_VISIT, async ({ page }) => {
  await pause(page);
  await choose(page, "node-2", "Crash");
  // This step is paused, so the notice stays.
  await page.evaluate(() => (location.hash = "#lesson=3.4"));
  await viewIs(page, "learn");
  const notice = page.locator(".notice").filter({ hasText: "The run that you changed is kept." });
  await notice.waitFor();
  const boxes = () => Promise.all([".lesson > header", ".stage"].map((part) => page.locator(part).boundingBox()));
  const [card, stage] = await boxes();
  const { y, height } = await notice.boundingBox();
  assert.ok(y + height <= card.y);
  await page.getByRole("button", { name: "Dismiss" }).click();
  await notice.waitFor({ state: "detached" });
  assert.deepEqual(await boxes(), [card, stage]);
});

pageTest("On a phone no view scrolls sideways, and a lesson's button is in sight with the stage", { ...FIRST_VISIT, fragment: "#lesson=3" }, async ({ page }) => {
  for (const viewport of [{ width: 390, height: 844 }, { width: 844, height: 390 }]) {
    await page.setViewportSize(viewport);
    const assertFits = async (what) => assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), viewport.width, what);
    await switchView(page, "Play");
    await assertFits("Play");
    await page.goBack();
    await viewIs(page, "learn");
    for (const view of ["Laboratory", "Learn"]) {
      await switchView(page, view);
      await assertFits(view);
    }
    for (const part of [".lesson-next", '[data-node="node-0"]', '[data-node="node-3"]']) {
      assert.ok(await isInSight(page.locator(part)), `${part} at ${viewport.width} pixels`);
    }
  }
});

const EMBEDDED = { viewport: { width: 700, height: 450 }, fragment: "#s=default&t=320000&embed=stage,logs" };

pageTest("A small embedded page has separate servers, a restart, a timeline, and a link to the full page", EMBEDDED, async ({ page, url }) => {
  await paused(page);
  await frame(page);
  const bodies = await page.locator("[data-node] .node-body").evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()));
  for (const [index, one] of bodies.entries()) {
    for (const other of bodies.slice(0, index)) assert.ok(Math.hypot(one.x - other.x, one.y - other.y) > 1.5 * one.width);
  }
  await page.getByRole("button", { name: "More controls" }).click();
  const full = page.getByRole("link", { name: "Full page" });
  const again = page.getByRole("button", { name: "Start over" });
  for (const part of [full, again, page.getByRole("slider", { name: "Moment" }), page.getByText("Speed", { exact: true })]) {
    assert.ok(await isInSight(part), `${part}`);
  }
  assert.equal(await full.getAttribute("href"), `${url}#s=default&t=320000&view=play`);
});

pageTest("Back closes whichever dialog is open", { reducedMotion: "reduce" }, async ({ page }) => {
  for (const name of ["Share and save", "Help"]) {
    await switchView(page, "Play");
    await page.getByRole("button", { name, exact: true }).click();
    await page.locator("dialog[open]").waitFor();
    await page.goBack();
    await page.locator("dialog[open]").waitFor({ state: "detached" });
  }
});
