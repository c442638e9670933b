// What every visitor does. `make test` runs only this file, so it must stay short.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { card, pageIs, press, proceed, says } from "./lesson-actions.mjs";
import { NODES, assertSafe, becomes, choose, cutIs, holds, leader, nodes, pause, play, pointOnLane, send, speed } from "./page-actions.mjs";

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
