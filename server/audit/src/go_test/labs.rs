//! Finds the labs, and lets the program in `prepare` write the files that Go compiles instead of the student's.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::AtomicBool;

use anyhow::Context;
use tempfile::TempDir;

use super::flags::Flags;
use super::go;

const SOURCES: [(&str, &str); 6] = [
    ("hook/gob.go", include_str!("hook/gob.go")),
    ("hook/log.go", include_str!("hook/log.go")),
    ("hook/process.go", include_str!("hook/process.go")),
    ("prepare/main.go", include_str!("prepare/main.go")),
    ("prepare/patch.go", include_str!("prepare/patch.go")),
    ("prepare/source.go", include_str!("prepare/source.go")),
];

/// The program that is built from `prepare`. Windows needs the ending, and no other system minds it.
const PREPARE: &str = "prepare.exe";

/// How long one test may take. Go's default is as long, but for all tests together.
pub(super) const TEST_TIMEOUT: &str = "10m";

/// Finds the folder of Raft and its tests: this one, or one in `src` or in the folder above that.
pub(super) fn find_raft(here: &Path) -> anyhow::Result<PathBuf> {
    if has_raft_tests(here) {
        return Ok(here.to_owned());
    }
    let below = ["raft1", "raft", "src/raft1", "src/raft"].map(|path| here.join(path));
    below.into_iter().find(|folder| has_raft_tests(folder)).with_context(|| {
        format!(
            "only the tests of the Raft lab can be recorded, and {} has none: run this in src/raft or src/raft1\n\
             Any other tester can write a message log itself: see docs/audit.md",
            here.display()
        )
    })
}

fn has_raft_tests(folder: &Path) -> bool {
    let Ok(files) = fs::read_dir(folder) else { return false };
    let name = folder.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let is_raft = name.starts_with("raft") || folder.join("raft.go").is_file();
    is_raft && files.flatten().any(|file| file.file_name().as_encoded_bytes().ends_with(b"_test.go"))
}

/// A student's copy of the labs, ready to be recorded.
pub(super) struct Labs {
    raft: PathBuf,
    /// The folder with the overlay and the programs.
    scratch: TempDir,
    /// The variables that Go needs for labs without a `go.mod`.
    environment: Vec<(String, String)>,
}

impl Labs {
    /// Builds the Go program `prepare` in a temporary folder, and runs it. It writes the overlay, and prints the
    /// variables that Go needs as lines of `NAME=value`.
    pub(super) fn prepare(raft: PathBuf, flags: &Flags, interrupted: &AtomicBool) -> anyhow::Result<Labs> {
        let scratch = tempfile::tempdir().context("cannot create a temporary folder")?;
        let labs = Labs { raft, scratch, environment: Vec::new() };
        let scratch = labs.scratch.path();
        for (name, text) in SOURCES {
            let path = scratch.join(name);
            fs::create_dir_all(path.parent().expect("it is in a folder"))
                .and_then(|()| fs::write(&path, text))
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
        let mut build = labs.command(Path::new("go"));
        // An empty GOFLAGS would not hide the flags from `go env -w`. Without debug information, Go links faster.
        build.current_dir(scratch).env("GO111MODULE", "off").env("GOFLAGS", "-ldflags=-w");
        build.args(["build", "-o", PREPARE, "./prepare"]);
        go::output(build, interrupted).context("cannot build the recorder, which needs Go 1.19 or later")?;

        let mut prepare = labs.command(&scratch.join(PREPARE));
        prepare.arg("overlay").args(flags.for_build());
        let printed = go::output(prepare, interrupted)?;
        let variables = printed.iter().filter_map(|line| line.split_once('='));
        let environment = variables.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        Ok(Labs { environment, ..labs })
    }

    /// `go test` with the hook. Of two equal flags Go takes the later, so ours stand on both sides of the user's.
    pub(super) fn go_test(&self, flags: &Flags, last_flags: &[&str]) -> Command {
        let scratch = self.scratch.path();
        let mut go = self.command(Path::new("go"));
        // Go 1.19 cannot vet a file that only the overlay has. `-count` keeps Go from printing a stored result instead.
        go.args(["test", "-vet=off", "-count=1"]);
        go.arg(format!("-toolexec=\"{}\" tool", scratch.join(PREPARE).display()));
        if flags.value("timeout").is_none() {
            go.arg("-timeout=0").env("MINI_RAFT_AUDIT_TIMEOUT", TEST_TIMEOUT);
        }
        go.args(&flags.for_go);
        // The hook records one test at a time.
        go.args(["-parallel=1", "-v", "-json=false", "-overlay"]).arg(scratch.join("overlay.json"));
        go.args(last_flags).args(&flags.for_program);
        go
    }

    fn command(&self, program: &Path) -> Command {
        let mut command = Command::new(program);
        // Go prefers PWD, which may lead through a link, and would then not find the overlay's files.
        command.current_dir(&self.raft).env("PWD", &self.raft).envs(self.environment.iter().cloned());
        // Go cannot remove its own temporary files when it is killed.
        command.env("GOTMPDIR", self.scratch.path());
        command.env("MINI_RAFT_AUDIT_PROGRAMS", self.scratch.path().join("programs"));
        command
    }
}
