//! The timeline at the bottom of the page: the whole run, in which the user can go to any moment, and the other
//! branches.

pub mod draw;
pub mod view;
