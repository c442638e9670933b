//! The order of the course: lessons, the sheets of questions between them, and endless practice.

use std::cell::OnceCell;

use serde::{Deserialize, Serialize};

use crate::attempt::{pages, steps};
use crate::lesson::{self, Lesson, Sheet};
use crate::parts::{Part, Parts};
use crate::progress::{LessonProgress, Progress, Series};
use crate::{practice, practice_decisions, words};

/// Number of new random questions after which one that was answered wrong comes again.
const MISSED_EVERY: u64 = 3;

/// The last lesson of the essentials, which build on each other. The later ones are subjects to choose from.
pub const LAST_ESSENTIAL: usize = 7;

/// A lesson, or a question that stands alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unit {
    /// The lesson with this number. The first one has the number 0.
    Lesson(usize),
    /// A question between two lessons.
    Question {
        /// The position of its sheet.
        sheet: usize,
        /// Its position in the sheet.
        question: usize,
    },
    /// The random question with this number.
    Practice(u64),
    /// The random case of *Be the server* with this number.
    Decision(u64),
    /// A lesson from a file or a link.
    Own,
}

impl Unit {
    /// The question before this one.
    pub fn previous(self) -> Option<Unit> {
        match self {
            Unit::Question { sheet, question } => {
                Some(Unit::Question { sheet, question: question.checked_sub(1)? })
            }
            Unit::Practice(number) if number > 1 => Some(Unit::Practice(number - 1)),
            Unit::Decision(number) if number > 1 => Some(Unit::Decision(number - 1)),
            _ => None,
        }
    }
}

/// What the lesson of this name is about, in a few of the field's words. Empty if the course has no such lesson.
pub fn subject(name: &str) -> &'static str {
    lesson::SUBJECTS.iter().find(|(stem, _)| *stem == name).map_or("", |(_, subject)| subject)
}

