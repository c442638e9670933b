//! Builds the page as trunk would: compiles the program, generates its JavaScript, and puts all files that `index.html`
//! names into a folder. Supports only those instructions for trunk that `index.html` uses.
//!
//! So `make serve` need not compile trunk, and `cargo install --git` can include the page. `make trunk` checks that
//! both ways give the same files.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};
use wasm_bindgen_cli_support::Bindgen;

use crate::compress::compress_all;
use crate::effort::Effort;
use crate::files::{create_empty, fingerprint, read, write, write_named};
use crate::finish::finish;
use crate::html::{Tag, replace, tags};
use crate::{languages, rustflags};

/// The name of the page's program.
const PROGRAM: &str = "mini-raft-web";
const TARGET: &str = "wasm32-unknown-unknown";
/// The version of wasm-opt in `scripts/tools/package.json`. Older ones may lack the options that `index.html` names.
const WASM_OPT_VERSION_MIN: u32 = 132;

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
    build(root, folder, effort)?;
    compress_all(folder, effort)
}

/// Builds the page for a browser on this machine, where compression would only cost time. Returns its folder.
pub(crate) fn build_local(root: &Path) -> Result<PathBuf> {
    let folder = target_folder(root)?.join("serve");
    build(root, &folder, Effort::Quick)?;
    Ok(folder)
}

/// Builds the page into `folder`, and deletes everything that was in it before.
fn build(root: &Path, folder: &Path, effort: Effort) -> Result<()> {
    // A broken catalogue is reported before the long wait for the compiler.
    languages::read_all(root)?;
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
    finish(root, folder)
}

/// Asks Cargo for the folder of its output, which variables and configuration files can change.
fn target_folder(root: &Path) -> Result<PathBuf> {
    let mut cargo = cargo(root);
    cargo.args(["metadata", "--no-deps", "--format-version", "1"]).stderr(Stdio::inherit());
    let output = cargo.output().context("cargo does not start")?;
    let metadata: serde_json::Value =
        serde_json::from_slice(&output.stdout).context("cargo metadata failed")?;
    Ok(metadata["target_directory"].as_str().context("cargo metadata names no target directory")?.into())
}

fn cargo(root: &Path) -> Command {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.current_dir(root);
    cargo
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

/// Puts the program into the folder, with the JavaScript that wasm-bindgen generates for it.
fn add_wasm(tag: &Tag, folder: &Path, program: &Path, effort: Effort) -> Result<()> {
    let optimises = effort == Effort::Full && has_wasm_opt();
    let mut bindgen = Bindgen::new();
    // wasm-opt sorts the functions by their names, and then removes these.
    bindgen
        .input_path(program)
        .web(true)?
        .typescript(false)
        .remove_name_section(!optimises)
        .generate(folder)?;
    let (script, wasm) = (folder.join(format!("{PROGRAM}.js")), folder.join(format!("{PROGRAM}_bg.wasm")));
    if optimises {
        optimise(&wasm, tag)?;
    }
    let name = format!("{PROGRAM}-{}", fingerprint(&fs::read(&wasm)?));
    fs::rename(script, folder.join(format!("{name}.js")))?;
    fs::rename(wasm, folder.join(format!("{name}_bg.wasm")))?;
    Ok(())
}

/// Whether a usable wasm-opt is installed. Without it, the page works, but is larger.
fn has_wasm_opt() -> bool {
    let output = Command::new("wasm-opt").arg("--version").output();
    let is_usable = output.is_ok_and(|output| is_recent(&String::from_utf8_lossy(&output.stdout)));
    if !is_usable {
        println!(
            "no wasm-opt {WASM_OPT_VERSION_MIN} or later on the PATH: the page is larger than it could be"
        );
    }
    is_usable
}

/// Whether this output of `wasm-opt --version` names a version that can optimise the page.
fn is_recent(output: &str) -> bool {
    let version = output.split_whitespace().find_map(|word| word.parse::<u32>().ok());
    version.is_some_and(|version| version >= WASM_OPT_VERSION_MIN)
}

/// Runs wasm-opt with the same options as trunk.
fn optimise(wasm: &Path, tag: &Tag) -> Result<()> {
    let level = tag.attribute("data-wasm-opt").unwrap_or_default();
    let options = tag.attribute("data-wasm-opt-params").unwrap_or_default().split_whitespace();
    let mut command = Command::new("wasm-opt");
    command.arg(format!("-O{level}")).args(options).arg(wasm).arg("-o").arg(wasm);
    let status = command.status().context("wasm-opt does not start")?;
    if !status.success() {
        bail!("wasm-opt failed: {status}");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::{env, fs, process};

    use super::{is_recent, target_folder};

    #[test]
    fn an_old_or_broken_wasm_opt_is_not_used() {
        assert!(is_recent("wasm-opt version 132 (version_132)\n"));
        assert!(is_recent("wasm-opt version 140\n"));
        // That of Debian 12.
        assert!(!is_recent("wasm-opt version 108\n"));
        assert!(!is_recent(""));
    }

    #[test]
    fn the_target_folder_is_the_one_in_cargos_configuration() {
        let root = env::temp_dir().join(format!("mini-raft-target-{}", process::id()));
        fs::create_dir_all(root.join(".cargo")).unwrap();
        fs::write(root.join("Cargo.toml"), "[workspace]\n").unwrap();
        fs::write(root.join(".cargo/config.toml"), "build.target-dir = \"elsewhere\"\n").unwrap();
        // The variables override the file.
        let expected = env::var_os("CARGO_TARGET_DIR").or(env::var_os("CARGO_BUILD_TARGET_DIR"));
        let folder = target_folder(&root).unwrap();
        assert!(folder.ends_with(expected.unwrap_or("elsewhere".into())), "{folder:?}");
        fs::remove_dir_all(root).unwrap();
    }
}
