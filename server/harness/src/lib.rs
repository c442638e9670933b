//! Clusters for trying and testing nodes.
//!
//! - [`cluster`]: a cluster of processes on this machine.
//! - [`chaos`]: faults under load, and the check that nothing was lost.
//! - [`simulation`]: whole clusters of real nodes on simulated time, network and disks.

pub mod chaos;
pub mod cluster;
pub mod simulation;
