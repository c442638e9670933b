//! The student's progress, and how two copies of it are merged. A merge never loses an answer or a solved task.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The progress, as a file has it. Files of earlier versions lack `practice`, `practice_missed` and `missed`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The progress in each lesson that was begun, by the name of the lesson. A question has the name of its sheet, a dot,
    /// and its own.
    pub lessons: BTreeMap<String, LessonProgress>,
    /// The number of the last random question that was answered.
    #[serde(default)]
    pub practice: u64,
    /// The numbers of the random questions whose last answer was wrong, the oldest first.
    #[serde(default)]
    pub practice_missed: Vec<u64>,
}

/// How far a student has come in a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonProgress {
    /// The current step, counted from 0.
    pub at: usize,
    /// The prediction, in words.
    pub said: Option<String>,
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
    /// Says what is wrong if the file is damaged.
    pub fn from_json(text: &str) -> Option<Result<Progress, String>> {
        serde_json::from_str::<Value>(text).ok()?.get("mini_raft_progress")?;
        Some(serde_json::from_str(text).map_err(|error| format!("the progress in it is damaged: {error}")))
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

    /// The number of answered questions and solved tasks. Random questions count up to the last answered one.
    pub fn result_count(&self) -> u64 {
        let count = |lesson: &LessonProgress| u64::from(lesson.said.is_some()) + lesson.solved.len() as u64;
        self.lessons.values().map(count).fold(self.practice, u64::saturating_add)
    }

    /// Adds a file, which may be older or newer. Each lesson goes on at the later of the two steps.
    pub fn add_file(&mut self, file: &Progress) {
        self.add_results(file);
        for (name, theirs) in &file.lessons {
            self.lessons.entry(name.clone()).and_modify(|ours| ours.at = ours.at.max(theirs.at));
        }
    }

    /// Adds the progress of a tab, which was `before` when the tab last read this one. What the tab has changed since
    /// then is the latest, even if it is a step back.
    pub fn add_changes(&mut self, before: &Progress, now: &Progress) {
        self.add_results(now);
        for (name, changed) in &now.lessons {
            if before.lessons.get(name).map_or(0, |lesson| lesson.at) != changed.at {
                self.lessons.entry(name.clone()).and_modify(|ours| ours.at = changed.at);
            }
        }
        let (was_missed, is_missed) = (&before.practice_missed, &now.practice_missed);
        if self.practice_missed == *was_missed {
            // This keeps the order, which changes when a question is missed again.
            self.practice_missed.clone_from(is_missed);
        }
        self.practice_missed.retain(|number| is_missed.contains(number) || !was_missed.contains(number));
        add_new(&mut self.practice_missed, is_missed.iter().filter(|number| !was_missed.contains(number)));
    }

    /// Adds the answers and the solved tasks that this progress lacks.
    fn add_results(&mut self, other: &Progress) {
        for (name, theirs) in &other.lessons {
            let ours = self.lessons.entry(name.clone()).or_insert_with(|| theirs.clone());
            if ours.said.is_none() {
                (ours.said, ours.missed) = (theirs.said.clone(), theirs.missed);
            }
            ours.seen |= theirs.seen;
            add_new(&mut ours.solved, &theirs.solved);
        }
        // Of the earlier questions, this progress knows better whether they were answered right in the end.
        let known = self.practice;
        add_new(&mut self.practice_missed, other.practice_missed.iter().filter(|number| **number > known));
        self.practice = known.max(other.practice);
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
    fn a_damaged_file_is_told_from_another_kind_of_file() {
        assert_eq!(Progress::from_json(r#"{"version":1}"#), None);
        let damaged = Progress::from_json(r#"{"mini_raft_progress":1,"lessons":[]}"#);
        assert!(matches!(&damaged, Some(Err(cause)) if cause.contains("line 1")), "{damaged:?}");
        assert_eq!(Progress::from_json(&Progress::default().to_json()), Some(Ok(Progress::default())));
    }
}
