//! Runs the tests of the packages outside the workspace, so that plain `cargo test` runs all native tests.

use std::path::Path;
use std::process::Command;

use mini_raft_tests::files::root;

#[test]
fn the_tool_that_builds_the_page_passes_its_tests() {
    run_tests("web/builder", "tool");
}

#[test]
fn the_released_interface_of_core_is_still_there() {
    run_tests("tests/interface", "interface");
}

/// Tests the package in this folder. It is compiled in a folder of this name, below that of the workspace.
fn run_tests(package: &str, target: &str) {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--locked", "--manifest-path", &format!("{package}/Cargo.toml"), "--target-dir"]);
    cargo.arg(Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name(target));
    let output = cargo.current_dir(root()).output().expect("cargo runs");
    let (stdout, stderr) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{stderr}\n{stdout}");
}
