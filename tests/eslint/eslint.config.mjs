// The rules for `make lint`, which runs ESLint in the root of the checkout.

import { readFileSync } from "node:fs";

import js from "@eslint/js";
import globals from "globals";

/** These files are older than this check, and get only `node --check`. Add none to the list. */
const OLDER_FILES = readFileSync(new URL("older-files.txt", import.meta.url), "utf8").trim().split(/\r?\n/);

export default [
  { ignores: ["**/target*/", "dist/", "**/.*/", ...OLDER_FILES] },
  js.configs.recommended,
  // Tests and scripts need these too, for the functions that they run in the page.
  { languageOptions: { globals: globals.browser } },
  { ignores: ["web/**"], languageOptions: { globals: globals.nodeBuiltin } },
];
