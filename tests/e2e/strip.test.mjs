// The actions of what is selected stand in the caption's place, and cover nothing.

import assert from "node:assert/strict";

import { accessibilityFindings, focusReaches, pageTest } from "./harness.mjs";
import { becomes, cutIs, frame, isInSight, menu, pointOnLane, select, send, showMore, switchView, tapInSight } from "./page-actions.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true, reducedMotion: "reduce" };
/** node-3 leads, and has committed some writes. */
const RUN = "#s=default&t=1000000";

const button = (within, name) => within.getByRole("button", { name, exact: true });
const strip = (page) => page.locator(".strip");
const server = (page, number) => page.locator(`[data-node="node-${number}"] .node-body`);
const cuts = (page) => page.locator('[data-link][data-cut="true"]').count();
const openTab = (page) => page.locator('[role="tab"][aria-selected="true"]').getAttribute("id");

async function middleOf(locator) {
  const { x, y, width, height } = await locator.boundingBox();
  return [x + width / 2, y + height / 2];
}

async function assertBelowStageAndInSight(page) {
  await frame(page);
  const ring = await page.locator(".ring").boundingBox();
  assert.ok((await strip(page).boundingBox()).y >= ring.y + ring.height - 1, "the strip covers the stage");
  for (const action of await strip(page).getByRole("button").all()) {
    assert.ok(await isInSight(action), await action.textContent());
  }
}

for (const [place, fragment, options] of [
  ["in Play", `${RUN}&view=play`, LAPTOP],
  ["in the laboratory", `${RUN}&view=laboratory`, LAPTOP],
  ["in a lesson", "#lesson=13.5", LAPTOP],
  ["on the home of Learn", "#view=learn", { ...LAPTOP, reducedMotion: "reduce" }],
  ["on a projector", `${RUN}&projector`, { viewport: { width: 1280, height: 720 } }],
  ["in an embed", `${RUN}&view=play&embed=stage`, { viewport: { width: 700, height: 560 } }],
  ["on a phone", `${RUN}&view=play`, PHONE],
]) {
  pageTest(`The actions of a server stand below the stage, and no server moves, ${place}`, { ...options, fragment }, async ({ page }) => {
    await frame(page);
    const before = await server(page, 2).boundingBox();
    await select(page, "node-0");
    await assertBelowStageAndInSight(page);
    assert.deepEqual(await server(page, 2).boundingBox(), before);
    assert.deepEqual(await accessibilityFindings(page), []);
    await button(strip(page), "Close").click();
    await strip(page).waitFor({ state: "detached" });
    await focusReaches(page, '[data-node="node-0"]');
  });
}

pageTest("The laboratory's eleven actions fit above the bar, and More moves none", { ...LAPTOP, fragment: RUN }, async ({ page }) => {
  await page.locator('[data-link="node-0:node-1"]').dispatchEvent("click");
  await select(page, "node-0");
  const before = await button(strip(page), "Isolate").boundingBox();
  await page.mouse.dblclick(...(await middleOf(button(strip(page), "More"))));
  await button(strip(page), "Make a learner").waitFor();
  assert.equal(await strip(page).locator(".actions button:enabled").count(), 11);
  assert.equal(await strip(page).locator("button:disabled").count(), 0);
  await assertBelowStageAndInSight(page);
  assert.deepEqual(await button(strip(page), "Isolate").boundingBox(), before);
});

pageTest("A phone shows five logs between a follower's six actions and the experiment", { ...PHONE, firstVisit: true }, async ({ page }) => {
  await button(page, "Play").tap();
  await becomes(page, "node-0", { commit: 1 });
  await button(page, "Pause").tap();
  await tapInSight(page.locator('[data-node][data-role="follower"]').first());
  assert.equal(await strip(page).locator(".actions button").count(), 6);
  await assertBelowStageAndInSight(page);
  assert.ok(await isInSight(page.locator(".log-row > .log-name").nth(4)));
});

pageTest("A double click on Crash crashes the server, brings the caption back, and does nothing else", { ...LAPTOP, fragment: `${RUN}&view=play` }, async ({ page }) => {
  await select(page, "node-3");
  assert.ok(await page.locator(".caption > p").isHidden());
  await page.mouse.dblclick(...(await middleOf(button(strip(page), "Crash"))), { delay: 120 });
  await becomes(page, "node-3", { role: "down" });
  await page.locator(".caption > p", { hasText: "node-3" }).waitFor();
  assert.equal(await strip(page).count(), 0);
  assert.equal(await cuts(page), 0);
  assert.equal(await page.evaluate(() => String(getSelection())), "");
});

