//! Basic queries about the servers of a world: what each has, whether it runs or is down, and whom it reaches.

mod committed;
mod reach;

use mini_raft_protocol::{Configuration, Log, Node, Payload, Rule, Switchable, Term};

pub(crate) use self::committed::has_vote_with;
pub use self::committed::{committed_configuration, committed_up_to, has_vote, is_committed, is_overruled};
pub use self::reach::{
    are_connected, groups, has_broken_link, reaches, reaches_majority, voting_node, works,
};
use crate::cluster::{Machine, World};

/// Returns the log in memory, or the log on disk if the machine has crashed.
pub fn log_of(machine: &Machine) -> &Log {
    machine.node().map_or_else(|| machine.disk().log(), |node| node.log())
}

/// The nodes that are not down.
pub fn running(world: &World) -> impl Iterator<Item = &Node<Switchable>> {
    world.machines().iter().filter_map(Machine::node)
}

/// Returns whether this machine has lost its disk, and has had no vote since. A machine that is down notices the loss
/// when it starts.
pub fn has_lost_disk(world: &World, machine: &Machine) -> bool {
    let Some(node) = machine.node() else {
        let disk = machine.disk();
        let is_empty = disk.hard_state().current_term == Term::ZERO && disk.log().last().index.0 == 0;
        let has_lost = disk.hard_state().forgetful.is_some() || (is_empty && machine.wipes() > 0);
        return has_lost && !world.setup().without.contains(&Rule::ForgetfulNotCounted);
    };
    node.forgets().is_some()
}

/// Returns the configuration that a node uses, or would use after a restart.
pub fn configuration_of(world: &World, machine: &Machine) -> Configuration {
    if let Some(node) = machine.node() {
        return node.configuration().clone();
    }
    let log = machine.disk().log();
    let in_entries = log.iter_from(log.first_index()).filter_map(|entry| match &entry.payload {
        Payload::Configuration(configuration) => Some(configuration),
        _ => None,
    });
    match in_entries.last().or(log.snapshot().map(|snapshot| &snapshot.configuration)) {
        Some(configuration) => Configuration::clone(configuration),
        None if machine.id().0 < world.setup().nodes => Configuration::of_size(world.setup().nodes),
        // A server that joins later waits to be added.
        None => Configuration::default(),
    }
}
