// Waits for states of the page. The tests use this instead of sleeping.

/** Maximum time to wait for a state. It is long, so that tests pass on a slow machine. */
export const TIMEOUT_MS = 60_000;

/**
 * Waits until `probe(argument)` returns a true value in the page. `what` names the state in the error message.
 * If the probe reads from an element that is missing, the state is not reached yet.
 */
export async function eventually(page, what, probe, argument) {
  const patient = new Function("argument", `return (${unlessMissing})(${probe}, argument)`);
  try {
    return await page.waitForFunction(patient, argument, { timeout: TIMEOUT_MS });
  } catch (cause) {
    throw new Error(`waited in vain: ${what}`, { cause });
  }
}

/** Runs in the page. Returns the result of the probe, or false if it reads a property of `null`. */
function unlessMissing(probe, argument) {
  try {
    return probe(argument);
  } catch (error) {
    if (error.message.startsWith("Cannot read properties of null")) return false;
    throw error;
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
