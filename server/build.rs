//! Tells the program which folder has the page that it contains: `dist/`, into which `make build` writes it.
//!
//! `cargo install --git` fetches no `dist/`, so this script then builds the page. In a clone, it takes no time.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, exit};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the package is in the workspace");
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo says where to build"));
    // Cargo writes this file into a checkout that it has fetched.
    let is_fetched = root.join(".cargo-ok").exists();
    let page = if is_fetched { build_page(root, &out) } else { root.join("dist") };
    let source = format!(
        "/// The built page; empty in a program that was built before the page was.\n\
         #[derive(RustEmbed)]\n#[folder = {page:?}]\n#[allow_missing = true]\nstruct Dist;\n"
    );
    fs::write(out.join("dist.rs"), source).expect("the folder for this build can be written to");
}

/// Builds the page with the program in `page/`. This package does not depend on it, because then every developer would
/// have to compile it.
fn build_page(root: &Path, out: &Path) -> PathBuf {
    let page = out.join("page");
    // The page gets a target folder of its own: in a shared one, Cargo would take a clone's page for this one. The
    // quick test of installing wants just that.
    let target = env::var_os("MINI_RAFT_PAGE_TARGET").map_or_else(|| out.join("target"), PathBuf::from);
    let mut cargo = Command::new(env::var_os("CARGO").expect("cargo says where it is"));
    cargo.args(["run", "--locked", "--manifest-path", "page/Cargo.toml", "--target-dir"]);
    cargo.arg(target.join("tool")).args(["--", "build"]).arg(&page);
    // A debug installation should not have to wait until the page is optimised for size.
    cargo.args((env::var_os("PROFILE").is_some_and(|profile| profile == "debug")).then_some("quick"));
    cargo.current_dir(root).env("CARGO_TARGET_DIR", &target);
    // These variables apply to the program, which may be built for another platform.
    cargo.env_remove("CARGO_ENCODED_RUSTFLAGS").env_remove("CARGO_BUILD_TARGET");
    match cargo.status() {
        Ok(status) if status.success() => page,
        // The build has printed its errors, and Cargo shows them.
        Ok(_) => exit(1),
        Err(error) => {
            eprintln!("cargo, which builds the page, does not start: {error}");
            exit(1)
        }
    }
}
