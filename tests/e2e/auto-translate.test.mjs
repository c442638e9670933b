// A page that the browser translates shows the same as one that it does not, whatever a visitor does.

import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";

import { AFTER_ELECTION, frame, send, stepUntil } from "./page-actions.mjs";
import { pageTest, sweep } from "./harness.mjs";
import { translatorOf } from "./translator.mjs";
import { TIMEOUT_MS } from "./wait.mjs";

for (const [name, translator] of sweep([
  ["replaces texts by font elements", { method: "fonts" }],
  ["does so among the page's scripts", { method: "fonts", isIsolated: false }],
  ["rewrites and merges texts", { method: "rewrite" }],
  ["replaces texts and elements by copies", { method: "copies" }],
])) {
  pageTest(`All panels follow the run under a translator that ${name}`, AFTER_ELECTION, async (given) => {
    const { act, click, press, translated } = await sideBySide(given, translator);
    const tab = (name) => click(`#tab-${name}`);
    await act("a request", (page) => page.locator(".request button").dispatchEvent("click"));
    for (const name of ["inspector", "state", "dashboard", "events", "diagram", "network"]) {
      await tab(name);
      await press("ArrowRight", "ArrowRight", "ArrowRight");
      await press("g");
    }
    await tab("dashboard");
    await click('[data-role="leader"]');
    await click('.node-menu [aria-label="Crash"]');
    await press("g");
    await tab("inspector");
    await click('[data-role="leader"]');
    await click(".inspector .ask");
    await press("q");
    await press("m");
    await press("Escape");
    await press("f", "x");
    await click('button[title^="Undo"]');
    await click('.tools [popovertarget="branches"]');
    await click('[aria-label^="Compare with"]');
    await click(".compare .tabs button:last-child");
    await click('.compare [aria-label="Close"]');
    for (const opener of [".share-open", ".tools [aria-haspopup]:nth-of-type(1)", ".tools [aria-haspopup]:nth-of-type(3)", '[aria-label="Help"]']) {
      await click(opener);
      await click('dialog[open] [aria-label="Close"]');
    }
    await act("a rule is left out", (page) => go(page, "#break=one-vote-per-term"));
    await click(".case-next");
    assert.equal(translated.filter((text) => text === "State machines").length, 2, "the panel's and the comparison's, once each");
  });
}

pageTest("Every kind of page of a lesson follows under a translator", AFTER_ELECTION, async (given) => {
  const { act, click } = await sideBySide(given, { method: "fonts" });
  const count = (selector) => given.page.locator(selector).count();
  // These have bold words, names, choices, a number, hints and a rule.
  for (const lesson of sweep([2, 0, 3])) {
    await act(`lesson ${lesson}`, (page) => go(page, `#lesson=${lesson}`));
    const steps = await count(".lesson-steps li");
    assert.ok(steps > 1, `lesson ${lesson} has no steps`);
    for (let step = 2; step <= steps; step++) {
      await click(`.lesson-steps li:nth-child(${step}) button`);
      if (await count(".lesson-question label")) await click(".lesson-question label input", ".lesson-next");
      if (await count(".lesson-status button")) await click(".lesson-status button");
    }
  }
});

pageTest("Names, keys, values and code are not translated", { fragment: "#s=default&t=3000000" }, async ({ page }) => {
  await send(page, "Set", { key: "pet", value: "green" });
  await stepUntil(page, "it is applied", () => !!document.querySelector('[data-kv$=":pet"]'));
  // What a screen reader says is one plain text, in which nothing can be marked.
  await page.locator("p.for-screen-readers").evaluateAll((all) => all.forEach((spoken) => (spoken.translate = false)));
  const translate = await translatorOf(page, { method: "fonts" });
  const translated = [];
  for (const name of ["inspector", "state", "dashboard", "events", "network"]) {
    await page.locator(`#tab-${name}`).click();
    translated.push(...(await translate()));
  }
  await go(page, "#lesson=2.1");
  await frame(page);
  translated.push(...(await translate()));
  assert.ok(translated.includes("State machines"));
  assert.deepEqual(translated.filter((text) => /node-\d|_index|\bpet\b|green|Oslo|Mini-Raft/.test(text)), []);
});

function go(page, fragment) {
  return page.evaluate((fragment) => {
    location.hash = fragment;
    return new Promise((changed) => addEventListener("hashchange", () => changed(), { once: true }));
  }, fragment);
}

/**
 * Translates the page, and opens a plain one beside it. Returns functions that do the same on both, compare their
 * texts, and translate what is new. `translated` lists all texts that the translator has got.
 */
async function sideBySide({ page, newProfile }, translator) {
  const plain = await newProfile();
  // The plain page lacks the script under test, so a fault of it cannot spoil both pages alike.
  await plain.page.route("**/auto-translate-guard-*.js", (route) => route.fulfill({ contentType: "text/javascript", body: "" }));
  await plain.openPage();
  const translate = await translatorOf(page, translator);
  const translated = await translate();
  const act = async (what, action) => {
    const onBoth = (action) => Promise.all([page, plain.page].map(action));
    await onBoth(action);
    // After a jump, each page completes its past in a later frame, so one may be ahead of the other.
    const until = Date.now() + TIMEOUT_MS;
    let actual, expected;
    do {
      await onBoth(frame);
      [actual, expected] = await onBoth((page) => page.evaluate(lines));
    } while (!isDeepStrictEqual(actual, expected) && Date.now() < until);
    const differs = actual.findIndex((line, index) => line !== expected[index]);
    assert.ok(isDeepStrictEqual(actual, expected), `after ${what}: "${actual[differs]}" instead of "${expected[differs]}"`);
    translated.push(...(await translate()));
  };
  const click = (...selectors) =>
    act(`a click on ${selectors}`, async (page) => {
      for (const selector of selectors) await page.locator(selector).first().dispatchEvent("click");
    });
  const press = (...keys) =>
    act(`the keys ${keys}`, async (page) => {
      for (const key of keys) await page.keyboard.press(key);
    });
  return { act, click, press, translated };
}

/** Returns the text of the page in short lines, without the translator's marks and without what depends on real time. */
function lines() {
  const textOf = (node) => {
    if (node instanceof Text) return node.data;
    if (!(node instanceof Element) || node.matches("svg, .for-screen-readers, .refusal")) return "";
    return [...node.childNodes].map(textOf).join("") + (node.matches("div, p, li, tr, dd") ? "\n" : "");
  };
  return textOf(document.querySelector(".page")).replace(/[⟦⟧]/g, "").split("\n").filter(Boolean);
}
