//! `mini-raft audit FILE`.

use std::fs;

use super::{refusal, report};
use crate::fixture::{Scratch, run, run_with_input, stderr, stdout};

/// The server `b` votes for two candidates of one term, the second time in line 7.
pub(super) const TWO_VOTES: &str = include_str!("../../../audit/tests/two-votes.jsonl");

#[test]
fn a_broken_rule_exits_1_with_its_line_its_proof_and_its_lesson() {
    let found = report(&run_with_input(&["audit", "-", "--format", "json"], TWO_VOTES), 1);
    let finding = &found["findings"][0];
    assert_eq!((&finding["rule"], &finding["line"]), (&"one-vote-per-term".into(), &7.into()), "{found}");
    assert!(found["hints"].is_array());

    let output = run_with_input(&["audit", "-"], TWO_VOTES);
    let text = stdout(&output);
    assert_eq!((output.status.code(), stderr(&output).as_str()), (Some(1), ""));
    let lesson = format!("#lesson={}", finding["lesson"]);
    let sentences = ["statement", "section", "cause"].map(|field| finding[field].as_str().expect("a text"));
    for part in sentences.into_iter().chain(["(line 4)", "(line 7)", &lesson, "#break=one-vote-per-term"]) {
        assert!(text.contains(part), "{part} is not in:\n{text}");
    }
}

#[test]
fn a_log_that_is_cut_before_the_bug_exits_0_and_says_what_was_not_checked() {
    let output = run_with_input(&["audit", "-"], &TWO_VOTES[..TWO_VOTES.len() - 20]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let text = stdout(&output);
    assert!(text.contains("no broken rule") && text.contains("Not checked"), "{text}");
}

#[test]
fn a_file_from_windows_is_judged_alike() {
    let file = Scratch::new("audit-windows.jsonl");
    let text = format!("\u{feff}{}", TWO_VOTES.replace('\n', "\r\n"));
    for bytes in [text.clone().into_bytes(), text.encode_utf16().flat_map(u16::to_le_bytes).collect()] {
        fs::write(file.path(), bytes).expect("it is written");
        assert_eq!(report(&run(&["audit", file.path(), "--format", "json"]), 1)["findings"][0]["line"], 7);
    }
}

#[test]
fn unknown_fields_need_a_mapping_file() {
    let log = TWO_VOTES.replace("last_log_term", "LatestEpoch");
    let proposed = r#"{"request_vote": {"last_log_term": "LatestEpoch"}}"#;
    let refused = refusal(&run_with_input(&["audit", "-"], &log));
    assert!(refused.contains(proposed) && refused.contains("--mapping"), "{refused}");

    let mapping = Scratch::new("audit-mapping.json");
    fs::write(mapping.path(), proposed).expect("it is written");
    report(&run_with_input(&["audit", "-", "--mapping", mapping.path(), "--format", "json"], &log), 1);
    fs::write(mapping.path(), "{").expect("it is written");
    assert!(refusal(&run(&["audit", "-", "--mapping", mapping.path()])).contains("mapping file"));
}

#[test]
fn a_file_above_the_limit_is_refused_unread() {
    let file = Scratch::new("audit-huge.jsonl");
    // The file has a hole, so it takes no room. Its zeros would be refused for another reason.
    fs::File::create(file.path()).and_then(|it| it.set_len((1 << 30) + 1)).expect("it is created");
    assert!(refusal(&run(&["audit", file.path()])).contains("the limit is 1 GiB"));
    assert!(stdout(&run(&["audit", "--help"])).contains("at most 1 GiB"));
}

#[test]
fn names_in_a_log_cannot_steer_the_terminal() {
    let log = TWO_VOTES.replace("\"b\"", r#""b\u001b[2J\u202e""#);
    for format in ["text", "json"] {
        let output = run_with_input(&["audit", "-", "--format", format], &log);
        assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
        assert!(!stdout(&output).contains(['\u{1b}', '\u{202e}']), "{:?}", stdout(&output));
    }
    refusal(&run_with_input(&["audit", "-"], "\u{1b}[2J\n"));
}

#[test]
fn a_wrong_command_line_or_file_exits_2() {
    let cases: &[&[&str]] = &[
        &[],
        &["-"],
        &["."],
        &["no/such/file"],
        &["Cargo.toml"],
        &["--run"],
        &["--run", "--", "no-such-program"],
        &["--run", "--nodes", "4", "--", "true"],
        &["--run", "--go-test", "--", "true"],
        &["--go-test", "--nodes", "3"],
        &["--go-test"],
    ];
    for case in cases {
        let output = run(&[&["audit"], *case].concat());
        assert!(!refusal(&output).is_empty() && stdout(&output).is_empty(), "{case:?}");
    }
}

#[test]
fn words_without_their_dashes_get_a_tip() {
    for (line, has_tip) in [
        ("audit --run python3 raft.py", true),
        ("audit --run ./raft", true),
        ("audit --go-test -run 3A", true),
        ("audit --go-test --nodes 3", false),
        ("audit one two", false),
    ] {
        let refused = refusal(&run(&line.split(' ').collect::<Vec<_>>()));
        assert_eq!(refused.contains("go after '--'"), has_tip, "{line}: {refused}");
    }
}
