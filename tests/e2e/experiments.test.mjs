// The experiments that Play suggests.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";
import { assertSafe, becomes, holds, leader, nodes, speed, viewIs } from "./page-actions.mjs";

pageTest("A visitor who follows the card gets through the five experiments by clicks", { firstVisit: true }, followCard);
pageTest("So does a visitor with a phone", { firstVisit: true, viewport: { width: 360, height: 640 }, hasTouch: true }, followCard);

async function followCard({ page }) {
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const openDrawer = async (name) => page.viewportSize().width < 400 && press(name);
  const says = (words) => page.locator(".experiment [aria-live]").getByText(words).waitFor();
  const hasDone = (count) => page.locator(".experiment-dots .done").nth(count - 1).waitFor();
  const power = async (action, { name }) => {
    await press(`${action} ${name}`);
    await (action === "Crash" ? becomes(page, name, { role: "down" }) : page.locator(`[data-node="${name}"]:not([data-role="down"])`).waitFor());
  };
  await openDrawer("More controls");
  await speed(page, 65);
  await says("Switch off the leader");
  await power("Crash", await leader(page));
  await hasDone(1);

  await says("Can you still send a new city?");
  await openDrawer("Send …");
  await press("Send");
  await hasDone(2);

  await says("until only two are left");
  for (const node of (await nodes(page)).filter(({ role }) => role !== "down").slice(0, 2)) await power("Crash", node);
  await hasDone(3);

  await says("Switch all servers on");
  for (const node of (await nodes(page)).filter(({ role }) => role === "down")) await power("Restart", node);
  await says("Split the network");
  await press("Split the network");
  await says("Write to both sides");
  await openDrawer("Send …");
  await press("Write to both sides");
  await hasDone(4);

  await says("Heal the network");
  await press("Heal all");
  await hasDone(5);
  await holds(page, "city", "Paris");
  await assertSafe(page);
  assert.equal(await page.locator(".experiment-count").textContent(), "All 5 done");
  await press("To the course");
  await viewIs(page, "learn");
}
