//! The nodes, lanes, logs and menus of a cluster, in the form that the session and several panels share.

pub mod log;
pub mod menu;
mod message_log;
pub mod nodes;
pub mod run_source;
