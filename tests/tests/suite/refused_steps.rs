//! A scenario's step that fails is reported with the reason.

use mini_raft_sim::scenario::Scenario;
use mini_raft_sim::scenario_runner::play;

/// This holds whether the servers refuse the step at once or give up later.
#[test]
fn a_step_that_a_server_refuses_is_skipped_with_the_reason() {
    let scenario = r#"{"version": 1, "nodes": 3, "seed": 1, "until_ms": 6000, "expect": [{"leader": "node-0"}], "steps": [
        {"at_ms": 10, "do": "timeout", "node": "node-0"},
        {"at_ms": 1000, "do": "members", "learners": ["node-3"]},
        {"at_ms": 1000, "do": "members", "remove": ["node-2"]},
        {"at_ms": 2000, "do": "transfer", "to": "node-3"},
        {"at_ms": 2100, "do": "timeout", "node": "node-3"},
        {"at_ms": 3000, "do": "crash", "node": "node-2"},
        {"at_ms": 4000, "do": "members", "remove": ["node-1"]},
        {"at_ms": 5000, "do": "transfer", "to": "node-2"}
    ]}"#;
    let scenario = Scenario::from_json(scenario).unwrap_or_else(|mistakes| panic!("{mistakes}"));
    let report = play(&scenario, |_| {});
    let skipped: Vec<(usize, &str)> =
        report.skipped.iter().map(|(step, why)| (*step, why.as_str())).collect();
    let expected = [
        (
            2,
            "node-0 does not change the cluster: another change is under way, or the leader has committed nothing in its term yet",
        ),
        (
            3,
            "node-0 does not hand leadership over to node-3: the target is not another voter, or it lost its disk",
        ),
        (4, "node-3 starts no election: it has no vote"),
        (
            6,
            "node-0 does not change the cluster: there would be no majority: node-2 did not answer, or lost the disk",
        ),
        (7, "node-0 does not hand leadership over to node-2: it took longer than an election timeout"),
    ];
    assert_eq!(skipped, expected);
    assert!(report.ok(), "{:?}", report.failures());
}
