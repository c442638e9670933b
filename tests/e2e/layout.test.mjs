// The one layout of all views: what keeps its place, and what stays in sight.

import assert from "node:assert/strict";

import { installWalk } from "./course-walk.mjs";
import { IS_FULL_RUN, pageTest } from "./harness.mjs";
import { frame, isInSight, select, send, switchView } from "./page-actions.mjs";

const LAPTOP = { width: 1366, height: 650 };
const PHONE = { width: 390, height: 844 };
const PHONE_SIDEWAYS = { width: 844, height: 390 };
const SMALL_PHONE = { width: 360, height: 640 };
const AT_200_PERCENT = { width: 683, height: 325 };
const AT_400_PERCENT = { width: 320, height: 256 };

/** A link to each kind of view. Those with a moment open with a notice. */
const VIEWS = [
  "s=default&t=3000000&view=play",
  "view=learn",
  "s=default&t=900000&view=laboratory",
  "s=paper_figure8_d&view=play",
  "faq=returning-server",
  "break=commit-only-current-term",
  "decide=2",
  "lesson=6.2",
  "lesson=16.6",
];

async function open(page, link) {
  await page.evaluate((link) => (location.hash = link), link);
  await frame(page);
  await frame(page);
}

/** Returns what is cut or covered in any kind of view. */
async function faultsOfViews(page) {
  await installWalk(page);
  const faults = [];
  for (const link of VIEWS) {
    await open(page, link);
    faults.push(...(await page.evaluate(() => window.look())).map((fault) => `${link}: ${fault}`));
  }
  return faults;
}

pageTest("The stage has its column, but for the strip's row, at every step of a lesson, and Play and the laboratory only shrink it a little", { viewport: LAPTOP, fragment: "#lesson=5" }, async ({ page }) => {
  const box = () => page.locator(".ring").boundingBox();
  const first = await box();
  assert.ok(first.x === 0 && first.width > 700 && first.height > 490, JSON.stringify(first));
  const steps = await page.locator(".lesson-steps button").all();
  assert.ok(steps.length > 4);
  for (const step of steps) {
    await step.click();
    assert.deepEqual(await box(), first, await step.getAttribute("title"));
  }
  await switchView(page, "Play");
  const boxInPlay = await box();
  assert.deepEqual({ ...boxInPlay, height: first.height }, first);
  assert.ok(boxInPlay.height > 430, `${boxInPlay.height} px in Play`);
  const serverWidth = async () => (await page.locator(".node-body").first().boundingBox()).width;
  const inPlay = await serverWidth();
  await switchView(page, "Laboratory");
  assert.deepEqual({ ...(await box()), width: first.width, height: first.height }, first);
  assert.ok((await serverWidth()) > 0.85 * inPlay, `${await serverWidth()} px, and ${inPlay} px in Play`);
});

for (const viewport of [LAPTOP, PHONE]) {
  pageTest(`Send and Play stay in sight when a server is selected, at ${viewport.width} pixels`, { viewport, fragment: "#s=default&t=3000000" }, async ({ page }) => {
    for (const [view, name] of [["Play", "node-0"], ["Laboratory", "node-1"]]) {
      await switchView(page, view);
      await send(page, "Set", { key: "city", value: "Amsterdam" });
      await select(page, name);
      // On a phone, the request has closed the form.
      for (const name of [viewport === PHONE ? "Request" : "Send", "Play"]) assert.ok(await isInSight(page.getByRole("button", { name, exact: true })), `${name} in ${view}`);
      await page.keyboard.press("Escape");
    }
  });
}

pageTest("The laboratory's diagram can fill the window", { viewport: LAPTOP, fragment: "#s=default&t=320000" }, async ({ page }) => {
  await page.getByRole("tab", { name: "Diagram" }).click();
  await page.getByRole("button", { name: "Make it large" }).click();
  const { width, height } = await page.locator("[data-diagram]").boundingBox();
  assert.ok(width > 1300 && height > 430, `${width} × ${height}`);
});

pageTest("The rows of the logs stay in place when entries are replaced", { viewport: LAPTOP, open: false }, async ({ page, openPage }) => {
  const topsAt = async (us) => {
    await openPage(`#s=replicate_figure7_logs_converge&t=${us}&view=play`);
    await page.locator(`[data-clock][data-time-us="${us}"]`).waitFor();
    return page.locator(".log-row").evaluateAll((rows) => rows.map((row) => Math.round(row.getBoundingClientRect().top)));
  };
  assert.deepEqual(await topsAt(1_000), await topsAt(375_000));
  await page.locator('[data-look="removed"]').first().waitFor();
});

