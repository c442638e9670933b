//! Builds the page as trunk would: compiles the program, generates its JavaScript, and puts all files that `index.html`
//! names into a folder. Supports only those instructions for trunk that `index.html` uses.
//!
//! So `make serve` need not compile trunk, and `cargo install --git` can include the page. `make trunk` checks that
//! both ways give the same files.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};

use crate::bindings::add_wasm;
use crate::cargo::{cargo, target_folder};
use crate::compress::compress_all;
use crate::effort::Effort;
use crate::files::{create_empty, read, write, write_named};
use crate::finish::{Purpose, finish};
use crate::html::{Tag, replace, tags};
use crate::pack::add_packed_program;
use crate::program::PROGRAM;
use crate::repository::repository_address;
use crate::{languages, rustflags};

const TARGET: &str = "wasm32-unknown-unknown";

impl Effort {
    /// Cargo's profile for the program, which `Cargo.toml` defines.
    fn profile(self) -> &'static str {
        match self {
            Effort::Quick => "quick",
            Effort::Full => "page",
        }
    }
}

/// Builds a page that may travel over a network.
pub(crate) fn build_compressed(root: &Path, folder: &Path, effort: Effort) -> Result<()> {
    build(root, folder, effort, Purpose::Publication)?;
    if effort == Effort::Full {
        add_packed_program(root, folder)?;
    }
    compress_all(root, folder, effort)
}

/// Builds the page for a browser on this machine, where compression would only cost time. Returns its folder.
pub(crate) fn build_local(root: &Path) -> Result<PathBuf> {
    let folder = target_folder(root)?.join("serve");
    build(root, &folder, Effort::Quick, Purpose::Development)?;
    Ok(folder)
}

/// Builds the page into `folder`, and deletes everything that was in it before.
fn build(root: &Path, folder: &Path, effort: Effort, purpose: Purpose) -> Result<()> {
    // A broken catalogue or a wrong address is reported before the long wait for the compiler.
    languages::read_all(root)?;
    let repository = repository_address()?;
    let program = compile(root, effort)?;
    create_empty(folder)?;
    let html = read(&root.join("index.html"))?;
    let mut changes = Vec::new();
    for name in ["link", "script"] {
        for tag in tags(&html, name) {
            if tag.attribute("data-trunk").is_some() {
                changes.push((tag.span.clone(), follow(&tag, root, folder, &program, effort)?));
            }
        }
    }
    changes.sort_by_key(|(span, _)| span.start);
    write(&folder.join("index.html"), &replace(&html, changes))?;
    finish(root, folder, repository.as_deref(), purpose)
}

/// Compiles the program, and returns the path of its file.
fn compile(root: &Path, effort: Effort) -> Result<PathBuf> {
    if !has_target(root) {
        bail!(
            "this Rust cannot compile for WebAssembly, so the page cannot be built\n\
             add what is missing, and try again: rustup target add {TARGET}"
        );
    }
    let arguments = [
        "build",
        "--locked",
        "--profile",
        effort.profile(),
        "--target",
        TARGET,
        "--package",
        PROGRAM,
        "--bin",
        PROGRAM,
    ];
    let flags = rustflags::completed(|name| env::var(name).ok());
    let status = cargo(root).args(arguments).envs(flags).status().context("cargo does not start")?;
    if !status.success() {
        bail!("the program of the page does not compile");
    }
    Ok(target_folder(root)?.join(TARGET).join(effort.profile()).join(format!("{PROGRAM}.wasm")))
}

/// Whether the compiler supports WebAssembly. This asks the compiler instead of rustup, because another tool may have
/// installed it.
fn has_target(root: &Path) -> bool {
    let rustc = env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    // In this folder, rustup selects the same toolchain as for the build.
    let arguments = ["--print", "target-libdir", "--target", TARGET];
    let output = Command::new(rustc).args(arguments).current_dir(root).output();
    output.is_ok_and(|output| Path::new(String::from_utf8_lossy(&output.stdout).trim()).is_dir())
}

/// Carries out an element's instruction for trunk, and returns the text that replaces the element.
fn follow(tag: &Tag, root: &Path, folder: &Path, program: &Path, effort: Effort) -> Result<String> {
    let source = tag
        .attribute("href")
        .or(tag.attribute("src"))
        .with_context(|| format!("{} names no file", tag.text))?;
    let source = root.join(source);
    let stem = source.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default();
    match tag.attribute("rel") {
        Some("copy-file") => {
            let name = source.file_name().with_context(|| format!("{} names no file", tag.text))?;
            fs::copy(&source, folder.join(name))
                .with_context(|| format!("{} cannot be copied", source.display()))?;
            Ok(String::new())
        }
        // The element's end tag stays in the page.
        None => {
            let name = write_named(folder, stem, "js", &read(&source)?)?;
            Ok(format!("<script src=\"./{name}\">"))
        }
        Some("rust") => add_wasm(tag, folder, program, effort).map(|()| String::new()),
        Some(other) => bail!("index.html asks trunk for \"{other}\", which is not known here: {}", tag.text),
    }
}
