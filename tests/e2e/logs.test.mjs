// Long logs are folded, in every view.

import assert from "node:assert/strict";

import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { frame, goTo, isInSight, log, pause, switchView, useTool } from "./page-actions.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true };
const LONG_RUN = "#s=default&t=12000000";

const unfolded = (page, entry) => page.locator(`.log-row > [data-log="${entry}"]`);

/** Returns the words that are cut off, or "scrolls". */
function cutOff(page) {
  return page.locator(".log-scroll").evaluate((strip) => {
    const parts = [strip, ...strip.querySelectorAll(".entry-key, .entry-value, .snapshot")];
    return parts.filter((part) => part.scrollWidth > part.clientWidth + 1).map((part) => (part === strip ? "scrolls" : part.textContent));
  });
}

for (const [screen, options, view] of [["Play", LAPTOP, "play"], ["the laboratory", LAPTOP, "laboratory"], ["a phone", PHONE, "play"]]) {
  pageTest(`A conflict, its repair and a snapshot fit ${screen}`, { ...options, open: false }, async ({ page, openPage }) => {
    for (const [moment, subject] of [
      ["replicate_fast_backtrack&t=977000", page.getByRole("columnheader", { name: "the logs differ" })],
      ["replicate_fast_backtrack&t=1066000", page.locator('[data-look="removed"]', { hasText: "+" })],
      ["snapshot_to_lagging_follower&t=6059000", page.locator(".snapshot", { hasText: "snapshot 1–" })],
    ]) {
      await openPage(`#s=${moment}&view=${view}`);
      await subject.first().waitFor();
      await frame(page);
      assert.deepEqual(await cutOff(page), [], moment);
    }
  });
}

for (const view of ["play", "laboratory"]) {
  pageTest(`A click or a key opens a fold, and scripts find the last 40 entries: ${view}`, { ...LAPTOP, fragment: `${LONG_RUN}&view=${view}` }, async ({ page }) => {
    await page.getByRole("gridcell", { name: /^entries 1 to \d+ of node-0, folded/ }).waitFor();
    const entries = await log(page, "node-0");
    assert.equal(entries.length, 40);
    const covered = await page.locator("[data-log]").evaluateAll((cells) => {
      const isCovered = (cell) => {
        const { x, y, width, height } = cell.getBoundingClientRect();
        return !cell.contains(document.elementFromPoint(x + width / 2, y + height / 2));
      };
      return cells.filter(isCovered).map((cell) => cell.dataset.log);
    });
    assert.deepEqual(covered, []);
    const { index, text } = entries.slice(5).find((entry) => / = \S+$/.test(entry.text));
    const entry = page.locator(`[data-log="node-0:${index}"]`);
    const words = await entry.innerText();
    assert.match(words, /\w = \w/);
    await entry.click();
    await unfolded(page, `node-0:${index}`).and(page.locator('[data-selected="true"]')).waitFor();
    assert.equal((await entry.textContent()).trim(), text);
    assert.equal(await entry.innerText(), words);
    assert.deepEqual(await accessibilityFindings(page), []);

    await page.keyboard.press("Home");
    await unfolded(page, "node-0:1").waitFor();
    assert.ok(await isInSight(unfolded(page, "node-0:1")));
    await page.getByRole("button", { name: "Fold again" }).click();
    await unfolded(page, `node-0:${entries.at(-1).index}`).waitFor();
    assert.deepEqual(await log(page, "node-0"), entries);
  });
}

pageTest("A tap opens a fold", { ...PHONE, fragment: `${LONG_RUN}&view=play` }, async ({ page }) => {
  await page.getByRole("gridcell", { name: /^entries 1 to \d+ of node-0/ }).tap();
  await page.locator('.log-row > [data-selected="true"]').waitFor();
  assert.deepEqual(await cutOff(page), []);
});

pageTest("The entry under the mouse stays in place while the logs grow, until the mouse rests", { ...LAPTOP, speed: 60, fragment: `${LONG_RUN}&view=play` }, async ({ page }) => {
  await page.locator(".fold").first().waitFor();
  const { index } = (await log(page, "node-0")).at(-3);
  const entry = unfolded(page, `node-0:${index}`);
  await entry.hover();
  const { x } = await entry.boundingBox();
  // The page's own timer moves the mouse, so that a slow machine does not make it rest.
  const moving = await entry.evaluate((cell, clientX) => {
    const move = () => cell.dispatchEvent(new PointerEvent("pointermove", { bubbles: true, pointerType: "mouse", clientX }));
    move();
    return setInterval(move, 100);
  }, x + 5);
  await page.keyboard.press("Space");
  await eventually(page, "ten more entries", (last) => Number(document.querySelector("[data-node]").dataset.lastIndex) > last, index + 12);
  await page.keyboard.press("Space");
  assert.equal((await entry.boundingBox()).x, x);
  await page.evaluate((timer) => clearInterval(timer), moving);
  await entry.waitFor({ state: "detached" });
});

