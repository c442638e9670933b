//! The HTTP API as clients see it: the headers of its answers, and its streams.

mod event_stream;
mod feed;
mod kv;
mod metrics;
mod outcomes;
mod restart;
mod watch;
mod watch_cluster;
