//! The lessons and sheets of questions that come with the program: the files of `lessons/`.
//!
//! The name of a new file goes into one of the lists in this module. `docs/formats.md` describes the fields.
//!
//! # Exam questions that the course answers
//! In the column *Asked in*, *Study* is the quiz of Raft's authors, in appendix A.1 of [Ongaro's
//! thesis](https://github.com/ongardie/dissertation). The others are from the [exams of MIT
//! 6.824](https://pdos.csail.mit.edu/6.824/quizzes.html), named by year and question; `L` is a question of a lecture. A
//! sheet asks about other runs than the lessons do, and gives no hints.
//!
//! | Question | Lesson, or sheet after it | Asked in |
//! |---|---|---|
//! | Which of these single logs can exist? | sheet 5 | Study 1 |
//! | A leader waits for all servers instead of a majority. What can go wrong? | 2 | 2017.6 |
//! | A cluster moves from one data center to servers all over the world. What must change? | 4 | Study 5 |
//! | Which logs can the followers have? | 5, sheet 5 | Study 3 |
//! | Can this uncommitted entry still be committed? | 5, sheet 5, 6 | 2015.10, 2015.11 |
//! | An entry is on two of five servers. Was it executed? | sheet 5 | 2015.9 |
//! | A server comes back with a high term and an old log. Can it win? | 6, sheet 8 | 2017.8 |
//! | Which servers of Figure 7 can win? | 6 | L5 |
//! | Which entries can a new leader apply safely? | 7, sheet 8 | Study 2 |
//! | In Figure 8, why does the last leader have term 3, and not 2? | 7 | 2022.6 |
//! | Can a former leader still commit an entry? | 8 | Study 7 |
//! | The leader's `next_index` for a follower is wrong. Is that dangerous? | sheet 8 | Study 4 |
//! | A follower forgets its vote or the end of its log. Can it rejoin? | 9 | Study 6 |
//! | Servers write their logs to disk only now and then. What can go wrong? | 9, 15 | 2021, 2023.5 |
//! | All servers hear the leader, but it hears nobody. Why is there no new one? | 10 | 2025.8 |
//! | A leader answers reads without asking anybody. What can go wrong? | 11 | 2015.12, 2016.15 |
//! | Servers look for duplicates only when a request arrives. What can go wrong? | 12 | 2016.16 |
//! | A leader that is removed steps down at once. What can go wrong? | 13 | Study 8 |
//! | Can a snapshot take a state machine back? | 14 | L7 |
//! | A snapshot always replaces the whole log. What can go wrong? | 14 | 2022.8 |
//! | Can a server execute an entry again after a restart? | sheet 14 | 2015.13 |
//! | Servers vote without comparing logs. What can go wrong? | 15 | 2022.7, 2023.7 |

use super::{Lesson, Sheet};

/// A lesson of the library, or a sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltinLesson {
    /// The file's name without `.json`: what links call it.
    pub stem: &'static str,
    /// The whole file.
    pub json: &'static str,
}

impl BuiltinLesson {
    /// The lesson in the file.
    pub fn lesson(&self) -> Lesson {
        Lesson::from_json(self.json).unwrap_or_else(|mistakes| panic!("{}: {mistakes}", self.stem))
    }
}

/// Every sheet with questions, with the name of its file, in the order of the course.
pub fn sheets() -> Vec<(&'static str, Sheet)> {
    let sheet = |builtin: &BuiltinLesson| match Sheet::from_json(builtin.json) {
        Ok(sheet) => (builtin.stem, sheet),
        Err(mistakes) => panic!("{}: {mistakes}", builtin.stem),
    };
    SHEETS.iter().map(sheet).collect()
}

/// Every lesson of the library, in the order of the course.
pub fn library() -> &'static [BuiltinLesson] {
    LIBRARY
}

/// The lesson of this name, if there is one.
pub fn builtin(stem: &str) -> Option<&'static BuiltinLesson> {
    LIBRARY.iter().find(|builtin| builtin.stem == stem)
}

macro_rules! library {
    ($($stem:literal,)*) => {
        &[$(BuiltinLesson { stem: $stem, json: include_str!(concat!("../../../lessons/", $stem, ".json")) },)*]
    };
}

const LIBRARY: &[BuiltinLesson] = library![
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
];

const SHEETS: &[BuiltinLesson] = library!["05_questions", "08_questions", "14_questions",];
