//! *Show me* owns an attempt only while one of its moves remains, and says when it has stopped.

use mini_raft_course::parts::Part;
use mini_raft_sim::scenario::Action;

use super::fake_browser::Tab;
use super::lesson_actions::{attempt, card, pages, turn_to};
use super::*;
use crate::msg::{BranchMsg, is_you};
use crate::test_support::random_runs::set;

const YOUR_TURN: &str = "“Show me” has stopped. Now it is your turn.";
const STOPPED: &str = "“Show me” has stopped. Start over to do it yourself.";
const ONE_WAY: &str = "That is one way to do it.";

fn words(session: &PageSession) -> String {
    card(session).state.words
}

fn move_count(session: &PageSession) -> usize {
    session.run().timeline().journal().len() - session.run().scenario.steps.len()
}

fn play_to_pause(session: &mut PageSession) {
    session.update(PlaybackMsg::Play);
    play_until(session, "a pause", |session| !session.player.is_playing());
}

fn show_and_undo(session: &mut PageSession, moves_left: usize) {
    session.update(CourseMsg::Show);
    play_to_pause(session);
    assert_eq!(words(session), ONE_WAY);
    for _ in moves_left..move_count(session) {
        session.update(BranchMsg::Undo);
    }
}

/// Undo returns to the moment of the first move, so the student makes the very same moves.
#[test]
fn an_attempt_is_the_students_once_all_shown_moves_are_undone() {
    for reloads in [false, true] {
        let mut tab = Tab::at("#lesson=2.5");
        show_and_undo(&mut tab.session, 0);
        assert_eq!((&*words(&tab.session), card(&tab.session).offers_help), (YOUR_TURN, true));
        for msg in [ClusterMsg::Crash(3), ClusterMsg::Crash(4), set("city", "Rome")] {
            tab.send(msg);
            if reloads {
                tab.reload();
                tab.send(CourseMsg::Turn(Direction::Previous));
                tab.send(CourseMsg::Turn(Direction::Next));
            }
        }
        play_to_pause(&mut tab.session);
        assert_eq!((&*words(&tab.session), tab.session.progress().solved), ("Solved.", vec![0]));
    }
}

#[test]
fn a_step_past_a_move_of_show_me_ends_it_and_says_so() {
    let mut session = at_link("#lesson=1.5");
    session.update(CourseMsg::Show);
    session.update(PlaybackMsg::TogglePlay);
    session.update(PlaybackMsg::StepForward);
    assert_eq!((&*words(&session), move_count(&session)), (YOUR_TURN, 0));
}

#[test]
fn an_attempt_does_not_count_while_one_shown_move_remains() {
    let mut session = at_link("#lesson=2.5");
    show_and_undo(&mut session, 1);
    assert_eq!(words(&session), STOPPED);
    session.update(ClusterMsg::Crash(4));
    session.update(set("city", "Rome"));
    play_to_pause(&mut session);
    assert_eq!((&*words(&session), session.progress().solved), (ONE_WAY, vec![]));
}

#[test]
fn in_every_task_undo_gives_the_turn_to_the_student_and_redo_earns_nothing() {
    let mut session = session();
    for page in pages(&mut session, |session| matches!(session.page(), Some(Page::Task(_)))) {
        turn_to(&mut session, page);
        // A timeout is no step: Undo returns to the run before it.
        if attempt(&session).setup_of_solution().is_some() {
            continue;
        }
        show_and_undo(&mut session, 0);
        assert_eq!(words(&session), YOUR_TURN, "{page:?}");
        for _ in attempt(&session).steps_to_demonstrate() {
            session.update(BranchMsg::Redo);
        }
        assert!(card(&session).state.is_remark, "{page:?}");
        play_to_pause(&mut session);
        assert_eq!((&*words(&session), session.progress().solved), (ONE_WAY, vec![]), "{page:?}");
    }
}

