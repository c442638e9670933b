//! The log strip, with one row for the log of each node.

pub mod axis;
pub mod cell;
pub mod view;
