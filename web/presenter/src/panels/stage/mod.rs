//! The stage: the ring of nodes, the lanes between them, messages in flight, and clients.

pub mod labels;
pub mod menu_layout;
pub mod shapes;
pub mod timers;
pub mod view;
