//! The card of a lesson, beside the stage: one page at a time, and one button that does what the page asks for.

pub mod checklist;
pub mod picture_choices;
mod request;
mod strings;
#[cfg(test)]
mod task_tests;
#[cfg(test)]
mod tests;
pub mod view;
