//! What a node writes to its disk and to its peers, whole and damaged. No test here runs a node.

mod damaged;
// Windows runs no real nodes.
#[cfg(unix)]
mod storage;
mod wire;
