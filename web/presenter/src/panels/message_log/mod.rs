//! The panels of a message log: the card with its findings, and the side with the diagram and one line of the file.

pub mod view;
