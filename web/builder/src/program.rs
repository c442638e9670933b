//! Adds the scripts that download and start the page's wasm program.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

use crate::files::{files_in, read, write};

/// The comment in `index.html` that marks the place of the scripts.
const MARKER: &str = "<!-- The scripts that start the program come here";
/// How wasm-bindgen ends the name of the program. Its JavaScript has `.js` instead.
const WASM_ENDING: &str = "_bg.wasm";

/// Adds the scripts to the page in `folder`, which must hold the program.
///
/// `start.js` is part of the page, so that the download begins without another round trip. It gets the program's size
/// from here, because the headers of a host that compresses do not have it.
pub(crate) fn add_program(root: &Path, folder: &Path) -> Result<()> {
    let files = files_in(folder)?;
    let name = files
        .iter()
        .find_map(|file| file.file_name()?.to_str()?.strip_suffix(WASM_ENDING))
        .with_context(|| format!("{} holds no wasm program", folder.display()))?;
    let bytes = fs::metadata(folder.join(format!("{name}{WASM_ENDING}")))?.len();
    let start = read(&root.join("web/assets/start.js"))?;
    let scripts = format!(
        "<script data-program=\"./{name}{WASM_ENDING}\" data-bytes=\"{bytes}\">\n{start}</script>\n    \
         <link rel=\"modulepreload\" href=\"./{name}.js\" crossorigin />\n    \
         <script type=\"module\">import init from \"./{name}.js\"; window.program?.start(init);</script>\n    "
    );
    let page = folder.join("index.html");
    let mut html = read(&page)?;
    let offset = html.find(MARKER).context("index.html has lost the comment at the place of the scripts")?;
    html.insert_str(offset, &scripts);
    write(&page, &html)
}