/// The course of one student. Questions that the student has missed come again.
#[derive(Default)]
pub struct Syllabus {
    /// The student's progress.
    pub progress: Progress,
    /// The lessons with their names. They are read when somebody looks at them.
    lessons: OnceCell<Vec<(&'static str, Lesson)>>,
    /// The sheets of questions with their names.
    sheets: OnceCell<Vec<(&'static str, Sheet)>>,
}

impl Syllabus {
    /// The lessons with their names. The position of a lesson is its number.
    pub fn lessons(&self) -> &[(&'static str, Lesson)] {
        self.lessons.get_or_init(|| {
            lesson::library().iter().map(|builtin| (builtin.stem, builtin.lesson())).collect()
        })
    }

    /// The sheets of questions with their names, in the order of the course.
    pub fn sheets(&self) -> &[(&'static str, Sheet)] {
        self.sheets.get_or_init(lesson::sheets)
    }

    /// The questions of a sheet with their names: its own, and those of earlier sheets that were missed.
    pub fn questions(&self, sheet: usize) -> Vec<&(String, Lesson)> {
        let (earlier, later) = self.sheets().split_at(sheet.min(self.sheets().len()));
        let Some((_, own)) = later.first() else { return Vec::new() };
        let earlier_questions = earlier.iter().flat_map(|(_, sheet)| &sheet.questions);
        let missed = earlier_questions.filter(|(name, _)| self.was_last_missed(name, earlier));
        own.questions.iter().chain(missed).collect()
    }

    /// Whether the student's last answer to this question, on any of these sheets, was wrong.
    fn was_last_missed(&self, question: &str, sheets: &[(&str, Sheet)]) -> bool {
        for (stem, _) in sheets.iter().rev() {
            let progress = self.progress_in(&question_name(stem, question));
            if progress.said.is_some() {
                return progress.missed;
            }
        }
        false
    }

    /// Whether this question comes again because the student has answered it wrongly.
    pub fn was_missed(&self, unit: Unit) -> bool {
        match unit {
            Unit::Question { sheet, question } => {
                self.sheets().get(sheet).is_some_and(|(_, own)| question >= own.questions.len())
            }
            Unit::Practice(number) => self.progress.series(Series::Practice).1.contains(&number),
            Unit::Decision(number) => self.progress.series(Series::Decisions).1.contains(&number),
            Unit::Lesson(_) | Unit::Own => false,
        }
    }

    /// The progress in each question of a sheet.
    pub fn answers(&self, sheet: usize) -> Vec<LessonProgress> {
        let stem = self.sheets()[sheet].0;
        self.questions(sheet).iter().map(|(name, _)| self.progress_in(&question_name(stem, name))).collect()
    }

    /// The number of the next random question of a series.
    pub fn next_practice(&self, series: Series) -> u64 {
        self.practice_after(series, self.progress.series(series).0)
    }

    pub fn progress_in(&self, name: &str) -> LessonProgress {
        self.progress.lessons.get(name).cloned().unwrap_or_default()
    }

    /// The name of a unit in the progress. `None` for practice, and for a teacher's lesson, which its file names.
    pub fn name(&self, unit: Unit) -> Option<String> {
        match unit {
            Unit::Lesson(position) => Some(self.lessons().get(position)?.0.to_owned()),
            Unit::Question { sheet, question } => {
                Some(question_name(self.sheets().get(sheet)?.0, &self.questions(sheet).get(question)?.0))
            }
            Unit::Practice(_) | Unit::Decision(_) | Unit::Own => None,
        }
    }

    /// The lesson or the question at which the student has stopped, in this visit or an earlier one.
    pub fn latest(&self) -> Option<Unit> {
        let lessons = (0..self.lessons().len()).map(Unit::Lesson);
        let questions = (0..self.sheets().len()).flat_map(|sheet| {
            (0..self.questions(sheet).len()).map(move |question| Unit::Question { sheet, question })
        });
        lessons.chain(questions).find(|unit| self.name(*unit) == self.progress.latest)
    }

    /// Whether the student has come to the last page of this lesson, perhaps by skipping its tasks.
    pub fn is_read_through(&self, unit: Unit) -> bool {
        let Unit::Lesson(number) = unit else { return false };
        let (name, lesson) = &self.lessons()[number];
        steps(lesson, &pages(lesson)).last().is_some_and(|last| self.progress_in(name).at >= *last)
    }

    /// The lesson or the question; `None` if the course does not have it.
    pub fn lesson(&self, unit: Unit) -> Option<Lesson> {
        match unit {
            Unit::Lesson(position) => self.lessons().get(position).map(|(_, lesson)| lesson.clone()),
            Unit::Question { sheet, question } => {
                self.questions(sheet).get(question).map(|(_, lesson)| lesson.clone())
            }
            Unit::Practice(number) => Some(practice::question(number)),
            Unit::Decision(number) => Some(practice_decisions::question(number)),
            Unit::Own => None,
        }
    }

    /// The parts that a student knows at the beginning of this lesson or question, and that it needs.
    ///
    /// Parts are the panels, marks and actions of the page.
    pub fn parts_before(&self, unit: Unit, lesson: &Lesson) -> Parts {
        let known = match unit {
            Unit::Lesson(number) => self.parts_of_first_lessons(number),
            Unit::Question { sheet, .. } => {
                self.parts_of_first_lessons(self.sheets().get(sheet).map_or(0, |(_, sheet)| sheet.after + 1))
            }
            // A teacher's lesson that introduces parts itself begins with none. Otherwise its tasks may need any.
            Unit::Own if introduces_its_parts(lesson) => Parts::default(),
            Unit::Own if !lesson.tasks.is_empty() => Parts::ALL,
            Unit::Own | Unit::Practice(_) | Unit::Decision(_) => {
                Parts::ALL.without(Parts::of(&[Part::Requests, Part::RequestOptions, Part::Checks]))
            }
        };
        known.without(lesson.hides.with(Part::Laboratory).with(Part::TimerSettings))
    }

    fn parts_of_first_lessons(&self, count: usize) -> Parts {
        let lessons = self.lessons().iter().take(count);
        lessons.fold(Parts::default(), |parts, (_, lesson)| parts.union(lesson.introduced()))
    }

    /// What comes after a unit.
    pub fn next(&self, unit: Unit) -> Option<Unit> {
        match unit {
            Unit::Lesson(position) => {
                match self.sheets().iter().position(|(_, sheet)| sheet.after == position) {
                    Some(sheet) => Some(Unit::Question { sheet, question: 0 }),
                    None => self.lesson_after(position),
                }
            }
            Unit::Question { sheet, question } if question + 1 < self.questions(sheet).len() => {
                Some(Unit::Question { sheet, question: question + 1 })
            }
            Unit::Question { sheet, .. } => {
                let (_, sheet) = self.sheets().get(sheet)?;
                self.lesson_after(sheet.after)
            }
            Unit::Practice(number) => Some(Unit::Practice(self.practice_after(Series::Practice, number))),
            Unit::Decision(number) => Some(Unit::Decision(self.practice_after(Series::Decisions, number))),
            Unit::Own => None,
        }
    }

    fn lesson_after(&self, position: usize) -> Option<Unit> {
        let next = position + 1;
        (next < self.lessons().len()).then_some(Unit::Lesson(next))
    }

    /// Records the answer, if the unit is a random question.
    pub fn record_practice(&mut self, unit: Unit, answer: &LessonProgress) {
        let (series, number) = match unit {
            Unit::Practice(number) => (Series::Practice, number),
            Unit::Decision(number) => (Series::Decisions, number),
            Unit::Lesson(_) | Unit::Question { .. } | Unit::Own => return,
        };
        let (last, missed) = self.progress.series_mut(series);
        *last = number.max(*last);
        missed.retain(|missed| *missed != number);
        if answer.missed {
            missed.push(number);
        }
    }

    /// The number of the random question after this one. After some new ones comes one that was missed.
    fn practice_after(&self, series: Series, number: u64) -> u64 {
        let (last, missed) = self.progress.series(series);
        let newest = last.max(number);
        match missed.iter().find(|missed| **missed != number) {
            Some(missed) if number == newest && newest.is_multiple_of(MISSED_EVERY) => *missed,
            _ => newest.saturating_add(1),
        }
    }
}

/// Estimates how many minutes a student needs for these lessons or questions.
pub fn minutes<'l>(lessons: impl IntoIterator<Item = &'l Lesson>) -> usize {
    let total_seconds: usize = lessons.into_iter().map(seconds).sum();
    let rounded = (total_seconds + 30) / 60;
    rounded.max(1)
}

fn seconds(lesson: &Lesson) -> usize {
    const WORDS_A_MINUTE: usize = 200;
    const SECONDS_TO_ANSWER: usize = 20;
    const SECONDS_TO_WATCH_A_PAGE: usize = 3;
    const SECONDS_FOR_A_STEP_OF_A_TASK: usize = 20;
    let pages = &lesson.card_pages;
    let others = [&lesson.prediction.ask, &lesson.prediction.because, &lesson.idea];
    let texts = pages.iter().map(|page| &page.say).chain(others);
    let words: usize = texts.map(|text| words::count(text)).sum();
    let watched = pages.iter().filter(|page| page.when.is_some()).count();
    let steps: usize = lesson.tasks.iter().map(|task| task.solution.len()).sum();
    words * 60 / WORDS_A_MINUTE
        + SECONDS_TO_ANSWER
        + watched * SECONDS_TO_WATCH_A_PAGE
        + steps * SECONDS_FOR_A_STEP_OF_A_TASK
}

/// Returns the name of a question in the progress.
fn question_name(sheet: &str, name: &str) -> String {
    format!("{sheet}.{name}")
}

/// The inspector does not count: a card that selects something introduces it, without its author asking for that.
fn introduces_its_parts(lesson: &Lesson) -> bool {
    lesson.introduced().without(Parts::of(&[Part::Inspector])) != Parts::default()
}

#[cfg(test)]
mod tests {
    use super::{Lesson, Part, Syllabus, Unit, subject};

    #[test]
    fn a_teachers_lesson_hides_parts_only_if_it_introduces_some_itself() {
        let shows_timers = |field: &str| {
            let text = include_str!("../../../docs/lessons.md").split("```").nth(1).expect("an example");
            let text = text.trim_start_matches("json").replace(r#""when": { "leader": true } }"#, field);
            let lesson = Lesson::from_json(&text).expect("a lesson");
            Syllabus::default().parts_before(Unit::Own, &lesson).has(Part::Timers)
        };
        assert!(shows_timers(r#""when": { "leader": true }, "select": "leader" }"#));
        assert!(!shows_timers(r#""when": { "leader": true }, "introduces": ["timers"] }"#));
    }

    #[test]
    fn the_manual_lists_the_course() {
        let manual = include_str!("../../../docs/course.md");
        let syllabus = Syllabus::default();
        let lessons = syllabus.lessons();

        let size = format!("has {} lessons", lessons.len());
        assert!(manual.contains(&size), "docs/course.md must say that the course {size}");

        let mut list = String::new();
        for (number, (name, lesson)) in lessons.iter().enumerate() {
            list += &format!("{number}. {} ({})\n", lesson.title, subject(name));
        }
        // Git may check the file out with the line ends of Windows.
        let manual = manual.replace("\r\n", "\n");
        assert!(manual.contains(&format!("\n\n{list}\n")), "docs/course.md must have this list:\n{list}");
    }
}
