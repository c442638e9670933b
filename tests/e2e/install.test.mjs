// The page as an app that browsers can install.

import assert from "node:assert/strict";

import { pageTest } from "./harness.mjs";

pageTest("The page can be installed", { wholeBrowser: true, serviceWorkers: "allow" }, async ({ page, context }) => {
  const browser = await context.newCDPSession(page);
  const { data, errors } = await browser.send("Page.getAppManifest");
  assert.deepEqual(errors, []);
  assert.equal(JSON.parse(data).short_name, "Mini-Raft");
  const { installabilityErrors } = await browser.send("Page.getInstallabilityErrors");
  // Tests run in incognito profiles, in which browsers install no apps.
  assert.deepEqual(installabilityErrors.map(({ errorId }) => errorId).filter((id) => id !== "in-incognito"), []);
});
