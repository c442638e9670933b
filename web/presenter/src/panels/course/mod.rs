//! The home of Learn: all lessons, and the student's progress.

pub mod sources;
#[cfg(test)]
mod tests;
pub mod view;
