//! The program as people and scripts use it: its commands, its client, and clusters on this machine.
//!
//! One binary, so that the server is linked once and short tests run beside long ones.

mod backup;
mod check;
mod cli;
mod client;
mod cluster;
mod fake;
mod feed;
mod kv_commands;
mod promises;
mod proxy;
mod quickstart;
mod record;
mod released;
mod script;
mod systemd;
mod token;
mod watch_cluster;
