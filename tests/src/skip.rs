//! Skips a test that this machine cannot run.

use std::io::{Write, stderr};

/// Says that the calling test is skipped, and why. The test returns afterwards.
///
/// # Panics
/// If `MINI_RAFT_NO_SKIPS` is 1, as in CI.
pub fn skip(reason: &str) {
    let is_forbidden = std::env::var_os("MINI_RAFT_NO_SKIPS").is_some_and(|value| value == "1");
    assert!(
        !is_forbidden,
        "MINI_RAFT_NO_SKIPS=1 does not allow skipped tests, and this one cannot run: {reason}"
    );
    let line = format!("SKIPPED {}: {reason}\n", std::thread::current().name().unwrap_or("a test"));
    // The test runner hides what `eprintln!` prints in a test that passes.
    stderr().write_all(line.as_bytes()).expect("standard error is open");
}
