// The laboratory's middle column on a laptop, and the size of its words in a large window.

import assert from "node:assert/strict";
import { readFile, readdir } from "node:fs/promises";

import { pageTest } from "./harness.mjs";
import { frame, goTo, isInSight, leader, openTools, select, useTool } from "./page-actions.mjs";

const LAPTOP = { width: 1366, height: 650 };
const DESKTOP = { width: 1920, height: 1080 };
const SCENARIOS = new URL("../../scenarios/", import.meta.url);

/** Opens a scenario in the laboratory at a moment. */
async function open(page, scenario, us) {
  await page.evaluate((link) => (location.hash = link), `s=${scenario}&t=${us}&view=laboratory`);
  await frame(page);
  await page.locator(`[data-clock][data-time-us="${us}"]`).waitFor();
  await frame(page);
}

/** Returns what is wrong with the middle column. */
function faultsOfColumn(page) {
  return page.evaluate(() => {
    const box = (selector) => document.querySelector(selector).getBoundingClientRect();
    const strip = document.querySelector(".log-scroll");
    const items = [...document.querySelectorAll(".logs > .log-legend > li")].map((item) => item.getBoundingClientRect()).filter(({ width }) => width > 0);
    const faults = [];
    if (document.documentElement.scrollHeight > innerHeight) faults.push("the page scrolls");
    if (strip.scrollWidth > strip.clientWidth + 1) faults.push("the logs scroll");
    if (box(".server-data").bottom > box(".requests").top + 1) faults.push("the form covers the data");
    if (items.some((item) => item.top >= items[0].bottom - 1)) faults.push("the legend has two lines");
    return faults;
  });
}

pageTest("No scenario of five servers scrolls on a laptop, at its start or at a key moment", { viewport: LAPTOP, reducedMotion: "reduce", frameMs: 0 }, async ({ page }) => {
  const faults = [];
  let count = 0;
  let momentCount = 0;
  for (const file of (await readdir(SCENARIOS)).filter((name) => name.endsWith(".json"))) {
    const { nodes, moments = [] } = JSON.parse(await readFile(new URL(file, SCENARIOS), "utf8"));
    if (nodes !== 5) continue;
    count++;
    momentCount += moments.length;
    for (const ms of [0, ...moments.map((moment) => moment.at_ms)]) {
      await open(page, file.replace(".json", ""), Math.round(1000 * ms));
      faults.push(...(await faultsOfColumn(page)).map((fault) => `${file} at ${ms} ms: ${fault}`));
    }
  }
  assert.deepEqual(faults, []);
  assert.ok(count > 30, `${count} scenarios`);
  assert.ok(momentCount > count, `${momentCount} key moments`);
});

pageTest("After a crash, a split and a request, the column fits a laptop with the answer", { viewport: LAPTOP, fragment: "#s=default&t=1000000&view=laboratory" }, async ({ page }) => {
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const act = async (name) => {
    await select(page, "node-3");
    await press(name);
    await page.keyboard.press("Escape");
  };
  await act("Crash");
  await goTo(page, 1600);
  await act("Restart");
  await goTo(page, 2000);
  await page.getByRole("button", { name: /^Split/ }).click();
  await press("Send");
  await goTo(page, 2900);
  await page.locator(".state-request").getByText("outcome unknown").waitFor();
  await page.locator(".entry[data-term-only][data-skipped]").first().waitFor();
  assert.deepEqual(await faultsOfColumn(page), []);
  const heights = await page.locator(".log-row").evaluateAll((rows) => rows.map((row) => row.offsetHeight + parseFloat(getComputedStyle(row).marginTop)));
  assert.ok(Math.max(...heights) - Math.min(...heights) <= 1, `neither a role nor a skipped entry stretches a row: ${heights}`);
});

pageTest("Entries shrink to their terms, and the newest and the selected one have their words", { viewport: LAPTOP, fragment: "#s=default&t=3000000&view=laboratory" }, async ({ page }) => {
  const entries = page.locator('.log-row > [data-log^="node-0:"]');
  const shrunk = entries.and(page.locator("[data-term-only]"));
  await shrunk.first().waitFor();
  assert.ok((await entries.count()) >= 9);
  for (const entry of await shrunk.all()) assert.ok((await entry.boundingBox()).width >= 20.9);
  assert.ok(await isInSight(entries.last().locator(".entry-value")));

  const chosen = page.locator(`[data-log="${await shrunk.nth(3).getAttribute("data-log")}"]`);
  assert.match(await chosen.innerText(), /\w = \w/, "scripts read its words");
  await chosen.click();
  await chosen.locator(".entry-value").waitFor();
  assert.ok(await isInSight(entries.last().locator(".entry-value")));
  assert.deepEqual(await faultsOfColumn(page), []);
});

