// Lectures by hand on a projector. Each answers a question of the class, and its link is replayed elsewhere.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { assertSafe, becomes, chooseScenario, frame, isInSight, paused, switchView, useTool } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

const PROJECTOR = { fragment: "#projector", viewport: { width: 1280, height: 720 }, reducedMotion: "reduce" };

const button = (page, name) => page.getByRole("button", { name, exact: true });
const server = (page, name) => page.locator(`[data-node][aria-label^="${name},"]`);
const says = (page, words) => page.locator(".caption").getByText(words).waitFor();

/** Waits for these logs, written as their terms: "12/1/1". */
function logsAre(page, expected) {
  return eventually(page, `the logs ${expected}`, (expected) => {
    const terms = (row) => [...row.querySelectorAll("[data-log]")].map((entry) => entry.dataset.term).join("");
    return [...document.querySelectorAll(".log-row")].map(terms).join("/") === expected;
  }, expected);
}

/** A teacher who counts the clicks, and lets each move play to its end. */
class Teacher {
  clicks = 0;

  constructor(page) {
    this.page = page;
  }

  async press(...targets) {
    for (const target of targets) {
      await (typeof target === "string" ? button(this.page, target) : target).click();
      this.clicks++;
      await paused(this.page);
    }
  }

  elect(name) {
    return this.press(server(this.page, name), "Make it the leader");
  }

  choose(name, item) {
    return this.press(server(this.page, name), item);
  }

  /** Delivers the latest message on each of these links: "S1 → S2". */
  deliver(...links) {
    return this.press(...links.map((link) => this.page.getByRole("button", { name: `${link}: deliver` }).last()));
  }

  copy(index, ...names) {
    return this.press(...names.map((name) => `Copy to ${name} up to entry ${index}`));
  }
}

