// The lessons, as a student takes them: with clicks, by keyboard, by a link.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { installWalk } from "./course-walk.mjs";
import { IS_FULL_RUN, accessibilityFindings, eventually, focusReaches, pageTest } from "./harness.mjs";
import { LAST_STEP, LESSON_COUNT, card, course, openCourse, pageIs, predict, press, proceed, says, taskIsOpen } from "./lesson-actions.mjs";
import { becomes, choose, chooseScenario, cutIs, frame, isInSight, menu, pause, paused, play, pointOnLane, select, send, speed, switchView, time } from "./page-actions.mjs";

const LAPTOP = { width: 1366, height: 650 };

const kind = (page) => card(page).first().getAttribute("data-page");
const CURRENT_PAGE = ".lesson-steps [aria-current]";
const pageName = (page) => page.locator(CURRENT_PAGE).getAttribute("aria-label");

pageTest("The main button leads through a lesson, and the student solves its task", { fragment: "#lesson=1" }, async ({ page }) => {
  await says(page, "Lesson 1 · step 1 of");
  assert.ok(await card(page).getByRole("button", { name: "Hint" }).isDisabled());
  assert.deepEqual(await accessibilityFindings(page), []);
  await speed(page, 70);
  while ((await kind(page)) === "card") await proceed(page);

  await play(page);
  await page.getByText("First answer the question").first().waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await predict(page, "node-4");
  while ((await kind(page)) === "card") await proceed(page);
  await card(page).locator('[data-sign="mistaken"]').getByText("node-4").waitFor();
  await page.locator('[data-node][data-role="leader"]').waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);

  while ((await kind(page)) !== "task") await proceed(page);
  assert.equal(await time(page), 0, "the task begins at the start");
  await press(page, "Hint");
  await says(page, "Hint 1 of");
  await choose(page, "node-3", "Time out");
  await proceed(page);
  await says(page, "Solved.");
  assert.deepEqual(await accessibilityFindings(page), []);
  await proceed(page);
  await pageIs(page, "idea");
  await openCourse(page);
  await course(page).getByRole("button", { name: /Who becomes the leader.* done$/ }).waitFor();
  assert.match(await course(page).locator("[aria-current]").textContent(), /When is a change safe/);
  await page.getByRole("button", { name: "Begin lesson 2" }).waitFor();
});

pageTest("The essentials have an ending of their own, which offers the other subjects", { fragment: "#lesson=7.6" }, async ({ page }) => {
  const ending = page.getByRole("dialog", { name: "What you know now" });
  await press(page, "Finish the essentials");
  await ending.getByText("You can stop here").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  const markers = await ending.getByRole("list").evaluateAll((lists) => lists.map((list) => getComputedStyle(list).listStyleType));
  assert.deepEqual(markers, ["decimal", "none"], "a lesson has only the number in its button");
  await ending.getByRole("button", { name: /^14 Too far behind/ }).click();
  await says(page, "Lesson 14");
  await ending.waitFor({ state: "hidden" });
  await openCourse(page);
  for (const [name, count] of [["Essential lessons", 8], ["Further lessons", LESSON_COUNT - 8]]) {
    const list = course(page).getByRole("list", { name });
    await list.waitFor();
    assert.equal(await list.locator('[data-sheet="false"]').count(), count);
  }
});

pageTest("The course ends with what the student knows, and with ways to go on", { fragment: `#${LAST_STEP}` }, async ({ page }) => {
  const ending = page.getByRole("dialog", { name: "What you know now" });
  await press(page, "Finish the course");
  assert.equal(await ending.getByRole("link", { name: /paper/ }).getAttribute("href"), "https://raft.github.io/raft.pdf");
  assert.deepEqual(await accessibilityFindings(page), []);
  await ending.getByRole("button", { name: "Common questions" }).click();
  await page.getByRole("dialog", { name: "Common questions" }).waitFor();
  await ending.waitFor({ state: "hidden" });
  await page.keyboard.press("Escape");
  await press(page, "Finish the course");
  await ending.getByRole("button", { name: "All lessons" }).click();
  await course(page).waitFor();
  await ending.waitFor({ state: "hidden" });
});

