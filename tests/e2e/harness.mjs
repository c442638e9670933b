// Defines tests of the page.
//
//   import { pageTest } from "./harness.mjs";
//
//   pageTest("A crashed leader is replaced", async ({ page }) => { … });
//   pageTest("It fits a phone", { viewport: { width: 390, height: 844 } }, async ({ page }) => { … });
//
// A static server serves the page under a path. Each test also fails if the page writes an error to the console, throws
// an exception, fails to load a file, or sends a request to another host.
//
// A test runs once, so it must pass on a machine of any speed:
// - Clicks, taps and keys return when the page has acted (`input.mjs`). Otherwise wait for the result, or for `frame`.
// - A playing run goes on while the test is delayed. If the moment matters, open a link to it, such as `AFTER_ELECTION`.
//   A paused run also takes much less processor time.
// - Notices and lost messages disappear by themselves, but only while the run plays: see `paceFrames`.
// - Motions take real time, also in a paused run. Until its motion is over, an element has `data-change`.
//
// Tests and scripts may rely on these attributes of the page:
//
// | Element | Attributes |
// |---|---|
// | root | `data-view`: `play`, `learn` or `laboratory` |
// | node | `data-node="node-0"`, `data-role` (`follower`, `pre-candidate`, `candidate`, `leader`, `down`, `paused`), `data-term`, `data-commit`, `data-last-index` |
// | link | `data-link="node-0:node-1"`, `data-cut`; `data-led` while a leader leads over it |
// | a write that a server has, and does not know to be committed | `data-copy="node-0"` |
// | message | `data-message` (its id), `data-kind`, `data-from`, `data-to`, `data-motion`: `flying`, `held`, `lost` |
// | log entry: each of the last 40 indexes, even in a fold, and older ones that are unfolded | `data-log="node-0:7"`, `data-term`, `data-state`: `unsynced`, `appended`, `committed`, `applied`; in a message log `known`, `inferred`, `unknown` |
// | key in a state machine | `data-kv="node-0:city"` |
// | in Play on a laptop, the value at the end of a log | `data-row-value="node-0"` |
// | clock | `data-clock`, `data-time-us`, `data-playing` |
// | the run on the screen | `data-source`: `simulation`, `recording` or `live`; `data-lost="true"` while the node that reports a live cluster is silent |
// | in a message log (a `recording`) | `data-rule` on a finding; `data-line` on the line that is shown |
// | timeline | `data-timeline`, `data-from-us`, `data-to-us` (the visible span), `data-end-us` (the end of what is known); in it a slider named *Moment* |
// | marks on the timeline, one SVG path for each kind | `data-mark`: `election`, `crash`, `restart`, `wipe`, `pause`, `cut`, `heal`, `violation` |
// | bar of another branch; a click returns to it | `data-branch` (its name), `data-from-us`, `data-to-us` |
// | row in the list of branches | `data-branch-row` (its name), `data-present` |
// | space-time diagram | `data-diagram`, `data-from-us`, `data-to-us`; `data-lit` while the causes of the selected event are highlighted |
// | operations in the diagram, one SVG path for each outcome | `data-look`: `read`, `write`, `open`, `rejected`, `unknown`, or `broken` (fits into no order of all operations) |
// | odds | `data-odds`, `data-count` (futures); in it `data-chart`: `leader`, `commit`, `availability`, `broken`; an element with `data-seed` opens that future |
// | comparison of two branches | `data-compare`; in it `data-first-difference="node-2:7"` (node, index), and `data-first` on the cells where two logs begin to differ |
//
// While a pointer holds the timeline, the entries inside a fold and the diagram's older past wait for its release.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";

import { launchBrowser } from "./browser.mjs";
import { waitAfterInput } from "./input.mjs";
import { caughtUp, frame } from "./page-actions.mjs";
import { SharedTab } from "./shared-tab.mjs";
import { serveSite } from "./static-server.mjs";
import { TIMEOUT_MS } from "./wait.mjs";

export { eventually, eventuallyAsync, focusReaches } from "./wait.mjs";

/**
 * Minimum time between frames. At the full frame rate, a playing page keeps a processor busy, mostly with drawing.
 * Other values, such as 0 and 120, reveal a test that depends on the speed of the machine.
 */
const FRAME_MS = Number(process.env.MINI_RAFT_FRAME_MS ?? 40);
/** Ends a test whose loop waits for something that never happens. */
const TEST_TIMEOUT_MS = 10 * TIMEOUT_MS;

