// In a frame, the page is a good guest: it plays only once it is seen, and leaves the wheel and the focus to its host.

import assert from "node:assert/strict";

import { eventually, focusReaches, pageTest } from "./harness.mjs";
import { frame, passes, paused, time } from "./page-actions.mjs";
import { serveSite } from "./static-server.mjs";

const PLAYS = "#s=default&t=0&embed=stage,logs&play";
const PAUSED = "#s=default&t=3000000&embed=stage,side";
const FAR_DOWN = "margin-top: 2000px";
const ORIGINS = ["the same origin", "another origin"];

/**
 * Defines a test on a long page with a text field, which has the focus, and a slide with this style. The slide has the
 * page in a frame. `body` gets the host as `page`, and the frame as `inner`.
 */
function guestTest(name, { link, style = "", origin = ORIGINS[0], ...options }, body) {
  const isForeign = origin !== ORIGINS[0];
  // Chromium reports each popover with `autofocus` in a frame of another origin, even a closed one.
  const allow = isForeign ? [/^other host: http:\/\/localhost:/, /Blocked autofocusing/] : [];
  pageTest(name, { open: false, allow, ...options }, async ({ page, site }) => {
    const host = isForeign ? await serveSite() : site;
    const source = (site.url + link).replaceAll("&", "&amp;");
    const html = `<!doctype html><link rel="icon" href="data:,"><body style="margin: 0; height: 5000px; overflow-x: hidden">
      <input aria-label="Comment"><script>document.querySelector("input").focus()</script>
      <section style="${style}"><iframe src="${source}" width="1140" height="800" frameborder="0"></iframe></section>`;
    host.answerOnce("blog.html", html);
    try {
      await page.goto(`${isForeign ? host.url.replace("127.0.0.1", "localhost") : host.url}blog.html`);
      const inner = await (await page.locator("iframe").elementHandle()).contentFrame();
      await inner.locator(".page").waitFor({ state: "attached" });
      await body({ page, inner });
    } finally {
      if (isForeign) await host.close();
    }
  });
}

/** Lets the host draw so many frames that its guest would have acted by then. A hidden guest may get no frames itself. */
async function linger(page) {
  for (let count = 0; count < 10; count++) await frame(page);
}

const setSlideStyle = (page, style) => page.locator("section").evaluate((slide, style) => (slide.style.cssText = style), style);
const scrolled = (page) => page.evaluate(() => scrollY);

const HIDING_PLACES = [
  { place: "far down a page", style: FAR_DOWN, origins: ORIGINS },
  { place: "with only its edge in the window", style: "margin-top: 800px" },
  { place: "on a slide with display: none", style: "display: none", origins: ORIGINS },
  { place: "on a slide beside the window", style: "translate: 100vw" },
  // A host of another origin does not tell the page of these two.
  { place: "on a slide with visibility: hidden", style: "visibility: hidden" },
  { place: "on a slide with opacity: 0", style: "opacity: 0" },
];

for (const { place, style, origins = [ORIGINS[0]] } of HIDING_PLACES) {
  for (const origin of origins) {
    guestTest(`In a frame of ${origin}, a run ${place} begins when it is first seen`, { link: PLAYS, style, origin }, async ({ page, inner }) => {
      await linger(page);
      assert.equal(await time(inner), 0);
      if (style === FAR_DOWN) await page.mouse.wheel(0, 2000);
      else await setSlideStyle(page, "");
      await passes(inner, 5, 0);
    });
  }
}

guestTest("Neither the first sight nor a later one overrides a pause", { link: PLAYS, style: FAR_DOWN }, async ({ page, inner }) => {
  // A real click would bring the frame into sight.
  await inner.getByRole("button", { name: "Pause", exact: true }).dispatchEvent("click");
  await paused(inner);
  for (const style of ["", "display: none", ""]) {
    await setSlideStyle(page, style);
    await linger(page);
  }
  await paused(inner);
  assert.equal(await time(inner), 0);
});

guestTest("A reader who uses a frame starts its run, even if its middle is out of sight", { link: PLAYS, style: "margin-top: 800px" }, async ({ page, inner }) => {
  await page.mouse.click(20, 880);
  await passes(inner, 5, 0);
});

