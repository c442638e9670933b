// What changes in the logs and the data is seen to change, unless time jumps.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { NODES, frame, goTo, holds, pause, play, speed, step, stepUntil } from "./page-actions.mjs";

const PLAY = { firstVisit: true, viewport: { width: 1366, height: 650 } };
/** The run of Play in the laboratory. */
const LABORATORY = { fragment: "#view=laboratory" };
/** The copies of its first write are under way. */
const COPYING_MS = 900;

/** Records the motions of entries and values from now on. Each has the size at which it begins, and its look then. */
function watchMotions(page) {
  return page.evaluate(() => {
    window.motions = [];
    document.querySelector(".page").addEventListener("animationstart", ({ target, animationName }) => {
      if (!target.matches(".entry, [data-kv]")) return;
      const [first] = target.getAnimations({ subtree: true }).flatMap(({ effect }) => effect.getKeyframes());
      const name = target.dataset.log ?? target.dataset.kv ?? target.textContent;
      window.motions.push({ name, motion: animationName, look: target.dataset.look, scale: first?.scale });
    });
  });
}

async function motionsOf(page, name) {
  const all = await page.evaluate(() => window.motions);
  return all.filter((it) => name === undefined || it.name === name).map(({ motion, look }) => [motion, look ?? "value"].join(" "));
}

async function allMotionsEnd(page) {
  await frame(page);
  await page.waitForFunction(() => !document.querySelector("[data-change], [data-leaving]"));
}

async function beforeCopiesLand(page) {
  await goTo(page, COPYING_MS);
  await allMotionsEnd(page);
  await watchMotions(page);
}

const hasCopy = () => document.querySelectorAll('[data-log$=":2"]').length > 1;

pageTest("In Play, a write grows into each log, fills, and grows into the data", PLAY, async ({ page }) => {
  await watchMotions(page);
  await page.getByRole("button", { name: "Start over" }).click();
  await holds(page, "city", "Lima");
  await pause(page);
  await allMotionsEnd(page);
  for (const name of NODES) {
    assert.deepEqual(await motionsOf(page, `${name}:2`), ["grow open", "fill committed"], name);
    assert.deepEqual(await motionsOf(page, `${name}:city`), ["grow value"], name);
  }
  const scales = await page.evaluate(() => window.motions.filter(({ motion, scale }) => motion === "grow" && scale).map(({ scale }) => scale));
  assert.ok(scales.length > 0 && scales.every((scale) => scale < 0.5), `${scales}`);
});

pageTest("One step lets an entry grow although the run is paused, and no jump moves anything", LABORATORY, async ({ page }) => {
  await beforeCopiesLand(page);
  await stepUntil(page, "a copy lands", hasCopy);
  await allMotionsEnd(page);
  assert.deepEqual(await motionsOf(page), ["grow open"]);

  await step(page, "back");
  for (const ms of [2_500, 100, 1_300]) await goTo(page, ms);
  await allMotionsEnd(page);
  assert.deepEqual(await motionsOf(page), ["grow open"]);
});

pageTest("At a high speed, nothing moves in the logs", LABORATORY, async ({ page }) => {
  await beforeCopiesLand(page);
  await speed(page, 60);
  await play(page);
  await page.locator('[data-log="node-0:3"]').waitFor({ state: "attached" });
  assert.deepEqual(await motionsOf(page), []);
});

pageTest("With reduced motion, an entry is there at once", { ...LABORATORY, reducedMotion: "reduce" }, async ({ page }) => {
  await beforeCopiesLand(page);
  await stepUntil(page, "a copy lands", hasCopy);
  await allMotionsEnd(page);
  assert.deepEqual(await motionsOf(page), []);
});

pageTest("The entries of a wiped disk are seen to go, and leave nothing behind", LABORATORY, async ({ page }) => {
  await beforeCopiesLand(page);
  await goTo(page, 1_300);
  await page.getByRole("button", { name: "Crash node-0" }).click();
  await page.locator('[data-node="node-0"]').click();
  await page.getByRole("button", { name: "Wipe disk" }).click();
  await allMotionsEnd(page);
  assert.deepEqual(await motionsOf(page), ["leave removed", "leave removed"]);
  assert.equal(await page.locator('.log-row > .entry[data-look="removed"]').count(), 0);
});

pageTest("A committed entry looks committed even if the end of its motion was missed", { fragment: "#s=default&t=856473" }, async ({ page }) => {
  const entry = page.locator('[data-log="node-0:2"]');
  await entry.waitFor();
  const scale = await entry.evaluate((entry) => {
    entry.dataset.change = "committed";
    entry.getAnimations({ subtree: true }).forEach((motion) => motion.cancel());
    return getComputedStyle(entry, "::before").scale;
  });
  assert.equal(scale, "0 1");
});
