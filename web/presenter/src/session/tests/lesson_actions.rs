//! In a lesson, the picture takes the student's answers, and actions that no card asks for.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::{Action, Attempt};
use mini_raft_course::lesson::{Mark, Question};
use mini_raft_sim::cluster::Event;

use super::fake_browser::Tab;
use super::*;
use crate::msg::{BranchMsg, Unit};
use crate::panels::lesson::picture_choices::{choose, picture_choices};
use crate::panels::lesson::view::{LessonView, lesson_view};
use crate::test_support::random_runs::set;

pub(super) fn attempt(session: &PageSession) -> &Attempt {
    &session.course.open().expect("a lesson is open").attempt
}

pub(super) fn card(session: &PageSession) -> LessonView {
    lesson_view(session).expect("a lesson is open")
}

pub(super) fn says_changed(session: &PageSession) -> bool {
    card(session).state.words.contains("changed the run")
}

pub(super) fn turn_to(session: &mut PageSession, (lesson, position): (usize, usize)) {
    session.update(CourseMsg::Open(Unit::Lesson(lesson)));
    session.update(CourseMsg::GoTo(position));
}

/// Returns the lesson and the position of each page of the course that is wanted.
pub(super) fn pages(
    session: &mut PageSession,
    is_wanted: impl Fn(&PageSession) -> bool,
) -> Vec<(usize, usize)> {
    let mut found = Vec::new();
    for lesson in 0..session.course.syllabus.lessons().len() {
        turn_to(session, (lesson, 0));
        for position in 0..attempt(session).pages.len() {
            session.update(CourseMsg::GoTo(position));
            if is_wanted(session) {
                found.push((lesson, position));
            }
        }
    }
    assert!(!found.is_empty());
    found
}

/// Plays to the end of the page, and returns all that tells where the student is then.
fn outcome(session: &mut PageSession) -> (LessonView, Micros, Option<Event>, Vec<(Micros, Command)>) {
    play_until(session, "the end of the page", |session| !session.player.is_playing());
    let journal = session.run().timeline().journal().to_vec();
    (card(session), session.now(), session.past().events.back().cloned(), journal)
}

#[test]
fn after_any_other_action_the_card_says_so_and_its_button_returns_to_the_lessons_run() {
    let mut session = session();
    let is_card = |session: &PageSession| matches!(session.page(), Some(Page::Card(_) | Page::Answer));
    for page in pages(&mut session, is_card) {
        turn_to(&mut session, page);
        assert!(!says_changed(&session), "{page:?}");
        session.update(CourseMsg::Proceed);
        let expected = outcome(&mut session);

        turn_to(&mut session, page);
        // A card that only has text may invite requests.
        let is_down = session.world().machines()[0].status() == Status::Crashed;
        let power = if is_down { ClusterMsg::Restart(0) } else { ClusterMsg::Crash(0) };
        let other = if attempt(&session).is_only_text() { power } else { set("lake", "Garda") };
        session.update(other);
        assert!(says_changed(&session) && !session.player.is_playing(), "{page:?}");
        session.update(BranchMsg::Undo);
        assert!(!says_changed(&session), "{page:?}");
        session.update(BranchMsg::Redo);
        assert!(says_changed(&session), "{page:?}");
        session.update(CourseMsg::Proceed);
        assert_eq!(outcome(&mut session), expected, "{page:?}");
    }
}

/// Returns a tab at a page that begins with a crash and then goes on, and the server that crashes.
fn before_a_crash() -> (Tab, u32) {
    (Tab::at("#lesson=0.5"), 2)
}

#[test]
fn the_same_action_on_another_server_changes_the_run_and_a_reload_still_says_so() {
    let (mut tab, node) = before_a_crash();
    tab.send(ClusterMsg::Crash(u32::from(node == 0)));
    assert!(says_changed(&tab.session) && !tab.session.player.is_playing());
    tab.reload();
    assert!(says_changed(&tab.session));
}

#[test]
fn an_action_during_playback_pauses_and_the_button_returns_even_if_the_student_plays_on() {
    let (mut tab, node) = before_a_crash();
    tab.send(CourseMsg::Proceed);
    let expected = outcome(&mut tab.session);

    let (mut tab, _) = before_a_crash();
    tab.send(CourseMsg::Proceed);
    tab.send(ClusterMsg::Crash(u32::from(node == 0)));
    assert!(says_changed(&tab.session) && !tab.session.player.is_playing());
    tab.send(PlaybackMsg::Play);
    tab.send(CourseMsg::Proceed);
    assert_eq!(outcome(&mut tab.session), expected);
}

