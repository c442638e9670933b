// Starts that go wrong: the page tries again where that can help, and otherwise says what has happened.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile, readdir } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";

import { eventually, pageTest } from "./harness.mjs";
import { embedCode, failOnce, isInSight } from "./page-actions.mjs";
import { DIST, PROGRAM_FILE } from "./static-server.mjs";

const WASM = (await readdir(DIST)).find((name) => name.endsWith(".wasm"));
const PROGRAM = await readFile(join(DIST, WASM));
/** The largest file that Chromium caches in a private window, such as that of each test. */
const CACHED_BYTES_MAX = 6_553_600;
const PAUSED = "#s=default&t=1000000&embed=stage";
/** The browser logs a download that breaks off, even if the page then starts. */
const BREAKS_OFF = { open: false, allow: [/^other host: http:\/\/127\.0\.0\.1:/, /net::ERR_/, /\b404\b/] };

/**
 * Runs `body` with the address of a host that has the files of `site`, and a page `two-frames`. `sendProgram` writes
 * the body of each response for the program. A route of Playwright would turn the browser's cache off. The host lacks the
 * packed program, which packed.test.mjs tests.
 */
async function withHost(site, sendProgram, body) {
  const server = createServer(async (request, response) => {
    if (request.url.endsWith(WASM)) {
      response.writeHead(200, { "content-type": "application/wasm", "cache-control": "max-age=600" });
      sendProgram(response);
    } else if (request.url.endsWith(".xz")) {
      response.writeHead(404).end();
    } else if (request.url === "/two-frames") {
      response.writeHead(200, { "content-type": "text/html" });
      response.end(`<!doctype html><link rel=icon href=data:,>${`<iframe src="./${PAUSED}"></iframe>`.repeat(2)}`);
    } else {
      const file = await fetch(site.url + request.url.slice(1));
      response.writeHead(file.status, { "content-type": file.headers.get("content-type") });
      response.end(Buffer.from(await file.arrayBuffer()));
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    await body(`http://127.0.0.1:${server.address().port}/`);
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

/** Returns a custom section of WebAssembly, which changes nothing about a program, with this many zeros. */
function padding(bytes) {
  // The id of the section is 0. Its size follows in four groups of seven bits, of which all but the last set the high bit.
  const size = [0, 7, 14, 21].map((shift) => ((bytes >> shift) & 0x7f) | (shift < 21 ? 0x80 : 0));
  return Buffer.concat([Buffer.from([0, ...size]), Buffer.alloc(bytes)]);
}

const downloadBegins = (page) => eventually(page, "the download has begun", () => document.querySelector("progress").value > 0);

pageTest("Two frames both start, although their shared download is too large for the cache of a private window", BREAKS_OFF, async ({ page, site }) => {
  const padded = Buffer.concat([PROGRAM, padding(Math.max(CACHED_BYTES_MAX - PROGRAM.length, 0) + 500_000)]);
  const { promise: bothRead, resolve: goOn } = Promise.withResolvers();
  const sendProgram = async (response) => {
    response.write(padded.subarray(0, 100_000));
    await bothRead;
    response.end(padded.subarray(100_000));
  };
  await withHost(site, sendProgram, async (url) => {
    await page.goto(`${url}two-frames`);
    const frames = page.mainFrame().childFrames();
    assert.equal(frames.length, 2);
    for (const frame of frames) await downloadBegins(frame);
    goOn();
    for (const frame of frames) await frame.locator("[data-clock]").waitFor({ state: "attached" });
  });
});

pageTest("The page starts although its first download breaks off", BREAKS_OFF, async ({ page, site }) => {
  const responses = [];
  const sendProgram = (response) => {
    responses.push(response);
    if (responses.length === 1) response.write(PROGRAM.subarray(0, PROGRAM.length / 2));
    else response.end(PROGRAM);
  };
  await withHost(site, sendProgram, async (url) => {
    await page.goto(url + PAUSED);
    await downloadBegins(page);
    responses[0].destroy();
    await page.locator("[data-clock]").waitFor({ state: "attached" });
    assert.equal(responses.length, 2);
  });
});

const SABOTAGED = { open: false, allow: [/on purpose|JSON/] };

pageTest("The page reports a failure in the first steps of its start script", SABOTAGED, async ({ page, url }) => {
  await page.route(`${url}index.html`, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replace(/(id="languages"[^>]*>)\[/, "$1") });
  });
  await page.goto(`${url}index.html`);
  await page.getByText("The page could not start.").waitFor();

  await page.addInitScript(() => {
    window.fetch = () => {
      throw new Error("refused on purpose");
    };
  });
  await page.goto(url);
  await page.getByText("The page could not start.").waitFor();
});

pageTest("Scripts of a host or an extension may fail while the page starts", { open: false, allow: [/on purpose|absent|404/] }, async ({ page, url }) => {
  const foreign = `<script src="./absent.js"></script><script type="module">import "./absent-module.js";</script>
    <script>Promise.reject(new Error("rejected on purpose")); throw new WebAssembly.RuntimeError("thrown on purpose");</script>`;
  await page.route(url, async (route) => {
    const response = await route.fetch();
    const withoutPolicy = (await response.text()).replace(/<meta http-equiv="Content-Security-Policy"[^>]*>/, "");
    await route.fulfill({ response, body: withoutPolicy.replace("</head>", `${foreign}</head>`) });
  });
  const { promise: arrived, resolve: arrive } = Promise.withResolvers();
  await page.route(PROGRAM_FILE, (route) => arrived.then(() => route.continue()));
  const rejected = page.waitForEvent("pageerror", (error) => error.message === "rejected on purpose");
  await page.goto(url + PAUSED);
  await rejected;
  assert.equal(await page.locator("#start-progress").count(), 1, "the page still shows its progress");
  arrive();
  await page.locator("[data-clock]").waitFor({ state: "attached" });
  assert.equal(await page.locator("#start").count(), 0);
});

pageTest("The page says that it could not start if its module is cut short", { open: false, allow: [/^exception: /] }, async ({ page, url }) => {
  for (const body of ["", "export default function ("]) {
    await page.route(/\/mini-raft-web[^/]*\.js$/, (route) => route.fulfill({ contentType: "text/javascript", body }));
    await page.goto("about:blank");
    await page.goto(url);
    await page.getByText("The page could not start.").waitFor();
  }
});

pageTest("The page says that it could not start without its style sheet, and starts at the next try", BREAKS_OFF, async ({ page, url }) => {
  await failOnce(page, /\.css$/);
  await page.goto(url);
  assert.ok(await isInSight(page.getByText("The page could not start.")));
  // No wait is long enough to show that the program never starts, so the test offers a program of its own.
  await page.evaluate(() => window.program.start(async () => (window.hasRun = true)));
  assert.equal(await page.evaluate(() => window.hasRun), undefined);
  await page.reload();
  await page.locator("[data-clock]").waitFor({ state: "attached" });
});

const COPIED = { fragment: "#s=default&t=1000000" };

pageTest("The embed code tells pandoc to leave the frame alone, and a copy that pandoc has made says what to do", COPIED, async ({ page, url }) => {
  await page.getByRole("button", { name: "Share and save" }).click();
  assert.match(await embedCode(page), /^<iframe [^>]* data-external="1"/);

  // This is what `pandoc --embed-resources` makes of a frame without that attribute.
  const copy = `data:text/html;charset=utf-8,${encodeURIComponent(await readFile(join(DIST, "index.html"), "utf8"))}`;
  await page.route(`${url}slides`, (route) => route.fulfill({ contentType: "text/html", body: `<iframe src="${copy}" width=800 height=560></iframe>` }));
  await page.goto(`${url}slides`);
  const frame = page.frameLocator("iframe");
  await frame.getByText('add data-external="1"').waitFor();
  assert.match(await frame.locator("body").innerText(), /^This is a copy of the page without its program\./);
});
