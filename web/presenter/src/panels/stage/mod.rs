//! The *stage*, the page's main picture: the servers in a ring, the lanes between them, messages in flight, and
//! clients.
//!
//! [`scene`] says what there is to show, with a file for each subject, and [`drawing`] turns that into figures. Each
//! has one fixed place. The stage has room for only a few words, so whole sentences stand in the [`note`] below the
//! logs.

pub mod badge;
mod bands;
pub mod clients;
pub mod copies;
#[cfg(test)]
mod copies_tests;
pub mod distance;
pub mod drawing;
pub mod figure;
pub mod groups;
pub(crate) mod illustration;
pub mod labels;
pub mod lease;
#[cfg(test)]
mod lesson_tests;
pub mod moving_labels;
#[cfg(test)]
mod moving_labels_tests;
pub mod note;
pub mod pulses;
pub mod scene;
pub mod servers;
pub mod shapes;
pub mod slide;
pub mod strip;
mod tally;
pub mod targets;
#[cfg(test)]
mod tests;
pub mod timers;
#[cfg(test)]
mod truth_tests;
pub mod two_groups;
pub mod values;
pub mod view;
pub mod waiting;
