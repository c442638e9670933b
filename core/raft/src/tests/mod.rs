//! The rules of the paper, one by one, on nodes that a test drives by hand.

mod cluster;

mod catch_up;
mod check_quorum;
mod commit;
mod config;
mod durability;
mod election;
mod facts;
mod follower_probes;
mod follower_read;
mod leases;
mod limits;
mod lost_disk;
mod lost_leadership;
mod majority;
mod membership;
mod names;
mod reads;
mod replication;
mod snapshots;
mod terms;
mod transfer;
