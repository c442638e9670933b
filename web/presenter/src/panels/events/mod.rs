//! The events panel: break-points, the steps of the run, and its latest events.

pub mod steps;
pub mod view;
