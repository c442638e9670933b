// The browser that the tests and the screenshots use.

import { chromium } from "playwright-core";

/** Starts a headless Chromium: this program, or the one that scripts/env.sh found, or Debian's. */
export function launchBrowser(program) {
  return chromium.launch({
    executablePath: program || process.env.CHROMIUM || "/usr/bin/chromium",
    args: [
      "--headless=new",
      "--no-sandbox",
      "--disable-gpu",
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
    ],
  });
}
