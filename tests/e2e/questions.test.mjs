// Questions beside the lessons, and what teachers make of a run: sheets, practice, own lessons, handouts.

import assert from "node:assert/strict";

import { choose, frame, passes, paused, time } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { card, course, openCourse, press, says, taskIsOpen } from "./lesson-actions.mjs";

/** Answers that no choice is right. The page takes that only at the second press. */
async function markNothing(page) {
  await press(page, "That is my answer");
  await says(page, "Nothing is marked.");
  await press(page, "That is my answer");
}

pageTest("A sheet of questions is answered, and the course says how many were right", { fragment: "#questions=1.1" }, async ({ page }) => {
  await says(page, "Question 1 of 6");
  assert.deepEqual(await accessibilityFindings(page), []);
  for (const log of ["1 1 2 4", "2 2 2 2", "3 5 5 6"]) await card(page).getByLabel(log, { exact: true }).check();
  await press(page, "That is my answer");
  await says(page, "That is right");
  await press(page, "Next question");
  await markNothing(page);
  await says(page, "You left it out.");
  assert.equal(await card(page).locator('[data-done="missed"]').count(), 1);
  await eventually(page, "its link", () => location.hash === "#questions=1.2");
  await openCourse(page);
  await course(page).getByText("1 of 2 answers right").waitFor();
});

pageTest("A question keeps its cluster, shows its verdict after a double click, and can be answered again", { fragment: "#questions=3.2" }, async ({ page }) => {
  await choose(page, "node-3", "Crash");
  await page.getByText("it is about the servers as they are now").first().waitFor();
  await markNothing(page);
  await says(page, "Not quite.");
  await page.locator(".lesson-next").dispatchEvent("click", { detail: 2 });
  await frame(page);
  await says(page, "Not quite.");
  await press(page, "Back");
  await card(page).getByLabel("its commit index").waitFor();
});

pageTest("The handout of a question about timers has them, on one sheet", { fragment: "#lesson=1.2" }, async ({ page }) => {
  await says(page, "Which server will lead?");
  const pdf = (await page.pdf({ format: "A4" })).toString("latin1");
  assert.equal(pdf.match(/\/Type ?\/Page\b/g).length, 1);
  await page.emulateMedia({ media: "print" });
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.locator(".handout").getByText("Time left on the election timers").waitFor();
});

pageTest("A wrong answer in practice is shown on the stage", { fragment: "#practice=3" }, async ({ page }) => {
  await says(page, "Practice 3");
  await markNothing(page);
  await says(page, "Not quite.");
  assert.deepEqual(await accessibilityFindings(page), []);
  const asked = await time(page);
  await card(page).getByRole("button", { name: "Show it" }).first().click();
  await passes(page, 1, asked);
  await paused(page);
  await press(page, "Next question");
  await eventually(page, "another question", () => location.hash === "#practice=4");
});

pageTest("A student is a follower by keyboard, and sees what the wrong answer causes", { fragment: "#questions=1.6", viewport: { width: 1366, height: 650 } }, async ({ page }) => {
  const fits = () => page.evaluate(() => document.documentElement.scrollHeight <= innerHeight);
  await says(page, "You are node-4");
  for (const index of [5, 6]) await card(page).getByRole("checkbox", { name: `Remove entry ${index} of term 2` }).press("Space");
  assert.ok(await card(page).getByLabel("Accept").isChecked());
  assert.deepEqual(await accessibilityFindings(page), []);
  assert.ok(await fits());
  await page.keyboard.press("Enter");
  await card(page).locator('[data-sign="right"]').getByText("accept and remove nothing").waitFor();
  await says(page, "So you keep entries 5 to 6.");
  await says(page, "the committed entry 6 is lost");
  assert.deepEqual(await accessibilityFindings(page), []);
  assert.ok(await fits());
  const asked = await time(page);
  await press(page, "Show it");
  await passes(page, 1, asked);

  await openCourse(page);
  await course(page).getByRole("button", { name: "Be the server 1" }).click();
  await card(page).getByLabel("Grant").check();
  await press(page, "That is my answer");
  await says(page, "Figure 2, RequestVote");
  await press(page, "Next question");
  await eventually(page, "another case", () => location.hash === "#decide=2");
});

const START = { fragment: "#s=initial_election&t=0" };

