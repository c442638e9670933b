//! Checks that every fault of `tests/data/faults.txt` has its effect and its tests, and that `docs/http-api.md` has the
//! code of every error.

use mini_raft_tests::files::{files_below, read};

#[test]
fn every_fault_has_an_effect_and_tests() {
    let sources: Vec<String> = ["core", "server", "tests/tests"]
        .iter()
        .flat_map(|folder| files_below(folder, &[".rs"]))
        .map(|file| file.text)
        .collect();
    let faults = read("tests/data/faults.txt");
    let mut wrong = Vec::new();
    // The first paragraph describes the file.
    for (number, fault) in (1..).zip(faults.split("\n\n").skip(1)) {
        assert!(fault.starts_with(&format!("{number} ")), "this fault should have number {number}: {fault}");
        let (effect, tests): (Vec<&str>, Vec<&str>) =
            fault.lines().skip(1).map(str::trim).partition(|line| line.starts_with('>'));
        if effect.is_empty() {
            wrong.push(format!("fault {number} does not say what happens"));
        }
        if tests.is_empty() {
            wrong.push(format!("fault {number} has no test"));
        }
        for test in tests {
            if !sources.iter().any(|source| is_test_in(source, test)) {
                wrong.push(format!("fault {number}: there is no test {test}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Whether the source has a test with this name.
fn is_test_in(source: &str, name: &str) -> bool {
    source.match_indices(&format!("fn {name}(")).any(|(at, _)| {
        let above = &source[..at];
        let item = above.rfind("\n\n").map_or(above, |start| &above[start..]);
        item.contains("#[test]") || item.contains("#[tokio::test")
    })
}

#[test]
fn every_code_of_an_error_is_documented() {
    let docs = read("docs/http-api.md");
    let mut codes = Vec::new();
    for file in files_below("server/node/src/api", &[".rs"]) {
        // As in `Problem::new(StatusCode::GONE, "compacted", …)`.
        let after_statuses = file.text.split("StatusCode::").skip(1).filter_map(|rest| rest.split_once(','));
        codes.extend(after_statuses.filter_map(|(_, rest)| leading_text(rest)));
    }
    let rejected = read("server/node/src/wire/open.rs");
    let (_, of_frames) = rejected.split_once("fn code(").expect("the codes of frames");
    let (of_frames, _) = of_frames.split_once("\n    }\n").expect("the end of a function");
    codes.extend(of_frames.split("=>").skip(1).filter_map(leading_text));
    codes.retain(|code| code.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_'));
    assert!(codes.len() > 30, "found only {codes:?}: does this test still look at the right place?");
    codes.retain(|code| !docs.contains(&format!("`{code}`")));
    assert!(codes.is_empty(), "docs/http-api.md does not have {codes:?}");
}

/// Returns the string literal at the beginning of this source, after white space.
fn leading_text(source: &str) -> Option<String> {
    source.trim_start().strip_prefix('"')?.split_once('"').map(|(text, _)| text.to_owned())
}

/// A node may use the wall clock, which can be set, only for times that it shows to people.
#[test]
fn no_node_asks_the_wall_clock() {
    let mut asked = Vec::new();
    for folder in ["node", "store", "storage", "wire", "api", "settings"] {
        let files = files_below(&format!("server/node/src/{folder}"), &[".rs"]);
        assert!(!files.is_empty(), "server/node/src/{folder} is gone: where is it now?");
        asked.extend(files.into_iter().filter(|file| file.text.contains("SystemTime")).map(|file| file.path));
    }
    assert!(asked.is_empty(), "these ask the wall clock: {asked:?}");
}
