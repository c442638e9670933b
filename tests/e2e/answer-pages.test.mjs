// The page that each common question has at an address of its own.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { accessibilityFindings, eventuallyAsync, pageTest } from "./harness.mjs";
import { embedCode } from "./page-actions.mjs";
import { serveSite } from "./static-server.mjs";

const { headings } = JSON.parse(await readFile(new URL("../../core/course/src/faq/questions.json", import.meta.url), "utf8"));
const QUESTIONS = headings.flatMap(({ questions = [] }) => questions);
const SPLIT_BRAIN = QUESTIONS.find(({ id }) => id === "split-brain");
const PAUSED = { open: false, reducedMotion: "reduce" };
const OWN_SERVER = /^other host: http:\/\/127\.0\.0\.1:/;

const runOf = (page) => page.frameLocator("iframe");

pageTest("Without scripts, the front page leads to every answer", { open: false, javaScriptEnabled: false, allow: [/\.js \(csp\)/] }, async ({ page, url }) => {
  await page.goto(url);
  // The harness's clicks wait for a frame, which needs scripts.
  const targetOf = async (link) => new URL(await link.getAttribute("href"), page.url()).href;
  await page.goto(await targetOf(page.locator("a:visible")));
  const links = [];
  for (const { ask } of QUESTIONS) links.push(await targetOf(page.getByRole("link", { name: ask, exact: true })));
  for (const [index, { id, ask, answer, link }] of QUESTIONS.entries()) {
    assert.equal(links[index], `${url}questions/${id}.html`);
    await page.goto(links[index]);
    const title = ask.includes("Raft") ? ask : `Raft: ${ask}`;
    const paragraphs = [title, answer.replaceAll("**", "")];
    if (link) paragraphs.push(link.say);
    assert.equal(await page.locator("article:visible").innerText(), paragraphs.join("\n\n"));
    assert.equal(await page.locator("iframe:visible").count(), 0);
    assert.ok(await page.locator(".sources a").first().isVisible(), id);
  }
  await page.goto(`${url}questions/returning-server.html`);
  await page.goto(await targetOf(page.locator("article").getByRole("link", { name: "PreVote" })));
  assert.match(await page.locator(":target").innerText(), /first asks the others/);
});

pageTest("With scripts, the front page links to the list before anybody clicks", { reducedMotion: "reduce" }, async ({ page, url }) => {
  await page.locator(`a[href="${url}questions/index.html"]`).waitFor({ state: "attached" });
});

pageTest("An answer stands on its page once, its story waits for Next, and its lesson is a click away", { open: false }, async ({ page, url }) => {
  await page.goto(`${url}questions/split-brain.html`);
  const { story, caption } = SPLIT_BRAIN.run;
  const captions = [...story.map(({ say }) => say), caption];
  for (const [position, words] of captions.entries()) {
    if (position > 0) await runOf(page).getByRole("button", { name: "Next", exact: true }).click();
    await runOf(page).locator(".caption").getByText(words).first().waitFor();
    await runOf(page).locator(".story").getByText(`${position + 1} of ${captions.length}`).waitFor();
    await runOf(page).locator("[data-playing=false]").waitFor({ state: "attached" });
  }
  await runOf(page).getByRole("button", { name: "Back", exact: true }).click();
  await runOf(page).locator(".caption").getByText(captions.at(-2)).first().waitFor();
  assert.equal(await page.getByText(SPLIT_BRAIN.ask).count(), 1);
  assert.equal(await runOf(page).getByRole("heading", { name: SPLIT_BRAIN.ask }).count(), 0);
  await runOf(page).getByRole("button", { name: "Show it again" }).click();
  await page.getByRole("link", { name: `Lesson ${SPLIT_BRAIN.lesson}` }).click();
  await page.getByText(`Lesson ${SPLIT_BRAIN.lesson} · step 1`).first().waitFor();
  await page.goBack();
  await runOf(page).getByRole("button", { name: "Show it again" }).waitFor();
});

pageTest("The pages have the chosen theme and their own language, fit a phone, and are accessible", { ...PAUSED, viewport: { width: 320, height: 640 } }, async ({ page, url }) => {
  await page.goto(`${url}questions/index.html`);
  await page.evaluate(() => Object.assign(localStorage, { "mini-raft.theme": "dark", "mini-raft.language": "zh-Hans" }));
  for (const [path, again] of [["index"], ["split-brain", "Show it again"], ["zh-Hans/split-brain", "再演示一遍"]]) {
    await page.goto(`${url}questions/${path}.html`);
    if (again) await runOf(page).getByRole("button", { name: again }).waitFor();
    assert.equal(await page.evaluate(() => getComputedStyle(document.documentElement).colorScheme), "dark");
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320);
    assert.deepEqual(await accessibilityFindings(page), [], path);
  }
});

pageTest("Share links to the answer's page, but an embed code and a saved file keep the fragment", PAUSED, async ({ page, site, url, openPage }) => {
  const shared = async () => {
    await page.locator(".faq-answer").waitFor();
    await page.getByRole("button", { name: "Share and save" }).click();
    return page.getByRole("textbox", { name: "Link to this answer" }).inputValue();
  };
  await openPage("index.html?from=chat#faq=split-brain");
  assert.equal(await shared(), `${url}questions/split-brain.html`);
  assert.match(await embedCode(page), /#faq=split-brain&amp;t=\d+&amp;embed=/);

  // A saved file may be on a host too.
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Save as one file" }).click()]);
  site.answerOnce("saved.html", await readFile(await download.path()));
  await page.goto(`${url}saved.html`);
  assert.equal(await shared(), `${url}saved.html#faq=split-brain`);
});

pageTest("The service worker downloads no answer's page, lets one through, and shows its answer offline", { ...PAUSED, serviceWorkers: "allow", allow: [OWN_SERVER, /ERR_/] }, async ({ page }) => {
  const site = await serveSite({ charset: "ISO-8859-1" });
  const link = `${site.url}questions/zh-Hans/split-brain.html`;
  let question;
  try {
    await page.goto(site.url);
    await eventuallyAsync(page, "the worker is active", async () => (await navigator.serviceWorker.getRegistration())?.active?.state === "activated");
    assert.deepEqual(site.requests.filter((path) => /questions|sitemap/.test(path)), []);
    await page.goto(link);
    await runOf(page).locator("[data-node]").first().waitFor();
    question = await page.locator("h1").textContent();
  } finally {
    await site.close();
  }
  await page.goto(link);
  await page.locator(".faq-answer").getByRole("heading", { name: question }).waitFor();
  for (const list of ["questions/", "questions"]) {
    await page.goto(site.url + list);
    await page.locator("#faq").waitFor();
  }
});
