//! A deterministic simulator for Raft, and checks of Raft's properties.
//!
//! - [`sim`]: a cluster with a network, disks, clocks and clients that can fail. Its servers run the state machine of
//!   [`kv`].
//! - [`scenario`]: what happens to a cluster, and what is expected of it, as a file or a link.
//! - [`run`]: a scenario while it runs, with the [`check`]s of Raft's properties, a [`judge`] of its expectations, and
//!   [`metrics`]. [`play`] runs one to its end.
//! - [`timeline`]: time travel in a run, and its branches.
//! - [`trace`]: the events of a run as a file. [`replay`] shows such a file, also one of real nodes.
//! - [`swarm`]: the random search for a scenario that breaks a property.

#[macro_use]
mod named_enum;

pub mod check;
pub mod judge;
pub mod kv;
pub mod metrics;
pub mod play;
pub mod reader;
pub mod replay;
pub mod run;
pub mod scenario;
pub mod sim;
pub mod swarm;
pub mod text;
pub mod timeline;
pub mod trace;

mod hash;
mod json;
