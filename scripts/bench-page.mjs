// Measures the performance of the built page in dist/ in headless Chromium, and prints the results with the goals.
//
//   scripts/with-tools.sh node scripts/bench-page.mjs [PART …]
//
// The parts are arrival, answer, busy, phone, rate, frames, jump, drag, freezes, start, memory and weight (default: all).
// `arrival` also starts a node with target/debug/mini-raft, which must have been built after the page.
//
// With BESIDE=FOLDER, the script also measures the page in that folder, for example an older version, and prints the
// ratio of the results. The two pages take turns, so the ratio is meaningful on a busy machine too. BESIDE_PROGRAM names
// the mini-raft that contains that page.
//
// The work is the same in each run, but the times are meaningful only on an idle machine. This is a measurement, not a
// test: missing a goal is not an error.

import { execFile } from "node:child_process";
import { mkdtemp, readFile, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";

import { launchBrowser } from "../tests/e2e/browser.mjs";
import { waitAfterInput } from "../tests/e2e/input.mjs";
import { frame, leader, passes, pause, play, speed, switchView, useTool } from "../tests/e2e/page-actions.mjs";
import { DIST, serveSite } from "../tests/e2e/static-server.mjs";
import { crowdedMessageLog } from "./crowded-message-log.mjs";
import { throughSlowNetwork } from "./slow-network.mjs";
import { watchFrames } from "./watch-frames.mjs";

/** The simulated time that one press of the key G skips. */
const SECONDS_OF_A_PRESS = 10;
/** The default position of the speed slider: a fiftieth of real time. */
const USUAL_SPEED = 27;
const FAST = 90;
/** Positions of the sliders for a latency of 361 ms, and for duplicating every message. */
const LATENCY = 85;
const DUPLICATION = 100;
/** The number of turns with frames, and the length of each. */
const FRAME_TURNS = 5;
const FRAMES_MS = 4_000;
/** The number of turns with jumps, and of the jumps in each. */
const JUMP_TURNS = 15;
const JUMPS = 20;
/** The number of turns with drags, the moves of the pointer in each drag, and the simulated seconds on the timeline. */
const DRAG_TURNS = 5;
const DRAG_MOVES = 20;
const DRAG_SECONDS = 300;
/** The goals for the longest task of the main thread. */
const SWITCH_GOAL = "100 ms";
const TASK_GOAL = "200 ms";
const MESSAGES_IN_FLIGHT = 500;
const RATE_TURNS = 9;
const LOADS = 7;
const SLOW_LOADS = 3;
/** The number of turns in which the first scenario plays, and the length of each. */
const BUSY_TURNS = 3;
const BUSY_MS = 10_000;
/** The window of a student's laptop. */
const LAPTOP = { width: 1366, height: 650 };
/** A small phone, and how many times slower its processor is. */
const PHONE = { viewport: { width: 360, height: 640 }, isMobile: true, hasTouch: true };
const PHONE_SLOWDOWN = 4;
/** The time between two frames of headless Chromium, if it drops none. */
const FRAME_MS = 1_000 / 60;

/** A scenario with the load of the default one, but without snapshots, so that logs are not compacted. */
const UNCOMPACTED = {
  version: 1,
  name: "A log that grows",
  nodes: 5,
  seed: 199,
  config: { snapshot_every: 0 },
  clients: [{ id: "c1", every_ms: 150, mix: { set: 4, get: 2, cas: 1, delete: 1 }, keys: 4 }],
  until_ms: 3_600_000,
};

const PARTS = { arrival, answer, busy, phone, rate, frames, jump, drag, freezes, start, memory, weight };
const wanted = process.argv.slice(2);
const folders = [DIST, process.env.BESIDE].filter(Boolean).map((folder) => join(resolve(folder), "/"));
const target = process.env.CARGO_TARGET_DIR ?? join(import.meta.dirname, "../target");
const programs = [join(target, "debug/mini-raft"), process.env.BESIDE_PROGRAM];
const browser = await launchBrowser();
const sites = [];
/** The results: the name of the measurement, the number for each page, the function that formats it, and the goal. */
const rows = [];
/** The index of the page that is being measured. */
let turn = 0;
try {
  for (const folder of folders) sites.push(await serveSite({ folder }));
  for (const part of wanted.length ? wanted : Object.keys(PARTS)) {
    console.error(`measuring: ${part} …`);
    // A part yields when it is the other page's turn. The speed of a machine changes from minute to minute.
    const runs = sites.map(() => PARTS[part]());
    for (let done = false; !done; ) {
      for (turn = 0; turn < sites.length; turn += 1) ({ done } = await runs[turn].next());
    }
  }
} finally {
  await browser.close();
  await Promise.all(sites.map((site) => site.close()));
}
const isBeside = sites.length > 1;
print([
  ["", "reached", ...(isBeside ? ["beside", "ratio"] : []), "goal"],
  ...rows.map(({ what, numbers, write, goal }) => {
    const [own, other] = numbers;
    const beside = other === undefined ? ["", ""] : [write(other), (own / other).toFixed(2)];
    return [what, write(own), ...(isBeside ? beside : []), goal];
  }),
]);

/** Records a result of the current page. */
function note(what, number, write, goal = "") {
  const row = rows.find((row) => row.what === what) ?? { what, numbers: [], write, goal };
  if (row.numbers.length === 0) rows.push(row);
  row.numbers[turn] = number;
}

/** Records the median and the 99th percentile of these durations. */
function noteSpans(what, spans, goal) {
  note(`${what}: median`, quantile(spans, 0.5), milliseconds, goal);
  note(`${what}: 99 of 100 at most`, quantile(spans, 0.99), milliseconds);
}

/** Measures how long a first visitor on a slow network waits for the first motion, and for the first click that works. */
async function* arrival() {
  const site = await hostWithGzip();
  const visits = { host: [], node: [] };
  for (let load = 0; load < SLOW_LOADS; load += 1) {
    yield;
    visits.host.push(await firstVisit(site.url));
    if (programs[turn]) visits.node.push(await withCluster(programs[turn], firstVisit));
  }
  await site.close();
  const middle = (from, what) => median(visits[from].map((visit) => visit[what]));
  note("first motion at 1.6 Mbit/s, from a static host with gzip", middle("host", "motion"), seconds, "1.5 s");
  note("first click that works, from that host", middle("host", "click"), seconds, "7 s");
  if (programs[turn]) note("  from a node", middle("node", "click"), seconds, "7 s");
}

/**
 * Returns two times since the request, in milliseconds. At `motion`, a timer of the animation or the program's
 * clock has advanced. At `click`, the strip of a server has opened, which is clicked in every frame.
 */
async function firstVisit(url) {
  const network = await throughSlowNetwork(url);
  const page = await browser.newPage({ viewport: LAPTOP });
  page.setDefaultTimeout(120_000);
  await page.addInitScript(() => {
    const times = {};
    let first;
    const look = () => {
      const time = document.querySelector("[data-clock]")?.dataset.timeUs;
      first ??= time;
      const turned = document.querySelector(".loading-timer path")?.transform.animVal[0]?.angle;
      if (turned > 0 || time !== first) times.motion ??= performance.now();
      if (document.querySelector(".node-menu button")) times.click ??= performance.now();
      else document.querySelector("[data-node]")?.dispatchEvent(new MouseEvent("click", { bubbles: true }));
      if (times.motion && times.click) window.times = times;
      else requestAnimationFrame(look);
    };
    look();
  });
  try {
    await page.goto(network.url, { waitUntil: "commit" });
    return await (await page.waitForFunction(() => window.times)).jsonValue();
  } finally {
    await page.close();
    network.close();
  }
}

/** Measures how long a first visitor on a slow network waits for an answer at its own address, and for its run. */
async function* answer() {
  const site = await hostWithGzip();
  const url = `${site.url}questions/split-brain.html`;
  // An older page has no such address.
  const { ok: hasAnswers } = await fetch(url, { method: "HEAD" });
  const visits = [];
  for (let load = 0; load < SLOW_LOADS; load += 1) {
    yield;
    if (hasAnswers) visits.push(await visitAnswer(url));
  }
  await site.close();
  if (!hasAnswers) return;
  note("an answer can be read at 1.6 Mbit/s, from a static host with gzip", median(visits.map(({ words }) => words)), seconds, "1.5 s");
  note("  its story is ready", median(visits.map(({ run }) => run)), seconds);
}

/** Returns two times since the request, in milliseconds: when the browser painted the `words`, and when the `run` was ready. */
async function visitAnswer(url) {
  const network = await throughSlowNetwork(url);
  const page = await browser.newPage({ viewport: LAPTOP });
  page.setDefaultTimeout(120_000);
  await page.addInitScript(() => {
    new PerformanceObserver((paints) => {
      window.wordsMs ??= paints.getEntries().find(({ element }) => element?.matches("article > p"))?.startTime;
    }).observe({ type: "largest-contentful-paint" });
  });
  try {
    await page.goto(network.url, { waitUntil: "commit" });
    const times = await page.waitForFunction(() => {
      const clock = window.frames[0]?.document.querySelector("[data-clock]");
      return clock && window.wordsMs && { words: window.wordsMs, run: performance.now() };
    });
    return await times.jsonValue();
  } finally {
    await page.close();
    network.close();
  }
}

/** Starts a static host for the current page. */
async function hostWithGzip() {
  const site = await serveSite({ folder: folders[turn], gzip: true });
  // The host compresses a file at its first request. A real one has done that before.
  for (const file of await readdir(folders[turn], { recursive: true })) await fetch(site.url + file, { method: "HEAD" });
  return site;
}

/** Runs five real nodes while `use` gets the address of one. Returns what `use` returns. */
async function withCluster(program, use) {
  const dir = await mkdtemp(join(tmpdir(), "mini-raft-bench-"));
  const run = (command, ...flags) =>
    promisify(execFile)(program, [command, "--dir", join(dir, "cluster"), "--format", "json", ...flags]);
  await run("start", "--base-port", "0");
  try {
    return await use(JSON.parse((await run("status")).stdout).nodes[0].url);
  } finally {
    await run("stop");
    await rm(dir, { recursive: true });
  }
}

/** Measures the part of the time in which the main thread works, while a first visitor watches. */
async function* busy() {
  const turns = [];
  for (let time = 0; time < BUSY_TURNS; time += 1) {
    yield;
    turns.push(await watchPlay({ viewport: LAPTOP }, 1));
  }
  note("main thread busy while the first scenario plays", median(turns.map(({ busy }) => busy)), percent);
  note("  its processor time in ten seconds", median(turns.map(({ processorMs }) => processorMs)), milliseconds);
  note("  layouts in ten seconds", median(turns.map(({ layouts }) => layouts)), whole);
}

/** Measures how smoothly Play runs on a slow phone. */
async function* phone() {
  const turns = [];
  for (let time = 0; time < BUSY_TURNS; time += 1) {
    yield;
    turns.push(await watchPlay(PHONE, PHONE_SLOWDOWN));
  }
  const gaps = turns.flatMap(({ gaps }) => gaps);
  note("frames a second in Play on a slow phone", 1_000 / mean(gaps), whole, "58");
  const dropped = gaps.reduce((sum, gap) => sum + Math.round(gap / FRAME_MS) - 1, 0);
  note("  dropped frames in ten seconds", dropped / BUSY_TURNS, whole);
  note("  from frame to frame: 99 of 100 at most", quantile(gaps, 0.99), milliseconds, "34 ms");
  note("  main thread busy", median(turns.map(({ busy }) => busy)), percent, "50 %");
}

/** Watches Play from its first leader on. Returns the times between frames, and the main thread's work. */
async function watchPlay(device, slowdown) {
  const page = await browser.newPage(device);
  await page.goto(sites[turn].url);
  await leader(page);
  const session = await page.context().newCDPSession(page);
  await session.send("Emulation.setCPUThrottlingRate", { rate: slowdown });
  const workSoFar = await watchWork(page);
  const gaps = await page.evaluate(async (ms) => {
    const times = [await new Promise(requestAnimationFrame)];
    while (times.at(-1) < times[0] + ms) times.push(await new Promise(requestAnimationFrame));
    return times.slice(1).map((time, index) => time - times[index]);
  }, BUSY_MS);
  const work = await workSoFar();
  await page.close();
  return { gaps, ...work };
}

/**
 * Returns a function that tells what the main thread has done from now on: the `busy` part of its time, its `layouts`,
 * and its `processorMs`. Processor time leaves out the time in which the thread waits for other programs.
 */
async function watchWork(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable");
  const metrics = async () =>
    Object.fromEntries((await session.send("Performance.getMetrics")).metrics.map(({ name, value }) => [name, value]));
  const before = await metrics();
  return async () => {
    const after = await metrics();
    const growth = (name) => after[name] - before[name];
    return { busy: growth("TaskDuration") / growth("Timestamp"), layouts: growth("LayoutCount"), processorMs: 1_000 * growth("ThreadTime") };
  };
}

/** Measures how many simulated seconds pass per second, for logs of different lengths. The page records the history. */
async function* rate() {
  // At 100,000 entries, a log is compacted even without snapshots in the scenario. A key press adds about 50 entries,
  // so this log ends a little below that.
  const presses = 20;
  const long = await pausedPage();
  await open(long, UNCOMPACTED);
  await growTo(long, 90_000);
  // The browser compiles the code for speed only after it has run for a while, so both pages run for as long.
  const short = await pausedPage();
  await open(short, UNCOMPACTED);
  await growTo(short, 90_000);
  await Promise.all([rest(long), rest(short)]);
  const rates = { short: [], long: [] };
  const rateOf = async (page) => (presses * SECONDS_OF_A_PRESS) / ((await goOn(page, presses)) / 1_000);
  for (let time = 0; time < RATE_TURNS; time += 1) {
    yield;
    await open(short, UNCOMPACTED);
    await growTo(short, 1_000);
    rates.short.push(await rateOf(short));
    await rest(short);
    rates.long.push(await rateOf(long));
    await rest(long);
  }
  await Promise.all([long.context().close(), short.context().close()]);
  note("simulated seconds a second, from 1,000 entries on", median(rates.short), whole);
  note("  between 90,000 and 100,000 entries", median(rates.long), whole, "as from 1,000");
}

/**
 * Measures frames while the run plays, with about 200 messages in flight and logs of 1,000 entries. Every message
 * arrives twice and takes 360 ms. That is longer than the election timeouts, so all nodes ask for votes again and again.
 */
async function* frames() {
  const page = await pausedPage();
  await open(page, UNCOMPACTED);
  await growTo(page, 1_000);
  await page.getByRole("tab", { name: "Network" }).click();
  const all = (name) => page.getByRole("slider", { name }).first();
  await all("Greatest latency").fill(String(LATENCY));
  await all("Least latency").fill(String(LATENCY));
  await all("Duplication").fill(String(DUPLICATION));
  await speed(page, FAST);
  await play(page);
  await passes(page, 5_000);
  await page.getByRole("tab", { name: "Dashboard" }).click();
  await speed(page, USUAL_SPEED);
  const turns = [];
  for (let time = 0; time < FRAME_TURNS; time += 1) {
    await pause(page);
    await rest(page);
    yield;
    await play(page);
    turns.push(await page.evaluate((ms) => window.watched.follow(ms), FRAMES_MS));
  }
  const [works, gaps, messages] = ["works", "gaps", "messages"].map((name) => turns.flatMap((one) => one[name]));
  noteSpans("the work of a frame", works, "16.7 ms");
  noteSpans("from frame to frame", gaps, "16.7 ms");
  note("  messages in flight, on average", mean(messages), whole, "200");
  await page.context().close();
}

/** Measures jumps between random moments of an hour of history. */
async function* jump() {
  const page = await pausedPage();
  await goOn(page, 3_600 / SECONDS_OF_A_PRESS);
  const spans = [];
  for (let time = 0; time < JUMP_TURNS; time += 1) {
    await rest(page);
    yield;
    spans.push(...(await page.evaluate((count) => window.watched.jumps(".time-track", count), JUMPS)));
  }
  await rest(page);
  noteSpans("a jump in an hour of history", spans, "16.7 ms");
  await page.context().close();
}

/** Measures dragging the laboratory's timeline. A slow hand leaves frames without a move, which the page may fill with work. */
async function* drag() {
  const page = await pausedPage();
  await goOn(page, DRAG_SECONDS / SECONDS_OF_A_PRESS);
  const fast = [];
  const slow = [];
  for (let time = 0; time < DRAG_TURNS; time += 1) {
    yield;
    fast.push(await dragTimeline(page, { from: 0.7, to: 0.3, framesPerMove: 1 }));
    slow.push(await dragTimeline(page, { from: 0.3, to: 0.7, framesPerMove: 2 }));
  }
  note("a frame of dragging the timeline: processor time", median(fast.map(({ moveMs }) => moveMs)), milliseconds, "16.7 ms");
  note("  a move of a slow hand", median(slow.map(({ moveMs }) => moveMs)), milliseconds);
  note("  the release", median(fast.map(({ releaseMs }) => releaseMs)), milliseconds);
  await page.context().close();
}

/** Drags between two fractions of the timeline's width. Returns the processor time of one move, and of the release. */
async function dragTimeline(page, { from, to, framesPerMove }) {
  const { x, y, width, height } = await page.locator(".time-track").boundingBox();
  const positions = Array.from({ length: DRAG_MOVES }, (_, move) => x + width * (from + ((to - from) * (move + 1)) / DRAG_MOVES));
  await page.mouse.move(x + width * from, y + height / 2);
  await page.mouse.down();
  await rest(page);
  const workSoFar = await watchWork(page);
  await page.evaluate((moves) => window.watched.drag(".time-track", moves), { positions, framesPerMove });
  const moved = await workSoFar();
  await page.mouse.up();
  await rest(page);
  const released = await workSoFar();
  return { moveMs: moved.processorMs / DRAG_MOVES, releaseMs: released.processorMs - moved.processorMs };
}

/** Measures the actions that have the most work to do: for how long does each keep the page from answering? */
async function* freezes() {
  yield* switchViews();
  yield* returnToRun("ten minutes", 600);
  yield* returnToRun("an hour", 3_600);
  yield* saveAndOpenTrace();
  yield;
  const page = await pausedPage();
  const buffer = Buffer.from(crowdedMessageLog(MESSAGES_IN_FLIGHT));
  await noteOpening(page, `a message log with ${MESSAGES_IN_FLIGHT} messages in flight`, { name: "crowded.jsonl", mimeType: "text/plain", buffer }, () =>
    page.locator('[data-source="recording"]').first().waitFor(),
  );
  await page.context().close();
}

async function* switchViews() {
  const page = await pausedPage();
  await goOn(page, 6);
  await rest(page);
  yield;
  await noteLongestTask(page, "switching the views, with full logs", SWITCH_GOAL, async () => {
    for (const view of ["Play", "Laboratory", "Play", "Learn", "Laboratory"]) await switchView(page, view);
  });
  await page.context().close();
}

/** Measures the three ways in which the page has to simulate the past of a long run. */
async function* returnToRun(length, seconds) {
  const page = await pausedPage();
  const actions = {
    "a link to a moment": () => followLink(page, `#s=default&t=${seconds * 1e6}`),
    "a reload": () => page.reload(),
    Back: () => page.goBack(),
  };
  for (const [action, act] of Object.entries(actions)) {
    if (action === "Back") {
      await followLink(page, "#s=initial_election&t=1000000");
      await clockShows(page, 1);
      await rest(page);
    }
    yield;
    await noteLongestTask(page, `${action} after ${length}`, TASK_GOAL, async () => {
      await act();
      await clockShows(page, seconds);
    });
  }
  await page.context().close();
}

async function* saveAndOpenTrace() {
  const page = await pausedPage();
  await followLink(page, "#s=default&t=600000000");
  await clockShows(page, 600);
  await page.getByRole("button", { name: "Share and save" }).click();
  await page.getByText("Files for programs").click();
  let download;
  for (const name of ["ShiViz log", "Trace"]) {
    yield;
    await noteLongestTask(page, `saving the ${name} of ten minutes`, TASK_GOAL, async () => {
      [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name, exact: true }).click()]);
      await download.path();
    });
  }
  await page.keyboard.press("Escape");
  yield;
  await noteOpening(page, "that trace", await download.path(), () => page.locator(".notice", { hasText: "byte for byte" }).waitFor());
  await page.context().close();
}

