// The page as one HTML file: `save` packs the page's parts into such a file, and the file unpacks them when it opens.
// No wasm runs at that point, so both are here.
//
// The file has two scripts, start.js and this one, which its policy allows by their hashes. All other parts become
// `blob:` URLs, which only these scripts can make. The policy allows no request.

(() => {
  const OWN_SCRIPT = document.currentScript;
  /** The files of the page, which web/builder/src/program.rs lists. In a saved file, each has its `gzip` in base64. */
  const page = JSON.parse(document.getElementById("parts").text);
  const isSaved = "link" in page;

  window.oneFile = { save };
  if (isSaved) {
    // An entry of the history that the page has named shows what the user did there.
    const opensNothing = /^(#lang=[^&]*)?$/.test(location.hash);
    if (opensNothing && history.state === null && page.link) location.hash = page.link + location.hash.replace("#", "&");
    if (window.program) unpack().catch(window.program.fail);
  }

  /** Adds the parts as index.html does, and starts the program. */
  async function unpack() {
    const urlOf = (type, ...content) => URL.createObjectURL(new Blob(content, { type }));
    const parts = {};
    for (const { role, gzip } of page.parts) {
      const bytes = Uint8Array.from(atob(gzip), (letter) => letter.charCodeAt(0));
      parts[role] = await through(new Blob([bytes]), new DecompressionStream("gzip"));
      if (role === "style") await load("link", { rel: "stylesheet", href: urlOf("text/css", parts.style) });
      if (role === "script") await load("script", { src: urlOf("text/javascript", parts.script) });
    }
    await load("script", { src: urlOf("text/javascript", asClassicScript(await parts.bindings.text()), parts.worker) });
    window.program.start(window.initProgram, await parts.program.arrayBuffer());
  }

  /** WebKit lets a file import no module. So wasm-bindgen's becomes a script that defines `initProgram`. */
  function asClassicScript(module) {
    const script = module
      .replace(/^export \{.*?(\w+) as default.*/m, "self.initProgram = $1;")
      .replace(/^export /gm, "")
      .replaceAll("import.meta.url", "location.href");
    return `(() => { "use strict";\n${script}\n})();\n`;
  }

  function load(name, properties) {
    return new Promise((onload, onerror) => {
      document.head.append(Object.assign(document.createElement(name), properties, { onload, onerror }));
    });
  }

  /** Returns the file, which has this title and the page's language, and opens this link. Fails if a part does not arrive whole. */
  async function save(title, link) {
    const { list, translate: t } = window.languages;
    const language = list.find(({ tag, text }) => text && tag === document.documentElement.lang);
    const advice = t("If this text stays, download the file, and open it in a browser on a computer. A preview cannot run it.");
    const parts = isSaved ? page.parts : await Promise.all(page.parts.map(packed));
    const own = isSaved ? OWN_SCRIPT.text : await (await whole({ url: OWN_SCRIPT.src, hash: page.ownHash })).text();
    const policy = [
      "default-src 'none'",
      `script-src '${page.startHash}' '${page.ownHash}' blob: 'wasm-unsafe-eval'`,
      "style-src blob:",
      "img-src blob:",
      "worker-src blob:",
      "base-uri 'none'",
      "form-action 'none'",
    ];
    // Without a `<`, no text can end its element.
    const asJson = (value) => JSON.stringify(value).replaceAll("<", "\\u003c");
    const asText = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
    const starter = document.getElementById("starter");
    const repository = asText(starter.dataset.repository).replaceAll('"', "&quot;");
    // The byte order mark overrides the encoding that a host declares.
    const html = `\ufeff<!doctype html>
<html lang="${language?.tag ?? "en"}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy.join("; ")}">
<title>${asText(title)}</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="darkreader-lock">
<meta name="referrer" content="no-referrer">
<script id="languages" type="application/json">${asJson(language ? [language] : [])}<\/script>
<script id="starter" data-repository="${repository}">${starter.text}<\/script>
</head>
<body>
<main id="start" class="start">
<h1>${asText(title)}</h1>
<p id="start-status" role="status">${asText(advice)}</p>
</main>
<script id="parts" type="application/json">${asJson({ ...page, parts, link })}<\/script>
<script>${own}<\/script>
</body>
</html>
`;
    return new Blob([html], { type: "text/html" });
  }

  async function packed(part) {
    const gzip = await through(await whole(part), new CompressionStream("gzip"));
    const url = await new Promise((resolve, onerror) => {
      const reader = Object.assign(new FileReader(), { onload: () => resolve(reader.result), onerror });
      reader.readAsDataURL(gzip);
    });
    return { role: part.role, gzip: url.slice(url.indexOf(",") + 1) };
  }

  async function whole({ url, hash }) {
    return (await fetch(url, { integrity: hash })).blob();
  }

  function through(blob, transform) {
    return new Response(blob.stream().pipeThrough(transform)).blob();
  }
})();
