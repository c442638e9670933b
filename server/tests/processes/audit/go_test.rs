//! `mini-raft audit --go-test`, on copies of the stand-in `labs`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::{events, has, refusal, report, stand_in};
use crate::fixture::{Launch, mini_raft, run, stderr, stdout};

/// A student's folder.
struct Student(TempDir);

impl Student {
    /// Copies the stand-in, with these replacements in the path and the text of each file.
    fn with_daemon(edits: &[(&str, &str)]) -> Student {
        let edit = |text: &str| edits.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new));
        let student = Student(TempDir::new().expect("a folder"));
        for (path, text) in files_below(Path::new(&stand_in("labs"))) {
            let path = student.path(&edit(&format!("labs/src/{}", path.display())));
            fs::create_dir_all(path.parent().expect("a folder")).expect("it is created");
            fs::write(path, edit(&text)).expect("it is written");
        }
        student
    }

    /// The same for the years before 2026, whose servers are not processes.
    fn with(edits: &[(&str, &str)]) -> Student {
        Student::with_daemon(&[edits, &[("daemon_test.go", "unused"), ("raft1d.go", "unused")]].concat())
    }

    fn of_2024() -> Student {
        Student::with(&[])
    }

    fn of_2025() -> Student {
        Student::with(&[("raft/", "raft1/"), ("config.go", "test.go"), ("config", "Test")])
    }

    fn of_2026() -> Student {
        Student::with_daemon(&[
            ("raft/", "raft1/"),
            ("checkLogs", "CheckLogs"),
            (".dispatch(", ".dispatch(nil, "),
            (" dispatch(", " dispatch(name interface{}, "),
        ])
    }

    fn path(&self, below: &str) -> PathBuf {
        self.0.path().join(below)
    }

    fn audit(&self, folder: &str, arguments: &str) -> Command {
        let mut command = mini_raft(&["audit", "--go-test", "--output"]);
        command.arg(self.path("out")).args(arguments.split_whitespace());
        command.current_dir(self.path(folder)).env("RUNS", self.path("runs"));
        command
    }
}

fn files_below(folder: &Path) -> BTreeMap<PathBuf, String> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(folder).expect("a folder").map(|it| it.expect("an entry")) {
        let name = PathBuf::from(entry.file_name());
        if entry.path().is_dir() {
            files.extend(files_below(&entry.path()).into_iter().map(|(path, text)| (name.join(path), text)));
        } else {
            files.insert(name, fs::read_to_string(entry.path()).expect("a text"));
        }
    }
    files
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a text")
}

/// Each test of a report, with whether it has passed.
fn results(report: &Value) -> Vec<(&str, bool)> {
    let tests = report["tests"].as_array().expect("a list");
    tests.iter().map(|it| (text(&it["test"]), it["passed"] == true)).collect()
}

/// How many events of this kind the log of a test has.
fn count(test: &Value, kind: &str) -> usize {
    events(text(&test["logs"][0])).iter().filter(|event| event["ev"] == kind).count()
}

#[test]
fn each_test_is_judged_by_itself_and_no_file_changes() {
    if !has("go", "version") {
        return;
    }
    let student = Student::of_2024();
    let before = files_below(&student.path("labs"));
    let found =
        report(&student.audit("labs/src/raft", "--format json").env("FORGET_VOTES_FROM", "1").run(), 1);
    assert_eq!(files_below(&student.path("labs")), before);

    assert_eq!(results(&found), [("TestRestart", true), ("TestAgreement", true), ("TestFatal", true)]);
    let [finding] = &found["findings"].as_array().expect("a list")[..] else { panic!("{found}") };
    assert_eq!((text(&finding["test"]), text(&finding["rule"])), ("TestRestart", "vote-is-durable"));
    let again = report(&run(&["audit", text(&finding["log"]), "--format", "json"]), 1);
    assert_eq!(again["findings"][0]["line"], finding["line"]);

    let agreement = &found["tests"][1];
    let log = events(text(&agreement["logs"][0]));
    assert_eq!(["apply", "crash", "restart", "drop"].map(|kind| count(agreement, kind)), [4, 2, 1, 2]);
    assert_eq!(log.iter().filter(|event| event["ghost"] == true).count(), 2);
    let entries = json!([{ "Term": 1, "Command": 17 }, { "Term": 1, "Command": "x" }]);
    assert!(log.iter().any(|event| event["body"]["Term"] == 1 && event["body"]["Entries"] == entries));
}

