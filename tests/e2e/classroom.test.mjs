// A demonstration in Play, with real clicks and taps at coordinates.

import assert from "node:assert/strict";

import { eventually, pageTest } from "./harness.mjs";
import { becomes, cutIs, frame, holds, isInSight, leader, NODES, pause, play, pointOnLane, send, speed } from "./page-actions.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const HALL = { viewport: { width: 1920, height: 1080 } };
const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true };
const VISITOR = { firstVisit: true, reducedMotion: "reduce" };

const button = (page, name) => page.getByRole("button", { name, exact: true });

function pressAt(page, { x, y }) {
  return page.viewportSize().width < 400 ? page.touchscreen.tap(x, y) : page.mouse.click(x, y);
}

async function middleOf(locator) {
  const { x, y, width, height } = await locator.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

/** Steps forward until a message that matches the selector is clear of the servers, and returns it. */
async function stepToMessage(page, selector) {
  for (let steps = 0; steps < 200; steps++) {
    const message = page.locator(`[data-message]${selector}`).last();
    if ((await message.count()) && (await isInSight(message.locator(".hit")))) return message;
    await page.keyboard.press("ArrowRight");
  }
  assert.fail(`no message is ${selector}`);
}

for (const [screen, options, view] of [["Play", LAPTOP, "play"], ["the laboratory", LAPTOP, "laboratory"], ["a phone", PHONE, "play"]]) {
  pageTest(`Each press does what it aims at in ${screen}`, { ...options, fragment: `#s=default&t=320000&view=${view}` }, async ({ page }) => {
    const { name } = await leader(page);
    const across = NODES[(NODES.indexOf(name) + 2) % NODES.length];
    const message = await stepToMessage(page, '[data-kind="append-entries"]:not(:has(.pill))');
    await pressAt(page, await middleOf(message.locator(".hit")));
    await page.locator(".message-card").getByRole("button", { name: "Close" }).click();
    assert.equal(await page.locator('[data-cut="true"]').count(), 0);

    await play(page);
    for (let presses = 0; presses < 8; presses++) {
      await pressAt(page, await pointOnLane(page, name, across));
      await cutIs(page, name, across, presses % 2 === 0);
    }
    await pressAt(page, await middleOf(button(page, `Crash ${name}`)));
    await becomes(page, name, { role: "down" });
  });
}

for (const options of [LAPTOP, PHONE]) {
  pageTest(`No control takes the place of another at ${options.viewport.width} px`, { ...options, ...VISITOR }, async ({ page }) => {
    const controls = ["Split the network", "Heal all", "Undo"].map((name) => button(page, name));
    const places = () => Promise.all(controls.map(middleOf));
    const before = await places();
    for (const [position, cutLanes] of [[0, 12], [0, 12], [1, 0], [1, 0], [2, 12]]) {
      await pressAt(page, before[position]);
      assert.equal(await page.locator('[data-cut="true"]').count(), cutLanes);
      assert.deepEqual(await places(), before);
    }
    assert.ok(await isInSight(page.getByText("a link to cut it")));
  });
}

const VIEWS_WITH_CUTS = [
  "#view=play",
  "#lesson=3.5",
  "#faq=split-brain",
  "#s=paper_figure7&view=play",
  "#break=one-vote-per-term",
  "#s=default&t=0&view=laboratory",
  "#s=default&t=0&embed=stage,logs",
];

for (const options of [LAPTOP, PHONE, { viewport: { width: 667, height: 375 } }]) {
  pageTest(`Heal all has one place in sight in each view at ${options.viewport.width} px`, { ...options, ...VISITOR, open: false }, async ({ page, openPage }) => {
    const heal = button(page, "Heal all");
    for (const link of VIEWS_WITH_CUTS) {
      await openPage(link);
      const place = await middleOf(heal);
      for (const top of [0, 10_000]) {
        await page.locator('[data-cuts="none"] > [data-link]').first().press("Enter");
        assert.ok(await heal.isEnabled(), link);
        await page.evaluate((top) => scrollTo({ top }), top);
        assert.ok(await isInSight(heal), link);
        await pressAt(page, place);
        assert.equal(await page.locator('[data-cut="true"]').count(), 0, link);
        const { x, y } = await middleOf(heal);
        assert.ok(Math.hypot(x - place.x, y - place.y) < 1, `it has moved in ${link}`);
      }
    }
  });
}

pageTest("Try this waits during the visitor's own split, and only a click closes it", { ...LAPTOP, ...VISITOR }, async ({ page }) => {
  const card = page.locator(".experiment");
  const heading = (expanded) => card.getByRole("button", { name: /^Try this/, expanded });
  for (const isOpen of [false, true]) {
    await page.keyboard.press("z");
    await heading(isOpen).waitFor();
  }
  const box = await card.boundingBox();
  await button(page, "Split the network").click();
  await button(page, "Heal the links").waitFor();
  assert.equal(await card.locator(".primary").count(), 0);
  assert.deepEqual(await card.boundingBox(), box);
  await page.reload();
  const place = await middleOf(heading(true));
  await pressAt(page, place);
  await page.reload();
  assert.deepEqual(await middleOf(heading(false)), place);
  await pressAt(page, place);
  await button(page, "Heal the links").waitFor();
});

for (const options of [LAPTOP, PHONE]) {
  pageTest(`No state of a run moves a control of the bar at ${options.viewport.width} px`, { ...options, ...VISITOR, speed: 0 }, async ({ page, openPage }) => {
    // A lecture that runs has its time, with a few tools, in the room of its moves.
    const places = () => page.locator(".foot :is(.tool, .primary):not(.lecture-time *):visible").evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()));
    for (const [link, names] of [
      ["#s=default&t=320000&view=play", ["Play", "Split the network", "Pause", "Crash node-0", "Heal all", "Undo"]],
      ["#s=default&t=330000&view=laboratory", ["Split the network", "Undo", "Crash node-0"]],
      ["#s=paper_figure8_d&view=play", ["Next", "Crash S2", "Undo", "Let it run", "Pause", "Teach by hand"]],
      ["#faq=split-brain", ["Back", "Crash node-0"]],
      ["#lesson=1.5", ["Hint", "Show me"]],
    ]) {
      await openPage(link);
      await page.evaluate(() => scrollTo(0, 0));
      const before = await places();
      assert.ok(before.length >= 4, link);
      for (const name of names) {
        await button(page, name).click();
        const moved = (await places()).map(({ x, y }, position) => Math.hypot(x - before[position].x, y - before[position].y) > 1);
        assert.deepEqual(moved, before.map(() => false), `${name} in ${link}`);
      }
    }
  });
}

