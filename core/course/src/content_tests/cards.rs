//! The run of every lesson shows what its cards and its prediction say.

use serde_json::Value;

use super::claims::claims;
use super::{lessons, screen_of};
use crate::answer::AnswerPart;
use crate::attempt::{Attempt, Page};
use crate::lesson::{Lesson, Question, library, sheets};
use crate::progress::LessonProgress;

/// So a page can be reworded, and the same servers stand out.
#[test]
fn whom_a_page_is_about_does_not_depend_on_its_words() {
    fn reword(value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(reword),
            Value::Object(fields) => fields.iter_mut().for_each(|(name, value)| match value.as_str() {
                Some(text) if ["say", "ask", "because", "idea"].contains(&&**name) => {
                    *value = text.replace("node-", "server ").chars().take(400).collect::<String>().into();
                }
                _ => reword(value),
            }),
            _ => {}
        }
    }
    let subjects = |lesson: &Lesson| {
        let mut attempt = Attempt::new(lesson.clone(), LessonProgress::default());
        Vec::from_iter((0..attempt.pages.len()).map(|position| {
            attempt.go_to(position);
            attempt.subject().map(<[String]>::to_vec)
        }))
    };
    for builtin in library() {
        let (stem, lesson) = (builtin.stem, &builtin.lesson());
        let mut file: Value = serde_json::from_str(builtin.json).expect(stem);
        reword(&mut file);
        assert_eq!(subjects(&Lesson::from_json(&file.to_string()).expect(stem)), subjects(lesson), "{stem}");
    }
}

#[test]
fn a_page_has_messages_in_flight_only_if_it_talks_about_them() {
    for (number, (stem, lesson)) in lessons().into_iter().enumerate() {
        let in_flight = claims(number).in_flight;
        let mut attempt = Attempt::new(lesson, LessonProgress::default());
        while !matches!(attempt.page(), Page::Task(_)) {
            let screen = screen_of(&attempt);
            let timeline = attempt.begin_run().timeline;
            let kinds: Vec<_> = timeline.present().world().flights().map(|it| it.payload.kind()).collect();
            let fits = match in_flight.iter().find(|(listed, _)| *listed == screen) {
                Some((_, named)) => !kinds.is_empty() && kinds.iter().all(|kind| named.contains(kind)),
                None => kinds.is_empty(),
            };
            assert!(
                fits,
                "{stem}, screen {screen:?}: {kinds:?} are in flight, but `in_flight` does not say so"
            );
            attempt.go_to(attempt.position() + 1);
        }
    }
}

/// While every rule is kept, only the wrong clock breaks a property.
#[test]
fn the_runs_keep_every_property() {
    for (stem, lesson) in
        lessons().into_iter().filter(|(_, lesson)| lesson.start.scenario.setup.without.is_empty())
    {
        let mut run = lesson.run();
        run.run_until(lesson.until, &mut Vec::new());
        assert_eq!(
            run.checks().broken(),
            Vec::from_iter((stem == "11_clocks").then_some("linearizability")),
            "{stem}"
        );
    }
}

#[test]
fn the_answers_are_those_that_the_lessons_explain() {
    for (number, (stem, lesson)) in lessons().into_iter().enumerate() {
        assert_eq!(lesson.answer(), Some(claims(number).answer), "{stem}");
    }
}

/// Without a reason in the file, the page only says what has happened in the run.
#[test]
fn every_wrong_choice_has_a_reason_of_its_own() {
    for lesson in lessons_and_questions() {
        let (Question::Choices(choices) | Question::Several(choices)) = &lesson.prediction.answer else {
            continue;
        };
        for (position, choice) in choices.iter().enumerate() {
            let is_explained = choice.why.is_some();
            assert!(
                is_explained || lesson.answer() == Some(vec![AnswerPart::Choice(position)]),
                "{}: {}",
                lesson.title,
                choice.say
            );
        }
    }
}

/// The page makes this check only for a teacher's lesson. It finds an entry in `about` that a screen does not show.
#[test]
fn every_lesson_and_question_passes_the_check_of_a_lesson() {
    for lesson in lessons_and_questions() {
        lesson.verify().unwrap_or_else(|mistakes| panic!("{}: {mistakes}", lesson.title));
    }
}

fn lessons_and_questions() -> Vec<Lesson> {
    let questions = sheets().into_iter().flat_map(|(_, sheet)| sheet.questions).map(|(_, question)| question);
    lessons().into_iter().map(|(_, lesson)| lesson).chain(questions).collect()
}
