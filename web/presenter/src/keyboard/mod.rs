//! What the keyboard shortcuts mean.

pub mod keys;
pub mod layout;
