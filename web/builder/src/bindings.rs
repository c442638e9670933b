//! Prepares the compiled program for a browser: wasm-bindgen generates its JavaScript, and wasm-opt shrinks it.
//!
//! Both take long, so their output stays in Cargo's target folder until the program or the options change.

use std::fs::{self, File};
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail};
use wasm_bindgen_cli_support::Bindgen;

use crate::effort::Effort;
use crate::files::{create_empty, fingerprint, read, write};
use crate::html::Tag;
use crate::program::PROGRAM;

/// The version of wasm-opt in `scripts/tools/package.json`. Older ones may lack the options that `index.html` names.
const WASM_OPT_VERSION_MIN: u32 = 134;

/// Puts the program into the folder, with its JavaScript. `tag` is the program's element in `index.html`.
pub(crate) fn add_wasm(tag: &Tag, folder: &Path, program: &Path, effort: Effort) -> Result<()> {
    let wasm_opt = match effort {
        Effort::Quick => None,
        Effort::Full => usable_wasm_opt_version(),
    };
    // Builds into different folders share the cache, so they take turns.
    let lock = File::create(program.with_file_name("bindings.lock"))?;
    lock.lock()?;
    let cache = program.with_file_name("bindings");
    let script = cache.join(format!("{PROGRAM}.js"));
    let wasm = cache.join(format!("{PROGRAM}_bg.wasm"));

    // The options of wasm-opt are in the tag. wasm-bindgen's options are in this file, and its version in Cargo.lock.
    let program_hash = fingerprint(&fs::read(program)?);
    let source_hash = fingerprint(include_bytes!("bindings.rs"));
    let versions_hash = fingerprint(include_bytes!("../Cargo.lock"));
    let inputs = format!("{program_hash} {source_hash} {versions_hash} {wasm_opt:?} {}", tag.text);
    fill_unless_current(&cache, &inputs, || {
        let mut bindgen = Bindgen::new();
        bindgen.input_path(program).web(true)?.typescript(false);
        // wasm-opt sorts the functions by their names, and then removes the names itself.
        bindgen.remove_name_section(wasm_opt.is_none());
        bindgen.generate(&cache)?;
        if wasm_opt.is_some() {
            optimise(&wasm, tag)?;
        }
        Ok(())
    })?;

    let name = format!("{PROGRAM}-{}", fingerprint(&fs::read(&wasm)?));
    fs::copy(script, folder.join(format!("{name}.js")))?;
    fs::copy(wasm, folder.join(format!("{name}_bg.wasm")))?;
    Ok(())
}

/// Empties the folder `cache` and calls `fill`, unless the folder was last filled from the same `inputs`.
fn fill_unless_current(cache: &Path, inputs: &str, fill: impl FnOnce() -> Result<()>) -> Result<()> {
    let stamp = cache.join("inputs.txt");
    if read(&stamp).is_ok_and(|earlier| earlier == inputs) {
        return Ok(());
    }
    create_empty(cache)?;
    fill()?;
    // The stamp comes last, so that the output of an interrupted build is never used.
    write(&stamp, inputs)
}

/// Returns what wasm-opt prints as its version, if a recent one is installed. Without it, the page works, but is larger.
fn usable_wasm_opt_version() -> Option<String> {
    if let Ok(output) = Command::new("wasm-opt").arg("--version").output() {
        let version = String::from_utf8_lossy(&output.stdout);
        if is_recent(&version) {
            return Some(version.into_owned());
        }
    }
    println!("no wasm-opt {WASM_OPT_VERSION_MIN} or later on the PATH: the page is larger than it could be");
    None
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

    use super::{fill_unless_current, is_recent, read, write};

    #[test]
    fn an_old_or_broken_wasm_opt_is_not_used() {
        assert!(is_recent("wasm-opt version 134 (version_134)\n"));
        assert!(is_recent("wasm-opt version 140\n"));
        // The version in Debian 12.
        assert!(!is_recent("wasm-opt version 108\n"));
        assert!(!is_recent(""));
    }

    #[test]
    fn output_is_used_again_only_if_it_is_complete_and_has_the_same_inputs() {
        let cache = env::temp_dir().join(format!("mini-raft-bindings-{}", process::id()));
        let output = cache.join("output");
        let build = |inputs, text| {
            fill_unless_current(&cache, inputs, || write(&output, text)).unwrap();
            read(&output).unwrap()
        };
        assert_eq!(build("a", "first"), "first");
        assert_eq!(build("a", "second"), "first");
        assert_eq!(build("b", "third"), "third");

        for inputs in ["b", "c"] {
            let failed = fill_unless_current(&cache, "c", || {
                write(&output, "half")?;
                anyhow::bail!("interrupted")
            });
            assert!(failed.is_err());
            assert_eq!(build(inputs, "whole"), "whole");
        }
        fs::remove_dir_all(cache).unwrap();
    }
}
