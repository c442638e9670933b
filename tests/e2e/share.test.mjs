// Scenarios and sharing: a run can be saved as a link, a file or a picture, and a link or a file opens it again. The
// page says what is wrong with an invalid link or file, and continues to work.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { AFTER_COMMIT, AFTER_ELECTION, FAST, choose, chooseScenario, embedCode, frame, goTo, leader, passes, pause, paused, play, send, speed, time, unfold, useTool } from "./page-actions.mjs";
import { accessibilityFindings, eventually, focusReaches, pageTest } from "./harness.mjs";

/** Returns the state of all nodes, from their attributes on the stage. */
function nodes(page) {
  return page
    .locator("[data-node]")
    .evaluateAll((all) => all.map(({ dataset: { node, role, term, commit, lastIndex } }) => [node, role, term, commit, lastIndex]));
}

async function openShare(page) {
  if (page.viewportSize().width < 400) await page.getByRole("button", { name: "Menu" }).click();
  await page.getByRole("button", { name: "Share and save" }).click();
  // The dialog gets its link in the next frame.
  await frame(page);
  return page.getByRole("dialog", { name: "Share and save this run" });
}

async function openScenarios(page) {
  await useTool(page, "Library, script and files");
  // The dialog gets its script in a later frame, which would mix with a text that is typed meanwhile.
  await eventually(page, "the script", () => document.querySelector("#scenarios textarea")?.value);
  await frame(page);
  return page.getByRole("dialog", { name: "Scenarios" });
}

async function linkOf(page) {
  const dialog = await openShare(page);
  const field = dialog.getByRole("textbox", { name: "Link", exact: true });
  await eventually(page, "a link", () => document.querySelector("#share textarea")?.value.includes("#s=1."));
  const link = await field.inputValue();
  await page.keyboard.press("Escape");
  return link;
}

/** Crashes the leader of a paused run, and goes to a moment after the next election. */
async function someRun(page) {
  const { name } = await leader(page);
  await choose(page, name, "Crash");
  await goTo(page, 1_200);
  await leader(page, { term: 2 });
}

async function saved(page, button) {
  const dialog = await openShare(page);
  await unfold(page, / as (SVG|PNG)$/.test(button) ? "Pictures and paper" : "Files for programs");
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    dialog.getByRole("button", { name: button, exact: true }).click(),
  ]);
  const text = await readFile(await download.path());
  await page.keyboard.press("Escape");
  return { name: download.suggestedFilename(), text };
}

pageTest("A link opens the same moment of the same run, paused", AFTER_COMMIT, async ({ page, context }) => {
  await someRun(page);
  const link = await linkOf(page);
  assert.ok(link.length < 1_000, `${link.length} letters`);
  const other = await context.newPage();
  await other.goto(link);
  await other.locator(`[data-clock][data-time-us="${await time(page)}"]`).waitFor();
  await paused(other);
  assert.equal(await time(other), await time(page));
  assert.deepEqual(await nodes(other), await nodes(page));
  for (const each of [page, other]) {
    // A page in the background does not draw.
    await each.bringToFront();
    for (let step = 0; step < 5; step++) await each.keyboard.press("ArrowRight");
  }
  assert.deepEqual(await nodes(other), await nodes(page));
  assert.deepEqual(await accessibilityFindings(other), []);
  assert.equal(await other.locator(".notice").count(), 0);
});

