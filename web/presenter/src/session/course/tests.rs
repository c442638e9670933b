//! Tests that the progress of several tabs and of files is merged.

use mini_raft_course::lesson::Mark;
use mini_raft_course::progress::LessonProgress;
use mini_raft_protocol::NodeId;

use super::*;
use crate::session::tests::session;

fn progress(course: &Course) -> LessonProgress {
    course.open().expect("a lesson is open").progress().clone()
}

fn note(course: &mut Course, change: impl FnOnce(&mut LessonProgress)) {
    course.change_open(|open| change(&mut open.attempt.state.progress));
}

/// Opens a lesson in a tab that has just read the storage.
fn tab(storage: &str, unit: Unit) -> Course {
    let mut course = Course::default();
    assert_eq!(course.sync(storage), None, "reading changes nothing");
    course.enter(unit, &mut session().player);
    course.has_card = true;
    course
}

/// Merges as the page does. Returns whether the tab has written.
fn sync(course: &mut Course, storage: &mut String) -> bool {
    course.sync(storage).map(|merged| *storage = merged).is_some()
}

#[test]
fn a_second_tab_erases_nothing() {
    let mut storage = String::new();
    let (mut first, mut second) = (tab("", Unit::Lesson(1)), tab("", Unit::Lesson(2)));
    note(&mut first, |progress| progress.solved.push(0));
    sync(&mut first, &mut storage);
    second.change_open(|open| open.attempt.go_to(open.attempt.first_page_of(1)));
    sync(&mut second, &mut storage);
    assert_eq!(progress(&tab(&storage, Unit::Lesson(1))).solved, [0]);
    assert_eq!(progress(&tab(&storage, Unit::Lesson(2))).at, 1);

    // Two tabs that write at the same moment overwrite each other. Each then hears of the other's write.
    let mut overwritten = storage.clone();
    note(&mut first, |progress| progress.solved.push(1));
    sync(&mut first, &mut overwritten);
    second.change_open(|open| open.attempt.go_to(open.attempt.first_page_of(0)));
    sync(&mut second, &mut storage);
    assert!(sync(&mut first, &mut storage) && !sync(&mut second, &mut storage));
    assert_eq!(progress(&tab(&storage, Unit::Lesson(1))).solved, [0, 1]);
    assert_eq!(progress(&tab(&storage, Unit::Lesson(2))).at, 0, "a step back is stored");
}

#[test]
fn two_tabs_with_one_lesson_share_the_answer_and_stay_at_their_steps() {
    let mut storage = String::new();
    let (mut first, mut second) = (tab("", Unit::Lesson(1)), tab("", Unit::Lesson(1)));
    second.change_open(|open| open.attempt.go_to(open.attempt.first_page_of(3)));
    sync(&mut second, &mut storage);
    first.change_open(|open| open.attempt.go_to(open.attempt.first_page_of(1)));
    first.change_open(|open| open.answer(vec![AnswerPart::Mark(Mark::Node(NodeId(1)))]));
    sync(&mut first, &mut storage);
    assert!(!sync(&mut second, &mut storage) && !sync(&mut first, &mut storage), "the tabs come to rest");
    assert_eq!((progress(&first).at, progress(&second).at), (1, 3));
    assert_eq!(progress(&second).said.as_deref(), Some("node-1"));
    assert_eq!(second.open().map(|open| &open.right), first.open().map(|open| &open.right));
}

#[test]
fn an_older_file_adds_to_newer_progress() {
    let mut course = tab("", Unit::Lesson(1));
    note(&mut course, |progress| {
        (progress.at, progress.solved, progress.said) = (4, vec![1], Some("new".to_owned()))
    });
    let file = r#"{"mini_raft_progress":1,"lessons":{
            "01_first_leader":{"at":2,"said":"old","solved":[0]},"another":{"at":3}}}"#;
    assert_eq!(course.merge_file(file), Some(Ok(())));
    let LessonProgress { at, said, solved, .. } = progress(&course);
    assert_eq!((at, said.as_deref(), solved), (4, Some("new"), vec![1, 0]));
    assert_eq!(course.syllabus.progress_in("another").at, 3);
    assert!(course.open().is_some());
}
