//! The program as people, scripts and clients use it, and clusters of its processes on this machine.
//!
//! Each test has its own cluster, made by the [`fixture`]. Most tests wait most of the time, so several can share a
//! core, as they do in `make unit`. No test measures time: each waits for a state, with a generous deadline.
//! Windows runs the tests that need no real node.

#[cfg(unix)]
mod api;
mod audit;
mod client;
mod commands;
mod fake_nodes;
#[cfg(unix)]
mod faults;
#[cfg_attr(windows, allow(unused, reason = "most of its users need real nodes"))]
mod fixture;
#[cfg(unix)]
mod jobs;
#[cfg(unix)]
mod released;
mod silent_nodes;
