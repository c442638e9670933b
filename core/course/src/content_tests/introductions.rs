//! The course uses no term and no action before it has introduced them.

use std::collections::BTreeSet;

use mini_raft_sim::cluster::{Command, Target};
use mini_raft_sim::judge::Judge;
use mini_raft_sim::scenario::{Action, Step};

use super::{lessons, run_of};
use crate::attempt::{Page, pages};
use crate::glossary::mentions;
use crate::lesson::{Lesson, Question, sheets};
use crate::parts::Part;
use crate::syllabus::{Syllabus, Unit, minutes};
use crate::words::{self, PAGE_WORDS};

/// A student who reads the course from its beginning.
#[derive(Default)]
struct Reader {
    known: BTreeSet<&'static str>,
    /// The terms that came too early, each with its text.
    surprises: Vec<String>,
}

impl Reader {
    fn read(&mut self, text: &str) {
        let unknown = mentions(text).into_iter().filter(|it| !self.known.contains(it.definition.id));
        self.surprises.extend(unknown.map(|it| format!("{}: {text}", it.definition.id)));
    }

    fn read_question(&mut self, lesson: &Lesson) {
        self.read(&lesson.prediction.ask);
        if let Question::Choices(choices) | Question::Several(choices) = &lesson.prediction.answer {
            choices.iter().for_each(|choice| self.read(&choice.say));
        }
    }

    fn read_lesson(&mut self, lesson: &Lesson) {
        for page in pages(lesson) {
            match page {
                Page::Card(card) => {
                    let page = &lesson.card_pages[card];
                    self.known.extend(page.introduces.terms.iter().copied());
                    [&page.say].into_iter().chain(&page.button).for_each(|text| self.read(text));
                }
                Page::Question => self.read_question(lesson),
                Page::Answer => {
                    self.read(&lesson.prediction.because);
                    if let Question::Choices(choices) | Question::Several(choices) = &lesson.prediction.answer
                    {
                        choices.iter().flat_map(|choice| &choice.why).for_each(|why| self.read(why));
                    }
                }
                Page::Task(task) => {
                    let task = &lesson.tasks[task];
                    self.known.extend(task.introduces.terms.iter().copied());
                    task.part_names.iter().flatten().for_each(|name| self.read(name));
                    let reasons = task.forbid.iter().map(|forbidden| &forbidden.why);
                    [&task.say]
                        .into_iter()
                        .chain(&task.hints)
                        .chain(reasons)
                        .chain(task.remarks().map(|remark| &remark.say))
                        .for_each(|text| self.read(text));
                }
                Page::Idea => self.read(&lesson.idea),
            }
        }
    }
}

#[test]
fn no_text_uses_a_term_before_its_introduction() {
    let (mut reader, sheets) = (Reader::default(), sheets());
    for (number, (_, lesson)) in lessons().iter().enumerate() {
        // The title stands above the first page.
        reader.read(&lesson.title);
        reader.read_lesson(lesson);
        for (_, sheet) in sheets.iter().filter(|(_, sheet)| sheet.after == number) {
            for (_, question) in &sheet.questions {
                reader.read(&question.title);
                reader.read_question(question);
                reader.read(&question.prediction.because);
            }
        }
    }
    assert!(reader.surprises.is_empty(), "{}", reader.surprises.join("\n"));
}

#[test]
fn a_page_that_introduces_a_term_uses_it() {
    for (stem, lesson) in lessons() {
        for page in &lesson.card_pages {
            let used: Vec<_> = mentions(&page.say).iter().map(|it| it.definition.id).collect();
            for id in &page.introduces.terms {
                assert!(used.contains(id), "{stem}: {id}: {}", page.say);
            }
        }
    }
}

/// Without these, a student cannot go on to another text about Raft.
#[test]
fn the_course_names_the_usual_terms_once_each() {
    let lessons = lessons();
    for term in [
        "consensus",
        "quorum",
        "split brain",
        "state machine",
        "deterministic",
        "log matching",
        "RequestVote",
        "AppendEntries",
    ] {
        let pages = lessons.iter().flat_map(|(_, lesson)| &lesson.card_pages);
        let in_bold = pages.filter(|page| page.say.contains(&format!("**{term}**"))).count();
        assert_eq!(in_bold, 1, "exactly one page must introduce \"{term}\" in bold");
    }
}

