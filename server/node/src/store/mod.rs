//! The state machine that a server builds from its log: keys, raw values, and the requests that must not be executed
//! twice. The simulator has a simpler one, because raw bytes, entity tags and idempotency keys belong to HTTP.
//!
//! - [`command`]: commands, the operations that log entries ask for.
//! - [`machine`]: [`Store`], which applies commands and answers reads.
//! - [`requests`]: the requests with an `Idempotency-Key` that were executed, and their results.
//! - [`history`]: the latest changes, for clients that watch keys.
//! - [`snapshot`]: the whole state as bytes, and back.
//! - [`clock`]: the cluster's own time, which decides when requests are forgotten.
//!
//! All replicas apply the same commands in the same order, and reach the same state. So nothing here reads a clock or a
//! random number, and limits are constants, not settings. Equal states have equal [digests](Store::digest) and equal
//! snapshots, byte for byte.
//!
//! [`Store::freeze`] copies no keys and no values. They are in shared parts ([`mini_raft_map`]), and a frozen state keeps
//! the parts that were current. This takes one pointer for about fifty keys. So another thread can encode a snapshot
//! while the store applies further commands.

pub mod clock;
pub mod command;
pub mod history;
pub mod machine;
pub mod requests;
pub mod snapshot;

mod hash;

pub use clock::ClusterClock;
pub use command::{Condition, Fingerprint, RequestKey, StoreCommand, StoreOp};
pub use history::{ChangeBatch, ChangeHistory, Compacted, KeyChange, ValueChange};
pub use machine::{ApplyEffect, KeyRecord, RecordPage, Store, WriteResult};
pub use requests::REQUEST_KEPT_MS;
pub use snapshot::{BadSnapshot, Frozen};

#[cfg(test)]
mod tests;
