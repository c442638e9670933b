//! What a run by hand adds to the page: its moves, the places in the logs that make one, and its caption.

mod caption;
pub mod view;