pageTest("A selected leader marks the logs, moves no row, and gives way to the bars of safe entries", { viewport: LAPTOP, fragment: "#s=default&t=900000&view=laboratory" }, async ({ page }) => {
  const marks = page.locator('[data-mark="match"], [data-mark="next"]');
  const { name } = await leader(page);
  const lastRow = await page.locator(".log-row").last().boundingBox();
  assert.equal(await marks.count(), 0);
  await select(page, name);
  await page.locator(".log-legend").getByText("match_index").waitFor();
  assert.equal(await marks.count(), 8);
  assert.deepEqual(await page.locator(".log-row").last().boundingBox(), lastRow);
  assert.deepEqual(await faultsOfColumn(page), []);

  await page.keyboard.press("f");
  await page.locator('[data-log][data-safe="yes"]').first().waitFor();
  assert.equal(await marks.count(), 0);
  assert.deepEqual(await faultsOfColumn(page), []);
});

pageTest("The help begins with a legend that draws each mark", { viewport: LAPTOP, fragment: "#s=default&t=900000&view=laboratory" }, async ({ page }) => {
  const look = (element) => ["fill", "stroke", "strokeWidth"].map((name) => getComputedStyle(element)[name]);
  const onStage = await page.locator('[data-role="leader"] > .node-body').evaluate(look);
  await page.keyboard.press("?");
  const samples = page.locator(".help-sample");
  assert.ok(await isInSight(samples.first()));
  assert.deepEqual(await samples.first().locator(".node-body").evaluate(look), onStage);
  const isDrawn = (all) => all.map((sample) => [...sample.querySelectorAll("path, circle, text, .entry, i")].some((part) => part.getBoundingClientRect().width > 5));
  assert.deepEqual(new Set(await samples.evaluateAll(isDrawn)), new Set([true]));
});

/** Returns the words in an element that are drawn smaller than 15 px, and those of its parts that it cuts off sideways. */
async function smallWords(locator) {
  await locator.waitFor();
  await frame(locator.page());
  return locator.evaluate((root) => {
    root.querySelectorAll("details").forEach((details) => (details.open = true));
    const small = new Set();
    const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const element = texts.currentNode.parentElement;
      const isSeen = element.checkVisibility({ visibilityProperty: true }) && !element.closest(".for-screen-readers");
      if (!isSeen || texts.currentNode.data.trim() === "") continue;
      const size = parseFloat(getComputedStyle(element).fontSize) * (element.getScreenCTM?.().d ?? 1);
      // The words of an entry in a fold are only for scripts.
      if (size > 0 && size < 14.99) small.add(`${element.localName}.${element.getAttribute("class") ?? ""}: ${size.toFixed(1)} px`);
    }
    if (root.scrollWidth > root.clientWidth + 1) small.add("it is too narrow");
    return [...small];
  });
}

pageTest("At 1920 × 1080, the words of all tabs, dialogs and menus have at least 15 px", { viewport: DESKTOP, fragment: "#s=default&t=3000000&view=laboratory" }, async ({ page }) => {
  const faults = [];
  const measure = async (name, locator) => faults.push(...(await smallWords(locator)).map((fault) => `${name}: ${fault}`));
  const measureAndClose = async (name, selector) => {
    await measure(name, page.locator(selector).last());
    await page.keyboard.press("Escape");
    await page.locator(selector).waitFor({ state: "detached" });
  };
  const press = (name) => page.getByRole("button", { name }).first().click();

  await measure("logs", page.locator(".logs-column"));
  await measure("form", page.locator(".requests"));
  await select(page, (await leader(page)).name);
  await measure("menu of a server", page.locator(".node-menu"));
  const tabs = await page.getByRole("tab").all();
  assert.equal(tabs.length, 6);
  for (const tab of tabs) {
    await tab.click();
    await measure(await tab.getAttribute("id"), page.locator(".side"));
  }
  await page.keyboard.press("Escape");
  await page.locator(".node-menu").waitFor({ state: "detached" });
  await page.keyboard.press("m");
  await measureAndClose("card of a message", ".message-card");

  for (const id of ["tools", "checks-list", "what-if", "language-menu"]) {
    await page.locator(`[popovertarget="${id}"]:visible`).first().click();
    await measureAndClose(id, ":popover-open");
  }
  await openTools(page);
  await page.locator('[popovertarget="branches"]:visible').first().click();
  await measure("branches", page.locator("#branches"));
  await page.locator('#branches [aria-label="Close"]').click();

  const dialogs = {
    help: () => press("Help"),
    share: () => press("Share"),
    rules: () => press("Break it"),
    odds: () => page.keyboard.press("y"),
    library: () => useTool(page, "Library, script and files"),
    "typed logs": () => useTool(page, "Type logs …"),
    questions: () => page.evaluate(() => (location.hash = "faq")),
  };
  for (const [name, openDialog] of Object.entries(dialogs)) {
    await openDialog();
    await measureAndClose(name, "dialog[open]");
  }
  assert.deepEqual(faults, []);
});
