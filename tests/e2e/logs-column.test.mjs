// The simple panels of Play and Learn: each server's log and data, and the form.

import assert from "node:assert/strict";

import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { assertSafe, holds, log, play, send, speed } from "./page-actions.mjs";

pageTest("In Play, a request reaches every log and all data, and is answered in words", { fragment: "#s=default&t=250000&view=play" }, async ({ page }) => {
  await send(page, "Set", { key: "city", value: "Bergen" });
  await page.getByText("no answer yet").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await speed(page, 40);
  await play(page);
  await holds(page, "city", "Bergen");
  await page.locator('[data-client="you"]').getByText("done ✓").waitFor();
  await page.locator(".request-answer").getByText("answers that it is done").waitFor();
  assert.deepEqual(await page.locator('[data-kv$=":city"]:visible').allInnerTexts(), Array(5).fill("Bergen"));
  await page.locator('[data-node="node-0"]').press("Enter");
  await page.locator('[data-row-value="node-0"]').getByText("Bergen").hover();
  assert.equal(await page.locator("[data-log]").filter({ hasText: "city = Bergen" }).count(), 5);
  await assertSafe(page);
});

pageTest("In Play, a long log shows its end in straight columns, and a key leads to earlier entries", { fragment: "#s=default&t=12000000&view=play" }, async ({ page }) => {
  await page.locator("[data-log]").first().waitFor();
  const entries = await log(page, "node-0");
  const [first, last] = [entries[0].index, entries.at(-1).index];
  const logs = page.getByRole("grid", { name: "Logs of all servers" });
  const room = await logs.boundingBox();
  const end = await page.locator(`[data-log="node-0:${last}"]`).boundingBox();
  assert.ok(first > 1 && end.x > room.x && end.x + end.width <= room.x + room.width);
  const lefts = await page.locator(`[data-log$=":${last - 2}"]`).evaluateAll((cells) => cells.map((cell) => cell.getBoundingClientRect().x));
  assert.deepEqual(lefts, Array(5).fill(lefts[0]));
  await logs.press("Home");
  await page.locator('[data-log="node-0:1"]').waitFor();
});

pageTest("An entry that could still be lost is hatched", { fragment: "#s=commit_figure8_old_term_not_counted&t=109000" }, async ({ page }) => {
  await page.keyboard.press("f");
  const entry = page.locator('[data-log="node-0:3"][data-safe="no"]');
  assert.match(await entry.evaluate((cell) => getComputedStyle(cell).backgroundImage), /^repeating-linear-gradient/);
});

/** Waits until there are such elements, and nothing covers or clips any of them. */
const areInSight = (page, selector) =>
  eventually(page, `${selector} is in sight`, (selector) => {
    const isSeen = (element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    };
    const elements = [...document.querySelectorAll(selector)];
    return elements.length > 0 && elements.every(isSeen);
  }, selector);

const PHONE = { width: 390, height: 664 };

pageTest("On a phone, a question about logs shows all of them", { viewport: PHONE, fragment: "#lesson=6.2" }, async ({ page }) => {
  await areInSight(page, "[data-log]");
});

pageTest("On a phone, a question shows every entry that it offers as a choice", { viewport: PHONE, fragment: "#questions=1.4" }, async ({ page }) => {
  await areInSight(page, '[data-log^="node-1:"]');
});

pageTest("On a phone, an answer leaves both sides of a broken promise in sight", { viewport: PHONE, fragment: "#lesson=15.3" }, async ({ page }) => {
  await page.locator(".lesson-steps").getByRole("button", { name: /Answer/ }).click();
  await areInSight(page, "[data-node][data-wrong]");
});

pageTest("On a phone, Send and the servers are in sight together", { viewport: PHONE, fragment: "#s=default&t=900000&view=play" }, async ({ page }) => {
  await page.getByRole("button", { name: "Request" }).click();
  await areInSight(page, "[data-node], .request");
});

pageTest("On a projector, the repair of Figure 7 keeps the replaced entries in sight", { viewport: { width: 1280, height: 720 }, fragment: "#s=replicate_figure7_logs_converge&t=375000&projector" }, async ({ page }) => {
  await areInSight(page, '[data-log], [data-look="removed"], .caption');
  assert.equal(await page.locator('[data-look="removed"]').count(), 1 + 2 + 2 + 8);
  assert.deepEqual(await accessibilityFindings(page), []);
});

for (const [screen, viewport, flag] of [["projector", { width: 1280, height: 720 }, "&projector"], ["phone", { width: 360, height: 640 }, ""]]) {
  pageTest(`On a ${screen}, seven logs fit beside their votes`, { viewport, fragment: `#lesson=6.4${flag}` }, async ({ page }) => {
    await page.getByRole("columnheader", { name: "vote in t8" }).waitFor();
    assert.deepEqual(await page.locator(".log-row > .log-vote").allTextContents(), ["–", ...[6, 4, 6, 7, 4].map((term) => `t${term} > t3: no`), "node-6"]);
    await areInSight(page, "[data-log], .log-vote");
    const isCut = (all) => all.some((it) => it.scrollWidth > it.clientWidth + 1 || it.scrollHeight > it.clientHeight + 3);
    assert.equal(await page.locator(".log-scroll, .log-vote").evaluateAll(isCut), false);
  });

  pageTest(`On a ${screen}, the signs of a repair cover no letters`, { viewport, fragment: `#s=replicate_figure7_logs_converge&t=375000&view=play${flag}` }, async ({ page }) => {
    await page.locator(".log-sign").first().waitFor();
    const covered = await page.locator(".log-grid .entry > *").evaluateAll((all) => {
      const signs = [...document.querySelectorAll(".log-sign")].map((it) => it.getBoundingClientRect());
      const isCovered = (box) => signs.some((it) => it.left + 1 < box.right && box.left < it.right - 1 && it.top < box.bottom && box.top < it.bottom);
      return all.filter((it) => isCovered(it.getBoundingClientRect())).map((it) => it.textContent);
    });
    assert.deepEqual(covered, []);
  });
}

pageTest("A lesson without logs shows the names and the votes", { fragment: "#lesson=4.4" }, async ({ page }) => {
  const votes = page.getByRole("grid", { name: "Votes of all servers" });
  await votes.getByRole("columnheader", { name: "vote in term" }).waitFor();
  assert.equal(await votes.getByRole("gridcell", { name: /^node-\d$/ }).count(), 4);
  assert.equal(await page.locator("[data-log]:visible").count(), 0);
  assert.deepEqual(await accessibilityFindings(page), []);
});
