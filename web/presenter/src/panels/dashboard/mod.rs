//! The dashboard: the state of the cluster and its nodes, and the metrics of the last minute.

pub mod view;