/** Measures the opening of a file, until `opened` returns. */
async function noteOpening(page, what, file, opened) {
  await useTool(page, "Library, script and files");
  await noteLongestTask(page, `opening ${what}`, TASK_GOAL, async () => {
    await page.locator("[data-opens]").setInputFiles(file);
    await opened();
  });
}

/** Records the processor time of the main thread's longest task during an action, and in the frames that follow it. */
async function noteLongestTask(page, what, goal, act) {
  const mark = "main thread";
  await browser.startTracing(page, { categories: ["-*", "disabled-by-default-devtools.timeline", "blink.user_timing"] });
  await act();
  await page.waitForTimeout(300);
  await frame(page);
  // The trace has all threads of the browser.
  await page.evaluate((mark) => void performance.mark(mark), mark);
  const { traceEvents } = JSON.parse(await browser.stopTracing());
  const { pid, tid } = traceEvents.find(({ name }) => name === mark);
  const tasks = traceEvents.filter((event) => event.name === "RunTask" && event.pid === pid && event.tid === tid);
  const longestUs = tasks.reduce((longest, { tdur = 0 }) => Math.max(longest, tdur), 0);
  if (longestUs === 0) throw new Error(`the browser has traced no processor time for ${what}`);
  note(`longest task of ${what}`, longestUs / 1_000, milliseconds, goal);
}

