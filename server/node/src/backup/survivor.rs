//! The store that the data directory of one node leads to, and how certain it is.
//!
//! The whole log counts, not only the part that the node knew to be committed. A follower learns of a commit after the
//! client does, so its last entries may be the only copy of acknowledged writes. They may also be writes that failed.

use std::sync::Arc;

use mini_raft_protocol::{Configuration, EntryId, NodeId, Payload};

use super::format::Encoder;
use super::recovery::RecoveryError;
use crate::storage::{self, Files};
use crate::store::{Store, ValueChange};

/// What a recovery has found in a data directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Survivor {
    /// The node whose directory it is.
    pub node: NodeId,
    /// The part that the node had in its cluster.
    pub role: SurvivorRole,
    /// The last entry of its log. Of several survivors, the one with the greatest term, and then index, is the most
    /// up to date (§5.4.1).
    pub last: EntryId,
    /// The last entry that is known to be committed.
    pub certain_index: u64,
    /// The changes of keys after that entry, in the order of the log.
    pub uncertain: Vec<UncertainWrite>,
    /// Torn records and damage that the recovery has passed over, a contradiction and a removal, as sentences.
    pub notes: Vec<String>,
}

/// The part that a node had in its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SurvivorRole {
    /// It counted towards majorities.
    Voter,
    /// It was a learner, was removed, or was not added yet. No write has waited for it.
    NonVoter,
    /// It had lost an earlier disk, and was not admitted again.
    Forgetful,
}

/// A write in the recovered store that may not have been acknowledged.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct UncertainWrite {
    /// Its index in the old log.
    pub index: u64,
    /// The key that it changed.
    pub key: Arc<str>,
    /// Whether it deleted the key.
    pub deleted: bool,
}

/// Applies the whole log of a data directory, and returns the result as a backup.
pub(super) fn read(files: &dyn Files) -> Result<(Encoder, Survivor), RecoveryError> {
    let storage::DirectoryContents { owner, persistent, first_voters, committed, mut notes } =
        storage::read_contents(files)?;
    let (mut store, mut last, mut configuration) = match persistent.snapshot {
        Some(snapshot) => {
            (Store::restore(&snapshot.data)?, snapshot.last_included, snapshot.configuration.clone())
        }
        None if persistent.entries.is_empty() => return Err(RecoveryError::NoEntry),
        None => (Store::new(), EntryId::ZERO, Arc::new(Configuration::new(first_voters))),
    };
    let certain_index = committed.max(last.index).0;
    let mut uncertain = Vec::new();
    for entry in persistent.entries {
        last = entry.id();
        match entry.payload {
            Payload::Noop => {}
            Payload::Configuration(next) => configuration = next,
            Payload::Command(command) => {
                let change = store.apply_shared(last.index.0, &command).change;
                if let Some(change) = change
                    && change.index > certain_index
                {
                    uncertain.push(UncertainWrite {
                        index: change.index,
                        key: change.key.clone(),
                        deleted: change.value == ValueChange::Deleted,
                    });
                }
            }
        }
    }
    let role = match persistent.hard_state.forgetful {
        Some(_) => SurvivorRole::Forgetful,
        None if configuration.is_voter(owner.node) => SurvivorRole::Voter,
        None => SurvivorRole::NonVoter,
    };
    // The log of a removed node may end with the joint configuration, in which it still votes.
    if role == SurvivorRole::Voter && !configuration.voters().contains(&owner.node) {
        notes.push(format!("{} was being removed from the voters, so it may lack many writes", owner.node));
    }
    let certain_index = certain_index.min(last.index.0);
    let survivor = Survivor { node: owner.node, role, last, certain_index, uncertain, notes };
    Ok((Encoder::new(&owner.cluster, last.index.0, store), survivor))
}
