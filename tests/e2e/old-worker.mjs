// The offline worker that an earlier page has left at an address, for the tests of `make serve` and `trunk serve`.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { eventuallyAsync } from "./wait.mjs";

const WORKER = await readFile(new URL("../../web/offline/sw.js", import.meta.url));
const FOREIGN_CACHE = "another project";

/** Installs the worker for this server of `serveSite`, with a cache of its own and one of another project. */
export async function leaveOldWorker(page, site) {
  site.answerOnce("old.html", "<!doctype html><link rel=icon href=data:,>");
  site.answerOnce("sw.js", WORKER);
  await page.goto(`${site.url}old.html`);
  await page.evaluate(async (foreignCache) => {
    const { scope } = await navigator.serviceWorker.register("./sw.js?old");
    await navigator.serviceWorker.ready;
    await caches.open(`mini-raft ${scope} old`);
    await caches.open(foreignCache);
  }, FOREIGN_CACHE);
}

/** Checks that the open page, whose program runs, has removed that worker and its cache, and has no other worker. */
export async function assertOldWorkerIsRemoved(page) {
  assert.ok(await page.evaluate(() => navigator.serviceWorker.controller !== null), "the old worker has served this page");
  await eventuallyAsync(page, "the old cache is gone", async () => !(await caches.keys()).some((name) => name.endsWith(" old")));
  assert.deepEqual(await page.evaluate(() => caches.keys()), [FOREIGN_CACHE]);
  assert.equal(await page.evaluate(async () => (await navigator.serviceWorker.getRegistrations()).length), 0);
}
