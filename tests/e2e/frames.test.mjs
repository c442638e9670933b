// The page inside another page, such as a blog or a course in Moodle.

import assert from "node:assert/strict";

import { eventually, pageTest } from "./harness.mjs";
import { card, pageIs } from "./lesson-actions.mjs";
import { becomes, choose, embedCode, frame, holds, isInSight } from "./page-actions.mjs";

const EMPTY = { open: false };

/** Opens a long page that has this element far down in a column. Returns the frame in it. */
async function embed({ page, url }, element, column = 800) {
  const body = `<!doctype html><div style="width: ${column}px; margin: 2000px 0">${element}</div>`;
  await page.route(`${url}blog`, (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto(`${url}blog`);
  const inner = await (await page.locator("iframe").elementHandle()).contentFrame();
  await inner.locator(".page").waitFor();
  await frame(inner);
  return inner;
}

const iframe = (url, attributes = "", [width, height] = [800, 600]) =>
  `<iframe src="${url.replaceAll("&", "&amp;")}" width="${width}" height="${height}" frameborder="0" ${attributes}></iframe>`;

pageTest("An embedded run by hand scrolls its own moves, and not the page around it", { ...EMPTY, reducedMotion: "reduce" }, async (given) => {
  const inner = await embed(given, iframe(`${given.url}#s=paper_figure8_d&embed=stage,logs`));
  const scrolled = () => given.page.evaluate(() => scrollY);
  assert.equal(await scrolled(), 0);
  // Only the top of the frame is in sight.
  await given.page.evaluate(() => scrollTo(0, 1300));
  for (const move of [inner.locator(".moves li button").last(), inner.locator(".moves li button").first()]) {
    await move.evaluate((button) => button.click());
    await eventually(inner, "the list shows the move", () => {
      const [list, current] = [".moves ol", ".moves [aria-current]"].map((it) => document.querySelector(it).getBoundingClientRect());
      return current.left >= list.left - 1 && current.right <= list.right + 1;
    });
    await frame(inner);
    assert.equal(await scrolled(), 1300);
  }
  // The menu of a server takes the focus.
  await inner.locator('[data-node="node-2"]').evaluate((server) => server.focus({ preventScroll: true }));
  await given.page.keyboard.press("Enter");
  await inner.locator(".node-menu :focus").waitFor();
  assert.equal(await scrolled(), 1300);
});

pageTest("Two frames with the same task keep their own runs over a reload", EMPTY, async ({ page, url }) => {
  const body = `<!doctype html>${iframe(`${url}#lesson=2.5`, "", [1000, 700]).repeat(2)}`;
  await page.route(`${url}blog`, (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto(`${url}blog`);
  const frames = page.mainFrame().childFrames();
  const crashed = ["node-1", "node-4"];
  for (const [index, inner] of frames.entries()) {
    await choose(inner, crashed[index], "Crash");
    await becomes(inner, crashed[index], { role: "down" });
  }
  for (const [index, inner] of frames.entries()) {
    await Promise.all([page.waitForEvent("framenavigated"), inner.evaluate(() => location.reload())]);
    await becomes(inner, crashed[index], { role: "down" });
    assert.equal(await inner.locator('[data-node][data-role="down"]').count(), 1);
  }
});

const SANDBOX = 'sandbox="allow-scripts allow-same-origin"';

pageTest("In a sandbox without forms, Send works by click and by Enter, and only with a key", EMPTY, async (given) => {
  const inner = await embed(given, iframe(`${given.url}#s=default&t=320000&embed=stage,side&play`, SANDBOX, [1140, 700]), 1140);
  await inner.getByRole("slider", { name: "Speed" }).fill("60");
  await inner.getByRole("button", { name: "Send" }).click();
  await holds(inner, "city", "Oslo");
  await inner.getByLabel("Value", { exact: true }).fill("Rome");
  await inner.getByLabel("Value", { exact: true }).press("Enter");
  await holds(inner, "city", "Rome");
  await inner.getByLabel("Key", { exact: true }).fill("");
  await inner.getByRole("button", { name: "Send" }).click();
  await inner.locator(".request-key input:focus").waitFor();
});

pageTest("The embed code of a lesson fits its column, opens the step, and takes an answer in a sandbox", { fragment: "#questions=1.1" }, async (given) => {
  const { page } = given;
  const place = await page.locator(".lesson-place").textContent();
  await page.getByRole("button", { name: "Share and save" }).click();
  const code = await embedCode(page);
  assert.equal(await page.getByRole("textbox", { name: "Step of the lesson" }).inputValue(), `${given.url}#questions=1.1`);
  const inner = await embed(given, code.replace("<iframe", `<iframe ${SANDBOX}`), 640);
  assert.equal((await page.locator("iframe").boundingBox()).width, 640);
  assert.equal(await inner.locator(".lesson-place").textContent(), place);
  await page.locator("iframe").scrollIntoViewIfNeeded();
  await pageIs(inner, "question");
  await card(inner).locator("[name=prediction]").first().check();
  await inner.locator(".lesson-next").click();
  await inner.locator(".lesson-question").waitFor({ state: "detached" });
});

for (const size of [[600, 400], [500, 360], [700, 450], [800, 400], [640, 560]]) {
  pageTest(`No button covers a server in a frame of ${size.join(" × ")}`, { ...EMPTY, viewport: { width: size[0], height: size[1] } }, async ({ page, openPage }) => {
    for (const link of ["#s=paper_figure8_d&embed=stage,logs", "#s=paper_figure7&embed=stage"]) {
      await openPage(link);
      await frame(page);
      const covered = await page.evaluate(() => {
        const areas = (selector) => [...document.querySelectorAll(selector)].map((it) => it.getBoundingClientRect());
        const covers = (button, { x, y, width }) => {
          const [across, down] = [x + width / 2, y + width / 2];
          const gap = (centre, from, to) => Math.max(from - centre, 0, centre - to);
          return Math.hypot(gap(across, button.left, button.right), gap(down, button.top, button.bottom)) < width / 2;
        };
        const [servers, buttons] = [areas("[data-node] .node-body"), areas(".stage-actions > button").filter(({ width }) => width > 0)];
        return buttons.length > 0 && servers.map((server) => buttons.some((button) => covers(button, server)));
      });
      assert.deepEqual([...new Set(covered)], [false], link);
      assert.ok(await isInSight(page.getByRole("link", { name: "Full page" })), link);
    }
  });
}
