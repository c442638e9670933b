//! The course follows the page's language, and what it stores does not.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::Page;
use mini_raft_course::authoring::LessonForm;
use mini_raft_course::lesson::{Lesson, library};
use serde_json::{Map, json};

use super::session;
use crate::i18n::{Catalogue, set_catalogue};
use crate::msg::{CourseMsg, Msg, Unit};
use crate::panels::lesson::view::{LessonView, lesson_view};
use crate::session::{PageSession, choices};
use crate::text::glossary;

fn translate(messages: &[(&str, &str)]) {
    let messages =
        Map::from_iter(messages.iter().map(|(english, words)| ((*english).to_owned(), json!([words]))));
    let catalogue = json!({ "plurals": vec![0; 200], "messages": messages });
    set_catalogue(Some(Catalogue::read(&catalogue.to_string()).expect("a catalogue")));
}

fn card(session: &PageSession) -> LessonView {
    lesson_view(session).expect("a lesson is open")
}

#[test]
fn only_a_lesson_of_the_course_is_translated() {
    let (file, lesson) = (library()[1].json, library()[1].lesson());
    translate(&[(&lesson.title, "标题"), (&lesson.card_pages[0].say, "**第一页**")]);
    let mut session = session();
    session.update(CourseMsg::Open(Unit::Lesson(1)));
    assert_eq!([card(&session).title, card(&session).say], ["标题", "**第一页**"]);
    assert_eq!(session.run().scenario.name, lesson.title);

    session.update(Msg::OpenFile { name: "lesson.json".to_owned(), text: file.to_owned() });
    assert_eq!([card(&session).title, card(&session).say], [&*lesson.title, &*lesson.card_pages[0].say]);
}

#[test]
fn an_answer_follows_the_language_and_is_stored_in_english() {
    let mut session = session();
    session.update(Msg::OpenLink("#lesson=3.2".to_owned()));
    let attempt = &session.course.open().expect("it is open").attempt;
    let page_of_answer = attempt.pages.iter().position(|page| *page == Page::Answer).expect("it has one");
    let english = choices(Unit::Lesson(3), &attempt.lesson, session.world());
    let key = format!("{}\u{4}{}", attempt.lesson.title, english[1].1);
    let right_is = |words| translate(&[(&key, words), ("The answer: **{answer}**.", "答案：**{answer}**。")]);

    right_is("是。");
    session.update(CourseMsg::Answer(vec![AnswerPart::Choice(1)]));
    session.update(CourseMsg::GoTo(page_of_answer));
    let shown = || card(&session).answer.map(|answer| (answer.is_right, answer.right));
    assert_eq!(shown(), Some((Some(true), "答案：**是**。".to_owned())));
    assert_eq!(session.course.open().expect("it is open").progress().said.as_ref(), Some(&english[1].1));
    right_is("對。");
    assert_eq!(shown(), Some((Some(true), "答案：**對**。".to_owned())));
}

#[test]
fn a_random_question_names_its_server_in_every_language() {
    let mut session = session();
    session.update(CourseMsg::Open(Unit::Practice(2)));
    let template = "If {node} crashed now and started again at once, what would it not know any more?";
    let node = session.course.subject(session.run()).expect("it is about a server").remove(0);
    assert_eq!(card(&session).say, template.replace("{node}", &node));
    translate(&[(template, "如果{node}现在崩溃，它会忘记什么？")]);
    assert_eq!(card(&session).say, format!("如果{node}现在崩溃，它会忘记什么？"));
}

#[test]
fn the_glossary_finds_the_spellings_of_a_language_and_the_english_ones() {
    let log = glossary::definition("log").expect("a term");
    translate(&[
        ("spellings\u{4}log, logs", "日志, журнал"),
        ("spellings\u{4}entry, entries", "日志条目，条目"),
        (log.meaning, "日志是更改的列表。"),
    ]);
    let found = |text: &'static str| {
        Vec::from_iter(glossary::mentions(text).into_iter().map(|it| (&text[it.range], it.definition.id)))
    };
    assert_eq!(
        found("把日志条目写入日志A，再看next_index和node-1的条目"),
        [("日志条目", "entry"), ("日志", "log"), ("next_index", "next-index"), ("条目", "entry")]
    );
    assert_eq!(found("Журнал, журналист, the leader"), [("Журнал", "log"), ("leader", "leader")]);
    assert_eq!([glossary::name(log), glossary::meaning(log)], ["日志", "日志是更改的列表。"]);
    assert_eq!(glossary::definition("leader").map(glossary::name), Some("leader"));
}

#[test]
fn the_choices_that_the_page_has_written_for_a_teacher_are_translated() {
    let teacher = super::by_hand::at_c();
    let offered = crate::session::lesson_suggestions(teacher.run());
    let form = LessonForm { goal: offered.goals[0].json.clone(), ..LessonForm::sample() };
    let (file, _) = crate::session::lesson_draft(teacher.run(), &form);
    let lesson = Lesson::from_json(&file).expect("a lesson");
    translate(&[("answer to any question\u{4}Yes.", "是。"), ("answer to any question\u{4}No.", "否。")]);
    let names = choices(Unit::Own, &lesson, teacher.world()).into_iter().map(|(_, name)| name);
    assert_eq!(names.collect::<Vec<_>>(), ["是。", "否。"]);
}
