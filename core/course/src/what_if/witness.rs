//! Runs that show what could happen: another node leads, or an entry is lost. They never decide a question, because a run that
//! fails proves nothing.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, NodeId, RoleName};
use mini_raft_sim::cluster::{Command, Machine, Status, World};

use super::logs::{log_of, running};
use crate::moves::by_hand::END_WAITING;
use crate::moves::election::{TRIES, could_win, end_loss, restart, round_trip, speed_up};
use crate::trial::Trial;

/// Number of round trips in which a leader repairs all logs.
const REPAIR_ROUND_TRIPS: u64 = 40;

/// Returns a future in which a leader without this entry commits another one in its place.
pub(crate) fn lose(present: &Trial, entry: EntryId) -> Option<Trial> {
    let lacks = |machine: &Machine| {
        !log_of(machine).holds(entry) && log_of(machine).snapshot_id().index < entry.index
    };
    let runs = |machine: &Machine| machine.status() == Status::Running;
    // The entry may be only in memory, or the voters may have to forget later entries.
    let spared: [&dyn Fn(&Machine) -> bool; 3] = [&runs, &|it| runs(it) && lacks(it), &|_| false];
    spared.into_iter().find_map(|is_spared| {
        let start = with_all_nodes(present, is_spared);
        let rivals = start.run.world().machines().iter().filter(|machine| lacks(machine));
        rivals
            .filter_map(|rival| lead(&start, rival.id()))
            .find(|trial| is_replaced(trial.run.world(), entry))
    })
}

/// Returns a future in which another node leads, and has repaired all logs.
pub(crate) fn change_leader(present: &Trial) -> Option<Trial> {
    let start = with_all_nodes(present, &|machine| machine.status() == Status::Running);
    let mut others = running(start.run.world()).filter(|node| node.role() != RoleName::Leader);
    others.find_map(|node| lead(&start, node.id()))
}

/// Whether the committed entries rule this one out.
fn is_replaced(world: &World, entry: EntryId) -> bool {
    // Without a rule, a second entry can be committed in its place. The world remembers only the first.
    let is_overruled = running(world).any(|node| {
        let (log, commit) = (node.log(), node.commit_index());
        let is_later = log.term_at(commit).is_some_and(|term| term > entry.term);
        is_later && log.snapshot_id().index < entry.index && !log.holds(entry)
    });
    is_overruled
        || world
            .committed_term_at(entry.index)
            .map_or(world.committed().term > entry.term, |term| term != entry.term)
}

/// Returns a future in which this node wins, and makes the logs of all voters like its own.
fn lead(start: &Trial, node: NodeId) -> Option<Trial> {
    let is_repaired = |world: &World| {
        let Some(leader) = world.machine(node).and_then(Machine::node) else { return false };
        let mut voters = running(world).filter(|it| leader.configuration().is_voter(it.id()));
        world.committed() == leader.log().last() && voters.all(|it| it.log().last() == world.committed())
    };
    let mut trial = could_win(start.run.world(), node).then(|| start.clone())?;
    // It may lead an old term, or be deposed before its entries arrive.
    for _ in 0..=TRIES {
        if !trial.make_leader(node, &|_| true) {
            return None;
        }
        let span = Micros(round_trip(trial.run.world()).0 * REPAIR_ROUND_TRIPS);
        if trial.replicate(node, span, &|_, _| true, &is_repaired) {
            break;
        }
        speed_up(&mut trial);
    }
    Some(trial)
}

/// Returns a future in which all links work, and all nodes but the spared ones have started anew.
fn with_all_nodes(present: &Trial, is_spared: &dyn Fn(&Machine) -> bool) -> Trial {
    let (mut trial, links) = (present.clone(), || present.run.world().network().links());
    if present.run.world().waits() {
        trial.try_command(END_WAITING);
    }
    trial.try_all(
        links().filter(|(.., link)| link.loss >= 1.0).map(|(from, to, _)| end_loss(from, to)).collect(),
    );
    if links().any(|(.., link)| link.cut) {
        trial.try_command(Command::Heal { link: None });
    }
    restart(&mut trial, is_spared);
    trial
}

#[cfg(test)]
mod tests;
