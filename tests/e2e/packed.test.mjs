// The published page downloads its program packed with xz, and unpacks it while it arrives.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile, readdir } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { test } from "node:test";

import { eventually, eventuallyAsync, pageTest } from "./harness.mjs";
import { DIST, PROGRAM_FILE, serveSite } from "./static-server.mjs";

const FILES = await readdir(DIST);
const WASM = FILES.find((name) => name.endsWith(".wasm"));
const XZ = `${WASM}.xz`;
const DECODER = FILES.find((name) => /^xz-decompress-.*\.js$/.test(name));
const PAUSED = "#s=default&t=1000000&embed=stage";
const OWN_SERVER = /^other host: http:\/\/127\.0\.0\.1:/;

const read = (name) => readFile(join(DIST, name));
const starts = (page) => page.locator("[data-clock]").waitFor({ state: "attached" });
const downloads = (site) => site.requests.filter((path) => PROGRAM_FILE.test(path)).map((path) => path.split("/").at(-1));

/** Defines a test that gets the `site` of a host with these options of `serveSite`. */
function packedTest(name, host, { allow = [], ...options }, body) {
  if (!FILES.includes(XZ) && process.env.MINI_RAFT_NO_SKIPS !== "1") {
    test(name, { skip: "only the optimised page has a packed program" });
    return;
  }
  pageTest(name, { open: false, allow: [OWN_SERVER, ...allow], ...options }, async ({ page }) => {
    const site = await serveSite(host);
    try {
      await body(page, site);
    } finally {
      await site.close();
    }
  });
}

packedTest("A first visit downloads only the packed program, and a second visit neither that nor the decoder", {}, { serviceWorkers: "allow" }, async (page, site) => {
  await page.goto(site.url + PAUSED);
  await starts(page);
  await eventuallyAsync(page, "the worker is active", async () => (await navigator.serviceWorker.getRegistration())?.active?.state === "activated");
  await page.reload();
  await starts(page);
  assert.deepEqual(downloads(site), [XZ]);
  assert.equal(site.requests.filter((path) => path.endsWith(DECODER)).length, 1);
});

async function withWrongBit() {
  const packed = await read(XZ);
  packed[packed.length >> 1] ^= 1;
  return packed;
}

const FAULTY = { allow: [/\b404\b|ERR_/] };

for (const [fault, body, ending] of [
  ["is cut short", async () => (await read(XZ)).subarray(0, 500_000)],
  ["is empty", () => Buffer.alloc(0)],
  ["has a wrong bit", withWrongBit],
  ["is a web page", () => read("index.html"), ".html"],
  ["was unpacked by the host", () => read(WASM)],
]) {
  packedTest(`If the packed program ${fault}, the page starts from the plain one`, {}, FAULTY, async (page, site) => {
    site.answerOnce(XZ, await body(), ending);
    await page.goto(site.url + PAUSED);
    await starts(page);
    assert.deepEqual(downloads(site), [XZ, WASM]);
  });
}

for (const [what, lacks] of [["packed program", /\.xz$/], ["decoder", /\/xz-decompress-/]]) {
  packedTest(`On a host without the ${what}, the page starts from the plain program, which the browser then keeps`, { lacks, lasting: true }, FAULTY, async (page, site) => {
    // The cache of a private window takes no large file, so the test looks at what the page asks for.
    await page.addInitScript(() => {
      const send = window.fetch;
      window.cacheModes = [];
      window.fetch = (url, options) => {
        if (url.endsWith(".wasm")) window.cacheModes.push(options.cache);
        return send(url, options);
      };
    });
    await page.goto(site.url + PAUSED);
    await starts(page);
    assert.deepEqual(await page.evaluate(() => window.cacheModes), ["default"]);
  });
}

packedTest("The page shows the progress of the packed program, and starts although its download breaks off", {}, FAULTY, async (page, site) => {
  const packed = await read(XZ);
  let unfinished;
  const server = createServer(async (request, response) => {
    if (request.url.endsWith(XZ)) {
      unfinished = response;
      response.write(packed.subarray(0, packed.length >> 1));
      return;
    }
    const file = await fetch(site.url + request.url.slice(1));
    response.writeHead(file.status, { "content-type": file.headers.get("content-type") });
    response.end(Buffer.from(await file.arrayBuffer()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    await page.goto(`http://127.0.0.1:${server.address().port}/${PAUSED}`);
    await eventually(page, "about half has arrived", () => Math.abs(document.querySelector("progress").value - 0.5) < 0.2);
    unfinished.destroy();
    await starts(page);
    assert.deepEqual(downloads(site), [WASM]);
  } finally {
    server.close();
    server.closeAllConnections();
  }
});
