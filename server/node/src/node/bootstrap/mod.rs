//! How a node with an empty disk begins: it founds a cluster, enters one that exists, or learns that it lost a disk.
//!
//! # The rule
//! **One listed peer with a log forbids the founding of a cluster, whatever the flags say. Without `--new-cluster`,
//! nodes found one only after every listed peer has answered.**
//!
//! To *found* a cluster is to take `--peers` as its voters. Empty nodes that do so beside an existing cluster can be a
//! majority, elect each other, and overwrite its log. So a node that finds a log takes the voters from the peer that
//! has it. If it is not among them, it waits to be added, as with `--join`.
//!
//! The node asks all peers in rounds (`probe`), until the answers of one round decide how it begins (`decision`).
//! It records the result on its disk, and later starts follow that record.
//!
//! # Lost disks
//! A node that lost its disk may have voted and acknowledged entries, and no longer knows it. If it took part as if
//! nothing had happened, two leaders could win one term, and committed entries could be lost. Only its peers can tell:
//! each durably remembers the first disk of every other node that said hello to it ([`PeerAuth`]). If one of them knows
//! another disk, the node neither votes nor counts until the leader admits it again (see `HardState::forgetful` in
//! the core).
//!
//! A *majority of the other voters* is enough to rule that out. What the node acknowledged with an earlier disk counted only
//! as part of a majority, all of whose members had heard its hello. Any majority of the others includes one of them.
//!
//! A node that joins need not rule it out. It can always begin as if it had lost a disk, because it has to be added
//! anyway. With `--join URL` it does so at once.
//!
//! # `--new-cluster`
//! With this flag, a voter begins as soon as it forms a *majority together with* the voters that have answered, if the
//! other peers are down. It is then on `probation`. A node sends no message to a peer before that peer has answered its
//! hello, so a peer that remembers a lost disk never counts a vote from the new one.
//!
//! This is the only way to found a second cluster: while all nodes with a log are down, empty nodes can be a majority.
//! One of them with the flag is enough, because nodes that wait to be added vote too. The writes of the first cluster
//! are then lost.

mod decision;
mod probation;
mod probe;

use std::collections::BTreeSet;
use std::time::Duration;

use mini_raft_protocol::NodeId;
use tokio::time::sleep;

use super::disk::DiskHandle;
use super::disk::identities::DiskIdentities;
use super::membership::Addresses;
use super::peers::auth::PeerAuth;
use crate::settings::NodeSettings;
use crate::storage::Recovered;
use decision::{Decision, EmptyNode, Start};
pub(super) use probation::{HelloVerdict, Probation};

/// Delays between two rounds of questions: the first one, and the upper limit.
const PAUSE_MIN: Duration = Duration::from_millis(10);
const PAUSE_MAX: Duration = Duration::from_millis(100);

/// How the node takes part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Bootstrap {
    /// This disk is the node's first, as far as its peers know.
    FirstDisk {
        /// Voters of the configuration that applies before the first one in the log; none if the node joins.
        first_voters: Vec<NodeId>,
    },
    /// The disk replaces a lost one: the node no longer knows what it acknowledged before.
    LostDisk,
    /// The node joins, and its id may have had another disk: it neither votes nor counts until it is added.
    WithoutVote,
}

