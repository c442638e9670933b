//! The same scenarios give the same runs in the browser as natively, byte for byte: the hashes of their traces are
//! those of the committed file, with which `tests/tests/suite/determinism.rs` compares native runs.

use mini_raft_sim::scenario;
use mini_raft_sim::scenario_runner::fingerprint;
use wasm_bindgen_test::wasm_bindgen_test;

const HASHES: &str = include_str!("../../tests/data/trace_hashes.json");

#[wasm_bindgen_test]
fn traces_are_the_same_as_natively() {
    for builtin in scenario::library() {
        let hash = fingerprint(&builtin.scenario()).hash_digits();
        let line = format!("\"{}\": \"{hash}\"", builtin.stem);
        assert!(HASHES.contains(&line), "{} is not as natively: {hash}", builtin.stem);
    }
}