#[test]
fn a_test_is_repeated_until_it_breaks_a_rule() {
    if !has("go", "version") {
        return;
    }
    let student = Student::of_2025();
    let ended = student.audit("labs", "--repeat -- -run Restart").env("FORGET_VOTES_FROM", "3").run();
    let said = stdout(&ended);
    assert_eq!(ended.status.code(), Some(1), "{ended:?}");
    assert!(said.contains("Broken: vote-is-durable") && !said.contains("TestAgreement"), "{said}");
    let kept = files_below(&student.path("out"));
    let names: Vec<_> = kept.keys().filter_map(|path| path.file_name()).collect();
    assert_eq!(names, ["TestRestart-3.jsonl", "TestRestart-3.txt"]);

    let clean = report(&student.audit("labs/src", "--repeat 2 --format json -- ./raft1").run(), 0);
    assert_eq!((&clean["tests"][0]["runs"], &clean["findings"]), (&json!(2), &json!([])));
}

#[test]
fn what_go_cannot_finish_is_reported() {
    if !has("go", "version") {
        return;
    }
    let student = Student::of_2024();
    let ended = student.audit("labs", "").env("FATAL", "1").run();
    let said = stdout(&ended);
    assert_eq!(ended.status.code(), Some(1), "{ended:?}");
    assert!(said.contains("TestFatal failed") && said.contains("apply error \\u{1b}[2J"), "{said}");
    assert!(said.contains("What the messages show"), "{said}");

    assert!(refusal(&student.audit("labs", "-- -run Nothing").run()).contains("no test has started"));
    fs::write(student.path("labs/src/raft/new.go"), "package raft\nvar x = unheardOf\n")
        .expect("it is written");
    let refused = refusal(&student.audit("labs", "").run());
    assert!(refused.contains("unheardOf") && !refused.contains("layout"), "{refused}");
}

#[test]
fn servers_that_are_processes_are_built_and_recorded() {
    if !has("go", "version") {
        return;
    }
    let student = Student::of_2026();
    fs::write(student.path("labs/src/main/raft1d"), "an old build").expect("it is written");
    let before = files_below(&student.path("labs"));
    let found = report(&student.audit("labs", "--format json -- -run Process|Agreement").run(), 1);
    assert_eq!(files_below(&student.path("labs")), before);
    assert_eq!(results(&found), [("TestProcess", true), ("TestAgreement", true)]);
    assert_eq!(count(&found["tests"][1], "apply"), 4);
    assert_eq!(found["findings"][0]["node"], "n1", "{found}");

    let log = events(text(&found["findings"][0]["log"]));
    let answer = log.iter().find(|event| event["reply_to"] == 1).expect("an answer");
    let zeros = json!({
        "Signed": 0, "Unsigned": 0, "Float": 0, "Bytes": "", "Array": [false, false], "Map": {},
        "Header": null, "Any": [],
    });
    let note = json!({
        "Signed": -300, "Unsigned": 1_u64 << 63, "Float": 0.5, "Bytes": "aGk=", "Array": [false, true],
        "Map": { "7": "x" }, "Header": { "Term": 9 }, "Any": [{ "Content": {} }, "\"", { "Content": null }, zeros],
    });
    assert_eq!(answer["body"], json!({ "Term": 1, "VoteGranted": true, "Note": note }));
}

#[test]
fn older_and_edited_labs_are_recorded_and_a_missing_hook_is_named() {
    if !has("go", "version") {
        return;
    }
    let (no_module, no_check) = (("go.mod", "unused"), ("checkLogs", "note"));
    let of_2017 =
        [no_module, no_check, ("stand.in/", ""), ("processReq", "ProcessReq"), ("CommandIndex", "Index")];
    let of_2020 = [no_module, no_check, ("stand.in/", "../")];
    let edited = [
        ("call reqMsg", "\ncall *reqMsg, // 请求 {\n"),
        ("(reqMsg{", "(&reqMsg{"),
        ("reqMsg", "Envelope"),
        ("svcMeth", "method"),
        ("processReq", "carry"),
        ("labrpc", "wire"),
        ("\n", "\r\n"),
        no_check,
        ("[entry.CommandIndex]", "[0]"),
    ];
    for (edits, applies) in [(&of_2017[..], 4), (&of_2020, 4), (&[no_module], 4), (&edited, 0)] {
        let student = Student::with(edits);
        let found = report(&student.audit("labs", "--format json -- -run Agreement").run(), 0);
        let counts = ["apply", "crash", "restart", "drop"].map(|kind| count(&found["tests"][0], kind));
        assert_eq!(counts, [applies, 2, 1, 2], "{edits:?}");
        assert_eq!(found["unchecked"].to_string().contains("What servers apply"), applies == 0, "{found}");
    }
}

