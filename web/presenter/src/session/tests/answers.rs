//! Answers are stored as values.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::Page;
use serde_json::{Value, json};

use super::session;
use crate::msg::{CourseMsg, Direction, Msg};
use crate::panels::lesson::view::{AnswerView, ChoiceSign, lesson_view};
use crate::session::PageSession;
use crate::session::course::stored_answers;

impl PageSession {
    /// Answers the open question with the choices that have these words.
    pub(crate) fn answer_with(&mut self, words: &[&str]) {
        let question = &self.course.open().expect("a question is open").attempt.lesson.prediction.answer;
        let parts = words.iter().flat_map(|words| stored_answers::read(words, question).expect(words));
        let answer = CourseMsg::Answer(parts.collect());
        self.update(answer);
    }
}

/// Returns the page of the answer in lesson 3, whose second choice is right, for this stored progress.
fn shown(progress: &Value) -> AnswerView {
    let mut session = session();
    let file = json!({"mini_raft_progress": 1, "lessons": {"03_two_leaders": progress}});
    assert_eq!(session.course.merge_file(&file.to_string()), Some(Ok(())));
    session.update(Msg::OpenLink("#lesson=3".to_owned()));
    let pages = &session.course.open().expect("it is open").attempt.pages;
    session.update(CourseMsg::GoTo(pages.iter().position(|page| *page == Page::Answer).expect("it has one")));
    lesson_view(&session).and_then(|view| view.answer).expect("it is answered")
}

#[test]
fn a_stored_answer_does_not_depend_on_its_words() {
    let mut session = session();
    session.update(Msg::OpenLink("#lesson=3.2".to_owned()));
    session.update(CourseMsg::Answer(vec![AnswerPart::Choice(0)]));
    let file: Value = serde_json::from_str(&session.course.download().text).expect("it is JSON");
    let stored = &file["lessons"]["03_two_leaders"];
    assert_eq!((&stored["answer"], &stored["missed"]), (&json!([{"choice": 0}]), &json!(true)));

    let translated = json!({"answer": stored["answer"], "said": "是", "missed": true});
    let only_words = json!({"said": stored["said"], "missed": true});
    for progress in [stored, &translated, &only_words] {
        let signs = Vec::from_iter(shown(progress).choices.iter().map(|choice| choice.sign));
        assert_eq!(signs, [ChoiceSign::Mistaken, ChoiceSign::Right], "{progress}");
    }
}

#[test]
fn a_stored_answer_is_found_after_its_choice_got_other_words() {
    let mut session = session();
    let answer = json!({"said": "No, its requests keep their timers from ending.", "missed": true});
    let file = json!({"mini_raft_progress": 1, "lessons": {"14_questions.stubborn-candidate": answer}});
    assert_eq!(session.course.merge_file(&file.to_string()), Some(Ok(())));
    session.update(Msg::OpenLink("#questions=3.3".to_owned()));
    session.update(CourseMsg::Turn(Direction::Next));
    let choices = lesson_view(&session).and_then(|view| view.answer).expect("it is answered").choices;
    let signs = Vec::from_iter(choices.iter().map(|choice| choice.sign));
    assert_eq!(signs, [ChoiceSign::Right, ChoiceSign::Mistaken, ChoiceSign::Wrong]);
}

#[test]
fn an_answer_to_other_choices_keeps_its_verdict() {
    for (choice, missed) in [(0, false), (1, true), (7, true)] {
        let answer = shown(&json!({"answer": [{"choice": choice}], "said": "Maybe.", "missed": missed}));
        assert_eq!(answer.is_right, Some(!missed), "{choice}");
        assert!(answer.verdict.contains("“Maybe”"), "{}", answer.verdict);
    }
}
