//! The subcommands: a file or a folder for each.

pub(crate) mod audit;
pub(crate) mod backup;
pub(crate) mod bench;
pub(crate) mod chaos;
pub(crate) mod check;
pub(crate) mod completions;
pub(crate) mod demo;
pub(crate) mod health;
pub(crate) mod inspect;
pub(crate) mod kv;
pub(crate) mod lab;
pub(crate) mod members;
pub(crate) mod mutants;
pub(crate) mod node;
pub(crate) mod record;
pub(crate) mod recover;
pub(crate) mod rules;
pub(crate) mod secret;
pub(crate) mod sim;
pub(crate) mod start;
pub(crate) mod status;
pub(crate) mod watch;
