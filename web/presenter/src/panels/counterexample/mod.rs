//! The card beside the ring that explains what goes wrong without a rule, and shows the search for another run.

pub mod strings;
pub mod view;
