//! Tests of actions in the past, and of the futures that they leave behind.

use std::assert_matches;

use mini_raft_protocol::rng::Rng;

use super::super::tests::{busy_until_a_crash, ms};
use super::*;
use crate::cluster::command::TimerMove;
use crate::cluster::{Setup, Target};

/// Returns the only branch of a busy run, at this moment.
fn branches_at(millis: u64) -> (Branches, Vec<Event>) {
    let mut events = Vec::new();
    let mut timeline = busy_until_a_crash(1_500, &mut events);
    timeline.seek(ms(millis), &mut events);
    (Branches::new(timeline), events)
}

const CRASH: Command = Command::Crash { node: Target::Leader };
const PAUSE: Command = Command::Pause { node: Target::Leader };
const SPREAD: Command = Command::Timers { how: TimerMove::Spread };

/// All events of the present branch so far, reproduced from its setup and journal.
fn replayed(branches: &Branches) -> Vec<Event> {
    let timeline = branches.timeline();
    let mut events = Vec::new();
    let setup = timeline.present().world().setup().clone();
    Timeline::new(setup, timeline.journal().to_vec(), &mut events)
        .seek(timeline.present().now(), &mut events);
    events
}

/// All events of the present branch so far, as `recall` returns them.
fn recalled(branches: &mut Branches) -> Vec<Event> {
    let mut events = Vec::new();
    branches.recall(0, &mut events);
    events
}

/// The old future stays, and is the same after returning to it.
#[test]
fn an_act_in_the_past_keeps_the_old_future() {
    let (mut branches, mut events) = branches_at(1_000);
    branches.act(&[PAUSE], &mut events).expect("there is a leader");
    branches.seek(ms(4_000), &mut events);
    let first = (branches.current().id, recalled(&mut branches));
    branches.seek(ms(800), &mut events);
    branches.act(&[CRASH], &mut events).expect("there is a leader");
    branches.seek(ms(3_000), &mut events);
    let second = (branches.current().id, recalled(&mut branches));
    assert!(first.1[..second.1.len()] != second.1);
    for _ in 0..2 {
        assert!(branches.switch(first.0, SwitchTo::End, &mut events));
        assert!(recalled(&mut branches) == first.1);
        assert!(branches.switch(second.0, SwitchTo::End, &mut events));
        assert!(recalled(&mut branches) == second.1);
    }
    let (branch, other) = branches.others().next().expect("the first");
    assert_eq!(branch.id, first.0);
    let parting = parting(branches.timeline(), other).expect("they differ");
    assert_eq!((parting.at, parting.did), (ms(800), None), "the crash is ours");
}

/// A step of the scenario can be left out, too. The steps after it still happen.
#[test]
fn a_step_is_left_out_in_a_branch_of_its_own() {
    let mut events = Vec::new();
    let steps = vec![(ms(1_000), CRASH), (ms(1_500), SPREAD), (ms(2_500), PAUSE)];
    let mut branches = Branches::new(Timeline::new(Setup::default(), steps.clone(), &mut events));
    branches.seek(ms(2_000), &mut events);
    branches.act(&[CRASH], &mut events).expect("there is a leader");
    branches.seek(ms(3_000), &mut events);
    let first = branches.current().id;
    assert!(branches.leave_out(0, &mut events));
    assert_eq!(branches.timeline().journal(), &steps[1..], "and so is what was done by hand later");
    assert_eq!(branches.timeline().present().now(), ms(1_000));
    assert!(branches.timeline().present().world().leader().is_some());
    branches.seek(ms(3_000), &mut events);
    assert!(recalled(&mut branches) == replayed(&branches));
    assert!(branches.switch(first, SwitchTo::End, &mut events), "the run as it was stays");
    assert_eq!(branches.timeline().journal().len(), 4);
    assert!(!branches.leave_out(4, &mut events), "there is no fifth");
}