pageTest("The home of Learn is the course, beside a stage that plays", { viewport: LAPTOP, fragment: "#view=learn" }, async ({ page }) => {
  const [stage, list] = await Promise.all([page.locator(".stage"), course(page)].map((part) => part.boundingBox()));
  assert.ok(list.x >= stage.x + stage.width && list.y === stage.y, "the course has the right column");
  await page.locator('[data-clock][data-playing="true"]').waitFor();
  assert.equal(await page.getByRole("button", { name: "Send" }).count(), 0);
  assert.ok(await isInSight(course(page).getByRole("button", { name: /Figure 8/ })), "all essentials are in sight");
  assert.deepEqual(await accessibilityFindings(page), []);
  // Scripts may wait for the logs at this link.
  await page.locator("[data-log]").first().waitFor();

  await course(page).getByRole("button", { name: /joint consensus/ }).click();
  await says(page, "Lesson 13 · step 1");
  assert.ok(await isInSight(page.locator(".views")), "the page is back at its top");
});

pageTest("A task goes on after a look at the home, by its main button and by Back", { fragment: "#lesson=2.5" }, async ({ page }) => {
  await taskIsOpen(page);
  await choose(page, "node-4", "Crash");
  const goOn = () => page.getByRole("button", { name: "Go on with lesson 2" }).click();
  for (const goBack of [goOn, () => page.goBack(), () => page.reload().then(goOn)]) {
    await openCourse(page);
    await focusReaches(page, "#course [aria-current]");
    await goBack();
    await pageIs(page, "task");
    await becomes(page, "node-4", { role: "down" });
  }
});

pageTest("A question, its choices and its button stand in one column", { viewport: LAPTOP, fragment: "#lesson=7.3" }, async ({ page }) => {
  await pageIs(page, "question");
  const parts = [".logs", ".lesson-place", "#lesson-title", ".lesson-say", ".lesson-question label >> nth=0", ".lesson-question label >> nth=1", ".lesson-next"];
  const boxes = await Promise.all(parts.map((part) => page.locator(part).boundingBox()));
  const stage = await page.locator(".stage").boundingBox();
  for (const [position, box] of boxes.entries()) {
    assert.ok(box.x >= stage.width, `${parts[position]} is beside the stage`);
    const above = boxes[position - 1];
    assert.ok(!above || box.y >= above.y + above.height - 1, `${parts[position]} is below the part before it`);
  }
});

pageTest("A task says when it has failed, and a shown solution does not count", { fragment: "#lesson=1.5" }, async ({ page }) => {
  await taskIsOpen(page);
  await choose(page, "node-0", "Time out");
  await play(page);
  await says(page, "It cannot be done from here");
  await press(page, "Show me");
  await says(page, "That is one way to do it.");
  await press(page, "Try it yourself");
  await taskIsOpen(page);
  await paused(page);
});

pageTest("A goal that is reached after the task is lost gets its tick", { fragment: "#lesson=8.5" }, async ({ page }) => {
  await taskIsOpen(page);
  const { x, y } = await pointOnLane(page, "node-0", "node-2");
  await page.mouse.click(x, y);
  await cutIs(page, "node-0", "node-2", false);
  await play(page);
  await says(page, "It cannot be done from here");
  await paused(page);
  await play(page);
  await card(page).locator('[data-sign="done"]', { hasText: "Make node-0 commit Oslo in term 1" }).waitFor();
  assert.deepEqual(await card(page).locator('[data-sign="failed"] b').allTextContents(), ["Another server has committed it first"]);
});

pageTest("A remark on the server that is down ends when another server is down in its place", { fragment: "#lesson=15.4" }, async ({ page }) => {
  const remark = card(page).getByRole("list", { name: "The parts of the task" }).getByText("The server that is down has missed a committed entry");
  await taskIsOpen(page);
  await choose(page, "node-4", "Crash");
  await send(page, "Set", { key: "city", value: "Oslo" });
  await play(page);
  await remark.waitFor();
  await pause(page);
  await choose(page, "node-0", "Crash");
  await choose(page, "node-4", "Restart");
  await becomes(page, "node-4", { role: "follower" });
  await frame(page);
  assert.equal(await remark.count(), 0);
});

