//! The dialog with all rules that a run can leave out.

mod topics;
pub mod view;
