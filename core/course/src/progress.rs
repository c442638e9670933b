//! The student's progress, and how two copies of it are merged. A merge never loses an answer or a solved task.

use std::collections::BTreeMap;

use mini_raft_sim::hash::Fnv1a;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::answer::AnswerPart;

/// How the names of teachers' lessons begin.
const OWN: &str = "own-";

/// Returns the name in the progress of the teacher's lesson with this file. A changed lesson is another one.
pub fn name_of_own(file: &str) -> String {
    format!("{OWN}{:016x}", Fnv1a::default().bytes(file.trim().as_bytes()).finish())
}

/// The progress, as a file has it. A file may lack all fields but `lessons`, and `missed` there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The progress in each lesson that was begun, by the name of the lesson. A question has the name of its sheet, a dot,
    /// and its own.
    pub lessons: BTreeMap<String, LessonProgress>,
    /// The name of the lesson or the question at which the student has stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub latest: Option<String>,
    /// The number of the last random question that was answered.
    #[serde(default)]
    pub practice: u64,
    /// The numbers of the random questions whose last answer was wrong, the oldest first.
    #[serde(default)]
    pub practice_missed: Vec<u64>,
    /// Like `practice`, for the cases of *Be the server*.
    #[serde(default)]
    pub decisions: u64,
    /// Like `practice_missed`, for those cases.
    #[serde(default)]
    pub decisions_missed: Vec<u64>,
}

/// The error of reading a file of progress that was cut short or changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Damaged;

/// An endless series of random questions. Each has its own numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Series {
    /// Questions about the future of a run.
    Practice,
    /// The cases of *Be the server*.
    Decisions,
}

impl Series {
    const ALL: [Series; 2] = [Series::Practice, Series::Decisions];
}

/// How far a student has come in a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonProgress {
    /// The current step, counted from 0.
    pub at: usize,
    /// The prediction, in the words that it had then. `None` until the student has answered.
    pub said: Option<String>,
    /// The same as a value. `None` if the stored progress has only the words.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<Vec<AnswerPart>>,
    /// Whether the run has shown the answer.
    pub seen: bool,
    /// The tasks that are solved, counted from 0.
    pub solved: Vec<usize>,
    /// Whether the answer was wrong.
    pub missed: bool,
}

impl Progress {
    /// Reads a file. Returns `None` if it is another kind of file.
    ///
    /// # Errors
    /// Fails if the file is damaged.
    pub fn from_json(text: &str) -> Option<Result<Progress, Damaged>> {
        let is_progress = match serde_json::from_str::<Value>(text) {
            Ok(file) => file.get("mini_raft_progress").is_some(),
            Err(_) => text.contains("\"mini_raft_progress\""),
        };
        is_progress.then(|| serde_json::from_str(text).map_err(|_| Damaged))
    }