pageTest("A repaired log is as high as it was, and a receding one keeps its colours", { viewport: LAPTOP, fragment: "#lesson=3" }, async ({ page }) => {
  const entry = (node) => page.locator(`[data-log="${node}:2"]`);
  const colours = (node) => entry(node).evaluate((it) => ["backgroundColor", "filter", "opacity"].map((name) => getComputedStyle(it)[name]));
  const { height } = await entry("node-0").boundingBox();
  await page.locator(".lesson-steps button").nth(4).click();
  await page.locator('[data-recedes] [data-log="node-4:2"]').waitFor();
  assert.deepEqual(await colours("node-4"), await colours("node-0"));
  await page.locator(".lesson-steps button").nth(6).click();
  await page.locator('[data-look="removed"]').waitFor();
  assert.ok(Math.abs((await entry("node-0").boundingBox()).height - height) < 1);
});

pageTest("An embedded side shows the data without a click", { viewport: LAPTOP, fragment: "#s=default&t=3000000&embed=stage,side" }, async ({ page }) => {
  assert.ok(await isInSight(page.locator(".state-table [data-kv]").first()));
});

/** Returns the parts that the notice touches, or that it has pushed under the bar. */
function hiddenByNotice(page) {
  return page.locator(".notice").evaluate((notice) => {
    const { left, right, top, bottom } = notice.getBoundingClientRect();
    const end = document.querySelector(".foot").getBoundingClientRect().top;
    const isHidden = (part) => {
      const box = part.getBoundingClientRect();
      return box.bottom > end + 1 || (box.left < right && left < box.right && box.top < bottom && top < box.bottom);
    };
    return [...document.querySelectorAll(".stage, .caption p, .top :is(a, button)")].filter(isHidden).map((part) => part.className || part.textContent);
  });
}

for (const view of ["view=play", "view=laboratory", "projector"]) {
  pageTest(`A key moment's notice takes the caption's place and hides nothing, with ${view}`, { fragment: `#s=commit_figure8_old_term_not_counted&t=109000&${view}` }, async ({ page }) => {
    await page.locator('.notice[data-tone="moment"]').waitFor();
    assert.equal(await page.locator(".caption p").isVisible(), false);
    for (const viewport of [LAPTOP, { width: 1180, height: 650 }, { width: 1920, height: 1080 }, SMALL_PHONE]) {
      await page.setViewportSize(viewport);
      await frame(page);
      assert.deepEqual(await hiddenByNotice(page), [], `at ${viewport.width} pixels`);
      assert.ok(await isInSight(page.locator(".notice")), `at ${viewport.width} pixels`);
    }
  });
}

pageTest("A short notice in a lecture hides nothing, and moves no server", { viewport: LAPTOP, fragment: "#s=paper_figure8_e&t=118000" }, async ({ page }) => {
  const stage = await page.locator(".stage").boundingBox();
  await page.locator(".log-row").nth(3).locator(".place button").last().click();
  assert.deepEqual(await hiddenByNotice(page), []);
  assert.deepEqual(await page.locator(".stage").boundingBox(), stage);
  await page.setViewportSize(SMALL_PHONE);
  await frame(page);
  assert.deepEqual(await hiddenByNotice(page), []);
});

pageTest("In Play, the name of a run and the sentence about Raft each have their link beside them", { fragment: "#s=commit_figure8_old_term_not_counted&t=1000&view=play" }, async ({ page }) => {
  const box = (part) => page.locator(`.headline ${part}`).boundingBox();
  for (const viewport of [LAPTOP, { width: 1024, height: 650 }, SMALL_PHONE]) {
    await page.setViewportSize(viewport);
    const ends = [];
    for (const [words, link] of [["h2", ".other-run .link"], [".about", ".learn-more .link"]]) {
      const left = await box(words);
      const right = await box(link);
      assert.ok(right.x >= left.x + left.width && right.y < left.y + left.height, `${link} at ${viewport.width} pixels`);
      ends.push(right.x + right.width);
    }
    assert.ok(Math.abs(ends[0] - ends[1]) < 1, `the links end at ${ends}`);
  }
});

pageTest("On a laptop, Learn how and its duration stand together below Play's heading", { fragment: "#view=play", viewport: LAPTOP }, async ({ page }) => {
  const box = (part) => page.locator(`.about-raft ${part}`).boundingBox();
  const heading = await box("h2");
  const link = await box(".link");
  const duration = await box(".learn-more span");
  assert.ok(link.y >= heading.y + heading.height - 1, "the link is below the heading");
  assert.ok(duration.x >= link.x + link.width && duration.y < link.y + link.height, "its duration follows it");
});

