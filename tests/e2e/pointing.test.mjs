// What lights up on the stage is what a click acts on, even if the hand slips. All runs are paused.

import assert from "node:assert/strict";

import { NODES, becomes, cutIs, frame, pointOnLane } from "./page-actions.mjs";
import { pageTest } from "./harness.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true };
/** Before the first message, which could lie over a link. */
const IN_PLAY = { fragment: "#s=default&t=1000&view=play" };
/** A quicker second tap on a power button belongs to a double tap, which acts once. */
const BEYOND_DOUBLE_TAP_MS = 600;

const LINKS = NODES.flatMap((one, position) => NODES.slice(position + 1).map((other) => [one, other]));
/** The pairs of links that cross each other. */
const CROSSINGS = NODES.map((_, first) => [0, 1].map((next) => [0, 2].map((step) => NODES[(first + next + step) % NODES.length])));

const bothWays = ([one, other]) => [`${one}:${other}`, `${other}:${one}`].sort();
const moved = (point, step, times) => ({ x: point.x + times * step.x, y: point.y + times * step.y });

function cutLanes(page) {
  return page.locator('[data-link][data-cut="true"]').evaluateAll((lanes) => lanes.map((lane) => lane.dataset.link).sort());
}

async function middleOf(locator) {
  const { x, y, width, height } = await locator.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

/** Returns the middle of a link, and a step of one pixel along it and to its right. */
async function lineOf(page, link) {
  const [from, to] = await Promise.all(link.map((name) => middleOf(page.locator(`[data-node="${name}"] .node-body`))));
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const along = { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
  return { middle: moved(from, along, length / 2), along, right: { x: -along.y, y: along.x } };
}

function crossingOf(one, other) {
  const across = (vector) => vector.x * other.right.x + vector.y * other.right.y;
  return moved(one.middle, one.along, across(moved(other.middle, one.middle, -1)) / across(one.along));
}

/** Returns what the user sees with the mouse at this point: the lanes with thick lines, the cursor and the tooltip. */
async function pointAt(page, point) {
  await page.mouse.move(point.x, point.y);
  return page.evaluate(({ x, y }) => {
    const width = (lane) => parseFloat(getComputedStyle(lane.querySelector(".lane-line")).strokeWidth);
    const lanes = [...document.querySelectorAll("[data-link]")];
    // The links of a leader are thicker anyway.
    const usual = (lane) => Math.min(...lanes.filter((other) => other.dataset.led === lane.dataset.led).map(width));
    const element = document.elementFromPoint(x, y);
    return {
      lanes: lanes.filter((lane) => width(lane) > usual(lane)).map((lane) => lane.dataset.link).sort(),
      cursor: getComputedStyle(element).cursor,
      tooltip: element.closest("[title]")?.title,
    };
  }, point);
}

async function slip(page, from, to) {
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y);
  await page.mouse.up();
}

async function slipWithPen(page, from, to) {
  const client = await page.context().newCDPSession(page);
  const send = (type, { x, y }, buttons) => client.send("Input.dispatchMouseEvent", { type, x, y, buttons, button: "left", clickCount: 1, pointerType: "pen" });
  await send("mousePressed", from, 1);
  await send("mouseMoved", to, 1);
  await send("mouseReleased", to, 0);
  await frame(page);
}

async function slipWithFinger(page, from, to) {
  const client = await page.context().newCDPSession(page);
  for (const [type, touchPoints] of [["touchStart", [from]], ["touchMove", [to]], ["touchEnd", []]]) {
    await client.send("Input.dispatchTouchEvent", { type, touchPoints });
  }
  await frame(page);
}

/** Heals a link as a script does. */
async function heal(page, [one, other]) {
  await page.locator(`[data-link="${one}:${other}"]`).dispatchEvent("click");
  assert.deepEqual(await cutLanes(page), []);
}

for (const [device, options, press] of [["mouse", LAPTOP, slip], ["pen", LAPTOP, slipWithPen], ["finger", PHONE, slipWithFinger]]) {
  pageTest(`A ${device} that slips cuts and heals every link, and presses every power button`, { ...options, ...IN_PLAY }, async ({ page }) => {
    for (const link of LINKS) {
      const { middle, right } = await lineOf(page, link);
      await press(page, moved(middle, right, -2), moved(middle, right, 2));
      await cutIs(page, ...link, true);
      assert.deepEqual(await cutLanes(page), bothWays(link));
      const cross = await middleOf(page.locator(`[data-link="${link.join(":")}"] .lane-cross`));
      await press(page, moved(cross, right, 3), moved(cross, right, -3));
      await cutIs(page, ...link, false);
      assert.deepEqual(await cutLanes(page), []);
    }
    for (const name of NODES) {
      // The first press slips off the button, and the second one onto its server.
      for (const [action, role, direction] of [["Crash", "down", -1], ["Restart", "follower", 1]]) {
        const button = page.getByRole("button", { name: `${action} ${name}` });
        const centre = await middleOf(button);
        const radius = (await button.boundingBox()).width / 2;
        const server = await middleOf(page.locator(`[data-node="${name}"] .node-body`));
        const distance = direction * Math.hypot(server.x - centre.x, server.y - centre.y);
        const step = { x: (server.x - centre.x) / distance, y: (server.y - centre.y) / distance };
        await press(page, moved(centre, step, radius - 2), moved(centre, step, radius + 6));
        await becomes(page, name, { role });
        if (device === "finger" && action === "Crash") await page.waitForTimeout(BEYOND_DOUBLE_TAP_MS);
      }
    }
    assert.equal(await page.locator(".node-menu").count(), 0);
    assert.deepEqual(await cutLanes(page), []);
  });

  pageTest(`At a crossing, a ${device} that slips onto the other link cuts the one that it pressed`, { ...options, ...IN_PLAY }, async ({ page }) => {
    for (const [link, otherLink] of CROSSINGS.flatMap((pair) => [pair, pair.toReversed()])) {
      const line = await lineOf(page, link);
      const other = await lineOf(page, otherLink);
      const crossing = crossingOf(line, other);
      await press(page, moved(crossing, line.along, -5), moved(crossing, other.along, 4));
      await cutIs(page, ...link, true);
      assert.deepEqual(await cutLanes(page), bothWays(link));
      await heal(page, link);
    }
  });
}

pageTest("Beside a crossing, the highlight, the tooltip, a click with Shift and then Enter mean one link", { ...LAPTOP, ...IN_PLAY }, async ({ page }) => {
  for (const [link, otherLink] of CROSSINGS.flatMap((pair) => [pair, pair.toReversed()])) {
    const line = await lineOf(page, link);
    const crossing = crossingOf(line, await lineOf(page, otherLink));
    const point = moved(moved(crossing, line.along, -9), line.right, 2);
    assert.deepEqual(await pointAt(page, point), { lanes: bothWays(link), cursor: "pointer", tooltip: "Click to cut this link" });
    await page.keyboard.down("Shift");
    await slip(page, point, moved(point, line.right, -4));
    await page.keyboard.up("Shift");
    assert.deepEqual(await cutLanes(page), [link.join(":")]);
    await page.keyboard.press("Enter");
    assert.deepEqual(await cutLanes(page), []);
  }
});

pageTest("Beside a crossing, a right click shows the settings of the link that is lit", { ...LAPTOP, fragment: "#s=default&t=1000" }, async ({ page }) => {
  const line = await lineOf(page, ["node-0", "node-2"]);
  const crossing = crossingOf(line, await lineOf(page, ["node-4", "node-1"]));
  const { x, y } = moved(moved(crossing, line.along, -8), line.right, 2);
  await page.mouse.click(x, y, { button: "right" });
  await page.getByRole("heading", { name: "node-0 → node-2: works" }).waitFor();
  assert.deepEqual(await cutLanes(page), []);
});

pageTest("A press that is dragged far from its link cuts nothing, and the tooltip follows a cut", { ...LAPTOP, ...IN_PLAY }, async ({ page }) => {
  const start = await pointOnLane(page, "node-4", "node-1");
  await slip(page, start, await pointOnLane(page, "node-2", "node-3"));
  assert.deepEqual(await cutLanes(page), []);
  await slip(page, start, start);
  await page.getByTitle("Click to heal this link").waitFor();
});

pageTest("The leader's badge hides the link under it", { ...LAPTOP, fragment: "#s=fault_pause_resume&t=300000&view=play", hasTouch: true }, async ({ page }) => {
  const badge = await page.locator('[data-picture="count"]').boundingBox();
  const { middle, along } = await lineOf(page, ["node-1", "node-2"]);
  const hidden = moved(middle, along, (badge.y + badge.height - 3 - middle.y) / along.y);
  assert.ok(badge.x < hidden.x && hidden.x < badge.x + badge.width, "the link passes under the badge");
  assert.deepEqual(await pointAt(page, hidden), { lanes: [], cursor: "auto", tooltip: undefined });
  for (const press of [slip, slipWithFinger]) {
    await press(page, hidden, hidden);
    await page.keyboard.press("Enter");
    assert.deepEqual(await cutLanes(page), []);
  }
  assert.deepEqual((await pointAt(page, moved(hidden, along, 8))).lanes, bothWays(["node-1", "node-2"]));
});
