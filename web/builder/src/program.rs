//! Adds the scripts that download and start the page's wasm program, its languages, and the animation and the
//! titles that the page shows meanwhile.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};

use crate::files::{files_in, integrity, marked_as_utf8, read, write, write_named};
use crate::html::{escaped, insert_at, tags};
use crate::languages::compile_all;
use crate::titles::add_titles;

/// The comments in `index.html` that mark the places of the scripts and of the animation.
const SCRIPTS_MARKER: &str = "<!-- The scripts that start the program come here";
const ANIMATION_MARKER: &str = "<!-- The recorded beginning of Play comes here";
/// The name of the page's program.
pub(crate) const PROGRAM: &str = "mini-raft-web";

/// The names of the two files that wasm-bindgen makes of the program.
struct ProgramFiles {
    wasm: String,
    script: String,
}

/// Adds all that to the page in `folder`, which must hold the program, and link to its style sheet.
///
/// `start.js` is part of the page, so that the download begins without another round trip. It gets the program's size
/// from here, because the headers of a host that compresses do not have it. A host may forbid inline scripts, so a
/// file has the same scripts again, and runs them unless they have run.
pub(crate) fn add_program(root: &Path, folder: &Path, repository: Option<&str>) -> Result<()> {
    let program = ProgramFiles { wasm: find_file(folder, ".wasm")?, script: find_file(folder, ".js")? };
    let ProgramFiles { wasm, script } = &program;
    let bytes = fs::metadata(folder.join(wasm))?.len();
    let page = folder.join("index.html");
    let mut html = read(&page)?;
    let start = read(&root.join("web/assets/start.js"))?;
    let parts = parts(&html, &program, &start, folder)?;
    let languages = compile_all(root, folder)?;
    let repository = escaped(repository.unwrap_or_default());
    let launch = format!(
        "if (window.program) import(\"./{script}\")\
         .then((module) => window.program.start(module.default)).catch(window.program.fail);"
    );
    let copy = format!("if (!window.hasStarter) {{\n{start}{launch}\n}}\n");
    let copy = write_named(folder, "start", "js", &marked_as_utf8(&copy))?;
    let scripts = format!(
        "<script id=\"languages\" type=\"application/json\">{languages}</script>\n    \
         <script id=\"starter\" data-program=\"./{wasm}\" data-bytes=\"{bytes}\" \
         data-repository=\"{repository}\">{start}</script>\n    \
         <script id=\"parts\" type=\"application/json\">{parts}</script>\n    \
         <link rel=\"modulepreload\" href=\"./{script}\" crossorigin />\n    \
         <script type=\"module\">{launch}</script>\n    \
         <script defer src=\"./{copy}\"></script>"
    );
    insert_at(&mut html, SCRIPTS_MARKER, &scripts)?;
    let animation = read(&root.join("web/assets/loading-animation.svg"))?;
    insert_at(&mut html, ANIMATION_MARKER, &format!("<template id=\"animation\">{animation}</template>"))?;
    add_titles(root, &mut html)?;
    write(&page, &marked_as_utf8(&html))
}

/// Returns the name of the program's file with this ending. The middle of the name is up to trunk: 0.21 puts the same
/// hash into both names, and 0.22 hashes each file by itself.
pub(crate) fn find_file(folder: &Path, ending: &str) -> Result<String> {
    let files = files_in(folder)?;
    let names: Vec<&str> = files
        .iter()
        .filter_map(|file| file.file_name()?.to_str())
        .filter(|name| name.starts_with(PROGRAM) && name.ends_with(ending))
        .collect();
    ensure!(
        names.len() == 1,
        "expected one file {PROGRAM}*{ending} in {}, but found {names:?}",
        folder.display()
    );
    Ok(names[0].to_owned())
}

/// Lists what `web/assets/one-file.js` puts into a saved file, as JSON. A page without HTTPS cannot compute hashes, so
/// they come from here.
fn parts(html: &str, program: &ProgramFiles, start: &str, folder: &Path) -> Result<String> {
    let mut parts = Vec::new();
    for link in tags(html, "link") {
        if link.attribute("rel") == Some("stylesheet")
            && let Some(url) = link.attribute("href")
        {
            parts.push(part(folder, "style", file_name(url))?);
        }
    }
    let mut own_script = None;
    for script in tags(html, "script") {
        let Some(url) = script.attribute("src") else { continue };
        let name = file_name(url);
        if name.starts_with("one-file") {
            own_script = Some(name);
        } else if name.starts_with("worker") {
            parts.push(part(folder, "worker", name)?);
        } else {
            parts.push(part(folder, "script", name)?);
        }
    }
    parts.push(part(folder, "bindings", &program.script)?);
    parts.push(part(folder, "program", &program.wasm)?);

    let start_hash = integrity(start);
    let own_hash = hash_of(folder, own_script.context("index.html has lost one-file.js")?)?;
    let parts = parts.join(",");
    Ok(format!(r#"{{"startHash":"{start_hash}","ownHash":"{own_hash}","parts":[{parts}]}}"#))
}

/// Describes one file of the page as a JSON object.
fn part(folder: &Path, role: &str, name: &str) -> Result<String> {
    let hash = hash_of(folder, name)?;
    Ok(format!(r#"{{"role":"{role}","url":"./{name}","hash":"{hash}"}}"#))
}

fn hash_of(folder: &Path, name: &str) -> Result<String> {
    let content = fs::read(folder.join(name)).with_context(|| format!("the page lacks {name}"))?;
    Ok(integrity(content))
}

fn file_name(url: &str) -> &str {
    url.rsplit('/').next().unwrap_or_default()
}
