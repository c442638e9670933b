//! Which servers belong together on the stage, and which seat of the ring each of them takes.

use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::World;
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

    /// Returns the servers in the order of the seats. A border can only enclose neighbours, so servers swap seats where
    /// that is necessary.
    pub(super) fn seating(&self, nodes: u32) -> Vec<NodeId> {
        let mut seating: Vec<NodeId> = (0..nodes).map(NodeId).collect();
        for group in self.enclosed().iter().rev() {
            seat_together(&mut seating, group);
        }
        // The swaps for one group may have scattered another. A group that sits together has two gaps, one at each end.
        let is_scattered = self.enclosed().iter().any(|group| gaps(&seating, group).count() > 2);
        if is_scattered && let Arrangement::Partition(groups) = self {
            return groups.concat();
        }
        seating
    }
}

/// Moves a group onto consecutive seats of the ring, with as few swaps as possible.
///
/// For the group {A, C} in `A B C D E`, the first two seats are such a row. B and C swap, which gives `A C B D E`.
fn seat_together(seating: &mut [NodeId], group: &[NodeId]) {
    let seats = seating.len();
    let row_from = |first| (first..first + group.len()).map(move |seat| seat % seats);
    let has_member = |seat: &usize| group.contains(&seating[*seat]);
    let first =
        (0..seats).min_by_key(|first| row_from(*first).filter(|seat| !has_member(seat)).count()).unwrap_or(0);
    let others_in_row = row_from(first).filter(|seat| !has_member(seat));
    let members_outside =
        (0..seats).filter(has_member).filter(|seat| row_from(first).all(|in_row| in_row != *seat));
    let swaps: Vec<_> = others_in_row.zip(members_outside).collect();
    for (one, other) in swaps {
        seating.swap(one, other);
    }
}

/// Returns the neighbours on the ring of which only one is in this group, each pair clockwise.
pub(super) fn gaps(seating: &[NodeId], group: &[NodeId]) -> impl Iterator<Item = (NodeId, NodeId)> {
    let neighbours = seating.iter().copied().zip(seating.iter().copied().cycle().skip(1));
    neighbours.filter(|(one, next)| group.contains(one) != group.contains(next))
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
