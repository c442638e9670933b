// What a released version has left in a browser's storage is still there. Its links and files are opened natively, in
// the tests of the page's session.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { eventually, pageTest } from "./harness.mjs";
import { becomes, useTool } from "./page-actions.mjs";

const storageOf = async (release, kind = "local") =>
  JSON.parse(await readFile(new URL(`../data/released/${release}/${kind}-storage.json`, import.meta.url), "utf8"));

const STORAGE = await storageOf("09daaf4");

/** The same keys with values that no first visitor has, because the defaults would hide a key that is not read. */
const CHANGED = {
  ...STORAGE,
  "mini-raft.theme": "dark",
  "mini-raft.tab": "events",
  "mini-raft.speed": "40",
  "mini-raft.letters": "off",
  "mini-raft.tour": "off",
};

const SOLVED = { number: 1, lesson: "01_first_leader", progress: { at: 4, solved: [0] }, state: "done" };
const BEGUN = { number: 0, lesson: "00_why", progress: { at: 1, solved: [] }, state: "begun" };

for (const [name, storage, { number, lesson, progress, state }] of [
  ["09daaf4", STORAGE, SOLVED],
  ["09daaf4 with other preferences", CHANGED, SOLVED],
  ["f528bdad", await storageOf("f528bdad"), BEGUN],
  ["d3c178dd", await storageOf("d3c178dd"), { ...BEGUN, number: 2, lesson: "02_committed" }],
  ["8e0058bf", await storageOf("8e0058bf"), { ...BEGUN, number: 3, lesson: "03_two_leaders", progress: { at: 2, solved: [] } }],
  ["9ae3bc78", await storageOf("9ae3bc78"), { ...BEGUN, number: 2, lesson: "02_committed" }],
  ["ef1546f4", await storageOf("ef1546f4"), { ...BEGUN, number: 2, lesson: "02_committed" }],
  ["bacc30bc", await storageOf("bacc30bc"), { ...BEGUN, number: 2, lesson: "02_committed" }],
  ["f18b11ec", await storageOf("f18b11ec"), { ...BEGUN, number: 2, lesson: "02_committed" }],
  ["12dad978", await storageOf("12dad978"), { ...BEGUN, number: 2, lesson: "02_committed" }],
  ["4b97220c", await storageOf("4b97220c"), { ...BEGUN, number: 2, lesson: "02_committed" }],
  ["5381b188", await storageOf("5381b188"), { ...BEGUN, number: 2, lesson: "02_committed" }],
]) {
  pageTest(`The storage of a released version opens whole: ${name}`, { open: false }, async ({ page, openPage }) => {
    await page.addInitScript((items) => {
      for (const [key, value] of Object.entries(items)) localStorage.setItem(key, value);
    }, storage);
    await openPage();
    await page.locator(`html[data-theme="${storage["mini-raft.theme"]}"]`).waitFor();
    await page.locator(`[role=tab][id$="${storage["mini-raft.tab"]}"][aria-selected=true]`).waitFor();
    assert.equal(await page.getByRole("slider", { name: "Speed" }).inputValue(), storage["mini-raft.speed"]);

    // The page writes its preferences back when it starts.
    const now = await page.evaluate(() => ({ ...localStorage }));
    for (const key of Object.keys(storage).filter((key) => key !== "mini-raft.lessons")) {
      assert.equal(now[key], storage[key], key);
    }
    const { at, solved } = JSON.parse(now["mini-raft.lessons"]).lessons[lesson];
    assert.deepEqual({ at, solved }, progress);

    await useTool(page, "Lessons");
    const item = page.getByRole("list", { name: "Lessons" }).getByRole("listitem").nth(number);
    await item.locator(`[data-state="${state}"]`).waitFor();
    await item.getByRole("button").click();
    await eventually(page, "the step at which the student left", (hash) => location.hash === hash, `#lesson=${number}.${at + 1}`);
  });
}

pageTest("The storage of 5dbb19a3 opens whole, with its language and its solved lesson", { open: false }, async ({ page, openPage }) => {
  const storage = await storageOf("5dbb19a3");
  await page.addInitScript((items) => {
    for (const [key, value] of Object.entries(items)) localStorage.setItem(key, value);
  }, storage);
  await openPage("#view=learn");
  await page.locator('html[lang="zh-Hans"]').waitFor();
  await page.locator('[data-state="done"]').first().waitFor();
  const { at, solved, answer } = JSON.parse(await page.evaluate(() => localStorage["mini-raft.lessons"])).lessons["00_why"];
  assert.deepEqual({ at, solved, answer }, { at: 6, solved: [0], answer: [{ choice: 0 }] });
});

for (const release of ["07cc78c8", "e477c532", "373fd29b"]) {
  pageTest(`The storage of ${release}, which has only preferences, opens whole`, { open: false }, async ({ page, openPage }) => {
    const storage = await storageOf(release);
    await page.addInitScript((items) => {
      for (const [key, value] of Object.entries(items)) localStorage.setItem(key, value);
    }, storage);
    await openPage();
    await page.locator(`[role=tab][id$="${storage["mini-raft.tab"]}"][aria-selected=true]`).waitFor();
    assert.equal(await page.getByRole("slider", { name: "Speed" }).inputValue(), storage["mini-raft.speed"]);
  });
}

// In Play, three servers were crashed and the last crash was undone. In the lecture, node-3 was crashed.
for (const release of ["4b97220c", "5381b188"]) {
  pageTest(`The bookmarks of ${release} open with what can be redone`, { open: false, firstVisit: true }, async ({ page, openPage }) => {
    await page.addInitScript((items) => {
      for (const [key, value] of Object.entries(items)) sessionStorage.setItem(key, value);
    }, await storageOf(release, "session"));
    await openPage("#view=play");
    for (const name of ["node-0", "node-1"]) await becomes(page, name, { role: "down" });
    assert.equal(await page.locator('[data-role="down"]').count(), 2);
    await page.keyboard.press("Control+Shift+Z");
    await becomes(page, "node-2", { role: "down" });
    await page.getByRole("button", { name: /Teach by hand/ }).click();
    await becomes(page, "node-3", { role: "down" });
    assert.equal(await page.locator('[data-role="down"]').count(), 1);
  });
}

for (const [fragment, hooks] of [
  ["#lesson=0", ["kv"]],
  ["#decide=17", ["log"]],
  ["#questions=1.1", []],
]) {
  pageTest(`Scripts find their attributes although a card needs little of the run: ${fragment}`, { fragment }, async ({ page }) => {
    await page.locator(".card.lesson").waitFor();
    // The first button stores a value.
    if (hooks.includes("kv")) await page.locator(".lesson-next").click();
    for (const hook of ["node", "clock", ...hooks]) await page.locator(`[data-${hook}]`).first().waitFor();
    for (const hook of ["source", "timeline"]) await page.locator(`[data-${hook}]`).first().waitFor({ state: "attached" });
    const servers = await page.locator("[data-node]").count();
    assert.equal(await page.locator("[data-link]").count(), servers * (servers - 1));
    assert.equal(await page.locator("[data-node]:not(:visible)").count(), 0);
  });
}

pageTest("While a question is about two servers, a click on any server offers its power", { fragment: "#decide=17" }, async ({ page }) => {
  await page.locator(".bystander").first().waitFor();
  for (const node of await page.getByRole("button", { name: /^node-\d, / }).all()) {
    await node.click();
    await page.getByRole("button", { name: /^(Crash|Restart)$/ }).waitFor();
    await page.keyboard.press("Escape");
    await page.locator(".node-menu").waitFor({ state: "hidden" });
  }
});