pageTest("The main button plays a task with the timeout that its fields show", { fragment: "#lesson=4.6" }, async ({ page }) => {
  await taskIsOpen(page);
  const shortest = page.getByRole("textbox", { name: /^Election timeout, from/ });
  await shortest.fill("900");
  await press(page, "Start over");
  await page.waitForFunction(() => document.querySelector(".timer-settings input").value === "150");
  await shortest.fill("1500");
  await page.getByRole("textbox", { name: /^… to/ }).fill("3000");
  await press(page, "Play the run");
  await says(page, "Solved.");
  assert.equal(await shortest.inputValue(), "1500");
});

pageTest("Show me fills in the timeout, and says so", { fragment: "#lesson=4.6", viewport: LAPTOP }, async ({ page }) => {
  await press(page, "Show me");
  await says(page, "The election timeout is now");
  await eventually(page, "the fields follow", () => [...document.querySelectorAll(".timer-settings input")].map((it) => it.value).join() === "1500,3000");
  for (const part of [".timer-settings", ".lesson-state"]) assert.ok(await isInSight(page.locator(part)), part);
});

pageTest("A task offers the action that it needs, and ticks its parts", { fragment: "#lesson=13.5" }, async ({ page }) => {
  await select(page, "node-0");
  await menu(page, "node-0").getByRole("button", { name: "Remove", exact: true }).click();
  await play(page);
  await says(page, "1 of 3 done.");
  await card(page).getByRole("img", { name: "done" }).waitFor();
});

pageTest("The form of a task begins with the city that the task asks for", { fragment: "#lesson=13.5" }, async ({ page }) => {
  await eventually(page, "the form has Rome", () => document.querySelector(".request-value input")?.value === "Rome");
});

pageTest("A task names what it forbids, and the menu gives the reason", { fragment: "#lesson=3.5" }, async ({ page }) => {
  await says(page, "Not allowed here: “Crash”");
  await select(page, "node-0");
  const crash = menu(page, "node-0").getByRole("button", { name: "Crash", exact: true });
  assert.ok(await crash.isDisabled());
  assert.ok(await crash.getAttribute("title"));
});

pageTest("A step can be done by hand, also on a projector", { fragment: "#lesson=3.1&projector" }, async ({ page }) => {
  await page.locator("[data-projector]").waitFor();
  await choose(page, "node-0", "Isolate");
  await page.locator(`${CURRENT_PAGE}[aria-label="Step 1, page 2"]`).waitFor();
  await paused(page);
});

pageTest("A click on a server or an entry chooses it as an answer", { fragment: "#lesson=1.2" }, async ({ page, openPage }) => {
  await press(page, "That is my prediction");
  await says(page, "Choose an answer first.");
  for (const node of ["node-0", "node-4"]) await page.locator(`[data-node="${node}"]`).click();
  assert.deepEqual(await page.locator(".node:has(.node-chosen)").evaluateAll((nodes) => nodes.map((node) => node.dataset.node)), ["node-4"]);
  assert.ok(await card(page).getByLabel("node-4", { exact: true }).isChecked());
  assert.equal(await menu(page, "node-4").count(), 0);

  await openPage("#questions=1.4");
  await page.locator('[data-log][aria-selected="false"]').last().click();
  assert.ok(await card(page).getByRole("checkbox").last().isChecked());
  await card(page).getByRole("checkbox").last().uncheck();
  assert.equal(await page.locator('[data-log][aria-selected="true"]').count(), 0);
});

pageTest("A double click or tap turns one page, and the tab Learn leads to the course", { fragment: "#lesson=1.5", hasTouch: true }, async ({ page }) => {
  await choose(page, "node-3", "Time out");
  await proceed(page);
  await says(page, "Solved.");
  await page.locator(".lesson-next").dblclick();
  await frame(page);
  assert.equal(await kind(page), "idea");

  await press(page, "Back");
  // The taps bring their own times, so that a slow machine does not part them.
  const { x, y, width, height } = await page.locator(".lesson-next").boundingBox();
  const client = await page.context().newCDPSession(page);
  const start = Date.now() / 1000;
  for (const [position, type] of ["touchStart", "touchEnd", "touchStart", "touchEnd"].entries()) {
    const touchPoints = type === "touchStart" ? [{ x: x + width / 2, y: y + height / 2 }] : [];
    await client.send("Input.dispatchTouchEvent", { type, touchPoints, timestamp: start + position * 0.06 });
    if (type === "touchEnd") await frame(page);
  }
  await frame(page);
  assert.equal(await kind(page), "idea");

  await switchView(page, "Learn");
  await course(page).waitFor();
});