#[test]
fn an_interrupted_solution_says_that_it_has_stopped_and_can_be_shown_again() {
    let interruptions: [fn(&mut Tab); 4] = [
        Tab::reload,
        |tab| {
            tab.send(CourseMsg::Turn(Direction::Previous));
            tab.send(CourseMsg::Turn(Direction::Next));
        },
        |tab| {
            tab.send(Msg::SwitchMode(PageMode::Laboratory));
            tab.send(Msg::SwitchMode(PageMode::Learn));
        },
        |tab| {
            tab.send(Msg::ShowCourse);
            assert!(tab.back());
        },
    ];
    for (case, interrupt) in interruptions.into_iter().enumerate() {
        for (moves, expected) in [(0, YOUR_TURN), (2, STOPPED)] {
            let mut tab = Tab::at("#lesson=2.5");
            tab.send(CourseMsg::Show);
            play_until(&mut tab.session, "its moves", |session| move_count(session) == moves);
            interrupt(&mut tab);
            assert_eq!(
                (&*words(&tab.session), card(&tab.session).offers_help),
                (expected, true),
                "case {case}"
            );
            tab.send(CourseMsg::Show);
            play_to_pause(&mut tab.session);
            assert_eq!(
                (&*words(&tab.session), tab.session.progress().solved),
                (ONE_WAY, vec![]),
                "case {case}"
            );
        }
    }
}

/// Watches *Show me*, and returns what the card has said, each with its real time in milliseconds.
fn watch_solution(session: &mut PageSession) -> Vec<(String, f64)> {
    const LONG_FRAME_MS: f64 = 200.0;
    let mut said: Vec<(String, f64)> = Vec::new();
    session.update(CourseMsg::Show);
    while session.player.is_playing() {
        session.advance(LONG_FRAME_MS, || false);
        match (said.last_mut(), words(session)) {
            (Some((last, shown_ms)), words) if *last == words => *shown_ms += LONG_FRAME_MS,
            (_, words) => said.push((words, LONG_FRAME_MS)),
        }
    }
    said
}

#[test]
fn in_every_task_show_me_does_only_what_the_student_can_and_names_each_move() {
    let mut session = session();
    for page in pages(&mut session, |session| matches!(session.page(), Some(Page::Task(_)))) {
        turn_to(&mut session, page);
        let steps = attempt(&session).steps_to_demonstrate();
        for step in &steps {
            assert!(
                session.screen().parts.has(Part::of_action(Action::of(&step.command))),
                "{page:?}: {step:?}"
            );
            assert!(!matches!(&step.command, Command::Request { client, .. } if !is_you(client)), "{page:?}");
        }
        let mut said = watch_solution(&mut session);
        assert_eq!(said.pop().map(|(words, _)| words).as_deref(), Some(ONE_WAY), "{page:?}");
        said.retain(|(words, _)| words != "Watch one way to do it.");
        let moments = steps.chunk_by(|step, next| step.at == next.at).count();
        assert_eq!(said.len(), moments.max(1), "{page:?}: {said:?}");
        assert!(said.iter().all(|(_, shown_ms)| *shown_ms >= 1_800.0), "{page:?}: {said:?}");
    }
}

#[test]
fn in_lesson_4_show_me_makes_the_timeout_longer() {
    let mut tab = Tab::at("#lesson=4.6");
    let before = tab.session.settings.clone();
    let said = watch_solution(&mut tab.session);
    assert!(said[0].0.starts_with("The election timeout is now 1500"), "{said:?}");
    assert_eq!(tab.session.settings.typed.values[1..3], ["1500", "3000"]);
    assert_eq!(move_count(&tab.session), 0);
    tab.reload();
    assert_eq!(words(&tab.session), ONE_WAY);
    tab.send(ClusterMsg::Crash(4));
    assert_eq!(tab.session.progress().solved, [0; 0], "the timeout is still the shown one");
    tab.send(BranchMsg::Undo);
    tab.send(BranchMsg::Undo);
    assert_eq!((&tab.session.settings, card(&tab.session).offers_help), (&before, true));
}
