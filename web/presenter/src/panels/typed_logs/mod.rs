//! The dialog in which the user types logs, or clicks them together, and reads what follows from them.

mod assumptions;
pub mod edit;
pub mod reading;
pub mod strings;
pub mod view;
