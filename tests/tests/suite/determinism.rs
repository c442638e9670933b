//! The same scenario and seed produce the same run, byte for byte: twice in one process, in a later build, natively and
//! as wasm (the page's crate compares the same file in a browser).
//!
//! `tests/data/trace_hashes.json` has the hash of every library scenario's trace. After an intended change of a run,
//! `MINI_RAFT_UPDATE=1 cargo test -p mini-raft-tests --test suite determinism::` writes the file again. Review the difference.

use std::collections::BTreeMap;

use mini_raft_sim::scenario;
use mini_raft_sim::scenario_runner::fingerprint;
use mini_raft_tests::files::{read, root};
use mini_raft_tests::played::builtin;
use mini_raft_tests::short_or_full;

const HASHES: &str = "tests/data/trace_hashes.json";

#[test]
fn traces_match_the_committed_file() {
    let found: BTreeMap<&str, String> = scenario::library()
        .iter()
        .map(|builtin| (builtin.stem, fingerprint(&builtin.scenario()).hash_digits()))
        .collect();
    let text = serde_json::to_string_pretty(&found).expect("names and hashes are JSON") + "\n";
    if std::env::var_os("MINI_RAFT_UPDATE").is_some() {
        std::fs::write(root().join(HASHES), &text).expect("the file can be written");
    }
    let committed = read(HASHES);
    let committed: BTreeMap<&str, String> = serde_json::from_str(&committed).expect("names and hashes");
    let changed: Vec<&str> = found
        .iter()
        .filter(|(stem, hash)| committed.get(*stem) != Some(hash))
        .map(|(stem, _)| *stem)
        .collect();
    assert!(
        changed.is_empty() && found.len() == committed.len(),
        "these runs are not what they were: {changed:?}\nif that is meant: \
         MINI_RAFT_UPDATE=1 cargo test -p mini-raft-tests --test suite determinism::"
    );
}

/// The same scenario and seed produce the same trace, byte for byte, however often they are run.
#[test]
fn sim_same_seed_same_trace() {
    let mut scenario = builtin("fault_churn_unreliable");
    for seed in 0..short_or_full(1, 5) {
        scenario.setup.seed = seed;
        assert_eq!(fingerprint(&scenario), fingerprint(&scenario), "seed {seed}");
    }
}

/// Another seed produces another run.
#[test]
fn another_seed_gives_another_trace() {
    let mut scenario = builtin("fault_churn_unreliable");
    let first = fingerprint(&scenario);
    scenario.setup.seed += 1;
    assert_ne!(fingerprint(&scenario).hash, first.hash);
}
