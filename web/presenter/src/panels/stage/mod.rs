//! The stage: the servers, the lanes between them, messages in flight, and clients.
//!
//! [`scene`] says what there is to show, with a file for each subject, and [`drawing`] turns that into figures.

pub mod callout;
pub mod clients;
pub mod drawing;
pub mod figure;
mod focus;
pub mod groups;
pub mod labels;
pub mod menu_layout;
mod placement;
pub mod scene;
pub mod servers;
pub mod shapes;
pub mod slide;
pub mod tags;
mod tally;
#[cfg(test)]
mod tests;
pub mod timers;
#[cfg(test)]
mod truth_tests;
pub mod values;
pub mod view;
pub mod waiting;
