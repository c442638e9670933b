// The page on a static server: it starts under any path, enforces its Content-Security-Policy, and reports errors.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { pageTest } from "./harness.mjs";
import { DIST, serveSite } from "./static-server.mjs";

pageTest("The page starts under a path that is not the root", { serviceWorkers: "allow" }, async ({ page, url }) => {
  assert.ok(new URL(url).pathname.length > 1);
  assert.match(await page.title(), /Mini-Raft/);
});

pageTest("After a crash, the page shows the first panic for a bug report", { allow: [/panicked/, /unreachable/] }, async ({ page }) => {
  await page.evaluate(() => {
    // When the program panics, it writes this to the console, and the browser dispatches this event.
    for (const panic of ["core/sim/src/run.rs:7:9:\nno such node", "web/src/frame_loop.rs:1:1:\nalready borrowed"]) {
      console.error(`panicked at ${panic}\n\nStack:\n\nError`);
      dispatchEvent(new ErrorEvent("error", { error: new WebAssembly.RuntimeError("unreachable") }));
    }
  });
  const said = await page.locator("#start").textContent();
  // The Pages workflow tests a page that has the link.
  assert.match(said, /has stopped.*add this: panicked at core\/sim\/src\/run\.rs:7:9:\nno such node(Report a bug ↗)?$/s);
});

const refused = { allow: [/Content Security Policy/] };

pageTest("The Content-Security-Policy blocks inline scripts that are not part of the page", refused, async ({ page }) => {
  const ran = await page.evaluate(() => {
    const script = document.createElement("script");
    script.textContent = "window.injected = true";
    document.head.append(script);
    return window.injected === true;
  });
  assert.equal(ran, false);
});

pageTest("The Content-Security-Policy blocks requests to other hosts", refused, async ({ page }) => {
  const other = await serveSite();
  const directive = await page.evaluate((url) => {
    const refusal = new Promise((resolve) => {
      document.addEventListener("securitypolicyviolation", (event) => resolve(event.effectiveDirective));
    });
    return fetch(url, { mode: "no-cors" }).then(
      () => "reached",
      () => refusal,
    );
  }, other.url).finally(other.close);
  assert.equal(directive, "connect-src");
});

for (const part of ["js", "wasm"]) {
  const broken = { open: false, allow: [/ERR_FAILED|Failed to fetch/] };
  pageTest(`The page says that it could not start if its ${part} file does not load`, broken, async ({ page, url }) => {
    await page.route(new RegExp(`/mini-raft-web[^/]*\\.${part}(\\.xz)?$`), (route) => route.abort("failed"));
    await page.goto(url);
    await page.getByText("The page could not start.").waitFor();
  });
}

pageTest("The harness notices errors, exceptions and missing files", { allow: [/on purpose/, /absent/, /404/] }, async (given) => {
  const { page, complaints } = given;
  const thrown = page.waitForEvent("pageerror");
  await page.evaluate(() => {
    console.error("logged on purpose");
    setTimeout(() => {
      throw new Error("thrown on purpose");
    });
    return fetch("absent.txt");
  });
  await thrown;
  for (const expected of [/^console: logged/, /^exception: Error: thrown/, /^404: .*absent/]) {
    assert.ok(complaints.some((complaint) => expected.test(complaint)), `${expected} in ${complaints}`);
  }
});

test("All links of the page are relative", async () => {
  const html = await readFile(join(DIST, "index.html"), "utf8");
  const links = [...html.matchAll(/\b(?:href|src|data-program|data-packed|data-decoder)="([^"]*)"/g)].map(([, link]) => link);
  assert.ok(links.length > 0);
  assert.deepEqual(
    links.filter((link) => !link.startsWith("./") && !link.startsWith("#")),
    [],
  );
});

test("The test server serves nothing outside its folder", async () => {
  const site = await serveSite();
  try {
    assert.equal((await fetch(`${site.url}..%2fCargo.toml`)).status, 404);
    assert.equal((await fetch(new URL("/index.html", site.url))).status, 404);
    assert.equal((await fetch(site.url)).status, 200);
  } finally {
    await site.close();
  }
});
