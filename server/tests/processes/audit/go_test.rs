//! `mini-raft audit --go-test`, on copies of the stand-in `labs`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::{events, has, refusal, report, stand_in};
use crate::fixture::{Launch, mini_raft, run, stdout};

/// A student's folder.
struct Student(TempDir);

impl Student {
    /// Copies the stand-in. `edit` may change the path and the text of each file.
    fn with(edit: impl Fn(&str) -> String) -> Student {
        let student = Student(TempDir::new().expect("a folder"));
        for (path, text) in files_below(Path::new(&stand_in("labs"))) {
            let path = student.path("labs/src").join(edit(path.to_str().expect("UTF-8")));
            fs::create_dir_all(path.parent().expect("a folder")).expect("it is created");
            fs::write(path, edit(&text)).expect("it is written");
        }
        student
    }

    fn of_2024() -> Student {
        Student::with(str::to_owned)
    }

    fn of_2025() -> Student {
        Student::with(|it| {
            it.replace("raft/", "raft1/").replace("config.go", "test.go").replace("config", "Test")
        })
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

    let tests = found["tests"].as_array().expect("a list");
    let results: Vec<_> = tests.iter().map(|it| (text(&it["test"]), it["passed"] == true)).collect();
    assert_eq!(results, [("TestRestart", true), ("TestAgreement", true), ("TestFatal", true)]);
    let [finding] = &found["findings"].as_array().expect("a list")[..] else { panic!("{found}") };
    assert_eq!((text(&finding["test"]), text(&finding["rule"])), ("TestRestart", "vote-is-durable"));
    let again = report(&run(&["audit", text(&finding["log"]), "--format", "json"]), 1);
    assert_eq!(again["findings"][0]["line"], finding["line"]);

    let log = events(text(&tests[1]["logs"][0]));
    let count = |kind: &str| log.iter().filter(|event| event["ev"] == kind).count();
    assert_eq!(["apply", "crash", "restart", "drop"].map(count), [4, 2, 1, 2]);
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

    assert!(refusal(&student.audit("labs", "-- -run Nothing").run()).contains("no test has started"));
    fs::write(student.path("labs/src/raft/new.go"), "package raft\nvar x = unheardOf\n")
        .expect("it is written");
    let refused = refusal(&student.audit("labs", "").run());
    assert!(refused.contains("unheardOf") && !refused.contains("layout"), "{refused}");
    let renamed = Student::with(|it| it.replace("svcMeth", "method"));
    assert!(refusal(&renamed.audit("labs", "").run()).contains("another layout"));
}

#[test]
fn other_labs_and_a_missing_go_are_named() {
    let cases = [
        (
            "func (n *Network) NewEnd",
            "func (e *ClientEnd) Forward() {}\nfunc (n *Network) NewEnd",
            "since 2026",
        ),
        ("processReq", "carry", "Network has no method processReq"),
        ("checkLogs", "check", "has the method checkLogs"),
        ("raft/", "paxos/", "only the tests of the Raft lab"),
    ];
    for (old, new, expected) in cases {
        let refused = refusal(&Student::with(|it| it.replace(old, new)).audit("labs", "").run());
        assert!(refused.contains(expected) && refused.contains("2023 to 2025"), "{refused}");
    }
    let refused = refusal(&Student::of_2024().audit("labs", "").env("PATH", "").run());
    assert!(refused.contains("no program `go`"), "{refused}");
}
