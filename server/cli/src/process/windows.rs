//! Real nodes do not run on Windows. The processes in a cluster's directory belong to another system, such as WSL.

use std::io;

use super::{OsProcess, Signal};

pub(super) fn started(_pid: u32) -> io::Result<String> {
    Err(io::ErrorKind::Unsupported.into())
}

pub(super) fn is_running(_process: &OsProcess) -> bool {
    false
}

pub(super) fn signal(_process: &OsProcess, _signal: Signal) -> io::Result<bool> {
    Err(io::ErrorKind::Unsupported.into())
}
