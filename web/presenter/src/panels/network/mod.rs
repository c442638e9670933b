//! The network panel: the settings of all links, a button for new nodes, and the settings for a new run.

pub mod view;
