//! The source of what the page shows: a simulation, a recording or a real cluster.

pub mod view;
