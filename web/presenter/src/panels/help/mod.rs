//! The help: a legend, an introduction, the theme, and the keyboard shortcuts.

pub mod strings;
