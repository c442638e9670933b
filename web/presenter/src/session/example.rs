//! The scenario with which Play opens: the Raft of the paper, with requests that people can read.

use mini_raft_core::scenario::Scenario;
use serde_json::json;

const NAME: &str = "Five servers keep the same data";

/// The changes that a client asks for, again and again.
const CHANGES: [(&str, &str); 8] = [
    ("name", "Ann"),
    ("city", "Oslo"),
    ("name", "Bo"),
    ("city", "Rome"),
    ("name", "Eve"),
    ("city", "Lima"),
    ("name", "Kim"),
    ("city", "Bern"),
];

/// When the first request is sent, in milliseconds. It reaches the first leader between two heartbeats.
const FIRST_MS: usize = 210;
/// The time between two requests, in milliseconds: ten seconds at the default speed.
const EVERY_MS: usize = 200;
/// The number of requests. They last a quarter of an hour at the default speed, and a link still holds them all.
const REQUESTS: usize = 90;

/// Returns the scenario. At the default speed, a message takes about a second, and a crashed leader is missed after five.
pub(super) fn scenario() -> Scenario {
    let request = |(number, (key, value)): (usize, (&str, &str))| {
        let at_ms = FIRST_MS + number * EVERY_MS;
        json!({ "at_ms": at_ms, "do": "set", "client": "app", "key": key, "value": value })
    };
    let steps: Vec<_> = CHANGES.into_iter().cycle().take(REQUESTS).enumerate().map(request).collect();
    let file = json!({
        "version": 1,
        "name": NAME,
        "about": "Five servers run Raft as the paper describes it, without PreVote and CheckQuorum. A client changes a name and a city.",
        "nodes": 5,
        "seed": 1,
        "config": { "election_timeout_ms": [100, 220], "heartbeat_ms": 50, "pre_vote": false, "check_quorum": false },
        "network": { "latency_ms": [17, 21] },
        "steps": steps,
        "until_ms": 3_600_000,
    });
    Scenario::from_json(&file.to_string()).expect("the scenario of Play is valid")
}

/// Whether this is that scenario, also with the steps that somebody has added and shared.
pub(super) fn is(scenario: &Scenario) -> bool {
    scenario.name == NAME
}
