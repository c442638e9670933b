//! The parts of the scenario reader, for formats that contain scenarios, steps and conditions, as lessons do.
//!
//! `mini-raft-core` does not re-export this module, so it may change.

pub use crate::scenario::action::Action;
pub use crate::scenario::fields::{Field, Object, file, parse};
pub use crate::scenario::read::{Bounds, of_value};
pub use crate::scenario::read_expect::condition;
pub use crate::scenario::read_step::steps;