#[test]
fn to_select_what_the_button_would_select_counts_as_the_button() {
    let mut session = session();
    let action = |session: &PageSession| attempt(session).action(session.run().present());
    for page in pages(&mut session, |session| matches!(action(session), Action::Select(_))) {
        turn_to(&mut session, page);
        session.update(CourseMsg::Proceed);
        let wanted = session.selection.current();

        turn_to(&mut session, page);
        session.update(SelectionMsg::Select(Selection::Nothing));
        assert_ne!(action(&session), Action::Next, "{page:?}");
        session.update(SelectionMsg::Select(wanted));
        assert_eq!(action(&session), Action::Next, "{page:?}");
    }
}

#[test]
fn each_server_and_entry_among_the_choices_can_be_chosen_in_the_picture_until_the_answer() {
    let mut session = session();
    let syllabus = &session.course.syllabus;
    let mut units: Vec<Unit> = (0..syllabus.lessons().len()).map(Unit::Lesson).collect();
    for sheet in 0..syllabus.sheets().len() {
        units.extend((0..syllabus.questions(sheet).len()).map(|question| Unit::Question { sheet, question }));
    }
    let mut objects = Vec::new();
    for unit in units.into_iter().chain((1..=3).map(Unit::Practice)) {
        session.update(CourseMsg::Open(unit));
        while session.page() != Some(Page::Question) {
            assert_eq!(picture_choices(&session), Default::default(), "{unit:?}");
            session.update(CourseMsg::Turn(Direction::Next));
        }
        let question = card(&session).question.expect("it is asked");
        let in_picture = picture_choices(&session);
        for (part, _) in &question.choices {
            let object = match (part, &attempt(&session).lesson.prediction.answer) {
                (AnswerPart::Mark(Mark::Node(node)), _) => Selection::Node(node.0),
                (
                    AnswerPart::Mark(Mark::Entry(id)),
                    Question::Removed(node) | Question::CouldBeLost(node) | Question::Forgotten(node),
                ) => {
                    assert_eq!(in_picture.at(Selection::Node(node.0)), None, "{unit:?}: it keeps its menu");
                    Selection::Entry { node: node.0, index: id.index.0 }
                }
                _ => continue,
            };
            assert_eq!((in_picture.at(object), in_picture.many), (Some(part), question.many), "{unit:?}");
            objects.push(object);
        }
        session.update(CourseMsg::Answer(Vec::new()));
        assert_eq!(picture_choices(&session), Default::default(), "{unit:?}");
    }
    assert!(objects.iter().any(|object| matches!(object, Selection::Node(_))));
    assert!(objects.iter().any(|object| matches!(object, Selection::Entry { .. })));
}

#[test]
fn a_second_click_takes_back_one_of_many_choices_but_not_the_only_one() {
    for (many, expected) in [(true, [0, 2].as_slice()), (false, &[1])] {
        let mut answer = Vec::new();
        for position in [0, 2, 1, 1] {
            choose(&mut answer, &AnswerPart::Choice(position), many);
        }
        assert_eq!(answer, expected.iter().copied().map(AnswerPart::Choice).collect::<Vec<_>>());
    }
}

#[test]
fn practice_says_why_it_returns_to_a_question() {
    let mut session = at_link("#practice=1");
    let mut seen = Vec::new();
    for _ in 0..5 {
        let label = card(&session).step_label;
        session.update(CourseMsg::Answer(Vec::new()));
        seen.push(format!("{label}: {}", card(&session).button.name));
        session.update(CourseMsg::Proceed);
    }
    let expected = [
        "Practice 1: Next question",
        "Practice 2: Next question",
        "Practice 3: Retry a missed question",
        "Practice 1 · missed before: Next question",
        "Practice 4: Next question",
    ];
    assert_eq!(seen, expected);
}

#[test]
fn a_server_that_cannot_win_now_is_told_each_repair_that_it_needs() {
    let (mut session, leader) = led();
    session.update(PlaybackMsg::RunTo { at_us: session.now().0 + 100_000 });
    let node = (leader + 1) % 5;
    let words = |session: &PageSession| {
        text::what_if::once_back(session.world(), &session.world().machines()[node as usize])
    };
    session.update(ClusterMsg::Isolate(node));
    assert_eq!(words(&session), "It could win once the links heal.");
    session.update(ClusterMsg::Crash(node));
    assert_eq!(words(&session), "It could win once it is back and its links heal.");
    session.update(ClusterMsg::HealAll);
    assert_eq!(words(&session), "It could win once it is back.");
    session.update(ClusterMsg::Restart(node));
    for other in 1..=3 {
        session.update(ClusterMsg::Crash((node + other) % 5));
    }
    assert_eq!(words(&session), "It could win once enough servers are back.");
    session.update(ClusterMsg::Isolate(node));
    assert_eq!(words(&session), "It could win once enough servers are back and the links heal.");
}
