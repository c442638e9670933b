use std::process::Command;

#[test]
fn every_server_restarts_from_a_snapshot_and_reads_the_sum() {
    let output = Command::new(env!("CARGO_BIN_EXE_mini-raft-counter")).output().expect("it starts");
    assert!(output.status.success(), "{output:?}");
    let text = String::from_utf8_lossy(&output.stdout);
    let (_, after_restart) = text.split_once("restart from their files").expect("the last part");
    assert_eq!(after_restart.matches("restores a snapshot").count(), 3, "{text}");
    assert_eq!(after_restart.matches("reads 25").count(), 3, "{text}");
    assert_eq!(after_restart.matches("reads 26").count(), 3, "a new client's write counts: {text}");
}