for (const [screen, options, view] of [["Play", LAPTOP, "play"], ["the laboratory", LAPTOP, "laboratory"], ["a phone", PHONE, "play"]]) {
  pageTest(`Removed entries cover no entry and move no row in ${screen}`, { ...options, fragment: `#s=replicate_fast_backtrack&t=1066000&view=${view}` }, async ({ page }) => {
    const line = page.locator(".log-removal");
    await line.filter({ hasText: "removed by node-0" }).waitFor();
    await frame(page);
    const [logs, withEntries] = [await page.locator(".log-row").last().boundingBox(), await line.boundingBox()];
    assert.ok(withEntries.y >= logs.y + logs.height - 1);
    const [removed, replacing] = await Promise.all([line.locator(".entry").first(), unfolded(page, "node-0:2")].map((entry) => entry.boundingBox()));
    assert.ok(Math.abs(removed.x - replacing.x) < 1, "it stands under its index");
    await line.evaluate((line) => line.replaceChildren());
    assert.deepEqual(await line.boundingBox(), withEntries);
  });
}

pageTest("Long labels do not push the first entry under the names", { ...LAPTOP, fragment: "#s=persist_unsynced_tail_lost&t=1146000&view=play" }, async ({ page }) => {
  await page.locator('[data-log="node-0:4"]').waitFor();
  await page.waitForFunction(() => {
    const strip = document.querySelector(".log-scroll");
    return strip.scrollWidth <= strip.clientWidth + 1;
  });
});

const LONG_VALUE = "Baker Street, London, flat 12";

/** Opens a run of nine servers, of which four have crashed at different lengths. Entry 31 is a conditional write. */
async function openUnevenLogs(page) {
  const write = (number) => ({ at_ms: 200 + 50 * number, do: "set", client: "c", key: "home", value: LONG_VALUE });
  const crash = (number) => ({ at_ms: 75 + 300 * number, do: "crash", node: `node-${9 - number}` });
  const steps = [
    { at_ms: 10, do: "timeout", node: "node-0" },
    ...Array.from({ length: 29 }, (_, number) => write(number)),
    ...[1, 2, 3, 4].map(crash),
    { at_ms: 1700, do: "cas", client: "c", key: "home", expected: LONG_VALUE, value: "Oslo" },
    ...[32, 33, 34, 35, 36, 37].map(write),
  ].sort((one, other) => one.at_ms - other.at_ms);
  const buffer = Buffer.from(JSON.stringify({ version: 1, name: "Uneven logs", nodes: 9, seed: 1, until_ms: 3000, steps }));
  await useTool(page, "Library, script and files");
  await page.locator("#scenarios input[type=file]").setInputFiles({ name: "uneven.json", mimeType: "application/json", buffer });
  await page.locator('[data-node="node-8"]').waitFor();
  await pause(page);
  await goTo(page, 2500);
}

pageTest("A selected write shows all of its condition, and the logs do not scroll for it", LAPTOP, async ({ page }) => {
  await openUnevenLogs(page);
  await switchView(page, "Play");
  await page.locator('[data-log="node-0:31"]').click();
  const entry = unfolded(page, "node-0:31");
  await entry.filter({ hasText: `if it is ${LONG_VALUE}` }).waitFor();
  await frame(page);
  const overflows = (part) => part.scrollWidth > part.clientWidth + 1 || part.scrollHeight > part.clientHeight + 3;
  assert.equal(await entry.locator(".entry-value").evaluate(overflows), false);
  assert.equal(await entry.evaluate(overflows), false);
  assert.ok(!(await cutOff(page)).includes("scrolls"));
});

pageTest("A log that has scrolled out of sight leaves dots beside its name", LAPTOP, async ({ page }) => {
  await openUnevenLogs(page);
  await switchView(page, "Play");
  await page.setViewportSize({ width: 320, height: 640 });
  await page.locator('[data-log="node-0:31"]').click();
  await unfolded(page, "node-0:31").waitFor();
  await frame(page);
  const row = page.locator(".log-row").last();
  await row.evaluate((row) => scrollBy(0, row.getBoundingClientRect().top - innerHeight / 2));
  const name = await row.locator(".log-name").boundingBox();
  const fold = await row.locator(".fold").boundingBox();
  assert.ok(fold.x + fold.width < name.x + name.width, "the only fold of node-8 is out of sight");

  const clip = { ...name, x: name.x + name.width, width: 60 };
  const withDots = await page.screenshot({ clip });
  await row.locator(".log-earlier").evaluate((dots) => dots.remove());
  const withoutDots = await page.screenshot({ clip });
  assert.ok(!withDots.equals(withoutDots));
});
