//! A session that is restored from a bookmark goes on like the one that was saved.

use std::assert_matches;

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::authoring::LessonForm;
use mini_raft_protocol::rng::Rng;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::kv::Op;
use mini_raft_sim::scenario::library;
use mini_raft_sweep::short_or_full;

use super::recordings::recording;
use super::*;
use crate::msg::{BranchMsg, ByHandMsg, ClusterMsg, CourseMsg, Msg, PlaybackMsg, RunSlot, Unit};
use crate::panels::by_hand::view::by_hand_view;
use crate::panels::logs::view::log_view;
use crate::test_support::random_runs::lectures::{self, lecture, random_move};

/// Returns the session of a page that was loaded again.
pub(super) fn reloaded(before: &mut PageSession) -> PageSession {
    let text = bookmark_text(before);
    restored(before, &text).expect(&text)
}

fn bookmark_text(session: &mut PageSession) -> String {
    session.save();
    serde_json::to_string(&session.player.slots.get(session.slot())).expect("it can be written")
}

/// Opens a bookmark in a new session, in the slot and in the mode of `before`.
fn restored(before: &PageSession, text: &str) -> Option<PageSession> {
    let mut after = session();
    after.course.sync(&before.course.download().text);
    for slot in named_slots(before) {
        if let Some(bookmark) = before.player.slots.get(&slot) {
            after.player.slots.put(&slot, &bookmark);
        }
    }
    let slot = match before.slot() {
        RunSlot::Numbered(_) => after.player.slots.new_slot(),
        slot => slot.clone(),
    };
    after.player.slots.put(&slot, &serde_json::from_str(text).expect("it can be read"));
    let is_shown = after.go(&slot, before.mode());
    after.finish_work();
    is_shown.then_some(after)
}

fn named_slots(session: &PageSession) -> Vec<RunSlot> {
    let mut slots = vec![RunSlot::Play, RunSlot::Lecture];
    for (name, lesson) in session.course.syllabus.lessons() {
        slots.push(RunSlot::Lesson((*name).to_owned()));
        slots.extend((0..lesson.tasks.len()).map(|task| RunSlot::Task { lesson: (*name).to_owned(), task }));
    }
    slots
}

pub(super) fn assert_same(before: &PageSession, after: &PageSession) {
    let state = |session: &PageSession| {
        let last_event = session.past().events.back().cloned();
        (
            session.now(),
            last_event,
            session.run().branches().save(),
            // A lesson opens paused.
            session.player.is_playing() && session.slot().lesson().is_none(),
            session.standing(),
            session.faq_entry().map(|entry| &entry.id),
            session.course.open().map(|open| open.unit),
            session.run().scenario.clone(),
        )
    };
    assert_eq!(state(before), state(after));
    let screen = |it: &PageSession| (it.mode(), it.stage().nodes, log_view(it, 12).rows, by_hand_view(it));
    assert_eq!(screen(before), screen(after));
    assert_eq!(before.run().branch_milestones(), after.run().branch_milestones());
    assert_eq!((before.page(), before.progress()), (after.page(), after.progress()));
}

/// Asserts that a reload changes neither the present nor what Undo and Redo do.
fn assert_survives_reload(before: &mut PageSession) {
    let mut after = reloaded(before);
    assert_same(before, &after);
    for msg in [BranchMsg::Undo, BranchMsg::Redo] {
        before.update(msg.clone());
        after.update(msg);
        assert_same(before, &after);
    }
}

/// Returns the page of a student who solves a task by hand.
fn task_by_hand() -> PageSession {
    let teacher = by_hand::at_c();
    let goal = lesson_suggestions(teacher.run()).goals.pop().expect("a goal").json;
    let (text, _) = lesson_draft(teacher.run(), &LessonForm { goal, ..LessonForm::sample() });
    let mut student = by_hand::opened(Msg::OpenFile { name: "lesson.json".to_owned(), text });
    let pages = &student.course.open().expect("it is open").attempt.pages;
    student.update(CourseMsg::GoTo(pages.iter().position(|it| *it == Page::Task(0)).expect("a task")));
    student
}

#[test]
fn random_lectures_and_tasks_by_hand_survive_a_reload_at_any_moment() {
    for seed in 0..short_or_full(12, 48) {
        let mut session = match seed % 6 {
            0 => task_by_hand(),
            1 => by_hand::opened(Msg::OpenLink("#s=paper_figure8_d&t=118000".to_owned())),
            _ => lecture(seed),
        };
        assert!(session.run().is_by_hand());
        let mut rng = Rng::new(seed);
        for _ in 0..20 {
            let wanted = random_move(session.world(), &mut rng);
            match rng.below(10) {
                0 => session.update(BranchMsg::Undo),
                1 => session.update(ByHandMsg::GoTo(session.run().moves_begun() / 2)),
                2 => session.update(ByHandMsg::Make(wanted)),
                _ => lectures::make(&mut session, wanted),
            }
            if rng.chance(0.3) && session.refused_move().is_none() {
                assert_survives_reload(&mut session);
            }
        }
    }
}

fn play_for(session: &mut PageSession, us: u64) {
    let until = session.now().0 + us;
    session.update(PlaybackMsg::Play);
    play_until(session, "time passes", |session| session.now().0 >= until);
}