pageTest("Somebody who goes on clicking goes on turning pages", { fragment: "#lesson=1.5" }, async ({ page }) => {
  await choose(page, "node-3", "Time out");
  await proceed(page);
  await says(page, "Solved.");
  await page.locator(".lesson-next").dblclick();
  await frame(page);
  const idea = await card(page).first().textContent();
  await page.locator(".lesson-next").hover();
  await page.mouse.down({ clickCount: 3 });
  await page.mouse.up({ clickCount: 3 });
  await frame(page);
  assert.notEqual(await card(page).first().textContent(), idea);
});

pageTest("A link is cut in one direction without the laboratory", { fragment: "#lesson=10.5" }, async ({ page }) => {
  const { x, y } = await pointOnLane(page, "node-1", "node-0");
  await page.mouse.click(x, y);
  await page.getByRole("group", { name: "node-0 → node-1" }).getByRole("button", { name: "Heal this direction" }).click();
  await cutIs(page, "node-0", "node-1", false);
  await cutIs(page, "node-1", "node-0", true);
});

pageTest("A snapshot is sent twice, and one copy arrives late", { fragment: "#lesson=14.5" }, async ({ page }) => {
  await taskIsOpen(page);
  await send(page, "Set", { key: "city", value: "Lima" });
  const snapshots = page.locator('[data-kind="install-snapshot"][data-motion="flying"]');
  for (const [name, copies] of [["Duplicate", 1], ["Delay", 2]]) {
    await snapshots.nth(copies - 1).click();
    await page.locator(".message-card").getByRole("button", { name }).click();
    await page.locator(".message-card").waitFor({ state: "detached" });
  }
  await play(page);
  await says(page, "Solved.");
});

pageTest("By keyboard, the main button keeps the focus, and the form is a few keys away", { fragment: "#lesson=1.2" }, async ({ page, openPage }) => {
  const isAt = (selector) => eventually(page, `${selector} has the focus`, (selector) => document.activeElement.matches(selector), selector);
  await card(page).getByLabel("node-0", { exact: true }).focus();
  await page.keyboard.press("Space");
  await page.keyboard.press("Enter");
  await pageIs(page, "card");
  await isAt(".lesson-next");
  const before = await pageName(page);
  await page.keyboard.press("Enter");
  await page.locator(`${CURRENT_PAGE}:not([aria-label="${before}"])`).waitFor();
  await isAt(".lesson-next");

  await openPage("#lesson=2.5");
  await page.locator(".lesson-next").focus();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await isAt(".request *");
  await page.getByRole("button", { name: "To the lesson" }).last().press("Enter");
  await isAt(".lesson-next");
});

pageTest("A task's button is a few keys away from the top of the page and from a server", { fragment: "#lesson=8.5" }, async ({ page }) => {
  const skipWithin = async (presses) => {
    for (let press = 0; press < presses && !(await page.locator(".skip:focus").count()); press++) await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await page.locator(".lesson-next:focus").waitFor();
  };
  await skipWithin(1);
  await page.locator('[data-node="node-0"]').focus();
  await skipWithin(6);
});

pageTest("The page and the run outlast a reload, another view, and another scenario", { fragment: "#lesson=0" }, async ({ page }) => {
  await proceed(page);
  const left = [await pageName(page), await time(page)];
  assert.equal(left[0], "Step 1, page 2");
  const assertKept = async () => {
    await page.locator(".lesson-next").waitFor();
    await frame(page);
    assert.deepEqual([await pageName(page), await time(page)], left);
  };
  await page.reload();
  await assertKept();
  await switchView(page, "Laboratory");
  await switchView(page, "Learn");
  await assertKept();
  await press(page, "Show everything");
  await chooseScenario(page, { index: 2 });
  await press(page, "Back to the lesson");
  await assertKept();
  await press(page, "Show less");
  await page.getByRole("combobox", { name: "Scenario" }).waitFor({ state: "detached" });
  await becomes(page, "node-0", {});
});

