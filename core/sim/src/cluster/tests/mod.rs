//! Tests of servers, disks, clocks, messages and clients in a world. The comment on each test states the behaviour.

mod chance;
mod clients;
mod clocks;
mod crashes;
mod harness;
mod initial;
mod messages;
mod pauses;
mod sessions;
mod snapshots;
mod waiting;
mod world;
