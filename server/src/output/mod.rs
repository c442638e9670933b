//! What the commands write to a terminal, a pipe or a file.

pub(crate) mod file;
pub(crate) mod logging;
pub(crate) mod waits;

pub(crate) use mini_raft_cli::{error_output, pipe, progress, text};
