//! Rules for all files of the repository, whatever their subject.

use mini_raft_tests::files::{files_below, read};

const TEXTS: &[&str] = &[
    ".rs", ".toml", ".md", ".mjs", ".js", ".css", ".html", ".svg", ".sh", ".json", ".yml", ".txt", ".tla",
    ".cfg", "Makefile",
];
const CODE: &[&str] = &[".rs", ".mjs", ".js", ".css", ".sh"];

/// Maximum number of lines in a file. A longer file has two subjects, or can be written more concisely.
const LINES_MAX: usize = 500;

#[test]
fn code_files_are_short() {
    assert_each_file(CODE, |text| {
        let lines = text.lines().count();
        (lines > LINES_MAX)
            .then(|| (1, format!("has {lines} lines, more than {LINES_MAX}")))
            .into_iter()
            .collect()
    });
}

#[test]
fn lines_end_cleanly() {
    assert_each_file(TEXTS, |text| {
        let mut wrong = lines_where(text, "ends with a blank", |line| line.ends_with([' ', '\t', '\r']));
        if !text.is_empty() && (!text.ends_with('\n') || text.ends_with("\n\n")) {
            wrong.push((text.lines().count(), "should end with exactly one line break".to_string()));
        }
        wrong
    });
}

#[test]
fn nothing_is_left_to_do_and_nothing_names_the_machine_it_was_written_on() {
    // These words are assembled here, so that the test does not find them in this file.
    let unfinished = [concat!("TO", "DO"), concat!("FIX", "ME"), concat!("XX", "X")];
    let places = [concat!("/ro", "ot/"), concat!("/wo", "rk/"), concat!("/ho", "me/")];
    assert_each_file(TEXTS, |text| {
        let mut wrong =
            lines_where(text, "is unfinished", |line| unfinished.iter().any(|word| has_word(line, word)));
        wrong.extend(lines_where(text, "names a folder of one machine", |line| {
            places.iter().any(|place| {
                line.find(place)
                    .is_some_and(|at| !line[..at].ends_with(|before: char| before.is_alphanumeric()))
            })
        }));
        wrong
    });
}

#[test]
fn lock_files_name_no_registry() {
    let mut wrong = Vec::new();
    for file in files_below("", &["package-lock.json"]) {
        wrong.extend(
            lines_where(&file.text, "names a registry", |line| line.contains("\"resolved\""))
                .into_iter()
                .map(|(number, what)| format!("{}:{number}: {what}", file.path)),
        );
    }
    assert!(wrong.is_empty(), "install with the .npmrc beside the lock file:\n  {}", wrong.join("\n  "));
}

fn assert_each_file(endings: &[&str], check: impl Fn(&str) -> Vec<(usize, String)>) {
    let files = files_below("", endings);
    assert!(
        files.len() > 20,
        "found only {} files: does this test still look at the right place?",
        files.len()
    );
    let wrong: Vec<String> = files
        .iter()
        .flat_map(|file| {
            check(&file.text).into_iter().map(|(number, what)| format!("{}:{number}: {what}", file.path))
        })
        .collect();
    assert!(wrong.is_empty(), "against the rules of the repository:\n  {}", wrong.join("\n  "));
}

fn lines_where(text: &str, what: &str, is_wrong: impl Fn(&str) -> bool) -> Vec<(usize, String)> {
    let lines = text.split('\n').enumerate();
    lines.filter(|(_, line)| is_wrong(line)).map(|(at, _)| (at + 1, what.to_string())).collect()
}

fn has_word(line: &str, word: &str) -> bool {
    line.split(|sign: char| !sign.is_alphanumeric() && sign != '_').any(|piece| piece == word)
}

/// The tests have no Docker, systemd or Kubernetes, so they can only keep these settings from getting lost.
#[test]
fn deployed_nodes_restart_within_limits_and_images_hold_no_data() {
    let image = concat!("image: mini-raft:", env!("CARGO_PKG_VERSION"));
    for (path, settings) in [
        ("docker-compose.yml", &["restart: unless-stopped"][..]),
        ("docs/deploy/mini-raft.service", &["StartLimitIntervalSec=", "StartLimitBurst="]),
        ("docs/deploy/statefulset.yaml", &[image, "imagePullPolicy: IfNotPresent", "kind: NetworkPolicy"]),
        (".dockerignore", &[".mini-raft", "client-token", "peer-secret"]),
    ] {
        let text = read(path);
        for setting in settings {
            assert!(
                text.lines().any(|line| line.trim_start().starts_with(setting)),
                "{path} lacks {setting}"
            );
        }
    }
}
