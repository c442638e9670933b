//! Shared code of the tests that cover the whole project.

pub mod client_history;
pub mod damage;
pub mod files;
pub mod given_states;
pub mod memory;
pub mod mutants;
pub mod played;
pub mod reference_checker;
pub mod released;
pub mod search;
mod skip;

pub use mini_raft_sweep::short_or_full;
pub use skip::skip;