#[test]
fn no_flag_loses_a_hook_and_no_output_a_result() {
    if !has("go", "version") {
        return;
    }
    let student = Student::of_2024();
    let words =
        "--format json -- -tags unruly -coverpkg ../labrpc,. -run Agree|Unfinished|Flags|Parallel -args word";
    let found = report(&student.audit("labs", words).run(), 1);
    let expected = [
        ("TestAgreement", true),
        ("TestUnfinishedLine", false),
        ("TestFlags", true),
        ("TestParallelFails", false),
        ("TestParallelPasses", true),
    ];
    assert_eq!(BTreeMap::from_iter(results(&found)), BTreeMap::from(expected));
    assert_eq!(count(&found["tests"][0], "apply"), 4);
    let parallel = results(&found).iter().position(|(test, _)| *test == "TestParallelPasses");
    assert_eq!(count(&found["tests"][parallel.expect("it has run")], "send"), 4);
    assert!(!found["unchecked"].to_string().contains("never ran"), "{found}");
}

#[test]
fn a_test_without_a_result_has_not_passed_and_those_after_it_are_named() {
    if !has("go", "version") {
        return;
    }
    let student = Student::of_2024();
    for (words, expected) in [
        ("-run Vanishes|Last", "TestVanishes ended without a result"),
        ("-run=Hangs|Last -timeout 3s", "TestHangs timed out"),
    ] {
        let ended = student.audit("labs", &format!("-- -tags=unruly {words}")).run();
        let said = stdout(&ended);
        assert_eq!(ended.status.code(), Some(1), "{ended:?}");
        assert!(said.contains(expected), "{said}");
        assert!(said.contains("1 test never ran, because the run ended early: TestLast."), "{said}");
    }
}

#[test]
fn other_labs_and_a_missing_go_are_named() {
    let refused = refusal(&Student::with(&[("raft", "paxos")]).audit("labs", "").run());
    assert!(refused.contains("only the tests of the Raft lab"), "{refused}");
    let refused = refusal(&Student::of_2024().audit("labs", "").env("PATH", "").run());
    assert!(refused.contains("no program `go`"), "{refused}");
    if has("go", "version") {
        let refused = refusal(&Student::with(&[("DeleteServer", "Stop")]).audit("labs", "").run());
        assert!(refused.contains("another layout: Network needs one method DeleteServer"), "{refused}");
    }
}

#[test]
fn a_silence_of_all_servers_is_shown_and_a_late_panic_loses_no_result() {
    if !has("go", "version") {
        return;
    }
    let student = Student::of_2024();
    let found = report(&student.audit("labs", "--format json -- -tags unruly -run Deadlock").run(), 1);
    assert!(found["summary"].to_string().contains("Nobody sent anything in the last"), "{found}");
    assert_eq!(found["tests"][0]["result"], "failed");

    let ended =
        student.audit("labs", "--format json -- -tags unruly -run Agree").env("LATE_PANIC", "1").run();
    assert_eq!(results(&report(&ended, 2)), [("TestAgreement", true)]);
    assert!(stderr(&ended).contains("after the last test"), "{ended:?}");
}

#[test]
fn a_needed_mapping_covers_entries_and_hides_no_failure() {
    if !has("go", "version") {
        return;
    }
    let student = Student::with(&[
        ("LastLogTerm", "LastEpoch"),
        ("Entries:", "Batch:"),
        ("\tEntries", "\tBatch"),
        (".Entries", ".Batch"),
        ("!= 4", "!= 5"),
    ]);
    let ended = student.audit("labs", "--format json").run();
    let found = report(&ended, 1);
    assert_eq!(results(&found), [("TestRestart", true), ("TestAgreement", false)]);
    assert!(found["unchecked"].to_string().contains("ended early: TestFatal"), "{found}");
    assert!(stderr(&ended).contains(r#""entries": "Batch""#), "{ended:?}");
    assert!(refusal(&student.audit("labs", "--repeat -- -run Restart").run()).contains("LastEpoch"));
}
