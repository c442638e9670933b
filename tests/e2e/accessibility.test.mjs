// Accessibility: axe-core finds no problem in any view of the page, and screen readers announce events.

import assert from "node:assert/strict";

import { AFTER_COMMIT, FAST, becomes, choose, leader, menu, openTools, send, step, stepUntil, useTool } from "./page-actions.mjs";
import { accessibilityFindings, eventually, pageTest, sweep } from "./harness.mjs";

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

pageTest("Every tab passes the accessibility checks on a phone", { ...PHONE, fragment: "#s=default&t=3000000" }, async ({ page }) => {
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
  await heard(`${name}, has crashed`);
  const next = await leader(page, { term: term + 1, not: [name] });
  await heard(`${next.name} becomes the leader of term ${next.term}`);
});

pageTest("A screen reader finds the timers that the first lesson asks about", { fragment: "#lesson=1.2" }, async ({ page, openPage }) => {
  const timers = page.getByRole("img", { name: /election timer/ });
  const names = await timers.evaluateAll((all) => all.map((timer) => timer.getAttribute("aria-label")));
  assert.equal(names.length, 5);
  const rests = names.map((name) => Number(name.match(/ in ([\d.]+)\sms/)[1]));
  await page.locator(".lesson").getByLabel(`node-${rests.indexOf(Math.min(...rests))}`, { exact: true }).check();
  await page.locator(".lesson-next").click();
  await page.locator(".lesson-steps").getByRole("button", { name: "Answer" }).click();
  await page.locator('.lesson-answer[data-right="true"]').waitFor();
  await openPage("#lesson=0");
  assert.equal(await timers.count(), 0, "the timers are not introduced yet");
});

/** Waits until the page's announcement matches. */
const announces = (page, pattern) => page.locator(".page > [aria-live]", { hasText: pattern }).waitFor();

pageTest("A card is announced once, as plain text, and a term is defined only on request", { fragment: "#lesson=1" }, async ({ page }) => {
  await announces(page, (await page.locator(".lesson-say p").allTextContents()).join(" "));
  assert.equal(await page.locator(".page > [aria-live] *, .lesson :is([aria-live], [role=status], [aria-description])").count(), 0);
  const term = page.locator('.lesson [data-glossary="timer"]').first();
  await term.focus();
  assert.equal(await term.getAttribute("aria-description"), await page.getByRole("tooltip").textContent());

  await page.getByRole("button", { name: "Step 4, page 5" }).click();
  await page.getByRole("button", { name: "Show why it leads" }).click();
  await announces(page, await page.locator(".why > p").first().textContent());
});

pageTest("Each view and each lesson has its own title", { fragment: "#lesson=0" }, async ({ page, openPage }) => {
  const titles = new Set([await page.title()]);
  for (const place of ["#lesson=1", "#view=play", "#view=laboratory"]) {
    await openPage(place);
    await eventually(page, `${place} has a new title`, (known) => !known.includes(document.title), [...titles]);
    titles.add(await page.title());
  }
});

const PLACES = ["#lesson=1.2", "#lesson=2", "#lesson=0", "#lesson=3.3", "#decide=17", "#questions=1.2", `${AFTER_COMMIT.fragment}&view=play`];

pageTest("Tab never stops at what is hidden from a screen reader", { open: false }, async ({ page, openPage }) => {
  for (const place of sweep(PLACES, 2)) {
    await openPage(place);
    const stops = await page.evaluateHandle(() => new Set());
    for (let isNew = true; isNew; ) {
      await page.keyboard.press("Tab");
      isNew = await stops.evaluate((stops) => !stops.has(document.activeElement) && !!stops.add(document.activeElement));
    }
    const hidden = await stops.evaluate((stops) => [...stops].filter((stop) => stop.closest("[aria-hidden=true]")).map((stop) => stop.outerHTML));
    assert.ok((await stops.evaluate((stops) => stops.size)) > 5, place);
    assert.deepEqual(hidden, [], place);
  }
});

pageTest("A link that a lesson still hides cannot be cut", { fragment: "#lesson=1" }, async ({ page }) => {
  await page.locator('[data-link="node-0:node-1"]').press("Enter");
  assert.equal(await page.locator('[data-link][data-cut="true"]').count(), 0);
});

for (const colorScheme of sweep(["light", "dark"])) {
  pageTest(`With forced ${colorScheme} colours, letters on a filled shape can be seen`, { open: false, forcedColors: "active", colorScheme }, async ({ page, openPage }) => {
    for (const place of sweep(["#lesson=14.4", "#lesson=5.3", `${AFTER_COMMIT.fragment}&view=laboratory`])) {
      await openPage(place);
      await page.evaluate(() => (window.holdsFrames = true));
      // One text of each kind that does not have the colour of ordinary text.
      const texts = await page.evaluateHandle(() => {
        const [kinds, walker] = [new Map(), document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)];
        const paper = getComputedStyle(document.body).backgroundColor;
        for (let text; (text = walker.nextNode()); ) {
          const element = text.parentElement;
          const isShown = element.checkVisibility({ visibilityProperty: true }) && !element.closest(".for-screen-readers, svg");
          if (text.data.trim() && isShown && getComputedStyle(element).color === paper) kinds.set(`${element.closest("[class]").className} ${element.tagName}`, text);
        }
        return Object.fromEntries(kinds);
      });
      const kinds = await texts.getProperties();
      assert.ok([...kinds.keys()].some((kind) => kind.startsWith("entry")), `${place} has a committed entry`);
      for (const [kind, text] of kinds) {
        const showing = async (digit) => {
          const element = await text.evaluateHandle((text, digit) => ((text.data = digit), text.parentElement), digit);
          return element.asElement().screenshot({ animations: "disabled" });
        };
        assert.ok(!(await showing("0")).equals(await showing("8")), `${place}: ${kind}`);
      }
      await page.evaluate(() => (window.holdsFrames = false));
    }
  });
}
