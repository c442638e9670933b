//! Checks the structure of the page's folders: imports point one way, and a panel has one name everywhere.

use std::collections::BTreeSet;

use mini_raft_tests::files::{files_below, read};

const PRESENTER: &str = "web/presenter/src";

/// Returns the name of the file or folder in `parent` to which a path belongs.
fn child<'a>(parent: &str, path: &'a str) -> &'a str {
    path[parent.len() + 1..].split(['/', '.']).next().expect("a path has a first part")
}

fn children(parent: &str) -> BTreeSet<String> {
    files_below(parent, &[".rs", ".css"]).iter().map(|file| child(parent, &file.path).to_owned()).collect()
}

/// Returns the first part of each path after `crate::`, also within braces.
fn imports(code: &str) -> impl Iterator<Item = &str> {
    let paths = code.split("crate::").skip(1).flat_map(|rest| match rest.strip_prefix('{') {
        Some(list) => Vec::from_iter(list.split(';').take(1).flat_map(|list| list.split(','))),
        None => vec![rest],
    });
    paths.filter_map(|path| path.trim().split(|sign: char| !sign.is_alphanumeric() && sign != '_').next())
}

#[test]
fn a_folder_of_the_presenter_imports_only_from_those_listed_before_it() {
    let listing = read(&format!("{PRESENTER}/lib.rs"));
    let lines = listing.lines().filter_map(|line| line.strip_prefix("//! - ")?.split_once(": "));
    let order = Vec::from_iter(lines.map(|(name, _)| name.trim_matches(['[', '`', ']'])));
    let rank = |folder: &str| order.iter().position(|listed| *listed == folder);
    let mut wrong = Vec::new();
    for file in files_below(PRESENTER, &[".rs"]) {
        let folder = child(PRESENTER, &file.path);
        if folder == "lib" || file.path.contains("tests") || folder == "test_support" {
            continue;
        }
        let own = rank(folder).unwrap_or_else(|| panic!("lib.rs does not list {folder}"));
        let lines = file.text.lines().take_while(|line| *line != "mod tests {");
        let code = Vec::from_iter(lines.filter(|line| !line.trim().starts_with("//"))).concat();
        // Enough steps of `super::` lead to the crate too.
        let depth = file.path.trim_end_matches("/mod.rs")[PRESENTER.len()..].matches('/').count();
        let code = code.replace(&"super::".repeat(depth), "crate::");
        let above = imports(&code).filter(|other| rank(other) > Some(own));
        wrong.extend(above.map(|other| format!("{} imports {other}", file.path)));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn view_models_and_style_sheets_have_the_name_of_their_component() {
    let components = children("web/src/panels");
    let unnamed = |folder: &str| Vec::from_iter(children(folder).difference(&components).cloned());
    assert_eq!(unnamed(&format!("{PRESENTER}/panels")), [""; 0]);
    let shared = "base changes embed entry glossary kit layout projector start tokens";
    assert_eq!(unnamed("style").join(" "), shared);
}