pageTest("A press beside the strip selects, switches or only closes", { ...LAPTOP, fragment: `${RUN}&view=play` }, async ({ page }) => {
  await select(page, "node-0");
  await select(page, "node-1");
  const { x, y } = await pointOnLane(page, "node-0", "node-1");
  await page.mouse.click(x, y);
  await strip(page).waitFor({ state: "detached" });
  assert.equal(await cuts(page), 0);

  await select(page, "node-0");
  await button(page, "Crash node-1").click();
  await becomes(page, "node-1", { role: "down" });
  assert.equal(await strip(page).count(), 0);
});

pageTest("Send, Split, Undo and Play close the strip, and leave the inspector open", { ...LAPTOP, fragment: RUN }, async ({ page }) => {
  for (const name of ["Send", "Split the network", "Undo", "Play"]) {
    await select(page, "node-0");
    await button(page, name).click();
    await strip(page).waitFor({ state: "detached" });
    assert.equal(await openTab(page), "tab-inspector", name);
  }
});

pageTest("An action of the strip leads back to the story, unless the inspector's tab was chosen", { ...LAPTOP, fragment: RUN }, async ({ page }) => {
  // An inspector that has opened by itself does not count as chosen after a visit to another view.
  await select(page, "node-1");
  await switchView(page, "Play");
  await switchView(page, "Laboratory");
  await select(page, "node-3");
  assert.equal(await openTab(page), "tab-inspector");
  await button(strip(page), "Isolate").click();
  await cutIs(page, "node-3", "node-0", true);
  assert.equal(await openTab(page), "tab-events");

  await page.getByRole("tab", { name: "node-3" }).click();
  await showMore(page, "node-3");
  await button(menu(page, "node-3"), "Slow disk").click();
  await strip(page).waitFor({ state: "detached" });
  assert.equal(await openTab(page), "tab-inspector");
});

for (const [verb, options] of [["Click", LAPTOP], ["Tap", PHONE]]) {
  pageTest(`${verb} by ${verb.toLowerCase()}, the page's words lead through holding and releasing a message`, { ...options, fragment: `${RUN}&view=play` }, async ({ page }) => {
    const press = async (locator) => (options.hasTouch ? page.touchscreen.tap(...(await middleOf(locator))) : page.mouse.click(...(await middleOf(locator))));
    await send(page, "set", { key: "city", value: "Lima" });
    await page.getByText(`${verb} a link to cut it, or pause and ${verb.toLowerCase()} a message.`).waitFor();
    const request = page.locator('[data-message][data-kind="client-request"]').last();
    await press(request.locator(".hit"));
    await strip(page).getByRole("heading", { name: /^city = Lima you → node-3/ }).waitFor();
    await assertBelowStageAndInSight(page);
    await press(button(strip(page), "Hold"));
    await page.locator(".caption > p", { hasText: "“city = Lima” is held back." }).waitFor();
    await page.getByText(`${verb} the held message to release it.`).waitFor();

    await press(page.locator('[data-motion="held"] .hit'));
    await press(button(strip(page), "Release"));
    await page.locator(".caption > p", { hasText: "“city = Lima” is released." }).waitFor();
    assert.equal(await cuts(page), 0);
  });
}

pageTest("By hand, each message that waits on a link has a row, and the keyboard returns to that link", { ...LAPTOP, fragment: "#view=play" }, async ({ page }) => {
  await button(page, "Teach by hand").click();
  await page.locator('[data-node="node-1"]').click();
  await button(strip(page), "Time out").click();
  const link = page.getByRole("button", { name: /S2 → S1: all that waits$/ });
  await link.click();
  await button(strip(page), "Duplicate").click();
  await strip(page).waitFor({ state: "detached" });
  await page.locator('.waiting [data-from="node-1"][data-to="node-0"]').nth(1).waitFor({ state: "attached" });
  await link.press("Enter");
  await focusReaches(page, ".strip [role=group] button");
  assert.equal(await strip(page).getByRole("group").count(), 2);
  await assertBelowStageAndInSight(page);
  await page.keyboard.press("Escape");
  await strip(page).waitFor({ state: "detached" });
  await focusReaches(page, '[aria-label$="S2 → S1: all that waits"]');
});

