// A student does what a card asks in the picture. Each press goes to a control in sight, without scrolling to it.

import assert from "node:assert/strict";

import { eventually, pageTest } from "./harness.mjs";
import { card, pageIs, proceed, says, taskIsOpen } from "./lesson-actions.mjs";
import { becomes, frame, holds, isInSight, log, nodes, paused, time } from "./page-actions.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 }, reducedMotion: "reduce" };
const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true, reducedMotion: "reduce" };
const SHORT_PHONE = { ...PHONE, viewport: { width: 360, height: 560 } };

async function pressInSight(page, name) {
  // The main button may have the same name as a power button, which comes first.
  const button = page.getByRole("button", { name, exact: true }).first();
  await button.waitFor();
  await frame(page);
  assert.ok(await isInSight(button), `${name} is in sight`);
  const { x, y, width, height } = await button.boundingBox();
  const place = [x + width / 2, y + height / 2];
  await (page.viewportSize().width < 400 ? page.touchscreen.tap(...place) : page.mouse.click(...place));
}

async function remarks(page, words) {
  await says(page, words);
  await frame(page);
  assert.ok(await isInSight(page.locator(".lesson-state")), `"${words}" is in sight`);
}

async function downServers(page) {
  const all = await nodes(page);
  return all.filter(({ role }) => role === "down").map(({ name }) => name);
}

for (const [screen, options] of [["a laptop", LAPTOP], ["a phone", PHONE], ["a short phone", SHORT_PHONE]]) {
  pageTest(`On ${screen}, each crash of a card happens alone, and the button does the rest`, { ...options, fragment: "#lesson=16.2" }, async ({ page }) => {
    await pressInSight(page, "Crash node-3");
    await remarks(page, "Partly done.");
    assert.deepEqual(await downServers(page), ["node-3"]);
    await pressInSight(page, "Crash node-4");
    assert.deepEqual(await downServers(page), ["node-3", "node-4"]);
    await pressInSight(page, "Crash West, send Rome");
    await says(page, "so Rome is committed");
  });

  pageTest(`On ${screen}, half a card is not done, and another action is said to change the run`, { ...options, fragment: "#lesson=7.4" }, async ({ page }) => {
    await pressInSight(page, "Heal all");
    await remarks(page, "Partly done.");
    await pressInSight(page, "Crash node-1");
    await remarks(page, "You have changed the run.");
    assert.deepEqual(await downServers(page), ["node-1", "node-4"]);
  });
}

pageTest("After the last action of a card, the run plays on from that moment", { ...LAPTOP, fragment: "#lesson=7.4" }, async ({ page }) => {
  for (const name of ["Restart node-4", "Heal all", "Crash node-0"]) await pressInSight(page, name);
  await says(page, "The links work again.");
  await proceed(page);
  await says(page, "Watch the logs.");
  const before = await time(page);
  await page.evaluate(() => {
    const server = document.querySelector('[data-node="node-0"]');
    const noteTime = () => (window.restartedAt ??= Number(document.querySelector("[data-clock]").dataset.timeUs));
    new MutationObserver(noteTime).observe(server, { attributeFilter: ["data-role"] });
  });
  await pressInSight(page, "Restart node-0");
  await pageIs(page, "answer");
  // The script restarts it more than 100 ms later.
  assert.ok((await page.evaluate(() => window.restartedAt)) - before < 50_000, "no simulated time is skipped");
  assert.match((await log(page, "node-0"))[1].text, /Rome/);
});

pageTest("The card that introduces the form answers a request", { ...LAPTOP, fragment: "#lesson=0.6" }, async ({ page }) => {
  await pressInSight(page, "Restart node-2");
  await says(page, "Now you can send requests");
  await pressInSight(page, "Send");
  await holds(page, "city", "Paris", ["node-0", "node-1", "node-2"]);
  await paused(page);
  await says(page, "Now you can send requests");
  assert.equal(await card(page).locator(".lesson-state").count(), 0);
});

pageTest("Undo brings back the attempt at a task after Show me", { ...LAPTOP, fragment: "#lesson=1.5" }, async ({ page }) => {
  await taskIsOpen(page);
  await pressInSight(page, "Crash node-4");
  await pressInSight(page, "Show me");
  await says(page, "That is one way to do it.");
  await pressInSight(page, "Undo");
  await taskIsOpen(page);
  await becomes(page, "node-4", { role: "down" });
});

pageTest("The tick of a chosen entry stands inside that entry", { ...PHONE, fragment: "#questions=1.4" }, async ({ page }) => {
  await card(page).locator(".lesson-question input").nth(1).check();
  await eventually(page, "an entry is chosen", () => document.querySelector('.entry[aria-selected="true"]'));
  const isWithin = await page.locator('.entry[aria-selected="true"]').evaluate((entry) => {
    const tick = getComputedStyle(entry, "::before");
    return ["left", "top", "right", "bottom"].every((side) => parseFloat(tick[side]) >= -entry.clientLeft);
  });
  assert.ok(isWithin);
});
