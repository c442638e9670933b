// Cases in which the page could mislead its reader: the space bar after a click, servers without a vote, candidates
// that cannot win, requests to an isolated leader, and the remaining steps of a scenario after an action.

import assert from "node:assert/strict";

import {
  AFTER_COMMIT,
  AFTER_ELECTION,
  FAST,
  NODES,
  becomes,
  choose,
  chooseScenario,
  frame,
  leader,
  node,
  passes,
  pause,
  paused,
  play,
  playing,
  send,
  speed,
  time,
} from "./page-actions.mjs";
import { eventually, pageTest } from "./harness.mjs";

const EARLY_IN_FIGURE_8 = { fragment: "#s=commit_figure8_old_term_not_counted&t=20000" };

const notice = (page) => page.locator(".notice");

pageTest("After a click on a button, the space bar pauses the run, and does not press the button again", FAST, async ({ page }) => {
  await leader(page);
  await send(page, "Set", { key: "space", value: "once" });
  await eventually(page, "it is applied everywhere", () => document.querySelectorAll('[data-kv$=":space"]').length === 5);
  const requests = page.getByRole("list", { name: "Your requests" }).getByRole("listitem");
  const asked = await requests.count();
  await page.keyboard.press("Space");
  await paused(page);
  assert.equal(await requests.count(), asked, "it was sent again");
  await page.keyboard.press("Space");
  await playing(page);
  // The same is true after a click on a tab.
  await page.getByRole("tab", { name: "Events", exact: true }).click();
  await page.keyboard.press("Space");
  await paused(page);
  // If the Tab key has moved the focus to the button, the space bar presses it.
  await page.getByRole("button", { name: "Send", exact: true }).click();
  await page.keyboard.press("Shift+Tab");
  await page.keyboard.press("Tab");
  // The request may move the clock by a microsecond.
  await frame(page);
  const before = await time(page);
  await page.keyboard.press("Space");
  await paused(page);
  assert.equal(await time(page), before);
});

pageTest("A server that lost its disk has no vote, and with two others down nobody can be elected", AFTER_ELECTION, async ({ page }) => {
  const { name: led } = await leader(page);
  const [lost, other] = NODES.filter((name) => name !== led);
  for (const item of ["Crash", "Wipe disk", "Restart"]) await choose(page, lost, item);
  await page.locator(`[data-node="${lost}"][data-role="follower"][data-votes="false"]`).waitFor();
  assert.match(await page.locator(`[data-node="${lost}"]`).getAttribute("aria-label"), /no vote since it lost its disk/);
  await page.getByRole("rowheader", { name: `${lost} no vote` }).waitFor();
  for (const name of [led, other]) await choose(page, name, "Crash");
  await becomes(page, other, { role: "down" });
  await speed(page, 40);
  await play(page);
  await page.keyboard.press("Escape");
  await page.getByRole("tab", { name: "Inspector" }).click();
  await page.getByText("Nobody can be elected", { exact: true }).waitFor();
  await page.getByRole("tab", { name: "Dashboard" }).click();
  await page.locator('[data-health="no-majority"]').waitFor();
});

pageTest("A notice says why a candidate cannot win, and offers to transfer the leadership", { ...AFTER_COMMIT, ...FAST }, async ({ page }) => {
  const { name: led, term } = await leader(page);
  const name = NODES.find((other) => other !== led);
  await choose(page, name, "Time out");
  await notice(page).getByText(`${name} gets no votes: ${led} leads`).waitFor();
  await notice(page).getByRole("button", { name: `Transfer leadership to ${name}` }).click();
  await play(page);
  assert.equal((await leader(page, { term: term + 1 })).name, name);
});

pageTest("A request that is sent only to an isolated leader is not retried at another node", async ({ page }) => {
  await speed(page, 60);
  const { name } = await leader(page);
  // While the run is paused, the isolated leader cannot step down before it gets the request.
  await pause(page);
  await choose(page, name, "Isolate");
  await page.getByRole("checkbox", { name: "once" }).check();
  await send(page, "Set", { key: "alone", value: "asked", ask: name });
  await play(page);
  const request = page.getByRole("list", { name: "Your requests" }).getByRole("listitem").first();
  await request.filter({ hasText: /outcome unknown after .*: it may or may not have been done/ }).waitFor();
  assert.equal(await request.getAttribute("data-state"), "failed");
});

pageTest("After an action, the remaining steps of a scenario can be removed, and the changed run is kept", EARLY_IN_FIGURE_8, async ({ page }) => {
  await choose(page, "node-3", "Crash");
  await notice(page).getByText("The scenario goes on here.").waitFor();
  await notice(page).getByRole("button", { name: "Go on without them" }).click();
  await playing(page);
  await speed(page, 50);
  await passes(page, 600, 0);
  // The removed steps would have crashed node-0, and started term 5.
  assert.notEqual((await node(page, "node-0")).role, "down");
  assert.ok((await node(page, "node-0")).term < 5);
  await pause(page);
  const stood = await time(page);

  await chooseScenario(page, { index: 0 });
  await notice(page).getByText("The run that you changed is kept.").waitFor();
  await notice(page).getByRole("button", { name: "Return to it" }).click();
  await becomes(page, "node-3", { role: "down" });
  assert.equal(await time(page), stood);
});