/// Undoing restores a step that was left out, unless something was done since: then that is undone.
#[test]
fn undo_restores_a_step_that_was_left_out() {
    let (mut branches, mut events) = branches_at(1_000);
    branches.act(&[CRASH], &mut events).expect("there is a leader");
    let first = branches.current().id;
    let steps = branches.timeline().journal().to_vec();
    assert!(branches.leave_out(steps.len() - 1, &mut events));
    assert!(branches.can_undo() && branches.undo(&mut events));
    assert_eq!((branches.current().id, branches.timeline().journal()), (first, &steps[..]));

    assert!(branches.leave_out(steps.len() - 1, &mut events));
    branches.act(&[PAUSE], &mut events).expect("there is a leader");
    assert!(branches.undo(&mut events));
    assert_ne!(branches.current().id, first);
    assert_eq!(branches.timeline().journal(), &steps[..steps.len() - 1]);
}

/// Future steps can be left out without moving in time. One branch leaves out all of them, and each Undo
/// restores what one call has left out.
#[test]
fn later_steps_are_left_out_without_going_there() {
    let mut events = Vec::new();
    let steps = vec![(ms(500), SPREAD), (ms(1_000), CRASH), (ms(1_500), SPREAD), (ms(2_500), PAUSE)];
    let mut branches = Branches::new(Timeline::new(Setup::default(), steps.clone(), &mut events));
    branches.seek(ms(800), &mut events);
    branches.act(&[PAUSE], &mut events).expect("there is a leader");
    let journal = branches.timeline().journal().to_vec();
    assert!(!branches.leave_out_later(1..2), "it is done already");
    assert!(branches.leave_out_later(3..4));
    assert!(branches.leave_out_later(2..4));
    assert_eq!((branches.timeline().present().now(), branches.others().count()), (ms(800), 1));
    assert_eq!(branches.timeline().journal(), &journal[..2]);
    branches.seek(ms(3_000), &mut events);
    assert!(recalled(&mut branches) == replayed(&branches));

    assert!(branches.undo(&mut events), "what is undone first is what was done last");
    assert_eq!(branches.timeline().journal(), [&journal[..3], &journal[4..]].concat());
    assert!(branches.undo(&mut events));
    assert_eq!(branches.timeline().journal(), &journal[..]);
    assert!(branches.undo(&mut events));
    assert_eq!(branches.timeline().journal(), &steps[..]);
}

/// Switching stays at the same moment, or goes to the end of a shorter branch.
#[test]
fn switching_branches_keeps_the_current_time() {
    let (mut branches, mut events) = branches_at(2_000);
    branches.seek(ms(800), &mut events);
    branches.act(&[CRASH], &mut events).expect("there is a leader");
    for (here, there) in [(1_700, 1_700), (3_000, 2_000)] {
        branches.seek(ms(here), &mut events);
        let own = branches.current().id;
        assert!(branches.switch(BranchId(0), SwitchTo::Now, &mut events));
        assert_eq!(branches.timeline().present().now(), ms(there));
        assert!(branches.switch(own, SwitchTo::End, &mut events));
    }
    assert!(!branches.switch(BranchId(99), SwitchTo::End, &mut events));
}

/// A refused act changes nothing, even if some of its commands were possible.
#[test]
fn a_refused_act_changes_nothing() {
    let (mut branches, _) = branches_at(1_000);
    let before = recalled(&mut branches);
    let no_candidate = Command::Crash { node: Target::Candidate };
    assert!(branches.act(&[CRASH, no_candidate], &mut Vec::new()).is_err());
    assert!(recalled(&mut branches) == before);
    assert!(!branches.can_undo());
}

/// Undoing continues the run as if the command group had never been done. Redoing restores the run, without additional
/// branches.
#[test]
fn redo_restores_the_run_after_undo() {
    let (mut branches, mut events) = branches_at(2_500);
    let untouched = recalled(&mut branches);
    branches.seek(ms(800), &mut events);
    branches.act(&[PAUSE, SPREAD], &mut events).expect("there is a leader");
    branches.seek(ms(1_200), &mut events);
    branches.act(&[SPREAD], &mut events).expect("it can always be done");
    branches.seek(ms(2_500), &mut events);
    let touched = (branches.current().id, recalled(&mut branches));
    assert!(branches.undo(&mut events));
    assert_eq!(branches.timeline().present().now(), ms(1_200));
    assert!(branches.undo(&mut events), "both commands at one stroke");
    assert!(!branches.can_undo());
    assert_eq!((branches.current().id, branches.timeline().present().now()), (BranchId(0), ms(800)));
    branches.seek(ms(2_500), &mut events);
    assert!(recalled(&mut branches) == untouched);
    assert!(branches.redo(&mut events) && branches.redo(&mut events) && !branches.can_redo());
    branches.seek(ms(2_500), &mut events);
    assert_eq!(branches.current().id, touched.0);
    assert!(recalled(&mut branches) == touched.1);
    assert_eq!(branches.others().count(), 1);
}

