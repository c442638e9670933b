// Differences between browsers, input devices and ways to open the page.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import { AFTER_ELECTION, becomes, leader, openTools, pause } from "./page-actions.mjs";
import { eventually, pageTest } from "./harness.mjs";
import { DIST, PROGRAM_FILE } from "./static-server.mjs";

/** A screen so low that the ring is out of view when its buttons are at the top. */
const LOW_PHONE = { viewport: { width: 390, height: 480 }, hasTouch: true, isMobile: true };

pageTest("An old browser gets a list of supported versions instead of the page", { open: false }, async ({ page, url }) => {
  await page.addInitScript(() => delete HTMLElement.prototype.popover);
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await page.goto(url);
  await page.getByText("Open the link in another browser: Chrome or Edge 114, Firefox 128, Safari 17").waitFor();
  assert.deepEqual(requests.filter((request) => PROGRAM_FILE.test(request)), [], "it does not download the program");
  assert.equal(await page.locator(".page, svg").count(), 0);
});

test("The script that reports old browsers uses only syntax that they support", async () => {
  const script = await readFile(new URL("../../web/assets/start.js", import.meta.url), "utf8");
  const code = script.replace(/\/\/.*|\/\*[^]*?\*\/|"[^"]*"/g, "");
  assert.doesNotMatch(code, /=>|`|\?\.|\?\?|\.\.\.|\b(const|let|class|async|of)\b/);
});

const asFile = { open: false, allow: [/CORS|ERR_FAILED|file:/] };

pageTest("A page that is opened as a file says that it needs a web server", asFile, async ({ page }) => {
  await page.goto(`${pathToFileURL(DIST)}index.html`);
  await page.getByText("The page was opened as a file.").waitFor();
});

pageTest("A trackpad zooms the timeline in small steps, and scrolls it", AFTER_ELECTION, async ({ page }) => {
  const span = () => page.locator("[data-timeline]").evaluate(({ dataset }) => [Number(dataset.fromUs), Number(dataset.toUs)]);
  const { x, y, width } = await page.locator(".time-track").boundingBox();
  const { end } = await page.locator("[data-timeline]").evaluate(({ dataset }) => ({ end: Number(dataset.endUs) }));
  const [, whole] = await span();
  await page.mouse.move(x + (width * end) / whole, y + 20);
  for (let times = 0; times < 20; times++) await page.mouse.wheel(0, -4);
  const [from, to] = await span();
  assert.ok(to - from < 0.95 * whole && to - from > 0.7 * whole, `${whole} µs and then ${to - from}`);
  await page.mouse.wheel(-30, 2);
  const [earlier, until] = await span();
  assert.ok(earlier < from && until - earlier === to - from, `${from} to ${to}, and then ${earlier} to ${until}`);
});

pageTest("Letter shortcuts work on a Cyrillic keyboard", AFTER_ELECTION, async ({ page }) => {
  const { name } = await leader(page);
  const press = (key, code, more = {}) =>
    page.locator(`[data-node="${name}"]`).dispatchEvent("keydown", { key, code, bubbles: true, cancelable: true, ...more });
  await page.locator(`[data-node="${name}"]`).focus();
  await press("с", "KeyC");
  await becomes(page, name, { role: "down" });
  await press("я", "KeyZ", { ctrlKey: true });
  await becomes(page, name, { role: "leader" });
});

pageTest("Messages for screen readers appear in live regions that existed before", async ({ page }) => {
  await page.evaluate(() => {
    window.known = [...document.querySelectorAll("[role=status], [role=alert]")].filter((region) => region.checkVisibility());
    location.hash = "#s=1.broken";
  });
  await page.getByRole("alert").getByText("The link cannot be opened").waitFor();
  assert.ok(await page.locator(".notice").evaluate((notice) => window.known.includes(notice.closest("[role]"))));
  assert.ok(await page.evaluate(() => window.known.includes(document.querySelector(".refusal"))));
});

pageTest("The link can be copied on a page without HTTPS", { open: false }, async ({ page, openPage }) => {
  await page.addInitScript(() => delete Navigator.prototype.clipboard);
  await openPage();
  await page.getByRole("button", { name: "Share and save" }).click();
  const dialog = page.getByRole("dialog", { name: "Share and save" });
  await eventually(page, "a link", () => document.querySelector("#share textarea").value.includes("#s="));
  await dialog.getByRole("button", { name: "Copy link" }).click();
  await dialog.getByText("Copied.").waitFor();
  const link = await dialog.getByRole("textbox", { name: "Link" }).inputValue();
  await page.keyboard.press("Escape");
  const seed = (await openTools(page)).getByRole("textbox", { name: "Seed" });
  await seed.fill("");
  await seed.press("ControlOrMeta+v");
  assert.equal(await seed.inputValue(), link);
});

pageTest("The page does not scroll when a pressed button is disabled", LOW_PHONE, async ({ page }) => {
  await pause(page);
  await page.locator('[data-link="node-1:node-2"]').dispatchEvent("click");
  const heal = page.getByRole("button", { name: "Heal all" });
  await eventually(page, "a link is cut", () => document.querySelector("[data-link][data-cut='true']"));
  // Healing shortens the page, which would move a window that is near its end.
  await page.evaluate(() => scrollTo(0, 150));
  const before = await page.evaluate(() => scrollY);
  assert.ok(before > 100);
  await heal.click();
  await eventually(page, "the stage has the focus", () => document.activeElement.matches(".stage-svg"));
  assert.equal(await page.evaluate(() => scrollY), before);
});
