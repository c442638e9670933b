//! The program as people and scripts use it: its commands, its client, and clusters on this machine.
//!
//! One binary, so that the server is linked once and short tests run beside long ones.
//! Windows runs the tests that need no real node.

mod audit;
mod check;
mod cli;
mod client;
#[cfg(unix)]
mod cluster;
mod fake_nodes;
#[cfg(unix)]
mod feed;
#[cfg(unix)]
mod jobs;
mod kv_commands;
#[cfg(unix)]
mod proxy;
#[cfg(unix)]
mod quickstart;
#[cfg(unix)]
mod record;
#[cfg(unix)]
mod released;
#[cfg(unix)]
mod restore;
mod script;
#[cfg(unix)]
mod stable_interface;
#[cfg(unix)]
mod systemd;
#[cfg(unix)]
mod tls;
#[cfg(unix)]
mod token;
#[cfg(unix)]
mod watch_cluster;
