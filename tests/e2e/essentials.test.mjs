// What every visitor does. `make test` runs only this file, so it must stay short.

import assert from "node:assert/strict";
import { basename } from "node:path";

import { eventuallyAsync, pageTest } from "./harness.mjs";
import { card, pageIs, press, proceed, says } from "./lesson-actions.mjs";
import { assertOldWorkerIsRemoved, leaveOldWorker } from "./old-worker.mjs";
import { NODES, assertSafe, becomes, choose, cutIs, holds, leader, nodes, pause, play, pointOnLane, send, speed } from "./page-actions.mjs";
import { DIST } from "./static-server.mjs";

const VISITOR = { firstVisit: true, viewport: { width: 1366, height: 650 } };

pageTest("Five servers elect a leader, and keep their values through a crash and a cut link", VISITOR, async ({ page }) => {
  await speed(page, 60);
  const first = await leader(page);
  assert.equal((await nodes(page)).length, 5);
  await send(page, "Set", { key: "city", value: "Oslo" });
  await holds(page, "city", "Oslo");

  await choose(page, first.name, "Crash");
  await becomes(page, first.name, { role: "down" });
  const second = await leader(page, { term: first.term + 1 });
  const [cutOff, ...others] = NODES.filter((name) => ![first.name, second.name].includes(name));

  // In a paused run, a message on the link would take the click. In a fast one, the follower would time out.
  await speed(page, 10);
  const { x, y } = await pointOnLane(page, second.name, cutOff);
  await page.mouse.click(x, y);
  await cutIs(page, cutOff, second.name, true);
  await pause(page);
  await send(page, "Set", { key: "city", value: "Rome" });
  await speed(page, 60);
  await play(page);
  await holds(page, "city", "Rome", others);

  await page.getByRole("button", { name: `Restart ${first.name}` }).click();
  await holds(page, "city", "Rome", [first.name]);
  await assertSafe(page);
});

pageTest("A student answers the question of the first lesson, and solves its task", { ...VISITOR, fragment: "#lesson=1" }, async ({ page }) => {
  const proceedTo = async (kind) => {
    while ((await card(page).first().getAttribute("data-page")) !== kind) await proceed(page);
  };
  await proceedTo("question");
  await card(page).getByRole("radio").first().check();
  await press(page, "That is my prediction");
  await proceedTo("task");
  await choose(page, "node-3", "Time out");
  await proceed(page);
  await says(page, "Solved.");
  await proceed(page);
  await pageIs(page, "idea");
});

/** `make test` runs this file on the page of `make serve`, and `make e2e` on the published page. */
const IS_PAGE_OF_MAKE_SERVE = basename(DIST) === "serve";
// The browser asks for a new version of the old worker, which `make serve` does not have.
const OLD_WORKER = { open: false, serviceWorkers: "allow", fragment: "#s=default&t=1000000", allow: [/^404: .*\/sw\.js\?old$/] };

pageTest("The page of make serve removes an old offline worker, a published page replaces it, and both save a file", OLD_WORKER, async (given) => {
  const { page, site, openPage } = given;
  await leaveOldWorker(page, site);
  await openPage();
  if (IS_PAGE_OF_MAKE_SERVE) {
    await assertOldWorkerIsRemoved(page);
  } else {
    await eventuallyAsync(page, "the page's own worker is active", async () => {
      const { active } = await navigator.serviceWorker.ready;
      return !active.scriptURL.endsWith("?old");
    });
  }
  await page.getByRole("button", { name: "Share and save" }).click();
  await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Save as one file" }).click()]);
});
