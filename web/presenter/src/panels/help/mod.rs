//! The help: an introduction, the theme, things to try, a legend, and the keyboard shortcuts.

pub mod strings;
