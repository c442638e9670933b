//! The odds: the results of a thousand possible futures of the current moment.

pub mod chart;
pub mod strings;
pub mod view;
