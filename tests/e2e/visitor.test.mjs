// The visitor is one person, and Play says each thing once.

import assert from "node:assert/strict";

import { accessibilityFindings, pageTest } from "./harness.mjs";
import { choose, goTo, leader, log, send, switchView } from "./page-actions.mjs";

/** Only the laboratory has a clock to type into. */
async function skipTo(page, ms) {
  await switchView(page, "Laboratory");
  await goTo(page, ms);
  await switchView(page, "Play");
}

pageTest("Writes to an isolated leader keep their order, and are named once they are gone", { fragment: "#s=default&t=320000&view=play" }, async ({ page }) => {
  const old = await leader(page);
  await choose(page, old.name, "Isolate");
  for (const value of ["1", "2", "3"]) await send(page, "Set", { key: "n", value });
  await page.getByRole("img", { name: `you: “n = 3”; waits for ${old.name}; 2 more are waiting.` }).waitFor();
  assert.equal(await page.locator('[data-client^="you"]').count(), 1);
  await page.locator(".request-answer > .for-screen-readers").getByText("no answer yet").waitFor();

  await skipTo(page, 4000);
  const writes = (await log(page, old.name)).flatMap(({ text }) => text.match(/n = \d/) ?? []);
  assert.deepEqual(writes, ["n = 1", "n = 2", "n = 3"]);
  await page.locator(".log-legend").getByText("the logs differ").waitFor();
  const reason = page.getByText("has entries in conflict");
  assert.equal(await reason.isVisible(), false);
  await page.getByRole("button", { name: "Guarantees kept" }).click();
  await reason.waitFor();
  await page.keyboard.press("Escape");

  await page.getByRole("button", { name: "Heal all" }).click();
  await skipTo(page, 5000);
  await page.getByText("Not committed, and in no log: n = 1, n = 2 and n = 3.").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
});
