//! The rings of the election timers.

use mini_raft_sim::cluster::{Machine, Status, World};

use crate::analysis::membership::is_idle_outsider;
use crate::graphics::term_colour::{HUES, hue};
use crate::{text, tr};

/// The ring around a node, which shows its election timer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TimerRing {
    pub node: u32,
    /// The remaining fraction of the election timer: 1.0 if just set, 0.0 if it has run out or there is none.
    pub left: f64,
    /// The hue of the node's term, or `None` if the node has no timer. Before the first term, it is [`HUES`], which is
    /// grey.
    pub hue: Option<u8>,
}

/// Returns the ring of each node.
pub fn timers(world: &World) -> impl Iterator<Item = TimerRing> {
    world.machines().iter().map(|machine| {
        let (left, hue) = running(machine, world).unwrap_or_default();
        TimerRing { node: machine.id().0, left, hue }
    })
}

/// Describes the ring of each node for a screen reader. The numbers are left out while the run plays: they would have
/// changed before they are spoken.
pub fn timer_sentences(world: &World, is_playing: bool) -> Vec<Option<String>> {
    world.machines().iter().map(|machine| timer_sentence(world, machine, is_playing)).collect()
}

fn timer_sentence(world: &World, machine: &Machine, is_playing: bool) -> Option<String> {
    let server = machine.id();
    let (left, _) = running(machine, world)?;
    if is_playing {
        return Some(tr!("The election timer of {server} is running."));
    }
    let deadline = machine.node()?.election_timer()?.deadline;
    let time = text::span(machine.to_world(deadline) - world.now());
    let percent = format!("{:.0}", 100.0 * left);
    Some(tr!("The election timer of {server} runs out in {time}. Its ring is {percent} % full."))
}

/// Returns the remaining fraction and the hue of a machine's election timer, if that runs.
fn running(machine: &Machine, world: &World) -> Option<(f64, Option<u8>)> {
    if machine.status() != Status::Running {
        return None;
    }
    let node = machine.node()?;
    if is_idle_outsider(world, node) {
        return None;
    }
    let timer = node.election_timer()?;
    let span = (timer.deadline - timer.started_at).0.max(1) as f64;
    let rest = (timer.deadline - machine.to_local(world.now())).0 as f64;
    let hue = hue(node.current_term().0).unwrap_or(HUES);
    Some(((rest / span).clamp(0.0, 1.0), Some(hue)))
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::test_support::test_run::TestRun;

    #[test]
    fn followers_have_a_timer_that_runs_down_and_the_leader_has_none() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.run_for(1);
        let before: Vec<TimerRing> = timers(sample.world()).collect();
        assert_eq!(before.len(), 5);
        for timer in &before {
            assert_eq!(
                (timer.left > 0.0, timer.hue.is_some()),
                (timer.node != leader.0, timer.node != leader.0)
            );
        }
        sample.crash(leader);
        sample.run_for(10);
        let after: Vec<TimerRing> = timers(sample.world()).collect();
        assert!(before.iter().zip(&after).any(|(before, after)| after.left < before.left));
        assert_eq!(after[leader.0 as usize].hue, None);
    }

    #[test]
    fn every_ring_has_a_sentence_that_says_how_full_it_is() {
        let (mut sample, _) = TestRun::with_leader();
        sample.run_for(1);
        for (ring, sentence) in timers(sample.world()).zip(timer_sentences(sample.world(), false)) {
            let share = format!(" {:.0} % ", 100.0 * ring.left);
            assert_eq!(sentence.map(|it| it.contains(&share)), ring.hue.map(|_| true), "{ring:?}");
        }
    }
}
