//! What the programs `mini-raft` and `mini-raft-audit` share: arguments, output, exit codes, signals and processes.
//!
//! Nothing here needs HTTP or TLS, so that `mini-raft-audit` compiles quickly.

mod arguments;
pub mod error_output;
pub mod exit;
pub mod file_text;
pub mod interrupt;
pub mod pipe;
pub mod process;
pub mod progress;
pub mod runtime;
pub mod shell;
pub mod signals;
pub mod text;

pub use arguments::{OutputFormat, duration};
