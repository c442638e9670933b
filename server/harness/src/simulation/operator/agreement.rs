//! Checks that the committed log, and then each member, has the members and addresses that the operator wants.

use std::collections::BTreeSet;

use anyhow::{Result, bail, ensure};
use mini_raft_node::client::NodeStatus;
use mini_raft_node::client::view::status_of;
use mini_raft_node::store::AddressBook;
use mini_raft_protocol::{Configuration, NodeId, Payload};

use super::{ANSWER_TIMEOUT, Operator, node_url};
use crate::simulation::addresses::authority_of;
use crate::simulation::network::MachineId;

/// What the committed log says about the members.
pub(super) struct Agreed {
    pub(super) configuration: Configuration,
    pub(super) book: AddressBook,
    /// The ids that the next configurations may have: those that the operator has started, and not removed since.
    pub(super) allowed: BTreeSet<NodeId>,
    /// The last entry that was read.
    index: u64,
}

impl Agreed {
    /// For a log that begins after this index, with these voters.
    pub(super) fn after(index: u64, voters: impl IntoIterator<Item = NodeId>) -> Agreed {
        let allowed: BTreeSet<NodeId> = voters.into_iter().collect();
        let configuration = Configuration::new(allowed.iter().copied());
        Agreed { configuration, book: AddressBook::default(), allowed, index }
    }

    /// Whether this node is a member, or may make itself one because its join is not over.
    pub(super) fn has_admitted(&self, id: NodeId) -> bool {
        let is_joining = self.book.nodes.get(&id).is_some_and(|address| address.joining);
        is_joining || self.configuration.members().contains(&id)
    }
}

impl Operator {
    /// Reads the entries that were committed meanwhile. Fails if a node has become a member by itself.
    pub(super) fn read_log(&mut self) -> Result<&Agreed> {
        let reference = self.reference.lock();
        let agreed = &mut self.agreed;
        while let Some(committed) = reference.committed(agreed.index + 1) {
            agreed.index += 1;
            if let Payload::Configuration(next) = &committed.entry.payload {
                if let Some(id) = next.members().iter().find(|id| !agreed.allowed.contains(id)) {
                    bail!("entry {} makes {id} a member, which nobody has asked for", agreed.index);
                }
                agreed.configuration = Configuration::clone(next);
            }
        }
        agreed.book = reference.book();
        Ok(agreed)
    }

    /// Waits until the log has the operator's members as its voters, and each of them has said so, and has that log on
    /// its disk. Only then may the next job take one of them away.
    pub(super) async fn until_all_agree(&mut self) -> Result<()> {
        loop {
            self.read_log()?;
            let Err(why) = self.judge_log() else { break };
            self.wait(&why.to_string()).await?;
        }
        let index = self.agreed.index;
        for (id, machine) in self.addresses() {
            while let Err(why) = self.judge_member(id, machine, index).await {
                self.wait(&format!("{id} on the machine node-{machine} {why}")).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn status_of(&self, machine: usize) -> Result<NodeStatus> {
        let status = status_of(&self.http, &node_url(machine), ANSWER_TIMEOUT).await;
        status.map_err(|why| anyhow::anyhow!("gets no status: {why}"))
    }

    /// The machine of the leader that this status names, if that is a member.
    pub(super) fn machine_of_leader(&self, status: &NodeStatus) -> Option<usize> {
        let leader = status.leader.as_ref()?;
        self.members.iter().find(|(_, flags)| flags.id.to_string() == *leader).map(|(machine, _)| *machine)
    }

    fn voters(&self) -> BTreeSet<NodeId> {
        self.members.values().map(|flags| flags.id).collect()
    }

    /// Says how the committed members and addresses differ from those that the operator wants.
    fn judge_log(&self) -> Result<()> {
        let Agreed { configuration, book, index, .. } = &self.agreed;
        ensure!(*index > 0, "no entry is committed");
        ensure!(
            configuration.voters().iter().eq(&self.voters())
                && !configuration.is_joint()
                && configuration.learners().is_empty(),
            "the log has the members {configuration:?}"
        );
        for (id, machine) in self.addresses() {
            let is_right = match book.nodes.get(&id) {
                Some(address) => address.authority == authority_of(machine as MachineId) && !address.joining,
                // Until the first book, each node is on the machine with its number.
                None => !book.exists() && id.0 as usize == machine,
            };
            ensure!(is_right || self.members.len() == 1, "the log has {:?} for {id}", book.nodes.get(&id));
        }
        Ok(())
    }

    /// Says what this member still lacks. It must have the log up to this index.
    async fn judge_member(&self, id: NodeId, machine: usize, index: u64) -> Result<()> {
        let status = self.status_of(machine).await?;
        ensure!(status.id == id.to_string(), "calls itself {}", status.id);
        ensure!(!status.forgetful && !status.joining, "has not joined");
        ensure!(status.last_applied >= index, "has applied only {} of {index} entries", status.last_applied);
        let voters: Vec<String> = self.voters().iter().map(NodeId::to_string).collect();
        ensure!(status.voters == voters, "has the voters {:?}", status.voters);
        for peer in self.peers() {
            ensure!(status.peers.contains(&peer), "does not know that {} is at {}", peer.id, peer.url);
        }
        if status.is_leader() {
            return Ok(());
        }
        let Some(leader) = self.machine_of_leader(&status) else { bail!("does not follow a member") };
        let progress = self.status_of(leader).await?.progress;
        ensure!(
            progress.iter().any(|follower| follower.id == status.id && follower.match_index >= index),
            "has not acknowledged entry {index}"
        );
        Ok(())
    }
}
