//! The events panel: the story of the run, its latest events, and its steps.

pub mod steps;
pub mod story;
pub mod view;
