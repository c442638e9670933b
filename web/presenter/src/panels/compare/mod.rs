//! A dialog that shows two branches side by side.

pub mod view;
