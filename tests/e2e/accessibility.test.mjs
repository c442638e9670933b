// Accessibility: axe-core finds no serious problem in any view of the page, and screen readers announce events.

import assert from "node:assert/strict";

import { AFTER_COMMIT, FAST, becomes, choose, leader, menu, openTools, send, step, stepUntil, useTool } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest } from "./harness.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

async function assertAccessible(page, state) {
  assert.deepEqual(await accessibilityFindings(page), [], state);
}

for (const colorScheme of ["light", "dark"]) {
  pageTest(`Every view passes the accessibility checks in the ${colorScheme} theme`, { ...AFTER_COMMIT, colorScheme }, async ({ page }) => {
    const { name } = await leader(page);
    await assertAccessible(page, "a leader is elected");
    for (const tab of ["Diagram", "Dashboard", "Network", "Events"]) {
      await page.getByRole("tab", { name: tab, exact: true }).click();
      for (const closed of await page.locator('[role="tabpanel"]:not([hidden]) summary').all()) await closed.click();
      await assertAccessible(page, tab);
    }
    await page.locator(`[data-node="${name}"]`).click();
    await menu(page, name).waitFor();
    await assertAccessible(page, "a menu is open");
    await menu(page, name).getByRole("button", { name: "Crash", exact: true }).click();
    await becomes(page, name, { role: "down" });
    await send(page, "Set", { key: "city", value: "Oslo" });
    await assertAccessible(page, "after a crash");
    await stepUntil(page, "a message flies", () => !!document.querySelector('[data-message][data-motion="flying"]'));
    await page.keyboard.press("m");
    await page.getByRole("region", { name: "Selected message" }).waitFor();
    await assertAccessible(page, "a message is selected");
    await page.keyboard.press("Escape");
    await step(page, "back");
    await openTools(page);
    await assertAccessible(page, "the tools are open");
    await useTool(page, "Avoid a split vote");
    await useTool(page, /^Branches/);
    await assertAccessible(page, "the branches are open");
    await page.getByRole("button", { name: /^Compare with/ }).first().click();
    await page.locator("[data-compare][open]").waitFor();
    await assertAccessible(page, "two branches are compared");
    await page.keyboard.press("Escape");
    await page.locator("[data-checks]").click();
    await assertAccessible(page, "the checks are open");
    await page.getByRole("button", { name: "Help", exact: true }).click();
    await page.getByRole("dialog", { name: "How to use this page" }).waitFor();
    await assertAccessible(page, "the help is open");
  });
}

pageTest("Every tab passes the accessibility checks on a phone", { ...PHONE, ...AFTER_COMMIT }, async ({ page }) => {
  for (const tab of ["Data", "Dashboard", "Network", "Events", "Diagram"]) {
    await page.getByRole("tab", { name: tab, exact: true }).tap();
    await assertAccessible(page, tab);
  }
});

pageTest("Screen readers announce crashes and elections", FAST, async ({ page }) => {
  await page.evaluate(() => {
    window.heard = [];
    const listen = new MutationObserver((changes) => {
      for (const { target } of changes) {
        const region = (target.nodeType === Node.TEXT_NODE ? target.parentElement : target)?.closest("[aria-live], [role=status]");
        if (region && region.getAttribute("aria-live") !== "off") window.heard.push(region.textContent);
      }
    });
    listen.observe(document.body, { subtree: true, childList: true, characterData: true });
  });
  const { name, term } = await leader(page);
  await choose(page, name, "Crash");
  const heard = (what) => eventually(page, `heard: ${what}`, (what) => window.heard.some((said) => new RegExp(what).test(said)), what);
  await heard(`${name} crashes`);
  const next = await leader(page, { term: term + 1, not: [name] });
  await heard(`${next.name} leads term ${next.term}`);
});
