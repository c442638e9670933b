// Waits for states of the page. The tests use this instead of sleeping.

/** Maximum time to wait for a state. It is long, so that tests pass on a slow machine. */
export const TIMEOUT_MS = 60_000;

/** Waits until `probe(argument)` returns a true value in the page. `what` names the state in the error message. */
export async function eventually(page, what, probe, argument) {
  try {
    return await page.waitForFunction(probe, argument, { timeout: TIMEOUT_MS });
  } catch (cause) {
    throw new Error(`waited ${TIMEOUT_MS / 1000} s in vain: ${what}`, { cause });
  }
}

/** Waits until the element that has the focus matches the selector. The page moves the focus after it has drawn. */
export function focusReaches(page, selector) {
  return eventually(page, `${selector} has the focus`, (selector) => document.activeElement.matches(selector), selector);
}

/** Like `eventually`, for an asynchronous `probe`. `eventually` would take its promise for a true value. */
export async function eventuallyAsync(page, what, probe) {
  const until = Date.now() + TIMEOUT_MS;
  while (!(await page.evaluate(probe))) {
    if (Date.now() > until) throw new Error(`waited ${TIMEOUT_MS / 1000} s in vain: ${what}`);
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
}
