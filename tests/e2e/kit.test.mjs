// Every screen is built from one kit: three sizes of text, one main button, and controls of one height.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { frame, isInSight, useTool } from "./page-actions.mjs";

const LABORATORY = { fragment: "#s=default&t=856473&view=laboratory", viewport: { width: 1366, height: 650 } };

/** Returns the sizes of the visible words in an element. Drawings have their own sizes. */
function sizesOfText(part) {
  return part.evaluate((part) => {
    const hasWords = (it) => [...it.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
    const shown = [...part.querySelectorAll("*")].filter((it) => hasWords(it) && it.checkVisibility() && !it.closest("svg, .entry, .help-sample"));
    return [...new Set(shown.map((it) => parseFloat(getComputedStyle(it).fontSize)))];
  });
}

async function assertThreeSizes(part, name) {
  const sizes = await sizesOfText(part);
  assert.ok(sizes.length >= 2 && sizes.length <= 3 && Math.min(...sizes) >= 12, `${name}: ${sizes}`);
}

pageTest("The laboratory's tabs have at most three sizes of text, of 12 pixels or more", LABORATORY, async ({ page }) => {
  await page.locator('[data-node="node-3"]').click();
  for (const id of ["inspector", "events", "dashboard", "network"]) {
    await page.locator(`#tab-${id}`).click();
    await frame(page);
    await assertThreeSizes(page.locator(".side"), id);
  }
});

pageTest("A dialog has at most three sizes of text, and one main button", LABORATORY, async ({ page }) => {
  const press = (name) => () => page.getByRole("button", { name }).click();
  for (const open of [press("Share and save"), press("Help"), press("Break it"), () => useTool(page, "Library, script and files")]) {
    await open();
    await frame(page);
    const dialog = page.locator("dialog[open]");
    const title = await dialog.getByRole("heading", { level: 2 }).textContent();
    await assertThreeSizes(dialog, title);
    assert.ok((await dialog.locator(".primary").count()) <= 1, title);
    await page.keyboard.press("Escape");
  }
});

pageTest("Share opens with all that it has in sight, and folds the rare cases", LABORATORY, async ({ page }) => {
  await page.getByRole("button", { name: "Share and save" }).click();
  await frame(page);
  for (const control of await page.locator("#share :is(button, summary):visible").all()) assert.ok(await isInSight(control), await control.textContent());
  assert.deepEqual(await page.locator("#share details:not([open]) > summary").allTextContents(), ["Within another page", "Pictures and paper", "Files for programs"]);
});

pageTest("The buttons of the strip and of the form are about as high as a field", LABORATORY, async ({ page }) => {
  await page.locator('[data-node="node-3"]').click();
  const { height } = await page.locator(".request-key").boundingBox();
  for (const name of ["Crash", "Send"]) {
    const button = await page.getByRole("button", { name, exact: true }).boundingBox();
    assert.ok(Math.abs(button.height - height) <= 4, `${name}: ${button.height}, and the field ${height}`);
  }
});

pageTest("With the laboratory's tools, the bar of a lesson keeps one row", { fragment: "#lesson=5.2" }, async ({ page }) => {
  await page.getByRole("button", { name: "Show everything" }).click();
  await assertOneRow(page);
});

pageTest("A teacher's task has Split if the teacher has used it, and its bar keeps one row", { fragment: "#s=default&t=856473&view=play" }, async ({ page }) => {
  await page.getByRole("button", { name: "Split the network" }).click();
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("button", { name: /^Make a lesson/ }).click();
  const dialog = page.getByRole("dialog", { name: "Make a lesson of this run" });
  await dialog.getByLabel("A question and a task").check();
  for (const field of await dialog.locator(".author-fields textarea").all()) await field.fill("Split them.");
  await dialog.getByRole("button", { name: "Try it" }).click();
  await page.locator('.lesson-step[title="Task"]').click();
  await page.getByRole("button", { name: "Split the network" }).waitFor();
  await assertOneRow(page);
});

async function assertOneRow(page) {
  for (const viewport of [{ width: 1440, height: 900 }, { width: 1280, height: 720 }, { width: 1024, height: 768 }]) {
    await page.setViewportSize(viewport);
    await frame(page);
    const first = await page.locator(".foot .tool:visible").first().boundingBox();
    const main = await page.locator(".lesson-next").boundingBox();
    assert.ok(main.y < first.y + first.height, `at ${viewport.width} pixels`);
  }
}

pageTest("At 400 %, the header keeps one row when its tick appears", { fragment: "#s=default&t=3000000&view=play", viewport: { width: 320, height: 256 } }, async ({ page }) => {
  const views = await page.locator(".views").boundingBox();
  for (const part of [page.locator(".checks-badge"), page.getByRole("button", { name: "Menu" })]) {
    const box = await part.boundingBox();
    assert.ok(box.y < views.y + views.height && box.x + box.width <= 320, JSON.stringify(box));
  }
});

pageTest("On a phone, a rule of Figure 2 is shown together with the stage", { ...LABORATORY, viewport: { width: 360, height: 640 }, hasTouch: true }, async ({ page }) => {
  await page.getByRole("button", { name: "Figure 2" }).tap();
  const rule = page.getByRole("button", { name: /^Win with a majority/ });
  await rule.tap();
  await page.locator(".figure-words").waitFor();
  await frame(page);
  for (const part of [".figure-words", '[data-node="node-0"]', '[data-node="node-2"]']) assert.ok(await isInSight(page.locator(part)), part);
  await page.locator(".figure-words").getByRole("button", { name: "Close" }).tap();
  await frame(page);
  assert.ok(await isInSight(rule), "the page is back at the rules");
});
