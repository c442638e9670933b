import assert from "node:assert/strict";

import { AFTER_ELECTION, chooseScenario, frame, paused, play, send, speed, stepUntil, time } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

/** Opens the diagram of a run that has a leader, and returns it. */
async function openDiagram(page) {
  await page.getByRole("tab", { name: "Diagram" }).click();
  await eventually(page, "the leader's band", () => document.querySelector('.diagram-bands [data-state="leader"]'));
  const diagram = page.locator("[data-diagram]");
  await diagram.focus();
  return diagram;
}

/** Returns the length of the visible time span, in microseconds. */
const span = async (diagram) =>
  Number(await diagram.getAttribute("data-to-us")) - Number(await diagram.getAttribute("data-from-us"));

const chosen = (page) => eventually(page, "a chosen arrow", () => document.querySelector('.diagram-chosen[d^="M"]'));

pageTest("The diagram has a line for each node and arrows for an election", AFTER_ELECTION, async ({ page }) => {
  const diagram = await openDiagram(page);
  assert.equal(await diagram.locator(".diagram-names text").count(), 6, "five nodes and a client");
  assert.equal(await diagram.locator('.diagram-bands [data-state="leader"]').count(), 1);
  assert.ok((await diagram.locator('.diagram-arrows [data-look="full"]').count()) >= 1);
  assert.deepEqual(await accessibilityFindings(page), []);
});

pageTest("Keys zoom the diagram, move it through time, and go from message to message", AFTER_ELECTION, async ({ page }) => {
  const diagram = await openDiagram(page);
  const wide = await span(diagram);
  await page.keyboard.press("+");
  await eventually(page, "a shorter span", (wide) => {
    const { fromUs, toUs } = document.querySelector("[data-diagram]").dataset;
    return toUs - fromUs < wide;
  }, wide);
  const now = await time(page);
  await page.keyboard.press("ArrowLeft");
  await chosen(page);
  await page.keyboard.press("ArrowLeft");
  await eventually(page, "an earlier moment", (now) => document.querySelector("[data-clock]").dataset.timeUs < now, now);
  await page.keyboard.press("Home");
  await eventually(page, "the start", () => document.querySelector("[data-diagram]").dataset.fromUs === "0");
  await page.getByRole("button", { name: "Follow the present" }).click();
  await eventually(page, "the present", () => {
    const until = Number(document.querySelector("[data-diagram]").dataset.toUs);
    return until > Number(document.querySelector("[data-clock]").dataset.timeUs);
  });
});

pageTest("A click on an arrow goes back to the moment when its message arrived", AFTER_ELECTION, async ({ page }) => {
  const diagram = await openDiagram(page);
  await page.keyboard.press("ArrowLeft");
  await chosen(page);
  // Moves the visible span with a key, so that the diagram no longer follows the present.
  const until = await diagram.getAttribute("data-to-us");
  await page.keyboard.press("ArrowDown");
  await eventually(page, "a later span", (old) => document.querySelector("[data-diagram]").dataset.toUs !== old, until);
  await frame(page);
  const [x1, y1, x2, y2] = (await (await chosen(page)).getAttribute("d")).match(/-?[\d.]+/g).map(Number);
  const then = await time(page);
  await stepUntil(page, "20 ms have passed", (us) => document.querySelector("[data-clock]").dataset.timeUs >= us, then + 20_000);
  const box = await diagram.boundingBox();
  await page.mouse.move(box.x + (x1 + x2) / 2, box.y + (y1 + y2) / 2);
  await page.locator('.diagram-hover[d^="M"]').waitFor({ state: "attached" });
  await frame(page);
  const [, seconds, thousandths] = (await page.locator(".diagram-status").textContent()).match(/arrived at (\d+)\.(\d+) s/);
  await page.mouse.down();
  await page.mouse.up();
  assert.ok((await time(page)) < then + 20_000, "the click has not gone back");
  assert.equal(Math.floor((await time(page)) / 1000), Number(seconds + thousandths));
});

pageTest("The diagram marks a stale lease read, and shows the value that it should have returned", async ({ page }) => {
  await chooseScenario(page, { label: "A clock drifts, and a read is stale" });
  await page.getByRole("tab", { name: "Diagram" }).click();
  await speed(page, 70);
  await page.locator('.notice[data-tone="moment"]').waitFor();
  await play(page);
  await page.locator('.diagram-calls [data-look="broken"]').first().waitFor({ state: "attached" });
  // The violation has paused the run, and is selected.
  await paused(page);
  const status = page.locator(".diagram-status");
  await status.getByText('got "old", but should have got "new"').waitFor();
  await status.getByText("answered on a lease").waitFor();
  assert.equal(await page.locator(".diagram-names text").count(), 7, "five nodes and two clients");
});

pageTest("The causes of the selected event are highlighted in the diagram, the logs and the timeline", AFTER_ELECTION, async ({ page }) => {
  await send(page, "Set", { key: "city", value: "Oslo" });
  await stepUntil(page, "it is applied everywhere", () => document.querySelectorAll('[data-kv$=":city"]').length === 5);
  const diagram = await openDiagram(page);
  assert.equal(await diagram.getAttribute("data-lit"), "false");
  // Goes back from the latest message until the causes of the selected event include the write.
  for (let presses = 0; presses < 200 && (await page.locator('.diagram-lit .diagram-calls [data-look="write"]').count()) === 0; presses++) {
    await page.keyboard.press("ArrowLeft");
  }
  await eventually(page, "arrows of a majority", () => {
    const lit = [...document.querySelectorAll(".diagram-lit .diagram-arrows path")].map((path) => path.getAttribute("d")).join("");
    return lit.split("L").length > 5;
  });
  assert.equal(await diagram.getAttribute("data-lit"), "true");
  assert.ok((await page.locator(".logs-lit").count()) >= 3, "the entry in the logs of a majority");
  await page.locator('.time-causes[d^="M"]').waitFor({ state: "attached" });
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.keyboard.press("Escape");
  await eventually(page, "it fades with the selection", () => {
    return document.querySelector("[data-diagram]").dataset.lit === "false" && !document.querySelector(".logs-lit");
  });
});
