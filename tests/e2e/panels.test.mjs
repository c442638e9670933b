// The panels at the side: network, dashboard, events, inspector.

import assert from "node:assert/strict";

import { AFTER_ELECTION, assertSafe, becomes, choose, leader, passes, play, select, speed, useTool } from "./page-actions.mjs";
import { eventually, pageTest } from "./harness.mjs";

function tab(page, name) {
  return page.getByRole("tab", { name, exact: true }).click();
}

pageTest("The network sliders change the latency, duplication and loss of messages", async ({ page }) => {
  await speed(page, 50);
  const { term } = await leader(page);
  await tab(page, "Network");
  for (const [name, position, says] of [
    ["Greatest latency", 20, /20 ms/],
    ["Duplication", 30, /30 %/],
    ["Loss", 100, /100 %/],
  ]) {
    const slider = page.getByRole("slider", { name });
    await slider.fill(String(position));
    await eventually(page, `${name} says ${says}`, ([name, says]) => {
      const label = [...document.querySelectorAll("label")].find((label) => label.textContent.startsWith(name));
      return new RegExp(says).test(label.querySelector("output").textContent);
    }, [name, says.source]);
  }
  // If all messages are lost, the leader steps down.
  await eventually(page, "nobody leads", () => !document.querySelector('[data-role="leader"]'));
  await page.getByRole("slider", { name: "Loss" }).fill("0");
  await leader(page, { term });
  await assertSafe(page);
});

pageTest("A split vote can be forced, and a leader is elected after it", AFTER_ELECTION, async ({ page }) => {
  const { name, term } = await leader(page);
  await speed(page, 40);
  await choose(page, name, "Crash");
  await becomes(page, name, { role: "down" });
  await useTool(page, "Force a split vote");
  await play(page);
  await eventually(page, "two stand at once", () => document.querySelectorAll('[data-role$="candidate"]').length >= 2);
  await leader(page, { term: term + 1, not: [name] });
  await assertSafe(page);
});

pageTest("The dashboard counts the nodes by state, and shows a crash", async ({ page }) => {
  await speed(page, 45);
  const { name, term } = await leader(page);
  await tab(page, "Dashboard");
  const panel = page.getByRole("tabpanel");
  const tile = (label) => panel.locator("dl > div").filter({ hasText: label }).locator("dd");
  const shows = async (label, value) => tile(label).filter({ hasText: new RegExp(`^${value}$`) }).waitFor();
  await shows("Total nodes", 5);
  await shows("Leaders", 1);
  await shows("Followers", 4);
  await shows("Current term", term);
  assert.equal(await panel.getByRole("row").count(), 6);

  await choose(page, name, "Crash");
  await shows("Unreachable", 1);
  await panel.getByRole("row").filter({ hasText: name }).filter({ hasText: /down|crashed|unreachable/i }).waitFor();
  const next = await leader(page, { term: term + 1, not: [name] });
  await shows("Current term", next.term);
  await speed(page, 70);
  await passes(page, 1_000);
  for (const metric of ["Operations/sec", "Avg latency", "Leader elections", "Entries committed", "RPC success rate"]) {
    await panel.getByRole("listitem").filter({ hasText: metric }).filter({ hasText: /\d/ }).waitFor();
  }
});

pageTest("The inspector shows a node's state with the names of the paper", AFTER_ELECTION, async ({ page }) => {
  const { name, term } = await leader(page);
  await select(page, name);
  const panel = page.getByRole("tabpanel");
  for (const field of ["current_term", "voted_for", "commit_index", "last_applied"]) {
    await panel.getByText(field, { exact: true }).first().waitFor();
  }
  await panel.getByText(`Leader of term ${term}`).first().waitFor();
});

pageTest("A laptop shows the reason and the whole state of a leader, and marks each term once", { viewport: { width: 1366, height: 650 }, fragment: "#s=commit_figure8_old_term_not_counted&t=109000" }, async ({ page }) => {
  await page.locator('[data-node="node-0"]').click();
  await page.locator(".inspector .peers").waitFor();
  const [reason, peers, bar] = await Promise.all([".inspector .why", ".inspector .peers", ".foot"].map((part) => page.locator(part).boundingBox()));
  assert.ok(peers.y > 0 && peers.y < reason.y && reason.y + reason.height <= bar.y, JSON.stringify({ reason, peers, bar }));
  const underlined = await page.locator(".inspector [data-glossary]").evaluateAll((terms) =>
    terms.filter((term) => term.checkVisibility() && getComputedStyle(term).textDecorationColor !== "rgba(0, 0, 0, 0)").map((term) => term.dataset.glossary));
  assert.ok(underlined.includes("majority") && !underlined.includes("commit-index"), underlined.join());
  assert.deepEqual(underlined, [...new Set(underlined)]);
});

pageTest("The events panel lists an election, and a click on it shows its cause", AFTER_ELECTION, async ({ page }) => {
  const { name, term } = await leader(page);
  await tab(page, "Events");
  const line = page.getByRole("tabpanel").getByRole("button").filter({ hasText: `${name}` }).filter({ hasText: /leader/ });
  await page.getByLabel("About").selectOption("elections");
  await line.first().click();
  // The inspector shows the event, with the rule of the paper behind it.
  await page.getByRole("tabpanel").getByText(/§\d|Figure 2/).first().waitFor();
  await page.getByRole("tabpanel").getByText(`${name} becomes the leader of term ${term}`).first().waitFor();
});
