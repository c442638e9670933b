//! Runs the commands of `docs/quickstart.md`.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::fixture::{Launch, PROGRAM, TestCluster, stderr, stdout};

/// The text of the document.
const QUICKSTART: &str = include_str!("../../../../docs/quickstart.md");
/// The number of nodes in the document's cluster.
const NODES: u16 = 5;

#[test]
fn every_command_of_the_quick_start_does_what_it_says() {
    let test = TestCluster::new(NODES);
    let binary = Path::new(PROGRAM).parent().expect("a folder").display().to_string();
    let commands: Vec<String> = blocks(QUICKSTART)
        .into_iter()
        .map(|block| on_ports(&block, test.ports.first).replace("$PWD/target/debug", &binary))
        .collect();
    assert!(commands.len() == 3, "the document has its commands in blocks that begin with ```sh");

    // The build runs in the clone, and everything else in a temporary folder.
    let (build, others) = commands.split_first().expect("the build");
    // The commands use the program that was built for the tests. `cargo build` for this package alone selects fewer
    // features of its dependencies, and would compile 70 of them again. So it is enough that cargo finds the package
    // and accepts the options.
    assert!(build.contains("cargo build "), "the first block builds the program: {build}");
    let build = build.replace("cargo build ", "cargo tree --depth 0 ");
    assert!(build.starts_with("make build "), "the program contains the page, so that comes first: {build}");
    // A real build would replace the page in `dist/`, which other tests use.
    let build = build.replace("make build ", "make --dry-run build ");
    let script = format!(
        "set -euo pipefail\ncd '{}/..'\n{build}\ncd '{}'\n{}",
        env!("CARGO_MANIFEST_DIR"),
        test.path("").display(),
        others.join("\n")
    );
    let output = Command::new("bash").args(["-c", &script]).stdin(Stdio::null()).run();
    let (said, complaints) = (stdout(&output), stderr(&output));
    assert!(output.status.success(), "{said}\n{complaints}");

    let lines: Vec<&str> = said.lines().collect();
    let leaders: Vec<&&str> = lines.iter().filter(|line| line.contains(" leads in term ")).collect();
    assert!(leaders.len() >= 2, "a leader before the kill and after it: {said}");
    assert!(
        lines.iter().filter(|line| line.starts_with("Oslo")).count() >= 2,
        "the write outlives its leader: {said}"
    );
    assert!(lines.iter().any(|line| line.contains("country")), "the second key is listed: {said}");
    assert!(lines.last().is_some_and(|line| line.contains("stopped")), "{said}");
    assert!(said.contains("Bergen"), "curl wrote on one node and read on another: {said}");
}

/// The text of each block of shell commands.
fn blocks(document: &str) -> Vec<String> {
    let fenced = document.split("```sh\n").skip(1).filter_map(|rest| rest.split("```").next());
    fenced.map(str::to_owned).collect()
}

/// Moves the commands to free ports.
fn on_ports(block: &str, port: u16) -> String {
    let moved = block.replace("mini-raft start", &format!("mini-raft start --base-port {port}"));
    (0..NODES).fold(moved, |moved, node| {
        moved.replace(&format!("127.0.0.1:{}/", 8000 + node), &format!("127.0.0.1:{}/", port + node))
    })
}
