// The lessons, as a student takes them: with clicks, by keyboard, by a link.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { choose, chooseScenario, frame, menu, play, send, paused, time } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

/** The card of a lesson. */
const card = (page) => page.locator(".lesson");

async function press(page, name) {
  await card(page).getByRole("button", { name, exact: true }).click();
  await frame(page);
}

/** Waits until the card says this. */
const says = (page, text) => card(page).getByText(text).first().waitFor();

/** Answers the question with these choices. */
async function predict(page, ...choices) {
  for (const name of choices) await card(page).getByLabel(name, { exact: true }).check();
  await press(page, "That is my prediction");
}

/** Plays until the card says that the step is done; the run stops there by itself. */
async function playUntilDone(page) {
  await play(page);
  await paused(page);
  await says(page, "Done.");
}

pageTest("A first visitor takes the first lesson: predicts, watches, solves the task", async ({ page, openPage }) => {
  await page.getByRole("button", { name: "Begin the first lesson" }).click();
  await says(page, "Who becomes the leader?");
  await paused(page);
  assert.equal(await time(page), 0);
  assert.deepEqual(await accessibilityFindings(page), []);
  await press(page, "Next");

  // Nothing is shown or explained before the prediction.
  await page.getByRole("button", { name: "Play", exact: true }).click();
  await page.getByText("First answer the question").first().waitFor();
  assert.ok(await page.getByRole("button", { name: "What if …" }).isDisabled());
  assert.deepEqual(await accessibilityFindings(page), []);
  await predict(page, "node-4");
  await page.locator(".what-if-open:enabled").waitFor();
  await playUntilDone(page);
  await says(page, "You said: node-4");

  await press(page, "Next");
  await press(page, "Next");
  await says(page, "Not yet.");
  assert.equal(await time(page), 0, "the task begins at the start");
  for (const hint of [1, 2, 3]) {
    await press(page, "Hint");
    await eventually(page, "another hint", (count) => document.querySelectorAll(".lesson-hints li").length === count, hint);
  }
  await choose(page, "node-3", "Time out");
  await play(page);
  await says(page, "Solved.");
  assert.deepEqual(await accessibilityFindings(page), []);
  await press(page, "Next");
  await says(page, "becomes the leader");

  await openPage("");
  assert.equal(await page.getByRole("button", { name: "Begin the first lesson" }).isVisible(), false);
  await page.getByRole("button", { name: "Lessons", exact: true }).click();
  await page.getByRole("dialog", { name: "Learn Raft" }).getByText("✓ done").waitFor();
});

pageTest("A command is committed with three servers of five", { fragment: "#lesson=2" }, async ({ page }) => {
  await says(page, "When is a command safe?");
  await send(page, "Set", { key: "city", value: "Oslo" });
  await playUntilDone(page);
  await press(page, "Next");
  await card(page).getByLabel("Your prediction", { exact: true }).last().fill("2");
  await press(page, "That is my prediction");
  await playUntilDone(page);
  await says(page, "That is right.");
  await press(page, "Next");
  await playUntilDone(page);
  await press(page, "Next");
  for (const name of ["node-3", "node-4"]) await choose(page, name, "Crash");
  await send(page, "Set", { key: "x", value: "1" });
  await play(page);
  await says(page, "Solved.");
});

pageTest("Two servers lead at once; what the task forbids is disabled, with the reason", { fragment: "#lesson=3" }, async ({ page }) => {
  await says(page, "Two crowns");
  await choose(page, "node-0", "Isolate");
  await send(page, "Set", { key: "a", value: "1", ask: "0" });
  await playUntilDone(page);
  await press(page, "Next");
  await predict(page, "No.");
  await playUntilDone(page);
  await says(page, "That is right.");
  await press(page, "Next");
  await page.getByRole("button", { name: "Heal all" }).click();
  await playUntilDone(page);

  await press(page, "Next");
  await says(page, "Not allowed here: crash.");
  await page.locator('[data-node="node-0"]').click();
  const crash = menu(page, "node-0").getByRole("button", { name: "Crash" });
  assert.ok(await crash.isDisabled());
  assert.match(await crash.getAttribute("title"), /loses its crown/);
  await page.keyboard.press("Escape");
  await choose(page, "node-0", "Isolate");
  await play(page);
  await eventually(page, "two leaders", () => document.querySelectorAll('[data-role="leader"]').length === 2);
  await page.getByRole("button", { name: "Heal all" }).click();
  await says(page, "Solved.");
});

pageTest("The page shows how it is done, and one does it oneself afterwards", { fragment: "#lesson=1.5" }, async ({ page }) => {
  await says(page, "Not yet.");
  await press(page, "Show me");
  await says(page, "That is one way to do it.");
  await press(page, "Start over");
  await says(page, "Not yet.");
  await paused(page);
});

pageTest("A task that is begun again shows its first line", { viewport: { width: 1366, height: 800 }, fragment: "#lesson=7.5" }, async ({ page }) => {
  await press(page, "Show me");
  await says(page, "That is one way to do it.");
  await eventually(page, "the card has scrolled to the verdict", () => document.querySelector(".lesson-now").scrollTop > 0);
  await press(page, "Start over");
  await says(page, "Not yet.");
  await eventually(page, "the first line is in sight", () => document.querySelector(".lesson-now").scrollTop === 0);
});

pageTest("A card is done even if the student acts before any time has passed", { fragment: "#lesson=6.1" }, async ({ page }) => {
  await says(page, "Crash node-0");
  await choose(page, "node-0", "Crash");
  await says(page, "Done.");
});