pageTest("The link is copied, and the page says so", { permissions: ["clipboard-read", "clipboard-write"] }, async ({ page }) => {
  await pause(page);
  const dialog = await openShare(page);
  await dialog.getByRole("button", { name: "Copy link" }).click();
  await dialog.getByText("Copied.").waitFor();
  assert.match(await page.evaluate(() => navigator.clipboard.readText()), /#s=default&t=\d+$/);
});

for (const [fragment, fault] of [
  ["#s=1.AAAA", "a part of it is missing or was changed"],
  ["#s=9.AAAA", "it does not begin with the version that this page reads"],
  ["#s=1.AA,AA%3Cscript%3Ealert(1)%3C/script%3E", "a link has no letter"],
  [`#s=1.${"A".repeat(9_000)}`, "no link is longer than 8192"],
  ["#s=1.AAAA&t=-5", "t: expected whole microseconds"],
]) {
  pageTest(`The page says what is wrong with a link: ${fault}`, { ...FAST, fragment }, async ({ page }) => {
    await page.getByRole("alert").getByText(fault).waitFor();
    assert.equal(await page.locator("[data-clock]").getAttribute("data-playing"), "false");
    await play(page);
    await leader(page);
    assert.equal(await page.getByRole("combobox", { name: "Scenario" }).inputValue(), "0");
  });
}

pageTest("A link that is opened in the same page replaces the run", AFTER_COMMIT, async ({ page }) => {
  await someRun(page);
  const link = await linkOf(page);
  const at = await time(page);
  await chooseScenario(page, { index: 2 });
  await page.evaluate((hash) => (location.hash = hash), new URL(link).hash);
  await page.locator(`[data-clock][data-time-us="${at}"]`).waitFor();
  await page.evaluate(() => (location.hash = "#s=1.broken"));
  await page.getByRole("alert").getByText("The link cannot be opened").waitFor();
});

pageTest("A saved run opens as the same run", AFTER_COMMIT, async ({ page }) => {
  await someRun(page);
  const before = [await time(page), await nodes(page)];
  const file = await saved(page, "Scenario");
  assert.equal(file.name, "five-nodes-and-a-client.json");
  assert.equal(JSON.parse(file.text).steps[0].do, "crash");
  await chooseScenario(page, { index: 2 });
  const dialog = await openScenarios(page);
  await dialog.locator("input[type=file]").setInputFiles({ name: "run.json", mimeType: "application/json", buffer: file.text });
  await page.getByText("Opened run.json.").waitFor();
  await goTo(page, before[0] / 1_000);
  const roles = (list) => list.map(([node, role, term]) => [node, role, term]);
  assert.deepEqual(roles(await nodes(page)), roles(before[1]));
});

pageTest("A file can be dropped on the page; the page says where an invalid one has its error, and keeps the run", AFTER_ELECTION, async ({ page }) => {
  const drop = (name, text) =>
    page.evaluate(
      ([name, text]) => {
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([text], name));
        document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
      },
      [name, text],
    );
  await drop("bad.json", '{"version":1,"nodes":3,"until_ms":9,"steps":[{"at_ms":1,"do":"<img src=x onerror=alert(1)>"}]}');
  await page.getByRole("alert").getByText('steps[0].do: unknown action "<img src=x').waitFor();
  assert.equal(await page.locator("[data-node]").count(), 5);
  await drop("good.json", '{"version":1,"name":"Seven","nodes":7,"until_ms":9000}');
  await eventually(page, "seven nodes", () => document.querySelectorAll("[data-node]").length === 7);
  assert.equal(await page.getByRole("combobox", { name: "Scenario" }).locator("option:checked").textContent(), "Seven");
});

pageTest("The script can be edited by keyboard alone; after an error, the text is kept", AFTER_ELECTION, async ({ page }) => {
  await page.getByRole("button", { name: "Tools" }).press("Enter");
  await page.getByRole("button", { name: "Library, script and files" }).focus();
  await page.keyboard.press("Enter");
  const dialog = page.getByRole("dialog", { name: "Scenarios" });
  const script = dialog.getByRole("textbox", { name: "Script of this run" });
  await eventually(page, "the script", () => document.querySelector("#script")?.value.includes('"nodes": 5'));
  const text = await script.inputValue();
  const wrong = text.replace('"nodes": 5', '"nodes": 50');
  await script.fill(wrong);
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await dialog.getByRole("alert").getByText("nodes: expected a whole number from 1 to 9, found the number 50").waitFor();
  assert.equal(await script.inputValue(), wrong);
  await focusReaches(page, "#script");
  await script.fill(text.replace('"nodes": 5', '"nodes": 4').replace('"loss": 0.0', '"loss": 0.25'));
  await dialog.getByRole("button", { name: "Run this script" }).click();
  await dialog.waitFor({ state: "hidden" });
  await eventually(page, "four nodes", () => document.querySelectorAll("[data-node]").length === 4);
});

pageTest("The library shows each scenario with a picture, and opens it", AFTER_ELECTION, async ({ page }) => {
  const dialog = await openScenarios(page);
  const cards = dialog.getByRole("list", { name: "Library" }).getByRole("button");
  assert.equal(await cards.count(), await page.getByRole("combobox", { name: "Scenario" }).locator("option").count());
  assert.equal(await cards.locator("svg").count(), await cards.count());
  assert.deepEqual(await accessibilityFindings(page), []);
  await cards.filter({ hasText: "Figure 7: six ways" }).click();
  await dialog.waitFor({ state: "hidden" });
  await eventually(page, "seven nodes", () => document.querySelectorAll("[data-node]").length === 7);
});