const WHEEL_VIEWS = [
  { name: "timeline", target: ".time-track", span: "[data-timeline]" },
  { name: "diagram", target: "[data-diagram]", span: "[data-diagram]" },
];

/** Opens the diagram, and returns the middle of the element in the host's window. */
async function middleOf(inner, selector) {
  await inner.getByRole("tab", { name: "Diagram" }).dispatchEvent("click");
  await inner.locator("[data-diagram]").waitFor();
  await frame(inner);
  const { x, y, width, height } = await inner.locator(selector).boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

const spanOf = (inner, selector) => inner.locator(selector).evaluate(({ dataset }) => `${dataset.fromUs} ${dataset.toUs}`);

/** Puts a finger on the first point, moves it through the others, and lifts it. */
async function swipe(page, [first, ...others]) {
  const device = await page.context().newCDPSession(page);
  await device.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [first] });
  for (const point of others) await device.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [point] });
  await device.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
}

for (const { name, target, span } of WHEEL_VIEWS) {
  for (const origin of ORIGINS) {
    guestTest(`In a frame of ${origin}, the ${name} takes the wheel only with Ctrl or the focus`, { link: PAUSED, origin }, async ({ page, inner }) => {
      const shownSpan = () => spanOf(inner, span);
      const assertTakesWheel = async () => {
        const before = await shownSpan();
        await page.mouse.wheel(0, -100);
        await eventually(inner, "another span", ([span, before]) => {
          const { fromUs, toUs } = document.querySelector(span).dataset;
          return `${fromUs} ${toUs}` !== before;
        }, [span, before]);
        assert.equal(await scrolled(page), 10);
      };
      const { x, y } = await middleOf(inner, target);
      const first = await shownSpan();
      await page.mouse.move(x, y);
      await page.mouse.wheel(0, 10);
      await eventually(page, "the host has scrolled", () => scrollY === 10);
      assert.equal(await shownSpan(), first);

      // The browser sends the wheel to the same element until the pointer moves.
      await page.mouse.move(x + 30, y - 10);
      await page.keyboard.down("Control");
      await assertTakesWheel();
      await page.keyboard.up("Control");

      await page.mouse.click(x, y - 10);
      await focusReaches(inner, target);
      await assertTakesWheel();
    });
  }

  for (const [kind, link] of [["an embed", PAUSED], ["a frame with the whole page", "#s=default&t=3000000&view=laboratory"]]) {
    guestTest(`A finger scrolls past the ${name} in ${kind}, and moves nothing in it`, { link, hasTouch: true }, async ({ page, inner }) => {
      const { x, y } = await middleOf(inner, target);
      const shown = async () => [await time(inner), await spanOf(inner, span)];
      const before = await shown();
      await swipe(page, [0, 20, 40, 60, 80].map((up) => ({ x, y: y - up })));
      await eventually(page, "the host has scrolled", () => scrollY > 0);
      await frame(inner);
      assert.deepEqual(await shown(), before);
    });
  }
}

for (const [gesture, offsets] of [["tap", [0]], ["sideways drag", [80, 60, 40, 20, 0]]]) {
  guestTest(`In a frame, the first ${gesture} on the timeline goes to that moment`, { link: PAUSED, hasTouch: true }, async ({ page, inner }) => {
    const { x, y } = await middleOf(inner, ".time-track");
    await swipe(page, offsets.map((right) => ({ x: x + right, y })));
    await eventually(inner, "an earlier moment", () => Number(document.querySelector(".time-track").ariaValueNow) < 2_500);
  });
}

guestTest("In a frame, a touch of the timeline that the browser takes for no tap moves nothing", { link: PAUSED, hasTouch: true }, async ({ page, inner }) => {
  const { x, y } = await middleOf(inner, ".time-track");
  const before = await time(inner);
  const device = await page.context().newCDPSession(page);
  const touch = (type, ...offsets) => device.send("Input.dispatchTouchEvent", { type, touchPoints: offsets.map((right, id) => ({ id, x: x + right, y })) });

  // The browser sends no click after a finger that has stopped a fling. A cancelled `touchend` has the same effect.
  await inner.evaluate(() => addEventListener("touchend", (event) => event.preventDefault(), { once: true }));
  await touch("touchStart", 0);
  await touch("touchEnd");
  await frame(inner);
  assert.equal(await time(inner), before, "without a click");

  await touch("touchStart", -30);
  await touch("touchStart", -30, 30);
  for (const distance of [32, 50, 70, 90]) await touch("touchMove", -distance, distance);
  await touch("touchEnd");
  await frame(inner);
  assert.equal(await time(inner), before, "after a pinch");
});

