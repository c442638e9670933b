//! Programs written for a released `mini-raft-core` compile with this one: no public item was removed, renamed or given
//! another type. New items, variants of enums and fields of structs are allowed.
//!
//! `released-items.txt` lists the items of all releases, one a line. After a release, run this test at its commit, and
//! add the list that it has written:
//!
//! ```sh
//! list=tests/interface/released-items.txt
//! LC_ALL=C sort -u -o $list $list target/released-api/public-items.txt
//! ```
#![cfg(test)]

mod items;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// Released types that have a new name: the former name, and today's.
const RENAMED: &[(&str, &str)] = &[
    ("Command", "KvCommand"),
    ("Machine", "KvMachine"),
    ("Payload", "NetworkPayload"),
    ("Status", "PropertyStatus"),
];

#[test]
fn the_released_interface_of_core_is_still_there() {
    let folder = target().join("released-api");
    let now = items::of_core(&root(), &folder);
    let lines: String = now.iter().map(|item| format!("{item}\n")).collect();
    fs::write(folder.join("public-items.txt"), lines).expect("the target can be written");

    let kept: BTreeSet<String> = now.iter().map(|item| with_former_names(item)).collect();
    let missing: Vec<&str> = include_str!("../released-items.txt")
        .lines()
        .filter(|item| !now.contains(*item) && !(kept.contains(*item) && is_reachable(item, &now)))
        .collect();
    assert!(
        missing.is_empty(),
        "these released items were removed, renamed or changed, so programs that use them no longer compile:\n  {}\n\
         Bring them back; for a renamed type, a deprecated alias and a line in RENAMED are enough.",
        missing.join("\n  ")
    );
}

/// Returns an item as a release before the renaming lists it. rustdoc lists no fields or methods under an alias.
fn with_former_names(item: &str) -> String {
    RENAMED.iter().fold(item.to_string(), |item, (former, new)| item.replace(new, former))
}

/// Whether the released path of a renamed type is an alias now. A re-export is listed as the type itself, so it needs
/// no such check. True for fields, methods and all other items, which are reached through their type.
fn is_reachable(item: &str, now: &BTreeSet<String>) -> bool {
    let Some(path) = item.strip_prefix("pub struct ").or_else(|| item.strip_prefix("pub enum ")) else {
        return true;
    };
    now.iter().any(|alias| with_former_names(alias) == format!("pub type {path} = {path}"))
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Where cargo builds the workspace.
fn target() -> PathBuf {
    std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root().join("target"), |target| root().join(target))
}
