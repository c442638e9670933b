// The stage alone shows who has a write, who follows whom, and where each message goes.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { NODES, cutIs, frame, goTo, step } from "./page-actions.mjs";

/** The run of Play in the laboratory, whose leader is node-1. */
const LABORATORY = { fragment: "#view=laboratory", viewport: { width: 1440, height: 900 } };
/** The copies of its first write, which is entry 2, are under way. */
const COPYING_MS = 900;

const ledLanes = (page) => page.locator("[data-link][data-led]").evaluateAll((all) => all.map((lane) => lane.dataset.link).sort());
const lanesTo = (followers) => followers.flatMap((name) => [`node-1:${name}`, `${name}:node-1`]).sort();

/** Runs in the page. Returns the words of each server's copy, and the servers in whose log the write is not filled yet. */
function copiesAndLogs() {
  const copies = [...document.querySelectorAll("[data-copy]")].map((it) => `${it.dataset.copy} ${it.textContent}`);
  const open = [...document.querySelectorAll('[data-log$=":2"][data-look="open"]')].map((it) => it.dataset.log.replace(":2", " city = Lima"));
  return { copies, open, dots: document.querySelectorAll('[data-copy="node-1"] .pip').length };
}

pageTest("A write stays at each server for as long as it is open in that server's log", LABORATORY, async ({ page }) => {
  await goTo(page, COPYING_MS);
  assert.deepEqual(await page.evaluate(copiesAndLogs), { copies: ["node-1 city = Lima"], open: ["node-1 city = Lima"], dots: NODES.length });
  const followers = new Set();
  for (let copies = ["node-1"]; copies.length > 0; ) {
    await step(page, "forward");
    await frame(page);
    const shown = await page.evaluate(copiesAndLogs);
    assert.deepEqual(shown.copies, shown.open);
    ({ copies } = shown);
    for (const copy of copies) followers.add(copy);
  }
  assert.equal(followers.size, NODES.length);
});

pageTest("A link is thicker, and has the term's colour, until it is cut or its follower crashes", LABORATORY, async ({ page }) => {
  await goTo(page, COPYING_MS);
  assert.deepEqual(await ledLanes(page), lanesTo(["node-0", "node-2", "node-3", "node-4"]));
  const look = (link) => page.locator(`[data-link="${link}"] .lane-line`).evaluate((line) => ["stroke", "strokeWidth"].map((name) => getComputedStyle(line)[name]));
  const [led, plain] = [await look("node-1:node-4"), await look("node-0:node-4")];
  assert.ok(led[0] !== plain[0] && parseFloat(led[1]) > parseFloat(plain[1]), `${led} and ${plain}`);

  await page.getByRole("button", { name: "Crash node-3" }).click();
  await page.locator('[data-link="node-1:node-4"]').press("Enter");
  await cutIs(page, "node-1", "node-4", true);
  assert.deepEqual(await ledLanes(page), lanesTo(["node-0", "node-2"]));
});

/** Runs in the page. Returns whether the canvas has ink just ahead of each small mark, and just behind it. */
function inkAroundMarks() {
  const middle = (element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return { x: x + width / 2, y: y + height / 2 };
  };
  const canvas = document.querySelector("canvas");
  const { left, top } = canvas.getBoundingClientRect();
  return [...document.querySelectorAll('[data-message][data-motion="flying"]')].map((message) => {
    const [from, to] = [message.dataset.from, message.dataset.to].map((name) => middle(document.querySelector(`[data-node="${name}"] .node-body`)));
    const { x, y } = middle(message.querySelector(".hit"));
    const step = (11 * message.getScreenCTM().a) / Math.hypot(to.x - from.x, to.y - from.y);
    const hasInk = (side) => canvas.getContext("2d").getImageData(x + side * step * (to.x - from.x) - left, y + side * step * (to.y - from.y) - top, 1, 1).data[3] > 0;
    return { ahead: hasInk(1), behind: hasInk(-1) };
  });
}

pageTest("In a still picture, each answer to a heartbeat points at the leader", { ...LABORATORY, fragment: "#s=default&t=900000&view=laboratory" }, async ({ page }) => {
  await frame(page);
  assert.deepEqual(await page.evaluate(inkAroundMarks), Array(4).fill({ ahead: true, behind: false }));
});
