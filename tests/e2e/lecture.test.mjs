// The page in a lecture: on a projector, with a presenter's remote, and embedded in another page.

import assert from "node:assert/strict";

import { AFTER_ELECTION, embedCode, frame, goTo, nodes, paused, time } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

/** Waits until the logs have this many columns, all of them in view. */
function logsAreSeen(page, columns) {
  return eventually(page, `${columns} columns are seen whole`, (columns) => {
    const room = document.querySelector(".log-scroll").getBoundingClientRect();
    const cells = [...document.querySelectorAll("[data-log]")].map((cell) => cell.getBoundingClientRect());
    const isSeen = ({ left, right, top, bottom }) =>
      left >= room.left && right <= room.right && top >= room.top && bottom <= Math.min(room.bottom, innerHeight);
    const last = Math.max(...[...document.querySelectorAll("[data-log]")].map(({ dataset }) => dataset.log.split(":")[1]));
    return last === columns && cells.length > 0 && cells.every(isSeen);
  }, columns);
}

for (const [name, at, columns, viewport] of [
  ["replicate_figure7_logs_converge", 309_000, 12, { width: 1920, height: 1080 }],
  ["replicate_figure7_logs_converge", 309_000, 12, { width: 1280, height: 720 }],
  ["commit_figure8_old_term_not_counted", 109_000, 4, { width: 1280, height: 720 }],
]) {
  const fragment = `#s=${name}&t=${at}&projector`;
  pageTest(`A link for a projector opens with the complete logs in view: ${name}, ${viewport.width} pixels`, { viewport, fragment }, async ({ page }) => {
    await page.getByRole("tablist").waitFor({ state: "hidden" });
    await paused(page);
    assert.equal(await time(page), at);
    await logsAreSeen(page, columns);
    assert.deepEqual(await accessibilityFindings(page), []);
  });
}

pageTest("A presenter's remote goes to the next key moment, and turns the screen black", { fragment: "#s=log_matching&projector" }, async ({ page }) => {
  await paused(page);
  const title = page.locator('.notice[data-tone="moment"] b');
  await page.keyboard.press("PageDown");
  await title.filter({ hasText: "differ from the other logs" }).waitFor();
  await page.keyboard.press("PageDown");
  await title.filter({ hasText: "removes its entries" }).waitFor();
  const blank = page.locator(":root[data-blank]");
  await page.keyboard.press("b");
  await blank.waitFor();
  const at = await time(page);
  await page.keyboard.press("PageUp");
  await blank.waitFor({ state: "detached" });
  await frame(page);
  assert.equal(await time(page), at, "the key only brings the page back");
  await page.keyboard.press("PageUp");
  await title.filter({ hasText: "differ from the other logs" }).waitFor();
});

pageTest("A click or a tap ends the black screen, and does nothing else", { ...AFTER_ELECTION, hasTouch: true }, async ({ page }) => {
  await page.keyboard.press("z");
  await page.getByRole("tablist").waitFor({ state: "hidden" });
  await frame(page);
  const node = await page.locator('[data-node="node-1"]').boundingBox();
  const [x, y] = [node.x + node.width / 2, node.y + node.height / 2];
  const blank = page.locator(":root[data-blank]");
  for (const press of [() => page.mouse.click(x, y), () => page.touchscreen.tap(x, y)]) {
    await page.keyboard.press("b");
    await blank.waitFor();
    await press();
    await blank.waitFor({ state: "detached" });
    await frame(page);
    assert.equal(await page.locator(".node-menu").count(), 0, "the node below is not pressed");
  }
});

pageTest("The projector view shows the logs and the request form, whichever panel was open", AFTER_ELECTION, async ({ page }) => {
  await page.getByRole("tab", { name: "Diagram" }).click();
  const send = page.getByRole("button", { name: "Send", exact: true });
  await page.keyboard.press("z");
  await page.getByRole("tablist").waitFor({ state: "hidden" });
  await send.waitFor();
  await page.getByRole("grid", { name: "Logs of all servers" }).waitFor();
});

pageTest("The embed code opens the run paused at the same moment, with the complete logs in view", AFTER_ELECTION, async ({ page, openPage }) => {
  await goTo(page, 320);
  const at = await time(page);
  const columns = Math.max(...(await nodes(page)).map(({ lastIndex }) => lastIndex));
  await page.getByRole("button", { name: "Share and save" }).click();
  await eventually(page, "a link", () => document.querySelector("#share textarea")?.value.includes("#s="));
  const code = await embedCode(page);
  const [, source, height] = code.match(/src="([^"]*)".* height="(\d+)"/);
  await page.setViewportSize({ width: 800, height: Number(height) });
  await openPage(new URL(source.replaceAll("&amp;", "&")).hash);
  await page.reload();
  await page.locator(".logs").waitFor();
  await paused(page);
  assert.equal(await time(page), at);
  await logsAreSeen(page, columns);
});
