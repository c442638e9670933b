//! What only the small program does. `server/tests/processes/audit` tests what it shares with `mini-raft audit`.

use std::fs::{self, File};
use std::process::Command;

const LOG: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/two-votes.jsonl");

fn program(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_mini-raft-audit"));
    command.args(arguments);
    command
}

#[test]
fn without_a_page_open_saves_the_log_and_says_how_to_view_it() {
    let folder = tempfile::tempdir().unwrap();
    let mut command = program(&["-", "--open", "--format", "json"]);
    command.envs(["TMPDIR", "TMP"].map(|name| (name, folder.path())));
    let output = command.stdin(File::open(LOG).unwrap()).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(report["findings"][0]["line"], 7);

    let saved = fs::read_dir(folder.path()).unwrap().next().unwrap().unwrap().path().join("messages.jsonl");
    assert_eq!(fs::read(&saved).unwrap(), fs::read(LOG).unwrap());
    let said = String::from_utf8(output.stderr).unwrap();
    assert!(said.contains(saved.to_str().unwrap()) && said.contains("make serve"), "{said}");
}

#[test]
fn help_and_tips_name_this_program() {
    for (arguments, code) in [(&["--help"][..], 0), (&["--run", "raft.py"], 2)] {
        let output = program(arguments).output().unwrap();
        let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(code), "{said}");
        assert!(
            said.contains("mini-raft-audit --run -- python3") && !said.contains("mini-raft audit"),
            "{said}"
        );
    }
}
