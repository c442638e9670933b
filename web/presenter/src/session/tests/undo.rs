//! Undo and Redo agree with a plain model: a stack of runs.

use mini_raft_core::rng::Rng;

use super::bookmarks::reloaded;
use super::*;
use crate::msg::BranchMsg;

/// An action, with the run in which the user took it.
#[derive(Clone)]
struct Action {
    step: (Micros, Command),
    before: Vec<Action>,
}

#[derive(Default)]
struct Model {
    run: Vec<Action>,
    /// The runs that Undo has left, each with the number of its past actions.
    undone: Vec<(Vec<Action>, usize)>,
}

/// Each method takes the number of past actions, and returns the new one.
impl Model {
    fn act(&mut self, past: usize, step: (Micros, Command)) -> usize {
        let before = self.run.clone();
        self.run.truncate(past);
        self.run.push(Action { step, before });
        self.undone.clear();
        past + 1
    }

    fn undo(&mut self, past: usize) -> usize {
        let Some(last) = past.checked_sub(1) else { return 0 };
        let before = self.run[last].before.clone();
        self.undone.push((std::mem::replace(&mut self.run, before), past));
        last
    }

    fn redo(&mut self, past: usize) -> usize {
        let Some((run, past)) = self.undone.pop() else { return past };
        self.run = run;
        past
    }
}

fn past_actions(session: &PageSession) -> &[(Micros, Command)] {
    session.run().present().journal()
}

#[test]
fn undo_does_not_bring_back_an_action_that_was_undone() {
    let mut session = session();
    session.update(PlaybackMsg::RunTo { at_us: 1_200_000 });
    session.update(ClusterMsg::Crash(0));
    session.update(PlaybackMsg::SkipAhead);
    session.update(BranchMsg::Undo);
    session.update(PlaybackMsg::StepForward);
    session.update(ClusterMsg::Crash(3));
    session.update(BranchMsg::Undo);
    assert!(session.world().machines().iter().all(|machine| machine.status() == Status::Running));
    assert_eq!(session.run().timeline().journal(), []);
}

#[test]
fn random_actions_moves_and_reloads_agree_with_a_stack_of_runs() {
    for seed in 0..mini_raft_sweep::short_or_full(10, 300) {
        let (mut rng, mut session, mut model) = (Rng::new(seed), session(), Model::default());
        // Many more turns could exceed the number of branches that a run keeps.
        for turn in 0..24 {
            let (past, now) = (past_actions(&session).len(), session.now().0);
            let expected = match rng.below(12) {
                0..3 => {
                    let node = rng.below(5) as u32;
                    let is_up = session.world().machines()[node as usize].status() == Status::Running;
                    session.update(if is_up { ClusterMsg::Crash(node) } else { ClusterMsg::Restart(node) });
                    model.act(past, past_actions(&session).last().expect("the action").clone())
                }
                3..6 => {
                    session.update(BranchMsg::Undo);
                    model.undo(past)
                }
                6 | 7 => {
                    session.update(BranchMsg::Redo);
                    model.redo(past)
                }
                8 => {
                    session = reloaded(&mut session);
                    past
                }
                kind => {
                    session.update(match kind {
                        9 => PlaybackMsg::RunTo { at_us: now + rng.below(200_000) },
                        10 => PlaybackMsg::Seek { at_us: now.saturating_sub(rng.below(100_000)) },
                        _ => PlaybackMsg::StepForward,
                    });
                    past_actions(&session).len()
                }
            };
            let steps: Vec<_> = model.run.iter().map(|action| action.step.clone()).collect();
            assert_eq!(
                (session.run().timeline().journal(), past_actions(&session).len()),
                (&steps[..], expected),
                "seed {seed}, turn {turn}"
            );
        }
    }
}
