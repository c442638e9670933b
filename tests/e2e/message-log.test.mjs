// The message log of a Raft program: the page opens it at its first finding, and shows the lines that prove it.

import assert from "node:assert/strict";

import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";
import { useTool } from "./page-actions.mjs";

const ask = { term: 1, last_log_index: 0, last_log_term: 0 };
const vote = { term: 1, vote_granted: true, note: "<img src=x>" };
/** The server `bob` votes for two candidates of one term, in lines 4 and 8. */
const LINES = [
  { format: "raft-messages", version: 1, nodes: ["ann", "bob", "cy"] },
  ...["ann", "cy"].flatMap((candidate, round) =>
    [
      { ev: "send", id: 2 * round, src: candidate, dest: "bob", body: ask },
      { ev: "deliver", id: 2 * round, src: candidate, dest: "bob" },
      { ev: "send", id: 2 * round + 1, src: "bob", dest: candidate, reply_to: 2 * round, body: vote },
      { ev: "deliver", id: 2 * round + 1, src: "bob", dest: candidate },
    ].map((line, step) => ({ t_us: 5_000 * (4 * round + step + 1), ...line })),
  ),
].map((line) => JSON.stringify(line));

async function drop(page, text) {
  await page.evaluate((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], "mine.jsonl"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, text);
}

pageTest("A dropped log opens at its finding, and each line is one click away", { firstVisit: true }, async ({ page }) => {
  const shows = (line) => page.locator(`[data-line="${line}"]`).waitFor();
  await drop(page, LINES.join("\n"));
  await shows(8);
  const finding = page.locator('[data-rule="one-vote-per-term"]');
  assert.equal(await finding.getByRole("link", { name: /Break it/ }).getAttribute("href"), "#break=one-vote-per-term");
  assert.equal(await page.getByRole("group", { name: "Original JSON" }).textContent(), LINES[7]);
  await page.getByRole("button", { name: "bob, follower, term 1" }).waitFor();
  await page.locator('[data-diagram][data-lit="true"]').waitFor();
  assert.doesNotMatch(await page.locator(".page").innerText(), /node-\d|checks|on disk/);
  assert.deepEqual(await accessibilityFindings(page), []);

  await finding.getByRole("button", { name: /line 4/ }).click();
  await shows(4);
  await page.getByRole("button", { name: "Step back" }).click();
  await shows(3);
  assert.equal(await page.getByRole("group", { name: "Original JSON" }).textContent(), LINES[1]);
  await page.getByText("Line 3 delivers the message of line 2").waitFor();

  await page.getByRole("link", { name: "Play", exact: true }).click();
  await page.getByRole("button", { name: "Return to it" }).click();
  await shows(3);

  await drop(page, LINES.slice(0, 5).join("\n"));
  await page.getByRole("heading", { name: /no broken rule/ }).waitFor();
  assert.doesNotMatch(await page.locator(".findings").innerText(), /correct/i);
});

pageTest("The library has an example, which a reload keeps", async ({ page }) => {
  await useTool(page, "Library, script and files");
  await page.getByRole("button", { name: "Example of a message log" }).click();
  await page.locator("[data-rule]").first().waitFor();
  await eventually(page, "its link", () => location.hash === "#messages=example");
  await page.reload();
  await page.locator('[data-log][data-state="known"]').first().waitFor();
  await page.goBack();
  await page.locator('[data-source="simulation"]').waitFor({ state: "attached" });
});

pageTest("A log has a story, with the names of its servers", { firstVisit: true }, async ({ page }) => {
  await drop(page, [LINES[0], JSON.stringify({ t_us: 1_000, ev: "pause", node: "cy" }), JSON.stringify({ t_us: 2_000, ev: "resume", node: "cy" }), ...LINES.slice(1)].join("\n"));
  await page.locator("summary", { hasText: "Story" }).click();
  await page.locator(".story li", { hasText: "The rule one-vote-per-term is broken." }).waitFor();
  await page.locator(".story li", { hasText: "cy pauses." }).getByRole("button").click();
  await page.locator('[data-line="2"]').waitFor();
});
