//! The safety checks: a badge with a summary, and a list of all properties that it opens.

pub mod view;