/// Finds out how this node takes part, and asks the peers if its disk is empty.
///
/// A node with a log returns without waiting. Its peers rely on that: to them, a node that has read its directory and
/// still reports `starting` has no log.
pub(super) async fn run(
    settings: &NodeSettings,
    recovered: &Recovered,
    peer_auth: &PeerAuth,
    addresses: &Addresses,
    identities: &DiskIdentities,
    disk: &DiskHandle,
) -> Bootstrap {
    let Recovered { born: is_confirmed, fresh, first_voters: recorded, .. } = recovered;
    if settings.new_cluster && !settings.join && !fresh {
        tracing::info!(
            "this node has data, so --new-cluster has no effect: remove it when all nodes have started, because a node \
             that loses its disk could found a second cluster with it"
        );
    }
    if *is_confirmed {
        return Bootstrap::FirstDisk { first_voters: recorded.clone() };
    }
    if !fresh {
        if recorded.is_empty() {
            return Bootstrap::LostDisk;
        }
        // The process ended before enough peers had answered.
        identities.begin_probation(settings.id, recorded.clone(), BTreeSet::new());
        return Bootstrap::FirstDisk { first_voters: recorded.clone() };
    }
    let first_voters = match ask_until_decided(settings, recovered.disk_id, peer_auth, addresses).await {
        Start::LostDisk => {
            tracing::warn!(
                "this node has lost its disk: it only learns until it is admitted again. First check --data, and that \
                 the disk is mounted. If the data is lost, run `mini-raft members --add {}`, which retires the former \
                 disk for good. That needs a leader: without one, `mini-raft status` says what to do",
                settings.id
            );
            if !recorded.is_empty() {
                disk.record_first_voters(Vec::new()).await;
            }
            // The core writes the loss to disk. If the node restarts before that, it asks its peers again.
            identities.comes_back_without_its_disk();
            return Bootstrap::LostDisk;
        }
        Start::WithoutVote => {
            if !recorded.is_empty() {
                disk.record_first_voters(Vec::new()).await;
            }
            identities.comes_back_without_its_disk();
            return Bootstrap::WithoutVote;
        }
        Start::OnProbation { voters, witnesses } => {
            disk.record_first_voters(voters.clone()).await;
            identities.begin_probation(settings.id, voters.clone(), witnesses);
            return Bootstrap::FirstDisk { first_voters: voters };
        }
        Start::Voter { voters } => voters,
        Start::Join => {
            if !settings.join {
                tracing::warn!(
                    "the cluster exists already, and this node is not one of its voters: it founds no other one, but \
                     waits to be added with `mini-raft members --add {}`, as with --join",
                    settings.id
                );
            }
            Vec::new()
        }
    };
    disk.confirm_first_disk(first_voters.clone()).await;
    Bootstrap::FirstDisk { first_voters }
}

/// Asks all peers again and again, and logs what the node waits for whenever that changes.
async fn ask_until_decided(
    settings: &NodeSettings,
    disk_id: u64,
    peer_auth: &PeerAuth,
    addresses: &Addresses,
) -> Start {
    // Only a node that has had `--peers` may found a cluster.
    if !settings.join_urls.is_empty() || !addresses.is_listed(settings.id) {
        return Start::WithoutVote;
    }
    let mut pause = PAUSE_MIN;
    let mut logged = None;
    loop {
        let answers = probe::ask_all(peer_auth, addresses, disk_id, settings.client_token.as_ref()).await;
        // An address book from a peer proves that the cluster is not new.
        let new_cluster = settings.new_cluster && !addresses.book().exists();
        let node = EmptyNode { id: settings.id, new_cluster, join: settings.join };
        match decision::decide(node, &answers) {
            Decision::Start(start) => return start,
            Decision::Wait(_) if decision::can_be_added(settings.id, &answers) => {
                tracing::info!("this node waits to be added with `mini-raft members --add {}`", settings.id);
                return Start::WithoutVote;
            }
            Decision::Wait(reason) if logged.as_ref() == Some(&reason) => {}
            Decision::Wait(reason) => {
                // A peer that is down may just start later. One that runs and fails usually needs an operator.
                if matches!(reason, decision::WaitReason::PeerFailed { .. }) {
                    tracing::warn!("the disk is empty, and this node waits: {reason}");
                } else {
                    tracing::info!("the disk is empty, and this node waits: {reason}");
                }
                logged = Some(reason);
            }
        }
        sleep(pause).await;
        pause = (pause * 2).min(PAUSE_MAX);
    }
}