/** Whether the slow repetitions run too, as in `.ci/run full`. docs/testing.md lists them. */
export const IS_FULL_RUN = Boolean(process.env.MINI_RAFT_FULL);

/** Returns the cases of a sweep: all of them in a full run, and otherwise the first `count`. */
export const sweep = (cases, count = 1) => (IS_FULL_RUN ? cases : cases.slice(0, count));

/** The page as it is published. */
let publishedSite;
/** The same for shared tabs. They load the plain wasm, because to unpack it takes longer than many a test. */
let plainSite;
/** The browsers that are started, by their programs. */
const browsers = new Map();
/** The tabs that wait for another test, by their options. */
const idleTabs = new Map();

before(async () => {
  publishedSite = await serveSite();
  plainSite = await serveSite({ packed: false });
});

after(async () => {
  for (const browser of browsers.values()) await browser.close();
  await publishedSite?.close();
  await plainSite?.close();
});

/**
 * Defines a test of the page. It runs in a tab with empty storage and history, in which the page is open and its wasm has started.
 *
 * Tests with equal options share that tab, until one fails, or adds a route, a listener or a script (`shared-tab.mjs`).
 * A test that opens the page itself, or allows service workers, gets a fresh browser profile. In a full run, all tests do.
 *
 * `options` are Playwright's options for a browser context (viewport, colorScheme, reducedMotion, hasTouch, …) and
 * - `fragment`: opens the page at this fragment, such as "#help";
 * - `firstVisit`: if true, the browser remembers no view, so the plain address opens Play and not the laboratory;
 * - `speed`: the remembered position of the speed slider, from 0 to 100;
 * - `frameMs`: the least time between frames, for a test whose runs are mostly paused;
 * - `open`: if false, the test opens the page itself, with `openPage`;
 * - `serviceWorkers`: "allow" lets the page install its offline worker, which takes time, and hides requests from `route`;
 * - `wholeBrowser`: if true, the test does not use Chromium's headless shell, which is faster but installs no apps;
 * - `allow`: patterns of errors that the test causes on purpose.
 *
 * `body` gets `{ page, context, site, url, openPage, complaints, newProfile }`. `newProfile()` returns
 * `{ page, context, openPage }` of a second visitor, whose page is not open yet.
 */
export function pageTest(name, options, body) {
  if (typeof options === "function") [options, body] = [{}, options];
  const { fragment = "", open = true, allow = [], ...profileOptions } = options;
  const isShared = open && !profileOptions.serviceWorkers && !IS_FULL_RUN;
  const key = JSON.stringify(Object.entries(profileOptions).sort());
  test(name, { timeout: TEST_TIMEOUT_MS }, async (report) => {
    const site = isShared ? plainSite : publishedSite;
    let tab = isShared && idleTabs.get(key);
    if (tab) idleTabs.delete(key);
    const profile = tab ? tab.profile : await createProfile(site, profileOptions, []);
    if (isShared) tab ??= await SharedTab.of(profile, site);
    const { complaints } = profile;
    const unexpected = () => complaints.filter((complaint) => !allow.some((pattern) => pattern.test(complaint)));
    const toClose = new Set([profile.context]);
    const visitorOf = ({ page, context }) => ({ page, context, openPage: (at = fragment) => openPage(page, site.url + at) });
    const newProfile = async () => {
      const other = await createProfile(site, profileOptions, complaints);
      toClose.add(other.context);
      return visitorOf(other);
    };
    try {
      if (open) await openPage(profile.page, site.url + fragment);
      await body({ ...visitorOf(profile), site, url: site.url, complaints, newProfile });
      if (tab && (await tab.reset()) && unexpected().length === 0) toClose.delete(profile.context);
    } catch (failure) {
      // After a panic, the failure itself says only that something did not appear.
      for (const complaint of unexpected()) report.diagnostic(complaint);
      throw failure;
    } finally {
      for (const context of toClose) await context.close();
    }
    assert.deepEqual(unexpected(), [], "the page complained");
    if (!toClose.has(profile.context)) {
      complaints.length = 0;
      idleTabs.set(key, tab);
    }
  });
}

