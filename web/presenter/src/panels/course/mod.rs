//! The dialog with all lessons and the student's progress.

pub mod view;
