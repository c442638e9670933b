//! The state machine that a server builds from its log: keys, raw values, and the requests that must not be executed
//! twice. The simulator has a simpler one, because raw bytes, entity tags and idempotency keys belong to HTTP.
//!
//! - [`command`]: commands, the operations that log entries ask for.
//! - [`machine`]: [`Store`], which applies commands and answers reads.
//! - `records`: the keys and values, which share their memory with the last snapshot and the log.
//! - [`requests`]: the requests with an `Idempotency-Key` that were executed, and their results.
//! - `quota`: what keys cost, and which commands a leader may propose within its quota.
//! - [`history`]: the latest changes, for clients that watch keys.
//! - [`snapshot`]: the whole state as bytes, and back.
//! - `saved`: finds records and requests in the bytes of a snapshot.
//! - [`addresses`]: the addresses of the nodes, once one has joined or moved.
//! - [`clock`]: the cluster's own time, which decides when requests are forgotten.
//!
//! All replicas apply the same commands in the same order, and reach the same state. So nothing here reads a clock or a
//! random number, and no flag changes a limit. Equal states have equal [digests](Store::digest) and equal
//! snapshots, byte for byte.
//!
//! [`Store::freeze`] copies no keys and no values. A frozen state shares the last snapshot, and the parts of a map
//! ([`mini_raft_map`]) with the changes since. So another thread can encode a snapshot while the store applies further
//! commands.

pub mod addresses;
pub mod clock;
pub mod command;
pub mod history;
pub mod machine;
pub(crate) mod quota;
pub mod requests;
pub mod snapshot;

mod hash;
mod records;
mod saved;
mod saved_requests;

pub use addresses::{Address, AddressBook};
pub use clock::ClusterClock;
pub use command::{Condition, Fingerprint, RequestKey, StoreCommand, StoreOp};
pub use history::{ChangeBatch, ChangeHistory, Compacted, KeyChange, ValueChange};
pub use machine::{ApplyEffect, KeyRecord, RecordPage, Store, WriteResult};
pub use requests::REQUEST_KEPT_MS;
pub(crate) use saved::SavedState;
pub(crate) use saved_requests::SavedRequest;
pub use snapshot::{BadSnapshot, Frozen};

#[cfg(test)]
mod tests;