pageTest("By keyboard alone: begin, predict, go on", async ({ page }) => {
  await page.getByRole("button", { name: "Begin the first lesson" }).focus();
  await page.keyboard.press("Enter");
  const hasFocus = (name) => eventually(page, `${name} has the focus`, (name) => document.activeElement.textContent.trim() === name, name);
  await hasFocus("Next");
  await page.keyboard.press("Enter");
  await says(page, "Which server will lead?");
  await card(page).getByLabel("node-0", { exact: true }).focus();
  await page.keyboard.press("Space");
  await page.keyboard.press("Enter");
  await hasFocus("Next");
  await page.keyboard.press("Space");
  await says(page, "Select the server with the crown");
});

pageTest("By keyboard, the form for requests is a few keys from the card, and the card from the form", { fragment: "#lesson=2.1" }, async ({ page }) => {
  const keys = async (...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  const isAt = (selector) => eventually(page, `${selector} has the focus`, (selector) => document.activeElement.matches(selector), selector);
  await card(page).getByRole("button", { name: "Next" }).focus();
  await keys("Tab", "Tab", "Tab", "Enter");
  await isAt(".request select");
  await page.getByRole("button", { name: "Send", exact: true }).focus();
  await keys("Tab", "Enter");
  await isAt(".lesson-next");
});

pageTest("Whoever skips the card that shows the answer is told it on the next step", { fragment: "#lesson=1.2" }, async ({ page }) => {
  await predict(page, "node-4");
  await says(page, "Now see what happens.");
  await press(page, "Next");
  await says(page, "the answer is: node-1");
});

pageTest("A snapshot is sent twice, and one copy arrives late", { fragment: "#lesson=14.5" }, async ({ page }) => {
  await says(page, "Not yet.");
  const snapshots = page.locator('[data-kind="install-snapshot"][data-motion="flying"]');
  for (const [name, copies] of [["Duplicate", 1], ["Delay", 2]]) {
    await snapshots.nth(copies - 1).click();
    await page.locator(".message-card").getByRole("button", { name }).click();
    await page.locator(".message-card").waitFor({ state: "detached" });
  }
  await play(page);
  await says(page, "Solved.");
});

pageTest("One goes elsewhere and comes back; a lesson that was left goes on where it was", { fragment: "#lesson=1.2" }, async ({ page }) => {
  await says(page, "Which server will lead?");
  await chooseScenario(page, { index: 2 });
  await press(page, "Back to the lesson");
  await says(page, "Which server will lead?");
  await press(page, "Leave the lesson");
  await card(page).waitFor({ state: "detached" });
  assert.equal(await page.evaluate(() => location.hash), "");
  await page.getByRole("button", { name: "Lessons", exact: true }).click();
  await page.getByRole("button", { name: "Go on with lesson 1" }).click();
  await says(page, "Which server will lead?");
});

pageTest("Each step has a link, which the address shows; a wrong one is named", { fragment: "#lesson=1" }, async ({ page, openPage }) => {
  await press(page, "Next");
  await eventually(page, "the link to the second step", () => location.hash === "#lesson=1.2");
  await openPage("#lesson=99");
  await page.getByRole("alert").getByText("there are only").waitFor();
});

pageTest("The progress is saved as a file, and opened in another browser", { fragment: "#lesson=1.2" }, async ({ page, context }) => {
  await predict(page, "node-1");
  await page.getByRole("button", { name: "Lessons", exact: true }).click();
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save as a file" }).click(),
  ]);
  const text = await readFile(await download.path(), "utf8");
  await page.evaluate(() => localStorage.clear());
  const other = await context.newPage();
  await other.goto(page.url().replace(/#.*/, ""));
  await other.getByRole("button", { name: "Lessons", exact: true }).click();
  await other.getByText("Begin lesson 1").waitFor();
  await other.locator("#course input[type=file]").setInputFiles({ name: "p.json", mimeType: "application/json", buffer: Buffer.from(text) });
  await other.getByText("Your progress in the lessons").waitFor();
  await other.getByRole("button", { name: "Lessons", exact: true }).click();
  await other.getByRole("button", { name: "Go on with lesson 1" }).click();
  await says(other, "Play, and stop when a server gets a crown");
});

pageTest("On a phone the card is above the ring, and both are seen", { ...PHONE, fragment: "#lesson=1.2" }, async ({ page }) => {
  await says(page, "Which server will lead?");
  const [above, below] = [await card(page).boundingBox(), await page.locator("div.ring").boundingBox()];
  assert.ok(above.y + above.height <= below.y, "the card hides the ring");
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth > innerWidth), false);
  assert.deepEqual(await accessibilityFindings(page), []);
});

pageTest("On a laptop, all choices of a question and its button are in sight", { viewport: { width: 1366, height: 850 }, open: false }, async ({ page, openPage }) => {
  for (const [link, text] of [["#questions=1.1", "Each row"], ["#questions=1.2", "A leader has this log"]]) {
    await openPage(link);
    await says(page, text);
    assert.equal(await page.locator(".lesson-now").evaluate((now) => now.scrollHeight - now.clientHeight), 0, link);
  }
});

pageTest("On a projector, a lesson has the button that it asks for", { fragment: "#lesson=3.4&projector" }, async ({ page }) => {
  await page.locator("[data-projector]").waitFor();
  await says(page, "Heal the links");
  await page.getByRole("button", { name: "Heal all" }).click();
  await playUntilDone(page);
});