function followLink(page, fragment) {
  return page.evaluate((fragment) => void (location.hash = fragment), fragment);
}

function clockShows(page, seconds) {
  return page.locator(`[data-clock][data-time-us="${seconds * 1e6}"]`).waitFor();
}

/** Measures the time from opening the page with an empty cache until a node is elected. */
async function* start() {
  const spans = { leader: [], wasm: [] };
  for (let load = 0; load < LOADS; load += 1) {
    yield;
    const page = await laboratoryPage();
    await page.addInitScript(() => {
      addEventListener("TrunkApplicationStarted", () => (window.startedMs = performance.now()));
      const look = () => {
        if (document.querySelector('[data-role="leader"]')) window.leaderMs = performance.now();
        else requestAnimationFrame(look);
      };
      requestAnimationFrame(look);
    });
    await page.goto(sites[turn].url);
    await page.waitForFunction(() => window.leaderMs);
    const { startedMs, leaderMs } = await page.evaluate(() => ({ startedMs: window.startedMs, leaderMs: window.leaderMs }));
    spans.wasm.push(startedMs);
    spans.leader.push(leaderMs);
    await page.context().close();
  }
  note("from an empty browser to the first leader", median(spans.leader), milliseconds, "2,000 ms");
  note("  of which until the page stands", median(spans.wasm), milliseconds);
}

