// What people's own browsers and keyboards do to the page.

import assert from "node:assert/strict";

import { eventually, pageTest } from "./harness.mjs";
import { AFTER_COMMIT, AFTER_ELECTION, becomes, frame, paused, playing, time } from "./page-actions.mjs";

/** Holds a key down until it has repeated three times. A switch that followed each of them would end where it began. */
async function hold(page, key) {
  for (let press = 0; press < 4; press++) {
    await page.keyboard.down(key);
    await frame(page);
    await frame(page);
  }
  await page.keyboard.up(key);
}

pageTest("A key that is held down switches once", AFTER_COMMIT, async ({ page }) => {
  await page.getByRole("button", { name: "Crash node-0" }).focus();
  await hold(page, "Enter");
  await becomes(page, "node-0", { role: "down" });
  await page.locator(".stage-svg").focus();
  await hold(page, "?");
  await page.getByRole("dialog").waitFor();
  await page.keyboard.press("Escape");
  await hold(page, "Space");
  await playing(page);
  await hold(page, "z");
  await page.locator(":root[data-projector]").waitFor();
  await hold(page, "b");
  await page.locator(":root[data-blank]").waitFor();
  await paused(page);
});

pageTest("Enter held down on the theme's button changes the theme once", AFTER_COMMIT, async ({ page }) => {
  await page.getByRole("button", { name: "Tools" }).click();
  const theme = page.getByRole("button", { name: /^Theme/ });
  await theme.focus();
  await page.keyboard.down("Enter");
  await frame(page);
  const afterFirst = await theme.textContent();
  await page.keyboard.down("Enter");
  await page.keyboard.up("Enter");
  await frame(page);
  assert.equal(await theme.textContent(), afterFirst);
  assert.ok(await theme.isVisible());
});

pageTest("A key that is held down goes on stepping and typing", AFTER_COMMIT, async ({ page }) => {
  await page.getByRole("button", { name: "Step forward" }).focus();
  for (const key of ["ArrowRight", "Enter", "n"]) {
    await page.keyboard.down(key);
    await frame(page);
    const afterFirst = await time(page);
    for (let repetition = 0; repetition < 20; repetition++) await page.keyboard.down(key);
    await page.keyboard.up(key);
    await frame(page);
    assert.ok((await time(page)) > afterFirst, key);
  }
  const value = page.getByRole("textbox", { name: "Value" });
  await value.fill("");
  await hold(page, "c");
  assert.equal(await value.inputValue(), "cccc");
});

pageTest("Messages are drawn again after the browser has lost its canvases", { ...AFTER_ELECTION, open: false }, async ({ page, openPage }) => {
  await page.addInitScript(() => {
    window.pictures = new Set();
    const draw = CanvasRenderingContext2D.prototype.drawImage;
    CanvasRenderingContext2D.prototype.drawImage = function (picture, ...rest) {
      window.pictures.add(picture);
      return draw.call(this, picture, ...rest);
    };
  });
  await openPage();
  await eventually(page, "a message is drawn", () => window.pictures.size > 0);
  // A reset of the graphics driver empties all canvases, and then sends this event.
  await page.evaluate(() => {
    const stage = document.querySelector("canvas");
    for (const canvas of [stage, ...window.pictures]) canvas.getContext("2d").reset();
    window.pictures.clear();
    stage.dispatchEvent(new Event("contextrestored"));
  });
  await eventually(page, "each picture of a message shows something", () => {
    const hasInk = (canvas) => canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data.some(Boolean);
    return window.pictures.size > 0 && [...window.pictures].every(hasInk);
  });
});

pageTest("A phone's keyboard adds no capitals to a request, and Network reads a decimal comma", AFTER_COMMIT, async ({ page }) => {
  const fields = await page.locator(".request input[type=text]").evaluateAll((all) => all.map((field) => field.autocapitalize));
  assert.deepEqual(fields, ["none", "none", "none"]);
  await page.getByRole("tab", { name: "Network" }).click();
  const field = page.locator("#panel-network input[inputmode=decimal]").nth(1);
  await field.fill("162,5");
  await page.getByRole("button", { name: "Start again with these" }).click();
  await eventually(page, "the run has the new setting", (field) => field.value === "162.5", await field.elementHandle());
});

pageTest("Dark Reader is asked to leave the page and the common questions alone", AFTER_COMMIT, async ({ page, url }) => {
  assert.equal(await page.locator('head > meta[name="darkreader-lock"]').count(), 1);
  await page.goto(`${url}questions/`);
  assert.equal(await page.locator('head > meta[name="darkreader-lock"]').count(), 1);
});
