//! The space-time diagram: a line for each node, time downwards, an arrow for each message.

pub mod bars;
pub mod hit_test;
pub mod layout;
pub mod paths;
pub mod proof;
pub mod strings;
pub mod view;
pub mod words;
