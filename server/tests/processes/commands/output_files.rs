//! No option that names an output file destroys an input, or an earlier file without a complete new one.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Output};

use rustix::process::Signal;
use tempfile::TempDir;

use crate::fixture::{Launch, PROGRAM, TestCluster, code, stderr, stdout, until};

/// Its expectation fails.
const SCENARIO: &str = r#"{"version":1,"nodes":3,"until_ms":1000,"expect":[{"leader":false}]}"#;

/// A folder with the files `s.json` and `old`.
struct Folder(TempDir);

impl Folder {
    fn new() -> Folder {
        let folder = tempfile::tempdir().expect("a folder");
        fs::write(folder.path().join("s.json"), SCENARIO).expect("a file");
        fs::write(folder.path().join("old"), "earlier").expect("a file");
        Folder(folder)
    }

    fn shell(&self, script: &str) -> Command {
        let mut shell = Command::new("sh");
        shell.args(["-c", &script.replace("mini-raft", "\"$0\""), PROGRAM]).current_dir(self.0.path());
        shell
    }

    fn run(&self, script: &str) -> Output {
        self.shell(script).run()
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.path().join(name)).expect("a file")
    }

    fn file_count(&self) -> usize {
        fs::read_dir(self.0.path()).expect("a folder").count()
    }

    /// The check of the path also creates a draft for a moment, but an empty one.
    fn has_written_draft(&self) -> bool {
        fs::read_dir(self.0.path()).expect("a folder").flatten().any(|entry| {
            let is_draft = entry.file_name().to_string_lossy().starts_with(".mini-raft-draft-");
            is_draft && entry.metadata().is_ok_and(|draft| draft.len() > 0)
        })
    }

    fn is_unchanged(&self) -> bool {
        self.read("s.json") == SCENARIO && self.read("old") == "earlier" && self.file_count() == 2
    }
}

#[test]
fn a_command_that_cannot_work_stops_at_once_and_changes_no_file() {
    for (arguments, reason) in [
        ("sim s.json --trace ./s.json", "same file"),
        ("sim s.json --messages s.json", "same file"),
        ("sim s.json --trace new --messages ./new", "same file"),
        ("sim s.json --trace old --messages ./old", "same file"),
        ("sim s.json --trace old --messages missing/new", "missing/new"),
        ("sim s.json --trace old >>old", "same file"),
        ("check . --minimize --output s.json", "same file"),
        ("check --seeds 0..1000000000 --minimize --output missing/new", "missing/new"),
        ("check --server --seeds 0..1000000000 --record .", "cannot write"),
        ("mutants --output missing/", "folder"),
        ("record --dir mistyped --output old", "mistyped"),
        ("record --dir mistyped --output new", "mistyped"),
        ("record --dir mistyped --client-token-file old --output old", "same file"),
    ] {
        let folder = Folder::new();
        let output = folder.run(&format!("exec mini-raft {arguments}"));
        assert!(code(&output) == 2 && stderr(&output).contains(reason), "{arguments}: {output:?}");
        assert!(output.stdout.is_empty() && folder.is_unchanged(), "{arguments}");
    }
}

#[test]
fn a_recording_replaces_no_file_of_its_cluster() {
    let manifest = r#"{"version":1,"cluster":"c","formed":true,"flags":[],
        "nodes":[{"id":"node-0","port":1,"process":null}]}"#;
    let folder = Folder::new();
    fs::write(folder.0.path().join("cluster.json"), manifest).expect("a file");
    for file in ["secret", "node-0/identity.json"] {
        let output =
            folder.run(&format!("mkdir -p node-0; cp old {file}; mini-raft record --dir . -o {file}"));
        assert!(code(&output) == 2 && stderr(&output).contains("name another file"), "{output:?}");
        assert_eq!(folder.read(file), "earlier");
    }
}

#[test]
fn a_link_to_an_input_is_refused_too() {
    for link in ["ln", "ln -s"] {
        let folder = Folder::new();
        let output = folder.run(&format!("{link} s.json link && mini-raft sim s.json --trace link"));
        assert!(stderr(&output).contains("same file") && folder.read("link") == SCENARIO, "{output:?}");
    }
}

