// Key moments of scenarios, jumps to a given time, and the speed of each scenario.

import assert from "node:assert/strict";

import { chooseScenario, leader, play, restart, speed } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

const FIGURE_8 = "Figure 8: a majority is not enough";

const title = (page) => page.locator('.notice[data-tone="moment"] b');

/** Waits until the run is paused at this time, in microseconds. */
async function pausedAt(page, us) {
  await eventually(page, `the clock stands at ${us} µs`, (us) => {
    const { timeUs, playing } = document.querySelector("[data-clock]").dataset;
    return Number(timeUs) === us && playing === "false";
  }, us);
}

pageTest("The run pauses at each key moment with an explanation, and jumps to a moment that is clicked or typed", async ({ page }) => {
  await chooseScenario(page, { label: FIGURE_8 });
  // The run must pause at key moments at a high speed, too.
  await speed(page, 70);
  await pausedAt(page, 54_000);
  assert.match(await title(page).textContent(), /two of five nodes/);
  assert.deepEqual(await accessibilityFindings(page), []);
  await play(page);
  await pausedAt(page, 74_000);

  assert.equal(await page.locator(".caption").isVisible(), false, "one voice speaks");
  await page.getByRole("button", { name: "Dismiss" }).click();
  await page.locator(".caption").waitFor();
  await page.locator(".story .hint").getByRole("button", { name: "0.099 s" }).click();
  await pausedAt(page, 99_000);
  const clock = page.getByRole("textbox", { name: "Go to this time" });
  await clock.fill("soon");
  await clock.press("Enter");
  assert.equal(await clock.evaluate((field) => field.checkValidity()), false);
  await clock.fill("109 ms");
  await clock.press("Enter");
  await pausedAt(page, 109_000);
  assert.match(await title(page).textContent(), /a majority, and not committed/);
});

pageTest("Each scenario starts with its own speed, and free play with the speed that was last chosen there", async ({ page, openPage }) => {
  const slider = page.getByRole("slider", { name: "Speed" });
  const becomes = (test) => eventually(page, `the speed is ${test}`, ([test]) => {
    const position = document.querySelector('input[aria-label="Speed"]').value;
    return test === "another" ? position !== "80" : position === test;
  }, [test]);
  await leader(page);
  await speed(page, 80);
  await chooseScenario(page, { label: FIGURE_8 });
  await becomes("another");
  await speed(page, 10);
  await restart(page);
  await becomes("10");
  await chooseScenario(page, { index: 0 });
  await becomes("80");
  await chooseScenario(page, { label: FIGURE_8 });
  await becomes("another");
  await openPage();
  assert.equal(await slider.inputValue(), "80");
});
