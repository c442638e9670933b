//! The hook that trunk runs after each build: see `Trunk.toml`.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Context, Result};

use crate::compress::compress_all;
use crate::effort::Effort;
use crate::files::{create_empty, files_in, read};
use crate::finish::{Purpose, add_offline_script, finish, is_for_trunk_serve};
use crate::pack::add_packed_program;
use crate::program::add_program;
use crate::questions::{Addresses, add_questions};
use crate::repository::repository_address;
use crate::rustflags;
use crate::style::add_style;

/// Where trunk puts the page, unless `--dist` names another folder.
const DEFAULT_OUTPUT: &str = "target/trunk";

/// Completes the page that trunk has built.
pub(crate) fn post_build(root: &Path) -> Result<()> {
    if let Some((name, flags)) = rustflags::completed(|name| env::var(name).ok()) {
        println!(
            "{name} replaces the flags in .cargo/config.toml, so the page is larger: set it to {flags:?}"
        );
    }
    let page = PathBuf::from(variable("TRUNK_STAGING_DIR")?);
    let repository = repository_address()?;
    if variable("TRUNK_PROFILE")? != "release" {
        return complete_debug_page(root, &page, repository.as_deref());
    }
    let is_served = is_for_trunk_serve(&read(&page.join("index.html"))?);
    let purpose = if is_served { Purpose::Development } else { Purpose::Publication };
    finish(root, &page, repository.as_deref(), purpose)?;
    if purpose == Purpose::Publication {
        add_packed_program(root, &page)?;
    }
    compress_all(root, &page, Effort::Full)?;
    publish(root, &page, variable("TRUNK_DIST_DIR")?.as_ref())
}

/// A debug build gets only its scripts, its style sheet and the pages of the common questions.
fn complete_debug_page(root: &Path, page: &Path, repository: Option<&str>) -> Result<()> {
    add_style(root, page)?;
    add_program(root, page, repository)?;
    add_offline_script(root, page, Purpose::Development)?;
    add_questions(root, page, Addresses { page: None, repository })
}

/// Reads an environment variable that trunk sets for its hooks.
fn variable(name: &str) -> Result<OsString> {
    env::var_os(name).with_context(|| format!("{name} is not set: only trunk runs this hook"))
}

/// Copies the page of a plain `trunk build --release` to `dist/`, where the server and the tests look for it.
fn publish(root: &Path, page: &Path, output: &Path) -> Result<()> {
    let is_default = root.join(DEFAULT_OUTPUT).canonicalize().ok() == Some(output.canonicalize()?);
    if !is_default || is_for_trunk_serve(&read(&page.join("index.html"))?) {
        return Ok(());
    }
    let dist = root.join("dist");
    create_empty(&dist)?;
    for file in files_in(page)? {
        let copy = dist.join(file.strip_prefix(page)?);
        fs::create_dir_all(copy.parent().unwrap_or(&dist))?;
        fs::copy(&file, &copy).with_context(|| format!("{} cannot be written", copy.display()))?;
    }
    println!("the page is in {}", dist.display());
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::{env, fs, process};

    use anyhow::Result;

    use super::{DEFAULT_OUTPUT, complete_debug_page, files_in, publish, read};
    use crate::root;

    /// Runs the hook on a page whose program has these files, and returns the page's HTML.
    fn completed_page(test: &str, program_files: &[&str]) -> Result<String> {
        let page = env::temp_dir().join(format!("mini-raft-hook-{test}-{}", process::id()));
        fs::create_dir(&page).unwrap();
        fs::copy(root().join("index.html"), page.join("index.html")).unwrap();
        for asset in files_in(&root().join("web/assets")).unwrap() {
            fs::copy(&asset, page.join(asset.file_name().unwrap())).unwrap();
        }
        for name in program_files {
            fs::write(page.join(name), name).unwrap();
        }
        let outcome = complete_debug_page(&root(), &page, None);
        let html = read(&page.join("index.html")).unwrap();
        fs::remove_dir_all(page).unwrap();
        outcome.map(|()| html)
    }

    #[test]
    fn the_script_may_have_the_hash_of_the_wasm_or_its_own() {
        let wasm = "mini-raft-web-1a_bg.wasm";
        for script in ["mini-raft-web-1a.js", "mini-raft-web-2b.js"] {
            let html = completed_page("names", &[wasm, script]).unwrap();
            for expected in [
                format!(r#"data-program="./{wasm}""#),
                format!(r#""role":"program","url":"./{wasm}""#),
                format!(r#"rel="modulepreload" href="./{script}""#),
                format!(r#"import("./{script}")"#),
                format!(r#""role":"bindings","url":"./{script}""#),
            ] {
                assert!(html.contains(&expected), "{expected} in {html}");
            }
        }
    }

    #[test]
    fn a_missing_or_ambiguous_script_is_reported() {
        let files = ["mini-raft-web-1a_bg.wasm", "mini-raft-web-2b.js", "mini-raft-web-3c.js"];
        for present in [&files[..1], &files[..]] {
            let error = completed_page("errors", present).unwrap_err().to_string();
            assert!(error.contains("expected one file mini-raft-web*.js"), "{error}");
        }
    }

    #[test]
    fn only_a_plain_release_build_replaces_dist() {
        let root = env::temp_dir().join(format!("mini-raft-trunk-{}", process::id()));
        let index_in_dist_after = |output: &str, html: &str| {
            let page = root.join(output).join(".stage");
            fs::create_dir_all(&page).unwrap();
            fs::write(page.join("index.html"), html).unwrap();
            publish(&root, &page, &root.join(output)).unwrap();
            fs::read_to_string(root.join("dist/index.html")).unwrap()
        };
        assert_eq!(index_in_dist_after(DEFAULT_OUTPUT, "built"), "built");
        assert_eq!(index_in_dist_after(DEFAULT_OUTPUT, "served at __TRUNK_ADDRESS__"), "built");
        assert_eq!(index_in_dist_after("site", "built with --dist"), "built");
        fs::remove_dir_all(root).unwrap();
    }
}
