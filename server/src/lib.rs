//! The command `mini-raft`: its subcommands are in [`cli`].
//!
//! The node that it runs is the crate `mini-raft-node`. The clusters that it starts and tests are `mini-raft-harness`.

pub mod cli;

mod page;
