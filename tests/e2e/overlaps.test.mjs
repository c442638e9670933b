// Nothing on the stage touches anything else: in the course, in seeded runs and in a lecture, in each language.
// Nor does anything in a tab of the laboratory.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";

import { IS_FULL_RUN, pageTest, sweep } from "./harness.mjs";
import { overlaps, panelOverlaps } from "./overlaps.mjs";
import { frame } from "./page-actions.mjs";

const SCREENS = {
  "a phone": { viewport: { width: 360, height: 640 }, hasTouch: true },
  "a laptop": { viewport: { width: 1366, height: 650 } },
  "a projector": { viewport: { width: 1280, height: 720 }, fragment: "#projector" },
};
const SCENARIOS = ["majority_partition_continues", "member_replacement_in_one_step", "read_lease_beyond_drift_bound", "fault_churn_unreliable", "paper_figure7"];

/** Runs in the page. Returns the faults, and how many moments and badges it has seen. */
async function visit({ scenarios, lessons, language }) {
  const found = { faults: [], moments: 0, badges: 0 };
  const all = (selector) => [...document.querySelectorAll(selector)];
  const frame = () => new Promise((drawn) => requestAnimationFrame(drawn));
  const settle = async () => {
    await frame();
    do await frame();
    while (document.querySelector('[data-clock][data-playing="true"]') && document.querySelector(".moves"));
  };
  const click = (target) => (target.dispatchEvent(new MouseEvent("click", { bubbles: true })), settle());
  const open = async (link) => {
    await new Promise((changed) => {
      addEventListener("hashchange", changed, { once: true });
      location.hash = `${link}&lang=${language}`;
    });
    await settle();
  };
  const check = async (place) => {
    found.moments++;
    found.badges += all("[data-picture=count], [data-picture=tag], [data-picture=copy]").length;
    const faults = window.overlaps();
    found.faults.push(...faults.map((fault) => `${place}: ${fault}`));
    await window.onPage?.(place);
  };

  const clock = document.querySelector("[data-clock]").dataset;
  const press = (key) => (document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true })), settle());
  await press(" ");
  for (const [untilUs, button] of [[600_000, ".split"], [1_300_000, ".heal-all"]]) {
    while (clock.timeUs < untilUs) {
      await check(`Play at ${clock.timeUs} µs`);
      await frame();
    }
    await click(all(button)[0]);
  }
  await click(all(".by-hand-open")[0]);
  for (const server of [0, 2]) {
    await click(all("[data-node]")[server]);
    await press("t");
    for (let move = 0; move < 4; move++) {
      await check(`lecture, server ${server}, move ${move}`);
      await click(all(".waiting [aria-expanded]").at(-1));
      await click(all(".waiting-menu [role=group] button")[0]);
    }
  }
  for (const name of scenarios) {
    for (const ms of [230, 1030, 1530, 2530]) {
      await open(`s=${name}&t=${ms}000&view=play`);
      await check(`${name} at ${ms} ms`);
    }
  }
  for (let lesson = 0; lesson < lessons; lesson++) {
    await open(`lesson=${lesson}`);
    for (const step of all(".lesson-steps button").keys()) {
      await click(all(".lesson-steps button")[step]);
      await check(`lesson ${lesson}.${step + 1}`);
    }
  }
  return found;
}

/** Runs in the page. A Chinese character is square, and the box that stands for a missing one is narrower. */
function hasChineseFont() {
  const context = Object.assign(document.createElement("canvas").getContext("2d"), { font: "100px sans-serif" });
  return context.measureText("领").width > 90;
}

const LESSON_FILES = readdirSync(new URL("../../lessons", import.meta.url)).filter((name) => !name.includes("questions"));
/** In every run, the walks in lessons.test.mjs and phone.test.mjs look for overlaps in the English course. */
const LESSONS = IS_FULL_RUN ? LESSON_FILES.length : 0;
const LEAST = IS_FULL_RUN ? { moments: 150, badges: 50 } : { moments: 40, badges: 10 };

for (const [name, { fragment = "#view=play", ...screen }] of sweep(Object.entries(SCREENS))) {
  for (const language of ["en", "zh-Hans"]) {
    const options = { ...screen, fragment: `${fragment}&lang=${language}`, firstVisit: true, reducedMotion: "reduce", speed: 55, frameMs: 0 };
    pageTest(`Nothing on the stage overlaps on ${name}, in ${language}`, options, async ({ page }) => {
      assert.ok(language === "en" || (await page.evaluate(hasChineseFont)), "no Chinese font is installed: see scripts/setup.sh browser");
      await page.evaluate(`window.overlaps = ${overlaps}; 0`);
      const { faults, moments, badges } = await page.evaluate(visit, { scenarios: SCENARIOS, lessons: LESSONS, language });
      assert.deepEqual(faults, []);
      assert.ok(moments > LEAST.moments && badges > LEAST.badges, `${badges} badges in ${moments} moments`);
    });
  }
}

/** Runs in the page. Returns the places of all that must stay where it is when another tab opens. */
function places() {
  scrollTo(0, 0);
  return [...document.querySelectorAll(".ring, .logs, .requests, .side, [role=tab]")].map((it) => it.getBoundingClientRect().toJSON());
}

for (const viewport of [{ width: 1280, height: 650 }, { width: 1180, height: 700 }]) {
  pageTest(`No tab of the laboratory overlaps or moves anything at ${viewport.width} pixels`, { viewport, fragment: "#s=default&t=0" }, async ({ page }) => {
    const opened = new Set();
    const faults = [];
    for (const name of ["default", ...SCENARIOS]) {
      await page.evaluate((link) => (location.hash = link), `s=${name}&t=1530000&view=laboratory`);
      await frame(page);
      await frame(page);
      const before = await page.evaluate(places);
      for (const tab of await page.getByRole("tab").all()) {
        await tab.click();
        opened.add(await tab.getAttribute("id"));
        await frame(page);
        const place = `${name}, ${await tab.textContent()}`;
        const found = [...(await page.evaluate(overlaps)), ...(await page.evaluate(panelOverlaps))];
        faults.push(...found.map((fault) => `${place}: ${fault}`));
        assert.deepEqual(await page.evaluate(places), before, place);
      }
    }
    assert.equal(opened.size, 6);
    assert.deepEqual(faults, []);
  });
}
