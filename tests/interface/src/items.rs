//! Lists the public items of `mini-raft-core`. rustdoc lists a re-export of another crate's module as one line, so this
//! module lists the items of those crates, and gives them the paths under which `mini-raft-core` re-exports them.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

const CORE: &str = "mini_raft_core";

/// The crates whose items it re-exports.
const PARTS: [&str; 3] = ["mini_raft_protocol", "mini_raft_sim", "mini_raft_course"];

/// Returns the items, one a line. `target` is a folder of their own: in the common one, `RUSTC_BOOTSTRAP` would make
/// Cargo compile the dependencies again.
pub(crate) fn of_core(root: &Path, target: &Path) -> BTreeSet<String> {
    document(root, target);
    let json = |name: &str| target.join(format!("doc/{name}.json"));
    let items: Vec<String> = PARTS.iter().chain([&CORE]).flat_map(|name| items_in(&json(name))).collect();
    let types: BTreeSet<&str> = items.iter().filter_map(|item| declared_type(item)).collect();
    let exports = re_exports(&json(CORE));
    let in_core = |path: &str| exported_path(&public_path(path, &types), &exports);
    let items = items.iter().filter(|item| !item.starts_with(&format!("pub use {CORE}::")));
    let items = items.map(|item| map_paths(item, in_core));
    // What still names another crate is out of reach for a program that depends on the core alone.
    items.filter(|item| !PARTS.iter().any(|part| item.contains(part))).collect()
}

fn document(root: &Path, target: &Path) {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let built = Command::new(cargo)
        .args(["doc", "--quiet", "--no-deps", "--lib", "--locked", "--target-dir"])
        .arg(target)
        .args(PARTS.iter().chain([&CORE]).map(|name| format!("--package={}", name.replace('_', "-"))))
        .env("RUSTDOCFLAGS", "-Zunstable-options --output-format=json --cap-lints=allow")
        // JSON is unstable in this Rust, whose version rust-toolchain.toml pins.
        .env("RUSTC_BOOTSTRAP", "1")
        .current_dir(root)
        .output()
        .expect("cargo runs");
    assert!(built.status.success(), "{}", String::from_utf8_lossy(&built.stderr));
}

fn items_in(json: &Path) -> Vec<String> {
    let interface = public_api::Builder::from_rustdoc_json(json)
        .omit_blanket_impls(true)
        .omit_auto_trait_impls(true)
        .build()
        .expect("public-api reads the JSON of this Rust: their versions fit together");
    interface.items().map(ToString::to_string).collect()
}

/// Returns each `pub use` of a crate's root as its source and its new path.
fn re_exports(json: &Path) -> Vec<(String, String)> {
    let docs: Value = serde_json::from_slice(&fs::read(json).expect("rustdoc wrote it")).expect("JSON");
    let item = |id: &Value| &docs["index"][id.to_string()]["inner"];
    let in_root = item(&docs["root"])["module"]["items"].as_array().expect("the items of the root");
    let uses = in_root.iter().map(|id| &item(id)["use"]);
    uses.filter_map(|it| {
        Some((it["source"].as_str()?.to_owned(), format!("{CORE}::{}", it["name"].as_str()?)))
    })
    .collect()
}

fn declared_type(item: &str) -> Option<&str> {
    let rest = ["pub struct ", "pub enum ", "pub trait ", "pub type "]
        .iter()
        .find_map(|kind| item.strip_prefix(kind))?;
    Some(rest.split(|char| !is_in_path(char)).next()?.trim_end_matches(':'))
}

/// rustdoc names a type of another crate by the module that defines it, even if that is private. This returns the path
/// of the nearest module above it that exports the type.
fn public_path(path: &str, types: &BTreeSet<&str>) -> String {
    let Some((module, name)) = path.rsplit_once("::") else { return path.to_owned() };
    if module.contains(char::is_uppercase) {
        return path.to_owned();
    }
    let modules = std::iter::successors(Some(module), |module| Some(module.rsplit_once("::")?.0));
    let mut paths = modules.map(|module| format!("{module}::{name}"));
    paths.find(|path| types.contains(path.as_str())).unwrap_or_else(|| path.to_owned())
}

/// Returns the path under the re-export with the longest source that contains it.
fn exported_path(path: &str, exports: &[(String, String)]) -> String {
    let below =
        exports.iter().filter_map(|(source, export)| Some((export, path.strip_prefix(source.as_str())?)));
    let nearest =
        below.filter(|(_, rest)| rest.is_empty() || rest.starts_with(':')).min_by_key(|(_, rest)| rest.len());
    nearest.map_or_else(|| path.to_owned(), |(export, rest)| format!("{export}{rest}"))
}

fn map_paths(item: &str, map: impl Fn(&str) -> String) -> String {
    let mapped = item.split_inclusive(|char| !is_in_path(char)).map(|word| {
        let path = word.trim_end_matches(|char| !is_in_path(char) || char == ':');
        map(path) + &word[path.len()..]
    });
    mapped.collect()
}

fn is_in_path(char: char) -> bool {
    char.is_alphanumeric() || char == '_' || char == ':'
}
