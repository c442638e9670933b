//! The commands of the program: their output, their exit codes, and what they leave behind.

#[cfg(unix)]
mod chaos;
mod check;
mod cli;
#[cfg(unix)]
mod cluster;
mod kv;
#[cfg(unix)]
mod output_files;
#[cfg(unix)]
mod proxy;
#[cfg(unix)]
mod quickstart;
#[cfg(unix)]
mod record;
#[cfg(unix)]
mod removed_node;
#[cfg(unix)]
mod restore;
#[cfg(unix)]
mod stable_interface;
#[cfg(unix)]
mod systemd;
#[cfg(unix)]
mod tls;
#[cfg(unix)]
mod token;
#[cfg(unix)]
mod waits;
