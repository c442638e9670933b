//! The links of the page: what follows their `#`, and what stands before it.

pub mod address;
pub mod fragment;
