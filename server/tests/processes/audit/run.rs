//! `mini-raft audit --run`, on the stand-ins in `programs`.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use mini_raft_cli::process::OsProcess;
use rustix::process::Signal;
use tempfile::TempDir;

use super::{events, has, refusal, report, stand_in};
use crate::fixture::{Deadline, Launch, Process, TIMEOUT, mini_raft, run, until};

/// A running command.
struct Audit {
    process: Process,
    output: TempDir,
}

impl Audit {
    fn start(span: &str, program: &str, argument: &str) -> Audit {
        let output = TempDir::new().expect("a folder");
        let mut command = mini_raft(&["audit", "--run", "--nodes", "3", "--for", span, "--format", "json"]);
        command.arg("--output").arg(output.path());
        command.args(["--", "python3", &stand_in(&format!("programs/{program}")), argument]);
        Audit { process: command.launch(), output }
    }

    /// A file in the folder that the command has created.
    fn file(&self, name: &str) -> PathBuf {
        let folder = fs::read_dir(self.output.path()).expect("a folder").flatten().next();
        folder.map(|it| it.path().join(name)).unwrap_or_default()
    }

    /// The pids that `unruly.py` has printed, for each copy that has got so far.
    fn pids(&self) -> Vec<Vec<u32>> {
        let of = |name| {
            let text = fs::read_to_string(self.file(&format!("{name}.stderr.txt"))).ok()?;
            let line = text.split_once("pids ")?.1.split_once('\n')?.0;
            line.split(' ').map(|pid| pid.parse().ok()).collect()
        };
        ["n1", "n2", "n3"].into_iter().filter_map(of).collect()
    }

    fn must_leave_no_process(&self) {
        let pids = self.pids().concat();
        assert!(!pids.is_empty());
        let runs = |pid: &u32| OsProcess::of_pid(*pid).is_ok_and(|process| process.is_running());
        until("all processes have ended", || !pids.iter().any(runs));
    }
}

#[test]
fn a_bug_that_needs_a_faulty_network_is_found_and_its_log_is_kept() {
    if !has("python3", "--version") {
        return;
    }
    // The run stops at the first finding, long before its end. Chance decides which effect of the bug shows first.
    let mut audit = Audit::start("4m", "raft.py", "cuts-log");
    let found = report(&audit.process.output(), 1);
    let lines = found["lines"].as_u64().expect("the report has the number of lines");
    let finding_line = found["findings"][0]["line"].as_u64().expect("the first finding has a line");
    assert!(lines < finding_line + 100, "{found}");
    let again = report(&run(&["audit", found["log"].as_str().expect("a path"), "--format", "json"]), 1);
    assert_eq!(again["findings"], found["findings"]);
    assert!(fs::read_to_string(audit.file("n2.stderr.txt")).expect("it is kept").contains("I am n2"));
}

#[test]
fn a_correct_program_is_not_accused() {
    if !has("python3", "--version") {
        return;
    }
    report(&Audit::start("300ms", "raft.py", "").process.output(), 0);

    let mut audit = Audit::start("4m", "raft.py", "");
    let what = "two leaders have served clients, and the network has lost and duplicated messages";
    Deadline::after(2 * TIMEOUT, what).poll(|| {
        let log = events(audit.file("messages.jsonl"));
        let writes = log.iter().filter(|it| it["body"]["type"] == "write_ok");
        let leaders: BTreeSet<_> = writes.map(|it| it["src"].as_str()).collect();
        let mut delivered = BTreeSet::new();
        (leaders.len() > 1
            && log.iter().any(|it| it["ev"] == "drop")
            && log.iter().any(|it| it["ev"] == "deliver" && !delivered.insert(it["id"].as_u64())))
        .then_some(())
    });
    audit.process.signal(Signal::INT);
    assert_eq!(report(&audit.process.output(), 130)["findings"], serde_json::json!([]));
}

#[test]
fn a_program_that_misbehaves_is_reported_and_leaves_no_process() {
    if !has("python3", "--version") {
        return;
    }
    let cases = [
        ("crash", "my last words"),
        ("chat", "Print everything else to standard error"),
        ("two-threads", "two threads print at once"),
        ("endless-line", "a line of more than 8 MiB"),
        ("stranger", "neither a server nor a client"),
    ];
    for (what, expected) in cases {
        let mut audit = Audit::start("4m", "unruly.py", what);
        let refused = refusal(&audit.process.output());
        assert!(refused.contains(expected) && refused.contains("messages.jsonl"), "{refused}");
        audit.must_leave_no_process();
    }
}

#[test]
fn no_process_stays_however_the_command_is_ended() {
    if !has("python3", "--version") {
        return;
    }
    for (signal, code) in [(Signal::TERM, Some(130)), (Signal::KILL, None)] {
        let mut audit = Audit::start("4m", "unruly.py", "wait");
        until("all copies have started their processes", || audit.pids().len() == 3);
        audit.process.signal(signal);
        assert_eq!(audit.process.output().status.code(), code);
        audit.must_leave_no_process();
    }
}
