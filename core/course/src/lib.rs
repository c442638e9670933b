//! A course on Raft, as far as it needs no page.
//!
//! - [`lesson`]: lessons, their tasks and their questions.
//! - [`counterexample`]: for each rule of Raft, a run that goes wrong without it.
//! - [`odds`]: how a run may go on from a moment, and how likely each outcome is.

pub mod counterexample;
pub mod lesson;
pub mod odds;
