//! The logs of all servers, with a row for each server and a column for each index.
//!
//! [`picture::log_picture`] builds what every mode draws. Logs that do not [`fit`] their width are folded like a diff:
//! a range of indexes shares one column, a *fold*, in which each log's entries are drawn as a pile. [`stretches`] finds
//! where a fold must end, [`columns`] gives the remaining room to single entries, and [`fold`] says what a fold shows.
//! In the laboratory, `shrink` gives out the room instead.

mod answer_columns;
pub mod cell;
pub mod changes;
mod client_session;
pub mod columns;
pub mod fit;
pub mod focus;
pub mod fold;
#[cfg(test)]
mod fold_tests;
mod illustration;
pub mod message_marks;
pub mod notes;
pub mod picture;
pub mod removal_line;
pub mod role;
mod shrink;
#[cfg(test)]
mod shrink_tests;
pub mod side_column;
pub mod sole_key;
pub mod stretches;
pub mod subject;
#[cfg(test)]
mod truth_tests;
pub mod view;
mod votes;
