// The page as one file: Share saves it, and it opens without a server at what was on the screen.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { pathToFileURL } from "node:url";

import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { card, pageIs, proceed } from "./lesson-actions.mjs";
import { AFTER_COMMIT, becomes, choose, frame, isInSight, leader, nodes, paused, time, viewIs } from "./page-actions.mjs";
import { serveSite } from "./static-server.mjs";

const folder = await mkdtemp(join(tmpdir(), "mini-raft-one-file-"));
after(() => rm(folder, { recursive: true }));
let count = 0;

const openShare = (page) => page.getByRole("button", { name: "Share and save" }).click();

/** Saves the page with Share. Returns the file's path, and the name that the page gave it. */
async function save(page) {
  await openShare(page);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Save as one file" }).click()]);
  const path = join(folder, `${count++}.html`);
  await download.saveAs(path);
  await page.keyboard.press("Escape");
  return { path, name: download.suggestedFilename() };
}

/** Opens a saved file in another profile. `requests` lists what it asks a network or the disk for. */
async function open(newProfile, { path }, url = pathToFileURL(path).href) {
  const { page } = await newProfile();
  const requests = [];
  page.on("request", (request) => request.url().startsWith("blob:") || request.isNavigationRequest() || requests.push(request.url()));
  await page.goto(url);
  await page.locator(".page").waitFor();
  await frame(page);
  return { page, requests };
}

pageTest("A saved file opens the same moment without a request, gives the odds, and saves itself again", { ...AFTER_COMMIT, serviceWorkers: "allow" }, async ({ page, newProfile }) => {
  const before = [await time(page), await nodes(page)];
  const file = await save(page);
  assert.equal(file.name, "five-nodes-and-a-client.html");
  const { page: opened, requests } = await open(newProfile, file);
  await paused(opened);
  await viewIs(opened, "laboratory");
  assert.deepEqual([await time(opened), await nodes(opened)], before);
  assert.deepEqual(await accessibilityFindings(opened), []);

  const { name } = await leader(opened);
  await choose(opened, name, "Crash");
  await opened.getByRole("button", { name: "What if …" }).click();
  await opened.getByRole("button", { name: /^Odds/ }).click();
  await eventually(opened, "some futures", () => Number(document.querySelector("[data-odds]")?.dataset.count) > 0);
  await opened.keyboard.press("Escape");
  await opened.reload();
  await becomes(opened, name, { role: "down" });

  const { page: again } = await open(newProfile, await save(opened));
  await becomes(again, name, { role: "down" });
  assert.deepEqual(requests, []);
});

const FIGURE_8 = { fragment: "#s=paper_figure8_d&projector", reducedMotion: "reduce" };

pageTest("A saved lecture has its moves, and the projector's view", FIGURE_8, async ({ page, newProfile }) => {
  const moves = await page.locator(".moves li").allTextContents();
  const { page: opened } = await open(newProfile, await save(page));
  await opened.locator("html[data-projector]").waitFor();
  assert.deepEqual(await opened.locator(".moves li").allTextContents(), moves);
  await opened.getByRole("button", { name: "Start", exact: true }).click();
  await opened.keyboard.press("PageDown");
  await opened.locator(".moves [aria-current]").getByText(moves[1]).waitFor();
});

const HOSTILE = '</title></script><script>window.ran = true</script><!-- "&amp;" 领导者';

pageTest("A teacher's lesson stays text in a file that has a strict policy", { allow: [/Content Security Policy/, /^failed: data:/] }, async (given) => {
  const { page, newProfile } = given;
  const lesson = JSON.parse(await readFile(new URL("../data/released/09daaf4/teachers-lesson.json", import.meta.url)));
  await page.evaluate((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], "lesson.json"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, JSON.stringify({ ...lesson, title: HOSTILE }));
  await pageIs(page, "card");
  await proceed(page);
  await card(page).getByText("Crash it and watch.").waitFor();
  const file = await save(page);

  const { page: opened } = await open(newProfile, file);
  await card(opened).getByText("Crash it and watch.").waitFor();
  assert.equal(await opened.title(), `${HOSTILE} · Mini-Raft`);
  const ran = await opened.evaluate(() => {
    document.head.append(Object.assign(document.createElement("script"), { text: "window.ran = true" }));
    document.head.append(Object.assign(document.createElement("script"), { src: "data:text/javascript,window.ran = true" }));
    return new Promise((resolve) => document.head.lastChild.addEventListener("error", () => resolve(window.ran)));
  });
  assert.equal(ran, undefined);
});

