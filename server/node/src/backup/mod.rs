//! Backups, and the recovery of a cluster from a backup or from one surviving data directory.
//!
//! - `format`: the bytes of a backup. The leader streams them from a frozen store (`api/backup.rs`), and a client
//!   checks them as they come, and adds the identity
//!   ([`ClusterClient::backup`](crate::client::ClusterClient::backup)).
//! - `recovery`: [`Recovery`], which makes the data directory of a new cluster of one node.
//! - `survivor`: the store that a data directory leads to, and how certain it is.

mod format;
mod recovery;
mod survivor;

pub use format::{BackupHead, BadBackup, check, is_backup};
pub(crate) use format::{Converter, Encoder};
pub use recovery::{Recovery, RecoveryError};
pub use survivor::{Survivor, SurvivorRole, UncertainWrite};

#[cfg(test)]
mod tests;