pageTest("The progress is saved as a file, and opened in another browser", { fragment: "#lesson=1.2" }, async ({ page, newProfile }) => {
  await predict(page, "node-1");
  await openCourse(page);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Save as a file" }).click()]);
  const buffer = await readFile(await download.path());
  const { page: other, openPage } = await newProfile();
  await openPage("");
  await openCourse(other);
  await other.getByText("Begin lesson 0").waitFor();
  await other.locator("#course input[type=file]").setInputFiles({ name: "p.json", mimeType: "application/json", buffer });
  await other.getByText("Your progress in the lessons").waitFor();
  await openCourse(other);
  await other.getByRole("button", { name: "Go on with lesson 1" }).click();
  await eventually(other, "the step after the question", () => location.hash === "#lesson=1.3");
});

/** Runs in the page. Notes by how much each step of a lesson is too long for the window, before any hint is shown. */
function measureSteps() {
  window.lackingPixels = {};
  window.onPage = () => {
    const isLesson = location.hash.startsWith("#lesson");
    if (isLesson) window.lackingPixels[location.hash] ??= document.documentElement.scrollHeight - innerHeight;
  };
}

async function assertNothingIsCut(page) {
  await installWalk(page);
  const { faults, pages } = await page.evaluate(() => window.walk());
  assert.deepEqual(faults, []);
  assert.ok(pages > 200, `only ${pages} cards`);
}

pageTest("The last card of a lesson links to its section of the paper", { fragment: "#lesson=7", viewport: LAPTOP }, async ({ page }) => {
  await page.locator(".lesson-step").last().click();
  const link = card(page).getByRole("link", { name: "§5.4.2 and Figure 8" });
  assert.equal(await link.getAttribute("href"), "https://raft.github.io/raft.pdf#page=8");
  assert.deepEqual(await accessibilityFindings(page), []);
});

const WALK = { fragment: "#lesson=0", reducedMotion: "reduce", frameMs: 0 };

/** Uses the controls of the stage that a task offers, and waits for each to follow the run. Returns those that it has used. */
async function useControls(page) {
  const used = [];
  const heal = page.getByRole("button", { name: "Heal all" });
  if (await heal.isVisible()) {
    const cuts = page.locator('.lane[data-cut="true"]');
    if ((await cuts.count()) === 0) await page.locator('.lane[tabindex="0"]').press("Enter");
    await heal.click();
    await cuts.first().waitFor({ state: "detached" });
    await heal.and(page.locator(":disabled")).waitFor();
    used.push("Heal all");
  }
  const power = page.locator(".power:visible").first();
  if (await power.isVisible()) {
    const wasOff = await power.getAttribute("data-off");
    await power.press("Enter");
    const switched = power.and(page.locator(`:not([data-off="${wasOff}"])`));
    // Some tasks forbid crashes, and say so.
    await switched.or(card(page).getByText("Not allowed here")).first().waitFor();
    used.push("power");
  }
  return used;
}

// The components outlive the cards here, as they do for a student. A link to a task would build them anew.
pageTest("On a laptop, every card fits without scrolling, and the controls of every task work", { ...WALK, viewport: LAPTOP }, async ({ page }) => {
  await page.evaluate(measureSteps);
  const used = {};
  await page.exposeFunction("onTask", async (address) => {
    used[address] = await useControls(page);
  });
  await assertNothingIsCut(page);
  assert.ok(Object.keys(used).length >= LESSON_COUNT, `only the tasks ${Object.keys(used)}`);
  assert.deepEqual(used["#lesson=10.5"], ["Heal all", "power"]);
  const steps = Object.entries(await page.evaluate(() => window.lackingPixels));
  assert.ok(steps.length > 100, `only ${steps.length} steps`);
  assert.deepEqual(steps.filter(([, lacking]) => lacking > 1), []);
});

if (IS_FULL_RUN) {
  const projector = { ...WALK, fragment: "#lesson=0&projector", viewport: { width: 1280, height: 720 } };
  pageTest("Nothing of any card is cut off on a projector", projector, ({ page }) => assertNothingIsCut(page));
}
