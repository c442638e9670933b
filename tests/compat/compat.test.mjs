// The page uses nothing that its oldest browsers lack. `make lint` runs this.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";

import { inRust, inScript, inStyle } from "./features.mjs";

const ROOT = new URL("../../", import.meta.url);

const HARMLESS = [
  // The build replaces it.
  "@custom-media",
  // Without these, the page is only less polished.
  ...["@page", "break-after: avoid", "cursor", "forced-color-adjust", "orphans", "overflow-clip-margin", "resize", "scrollbar-width", "text-wrap", "widows"],
  // It switches off what Safari does not do anyway.
  "overflow-anchor",
  // Each browser knows one of these two names for the thumb of a slider, and the kit styles both.
  ...[":-webkit-slider-thumb", ":-moz-range-thumb"],
  // These are names of our own or of Leptos, which a web API has too.
  ...["bytes", "first", "messages", "readValue", "restore", "subject", "tag", "writeValue"],
];

for (const [folder, ending, find] of [
  ["style", ".css", inStyle],
  ["web/builder/src/questions", ".css", inStyle],
  ["web/assets", ".js", inScript],
  ["web/offline", ".js", inScript],
  ["web/src", ".rs", inRust],
]) {
  test(`${folder} needs nothing that the oldest browsers lack`, () => {
    const files = readdirSync(new URL(folder, ROOT), { recursive: true }).filter((name) => name.endsWith(ending));
    assert.ok(files.length > 0);
    const faults = files.flatMap((file) => faultsOf(`${folder}/${file}`, find));
    assert.ok(faults.length === 0, `${faults.join("\n")}\nDo without it, or declare a fallback just before it. If the page works anyway, add it to HARMLESS in tests/compat.`);
  });
}

function faultsOf(path, find) {
  try {
    const found = find(readFileSync(new URL(path, ROOT), "utf8")).filter(({ name }) => !HARMLESS.some((it) => name === it || name.startsWith(`${it}: `)));
    return found.map(({ line, name, browsers }) => `${path}:${line}: ${name} is missing in ${browsers.join(", ")}`);
  } catch (error) {
    return [`${path}: ${error.message}`];
  }
}

test("Each kind of feature is found if it is too new", () => {
  for (const [find, source, name] of [
    [inStyle, "a { --ink: light-dark(red, blue); }", "light-dark()"],
    [inStyle, "a { color: rgb(from red r g b) }", "rgb(from)"],
    [inStyle, "a { .b & { grid-template: 1fr / subgrid; } }", "grid-template: subgrid"],
    [inStyle, "a { field-sizing: content; }", "field-sizing"],
    [inStyle, "a { user-select: none; }", "user-select"],
    [inStyle, "a { width: 1cap; }", "cap"],
    [inStyle, "a { text-decoration: line-through var(--bad); }", "text-decoration with several values"],
    [inStyle, "a:user-valid {}", ":user-valid"],
    [inStyle, "a { @media print { b > & {} } }", "a nested rule that begins with an element's name"],
    [inStyle, "@starting-style {}", "@starting-style"],
    [inStyle, "@media (scripting: none) {}", "scripting"],
    [inScript, "Object.groupBy(a, b)", "groupBy"],
    [inScript, "URL.parse(a)", "parse"],
    [inScript, "a.checkVisibility()", "checkVisibility"],
    [inScript, "new CloseWatcher()", "CloseWatcher"],
    [inScript, "requestIdleCallback(a)", "requestIdleCallback"],
    [inRust, "window().request_idle_callback_with_options(a, b)", "requestIdleCallback"],
  ]) {
    assert.deepEqual(find(source).map((it) => it.name), [name], source);
  }
  assert.throws(() => inScript("/a/v"), SyntaxError);
});
