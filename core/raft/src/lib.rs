//! The Raft consensus algorithm (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", extended
//! version, 2014; and Ongaro's thesis), without I/O, clock, threads or entropy of its own.
//!
//! A driver, such as a simulator or a server, passes each event to [`Node::step`]: a timer check, a message, a
//! proposal, a completed write. The resulting [`Output`] says what to write, send, apply and answer. [`Node::deadline`]
//! says when the next timer check is due.
//!
//! A driver cannot break durability: the node holds back each message that depends on a write until the driver reports
//! that write as complete.

#![warn(missing_docs)]

pub mod clause;
pub mod config;
pub mod configuration;
pub mod entry;
pub mod fact;
pub mod ids;
pub mod io;
pub mod message;
pub mod rng;
pub mod role;
pub mod rules;
pub mod servers;
pub mod time;

mod append;
mod check_quorum;
mod commit;
mod configuration_history;
mod durability;
mod election;
mod follower_read;
mod log;
mod membership;
mod node;
mod progress;
mod read;
mod replay;
mod replication;
mod serialization;
mod snapshot;
mod transfer;
mod transition;

#[cfg(test)]
mod tests;

pub use clause::Clause;
pub use config::{ClockDrift, Config};
pub use configuration::{Configuration, MembershipChange};
pub use entry::{Bytes, Entry, Payload, Snapshot};
pub use fact::{Fact, RoleReason, TransferFailure, VoteRefusal};
pub use ids::{EntryId, Incarnation, Index, NodeId, Term};
pub use io::{
    Answer, HardState, Input, Output, Persistent, Proposal, ProposalId, ReadId, Refusal, Write, WriteId,
};
pub use log::Log;
pub use message::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Body, InstallSnapshot, InstallSnapshotReply, Message,
    ReadIndex, ReadIndexReply, RequestVote, VoteReply,
};
pub use node::{ElectionTimer, Node};
pub use progress::{InFlight, Progress, ProgressState};
pub use replay::Sight;
pub use role::RoleName;
pub use rules::{Breaks, Paper, Rule, Rules, Switchable};
pub use servers::Servers;
