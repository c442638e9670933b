//! How long messages take between sites, how far a leader is from a majority, and how long a client has waited.

use mini_raft_course::sites::Site;
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Node, NodeId, Rule, Switchable};
use mini_raft_sim::cluster::{Client, Status, World};
use mini_raft_sim::servers::has_lost_disk;

use super::tally::{Count, counts_of};

/// The least and the most time that messages take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Latency {
    pub(crate) least: Micros,
    pub(crate) most: Micros,
}

/// The latency between two sites, which are given by their positions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Distance {
    pub(crate) sites: (usize, usize),
    pub(crate) latency: Latency,
}

/// The majority that can answer the leader first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NearestMajority {
    pub(crate) leader: NodeId,
    /// The way to its farthest server and back, without the time for a disk.
    pub(crate) round_trip: Latency,
    pub(crate) is_in_own_site: bool,
}

/// Returns the distance of each two sites.
pub(crate) fn distances(world: &World, sites: &[Site]) -> Vec<Distance> {
    let mut distances = Vec::new();
    for (first, one) in sites.iter().enumerate() {
        for (second, other) in sites.iter().enumerate().skip(first + 1) {
            if let Some(latency) = latency_between(world, one, other) {
                distances.push(Distance { sites: (first, second), latency });
            }
        }
    }
    distances
}

/// Returns the leader's nearest majority, if a running leader reaches one. `None` also if its own site has a
/// majority that is slower than another: then the sites do not explain the time.
pub(crate) fn nearest_majority(world: &World, sites: &[Site]) -> Option<NearestMajority> {
    let leader = world.leading()?;
    let own_site = sites.iter().find(|site| site.servers.contains(&leader.id()))?;
    let nearest = round_trip_to_majority(world, leader)?;
    let within_site = time_to_majority(world, leader, &|voter| {
        let trip = round_trip(world, leader.id(), voter)?;
        own_site.servers.contains(&voter).then_some(trip.most)
    });
    if within_site.is_some_and(|time| time > nearest.most) {
        return None;
    }
    let is_in_own_site = within_site.is_some();
    Some(NearestMajority { leader: leader.id(), round_trip: nearest, is_in_own_site })
}

/// Returns the time from a server to its nearest majority and back, if it reaches one.
pub(crate) fn round_trip_to_majority(world: &World, server: &Node<Switchable>) -> Option<Latency> {
    if world.machine(server.id())?.status() == Status::Paused {
        return None;
    }
    let least = time_to_majority(world, server, &|voter| Some(round_trip(world, server.id(), voter)?.least))?;
    let most = time_to_majority(world, server, &|voter| Some(round_trip(world, server.id(), voter)?.most))?;
    Some(Latency { least, most })
}

/// Returns how long a client has waited for its open request, or else for its last one.
pub(crate) fn waited(client: &Client, now: Micros) -> Option<Micros> {
    match client.operation() {
        Some(open) => Some(now - open.started_at),
        None => client.last().map(|ended| ended.ended_at - ended.started_at),
    }
}

fn latency_between(world: &World, one: &Site, other: &Site) -> Option<Latency> {
    let links = world.network().links().filter(|(from, to, _)| {
        [one, other].iter().all(|site| site.servers.contains(from) || site.servers.contains(to))
    });
    let (least, most): (Vec<_>, Vec<_>) = links.map(|(_, _, link)| link.latency).unzip();
    Some(Latency { least: least.into_iter().min()?, most: most.into_iter().max()? })
}

/// Returns the time to a voter and back, unless no answer that counts can come from it.
fn round_trip(world: &World, server: NodeId, voter: NodeId) -> Option<Latency> {
    let machine = world.machine(voter)?;
    if matches!(machine.status(), Status::Crashed | Status::Paused) || has_lost_disk(world, machine) {
        return None;
    }
    let mut trip = Latency { least: Micros::ZERO, most: Micros::ZERO };
    if voter == server {
        return Some(trip);
    }
    for (from, to) in [(server, voter), (voter, server)] {
        let link = world.network().link(from, to).filter(|link| !link.cut && link.loss < 1.0)?;
        let (least, most) = link.latency;
        trip = Latency { least: trip.least + least, most: trip.most + most };
    }
    Some(trip)
}

/// Returns when a majority has answered, given the time that each voter takes.
fn time_to_majority(
    world: &World,
    server: &Node<Switchable>,
    time_of: &dyn Fn(NodeId) -> Option<Micros>,
) -> Option<Micros> {
    let times = world.machines().iter().filter_map(|machine| time_of(machine.id()));
    times
        .filter(|limit| is_majority(server, &|voter| time_of(voter).is_some_and(|time| time <= *limit)))
        .min()
}

fn is_majority(server: &Node<Switchable>, includes: &dyn Fn(NodeId) -> bool) -> bool {
    counts_of(server, Some(Rule::CommitMajority), includes).iter().all(Count::is_enough)
}
