// The page without a network. This test stops its server, so it needs a separate file: each test file has its own
// server.

import assert from "node:assert/strict";

import { eventuallyAsync, pageTest } from "./harness.mjs";
import { PROGRAM_FILE } from "./static-server.mjs";

const options = { serviceWorkers: "allow", allow: [/ERR_CONNECTION_(REFUSED|RESET)|ERR_EMPTY_RESPONSE/, /\b503\b/] };

pageTest("After one visit, the page opens even if its server fails, does not respond or is down", options, async (given) => {
  const { page, site, url, openPage } = given;
  await page.evaluate(() => navigator.serviceWorker.ready);
  await eventuallyAsync(page, "the worker is active", async () => {
    const { active } = await navigator.serviceWorker.ready;
    return active.state === "activated";
  });
  const downloads = site.requests.filter((path) => PROGRAM_FILE.test(path));
  assert.equal(downloads.length, 1, "the page and its worker share one download of the program");
  site.fail(503);
  await openPage();
  site.stall();
  await openPage();
  // The page asks who serves it. The stalled server would never answer.
  const asked = () => fetch("./", { method: "HEAD", signal: AbortSignal.timeout(30_000) }).then(({ ok }) => ok);
  assert.ok(await page.evaluate(asked), "the page waits for the network a second time");
  await site.close();
  await assert.rejects(fetch(url), "the host is still there");

  await openPage();
  assert.match(await page.title(), /Mini-Raft/);
  const styled = await page.evaluate(() => [...document.styleSheets].some((sheet) => sheet.cssRules.length > 0));
  assert.ok(styled, "the style sheet was not kept");
  await page.goto(`${url}index.html`);
  await page.locator("[data-clock]").waitFor();
});
