// Faults that a person causes, and how Raft deals with them.

import assert from "node:assert/strict";

import {
  AFTER_COMMIT,
  AFTER_ELECTION,
  NODES,
  assertSafe,
  becomes,
  choose,
  clickLane,
  cutIs,
  holds,
  leader,
  log,
  menu,
  nodes,
  play,
  send,
  showMore,
  speed,
  step,
} from "./page-actions.mjs";
import { eventually, pageTest } from "./harness.mjs";

pageTest("A link that is cut in one direction loses messages in this direction only, until it is healed", async ({ page }) => {
  await speed(page, 40);
  const { name } = await leader(page);
  const other = NODES.find((candidate) => candidate !== name);
  await clickLane(page, name, other);
  await cutIs(page, name, other, true);
  await cutIs(page, other, name, false);
  await send(page, "Set", { key: "past", value: "the cut" });
  await holds(page, "past", "the cut", NODES.filter((candidate) => candidate !== other));
  assert.equal(await page.locator(`[data-kv="${other}:past"]`).count(), 0);

  await clickLane(page, name, other);
  await cutIs(page, name, other, false);
  await holds(page, "past", "the cut");
  await assertSafe(page);
});

pageTest("A clicked message shows its details, and can be dropped", AFTER_ELECTION, async ({ page }) => {
  const inFlight = page.locator("[data-message][data-motion='flying']");
  while ((await inFlight.count()) === 0) await step(page, "forward");
  const id = await inFlight.first().getAttribute("data-message");
  const message = page.locator(`[data-message="${id}"]`);
  const { kind, from, to } = await message.evaluate(({ dataset }) => ({ ...dataset }));
  assert.ok(kind && from && to);
  await message.dispatchEvent("click");
  const card = page.getByRole("region", { name: "Selected message" });
  await card.getByText(from).first().waitFor();
  await card.getByRole("button", { name: "Drop", exact: true }).click();
  await eventually(page, "the message is off its way", (id) => {
    const shape = document.querySelector(`[data-message="${id}"]`);
    return shape === null || shape.dataset.motion === "lost";
  }, id);
  await card.waitFor({ state: "detached" });
  await play(page);
  await assertSafe(page);
});

pageTest("A held message does not arrive until it is released", AFTER_ELECTION, async ({ page }) => {
  const inFlight = page.locator("[data-message][data-motion='flying'][data-kind^='append']");
  while ((await inFlight.count()) === 0) await step(page, "forward");
  const id = await inFlight.first().getAttribute("data-message");
  const message = page.locator(`[data-message="${id}"]`);
  const card = page.getByRole("region", { name: "Selected message" });
  await message.dispatchEvent("click");
  await card.getByRole("button", { name: "Hold", exact: true }).click();
  await page.locator(`[data-message="${id}"][data-motion="held"]`).waitFor();
  for (let steps = 0; steps < 30; steps++) await step(page, "forward");
  assert.equal(await message.getAttribute("data-motion"), "held");
  await message.dispatchEvent("click");
  await card.getByRole("button", { name: "Release", exact: true }).click();
  await play(page);
  await message.waitFor({ state: "detached" });
});

pageTest("A node shows that it is paused, asks for votes, or has an empty disk", AFTER_COMMIT, async ({ page }) => {
  const { name: led } = await leader(page);
  const name = NODES.find((other) => other !== led);
  const roles = { Pause: "paused", Resume: "follower", "Time out": "candidate", Crash: "down" };
  for (const [item, role] of Object.entries(roles)) {
    await choose(page, name, item);
    await page.locator(`[data-node="${name}"][data-role$="${role}"]`).waitFor();
  }
  assert.match(await page.locator(`[data-node="${name}"]`).getAttribute("aria-label"), /, crashed,/);
  await choose(page, name, "Wipe disk");
  await becomes(page, name, { "last-index": "0", term: "0" });
  assert.deepEqual(await log(page, name), []);
});

pageTest("A node's strip offers only the actions that are possible", AFTER_COMMIT, async ({ page }) => {
  const { name } = await leader(page);
  await showMore(page, name);
  const item = (item) => menu(page, name).getByRole("button", { name: item, exact: true });
  for (const sensible of ["Crash", "Pause", "Take snapshot"]) assert.ok(await item(sensible).isEnabled(), sensible);
  for (const senseless of ["Restart", "Resume", "Time out", "Transfer leadership", "Wipe disk"]) {
    assert.equal(await item(senseless).count(), 0, senseless);
  }
  await item("Crash").click();
  await becomes(page, name, { role: "down" });
  await showMore(page, name);
  for (const sensible of ["Restart", "Wipe disk"]) assert.ok(await item(sensible).isEnabled(), sensible);
  assert.equal(await item("Pause").count(), 0);
  assert.equal((await nodes(page)).filter(({ role }) => role === "down").length, 1);
});
