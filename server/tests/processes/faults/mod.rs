//! Clusters of real processes, and those faults of `tests/data/faults.txt` that can be caused on one machine.
//!
//! Clients write and read registers, extend chains by compare-and-set, and write keys once, to read them back at the
//! end.
//!
//! In most tests, the nodes themselves cut and slow down their links. In one, the kernel drops packets between Linux
//! network namespaces; another fills a small file system in memory. Where the system does not allow that, these two are
//! skipped, or fail with `MINI_RAFT_NO_SKIPS=1`.
//!
//! The hidden flag `--inject-disk-faults FILE` makes the disk of a node slow, full or broken:
//! `server/node/src/storage/faults.rs` documents the file.

mod bootstrap;
mod busy;
mod certificates;
mod clients;
mod connections;
mod deleted_files;
mod deployment;
mod directories;
mod disks;
mod full_disks;
mod health;
mod lagging_followers;
mod log_messages;
mod logging;
mod long_logs;
mod membership;
mod mounted_secrets;
mod namespaces;
mod networks;
mod old_copies;
mod open_files;
mod partitions;
mod pauses;
mod peers;
mod quota;
mod remounted_disks;
mod requests;
mod shutdown;
#[cfg(target_os = "linux")]
mod slow_readers;
mod snapshots;
mod storms;
