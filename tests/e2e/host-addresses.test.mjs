// The page on hosts that have rules of their own for the addresses of files.

import assert from "node:assert/strict";

import { eventuallyAsync, pageTest } from "./harness.mjs";
import { serveSite } from "./static-server.mjs";

const HOSTS = {
  "has no index for a folder": { folderIndex: false },
  "redirects x.html to x": { cleanUrls: true },
};
const OWN_SERVER = /^other host: http:\/\/127\.0\.0\.1:/;
const SERVER_IS_DOWN = /ERR_CONNECTION_(REFUSED|RESET)|ERR_EMPTY_RESPONSE/;
// Any other error fails the test, such as a request for an address that the host does not have.
const OPTIONS = { open: false, serviceWorkers: "allow", reducedMotion: "reduce", allow: [OWN_SERVER, SERVER_IS_DOWN] };

const showsServers = (page) => page.locator("[data-node]").first().waitFor();

async function startOfInstalledApp(site) {
  const response = await fetch(`${site.url}manifest.webmanifest`);
  const manifest = await response.json();
  return new URL(manifest.start_url, site.url).href;
}

for (const [rule, host] of Object.entries(HOSTS)) {
  pageTest(`On a host that ${rule}, an answer shows its run and leads to its lesson`, OPTIONS, async ({ page }) => {
    const site = await serveSite(host);
    try {
      // The service worker has not seen the first visit, but it handles the second.
      for (const folder of ["questions", "questions/zh-Hans"]) {
        await page.goto(`${site.url}${folder}/index.html`);
        await page.locator('a[href$="/split-brain.html"]').click();
        await showsServers(page.frameLocator("iframe"));
        await page.locator("a.lesson").click();
        await page.locator(".lesson-say").waitFor();
        await page.evaluate(() => navigator.serviceWorker.ready);
      }
    } finally {
      await site.close();
    }
  });

  pageTest(`On a host that ${rule}, the page works offline after one visit`, OPTIONS, async ({ page }) => {
    const site = await serveSite(host);
    try {
      const response = await page.goto(await startOfInstalledApp(site));
      assert.equal(response.status(), 200);
      await showsServers(page);
      await eventuallyAsync(page, "the page is kept", async () => (await navigator.serviceWorker.getRegistration())?.active?.state === "activated");
    } finally {
      await site.close();
    }
    await page.reload();
    await showsServers(page);
    for (const address of ["index.html", ""]) {
      await page.goto(site.url + address);
      await showsServers(page);
    }
    await page.goto(`${site.url}questions/split-brain.html`);
    await page.locator(".faq-answer").waitFor();
    await page.goto(`${site.url}questions/index.html`);
    await page.locator("#faq").waitFor();
  });
}
