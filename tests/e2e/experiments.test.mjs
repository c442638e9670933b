// The experiments that Play suggests.

import assert from "node:assert/strict";

import { installWalk } from "./course-walk.mjs";
import { pageTest } from "./harness.mjs";
import { assertSafe, holds, speed, viewIs } from "./page-actions.mjs";

const VISITOR = { firstVisit: true, reducedMotion: "reduce" };

pageTest("A visitor who follows the card gets through all experiments with its button", VISITOR, followCard);
pageTest("So does a visitor with a phone", { ...VISITOR, viewport: { width: 360, height: 640 }, hasTouch: true }, followCard);

async function followCard({ page }) {
  const card = page.locator(".experiment");
  const isPhone = page.viewportSize().width < 400;
  const drawer = page.getByRole("button", { name: "More controls" });
  if (isPhone) await drawer.tap();
  await speed(page, 55);
  if (isPhone) await drawer.tap();
  await installWalk(page);
  // A double click takes one step. A visitor who taps reads first, or the browser would count two taps as one double tap.
  const press = (button) => (isPhone ? page.waitForTimeout(600).then(() => button.tap()) : button.click({ clickCount: 2, delay: 100 }));
  // The presenter's tests know each step and each result. Here, the card alone leads the way.
  const dots = await card.locator(".experiment-dots i").all();
  assert.ok(dots.length >= 5);
  const [pressed, results] = [[], new Set()];
  for (const dot of dots) {
    const tick = dot.and(card.locator(".done"));
    for (;;) {
      await tick.or(card.getByRole("button")).first().waitFor({ state: "attached" });
      if (await tick.count()) break;
      pressed.push(await card.getByRole("button").textContent());
      const button = card.getByRole("button", { name: pressed.at(-1), exact: true });
      await press(button);
      await button.waitFor({ state: "detached" });
    }
    results.add(await card.locator(".experiment-success", { hasText: "✓" }).textContent());
    assert.deepEqual(await page.evaluate(() => window.look()), [], await card.textContent());
    assert.equal(await page.evaluate(() => window.excess()), 0, await card.textContent());
    if (dot === dots[4]) await holds(page, "city", "Seoul");
  }
  for (const name of ["Send Paris", "Send Rome"]) assert.ok(pressed.includes(name), `a double click took two steps: ${pressed}`);
  assert.equal(results.size, dots.length, `each experiment has its own result: ${[...results]}`);
  await assertSafe(page);
  assert.equal(await page.locator(".experiment-count").textContent(), `All ${dots.length} done`);
  await card.getByRole("button", { name: "To the course" }).click();
  await viewIs(page, "learn");
}