pageTest("At the end of a scenario, the page lists the expectations that did not come true", async ({ page }) => {
  const text = JSON.stringify({
    version: 1,
    name: "Short",
    nodes: 3,
    until_ms: 800,
    expect: [{ at_ms: 700, leader: true }, { term: 9 }],
  });
  const dialog = await openScenarios(page);
  await dialog.getByRole("textbox", { name: "Script of this run" }).fill(text);
  await dialog.getByRole("button", { name: "Run this script" }).click();
  // The open dialog blocks the slider, and the scenario sets its own speed.
  await dialog.waitFor({ state: "hidden" });
  await frame(page);
  await speed(page, 80);
  await page.getByText("The scenario ends at 0.800 s: 1 of 2 expectations did not come true.").waitFor();
  await page.getByText("✕ at 0.800 s").waitFor();
  assert.equal(await page.getByText("at 0.700 s").count(), 0, "what came true is the scenario's own test");
});

pageTest("A run can be exported as a trace, a Rust test and a ShiViz log", AFTER_COMMIT, async ({ page }) => {
  await someRun(page);
  const trace = await saved(page, "Trace");
  const lines = trace.text.toString().trim().split("\n").map((line) => JSON.parse(line));
  assert.equal(lines[0].ev, "start");
  assert.deepEqual([lines.at(-1).ev, lines.at(-1).t_us], ["end", await time(page)]);
  assert.match((await saved(page, "Rust test")).text.toString(), /#\[test\]\nfn saved_run_five_nodes/);
  const log = (await saved(page, "ShiViz log")).text.toString();
  assert.match(log, /^(?<host>\S*) (?<clock>{.*})\n(?<event>.*)/);
});

pageTest("A long trace shows its progress, is saved whole, and opens again", { fragment: "#s=default&t=60000000" }, async ({ page }) => {
  await eventually(page, "the linked moment", () => document.querySelector("[data-clock]").dataset.timeUs === "60000000");
  await page.evaluate(() => {
    const look = () => (window.progress ||= document.querySelector("[data-saving]:not([hidden])")?.textContent);
    new MutationObserver(look).observe(document.body, { subtree: true, attributeFilter: ["hidden"] });
  });
  const { name, text } = await saved(page, "Trace");
  assert.match(await page.evaluate(() => window.progress), /^Saving .*\.jsonl … \d+ %$/);
  assert.ok(text.length > 4 << 20, "the page reads it in several pieces");
  await openScenarios(page);
  await page.locator("[data-opens]").setInputFiles({ name, mimeType: "application/jsonl", buffer: text });
  await page.getByText("with the same events, byte for byte").first().waitFor();
});

for (const drawing of ["Stage", "Diagram"]) {
  pageTest(`The ${drawing.toLowerCase()} is saved as SVG and as PNG`, AFTER_COMMIT, async ({ page }) => {
    await someRun(page);
    await page.locator("#tab-inspector").click();
    const svg = (await saved(page, `${drawing} as SVG`)).text.toString();
    assert.match(svg, /^<svg[^>]*xmlns="http:\/\/www\.w3\.org\/2000\/svg"/);
    assert.match(svg, /style="[^"]*fill:/);
    assert.match(svg, /node-4/);
    const png = (await saved(page, `${drawing} as PNG`)).text;
    assert.deepEqual([...png.subarray(0, 4)], [0x89, 0x50, 0x4e, 0x47]);
    assert.ok(png.length > 20_000, `${png.length} bytes`);
    assert.equal(await page.locator("#tab-inspector").getAttribute("aria-selected"), "true", "the tab that was open is");
  });
}

pageTest("Pictures are saved although a key and a value have control characters", AFTER_COMMIT, async ({ page }) => {
  const [key, value] = ["k\u0001", "a\u000b\uffffb"];
  await send(page, "Set", { key, value });
  await goTo(page, 420);
  for (const drawing of ["Stage", "Diagram"]) {
    const svg = (await saved(page, `${drawing} as SVG`)).text.toString();
    assert.match(svg, /k\ufffd/, drawing);
    // Only a picture that is well-formed can be painted.
    assert.deepEqual([...(await saved(page, `${drawing} as PNG`)).text.subarray(1, 4)], [0x50, 0x4e, 0x47], drawing);
    assert.doesNotMatch(svg, /[\u0001\u000b\uffff]/, drawing);
  }
});

pageTest("The saved stage has the logs and the marks of What if", { fragment: "#s=commit_figure8_old_term_not_counted&t=109000" }, async ({ page }) => {
  for (const key of ["v", "f"]) await page.keyboard.press(key);
  const svg = (await saved(page, "Stage as SVG")).text.toString();
  for (const part of [/>could win/, /class="slide-label"[^>]*>x = term 2/, /class="slide-unsafe"/]) assert.match(svg, part);
});

const IN_PLAY = { fragment: "#s=initial_election&t=600000&view=play" };

