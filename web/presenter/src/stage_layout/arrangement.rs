//! Which servers belong together on the stage, and which seat of the ring each of them takes.

use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::World;
use mini_raft_course::what_if::reach;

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
            let seats = seating.len();
            let row = |first| (first..first + group.len()).map(move |seat| seat % seats);
            let strangers = |first| row(first).filter(|seat| !group.contains(&seating[*seat]));
            let first = (0..seats).min_by_key(|first| strangers(*first).count()).unwrap_or(0);
            let away =
                (0..seats).filter(|seat| group.contains(&seating[*seat]) && row(first).all(|it| it != *seat));
            let swaps: Vec<_> = strangers(first).zip(away).collect();
            swaps.into_iter().for_each(|(one, other)| seating.swap(one, other));
        }
        match self {
            // The swaps for one group have scattered another.
            Arrangement::Partition(groups)
                if self.enclosed().iter().any(|it| gaps(&seating, it).count() > 2) =>
            {
                groups.concat()
            }
            _ => seating,
        }
    }
}

/// Returns the neighbours on the ring of which only one is in this group, each pair clockwise.
pub(super) fn gaps(seating: &[NodeId], group: &[NodeId]) -> impl Iterator<Item = (NodeId, NodeId)> {
    let neighbours = seating.iter().copied().zip(seating.iter().copied().cycle().skip(1));
    neighbours.filter(|(one, next)| group.contains(one) != group.contains(next))
}

fn partition(world: &World) -> Option<Arrangement> {
    let groups = reach::has_broken_link(world).then(|| reach::groups(world))?;
    let group_of = |id| groups.iter().position(|group| group.contains(&id));
    let crosses = |(from, to, _)| group_of(from) != group_of(to) && reach::works(world, from, to);
    if groups.len() < 2 || world.network().links().any(crosses) {
        return None;
    }
    let of_size = |size| groups.iter().filter(move |group| group.len() == size).cloned();
    Some(Arrangement::Partition((1..world.machines().len()).flat_map(of_size).collect()))
}
