//! Finds out whether an empty disk is new, or replaces one that was lost.
//!
//! A server that lost its disk may have voted and acknowledged entries, and no longer knows it. If it took part as if
//! nothing had happened, two leaders could win one term, and committed entries could be lost. Only its peers can tell:
//! each durably remembers the first disk of every other node that said hello to it ([`PeerDoor`]). So a node with an
//! empty disk asks them before it takes part. If one of them knows another disk, the node neither votes nor counts
//! until the leader has admitted it anew (see `HardState::forgetful` in the core).
//!
//! # How many answers are enough
//! A *majority of the others* is always enough. What the node promised with an earlier disk counted only as part of a
//! majority, all of whose members had heard its hello. Any majority of the others includes one of these members.
//!
//! At the first start of a cluster, this rule would make the first nodes wait for nearly all the others. With
//! `--new-cluster` a node begins as soon as it forms a *majority together with* the nodes that have answered; before
//! that it could do nothing anyway. Such a founder is on probation: it goes on counting the answers to its hellos, and
//! its process ends if a peer turns out to know another disk. A node sends no message to a peer before that peer has
//! answered its hello, so a peer that remembers the lost disk never counts a vote from the new one.
//!
//! Remove the flag when all nodes have met. If one node has never run, and another one loses its disk while all nodes
//! that know that disk are down, these two can be a majority that founds a second cluster. Then the writes of the first
//! are lost.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use mini_raft_protocol::NodeId;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::disk::DiskHandle;
use super::door::PeerDoor;
use crate::settings::NodeSettings;
use crate::storage::Recovered;

/// Delays before the node asks a silent peer again: the first one, and the upper limit.
const PAUSE_MIN: Duration = Duration::from_millis(10);
const PAUSE_MAX: Duration = Duration::from_millis(100);

/// How long a founder with enough answers waits for one more: a running node answers sooner.
const LAST_CALL: Duration = Duration::from_millis(100);

/// What the node has found out about its disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Bootstrap {
    /// The node takes part, in a cluster that began with these voters.
    TakesPart {
        /// Voters of the configuration that applies before the first one in the log.
        first_voters: Vec<NodeId>,
    },
    /// The disk replaces a lost one: the node no longer knows what it promised before.
    Lost,
}

/// Finds out whether this node's disk is its first, and asks the peers if the disk is empty.
pub(super) async fn run(
    settings: &NodeSettings,
    recovered: &Recovered,
    door: &PeerDoor,
    disk: &DiskHandle,
) -> Bootstrap {
    let Recovered { born, fresh, first_voters: recorded, .. } = recovered;
    // A node that joins a cluster does not found one.
    let founds = settings.new_cluster && !settings.join;
    if founds && !fresh {
        tracing::info!(
            "this node has data, so --new-cluster has no effect: remove it when all nodes have started, because a node \
             that loses its disk could found a second cluster with it"
        );
    }
    if *born {
        return Bootstrap::TakesPart { first_voters: recorded.clone() };
    }
    if !fresh {
        if recorded.is_empty() {
            return Bootstrap::Lost;
        }
        // The process ended before enough peers had answered.
        door.begin_probation(recorded.clone(), BTreeSet::new());
        return Bootstrap::TakesPart { first_voters: recorded.clone() };
    }
    let first_voters = settings.first_voters();
    match ask(recovered.disk_id, founds, door).await {
        EarlierDisk::Another => {
            tracing::warn!(
                "this node has lost its disk: it only learns until it is admitted anew, with `mini-raft members --add NODE`"
            );
            if !recorded.is_empty() {
                disk.found(Vec::new()).await;
            }
            // The core writes the loss to disk. If the node restarts before that, it asks its peers again.
            door.comes_back_without_its_disk();
            return Bootstrap::Lost;
        }
        EarlierDisk::None => disk.born(first_voters.clone()).await,
        EarlierDisk::NoneYet(vouchers) => {
            disk.found(first_voters.clone()).await;
            door.begin_probation(first_voters.clone(), vouchers);
        }
    }
    Bootstrap::TakesPart { first_voters }
}

/// What the peers know about an earlier disk of this node.
enum EarlierDisk {
    /// A peer knows another disk.
    Another,
    /// Enough peers know no other disk.
    None,
    /// These peers know no other disk, which is enough for a founder to begin.
    NoneYet(BTreeSet<NodeId>),
}

/// Number of the `others` that must answer before it is certain that this node had no other disk.
fn certain(others: usize) -> usize {
    if others == 0 { 0 } else { others / 2 + 1 }
}

/// Number of the `others` that form a majority of all nodes together with this one.
fn majority_with_us(others: usize) -> usize {
    others.div_ceil(2)
}

