//! The user's words for `go test`.

use std::ffi::OsString;
use std::path::Path;

/// The flags that also hold for the program of the servers, where the labs have one.
const BUILD_FLAGS: [&str; 5] = ["race", "tags", "mod", "modfile", "gcflags"];

pub(super) struct Flags {
    pub(super) for_go: Vec<OsString>,
    /// `-args` and all that follows it, which Go passes on unread.
    pub(super) for_program: Vec<OsString>,
    /// The words of the variable `GOFLAGS`, and then all others.
    all: Vec<String>,
}

impl Flags {
    /// Splits the user's words into those for Go and, from `-args` or `--` on, those for the test program. `all` also
    /// has `GOFLAGS`, and serves to look up the value of a flag.
    ///
    /// Leaves out a word such as `./raft1` that names the folder `raft` as seen from `here`. Go runs in that folder
    /// itself.
    pub(super) fn new(words: &[OsString], here: &Path, raft: &Path) -> Flags {
        let end = words.iter().position(|word| matches!(word.to_str(), Some("-args" | "--args" | "--")));
        let (for_go, for_program) = words.split_at(end.unwrap_or(words.len()));
        let inherited = std::env::var("GOFLAGS").unwrap_or_default();
        // The test program knows Go's flags only as `-test.run`; any other there is its own.
        let passed_on = for_program.iter().skip_while(|word| !word.to_string_lossy().contains("-test."));
        let typed = for_go.iter().chain(passed_on).map(|word| word.to_string_lossy().into_owned());
        Flags {
            for_go: for_go.iter().filter(|word| !names_package(word, here, raft)).cloned().collect(),
            for_program: for_program.to_vec(),
            all: inherited.split_whitespace().map(str::to_owned).chain(typed).collect(),
        }
    }

    /// The last value of a flag, as in `-run 3A`, `--run=3A` or `-test.run 3A`.
    pub(super) fn value(&self, name: &str) -> Option<&str> {
        self.all.iter().enumerate().rev().find_map(|(at, word)| {
            let flag = word.strip_prefix('-')?.trim_start_matches('-').trim_start_matches("test.");
            match flag.strip_prefix(name)? {
                "" if name == "race" => Some("true"),
                "" => self.all.get(at + 1).map(String::as_str),
                rest => rest.strip_prefix('='),
            }
        })
    }

    pub(super) fn for_build(&self) -> impl Iterator<Item = String> {
        BUILD_FLAGS.into_iter().filter_map(|name| Some(format!("-{name}={}", self.value(name)?)))
    }
}

fn names_package(word: &OsString, here: &Path, raft: &Path) -> bool {
    word.as_encoded_bytes().starts_with(b".") && here != raft && here.join(word) == raft
}
