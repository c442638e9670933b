//! What the commands write to a terminal or a pipe.

pub(crate) mod logging;
pub(crate) mod waits;

pub(crate) use mini_raft_cli::{error_output, pipe, progress, text};
