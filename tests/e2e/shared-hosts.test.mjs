// The page on a host that belongs to somebody else: with a policy, a password, other apps, and new versions.

import assert from "node:assert/strict";
import { setTimeout as wait } from "node:timers/promises";

import { eventually, eventuallyAsync, pageTest } from "./harness.mjs";
import { AFTER_ELECTION } from "./page-actions.mjs";
import { serveSite } from "./static-server.mjs";
import { TIMEOUT_MS } from "./wait.mjs";

const OWN_SERVER = /^other host: http:\/\/(\w+:\w+@)?127\.0\.0\.1:/;
const SERVER_IS_DOWN = /ERR_CONNECTION_(REFUSED|RESET)|ERR_EMPTY_RESPONSE/;
const NOT_FOUND = /\b404\b/;
const VIOLATION = /Content.Security.Policy|\(csp\)/;
/** The policy that docs/hosting.md names. */
const NEEDED_POLICY = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; img-src 'self' blob:";

/** Defines a test that gets the `site` of a host with these options of `serveSite`. */
function hostTest(name, host, { allow = [], ...options }, body) {
  pageTest(name, { open: false, reducedMotion: "reduce", allow: [OWN_SERVER, ...allow], ...options }, async (given) => {
    const site = await serveSite(host);
    try {
      await body({ ...given, site });
    } finally {
      await site.close();
    }
  });
}

async function starts(page, url) {
  await page.goto("about:blank");
  await page.goto(url);
  await page.locator("[data-node]").first().waitFor();
}

function isInstalled(page) {
  return eventuallyAsync(page, "the worker is active", async () => (await navigator.serviceWorker.getRegistration())?.active?.state === "activated");
}

/** Returns the addresses of all files in the caches. */
function cachedFiles(page) {
  return page.evaluate(async () => {
    const lists = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
    return lists.flat().map(({ url }) => url).sort();
  });
}

const STRICT = { serviceWorkers: "allow", allow: [VIOLATION, SERVER_IS_DOWN] };

hostTest("Under the policy that the manual names, the page starts in its language, and works offline", { policy: NEEDED_POLICY }, STRICT, async ({ page, site }) => {
  await starts(page, `${site.url}#lang=zh-Hans`);
  assert.equal(await page.locator("html").getAttribute("lang"), "zh-Hans");
  await isInstalled(page);
  await site.close();
  await starts(page, site.url);
});

const FORBIDS_PROGRAM = /^This site does not let the page run\.\s+Its security policy/;
const FORBIDS_SCRIPTS = /^The page's scripts do not run\.\s+This site's security policy/;

for (const [policy, cause] of [
  ["default-src 'self'", FORBIDS_PROGRAM],
  ["default-src 'self' 'unsafe-inline'", FORBIDS_PROGRAM],
  ["script-src 'unsafe-inline' 'wasm-unsafe-eval'", FORBIDS_PROGRAM],
  ["connect-src 'none'", FORBIDS_PROGRAM],
  ["require-trusted-types-for 'script'", FORBIDS_PROGRAM],
  ["script-src 'nonce-abc'", FORBIDS_SCRIPTS],
  ["default-src 'none'", FORBIDS_SCRIPTS],
  ["sandbox", /^This page is a program, but scripts are turned off, by your browser or by this site's sandbox\./],
  ["sandbox allow-scripts", /^The page could not start\.\s+The site shows it in a sandbox/],
]) {
  const refused = { allow: [VIOLATION, /Trusted|sandbox|CORS|ERR_|Failed to fetch/] };
  hostTest(`Under the host's policy “${policy}”, the loading screen names the cause`, { policy }, refused, async ({ page, site }) => {
    await page.goto(site.url);
    const said = async () => (await page.locator("#start-status").innerText()).trim();
    // The page may run no script, so the test waits from outside.
    for (const end = Date.now() + TIMEOUT_MS; Date.now() < end && !cause.test(await said()); ) await wait(100);
    assert.match(await said(), cause);
  });
}

const LOGIN = "class:autumn";

hostTest("A link with a name and a password starts, and leaves both out of the address", { login: LOGIN }, { serviceWorkers: "allow", allow: [/\b401\b/] }, async ({ page, site }) => {
  // The offline worker handles the second visit.
  for (const lesson of [1, 2]) {
    await starts(page, `${site.url.replace("//", `//${LOGIN}@`)}?week=3#lesson=${lesson}`);
    await page.locator(".lesson-say").waitFor();
    assert.ok((await page.evaluate(() => document.URL)).startsWith(`${site.url}?week=3#lesson=${lesson}`));
    await isInstalled(page);
  }
});

hostTest("After another app has deleted all caches, one visit makes the page work offline again", {}, { serviceWorkers: "allow", allow: [SERVER_IS_DOWN] }, async ({ page, site }) => {
  await starts(page, site.url);
  await isInstalled(page);
  const files = await cachedFiles(page);
  await page.evaluate(async () => Promise.all((await caches.keys()).map((name) => caches.delete(name))));

  site.requests.length = 0;
  await starts(page, site.url);
  await page.evaluate((count) => (window.fileCount = count), files.length);
  await eventuallyAsync(page, "the cache is whole", async () => {
    const names = await caches.keys();
    return names.length === 1 && (await (await caches.open(names[0])).keys()).length === window.fileCount;
  });
  assert.deepEqual(await cachedFiles(page), files);
  assert.equal(site.requests.filter((path) => path.includes(".wasm")).length, 1, "the page and its worker share one download");
  await site.close();
  await starts(page, site.url);
});

const WITHOUT_EXTRAS = { lacks: /\.(webmanifest|png|svg)$|\/one-file-/ };

hostTest("The page works offline although its host lacks files that it can do without", WITHOUT_EXTRAS, { serviceWorkers: "allow", allow: [NOT_FOUND, SERVER_IS_DOWN, /ERR_FAILED/] }, async ({ page, site }) => {
  await starts(page, site.url);
  await isInstalled(page);
  await site.close();
  await starts(page, site.url);
});

const OLD_TAB = { allow: [NOT_FOUND, /integrity|ERR_/] };

hostTest("A tab whose language is no longer on the host asks for a reload", {}, OLD_TAB, async ({ page, site }) => {
  await starts(page, site.url);
  site.fail(404);
  await page.locator(".language-open").click();
  await page.locator('#language-menu [lang="zh-Hans"] button').click();
  await page.getByRole("alert").getByText("load the page again").waitFor();
});

for (const script of ["worker", "mini-raft-web"]) {
  hostTest(`A tab whose script ${script} is no longer on the host asks for a reload when the odds need it`, {}, OLD_TAB, async ({ page, context, site }) => {
    await starts(page, site.url + AFTER_ELECTION.fragment);
    await context.route(`**/${script}-*.js`, (route) => route.fulfill({ status: 404 }));
    await page.keyboard.press("y");
    await eventually(page, "the advice", () => document.querySelector("dialog[open]")?.textContent.includes("load the page again"));
  });
}