pageTest("A lecture that runs keeps its bar in one row on a small projector", { viewport: { width: 1024, height: 768 }, ...VISITOR, fragment: "#s=paper_figure8_e&t=118000&projector" }, async ({ page }) => {
  const before = await button(page, "Undo").boundingBox();
  await button(page, "Let it run").click();
  await button(page, "Step back").waitFor();
  assert.deepEqual(await button(page, "Undo").boundingBox(), before);
});

pageTest("A move and its notice leave a phone's logs in place", { ...PHONE, ...VISITOR, fragment: "#s=paper_figure8_e&t=118000" }, async ({ page }) => {
  const row = page.locator(".log-row").nth(3);
  const before = await row.boundingBox();
  await row.locator(".place button").last().tap();
  await page.locator(".notice").getByText("This move replaces the later ones.").waitFor();
  const after = await row.boundingBox();
  assert.ok(Math.abs(after.y - before.y) < before.height / 4, `from ${before.y} to ${after.y}`);
});

pageTest("A double click on Next does not play the task that follows", { ...LAPTOP, ...VISITOR, fragment: "#lesson=5.5" }, async ({ page }) => {
  await button(page, "Back").click();
  await button(page, "Next").click();
  await button(page, "Play the run").waitFor();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await frame(page);
  assert.equal(await page.locator("[data-clock]").getAttribute("data-playing"), "false");
});

pageTest("Logs and Data are there before the first entry", { ...LAPTOP, ...VISITOR }, async ({ page }) => {
  assert.equal(await page.locator("[data-log]").count(), 0);
  for (const part of [page.getByRole("columnheader", { name: "Logs" }), page.locator(".data-heading b"), page.locator("[data-row-value]").last(), page.locator(".slot").last()]) {
    assert.ok(await isInSight(part), `${part}`);
  }
});

pageTest("A phone ignores the projector of a link", { ...PHONE, ...VISITOR, fragment: "#projector" }, async ({ page }) => {
  assert.equal(await page.locator("[data-projector]").count(), 0);
});

pageTest("A projector shows every vote of a counterexample", { viewport: { width: 1280, height: 720 }, fragment: "#break=own-vote-is-a-vote&projector" }, async ({ page }) => {
  await frame(page);
  assert.ok(await isInSight(page.locator(".log-row > .log-vote").nth(4)));
});

for (const [options, least] of [[LAPTOP, 15], [HALL, 24]]) {
  pageTest(`Logs and data have ${least} px, and are in sight`, { ...options, firstVisit: true }, async ({ page }) => {
    await speed(page, 60);
    await leader(page);
    for (const key of ["name", "age"]) await send(page, "Set", { key, value: "Ada" });
    await holds(page, "age", "Ada");
    await pause(page);
    await eventually(page, "the table", () => document.querySelector(".data-table"));
    for (const value of [page.locator(".entry-value").last(), page.locator('[data-row-value="node-4"]').getByText("Ada")]) {
      assert.ok((await value.evaluate((element) => parseFloat(getComputedStyle(element).fontSize))) >= least);
      assert.ok(await isInSight(value));
    }
  });
}
