//! The replicated key-value machine: commands, the machine that applies them, and client sessions, by which each
//! request takes effect exactly once.
//!
//! Every server applies the same commands in the same order ([`KvMachine::apply`]), and so reaches the same state (§2).
//! The state depends only on the log, which also determines the sessions of clients.

mod codec;
mod command;
mod machine;

pub use codec::DecodeError;
pub(crate) use command::appended;
pub use command::{APPENDED_BYTES_MAX, ClientId, KvCommand, Op, Outcome, Stamp};
pub use machine::{KvMachine, Session};
