// The page on a phone: one column in which every part is whole.

import assert from "node:assert/strict";

import { eventually, pageTest, sweep } from "./harness.mjs";
import { pageIs, press } from "./lesson-actions.mjs";
import { frame, paused, playing } from "./page-actions.mjs";

const SIZES = [{ width: 390, height: 750 }, { width: 667, height: 375 }, { width: 360, height: 640 }];

/** Waits until these elements are wholly between the upper edge of the window and the buttons of the card. */
const areWhole = (page, selector) =>
  eventually(page, `${selector} is whole`, (selector) => {
    const limit = document.querySelector(".lesson > footer").getBoundingClientRect().top;
    const boxes = [...document.querySelectorAll(selector)].map((it) => it.getBoundingClientRect());
    return boxes.length > 0 && boxes.every(({ top, bottom }) => top >= -1 && bottom <= limit + 1);
  }, selector);

/** Runs in the page. Returns the parts that hide some of their content, or lie over another. */
function faults() {
  const parts = [...document.querySelectorAll(".ring, .stage-actions, .replica-scroll, .requests, .lesson-say, .lesson-now, .foot")];
  const overlap = (...pair) => {
    const [a, b] = pair.map((it) => it.getBoundingClientRect());
    return Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  };
  const isCut = (it) => getComputedStyle(it).overflowY !== "visible" && it.scrollHeight > it.clientHeight + 4;
  const cut = [...document.querySelectorAll(".run, .beside, .summary, .lesson-say, .lesson-now")].filter(isCut);
  return [
    ...cut.map((it) => `${it.className} is cut`),
    ...parts.flatMap((one, at) => parts.slice(0, at).filter((it) => overlap(one, it)).map((it) => `${one.className} meets ${it.className}`)),
  ];
}

for (const viewport of sweep(SIZES, 2)) {
  // This lesson has logs, a question, a verdict on the run, and a task with the form.
  const options = { viewport, hasTouch: true, reducedMotion: "reduce", fragment: "#lesson=15" };
  pageTest(`Each step opens with its words in sight, and no part covers another, at ${viewport.width} pixels`, options, async ({ page }) => {
    await pageIs(page, "card");
    const steps = page.locator(".lesson-steps button");
    for (const step of await steps.all()) {
      // A real click would scroll.
      await step.dispatchEvent("click");
      await step.and(page.locator("[aria-current]")).waitFor();
      await areWhole(page, ".lesson-say, .lesson-question");
      if (viewport === SIZES[0]) await areWhole(page, ".ring, .replica-row");
      assert.deepEqual(await page.evaluate(faults), [], await step.getAttribute("title"));
    }
    await press(page, "Back");
    await pageIs(page, "task");
    await page.getByRole("button", { name: "Hint", exact: true }).dispatchEvent("click");
    await areWhole(page, ".lesson-hint");
    await page.locator('[data-node="node-2"]').tap();
    await areWhole(page, ".node-menu");
  });
}

pageTest("A pause in a task leaves the stage where it is", { viewport: SIZES[2], reducedMotion: "reduce", fragment: "#lesson=3" }, async ({ page }) => {
  // Waiting neither solves nor loses this task, so it plays until the pause.
  await page.locator(".lesson-steps button").nth(-2).dispatchEvent("click");
  await pageIs(page, "task");
  await page.locator(".lesson-next").click();
  await playing(page);
  await frame(page);
  await page.evaluate(() => scrollTo(0, 10));
  await page.locator(".lesson-next").dispatchEvent("click");
  await paused(page);
  await frame(page);
  assert.equal(await page.evaluate(() => scrollY), 10);
});

pageTest("The first request in Play brings the logs into sight", { viewport: SIZES[0], firstVisit: true }, async ({ page }) => {
  await page.getByRole("button", { name: "Send", exact: true }).click();
  await eventually(page, "a majority of the logs is above the form", () => {
    const third = document.querySelectorAll(".replica-row")[2].getBoundingClientRect();
    return third.bottom <= document.querySelector(".requests").getBoundingClientRect().top;
  });
});
