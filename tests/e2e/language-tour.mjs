// Shows what a learner and a class meet outside the lessons. It works in every language, because it reads no words.

import { LAST_STEP } from "./lesson-actions.mjs";
import { frame, leader, paused } from "./page-actions.mjs";

/** Returns what `look` of course-walk.mjs has found on the way. `seen` gets the name of each place. */
export async function tour(page, seen = () => {}) {
  const faults = [];
  const look = async (place, isCovered = false) => {
    await frame(page);
    const found = await page.evaluate(() => window.look());
    // A menu or a dialog covers the page on purpose.
    const isMeant = (fault) => isCovered && fault.includes(" is under ");
    faults.push(...found.filter((fault) => !isMeant(fault)).map((fault) => `${place}: ${fault}`));
    await seen(place);
  };
  // On a phone, some controls wait in drawers.
  const click = (selector) => page.locator(selector).first().dispatchEvent("click");
  const open = async (link) => {
    await page.evaluate((link) => (location.hash = link), link);
    await frame(page);
  };
  const visit = async (place, selector) => {
    await click(selector);
    await look(place, true);
    await page.keyboard.press("Escape");
  };
  const playUntil = async (state) => {
    await page.keyboard.press(".");
    await state();
    await page.keyboard.press(".");
    await paused(page);
  };

  await look("Play");
  await visit("Help", ".help-open");
  await visit("Share", ".share-open");
  await visit("languages", ".language-open");
  let first;
  await playUntil(async () => (first = await leader(page)));
  await look("a leader");
  await visit("its menu", '[data-node][data-role="leader"]');
  await visit("a follower's menu", '[data-node][data-role="follower"]');
  await click(`.power[aria-label*="${first.name}"]`);
  await playUntil(() => leader(page, { not: [first.name] }));
  await look("the next leader");

  await open("view=learn");
  await look("Learn");
  for (const link of [1, 2, 3, 4, 5, 6].flatMap((number) => [`practice=${number}`, `decide=${number}`])) {
    await open(link);
    await page.locator('.lesson[data-page="question"]').waitFor();
    await look(link);
    await page.locator(".lesson form").evaluate((form) => {
      for (const input of form.querySelectorAll("input")) {
        if (input.type === "number") Object.assign(input, { value: "1" }).dispatchEvent(new Event("input", { bubbles: true }));
        else input.click();
      }
    });
    await frame(page);
    await page.locator(".lesson form").evaluate((form) => form.requestSubmit());
    await page.locator('.lesson[data-page="answer"]').waitFor();
    await look(`${link}, the answer`);
  }
  await click(".lesson-place");
  await look("the course with some answers");
  await open(LAST_STEP);
  await click(".lesson-next");
  await page.locator("#ending[open]").waitFor();
  await look("the ending", true);
  await page.keyboard.press("Escape");

  await open("s=default&view=play");
  await click(".by-hand-open");
  await look("by hand");
  await open("s=paper_figure8_d&view=play");
  for (let moves = await page.locator(".moves li").count(); moves > 1; moves--) {
    await page.keyboard.press("PageDown");
    await paused(page);
    await look(`Figure 8, ${moves} from the end`);
  }
  await visit("a menu by hand", "[data-node]");
  return faults;
}