/// At the end of the only branch, no other branch lacks the command group: the old run stays as a branch until the
/// command group is redone.
#[test]
fn undo_reverts_the_latest_action() {
    let (mut branches, mut events) = branches_at(1_000);
    branches.act(&[CRASH], &mut events).expect("there is a leader");
    let crashed = recalled(&mut branches);
    assert!(branches.undo(&mut events));
    assert_matches!(branches.current().origin, Origin::Undid { from: BranchId(0), .. });
    assert!(branches.timeline().is_at_end() && branches.timeline().present().world().leader().is_some());
    assert!(branches.redo(&mut events));
    assert_eq!((branches.current().id, branches.others().count()), (BranchId(0), 0));
    assert!(recalled(&mut branches) == crashed);
}

/// New branches replace branches without names, the oldest first.
#[test]
fn the_limit_on_branches_spares_named_ones() {
    let (mut branches, mut events) = branches_at(0);
    assert!(branches.rename(BranchId(0), Some("kept".to_owned())));
    for _ in 0..2 * BRANCHES_MAX as u64 {
        branches.seek(ms(900), &mut events);
        branches.seek(ms(800), &mut events);
        branches.act(&[SPREAD], &mut events).expect("it can always be done");
    }
    assert_eq!(branches.others().count(), BRANCHES_MAX - 1);
    let names: Vec<_> = branches.others().filter_map(|(branch, _)| branch.name.clone()).collect();
    assert_eq!(names, ["kept"]);
    assert!(!branches.delete(branches.current().id));
    assert!(branches.delete(BranchId(0)) && !branches.delete(BranchId(0)));
}

/// After any sequence of moves, actions, undoing and switching, the setup and the journal reproduce the present branch.
#[test]
fn every_branch_equals_a_replay_of_its_journal() {
    for seed in 0..12 {
        let mut rng = Rng::new(seed);
        let (mut branches, mut events) = branches_at(0);
        for _ in 0..25 {
            let now = branches.timeline().present().now();
            match rng.below(8) {
                0..3 => branches.seek(ms(rng.below(3_000)), &mut events),
                3 => {
                    branches.seek(now + ms(rng.below(200)), &mut events);
                    while rng.chance(0.7) && branches.step_forward(&mut events) {}
                }
                4 | 5 => {
                    let command = [CRASH, PAUSE, SPREAD][rng.below(3) as usize].clone();
                    // There may be no leader.
                    let _ = branches.act(&[command], &mut events);
                }
                6 if rng.chance(0.5) => _ = branches.undo(&mut events),
                6 => _ = branches.redo(&mut events),
                _ => {
                    let others: Vec<BranchId> = branches.others().map(|(branch, _)| branch.id).collect();
                    if !others.is_empty() {
                        let id = others[rng.below(others.len() as u64) as usize];
                        let moment = if rng.chance(0.5) { SwitchTo::Now } else { SwitchTo::End };
                        branches.switch(id, moment, &mut events);
                    }
                }
            }
            let whole = replayed(&branches);
            let count = branches.timeline().event_count() as usize;
            // The present can be in the middle of a moment, of which the replay has all events.
            assert!(whole.len() >= count, "seed {seed}");
            let kinds = |events: &[Event]| {
                let kinds = events.iter().map(|event| (event.seq, event.at, event.node, event.kind.clone()));
                kinds.collect::<Vec<_>>()
            };
            assert!(kinds(&recalled(&mut branches)) == kinds(&whole[..count]), "seed {seed}");
        }
    }
}