guestTest("In a frame, a pen on the timeline goes to a moment only once it has tapped", { link: PAUSED }, async ({ page, inner }) => {
  const { x, y } = await middleOf(inner, ".time-track");
  const before = await time(inner);
  const device = await page.context().newCDPSession(page);
  const pen = (type, buttons) => device.send("Input.dispatchMouseEvent", { type, x, y, buttons, button: "left", clickCount: 1, pointerType: "pen" });
  await pen("mousePressed", 1);
  await frame(inner);
  assert.equal(await time(inner), before);
  await pen("mouseReleased", 0);
  await eventually(inner, "an earlier moment", () => Number(document.querySelector(".time-track").ariaValueNow) < 2_500);
});

guestTest("After a tap on the timeline, a finger still scrolls past it", { link: PAUSED, hasTouch: true }, async ({ page, inner }) => {
  const { x, y } = await middleOf(inner, ".time-track");
  await page.touchscreen.tap(x, y);
  await eventually(inner, "the timeline has the focus", () => document.activeElement.matches(".time-track"));
  await frame(inner);
  const tapped = await time(inner);
  await swipe(page, [0, 20, 40, 60, 80].map((up) => ({ x: x - 150, y: y - up })));
  await eventually(page, "the host has scrolled", () => scrollY > 0);
  await frame(inner);
  assert.equal(await time(inner), tapped);
});

guestTest("A run in a very tall frame begins while its top is in the window", { link: PLAYS, style: FAR_DOWN }, async ({ page, inner }) => {
  await page.locator("iframe").evaluate((iframe) => (iframe.height = 4_500));
  await setSlideStyle(page, "");
  await passes(inner, 5, 0);
});

const OPENINGS = [
  { what: "The list of questions", link: "#faq&embed=stage,logs", ready: ".faq-search input", origins: ORIGINS },
  { what: "The dialog for typed logs", link: "#logs=2,1&embed=stage,logs", ready: "#typed-text" },
  { what: "An answer", link: "#faq=split-brain&embed=stage,logs", ready: "#faq-question" },
  { what: "A lesson", link: "#questions=1.1&embed=stage,logs", ready: ".lesson-question" },
];

for (const { what, link, ready, origins = [ORIGINS[0]] } of OPENINGS) {
  for (const origin of origins) {
    // Only a part of the frame is in the window, so a move of the focus would scroll the host too.
    guestTest(`${what} in a frame of ${origin} leaves the focus to its host`, { link, style: "margin-top: 820px", origin }, async ({ page, inner }) => {
      await inner.locator(ready).waitFor();
      await linger(page);
      await page.keyboard.type("Hello");
      assert.equal(await page.getByLabel("Comment").inputValue(), "Hello");
      assert.equal(await scrolled(page), 0);
    });
  }
}

guestTest("A reader can search an embedded list of questions, and the focus then follows", { link: OPENINGS[0].link }, async ({ page, inner }) => {
  await inner.locator(".faq-search input").click();
  await page.keyboard.type("split brain");
  await page.keyboard.press("Enter");
  await focusReaches(inner, "#faq-question");
});

guestTest("An embedded question offers the way back from an earlier moment", { link: "#questions=1.4&embed=stage,logs" }, async ({ page, inner }) => {
  await inner.locator(".lesson-question").waitFor();
  const moment = await time(inner);
  await inner.locator(".stage-svg").focus();
  await page.keyboard.press("ArrowLeft");
  await inner.getByRole("button", { name: "Back to the question" }).click();
  await inner.locator(`[data-clock][data-time-us="${moment}"]`).waitFor({ state: "attached" });
});
