//! The line above the laboratory's stage, which describes the scenario.

pub mod links;
