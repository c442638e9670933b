//! A deterministic simulator for Raft, and checks of Raft's properties.
//!
//! - [`cluster`]: a world with a network, disks, clocks and clients that can fail. Its servers run the state machine of
//!   [`kv`].
//! - [`scenario`]: what happens to a cluster, and what is expected of it, as a file or a link.
//! - [`checked_run`]: a scenario while it runs, with the [`check`]s of Raft's properties, a [`judge`] of its
//!   expectations, and [`metrics`]. [`scenario_runner`] runs one to its end, and reports the result.
//! - [`safe_entries`]: which entries in the logs of the [`servers`] no failure can remove.
//! - [`timeline`]: time travel in a run, and its branches.
//! - [`trace`]: the events of a run as a file. [`trace_reader`] reads such a file, also one of real nodes.
//! - [`swarm`]: the random search for a scenario that breaks a property.
//!
//! For outside users, `mini-raft-core` exports `cluster` as `sim`, `checked_run` as `run`, `scenario_runner` as `play`,
//! and `trace_reader` as `replay`.

#![warn(missing_docs)]

#[macro_use]
mod named_enum;

pub mod check;
pub mod checked_run;
pub mod cluster;
pub mod hash;
pub mod judge;
pub mod kv;
pub mod metrics;
pub mod safe_entries;
pub mod scenario;
pub mod scenario_runner;
pub mod servers;
pub mod swarm;
pub mod text;
pub mod timeline;
pub mod trace;
pub mod trace_reader;

mod json;
