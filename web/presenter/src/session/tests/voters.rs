//! Where the voters are not the servers on the stage, the caption says which it counts.

use serde_json::{Value, json};

use super::experiments::caption;
use super::*;

/// Returns the caption at 1,400 ms in a cluster of three that node-0 leads, after these steps.
fn caption_after(steps: &[Value]) -> String {
    let steps = [&[json!({"at_ms": 1, "do": "timeout", "node": "node-0"})], steps].concat();
    let file = json!({"version": 1, "nodes": 3, "network": {"latency_ms": [10, 10]}, "steps": steps, "until_ms": 3000});
    let mut session = session();
    session.update(Msg::OpenFile { name: "run.json".to_owned(), text: file.to_string() });
    session.update_and_finish(PlaybackMsg::RunTo { at_us: 1_400_000 });
    caption(&session)
}

fn crash(at_ms: u64, node: u32) -> Value {
    json!({"at_ms": at_ms, "do": "crash", "node": NodeId(node)})
}

#[test]
fn a_running_learner_is_a_server_but_no_voter() {
    let learner = json!({"at_ms": 200, "do": "members", "learners": ["node-3"]});
    let steps = [learner, crash(500, 2), crash(500, 1), crash(500, 0)];
    assert_eq!(caption_after(&steps[..2]), "node-0 leads, and 2 of 3 voters are still a majority.");
    assert!(caption_after(&steps[..3]).starts_with("Only 1 of 3 voters is running."));
    assert!(caption_after(&steps).starts_with("None of the voters is running."));
    assert!(caption_after(&steps[1..]).starts_with("No server is running."));
}

#[test]
fn during_a_change_of_members_the_list_is_named() {
    let change =
        json!({"at_ms": 200, "do": "members", "add": ["node-3", "node-4"], "remove": ["node-1", "node-2"]});
    let text = caption_after(&[change, crash(255, 0), crash(280, 1), crash(280, 2)]);
    assert!(text.starts_with("None of the old voters is running."), "{text}");
}
