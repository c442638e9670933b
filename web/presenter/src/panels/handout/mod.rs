//! The run on paper: its name and moment, the logs, and the diagram or the open question.

mod circumstances;
pub mod slides;
pub mod view;
