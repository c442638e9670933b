//! Runs a test a second time, inside new Linux namespaces. There it is root, so that it can mount a file system or change
//! the network, but it has no rights outside. The namespaces and all processes in them end together with it.

use std::process::Command;

use mini_raft_tests::skip;

use crate::fixture::{Launch, stderr};

/// The variable that is set in the process inside the namespaces.
const INSIDE: &str = "MINI_RAFT_TEST_IN_NAMESPACES";

/// Runs the body of the calling test with its own users, processes, mounts and network. The test is skipped if the
/// system does not allow that, or if `probe`, a command that needs the same rights as the test, fails there.
pub(crate) fn run_inside(probe: &[&str], body: impl FnOnce()) {
    if std::env::var_os(INSIDE).is_some() {
        ip(&["link", "set", "lo", "up"]);
        return body();
    }
    for command in [&["ip", "link", "set", "lo", "up"], probe] {
        let problem = match unshare().args(command).output() {
            Ok(output) if output.status.success() => continue,
            Ok(output) => String::from_utf8_lossy(&output.stderr).trim().to_owned(),
            Err(error) => format!("unshare: {error}"),
        };
        return skip(&format!(
            "it needs iproute2 and user namespaces ({problem}); on Ubuntu, allow them with \
             `sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0`"
        ));
    }
    let thread = std::thread::current();
    let name = thread.name().expect("the thread has the name of its test");
    let mut again = unshare();
    again.arg(std::env::current_exe().expect("this program")).args(["--exact", name]).env(INSIDE, "1");
    let output = again.run();
    let report = String::from_utf8_lossy(&output.stdout);
    // A name that matches no test is a success, too.
    assert!(
        output.status.success() && report.contains(" 1 passed"),
        "it failed inside:\n{report}{}",
        stderr(&output)
    );
}

/// Runs `ip` of iproute2, which must succeed.
pub(crate) fn ip(arguments: &[&str]) {
    let status = Command::new("ip").args(arguments).status().expect("ip can be run");
    assert!(status.success(), "ip {}", arguments.join(" "));
}

fn unshare() -> Command {
    let mut command = Command::new("unshare");
    command.args(["--user", "--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]);
    command
}
