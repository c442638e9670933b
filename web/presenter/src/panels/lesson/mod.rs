//! The card of a lesson, beside the stage: one page at a time, and one button that does what the page asks for.

mod strings;
pub mod view;
