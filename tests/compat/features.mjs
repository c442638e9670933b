// Finds the features of a source that one of the oldest supported browsers lacks, by MDN's data.

import { createRequire } from "node:module";

import { parse } from "acorn";
import { full } from "acorn-walk";
import * as cssTree from "css-tree";

const { api, css, javascript } = createRequire(import.meta.url)("@mdn/browser-compat-data");

/** README.md and web/assets/start.js name them too. */
const OLDEST = { chrome: 114, chrome_android: 114, firefox: 128, safari: 17, safari_ios: 17 };
/** The latest edition of JavaScript whose whole syntax they know. */
const ECMA_VERSION = 2023;

/** Returns the browsers that lack a feature. `hasPrefixed` tells whether the source also has it with a prefix. */
function lacking(feature, hasPrefixed = () => false) {
  const number = (version) => (version ? parseFloat(version.replace("≤", "")) : Infinity);
  const has = ([browser, oldest]) =>
    [feature.__compat.support[browser]].flat().some((it) => {
      const isUsable = !it.flags && !it.alternative_name && (!it.prefix || hasPrefixed(it.prefix));
      return isUsable && number(it.version_added) <= oldest && !(number(it.version_removed) <= oldest);
    });
  return feature?.__compat ? Object.entries(OLDEST).filter((it) => !has(it)).map((it) => it.join(" ")) : [];
}

/** Lists the features of a tree by their names, down to this depth. */
function byName(tree, depth, found = new Map()) {
  for (const [name, feature] of Object.entries(tree).filter(([name]) => name !== "__compat")) {
    found.set(name, [...(found.get(name) ?? []), feature]);
    if (depth > 1) byName(feature, depth - 1, found);
  }
  return found;
}

const GLOBALS = { ...api.Window, ...api, ...javascript.builtins };
const MEMBERS = byName(api, 2, byName(javascript.builtins, 3));
const FUNCTIONS = byName(css.types, 2);

/** A name does not tell its owner, so the best supported feature of that name counts. */
const best = (features = []) => features.toSorted((one, other) => lacking(one).length - lacking(other).length)[0];
const finding = (line, name, browsers) => (browsers.length ? [{ line, name, browsers }] : []);

export function inStyle(source) {
  const found = [];
  // The parser knows only those nested rules that begin with `&`, so each head and each declaration is parsed alone.
  const text = source.replace(/\/\*[^]*?\*\/|(?<=")[;{}](?=")/g, (it) => it.replace(/./g, " "));
  const open = [];
  let previous;
  for (const { 1: words, 2: end, index } of text.matchAll(/(?=\S)([^;{}]*)([;{}])/g)) {
    const line = text.slice(0, index).split("\n").length;
    const add = (name, feature, hasPrefixed) => found.push(...finding(line, name, lacking(feature, hasPrefixed)));
    const context = words.startsWith("@") ? "atrule" : end === "{" ? "selectorList" : "declaration";
    const tree = words && cssTree.parse(words, { context, parseCustomProperty: true });
    const atRule = css["at-rules"][tree.name];
    const property = open.includes("page") ? undefined : css.properties[tree.property];
    const visit = ({ type, name, unit, children }) => {
      if (type === "Atrule") add(`@${name}`, atRule);
      if (type === "Feature") add(name, atRule?.[name]);
      if (type === "Declaration") add(tree.property, property, (prefix) => text.includes(prefix + words));
      if (type === "Dimension") add(unit, css.types.length[unit]);
      if (type === "Function") add(`${name}()`, best(FUNCTIONS.get(name)));
      if (type === "Function" && children.first?.name === "from") add(`${name}(from)`, css.types.color[name]?.relative_syntax);
      if (type.startsWith("Pseudo")) add(`:${name}`, css.selectors[name]);
      if (type === "Identifier" && property && lacking(property).length === 0 && !css.types.color[name.toLowerCase()]) {
        // The keywords of a shorthand are listed under its parts.
        const parts = Object.keys(css.properties).filter((it) => it.startsWith(`${tree.property}-`));
        add(`${tree.property}: ${name}`, property[name] ?? best(parts.flatMap((it) => css.properties[it][name] ?? [])));
      }
    };
    // A browser that cannot read a declaration uses the one before it. That does not hold for variables.
    const hasFallback = property && property === previous && !words.includes("var(");
    previous = property;
    if (tree && !hasFallback && tree.name !== "supports") cssTree.walk(tree, visit);
    // MDN has this only as a note on nesting.
    if (context === "selectorList" && open.includes(context) && /^[a-z]/i.test(words)) {
      found.push({ line, name: "a nested rule that begins with an element's name", browsers: ["chrome 114", "safari 17"] });
    }
    // MDN has this only as a note too.
    if (tree.property === "text-decoration" && tree.value.children.size > 1) {
      found.push({ line, name: "text-decoration with several values", browsers: ["safari 17"] });
    }
    if (end === "{") open.push(tree.name ?? context);
    if (end === "}") open.pop();
  }
  return found;
}

/** Throws if the syntax is too new. */
export function inScript(source) {
  const found = [];
  full(parse(source, { ecmaVersion: ECMA_VERSION, sourceType: "module", locations: true }), (node) => {
    const add = (name, feature) => found.push(...finding(node.loc.start.line, name, lacking(feature)));
    const addGlobal = ({ name }) => add(name, GLOBALS[name]);
    if (node.type === "Identifier" && /^[A-Z]/.test(node.name)) addGlobal(node);
    if (node.type === "CallExpression" && /^[a-z]/.test(node.callee.name ?? "")) addGlobal(node.callee);
    if (node.type === "MemberExpression" && !node.computed) {
      const [owner, { name }] = [GLOBALS[node.object.name], node.property];
      add(name, owner?.[`${name}_static`] ?? owner?.[name] ?? best(MEMBERS.get(name)));
    }
  });
  return found;
}

/** web-sys has the browser's names in snake case. A method of one word is more often Rust's own, so it does not count. */
export function inRust(source) {
  return source.split("\n").flatMap((text, index) =>
    [...text.matchAll(/\.([a-z]+(?:_[a-z]+)+?)(?:_with_\w+)?\(/g)].flatMap(([, method]) => {
      const name = method.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
      return finding(index + 1, name, lacking(best(MEMBERS.get(name))));
    }),
  );
}