/** Measures the memory of the page after different numbers of simulated hours. */
async function* memory() {
  const page = await pausedPage();
  const session = await page.context().newCDPSession(page);
  for (const hours of [1, 5, 10]) {
    await growOn(page, hours);
    await session.send("HeapProfiler.collectGarbage");
    const { usedSize } = await session.send("Runtime.getHeapUsage");
    const wasm = await page.evaluate(() => window.watched.wasmBytes());
    const goal = hours === 10 ? "as after 5" : "";
    note(`memory after ${hours} h: wasm`, wasm, megabytes, goal);
    note(`memory after ${hours} h: scripts`, usedSize, megabytes, goal);
  }
  await page.context().close();
}

/** Measures what an English visitor downloads from a static host, which compresses each file with gzip. */
async function* weight() {
  // The folder of the questions is left out: a visitor gets its pages only by opening them.
  const entries = await readdir(folders[turn], { withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ name }) => join(folders[turn], name));
  const wanted = paths.filter((path) => !/\.(br|gz)$|language-[\w-]+\.json$/.test(path));
  // The visitor gets the packed program in place of the plain one.
  const sent = await Promise.all(wanted.filter((path) => !wanted.includes(`${path}.xz`)).map((path) => readFile(path)));
  const files = await Promise.all(wanted.filter((path) => !path.endsWith(".xz")).map((path) => readFile(path)));
  const total = (buffers) => buffers.reduce((sum, { length }) => sum + length, 0);
  note("weight with gzip", total(sent.map((file) => gzipSync(file))), kilobytes);
  note("  uncompressed", total(files), kilobytes);
}