    /// Writes a file.
    pub fn to_json(&self) -> String {
        #[derive(Serialize)]
        struct File<'a> {
            /// The version of the format.
            mini_raft_progress: u32,
            #[serde(flatten)]
            saved: &'a Progress,
        }
        serde_json::to_string_pretty(&File { mini_raft_progress: 1, saved: self }).unwrap_or_default()
    }

    /// Whether a lesson of the course was opened, or one of its questions answered.
    pub fn is_course_begun(&self) -> bool {
        self.practice > 0 || self.decisions > 0 || self.lessons.keys().any(|name| !name.starts_with(OWN))
    }

    /// The number of answered questions and solved tasks. Random questions count up to the last answered one.
    pub fn result_count(&self) -> u64 {
        let in_lessons =
            self.lessons.values().map(|lesson| u64::from(lesson.said.is_some()) + lesson.solved.len() as u64);
        in_lessons.chain([self.practice, self.decisions]).fold(0, u64::saturating_add)
    }

    /// The number of the last answered question of a series, and the numbers of the missed ones.
    pub(crate) fn series(&self, series: Series) -> (u64, &[u64]) {
        match series {
            Series::Practice => (self.practice, &self.practice_missed),
            Series::Decisions => (self.decisions, &self.decisions_missed),
        }
    }

    pub(crate) fn series_mut(&mut self, series: Series) -> (&mut u64, &mut Vec<u64>) {
        match series {
            Series::Practice => (&mut self.practice, &mut self.practice_missed),
            Series::Decisions => (&mut self.decisions, &mut self.decisions_missed),
        }
    }

    /// Adds a file, which may be older or newer. Each lesson goes on at the later of the two steps.
    pub fn add_file(&mut self, file: &Progress) {
        self.add_results(file);
        self.latest = self.latest.take().or_else(|| file.latest.clone());
        for (name, theirs) in &file.lessons {
            self.lessons.entry(name.clone()).and_modify(|ours| ours.at = ours.at.max(theirs.at));
        }
    }

    /// Adds the progress of a tab, which was `before` when the tab last read this one. What the tab has changed since
    /// then is the latest, even if it is a step back.
    pub fn add_changes(&mut self, before: &Progress, now: &Progress) {
        self.add_results(now);
        if now.latest != before.latest {
            self.latest.clone_from(&now.latest);
        }
        for (name, changed) in &now.lessons {
            if before.lessons.get(name).map_or(0, |lesson| lesson.at) != changed.at {
                self.lessons.entry(name.clone()).and_modify(|ours| ours.at = changed.at);
            }
        }
        for series in Series::ALL {
            let (_, missed_before) = before.series(series);
            let (_, missed_now) = now.series(series);
            let (_, missed) = self.series_mut(series);
            if missed == missed_before {
                // This keeps the order, which changes when a question is missed again.
                missed_now.clone_into(missed);
            }
            // Remove the questions that the tab has got right since, and add those that it has missed since.
            missed.retain(|number| missed_now.contains(number) || !missed_before.contains(number));
            add_new(missed, missed_now.iter().filter(|number| !missed_before.contains(number)));
        }
    }

    /// Adds the answers and the solved tasks that this progress lacks.
    fn add_results(&mut self, other: &Progress) {
        for (name, theirs) in &other.lessons {
            let ours = self.lessons.entry(name.clone()).or_insert_with(|| theirs.clone());
            if ours.said.is_none() {
                ours.said = theirs.said.clone();
                ours.answer = theirs.answer.clone();
                ours.missed = theirs.missed;
            }
            ours.seen |= theirs.seen;
            add_new(&mut ours.solved, &theirs.solved);
        }
        for series in Series::ALL {
            let (our_last, our_missed) = self.series_mut(series);
            let (their_last, their_missed) = other.series(series);
            // Of the earlier questions, this progress knows better whether they were answered right in the end.
            add_new(our_missed, their_missed.iter().filter(|number| **number > *our_last));
            *our_last = their_last.max(*our_last);
        }
    }
}

/// Appends the items that the list lacks.
fn add_new<'a, T: Copy + PartialEq + 'a>(list: &mut Vec<T>, items: impl IntoIterator<Item = &'a T>) {
    for item in items {
        if !list.contains(item) {
            list.push(*item);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missed_question_that_was_answered_right_does_not_come_back() {
        let practised = |practice, missed: &[u64]| Progress {
            practice,
            practice_missed: missed.to_vec(),
            decisions: practice + 10,
            decisions_missed: missed.iter().map(|number| number + 10).collect(),
            ..Progress::default()
        };
        let mut stored = practised(5, &[2, 5]);
        stored.add_changes(&practised(4, &[2]), &practised(4, &[3]));
        assert_eq!(stored, practised(5, &[5, 3]));
        stored.add_file(&practised(4, &[2]));
        assert_eq!(stored, practised(5, &[5, 3]));
        stored.add_file(&practised(7, &[2, 7]));
        assert_eq!(stored, practised(7, &[5, 3, 7]));
    }

    #[test]
    fn a_damaged_file_is_distinguished_from_another_kind_of_file() {
        assert_eq!(Progress::from_json(r#"{"version":1}"#), None);
        for damaged in [r#"{"mini_raft_progress":1,"lessons":[]}"#, r#"{"mini_raft_progress":1,"less"#] {
            assert_eq!(Progress::from_json(damaged), Some(Err(Damaged)));
        }
        assert_eq!(Progress::from_json(&Progress::default().to_json()), Some(Ok(Progress::default())));
    }
}