pageTest("A file works on a host that declares another encoding, and says so if it is cut short", { fragment: "#lesson=3.3", allow: [/^other host/] }, async ({ page, newProfile }) => {
  const file = await save(page);
  const place = await page.locator(".lesson-place").textContent();
  const site = await serveSite({ folder, charset: "ISO-8859-1" });
  try {
    const { page: opened, requests } = await open(newProfile, file, site.url + file.path.slice(folder.length + 1));
    assert.equal(await opened.locator(".lesson-place").textContent(), place);
    assert.deepEqual(requests, []);
  } finally {
    await site.close();
  }
  const whole = await readFile(file.path);
  await writeFile(file.path, whole.subarray(0, whole.length / 2));
  await page.goto(pathToFileURL(file.path).href);
  await page.getByText(/could not start.*may be damaged/).waitFor();
});

const WRONG_PART = { ...AFTER_COMMIT, allow: [/integrity|ERR_/] };

pageTest("No file is saved with a part that the host has sent wrong", WRONG_PART, async ({ page }) => {
  await page.route(/\.wasm$/, (route) => route.fulfill({ contentType: "application/wasm", body: "half" }));
  page.on("download", () => assert.fail("a file was saved"));
  await openShare(page);
  await page.getByRole("button", { name: "Save as one file" }).click();
  await page.getByText("Nothing was saved").waitFor();
});

pageTest("Share offers the file first only where a link cannot work for others", { ...AFTER_COMMIT, allow: [/^other host: http:\/\/raft\.example/] }, async ({ page, url }) => {
  const order = async () => {
    await openShare(page);
    const [first, second] = await page.locator("#share .dialog-body button").allTextContents();
    assert.deepEqual(await page.locator("#share .primary").allTextContents(), [first]);
    return [first, second, await page.getByText("This link works only on this computer").count()];
  };
  assert.deepEqual(await order(), ["Save as one file", "Copy link", 1]);
  // No request leaves the browser: the test's own server answers for this name.
  await page.route("http://raft.example/**", async (route) => {
    const own = url + new URL(route.request().url()).pathname.slice(1);
    await route.fulfill({ response: await route.fetch({ url: own }) });
  });
  await page.goto(`http://raft.example/${AFTER_COMMIT.fragment}`);
  assert.deepEqual(await order(), ["Copy link", "Save as one file", 0]);
  // Without HTTPS, a page has no service worker, and cannot compute hashes.
  await page.keyboard.press("Escape");
  await save(page);
});

pageTest("On a small laptop, Save as one file is in sight, whatever a hosted page shows", { viewport: { width: 1366, height: 650 }, open: false, allow: [/^other host: http:\/\/raft\.example/] }, async ({ page, url }) => {
  await page.route("http://raft.example/**", async (route) => {
    await route.fulfill({ response: await route.fetch({ url: url + new URL(route.request().url()).pathname.slice(1) }) });
  });
  for (const fragment of ["#s=default&t=320000", "#lesson=2.5", "#lesson=7.2", "#view=play"]) {
    await page.goto(`http://raft.example/${fragment}`);
    // The page opens a link in its next frame, and that closes all dialogs.
    await page.locator("[data-node]").first().waitFor();
    await frame(page);
    if (fragment === "#view=play") {
      await page.getByRole("button", { name: "Teach by hand" }).click();
      await page.getByRole("button", { name: "Crash S1" }).click();
    }
    await openShare(page);
    await frame(page);
    assert.ok(await isInSight(page.getByRole("button", { name: "Save as one file" })), fragment);
    await page.keyboard.press("Escape");
  }
  const { path } = await save(page);
  assert.match(await readFile(path, "utf8"), /<meta name="darkreader-lock">/);
});
