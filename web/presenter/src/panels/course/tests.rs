use super::view::course_view;
use crate::msg::{CourseMsg, Msg, PageMode, Unit};
use crate::session::{Feature, Leads, PageSession};

fn session_in(mode: PageMode) -> PageSession {
    PageSession::in_mode(mode, 1.0)
}

#[test]
fn a_teacher_finds_each_subject_in_the_list() {
    let items = course_view(&session_in(PageMode::Learn)).items;
    for item in &items {
        assert!(!item.subject.is_empty(), "{} has no subject", item.title);
    }
    for word in ["snapshots", "PreVote", "leases", "joint consensus", "Figure 8"] {
        assert!(items.iter().any(|item| item.subject.contains(word)), "{word}");
    }
}

#[test]
fn the_home_plays_a_free_run_and_leads_back_to_the_lesson_that_was_left() {
    let mut session = session_in(PageMode::Play);
    session.update(Msg::OpenLink("#lesson=1.2".to_owned()));
    session.update(Msg::OpenLink("#lesson=9.2".to_owned()));
    let step = session.course.link();

    session.update(Msg::ShowCourse);
    assert_eq!(session.screen().leads, Leads::Course);
    assert!(session.shows_play_scenario());
    assert!(!session.screen().has(Feature::RequestForm));
    let view = course_view(&session);
    assert_eq!(view.continue_label, "Go on with lesson 9");
    let marked: Vec<Unit> = view.items.iter().filter(|item| item.is_next).map(|item| item.unit).collect();
    assert_eq!(marked, [Unit::Lesson(9)]);

    session.update(CourseMsg::Open(Unit::Lesson(9)));
    assert!(session.shows_lesson());
    assert_eq!(session.course.link(), step);
}

#[test]
fn the_home_opens_from_an_answer_a_message_log_and_the_laboratory() {
    for link in ["#faq=odd", "#messages=example", "#s=default&view=laboratory", "#practice=1"] {
        let mut session = session_in(PageMode::Laboratory);
        session.update(Msg::OpenLink(link.to_owned()));
        session.finish_work();
        session.update(Msg::ShowCourse);
        assert_eq!(session.screen().leads, Leads::Course, "{link}");
    }
}

#[test]
fn the_home_leads_back_to_a_lesson_of_a_teacher() {
    let mut session = session_in(PageMode::Play);
    let lesson = &mini_raft_course::lesson::library()[1];
    session.update(Msg::OpenFile { name: "own.json".to_owned(), text: lesson.json.to_owned() });
    session.update(Msg::ShowCourse);
    assert_eq!(course_view(&session).own_title, Some(lesson.lesson().title));

    session.update(CourseMsg::Open(Unit::Own));
    assert!(session.shows_lesson());
}

#[test]
fn a_sheet_goes_on_at_the_question_that_was_left() {
    let mut session = session_in(PageMode::Play);
    session.update(Msg::OpenLink("#questions=1.4".to_owned()));
    session.update(Msg::ShowCourse);
    assert_eq!(course_view(&session).next, Unit::Question { sheet: 0, question: 3 });
}

#[test]
fn a_new_visit_goes_on_where_the_student_has_stopped() {
    for (links, label) in [
        (&["#lesson=0.99"][..], "Begin lesson 1"),
        (&["#lesson=0.99", "#lesson=1.2"], "Go on with lesson 1"),
        (&["#lesson=0.2", "#lesson=15.2", "#lesson=3.2"], "Go on with lesson 3"),
    ] {
        let mut session = session_in(PageMode::Play);
        links.iter().for_each(|link| session.update(Msg::OpenLink((*link).to_owned())));
        let stored = session.course.sync("").expect("it has progress");
        let mut next_visit = session_in(PageMode::Learn);
        next_visit.course.sync(&stored);
        assert_eq!(course_view(&next_visit).continue_label, label);
    }
}