pageTest("A teacher makes a lesson of a run, and sends it as a link", START, async ({ page, openPage }) => {
  await choose(page, "node-2", "Time out");
  await page.getByRole("button", { name: "Play", exact: true }).click();
  await eventually(page, "it leads", () => document.querySelector('[data-node="node-2"]').dataset.role === "leader");
  await page.getByRole("button", { name: "Share and save" }).click();
  await page.getByRole("button", { name: "Make a lesson of this run" }).click();
  const dialog = page.getByRole("dialog", { name: "Make a lesson of this run" });
  await dialog.getByText("Title: must not be empty").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  for (const field of await dialog.locator(".author-fields textarea").all()) await field.fill("Let node-2 lead.");
  await dialog.getByLabel("It is solved when").selectOption({ label: "node-2 leads" });
  const warning = dialog.getByText("plays your solution before the task");
  assert.equal(await warning.isVisible(), false);
  await dialog.getByLabel("Its answer").selectOption({ label: "yes or no: whether the goal of the task is reached" });
  await dialog.getByText("The right answer: Yes.").waitFor();
  await warning.waitFor();
  await dialog.getByLabel("Its answer").selectOption({ label: "the servers that become the leader" });
  await dialog.getByText("The right answer: node-2").waitFor();
  await frame(page);
  const link = await dialog.getByLabel("Link to the lesson").inputValue();
  await dialog.getByRole("button", { name: "Try it" }).click();
  await says(page, "Let node-2 lead.");
  await openPage(new URL(link).hash);
  await says(page, "A lesson from elsewhere");
  await press(page, "Task");
  await eventually(page, "the link to the step", () => location.hash.endsWith("&step=3"));
  await page.reload();
  await taskIsOpen(page);
  await openPage(`${new URL(link).hash.slice(0, -9)}`);
  await page.getByRole("alert").getByText("a part of it is missing").waitFor();
});

pageTest("A teacher asks about the moment on the screen with one text", { fragment: "#s=commit_figure8_old_term_not_counted&t=109000" }, async ({ page }) => {
  await page.getByRole("button", { name: "Share and save" }).click();
  await page.getByRole("button", { name: "Make a lesson of this run" }).click();
  const dialog = page.getByRole("dialog", { name: "Make a lesson of this run" });
  await dialog.getByLabel("A question and a task").check();
  await dialog.getByText("You have done nothing by hand").waitFor();
  await dialog.getByLabel("Only a question").check();
  await dialog.getByLabel("Question", { exact: true }).fill("Who could win?");
  await dialog.getByText(/The right answer: .*node-4/).waitFor();
  await dialog.getByRole("button", { name: "Try it" }).click();
  await says(page, "Include servers that are down");
});

pageTest("A handout has the logs and the diagram, and nothing else", { fragment: "#s=log_matching&t=1200000", colorScheme: "dark" }, async ({ page }) => {
  const pdf = (await page.pdf({ format: "A4" })).toString("latin1");
  assert.equal(pdf.match(/\/Type ?\/Page\b/g).length, 2, "a sheet for the logs and one for the diagram");
  await page.emulateMedia({ media: "print", colorScheme: "dark" });
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.locator(".handout").getByText("At 1.200 s of the run").waitFor();
  assert.equal(await page.locator(".handout td .entry").count(), await page.evaluate(() =>
    [...document.querySelectorAll("[data-last-index]")].reduce((sum, { dataset }) => sum + Number(dataset.lastIndex), 0)));
  assert.equal(await page.locator(".stage").isVisible(), false);
  assert.ok(await page.locator(".handout .diagram-sheet").isVisible());
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  await page.locator(".handout").waitFor({ state: "detached" });
});

pageTest("The handout of a question is one sheet with the question and its logs", { fragment: "#questions=1.1" }, async ({ page }) => {
  await page.getByRole("checkbox").first().waitFor();
  const pdf = (await page.pdf({ format: "A4" })).toString("latin1");
  assert.equal(pdf.match(/\/Type ?\/Page\b/g).length, 1);
  await page.emulateMedia({ media: "print" });
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.locator(".handout").getByRole("listitem").filter({ hasText: "1 3 2 3" }).waitFor();
});

pageTest("The handout of Figure 7 is one sheet with all its entries", { fragment: "#s=replicate_figure7_logs_converge&t=309000" }, async ({ page }) => {
  await page.getByText("t = 0.309 s").waitFor();
  const pdf = (await page.pdf({ format: "A4" })).toString("latin1");
  assert.equal(pdf.match(/\/Type ?\/Page\b/g).length, 1);
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.locator(".handout").waitFor({ state: "attached" });
  assert.equal(await page.locator(".handout td .entry").count(), 64);
});

pageTest("The quick messages of Figure 8 get several sheets, which end at the present", { fragment: "#s=commit_figure8_old_term_not_counted&t=132000" }, async ({ page }) => {
  await page.getByText("t = 0.132 s").waitFor();
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  const sheets = page.locator(".handout .diagram-sheet");
  await sheets.first().waitFor({ state: "attached" });
  const spans = await sheets.evaluateAll((all) => all.map(({ dataset }) => `${dataset.fromUs}-${dataset.toUs}`));
  assert.deepEqual(spans, ["0-44000", "44000-88000", "88000-132000"]);
});
