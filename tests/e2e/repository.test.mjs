// The links to the source, the manual, the issues and the licences, which a page has only if its build knew the repository.

import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";

import { accessibilityFindings, pageTest } from "./harness.mjs";

const REPOSITORY = "https://example.org/me/raft";
const OPTIONS = { open: false };

/** Opens the page as if it had been built with this address. */
async function openWith(repository, { context, url, openPage }) {
  await context.route(url, async (route) => {
    const response = await route.fetch();
    const html = await response.text();
    await route.fulfill({ response, body: html.replace(/data-repository="[^"]*"/, `data-repository="${repository}"`) });
  });
  await openPage();
}

async function linksIn(element) {
  await element.waitFor();
  return element.getByRole("link").evaluateAll((links) => links.map((link) => link.href));
}

async function openHelp(page) {
  await page.keyboard.press("?");
  return page.locator("dialog[open] .dialog-body");
}

/** Dispatches the event of a panic, and returns the notice. */
async function crash(page) {
  await page.evaluate(() => dispatchEvent(new ErrorEvent("error", { error: new WebAssembly.RuntimeError("unreachable") })));
  return page.locator("#start");
}

pageTest("The help and the notice of a crash link to the repository, also in a saved file", OPTIONS, async (visit) => {
  const { page } = visit;
  await openWith(REPOSITORY, visit);
  const licences = ["MIT", "APACHE"].map((name) => `${REPOSITORY}/blob/HEAD/LICENSE-${name}`);
  assert.deepEqual(await linksIn(await openHelp(page)), [REPOSITORY, `${REPOSITORY}#manual`, `${REPOSITORY}/issues`, ...licences]);
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.keyboard.press("Escape");

  await page.getByRole("button", { name: "Share and save" }).click();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Save as one file" }).click()]);
  const saved = `${await download.path()}.html`;
  await download.saveAs(saved);
  await page.goto(pathToFileURL(saved).href);
  await page.locator("[data-node]").first().waitFor();
  assert.deepEqual(await linksIn(await crash(page)), [`${REPOSITORY}/issues`]);
});

pageTest("Without the address of a repository, they have no links", OPTIONS, async (visit) => {
  const { page } = visit;
  await openWith("", visit);
  assert.deepEqual(await linksIn(await openHelp(page)), []);
  await page.keyboard.press("Escape");
  assert.deepEqual(await linksIn(await crash(page)), []);
});
