// Makes each click, tap and key of a test wait until the page has acted on it.
//
// The page acts on input in its next frame, and may move the focus in the frame after that. No person is faster, but
// Playwright is on some machines: it then reads an old state, or sends its next key to the wrong element.

import { frame } from "./page-actions.mjs";

const LOCATOR_ACTIONS = [
  "check",
  "click",
  "dispatchEvent",
  "fill",
  "press",
  "pressSequentially",
  "selectOption",
  "tap",
  "uncheck",
];

const waitingPages = new Set();

/** From now on, input to this page returns when the page shows its effect. */
export function waitAfterInput(page) {
  addWait(page, ["setViewportSize"], () => page);
  addWait(page.keyboard, ["press", "type"], () => page);
  addWait(page.mouse, ["click", "up", "wheel"], () => page);
  addWait(page.touchscreen, ["tap"], () => page);
  // The locators of all pages have one prototype.
  const locators = Object.getPrototypeOf(page.locator("html"));
  if (waitingPages.size === 0) addWait(locators, LOCATOR_ACTIONS, (locator) => locator.page());
  waitingPages.add(page);
}

function addWait(owner, actions, pageOf) {
  for (const name of actions) {
    const act = owner[name];
    owner[name] = async function (...parameters) {
      const result = await act.apply(this, parameters);
      if (!waitingPages.has(pageOf(this))) return result;
      await frame(pageOf(this)).catch((error) => {
        // The input may load another page.
        if (!error.message.includes("Execution context was destroyed")) throw error;
      });
      return result;
    };
  }
}