const STILL = { reducedMotion: "reduce", fragment: "#lesson=0" };

for (const viewport of IS_FULL_RUN ? [AT_400_PERCENT, AT_200_PERCENT] : []) {
  pageTest(`Nothing in the course is cut or covered at ${viewport.width} × ${viewport.height}`, { ...STILL, viewport, frameMs: 0 }, async ({ page }) => {
    await installWalk(page);
    const { faults, pages } = await page.evaluate(() => window.walk());
    assert.deepEqual(faults, []);
    assert.ok(pages > 200, `${pages} pages`);
  });
}

for (const viewport of [AT_400_PERCENT, AT_200_PERCENT, SMALL_PHONE, PHONE_SIDEWAYS]) {
  pageTest(`No view is cut or covered at ${viewport.width} × ${viewport.height}, also with wider text spacing`, { ...STILL, viewport }, async ({ page }) => {
    assert.deepEqual(await faultsOfViews(page), []);
    await page.evaluate(() => {
      // The values of WCAG 1.4.12. The words in a drawing are placed one by one, and keep their spacing.
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(`
        :not(svg, svg *) { line-height: 1.5 !important; letter-spacing: 0.12em !important; word-spacing: 0.16em !important }
        svg { letter-spacing: 0; word-spacing: 0 }
        p { margin-bottom: 2em !important }`);
      document.adoptedStyleSheets = [sheet];
    });
    assert.deepEqual(await faultsOfViews(page), []);
  });
}

pageTest("Words follow the browser's font size", { ...STILL, viewport: LAPTOP }, async ({ page, context }) => {
  const browser = await context.newCDPSession(page);
  await browser.send("Page.setFontSizes", { fontSizes: { standard: 32 } });
  assert.deepEqual(await faultsOfViews(page), []);
  for (const part of [".lesson-say", ".lesson-list", ".lesson-next", ".views a", ".log-row > .log-name"]) {
    const size = await page.locator(part).first().evaluate((words) => parseFloat(getComputedStyle(words).fontSize));
    assert.ok(size >= 22, `${part} has ${size} px`);
  }
});

pageTest("Nothing covers the focus", { ...STILL, frameMs: 0 }, async ({ page }) => {
  const cover = () => {
    const focused = document.activeElement;
    // Only a part of a drawing or of a panel may fit the window.
    if (!focused.matches("a, button, input, select, summary")) return null;
    const [{ x, y, width, height }] = focused.getClientRects();
    return focused.contains(document.elementFromPoint(x + width / 2, y + height / 2)) ? null : focused.outerHTML;
  };
  for (const viewport of [AT_200_PERCENT, SMALL_PHONE]) {
    await page.setViewportSize(viewport);
    for (const link of ["s=default&t=900000&view=laboratory", "lesson=5.5"]) {
      await open(page, link);
      await page.locator(".views a").first().focus();
      while (!(await page.locator(".foot:focus-within").count())) {
        await page.keyboard.press("Tab");
        assert.equal(await page.evaluate(cover), null, `${link} at ${viewport.width} pixels`);
      }
    }
  }
});

pageTest("A button that plays brings the stage into sight", { viewport: AT_400_PERCENT, speed: 0, fragment: "#lesson=5.5" }, async ({ page }) => {
  for (const [link, name] of [["lesson=3.5", "Play the run"], ["faq=returning-server&t=1930000", "Show it again"]]) {
    await open(page, link);
    const button = page.getByRole("button", { name });
    await button.scrollIntoViewIfNeeded();
    assert.ok(!(await isInSight(page.locator(".ring"))), name);
    // Measured at the click, because a verdict may come at any time after it.
    const top = await button.evaluate((button) => {
      button.click();
      return document.querySelector(".ring").getBoundingClientRect().top;
    });
    assert.ok(Math.abs(top) < 1, `${name}: ${top}`);
  }
});

pageTest("An embedded lesson keeps the stage and the main button in sight", STILL, async ({ page }) => {
  for (const [width, height] of [[360, 560], [600, 560], [800, 560], [600, 790], [1140, 790]]) {
    await page.setViewportSize({ width, height });
    for (const step of ["5.5", "6.2", "16.6"]) {
      await open(page, `lesson=${step}&embed=stage,logs`);
      for (const part of [".ring", ".lesson-next"]) assert.ok(await isInSight(page.locator(part)), `${part} of ${step} at ${width} × ${height}`);
    }
  }
});
