// What a released version has left in a browser's storage is still there. Its links and files are opened natively, in
// the tests of the page's session.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { eventually, pageTest } from "./harness.mjs";

const STORAGE = JSON.parse(await readFile(new URL("../data/released/09daaf4/local-storage.json", import.meta.url), "utf8"));

/** The same keys with values that no first visitor has, because the defaults would hide a key that is not read. */
const CHANGED = {
  ...STORAGE,
  "mini-raft.theme": "dark",
  "mini-raft.tab": "events",
  "mini-raft.speed": "40",
  "mini-raft.letters": "off",
  "mini-raft.tour": "off",
};

for (const [name, storage] of Object.entries({ "as it was": STORAGE, "with other preferences": CHANGED })) {
  pageTest(`The storage of a released version opens whole: ${name}`, { open: false }, async ({ page, openPage }) => {
    await page.addInitScript((items) => {
      for (const [key, value] of Object.entries(items)) localStorage.setItem(key, value);
    }, storage);
    await openPage();
    await page.locator(`html[data-theme="${storage["mini-raft.theme"]}"]`).waitFor();
    await page.locator(`[role=tab][id$="${storage["mini-raft.tab"]}"][aria-selected=true]`).waitFor();
    assert.equal(await page.getByRole("slider", { name: "Speed" }).inputValue(), storage["mini-raft.speed"]);

    // The page writes its preferences back when it starts.
    const now = await page.evaluate(() => ({ ...localStorage }));
    for (const key of Object.keys(storage).filter((key) => key !== "mini-raft.lessons")) {
      assert.equal(now[key], storage[key], key);
    }
    const { at, solved } = JSON.parse(now["mini-raft.lessons"]).lessons["01_first_leader"];
    assert.deepEqual({ at, solved }, { at: 4, solved: [0] });

    await page.getByRole("button", { name: "Lessons", exact: true }).click();
    const first = page.getByRole("list", { name: "Lessons" }).getByRole("listitem").nth(1);
    await first.locator('[data-state="done"]').waitFor();
    await first.getByRole("button").click();
    await eventually(page, "the step at which the student left", () => location.hash === "#lesson=1.5");
  });
}
