//! Which servers belong together on the stage, and which seat of the ring each of them takes.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::World;
use mini_raft_sim::servers;

/// Which servers belong together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Arrangement {
    /// All of them.
    #[default]
    Ring,
    /// Groups between which no message passes in either direction, the smallest first.
    Partition(Vec<Vec<NodeId>>),
    /// Only these two are shown in full.
    Pair(NodeId, NodeId),
}

impl Arrangement {
    /// Returns the arrangement that shows this world.
    pub fn of(world: &World) -> Arrangement {
        partition(world).unwrap_or_default()
    }

    /// The groups that have a border around them: all of a partition but the largest.
    pub(super) fn enclosed(&self) -> &[Vec<NodeId>] {
        match self {
            Arrangement::Partition(groups) => groups.split_last().map_or(&[], |(_, rest)| rest),
            Arrangement::Ring | Arrangement::Pair(..) => &[],
        }
    }

    /// Returns the servers in the order of the seats.
    ///
    /// Each group sits on consecutive seats, or else a link within it would pass between other groups. As few servers
    /// move as possible: for the groups {A, C} and {B, D, E}, B and C swap, which gives `A C B D E`.
    pub(super) fn seating(&self, nodes: u32) -> Vec<NodeId> {
        let Arrangement::Partition(groups) = self else { return (0..nodes).map(NodeId).collect() };
        // A server that is alone can take any seat that is left.
        let singles = groups.iter().take_while(|group| group.len() == 1).count();
        let seats = best_seating(&vec![None; nodes as usize], &groups[singles..]);
        seats.expect("the groups fit one after the other").into_iter().flatten().collect()
    }
}

/// Gives each group a row of free seats, and the remaining servers the rest, so that the fewest servers move. `None` if
/// the groups do not fit.
fn best_seating(seats: &[Option<NodeId>], groups: &[Vec<NodeId>]) -> Option<Vec<Option<NodeId>>> {
    let Some((group, others)) = groups.split_first() else {
        let all: Vec<NodeId> = (0..seats.len() as u32).map(NodeId).collect();
        return Some(filled(seats, &all, &all));
    };
    let mut best: Option<Vec<Option<NodeId>>> = None;
    for first in 0..seats.len() {
        let row: Vec<NodeId> =
            (first..first + group.len()).map(|seat| NodeId((seat % seats.len()) as u32)).collect();
        if row.iter().any(|seat| seats[seat.0 as usize].is_some()) {
            continue;
        }
        if let Some(seating) = best_seating(&filled(seats, &row, group), others)
            && best.as_ref().is_none_or(|best| moves(&seating) < moves(best))
        {
            best = Some(seating);
        }
    }
    best
}

/// Puts those of these servers that have no seat yet onto the free seats of a row. The row names each seat by its
/// usual owner, who keeps it if possible.
fn filled(seats: &[Option<NodeId>], row: &[NodeId], servers: &[NodeId]) -> Vec<Option<NodeId>> {
    let mut seats = seats.to_vec();
    for id in servers {
        if row.contains(id) && seats[id.0 as usize].is_none() && !seats.contains(&Some(*id)) {
            seats[id.0 as usize] = Some(*id);
        }
    }
    for seat in row {
        if seats[seat.0 as usize].is_none() {
            seats[seat.0 as usize] = servers.iter().copied().find(|id| !seats.contains(&Some(*id)));
        }
    }
    seats
}

/// Counts the servers that are not on their usual seats.
fn moves(seats: &[Option<NodeId>]) -> usize {
    (0..).zip(seats).filter(|(seat, id)| **id != Some(NodeId(*seat))).count()
}

/// Returns the groups of a split network. `None` if there is only one, or if a link between two works in one direction.
fn partition(world: &World) -> Option<Arrangement> {
    if !servers::has_broken_link(world) {
        return None;
    }
    let groups = servers::groups(world);
    if groups.len() < 2 {
        return None;
    }
    let group_of = |id| groups.iter().position(|group| group.contains(&id));
    let has_link_across = world
        .network()
        .links()
        .any(|(from, to, _)| group_of(from) != group_of(to) && servers::works(world, from, to));
    if has_link_across {
        return None;
    }
    let mut smallest_first = Vec::new();
    for size in 1..world.machines().len() {
        smallest_first.extend(groups.iter().filter(|group| group.len() == size).cloned());
    }
    Some(Arrangement::Partition(smallest_first))
}
