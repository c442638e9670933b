//! The tests of the core as a whole. They share one program, because each program takes time to compile and link.
//!
//! Only `damaged.rs` has its own, because it measures the memory of its process.

mod counterexamples;
mod determinism;
mod evidence;
mod exported_run;
mod figures;
mod given_states;
mod guide;
mod hostile;
mod invariants;
mod linearizability;
mod manual;
mod properties;
mod protocol;
mod questions;
mod refused_steps;
mod scenarios;
mod structure;
mod trace;
mod without;
