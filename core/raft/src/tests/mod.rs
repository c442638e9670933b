//! The rules of the paper, one by one, on nodes that a test drives by hand.

mod bench;

mod asking;
mod check_quorum;
mod commit;
mod durability;
mod election;
mod facts;
mod leases;
mod limits;
mod lost_disk;
mod lost_leadership;
mod majority;
mod membership;
mod names;
mod newcomers;
mod read_here;
mod reads;
mod replication;
mod snapshots;
mod terms;
mod transfer;