pageTest("The saved stage is a column of 680 px, with the caption", IN_PLAY, async ({ page }) => {
  const caption = await page.locator(".caption > p").textContent();
  const svg = (await saved(page, "Stage as SVG")).text.toString();
  assert.equal([...svg.matchAll(/class="slide-caption"[^>]*>([^<]*)/g)].map(([, line]) => line).join(" "), caption);
  assert.equal((await saved(page, "Stage as PNG")).text.readUInt32BE(16), 2 * 680);
});

pageTest("In Play, the diagram is saved too, the stage has what moves on it, and a failure is shown", IN_PLAY, async ({ page }) => {
  assert.match((await saved(page, "Diagram as SVG")).text.toString(), /t1 leader/);
  const pictures = async () => [(await saved(page, "Stage as SVG")).text, (await saved(page, "Stage as PNG")).text];
  const whole = await pictures();
  await page.locator("canvas.animation").evaluate((canvas) => canvas.remove());
  for (const [index, still] of (await pictures()).entries()) assert.ok(whole[index].length > still.length + 2_000);

  await page.evaluate(() => (HTMLCanvasElement.prototype.toBlob = (done) => done(null)));
  const dialog = await openShare(page);
  await unfold(page, "Pictures and paper");
  await dialog.getByRole("button", { name: "Diagram as PNG" }).click();
  await dialog.getByText("nothing was saved").waitFor();
});

pageTest("While logs are typed, they are printed, and not the run behind them", { fragment: "#logs=3/3,3,4/3,3,5" }, async ({ page }) => {
  await page.locator("#typed-text").fill("Ada: 1 2\nBob: 1\nCy: 1 2");
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.emulateMedia({ media: "print" });
  await eventually(page, "the typed logs", () => /Ada/.test(document.body.innerText));
  await page.getByRole("heading", { name: "Type logs" }).waitFor();
  assert.equal(await page.locator(".handout:visible, .run:visible").count(), 0);
});

pageTest("An embedded page shows only the chosen panels, and plays at once", AFTER_COMMIT, async ({ page, openPage }) => {
  await someRun(page);
  const dialog = await openShare(page);
  await unfold(page, "Within another page");
  await dialog.getByRole("checkbox", { name: "play at once" }).check();
  const code = await embedCode(page);
  const source = code.match(/src="([^"]*)"/)[1].replaceAll("&amp;", "&");
  assert.match(source, /&embed=stage,logs&play$/);
  await openPage(new URL(source).hash);
  await page.reload();
  await page.locator(".stage").waitFor();
  await page.locator(".logs").waitFor();
  assert.equal(await page.locator(".side").isVisible(), false);
  assert.equal(await page.locator(".brand").isVisible(), false);
  const since = await time(page);
  await passes(page, 10, since);
});

pageTest("An embedded run plays the author's scene, stops, and plays it again", AFTER_COMMIT, async ({ page, newProfile }) => {
  const { name } = await leader(page);
  await choose(page, name, "Crash");
  await goTo(page, 340);
  await openShare(page);
  const code = await embedCode(page);
  const { page: reader, openPage } = await newProfile();
  await openPage(new URL(code.match(/src="([^"]*)"/)[1].replaceAll("&amp;", "&")).hash);
  assert.equal((await leader(reader)).name, name);
  const end = reader.locator('[data-clock][data-playing="false"][data-time-us="340000"]');
  await play(reader);
  await end.waitFor();
  await reader.getByRole("button", { name: `Restart ${name}` }).click();
  await reader.getByRole("button", { name: "Show it again" }).click();
  await reader.locator(`[data-node="${name}"][data-role="down"]`).waitFor();
  await end.waitFor();
});

pageTest("An embedded answer opens at the step at which it was copied, and the tab names it", { fragment: "#faq=split-brain" }, async ({ page, newProfile }) => {
  assert.equal(await page.title(), `${await page.locator("#faq-question").textContent()} · Mini-Raft`);
  await openShare(page);
  const code = await embedCode(page);
  const { page: reader, openPage } = await newProfile();
  await openPage(new URL(code.match(/src="([^"]*)"/)[1].replaceAll("&amp;", "&")).hash);
  await reader.locator(".foot").getByText(/^1 of \d/).waitFor();
});

pageTest("The dialogs fit on a phone", { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }, async ({ page }) => {
  for (const open of [openShare, openScenarios]) {
    const dialog = await open(page);
    await dialog.waitFor();
    const wide = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
    assert.equal(wide, false);
    const box = await dialog.boundingBox();
    assert.ok(box.x >= 0 && box.x + box.width <= 390, JSON.stringify(box));
    await page.getByRole("button", { name: "Close" }).click();
    await dialog.waitFor({ state: "hidden" });
  }
});