/** Returns a fresh browser profile with one empty tab. The errors of its pages are added to `complaints`. */
async function createProfile(site, { firstVisit = false, speed, frameMs = FRAME_MS, wholeBrowser = false, ...contextOptions }, complaints) {
  const program = (!wholeBrowser && process.env.CHROMIUM_SHELL) || process.env.CHROMIUM;
  if (!browsers.has(program)) browsers.set(program, await launchBrowser(program));
  const context = await browsers.get(program).newContext({ viewport: { width: 1440, height: 900 }, serviceWorkers: "block", ...contextOptions });
  context.setDefaultTimeout(TIMEOUT_MS);
  context.on("page", waitAfterInput);
  watch(context, new URL(site.url).origin, complaints);
  await context.addInitScript(() => addEventListener("TrunkApplicationStarted", () => (window.started = true)));
  await context.addInitScript(paceFrames, frameMs);
  if (!firstVisit) await context.addInitScript(prefer, ["view", "laboratory"]);
  if (speed !== undefined) await context.addInitScript(prefer, ["speed", speed]);
  return { page: await context.newPage(), context, complaints };
}

async function openPage(page, address) {
  await page.goto(address);
  // The page appears after the wasm starts: it first finds out whether a node of a cluster serves it.
  await page.waitForFunction(() => window.started && document.querySelector(".page"));
  // It opens the run of the link in its next frame.
  await frame(page);
  await caughtUp(page);
}

/**
 * Runs in the page. Delays each frame by `ms`, and for as long as `window.holdsFrames` is true. The time of the frames
 * stands still while the run is paused, so a paused page keeps what it shows, however slow the test is.
 */
function paceFrames(ms) {
  const ask = window.requestAnimationFrame.bind(window);
  let lastMs;
  let pausedMs = 0;
  const request = (callback) => setTimeout(() => ask((nowMs) => draw(callback, nowMs)), ms);
  const draw = (callback, nowMs) => {
    if (window.holdsFrames) return request(callback);
    if (document.querySelector('[data-clock][data-playing="false"]')) pausedMs += nowMs - (lastMs ?? nowMs);
    lastMs = nowMs;
    callback(nowMs - pausedMs);
  };
  window.requestAnimationFrame = request;
}

/** Runs in the page. Makes the visitor one who has chosen this preference before. */
function prefer([name, value]) {
  try {
    localStorage[`mini-raft.${name}`] ??= value;
  } catch {
    // A blank page has no storage.
  }
}

/** Returns all findings of an axe-core scan, each as a line: rule, element, explanation. */
export async function accessibilityFindings(page) {
  if (await page.evaluate(() => !window.axe)) {
    // The page's Content-Security-Policy would block a script element.
    await page.evaluate(await readFile(new URL(import.meta.resolve("axe-core/axe.min.js")), "utf8"));
  }
  await frame(page);
  const violations = await page.evaluate(async () => {
    // The scan takes many frames. It must see one state, and no colour in the middle of a fade.
    window.holdsFrames = true;
    for (const animation of document.getAnimations()) animation.finish();
    // A target that has scrolled half under a pinned bar is not too small, so the bars return to their own places.
    const pinned = [...document.querySelectorAll(".page *")].filter((element) => getComputedStyle(element).position === "sticky");
    for (const { style } of pinned) style.bottom = "auto";
    // The default rules run, and the one for the size of targets. To describe every element that passes would take
    // longer than the scan.
    const { violations } = await window.axe.run(document, { rules: { "target-size": { enabled: true } }, resultTypes: ["violations"] });
    for (const { style } of pinned) style.bottom = "";
    window.holdsFrames = false;
    return violations;
  });
  return violations.flatMap(({ id, help, nodes }) => nodes.map(({ target }) => `${id} at ${target.join(" ")}: ${help}`));
}

/** Adds all errors of the pages in this context to `complaints`, and their requests to other hosts. */
function watch(context, origin, complaints) {
  context.on("console", (message) => {
    if (message.type() === "error") complaints.push(`console: ${message.text()}`);
  });
  context.on("weberror", (error) => complaints.push(`exception: ${error.error().stack || error.error()}`));
  context.on("request", (request) => {
    const url = new URL(request.url());
    if (url.protocol.startsWith("http") && url.origin !== origin) complaints.push(`other host: ${url}`);
  });
  context.on("response", (response) => {
    if (response.status() >= 400) complaints.push(`${response.status()}: ${response.url()}`);
  });
  context.on("requestfailed", (request) => {
    const { errorText } = request.failure() ?? {};
    // A request that the page or a closing tab has cancelled is not an error.
    if (errorText !== "net::ERR_ABORTED") complaints.push(`failed: ${request.url()} (${errorText})`);
  });
}
