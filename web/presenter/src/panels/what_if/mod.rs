//! *What if …*: overlays on the stage and in the logs, and the menu that switches them on.

pub mod strings;
pub mod view;