/** Returns an empty page of a visitor who has chosen the laboratory before. */
async function laboratoryPage() {
  const origins = [{ origin: new URL(sites[turn].url).origin, localStorage: [{ name: "mini-raft.view", value: "laboratory" }] }];
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, storageState: { origins } });
  context.setDefaultTimeout(600_000);
  context.on("page", waitAfterInput);
  return context.newPage();
}

/** Opens a page that measures its frames, and pauses it when there is a leader. */
async function pausedPage() {
  const page = await laboratoryPage();
  await page.addInitScript(watchFrames);
  await page.goto(sites[turn].url);
  await leader(page);
  await pause(page);
  return page;
}

/** Waits until the page has nothing left to animate or to fill in, so that it does not slow down the next turn. */
async function rest(page) {
  await page.evaluate(() => document.getAnimations().forEach((animation) => animation.cancel()));
  await page.waitForTimeout(300);
}

async function open(page, scenario) {
  const buffer = Buffer.from(JSON.stringify(scenario));
  await useTool(page, "Library, script and files");
  await page.locator("[data-opens]").setInputFiles({ name: "bench.json", mimeType: "application/json", buffer });
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await frame(page);
}

/** Skips simulated time until the longest log has this many entries. */
async function growTo(page, entries) {
  const longest = () =>
    page.locator("[data-node]").evaluateAll((all) => Math.max(...all.map(({ dataset }) => Number(dataset.lastIndex))));
  for (let length = await longest(); length < entries; length = await longest()) {
    // A key press adds about 50 entries. Far from the goal, up to 100 presses happen at once.
    await goOn(page, Math.max(1, Math.floor(Math.min((entries - length) / 60, 100))));
  }
}

