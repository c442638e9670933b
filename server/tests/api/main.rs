//! The HTTP API as clients see it, in particular the headers of its answers.

// Windows runs no real nodes.
#![cfg(unix)]

mod harness;
mod kv;
mod metrics;
mod watch;