/** Opens the link of a lecture in another profile, and goes from its first logs to its last with Page Down. */
async function replay(page, newProfile, first, last) {
  const moves = await page.locator(".moves li").allTextContents();
  await button(page, "Share and save").click();
  const link = await eventually(page, "the link", () => document.querySelector("dialog[open] textarea")?.value.match(/#s=.*/)?.[0]);
  const { page: other, openPage } = await newProfile();
  await openPage(await link.jsonValue());
  await button(other, "Start").click();
  await logsAre(other, first);
  for (const move of moves.slice(1)) {
    await other.keyboard.press("PageDown");
    await other.locator(".moves [aria-current]").getByText(move).waitFor();
  }
  await logsAre(other, last);
  await assertSafe(other);
}

pageTest("Figure 8 takes 11 clicks to (c), and 23 through both ends", PROJECTOR, async ({ page, newProfile }) => {
  const teacher = new Teacher(page);
  await button(page, "Teach by hand").click();
  await teacher.elect("S1");
  await teacher.copy(2, "S2");
  await teacher.press("Crash S1");
  await teacher.elect("S5");
  await teacher.press("Crash S5", "Restart S1");
  await teacher.elect("S1");
  await teacher.copy(2, "S3");
  await logsAre(page, "124/12/12/1/13");
  await says(page, "S5 could still replace it once it is back");
  assert.equal(teacher.clicks, 11);
  assert.deepEqual(await accessibilityFindings(page), []);

  await teacher.press("Crash S1", "Restart S5");
  await teacher.elect("S5");
  await teacher.press("Restart S1");
  await teacher.copy(2, "S1", "S2", "S3", "S4");
  await logsAre(page, "13/13/13/13/135");
  await teacher.press(button(page, "copy to S3").first());
  await teacher.copy(3, "S2", "S3");
  await says(page, "It is committed");
  assert.equal(teacher.clicks, 23);

  // What if S5 comes back now?
  await teacher.press("Restart S5");
  await teacher.elect("S5");
  await says(page, "S1, S2 and S3 refuse");
  await replay(page, newProfile, "1/1/1/1/1", "124/124/124/1/13");
});

pageTest("The lecture in the manual opens as a lecture, and its messages wait", { reducedMotion: "reduce" }, async ({ page }) => {
  const manual = await readFile(new URL("../../docs/formats.md", import.meta.url), "utf8");
  const [, example] = manual.match(/### A lecture by hand\n.*?```json(.*?)```/s);
  await useTool(page, "Library, script and files");
  await page.locator("[data-opens]").setInputFiles({ name: "lecture.json", mimeType: "application/json", buffer: Buffer.from(example) });
  await page.locator(".moves").getByText("node-0 times out").waitFor();

  await page.keyboard.press("PageDown");
  await becomes(page, "node-0", { role: "candidate" });
  await new Teacher(page).deliver("node-0 → node-1", "node-1 → node-0");
  await becomes(page, "node-0", { role: "leader" });
});

pageTest("Break it leaves a rule out of the lecture at Figure 8 (c)", { ...PROJECTOR, fragment: "#s=paper_figure8_e&t=118000&projector" }, async ({ page }) => {
  const teacher = new Teacher(page);
  await teacher.press("Let it ask S2, with entry 3");
  await says(page, "but does not commit it");
  await teacher.press("Break it …", page.locator('[data-rule="commit-only-current-term"]'), "Let it ask S2, with entry 3");
  await says(page, "and commits it. This rule is left out");
});

pageTest("The repair of Figure 7 takes 8 clicks", PROJECTOR, async ({ page, newProfile }) => {
  const teacher = new Teacher(page);
  await chooseScenario(page, { label: "Figure 7, move by move" });
  // What if (d) wins instead?
  await teacher.elect("(d)");
  await says(page, "(d) wins term 8");
  const left = async (locator) => Math.round((await locator.boundingBox()).x);
  assert.equal(await left(page.locator('[data-log="node-6:5"]')), await left(page.locator('[data-log="node-4:5"]')), "a place moves no entry");
  await teacher.press("Undo");

  teacher.clicks = 0;
  await teacher.elect("leader");
  await teacher.copy(11, "(f)", "(e)", "(d)", "(c)", "(b)", "(a)");
  assert.equal(teacher.clicks, 8);
  const given = "1114455666/111445566/1114/11144556666/111445566677/1114444/11122233333";
  await replay(page, newProfile, given, Array(7).fill("11144556668").join("/"));
});

pageTest("An old leader in a minority loses its entry in 12 clicks", PROJECTOR, async ({ page, newProfile }) => {
  const teacher = new Teacher(page);
  await button(page, "Teach by hand").click();
  await teacher.elect("S1");
  await teacher.press(server(page, "S1"), "Isolate", "Send");
  await teacher.elect("S3");
  await teacher.copy(2, "S4", "S5");
  // What if the old leader gets another request?
  await teacher.press("Add an entry to S1");
  await says(page, "Entry 4 of term 2 is on 1 of 5 voters");
  await becomes(page, "node-0", { role: "leader", commit: "0" });
  await teacher.press("Heal all");
  await teacher.copy(2, "S1");
  await becomes(page, "node-0", { role: "follower", term: "3" });
  assert.equal(teacher.clicks, 12);
  await replay(page, newProfile, "1/1/1/1/1", "13/1/13/13/13");
});

pageTest("A split vote goes message by message, and prints as slides", PROJECTOR, async ({ page, newProfile }) => {
  const teacher = new Teacher(page);
  await button(page, "Teach by hand").click();
  await teacher.press("Crash S5");
  await teacher.choose("S1", "Time out");
  await teacher.deliver("S1 → S2");
  await teacher.choose("S3", "Time out");
  await teacher.deliver("S3 → S2");
  await says(page, "S2 has already voted for S1 in term 2, so it refuses S3.");
  await page.locator(".checked [aria-current]").getByText("It has voted for S1 in term 2.").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  assert.equal(await page.locator('[data-message][data-kind][data-from][data-to][data-motion="held"]').count(), 8);
  await teacher.press(page.getByRole("button", { name: "S1 → S4: all that waits" }), "Lose", "Deliver all");
  await says(page, "Nobody leads");
  await teacher.choose("S3", "Time out");
  await teacher.press("Deliver all");
  await says(page, "S3 leads term 3");
  assert.equal(teacher.clicks, 13);

  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.locator(".slide").nth(9).waitFor({ state: "attached" });
  assert.equal(await page.locator(".slide").count(), 10);
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));

  await switchView(page, "Laboratory");
  await page.locator(":root:not([data-projector])").waitFor();
  await switchView(page, "Play");
  await page.locator(":root[data-projector]").waitFor();
  await replay(page, newProfile, "1/1/1/1/1", "13/13/13/13/1");
});

pageTest("A client's answer is lost, and its append counts once", PROJECTOR, async ({ page }) => {
  const teacher = new Teacher(page);
  await button(page, "Teach by hand").click();
  await teacher.elect("S1");
  await page.getByLabel("Operation").selectOption("append");
  await page.getByLabel("Ask", { exact: true }).selectOption({ label: "S1" });
  await teacher.press("Send");
  await teacher.deliver("c1 → S1");
  await teacher.copy(3, "S2", "S3");
  await teacher.press(page.getByRole("button", { name: "S1 → c1: all that waits" }), "Lose", "Crash S1");
  await teacher.elect("S2");
  await teacher.choose("S2", "Ask again here");
  await page.getByRole("button", { name: "c1 → S2: deliver" }).press("Enter");
  await says(page, "S2 appends the request as entry 5");
  await page.locator(".waiting [data-latest]:focus").waitFor();
  await teacher.press("Deliver all");
  await says(page, "it counts once");
});

/** Returns the texts and the names of elements in which a server has its id, and not the name that the teacher knows. */
function idsOnPage(page) {
  return page.evaluate(() => {
    const texts = [...document.querySelectorAll("body *:not(script, style, textarea)")].flatMap((element) => [
      ...["aria-label", "aria-description", "data-meaning", "aria-valuetext", "title", "placeholder"].map((name) => element.getAttribute(name)),
      ...[...element.childNodes].filter((child) => child.nodeType === Node.TEXT_NODE).map((child) => child.data),
    ]);
    return [...new Set(texts.filter((text) => /node-\d|crash \d/.test(text)))];
  });
}

pageTest("Every part of the page calls a server by its typed name", { firstVisit: true, reducedMotion: "reduce" }, async ({ page }) => {
  const teacher = new Teacher(page);
  const found = new Set();
  const look = async () => (await idsOnPage(page)).forEach((text) => found.add(text));
  await button(page, "Teach by hand").click();
  await teacher.elect("S1");
  await teacher.copy(2, "S2");
  await teacher.press("Crash S5");
  await look();
  await button(page, "Let it run").click();
  await page.locator('[data-message][data-from="node-2"][data-to="node-0"]').first().waitFor({ state: "attached" });
  await look();
  await page.keyboard.press("m");
  await page.locator(".message-card").getByText(/^S\d → S\d$/).waitFor();
  await look();
  await switchView(page, "Laboratory");
  await look();
  for (const item of [server(page, "S1"), server(page, "S5"), page.locator('[data-log="node-0:2"]')]) {
    await page.keyboard.press("Escape");
    await item.click();
    await look();
  }
  for (const tab of await page.getByRole("tab").all()) {
    await tab.click();
    await look();
  }
  assert.deepEqual([...found], []);
});

const PHONE = { firstVisit: true, viewport: { width: 390, height: 844 }, hasTouch: true, reducedMotion: "reduce" };

pageTest("Keys and touch make the moves, and the run goes on when it is let", PHONE, async ({ page }) => {
  await button(page, "Menu").tap();
  await button(page, "Teach by hand").tap();
  await server(page, "S2").press("l");
  await button(page, "Add an entry to S2").press("Enter");
  await button(page, "Copy to S1 up to entry 3").tap();
  await logsAre(page, "122/122/1/1/1");
  await page.getByRole("grid").press("PageUp");
  await logsAre(page, "1/122/1/1/1");
  await page.keyboard.press("PageDown");
  await server(page, "S1").tap();
  await button(page, "Make it the leader").tap();
  await button(page, "Let it run").tap();
  await logsAre(page, Array(5).fill("1223").join("/"));
});

pageTest("What if covers neither the logs nor the moves", { ...PROJECTOR, fragment: "#s=paper_figure8_e&t=118000&projector" }, async ({ page }) => {
  await logsAre(page, "124/12/12/1/13");
  await button(page, "What if …").click();
  const [entry, menu, moves] = await Promise.all(['[data-log="node-4:2"]', ".what-if", ".moves ol"].map((it) => page.locator(it).boundingBox()));
  assert.ok(entry.y + entry.height <= menu.y && menu.y + menu.height <= moves.y);
});

pageTest("A long typed name stays inside its server", { ...PROJECTOR, fragment: "#logs=Wolverhampton=1/b=1/c=1" }, async ({ page }) => {
  await button(page, "Play from here").click();
  await logsAre(page, "1/1/1");
  const widths = await page.evaluate(() => [".node-name", ".node-body"].map((it) => document.querySelector(`.nodes ${it}`).getBBox().width));
  assert.ok(widths[0] < widths[1], `${widths}`);
});

pageTest("Typed names stand in every panel", { fragment: "#s=paper_figure8_e&t=150000" }, async ({ page }) => {
  const linesWithIds = async () => (await page.locator(".page").innerText()).split("\n").filter((line) => /node-\d|crash \d/.test(line));
  await server(page, "S1").click();
  const found = await linesWithIds();
  await switchView(page, "Laboratory");
  for (const tab of await page.getByRole("tab").all()) {
    await tab.click();
    found.push(...(await linesWithIds()));
  }
  assert.deepEqual(found, []);
});

/** Begins a lecture in which S1 has timed out. */
async function afterTimeout(page) {
  const teacher = new Teacher(page);
  await button(page, "Teach by hand").click();
  await teacher.choose("S1", "Time out");
  return teacher;
}

pageTest("A lecture survives a reload, Enter goes from message to message, and Share offers slides first", PROJECTOR, async ({ page }) => {
  await afterTimeout(page);
  await page.reload();
  await page.getByRole("button", { name: "S1 → S2: deliver" }).press("Enter");
  await page.locator('.waiting [data-from="node-1"]:focus').press("Enter");
  await page.locator('.waiting [data-to="node-2"]:focus').waitFor();

  await button(page, "Share and save").click();
  assert.equal(await page.locator("#share .dialog-body button").first().innerText(), "Print the slides");
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.emulateMedia({ media: "print" });
  await page.locator(".slide").nth(3).waitFor();
  assert.equal(await page.locator(".slide").getByText(/⋯|Page Down/).filter({ visible: true }).count(), 0);
});

pageTest("A waiting message and the button of its menu keep the focus when they move", PROJECTOR, async ({ page }) => {
  await afterTimeout(page);
  for (const [name, width] of [["S1 → S2: all that waits", 1500], ["S1 → S2: deliver", 1280]]) {
    const target = page.getByRole("button", { name });
    await target.focus();
    const frameOfWords = target.locator("rect").first();
    const before = await frameOfWords.getAttribute("x");
    await page.setViewportSize({ width, height: 720 });
    await frameOfWords.and(page.locator(`:not([x="${before}"])`)).waitFor();
    assert.equal(await target.and(page.locator(":focus")).count(), 1, name);
  }
  await page.keyboard.press("Enter");
  await page.locator('.waiting [data-from="node-1"]:focus').waitFor();
});

const heightsOf = (page, selectors) =>
  page.evaluate((all) => all.map((selector) => document.querySelector(selector).getBoundingClientRect().height), selectors);

pageTest("The projector enlarges what the hall reads, and keeps the present move in sight", { ...PROJECTOR, fragment: "#s=paper_figure8_e&t=118000" }, async ({ page }) => {
  const teacher = new Teacher(page);
  await teacher.choose("S2", "Time out");
  await teacher.deliver("S2 → S3");
  const forHall = [".nodes .node-body", ".waiting text", ".caption p", ".checked h2"];
  const forTeacher = [".requests select", ".foot .primary"];
  const hall = await heightsOf(page, forHall);
  const controls = await heightsOf(page, forTeacher);
  await page.keyboard.press("z");
  await eventually(page, "larger servers", (before) => document.querySelector(".nodes .node-body").getBoundingClientRect().height > before, hall[0]);
  await frame(page);
  const enlarged = await heightsOf(page, forHall);
  assert.deepEqual(forHall.filter((_, at) => enlarged[at] <= hall[at]), []);
  assert.deepEqual(await heightsOf(page, forTeacher), controls);
  for (const width of [1280, 900]) {
    await page.setViewportSize({ width, height: 720 });
    await eventually(page, "the present move in its bar", () => {
      const [move, bar] = [".move[aria-current]", ".moves ol"].map((selector) => document.querySelector(selector).getBoundingClientRect());
      return bar.left <= move.left && move.right <= bar.right;
    });
  }
});

pageTest("The button Redo makes a move again", PROJECTOR, async ({ page }) => {
  const teacher = await afterTimeout(page);
  await teacher.press("Undo");
  await becomes(page, "node-0", { role: "follower" });
  await teacher.press("Redo");
  await becomes(page, "node-0", { role: "candidate" });
  await page.getByRole("button", { name: "Redo", disabled: true }).waitFor();
});

pageTest("A teacher asks for a commit, and forbids big moves", PROJECTOR, async ({ page, openPage }) => {
  const teacher = await afterTimeout(page);
  await teacher.press("Deliver all", "Share and save", "Make a lesson of this run");
  const dialog = page.getByRole("dialog", { name: "Make a lesson of this run" });
  await dialog.getByLabel("It is solved when").selectOption({ label: "entry 2 is committed" });
  await dialog.getByLabel("Forbid big moves").check();
  for (const field of await dialog.locator(".author-fields textarea").all()) await field.fill("Commit entry 2.");
  await dialog.getByLabel("Link to the lesson").waitFor();
  const own = new URL(await dialog.getByLabel("Link to the lesson").inputValue()).hash;
  await page.keyboard.press("Escape");
  await openPage(`${own}&step=3`);
  await page.getByRole("button", { name: "Your move" }).waitFor();
  await server(page, "S1").click();
  await button(page, "Time out").waitFor();
  assert.equal(await button(page, "Make it the leader").count(), 0);
  await teacher.press("Time out", "Deliver all");
  await page.locator(".lesson-next").getByText("Next").waitFor();
});

/** Fills in the form for a lesson with this goal, and opens its task. */
async function openOwnTask(page, openPage, goal) {
  await new Teacher(page).press("Share and save", "Make a lesson of this run");
  const dialog = page.getByRole("dialog", { name: "Make a lesson of this run" });
  await dialog.getByLabel("It is solved when").selectOption({ label: goal });
  for (const field of await dialog.locator(".author-fields textarea").all()) await field.fill("Try it.");
  await dialog.getByLabel("Link to the lesson").waitFor();
  await frame(page);
  const own = new URL(await dialog.getByLabel("Link to the lesson").inputValue()).hash;
  await page.keyboard.press("Escape");
  await openPage(`${own}&step=3`);
}

pageTest("A task whose solution does without “Let it run” must be solved by moves", PROJECTOR, async ({ page, openPage }) => {
  const teacher = new Teacher(page);
  await button(page, "Teach by hand").click();
  await teacher.elect("S1");
  await teacher.copy(2, "S2", "S3");
  await openOwnTask(page, openPage, "entry 2 of term 2 is in 3 logs");
  await teacher.press(page.getByRole("button", { name: "Your move" }));
  assert.equal(await button(page, "Let it run").count(), 0);
  await teacher.elect("S1");
  await teacher.copy(2, "S2", "S3");
  await page.getByText("Solved.", { exact: true }).first().waitFor();
});

const LED_BY_S1 = { ...PROJECTOR, fragment: "#logs=S1=1,1,leader/S2=1,1/S3=1" };

pageTest("The goals of a lesson by hand are those that the teacher's moves reach", LED_BY_S1, async ({ page }) => {
  const teacher = new Teacher(page);
  await teacher.press("Play from here");
  await teacher.choose("S1", "Crash");
  await teacher.press("Share and save", "Make a lesson of this run");
  const goals = page.getByLabel("It is solved when");
  await goals.waitFor();
  assert.deepEqual(await goals.locator("option").allTextContents(), ["nobody leads"]);
});

pageTest("A task has “Let it run” if its solution uses it", LED_BY_S1, async ({ page, openPage }) => {
  async function solve() {
    await new Teacher(page).choose("S1", "Crash");
    await button(page, "Let it run").click();
    await page.locator('[data-node][data-role="leader"]').waitFor();
  }
  await new Teacher(page).press("Play from here");
  await solve();
  await button(page, "Pause").click();
  await openOwnTask(page, openPage, "another server than S1 leads");
  await solve();
  await page.getByText("Solved.", { exact: true }).first().waitFor();
});

pageTest("A long value stays within the caption", PROJECTOR, async ({ page }) => {
  const teacher = await afterTimeout(page);
  await page.getByLabel("Ask", { exact: true }).selectOption({ label: "S1" });
  const stage = await page.locator(".ring").boundingBox();
  await page.getByLabel("Value", { exact: true }).fill("值".repeat(80));
  await teacher.press("Send");
  await says(page, "值值值");
  const [room, words] = await Promise.all([".caption p", ".caption p > span"].map((it) => page.locator(it).boundingBox()));
  assert.ok(words.height <= room.height + 1 && words.width <= room.width);
  assert.deepEqual(await page.locator(".ring").boundingBox(), stage);
});

/** Returns the pairs of controls at the foot of the page that lie on each other. Runs in the page. */
function overlappingControls() {
  const all = [...document.querySelectorAll(".foot :is(a, button, input, ol):not(ol *)")];
  const overlap = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 1 && Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 1;
  return all.flatMap((one, at) =>
    all.slice(0, at)
      .filter((other) => overlap(one.getBoundingClientRect(), other.getBoundingClientRect()))
      .map((other) => `${one.ariaLabel ?? one.textContent} on ${other.ariaLabel ?? other.textContent}`));
}

pageTest("The buttons of an embedded lesson lie apart, also in a task by hand", PROJECTOR, async ({ page, newProfile }) => {
  await (await afterTimeout(page)).press("Deliver all", "Share and save", "Make a lesson of this run");
  const dialog = page.getByRole("dialog", { name: "Make a lesson of this run" });
  for (const field of await dialog.locator(".author-fields textarea").all()) await field.fill("Let S1 lead.");
  await dialog.getByText("The right answer").waitFor();
  await frame(page);
  const own = new URL(await dialog.getByLabel("Link to the lesson").inputValue()).hash;
  for (const link of [`${own}&step=3`, "#lesson=3.5"]) {
    const student = await newProfile();
    await student.openPage(`${link}&embed=stage,logs`);
    if (link.startsWith(own)) await new Teacher(student.page).choose("S1", "Time out");
    for (const [width, height] of [[600, 790], [760, 790], [600, 560], [760, 560]]) {
      await student.page.setViewportSize({ width, height });
      await frame(student.page);
      assert.deepEqual(await student.page.evaluate(overlappingControls), [], `${width} × ${height}`);
    }
  }
});

pageTest("The longest checklists and their captions fit on a small projector", { ...PROJECTOR, viewport: { width: 1024, height: 768 } }, async ({ page }) => {
  async function assertAllInSight(lines) {
    await page.locator(".checked li").nth(lines - 1).waitFor();
    await frame(page);
    assert.equal(await page.evaluate(() => scrollY), 0);
    for (const part of await page.locator(".checked :is(h2, li), .caption p, .log-row > .log-name").all()) {
      assert.ok(await isInSight(part), await part.textContent());
    }
  }
  const teacher = new Teacher(page);
  await button(page, "Teach by hand").click();
  await teacher.elect("S1");
  await teacher.press("Add an entry to S1", server(page, "S1"), "Isolate");
  await teacher.elect("S2");
  await teacher.copy(2, "S3", "S4");
  await teacher.press("Heal all");
  await teacher.choose("S2", "Heartbeat");
  await teacher.deliver("S2 → S1");
  await says(page, "S1 replaces its entries 2 to 3");
  await assertAllInSight(5);

  // An answer that confirms an entry, and also counts for a read.
  await teacher.press("Deliver all", "Add an entry to S2");
  await page.getByLabel("Operation").selectOption("get");
  await page.getByLabel("Ask", { exact: true }).selectOption({ label: "S2" });
  await teacher.press("Send");
  await teacher.deliver("c2 → S2");
  await teacher.choose("S2", "Heartbeat");
  await teacher.deliver("S2 → S3", "S3 → S2", "S2 → S4", "S4 → S2");
  await assertAllInSight(6);
});
