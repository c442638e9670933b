//! The lessons and sheets of questions that come with the program: the files of `lessons/`.
//!
//! The name of a new file goes into one of the lists in this module, and a lesson's subject into `SUBJECTS`.
//! `docs/lessons.md` describes the fields.

use super::{Lesson, Sheet};

/// A lesson of the library, or a sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltinLesson {
    /// The file's name without `.json`: what links call it.
    pub stem: &'static str,
    /// The whole file, without its indentation.
    pub json: &'static str,
}

impl BuiltinLesson {
    /// The lesson in the file.
    pub fn lesson(&self) -> Lesson {
        Lesson::from_json(self.json).unwrap_or_else(|mistakes| panic!("{}: {mistakes}", self.stem))
    }

    fn sheet(&self) -> Sheet {
        Sheet::from_json(self.json).unwrap_or_else(|mistakes| panic!("{}: {mistakes}", self.stem))
    }
}

/// Every sheet with questions, with the name of its file, in the order of the course.
pub fn sheets() -> Vec<(&'static str, Sheet)> {
    SHEETS.iter().map(|builtin| (builtin.stem, builtin.sheet())).collect()
}

/// The lessons of the course. The position of a lesson is its number.
pub fn library() -> &'static [BuiltinLesson] {
    LIBRARY
}

macro_rules! library {
    ($($stem:literal,)*) => {
        &[$(BuiltinLesson { stem: $stem, json: include_str!(concat!(env!("OUT_DIR"), "/", $stem, ".json")) },)*]
    };
}

const LIBRARY: &[BuiltinLesson] = library![
    "00_why",
    "01_first_leader",
    "02_committed",
    "03_two_leaders",
    "04_split_vote",
    "05_entries_that_vanish",
    "06_who_may_win",
    "07_majority_not_enough",
    "08_last_word",
    "09_lost_disk",
    "10_the_one_who_returns",
    "11_clocks",
    "12_asked_twice",
    "13_members",
    "14_snapshot",
    "15_break_it",
    "16_sites",
];

const SHEETS: &[BuiltinLesson] = library!["05_questions", "08_questions", "14_questions",];

/// What each lesson is about, in the words that a teacher would look for.
pub(crate) const SUBJECTS: &[(&str, &str)] = &[
    ("00_why", translatable!("consensus")),
    ("01_first_leader", translatable!("leader election")),
    ("02_committed", translatable!("replication, commit")),
    ("03_two_leaders", translatable!("partitions, terms")),
    ("04_split_vote", translatable!("split votes, timeouts")),
    ("05_entries_that_vanish", translatable!("log matching, log repair")),
    ("06_who_may_win", translatable!("election restriction")),
    ("07_majority_not_enough", translatable!("commit rule, Figure 8")),
    ("08_last_word", translatable!("leader completeness")),
    ("09_lost_disk", translatable!("persistence")),
    ("10_the_one_who_returns", translatable!("PreVote, CheckQuorum")),
    ("11_clocks", translatable!("linearizable reads, leases")),
    ("12_asked_twice", translatable!("client sessions, retries")),
    ("13_members", translatable!("joint consensus")),
    ("14_snapshot", translatable!("snapshots, log compaction")),
    ("15_break_it", translatable!("safety rules")),
    ("16_sites", translatable!("quorum size, latency")),
];