#[test]
fn a_result_that_cannot_be_saved_is_reported_and_leaves_the_earlier_file() {
    for (arguments, result) in [
        ("sim s.json --trace old", "FAILED"),
        ("check s.json --seeds 0 --minimize --output old", r#"{"version":1,"#),
        ("mutants --rule commit-majority --seeds 0 --output old", "| `commit-majority` |"),
    ] {
        let folder = Folder::new();
        // To the command, this limit is like a full disk.
        let output = folder.run(&format!("trap '' XFSZ; ulimit -f 0; mini-raft {arguments}"));
        assert!(code(&output) == 2 && stdout(&output).contains(result), "{arguments}: {output:?}");
        assert!(stderr(&output).contains("cannot write to old") && folder.is_unchanged(), "{output:?}");
    }
}

#[test]
fn an_interruption_leaves_the_earlier_trace_and_a_new_one_can_be_followed() {
    let folder = Folder::new();
    let long_run = "exec mini-raft sim default --until-ms 3600000 --trace";
    let mut replacing = folder.shell(&format!("{long_run} old")).launch();
    until("the draft", || folder.has_written_draft());
    replacing.signal(Signal::INT);
    assert!(code(&replacing.output()) == 130 && folder.is_unchanged());

    let mut growing = folder.shell(&format!("{long_run} new")).launch();
    until("the first lines", || folder.0.path().join("new").metadata().is_ok_and(|file| file.len() > 0));
    // Without a draft, the command does not listen for SIGINT, which a shell's background job ignores.
    growing.signal(Signal::TERM);
    assert_eq!(growing.output().status.code(), None, "it was still running");
}

#[test]
fn the_trace_of_a_failed_run_passes_through_links_pipes_and_devices() {
    let trace = stdout(&Folder::new().run("mini-raft sim s.json --trace -"));
    assert!(!trace.is_empty());
    for (script, file) in [
        ("ln -s old link; mini-raft sim s.json --trace link", "old"),
        ("ln -s new link; mini-raft sim s.json --trace link", "new"),
        ("mkfifo pipe; cat pipe >new & mini-raft sim s.json --trace pipe; wait", "new"),
        ("mini-raft sim s.json --trace /dev/fd/3 --messages /dev/null 3>new", "new"),
        ("chmod 500 .; mini-raft sim s.json --trace old; chmod 700 .", "old"),
    ] {
        let folder = Folder::new();
        let output = folder.run(script);
        assert!(folder.read(file) == trace, "{script}: {output:?}");
    }
}

#[test]
fn a_replaced_file_keeps_its_permissions_and_a_new_one_follows_the_umask() {
    let folder = Folder::new();
    folder.run(
        "umask 022; chmod 660 old; for file in old new; do mini-raft mutants --seeds 0 --output $file; done",
    );
    assert_eq!(folder.read("old"), folder.read("new"));
    for (name, mode) in [("old", 0o660), ("new", 0o644)] {
        let file = folder.0.path().join(name).metadata().expect("a file");
        assert_eq!(file.permissions().mode() & 0o777, mode, "{name}");
    }
}

#[test]
fn a_recording_is_private_whatever_file_it_replaces() {
    let test = TestCluster::start(1, &[]);
    let file = test.path("run.jsonl");
    for earlier in ["earlier", ""] {
        fs::write(&file, earlier).expect("a file");
        fs::set_permissions(&file, fs::Permissions::from_mode(0o664)).expect("it is shared");
        test.done(&["record", "--for", "1s", "--output", "run.jsonl"]);
        assert_eq!(file.metadata().expect("a file").permissions().mode() & 0o777, 0o600, "{earlier:?}");
    }
}

#[test]
fn a_write_protected_backup_is_not_replaced() {
    let test = TestCluster::start(1, &[]);
    test.done(&["backup", "kv.backup"]);
    let file = test.path("kv.backup");
    fs::set_permissions(&file, fs::Permissions::from_mode(0o400)).expect("it is protected");
    let before = fs::read(&file).expect("a backup");
    test.put("k", "v");
    let refused = test.run(&["backup", "kv.backup"]);
    assert!(code(&refused) == 2 && stderr(&refused).contains("write-protected"), "{refused:?}");
    assert_eq!(fs::read(&file).expect("a backup"), before);
}
