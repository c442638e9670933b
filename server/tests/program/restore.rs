//! Copies keys with `mini-raft list` and `mini-raft restore`.

use std::fs::{self, File};
use std::process::{Command, Output};

use serde_json::Value;
use tempfile::TempDir;

use super::script::{mini_raft, stderr, stdout};

/// A cluster of one node in its own directory. Dropping it ends the cluster.
struct Scene(TempDir);

impl Scene {
    fn command(&self, args: &[&str]) -> Command {
        let mut command = mini_raft(args);
        command.current_dir(self.0.path());
        command
    }

    fn done(&self, args: &[&str]) -> Output {
        let output = self.command(args).output().expect("the program can be run");
        assert!(output.status.success(), "{args:?}: {}", stderr(&output));
        output
    }

    /// All keys with their values, without the indexes of the entries that wrote them.
    fn values(&self) -> Value {
        let list = self.done(&["list", "--format", "json"]);
        let mut items: Value = serde_json::from_slice(&list.stdout).expect("JSON");
        items.as_array_mut().expect("a list").iter_mut().for_each(|item| item["mod_index"] = Value::Null);
        items
    }
}

impl Drop for Scene {
    fn drop(&mut self) {
        // This does nothing if the cluster did not start.
        let _ = self.command(&["stop"]).output();
    }
}

#[test]
fn what_list_has_printed_can_be_written_back() {
    let scene = Scene(tempfile::tempdir().expect("a directory"));
    let file = |name: &str| scene.0.path().join(name);
    scene.done(&["start", "--nodes", "1", "--base-port", "0"]);
    fs::write(file("binary"), [0xff, 0, b'\n']).expect("a file");
    let mut set = scene.command(&["set", "b/2"]);
    set.stdin(File::open(file("binary")).expect("it is there"));
    assert!(set.status().expect("the program can be run").success());
    scene.done(&["set", "a", "ü \"1\""]);
    let before = scene.values();

    fs::write(file("backup.json"), scene.done(&["list", "--format", "json"]).stdout).expect("a file");
    scene.done(&["delete", "b/2"]);
    scene.done(&["set", "a", "other"]);
    assert_eq!(stdout(&scene.done(&["restore", "backup.json"])), "restored 2 keys\n");
    assert_eq!(scene.values(), before);

    let refused = scene.command(&["restore", "binary"]).output().expect("the program can be run");
    assert_eq!(refused.status.code(), Some(2), "{}", stderr(&refused));
}