pageTest("On a phone, a request that was sent closes the form, and a second press does nothing", { ...PHONE, firstVisit: true }, async ({ page }) => {
  await button(page, "Play").tap();
  await becomes(page, "node-0", { commit: 1 });
  await button(page, "Pause").tap();
  await button(page, "Request").tap();
  await page.getByRole("textbox", { name: "Key" }).fill("");
  await tapInSight(button(page, "Send"));
  assert.ok(await isInSight(button(page, "Send")), "a refused request keeps the form");
  await page.getByRole("textbox", { name: "Key" }).fill("town");
  // The experiment's button comes to lie where Send was.
  await page.mouse.dblclick(...(await middleOf(button(page, "Send"))), { delay: 120 });
  await button(page, "Send").waitFor({ state: "hidden" });
  assert.ok(await isInSight(page.locator(".experiment")));
  assert.equal(await page.locator('[data-role="down"]').count(), 0);
});

pageTest("On a phone, a slow second tap on Send does not press Show me", { ...PHONE, fragment: "#lesson=0.7" }, async ({ page }) => {
  await button(page, "Request").tap();
  const [x, y] = await middleOf(button(page, "Send"));
  // The taps carry their own times, so the speed of the machine does not matter.
  const touch = await page.context().newCDPSession(page);
  const began = Date.now() / 1_000;
  for (const timestamp of [began, began + 0.4]) {
    await touch.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }], timestamp });
    await touch.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp: timestamp + 0.03 });
    await button(page, "Send").waitFor({ state: "hidden" });
    await frame(page);
  }
  const isOverShowMe = await page.evaluate(([x, y]) => document.elementFromPoint(x, y).textContent === "Show me", [x, y]);
  assert.ok(isOverShowMe, "the second tap was at Show me, which still waits");
  assert.ok(await button(page, "Show me").isEnabled());
});

pageTest("On a phone, the form hides neither the remark of a task nor its next card", { ...PHONE, fragment: "#lesson=0.7" }, async ({ page }) => {
  await button(page, "Request").tap();
  await tapInSight(button(page, "Send"));
  await tapInSight(page.locator(".lesson-next"));
  const remark = page.locator(".lesson-help").getByText("while all three servers were running");
  await remark.waitFor();
  await frame(page);
  for (const part of [remark, page.locator(".lesson-next")]) assert.ok(await isInSight(part));

  await button(page, "Request").tap();
  await button(page, "Send").waitFor();
  await button(page, "Back").tap();
  await page.locator(".opens-form[aria-expanded=false]").waitFor({ state: "attached" });
});

pageTest("On a phone, the reason why a request does not count is in sight", { ...PHONE, fragment: "#lesson=16.6" }, async ({ page }) => {
  await select(page, "node-0");
  await tapInSight(button(strip(page), "Transfer leadership"));
  await tapInSight(button(page, "Request"));
  await tapInSight(button(page, "Send"));
  await tapInSight(page.locator(".lesson-next"));
  const remark = page.locator(".lesson-help").getByText("You sent it before the goal above was reached");
  await remark.waitFor();
  await frame(page);
  assert.ok(await isInSight(remark));
});

pageTest("On a phone held sideways, the strip stands beside the stage", { ...PHONE, viewport: { width: 640, height: 360 }, fragment: `${RUN}&view=play` }, async ({ page }) => {
  await select(page, "node-0");
  await frame(page);
  const ring = await page.locator(".ring").boundingBox();
  assert.ok((await strip(page).boundingBox()).x >= ring.x + ring.width - 1, "the strip covers the stage");
  for (const action of await strip(page).getByRole("button").all()) assert.ok(await isInSight(action));
});

pageTest("On a laptop, the form hides no button of a task after a hint", { ...LAPTOP, fragment: "#lesson=11.5" }, async ({ page }) => {
  for (let hint = 1; hint <= 3; hint++) {
    await button(page, "Hint").click();
    await frame(page);
    for (const name of ["Start over", "Show me", "Send"]) assert.ok(await isInSight(button(page, name)), `${name} after hint ${hint}`);
  }
});