async fn ask(own: u64, founds: bool, door: &PeerDoor) -> EarlierDisk {
    let mut questions = JoinSet::new();
    for peer in door.others() {
        let door = door.clone();
        questions.spawn(async move { (peer, known_disk(door, peer).await) });
    }
    let others = questions.len();
    let needed = if founds { majority_with_us(others) } else { certain(others) };
    if needed > 0 {
        tracing::info!(
            needed,
            others,
            "the disk is empty: asking the other nodes whether this one has served with another disk before (at the \
             very first start of a cluster, --new-cluster waits for fewer of them)"
        );
    }
    let mut vouchers = BTreeSet::new();
    while vouchers.len() < certain(others) {
        let answer = questions.join_next();
        let answer = match vouchers.len() < needed {
            true => answer.await,
            false => match timeout(LAST_CALL, answer).await {
                Ok(answer) => answer,
                Err(_) => return EarlierDisk::NoneYet(vouchers),
            },
        };
        let Some(Ok((peer, known))) = answer else { break };
        if known.is_some_and(|known| known != own) {
            return EarlierDisk::Another;
        }
        vouchers.insert(peer);
    }
    EarlierDisk::None
}

async fn known_disk(door: PeerDoor, peer: NodeId) -> Option<u64> {
    let mut pause = PAUSE_MIN;
    loop {
        match door.connect(peer).await {
            Ok((_, reply)) => return reply.known_disk,
            Err(error) => tracing::debug!(%peer, "no answer yet: {error:#}"),
        }
        sleep(pause).await;
        pause = (pause * 2).min(PAUSE_MAX);
    }
}

/// Probation of a founder that began before it was certain that it never had another disk.
#[derive(Debug, Default)]
pub(super) struct Probation(Mutex<Option<Founder>>);

#[derive(Debug)]
struct Founder {
    first_voters: Vec<NodeId>,
    /// The peers that know no other disk.
    vouchers: BTreeSet<NodeId>,
}

/// What the answer to a hello means for this node.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum HelloVerdict {
    /// The node goes on as before.
    GoOn,
    /// This disk is certain to be the node's first, in a cluster that began with these voters.
    Passed(Vec<NodeId>),
    /// This disk is not the node's first. The node must not take part as if it were.
    Failed,
}

impl Probation {
    pub(super) fn begin(&self, first_voters: Vec<NodeId>, vouchers: BTreeSet<NodeId>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(Founder { first_voters, vouchers });
    }

    /// Counts a peer's answer to a hello. `others` is the number of all other nodes; `knows_another` says whether the
    /// peer knows another disk of this node.
    pub(super) fn hear(&self, peer: NodeId, others: usize, knows_another: bool) -> HelloVerdict {
        let mut founder = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(Founder { vouchers, .. }) = &mut *founder else { return HelloVerdict::GoOn };
        if knows_another {
            return HelloVerdict::Failed;
        }
        vouchers.insert(peer);
        if vouchers.len() < certain(others) {
            return HelloVerdict::GoOn;
        }
        founder.take().map_or(HelloVerdict::GoOn, |founder| HelloVerdict::Passed(founder.first_voters))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Any majority that relied on the lost disk includes one of the nodes that are asked.
    #[test]
    fn enough_answers_always_include_one_who_would_remember() {
        for others in 0..20 {
            let all = others + 1;
            assert_eq!(majority_with_us(others) + 1, all / 2 + 1);
            assert!(others == 0 || majority_with_us(others) + certain(others) > others, "{others} others");
        }
    }

    #[test]
    fn a_founder_passes_when_most_of_the_others_know_no_other_disk() {
        let (probation, voters) = (Probation::default(), vec![NodeId(0), NodeId(1)]);
        assert_eq!(probation.hear(NodeId(1), 4, true), HelloVerdict::GoOn, "it is no founder");
        probation.begin(voters.clone(), BTreeSet::from([NodeId(1)]));
        assert_eq!(probation.hear(NodeId(1), 4, false), HelloVerdict::GoOn, "the same peer again");
        assert_eq!(probation.hear(NodeId(2), 4, false), HelloVerdict::GoOn);
        assert_eq!(probation.hear(NodeId(3), 4, true), HelloVerdict::Failed);
        assert_eq!(probation.hear(NodeId(3), 4, true), HelloVerdict::Failed, "also when it is asked again");
        assert_eq!(probation.hear(NodeId(4), 4, false), HelloVerdict::Passed(voters));
        assert_eq!(probation.hear(NodeId(3), 4, true), HelloVerdict::GoOn, "nothing that counted was lost");
    }
}
