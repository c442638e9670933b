// How the page arrives: what it shows until its program runs, and how a new version replaces the one in the cache.

import assert from "node:assert/strict";
import { once } from "node:events";
import { cp, mkdtemp, readFile, readdir, rename, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { constants, createGzip } from "node:zlib";

import { accessibilityFindings, eventually, eventuallyAsync, pageTest } from "./harness.mjs";
import { DIST, PROGRAM_FILE, serveSite } from "./static-server.mjs";

/** The plain program, and the packed one if the page has it. */
const PROGRAMS = (await readdir(DIST)).filter((name) => PROGRAM_FILE.test(name)).sort();
const [WASM] = PROGRAMS;
/** These tests start servers of their own. */
const OWN_SERVER = /^other host: http:\/\/127\.0\.0\.1:/;

// The second download fails too, because the server is gone by then.
const broken = { open: false, allow: [OWN_SERVER, /ERR_/, /\b404\b/, /^exception: TypeError: Failed to fetch/] };

pageTest("The page shows how much of a compressed program has arrived, and what to do if the rest does not", broken, async (given) => {
  const { page, site } = given;
  const wasm = await readFile(join(DIST, WASM));
  // Sends the first quarter of the plain program, and no more.
  const server = createServer(async (request, response) => {
    if (request.url.endsWith(".xz")) return void response.writeHead(404).end();
    if (request.url.endsWith(WASM)) {
      response.writeHead(200, { "content-type": "application/wasm", "content-encoding": "gzip" });
      const gzip = createGzip({ level: 1, flush: constants.Z_SYNC_FLUSH });
      gzip.pipe(response);
      gzip.write(wasm.subarray(0, wasm.length / 4));
      return;
    }
    const file = await fetch(site.url + request.url.slice(1));
    response.writeHead(file.status, { "content-type": file.headers.get("content-type") });
    response.end(Buffer.from(await file.arrayBuffer()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    await page.goto(`http://127.0.0.1:${server.address().port}/`);
    await page.getByRole("heading", { name: "Raft keeps five servers in agreement" }).waitFor();
    await eventually(page, "a quarter has arrived", () => document.querySelector("progress").value.toFixed(2) === "0.25");
    assert.deepEqual(await accessibilityFindings(page), []);
  } finally {
    server.close();
    server.closeAllConnections();
  }
  await page.getByText(/could not start.*load the page again/).waitFor();
});

const update = { open: false, serviceWorkers: "allow", allow: [OWN_SERVER, /ERR_CONNECTION_(REFUSED|RESET)|ERR_EMPTY_RESPONSE/] };

pageTest("A new version is downloaded once, and then works offline", update, async ({ page }) => {
  const folder = await mkdtemp(join(tmpdir(), "mini-raft-update-"));
  await cp(DIST, folder, { recursive: true });
  const site = await serveSite({ folder });
  const visit = async () => {
    await page.goto(site.url);
    await page.locator("[data-clock]").waitFor();
  };
  // Trunk writes some hashes with fewer than 16 digits.
  const next = WASM.replace(/[0-9a-f]+_bg/, `${"1".repeat(15)}_bg`);
  try {
    await visit();
    await page.evaluate(() => navigator.serviceWorker.ready);

    for (const name of PROGRAMS) await rename(join(folder, name), join(folder, name.replace(WASM, next)));
    for (const file of ["index.html", "sw.js"].map((name) => join(folder, name))) {
      const text = await readFile(file, "utf8");
      await writeFile(file, text.replaceAll(WASM, next).replace(/FINGERPRINT = "\w+"/, 'FINGERPRINT = "next"'));
    }
    await visit();
    await eventuallyAsync(page, "the new worker is active", async () => {
      const hasBegun = (await caches.keys()).some((name) => name.endsWith(" next"));
      const { installing, waiting, active } = await navigator.serviceWorker.getRegistration();
      return hasBegun && !installing && !waiting && active.state === "activated";
    });
  } finally {
    await site.close();
    await rm(folder, { recursive: true });
  }
  const downloads = site.requests.filter((path) => PROGRAM_FILE.test(path)).map((path) => path.split("/").at(-1));
  const smallest = PROGRAMS.at(-1);
  assert.deepEqual(downloads, [smallest, smallest.replace(WASM, next)]);
  await visit();
  assert.ok((await page.content()).includes(next), "the old version is shown");
});
