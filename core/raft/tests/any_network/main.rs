//! Raft keeps its guarantees on a network that may deliver any message at any time, and again.
//!
//! A wrong decision rarely leads to a wrong value, so this test also asks for the evidence behind each decision. It
//! drives the nodes through their public interface, without the simulator.
//!
//! The simulator rarely delays a message across two elections. Here, any message that was ever sent may arrive. A run
//! also restarts servers, changes the members, and loses a disk, which may come back. After the faults, the cluster must
//! commit, unless some configuration has no running majority.
//!
//! `ANY_NETWORK_SEEDS=A..B` chooses other runs.

mod cluster;
mod faults;
mod history;
mod reads;
mod recovery;
mod server;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::panic::catch_unwind;

use cluster::Cluster;

const DEFAULT_SEEDS: Range<u64> = 0..3_000;

/// Situations, and how many of the default runs must reach each. With fewer, their checks would prove little.
const SITUATIONS: [(&str, u32); 8] = [
    ("a read by a lease", 100),
    ("a read by a majority", 1_000),
    ("a disk lost while two servers lead", 100),
    ("a disk that comes back", 1_000),
    ("an admission", 300),
    ("a snapshot over unapplied entries", 10),
    ("a joint configuration", 1_000),
    ("a recovery with a server down", 1_000),
];

#[test]
fn every_decision_has_its_evidence() {
    let seeds = seeds();
    let mut reached: BTreeMap<&str, u32> = BTreeMap::new();
    let mut failed = Vec::new();
    for seed in seeds.clone() {
        match catch_unwind(|| run(seed)) {
            Ok(situations) => {
                for situation in situations {
                    *reached.entry(situation).or_default() += 1;
                }
            }
            Err(_) => failed.push(seed),
        }
    }
    assert!(failed.is_empty(), "these seeds failed; ANY_NETWORK_SEEDS=A..B repeats some: {failed:?}");
    if seeds == DEFAULT_SEEDS {
        for (situation, runs) in SITUATIONS {
            assert!(reached.get(situation) >= Some(&runs), "too few runs reach {situation}: {reached:#?}");
        }
    }
}

fn run(seed: u64) -> BTreeSet<&'static str> {
    let mut cluster = Cluster::new(seed);
    cluster.run_with_faults();
    cluster.check_recovery();
    cluster.reached
}

#[expect(clippy::disallowed_methods, reason = "the variable only chooses the seeds")]
fn seeds() -> Range<u64> {
    let Ok(text) = std::env::var("ANY_NETWORK_SEEDS") else { return DEFAULT_SEEDS };
    parse_seeds(&text).expect("ANY_NETWORK_SEEDS should be a range with at least one seed, such as 0..1000")
}

fn parse_seeds(text: &str) -> Option<Range<u64>> {
    let (start, end) = text.split_once("..")?;
    let seeds = start.parse().ok()?..end.parse().ok()?;
    if seeds.is_empty() { None } else { Some(seeds) }
}
