//! What the inspector claims about a run, as values: who leads, who is down, who refused what, and when.
//!
//! The panels only word these values. `tests` checks them, and those of [`what_if`](super::what_if), against the events
//! of random runs. So a new explanation begins as a value here, with a check there.

pub mod campaign;
pub mod commit;
pub mod leaderless;
pub mod role;

#[cfg(test)]
mod tests;
