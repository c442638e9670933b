//! The experiment that Play suggests next.

pub mod view;
