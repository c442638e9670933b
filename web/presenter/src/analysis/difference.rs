//! Harmless differences between servers, which a visitor may mistake for a violation: two leaders, or logs that differ.

use mini_raft_course::what_if::safety::guarantees_hold;
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::servers::{log_of, reaches};

use super::membership::{MemberKind, member};
use super::role::is_deposed;
use super::servers;

/// How a server differs from the others, without any harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Difference {
    /// It leads a term that has ended.
    OldLeader(NodeId),
    /// Its last entries conflict with committed ones (§5.3).
    Conflict(NodeId),
    /// It lacks committed entries, and no leader reaches it.
    Behind(NodeId),
}

/// Returns the most striking difference. `None` if there is none, or if harm may yet come of it.
pub fn difference(world: &World) -> Option<Difference> {
    let machines = world.machines();
    let difference = if let Some(node) = servers(world).find(|node| is_deposed(world, node)) {
        Difference::OldLeader(node.id())
    } else if let Some(machine) = machines.iter().find(|machine| has_conflict(world, machine)) {
        Difference::Conflict(machine.id())
    } else {
        let machine = machines.iter().find(|machine| stays_behind(world, machine))?;
        Difference::Behind(machine.id())
    };
    guarantees_hold(world).then_some(difference)
}

/// Whether a server's last entry can never be committed, because an entry of a later term was committed without it.
fn has_conflict(world: &World, machine: &Machine) -> bool {
    let committed = world.committed();
    let last = log_of(machine).last();
    if last.term >= committed.term {
        return false;
    }
    last.index > committed.index || world.committed_term_at(last.index).is_some_and(|term| term != last.term)
}

/// A follower that the leader reaches does not count: it is behind only for a moment.
fn stays_behind(world: &World, machine: &Machine) -> bool {
    !machine.is_untracked()
        && log_of(machine).last().index < world.committed().index
        && member(world, machine.id()) != MemberKind::Outside
        && !world.leader().is_some_and(|leader| reaches(world, leader, machine.id()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::msg::{ClusterMsg, PlaybackMsg};
    use crate::test_support::random_runs::{PAPER, playing, scenario, set};

    #[test]
    fn each_difference_is_found_while_it_lasts() {
        let mut session = playing(&scenario(1, 5, PAPER), 1.0);
        session.update(PlaybackMsg::RunTo { at_us: 1_000_000 });
        let old = session.world().leader().expect("a leader").0;
        for (actions, expected) in [
            (vec![ClusterMsg::Isolate(old), set("city", "Oslo")], Some(Difference::OldLeader(NodeId(old)))),
            (vec![ClusterMsg::Crash(old)], Some(Difference::Conflict(NodeId(old)))),
            (vec![ClusterMsg::HealAll, ClusterMsg::Restart(old)], None),
            (vec![ClusterMsg::Crash(old), set("city", "Rome")], Some(Difference::Behind(NodeId(old)))),
        ] {
            actions.into_iter().for_each(|action| session.update(action));
            session.update(PlaybackMsg::RunTo { at_us: session.world().now().0 + 2_000_000 });
            assert_eq!(difference(session.world()), expected);
        }
    }
}