#[test]
fn the_first_sheet_follows_the_rule_that_it_asks_about() {
    let lessons = lessons();
    let mut pages = lessons[..=sheets()[0].1.after].iter().flat_map(|(_, lesson)| &lesson.card_pages);
    assert!(pages.any(|page| page.say.contains("**log matching**")));
}

/// The page cites the paper with the answer to each question in which the student is a server.
#[test]
fn the_first_answer_that_cites_the_paper_introduces_it() {
    let mut questions = sheets().into_iter().flat_map(|(_, sheet)| sheet.questions);
    let first =
        questions.find(|(_, question)| matches!(question.prediction.answer, Question::Decides { .. }));
    assert!(first.expect("there is one").1.prediction.because.contains("**Raft paper**"));
}

#[test]
fn the_list_says_that_the_course_takes_about_an_hour() {
    let of_lessons: usize = lessons().iter().map(|(_, lesson)| minutes([lesson])).sum();
    let of_sheets: usize = sheets().iter().map(|(_, it)| minutes(it.questions.iter().map(|it| &it.1))).sum();
    assert!(
        (50..=60).contains(&(of_lessons + of_sheets)),
        "the course takes {of_lessons} + {of_sheets} minutes"
    );
}

#[test]
fn pages_are_short() {
    for (stem, lesson) in lessons() {
        let cards = lesson.card_pages.iter().map(|page| &page.say);
        let tasks = lesson.tasks.iter().map(|task| &task.say);
        for text in cards.chain(tasks).chain([&lesson.prediction.because, &lesson.idea]) {
            assert!(words::count(text) <= PAGE_WORDS, "{stem}: {text}");
        }
    }
}

/// Returns the parts of the page with which a student gives this command.
fn parts_for(command: &Command) -> Vec<Part> {
    let part = Part::of_action(Action::of(command));
    match command {
        Command::Request { to: Target::Leader, once: false, .. } => vec![part, Part::Requests],
        Command::Request { .. } => vec![part, Part::Requests, Part::RequestOptions],
        _ => vec![part],
    }
}

/// Returns the steps of a page's button: those after the moment of the pages before it, up to its own.
fn steps_of_button(lesson: &Lesson, card: usize) -> Vec<&Step> {
    let page = &lesson.card_pages[card];
    let (start, steps, until) = run_of(lesson, page.scene);
    let moment_after = |pages: usize| {
        let in_this_run = lesson.card_pages[..pages].iter().filter(|other| other.scene == page.scene);
        let checks = in_this_run.filter_map(|page| page.when.clone()).collect();
        let run = start.play(steps, checks, until).expect("a short run");
        run.judges().iter().filter_map(Judge::met_at).max().unwrap_or(start.at)
    };
    let (from, to) = (moment_after(card), moment_after(card + 1));
    steps.iter().filter(|step| from < step.at && step.at <= to).collect()
}

/// A button may send a request before the student has the form, but its client must be on the stage.
#[test]
fn buttons_and_solutions_use_only_actions_that_are_shown() {
    let syllabus = Syllabus::default();
    for (number, (stem, lesson)) in syllabus.lessons().iter().enumerate() {
        let mut shown = syllabus.parts_before(Unit::Lesson(number), lesson);
        for (card, page) in lesson.card_pages.iter().enumerate() {
            shown = shown.union(page.introduces.parts);
            for step in steps_of_button(lesson, card) {
                let is_request = matches!(step.command, Command::Request { .. });
                for part in if is_request { vec![Part::Clients] } else { parts_for(&step.command) } {
                    assert!(shown.has(part), "{stem}: {part:?} is hidden: {}", page.say);
                }
            }
        }
        for task in &lesson.tasks {
            shown = shown.union(task.introduces.parts);
            if task.introduces.parts.has(Part::TimerSettings) {
                // No step can set the timers. The page's tests of the settings solve this task as a student does.
                continue;
            }
            for part in task.solution.iter().flat_map(|step| parts_for(&step.command)) {
                assert!(shown.has(part), "{stem}: {part:?} is hidden: {}", task.say);
            }
        }
    }
}