#[test]
fn a_run_keeps_its_branches_and_what_can_be_undone() {
    let (mut before, leader) = led();
    let op = Op::Set { key: "città".into(), value: "\"Oslo\"".into() };
    before.update(ClusterMsg::Request { op, to: None, once: false });
    before.update(ClusterMsg::Isolate(leader));
    let isolated_at = before.now().0;
    play_for(&mut before, 900_000);
    before.update(PlaybackMsg::Seek { at_us: isolated_at + 100_000 });
    before.update(ClusterMsg::Crash(leader));
    before.update(BranchMsg::Rename { branch: 1, name: "crash".to_owned() });
    play_for(&mut before, 200_000);
    before.update(ClusterMsg::Clock { node: 0, rate: 1.25 });
    before.update(BranchMsg::Undo);
    before.update(PlaybackMsg::StepBack);

    let mut after = reloaded(&mut before);
    assert_same(&before, &after);
    assert_eq!(after.run().branches().others().count(), 2);
    for msg in [
        Msg::Branch(BranchMsg::Redo),
        Msg::Playback(PlaybackMsg::StepForward),
        Msg::Branch(BranchMsg::Switch(0)),
        Msg::Branch(BranchMsg::Undo),
        Msg::Branch(BranchMsg::Undo),
    ] {
        before.update(msg.clone());
        after.update(msg);
        assert_same(&before, &after);
    }
}

#[test]
fn every_scenario_and_counterexample_continues() {
    let links = library().iter().map(|builtin| format!("#s={}&t=150000", builtin.stem));
    for link in links.chain(["#break=log-up-to-date".to_owned()]) {
        let mut before = session();
        before.update(Msg::OpenLink(link.clone()));
        before.update(BranchMsg::LeaveOut(0));
        let after = reloaded(&mut before);
        assert_same(&before, &after);
        assert_eq!(
            (before.library.menu(before.run()).1, before.counterexample().is_some()),
            (after.library.menu(after.run()).1, after.counterexample().is_some()),
            "{link}"
        );
    }
}

#[test]
fn every_task_continues_and_a_shown_solution_solves_nothing() {
    for lesson in 0..session().course.syllabus.lessons().len() {
        let mut before = session();
        before.update(CourseMsg::Open(Unit::Lesson(lesson)));
        let pages = before.course.open().expect("it is open").attempt.pages.clone();
        for step in (0..pages.len()).filter(|step| matches!(pages[*step], Page::Task(_))) {
            before.update(CourseMsg::GoTo(step));
            before.update(CourseMsg::Show);
            play_until(&mut before, "the solution", |session| !session.player.is_playing());
            let after = reloaded(&mut before);
            assert_same(&before, &after);
            assert_matches!(after.standing(), Some(Standing::Met(_)));
            assert!(after.progress().solved.is_empty());
        }
    }
}

#[test]
fn the_run_of_a_lesson_that_begins_with_other_logs_now_is_not_restored() {
    let mut before = session();
    before.update(CourseMsg::Open(Unit::Lesson(6)));
    let text = bookmark_text(&mut before);
    let restores = |text: &str| restored(&before, text).is_some();
    assert!(restores(&text));
    assert!(!restores(&text.replace("[1,2,2]", "[1,2]")));
}

#[test]
fn the_answers_in_a_teachers_lesson_and_in_practice_stay() {
    let mut teacher = session();
    teacher.update(Msg::OpenLink("#s=initial_election&t=0".to_owned()));
    teacher.update(ClusterMsg::TimeOut(2));
    play_for(&mut teacher, 100_000);
    let goal = lesson_suggestions(teacher.run()).goals[0].json.clone();
    let (text, _) = lesson_draft(teacher.run(), &LessonForm { goal, ..LessonForm::sample() });
    for open in
        [Msg::OpenFile { name: "lesson.json".to_owned(), text }, Msg::OpenLink("#practice=3".to_owned())]
    {
        let mut before = session();
        before.update(open);
        while before.page() != Some(Page::Question) {
            before.update(CourseMsg::Turn(Direction::Next));
        }
        before.update(CourseMsg::Answer(vec![AnswerPart::Choice(1)]));
        let after = reloaded(&mut before);
        assert_same(&before, &after);
        assert_eq!(after.progress().answer, Some(vec![AnswerPart::Choice(1)]));
        let right = |session: &PageSession| session.course.open().expect("it is open").right.clone();
        assert_eq!(right(&before), right(&after));
    }
}

#[test]
fn a_run_that_is_too_long_to_play_again_keeps_its_later_steps() {
    let (mut session, leader) = led();
    session.update(ClusterMsg::Crash(leader));
    let (setup, saved) = (session.world().setup(), session.run().branches().save());
    let mut restoration = session.run().branches().restore(setup, &saved, 10).expect("it was saved");
    let restored = restoration.advance(|_, _| ()).expect("ten events are one part");
    assert!(restored.timeline().end() < session.now());
    assert_eq!(restored.timeline().journal(), session.run().timeline().journal());
    assert!(session.run().branches().restore(setup, "{}", 10).is_none());
}

#[test]
fn after_a_reload_the_page_asks_to_open_the_recording_again() {
    let mut before = session();
    before.update(Msg::OpenFile { name: "night.jsonl".to_owned(), text: recording() });
    before.finish_work();
    assert!(reloaded(&mut before).notice().title.contains("Open night.jsonl again"));
}

#[test]
fn a_run_that_another_form_of_a_lesson_has_saved_is_not_restored() {
    let mut before = session();
    before.update(Msg::OpenLink("#lesson=12.5".to_owned()));
    let text = bookmark_text(&mut before);
    let restores = |text: &str| restored(&before, text).is_some();
    assert!(restores(&text));
    assert!(!restores(&text.replace("door", "gate")));
}
