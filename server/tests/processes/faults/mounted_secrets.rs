//! Secrets as containers mount them, and on drives without permissions.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use super::namespaces::run_inside;
use crate::fixture::{Launch, PROGRAM, TestCluster, stderr};

/// Docker Desktop mounts the secrets of Compose read-only, with mode 0777. Under systemd, others can write such a file.
#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "only Linux has namespaces")]
fn a_secret_with_any_mode_is_accepted_with_a_warning_on_a_read_only_mount() {
    let dir = env!("CARGO_TARGET_TMPDIR");
    let mount = ["mount", "-t", "tmpfs", "tmpfs", dir];
    run_inside(&mount, || {
        let run = |command: &[&str]| Command::new(command[0]).args(&command[1..]).run();
        assert!(run(&mount).status.success());
        let secret = format!("{dir}/secret");
        fs::write(&secret, "a-secret-of-this-test\n").expect("it is written");
        fs::set_permissions(&secret, Permissions::from_mode(0o777)).expect("it is ours");
        // Other settings are missing, so the node names all its mistakes and ends.
        let is_refused = |flag| {
            let output = run(&[PROGRAM, "node", flag, &secret]);
            assert_eq!(output.status.code(), Some(2), "{output:?}");
            String::from_utf8_lossy(&output.stderr).contains(flag)
        };
        let flags = ["--peer-secret-file", "--client-token-file"];
        assert_eq!(flags.map(is_refused), [true; 2]);
        assert!(run(&["mount", "-o", "remount,ro", "tmpfs", dir]).status.success());
        assert_eq!(flags.map(is_refused), [false; 2]);
        let test = TestCluster::unstarted(1);
        test.spawn_with("node-0", &["--client-token-file", &secret]);
        test.until_logged("node-0", &format!("others may write {secret}"));
    });
}

/// A library that shows every file with mode 777, as a Windows drive does under WSL. Mounting such a drive needs root.
const WITHOUT_PERMISSIONS: &str = "
#define _GNU_SOURCE
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

int statx(int dir, const char *path, int flags, unsigned mask, struct statx *file) {
    int result = syscall(SYS_statx, dir, path, flags, mask, file);
    if (result == 0) file->stx_mode |= 0777;
    return result;
}
";

#[test]
#[cfg_attr(not(all(target_os = "linux", target_env = "gnu")), ignore = "it replaces a function of glibc")]
fn on_a_drive_without_permissions_the_advice_is_another_drive() {
    let test = TestCluster::new(1);
    let source = test.path("drive.c");
    let library = test.path("drive.so");
    fs::write(&source, WITHOUT_PERMISSIONS).expect("it is written");
    let compiled = Command::new("cc").args(["-shared", "-fPIC", "-o"]).arg(&library).arg(&source).run();
    assert!(compiled.status.success(), "{compiled:?}");
    let without_secret = ["node", "--id", "node-0", "--data", "data", "--peers", &test.peers(1)];
    for (mut command, code, advice) in [
        (test.start_command(&[]), 1, "--dir"),
        (test.command(&["secret", "secret"]), 0, "another drive"),
        (test.command(&["node", "--peer-secret-file", "secret"]), 2, "another drive"),
        (test.command(&["node", "--client-token-file", "secret"]), 2, "another drive"),
        (test.command(&without_secret), 2, "--peer-secret-file"),
    ] {
        let output = command.env("LD_PRELOAD", &library).env("XDG_CONFIG_HOME", test.path("config")).run();
        let text = stderr(&output);
        assert_eq!(output.status.code(), Some(code), "{text}");
        assert!(text.contains(advice) && !text.contains("chmod"), "{text}");
    }
    assert!(!test.dir().exists(), "nothing is left behind");
}