/** Skips simulated time until this many hours have passed. */
async function growOn(page, hours) {
  const passed = async () => Number(await page.locator("[data-clock]").getAttribute("data-time-us")) / 1e6;
  for (let left = hours * 3_600 - (await passed()); left > 0; left = hours * 3_600 - (await passed())) {
    await goOn(page, Math.min(60, Math.ceil(left / SECONDS_OF_A_PRESS)));
  }
}

/** Presses the key that skips time this many times. Returns how long the page worked, in milliseconds. */
async function goOn(page, presses) {
  return page.evaluate((presses) => window.watched.press("g", presses), presses);
}

function print(table) {
  const widths = table[0].map((_, column) => Math.max(...table.map((row) => row[column].length)));
  for (const [what, ...values] of table) {
    console.log([what.padEnd(widths[0]), ...values.map((value, index) => value.padStart(widths[index + 1]))].join("  "));
  }
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
}

function quantile(values, part) {
  return values.toSorted((a, b) => a - b)[Math.floor(part * (values.length - 1))];
}

function mean(values) {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function whole(value) {
  return Math.round(value).toLocaleString("en");
}

function milliseconds(value) {
  return `${value.toFixed(1)} ms`;
}

function seconds(milliseconds) {
  return `${(milliseconds / 1_000).toFixed(1)} s`;
}

function percent(part) {
  return `${whole(part * 100)} %`;
}

function kilobytes(value) {
  return `${whole(value / 1e3)} KB`;
}

function megabytes(value) {
  return `${(value / 1e6).toFixed(1)} MB`;
}
