//! Checks that links in the manual, and the common questions' links to it, lead to existing files and headings. Also
//! checks that the pages named in sources exist, and the make targets named in pages.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use mini_raft_tests::files::{SourceFile, files_below, read, root};
use serde_json::Value;

fn pages() -> Vec<SourceFile> {
    let pages: Vec<SourceFile> = files_below("", &["README.md", "CONTRIBUTING.md"])
        .into_iter()
        .chain(files_below("docs", &[".md"]))
        .collect();
    assert!(
        pages.len() > 5,
        "found only {} pages: does this test still look at the right place?",
        pages.len()
    );
    pages
}

/// Returns the anchor that GitHub creates for a heading.
fn anchor(heading: &str) -> String {
    let kept = heading.trim().to_lowercase().replace(' ', "-");
    kept.chars().filter(|sign| sign.is_alphanumeric() || "-_".contains(*sign)).collect()
}

/// Whether the file exists, and has this anchor. An empty one stands for the whole file.
fn exists(target: &Path, heading: &str) -> bool {
    if heading.is_empty() {
        return target.exists();
    }
    let Ok(text) = std::fs::read_to_string(target) else { return false };
    text.contains(&format!("<a id=\"{heading}\">"))
        || text.lines().any(|line| line.starts_with('#') && anchor(line.trim_start_matches('#')) == heading)
}

#[test]
fn links_lead_to_files_and_headings_that_exist() {
    let mut wrong = Vec::new();
    for page in pages() {
        let folder = root().join(&page.path).parent().expect("a page is in a folder").to_path_buf();
        for link in page.text.split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
            if link.starts_with("http") {
                continue;
            }
            let (path, heading) = link.split_once('#').unwrap_or((link, ""));
            let target = if path.is_empty() { root().join(&page.path) } else { folder.join(path) };
            if !exists(&target, heading) {
                wrong.push(format!("{}: {link} leads nowhere", page.path));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_common_questions_cite_headings_that_exist() {
    let file = read("core/course/src/faq/citations.json");
    let citations: BTreeMap<String, Vec<Value>> = serde_json::from_str(&file).expect("lists of citations");
    let mut checked = 0;
    for citation in citations.values().flatten() {
        let Some(link) = citation["path"].as_str() else { continue };
        let (path, heading) = link.split_once('#').unwrap_or((link, ""));
        assert!(exists(&root().join(path), heading), "citations.json: {link} leads nowhere");
        checked += 1;
    }
    assert!(checked > 0, "no answer cites the manual: does this test still look at the right place?");
}

#[test]
fn make_targets_that_pages_name_exist() {
    let makefile = read("Makefile");
    for page in pages() {
        for named in page.text.split("`make ").skip(1).filter_map(|rest| rest.split(['`', ' ']).next()) {
            assert!(makefile.contains(&format!("\n{named}: ")), "{}: there is no `make {named}`", page.path);
        }
    }
}

#[test]
fn pages_that_sources_name_exist() {
    let mut missing = BTreeSet::new();
    for file in files_below("", &[".rs", ".sh", ".mjs", ".tla", ".yml", ".toml", ".html", "Makefile"]) {
        for named in file.text.split("docs/").skip(1) {
            let is_part = |sign: char| sign.is_alphanumeric() || "-_/.".contains(sign);
            let path = &named[..named.find(|sign| !is_part(sign)).unwrap_or(named.len())];
            let Some((path, _)) = path.split_once(".md") else { continue };
            if !root().join(format!("docs/{path}.md")).exists() {
                missing.insert(format!("{} names docs/{path}.md", file.path));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}
