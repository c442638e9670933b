//! The experiments that Play suggests, and the conditions by which a run ticks them off.
//!
//! Judges watch the run, as in a lesson. So the ticks belong to a moment of the run: going back in time takes them back,
//! and a link brings them along.

use std::sync::LazyLock;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::judge::Judge;
use mini_raft_sim::scenario::{Check, Scenario};
use mini_raft_sim::timeline::Timeline;
use serde_json::{Value, json};

/// The experiments are made for so many servers.
const NODES: u32 = 5;
/// The clients that write to the small side of a split. Each waits long for its answer, so a second try needs another.
pub const GUESTS: [&str; 3] = ["guest", "guest2", "guest3"];

static CHECKS: LazyLock<Vec<Check>> = LazyLock::new(|| Experiment::ALL.map(Experiment::check).to_vec());

/// Something to try with a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Experiment {
    CrashLeader,
    /// A write succeeds while a crashed leader is still down.
    WriteWithoutLeader,
    CrashThree,
    WriteToBothSides,
    Heal,
}

/// How the experiments stand at the present moment of a run.
#[derive(Clone, Copy)]
pub struct Experiments<'r>(&'r [Judge]);

impl Experiment {
    /// All experiments, in the suggested order.
    pub const ALL: [Experiment; 5] = [
        Experiment::CrashLeader,
        Experiment::WriteWithoutLeader,
        Experiment::CrashThree,
        Experiment::WriteToBothSides,
        Experiment::Heal,
    ];

    fn check(self) -> Check {
        let fault = |act| json!({ "event": { "ev": "fault", "do": act } });
        let guest_writes = json!({ "event": { "ev": "invoke", "client": GUESTS } });
        let writes = ["set", "delete", "append", "cas"];
        let written = json!({ "event": { "ev": "return", "client": "you", "op": writes, "ok": true } });
        let condition = match self {
            Experiment::CrashLeader => after_crash_of_leader(None),
            Experiment::WriteWithoutLeader => after_crash_of_leader(Some(&written)),
            Experiment::CrashThree => json!({ "then": [{ "event": { "ev": "crash" } }, { "running": 2 }] }),
            Experiment::WriteToBothSides => {
                json!({ "while": { "not": fault("heal") }, "then": [guest_writes, written] })
            }
            Experiment::Heal => {
                // A single link may lie within one side.
                let nodes = Vec::from_iter((0..NODES).map(|node| NodeId(node).to_string()));
                let one_link = json!({ "event": { "ev": "fault", "do": "heal", "from": nodes } });
                let all_links = json!({ "while": { "not": one_link }, "all": [fault("heal")] });
                json!({ "then": [{ "any": [fault("partition"), guest_writes] }, all_links] })
            }
        };
        let file = json!({ "version": 1, "nodes": NODES, "until_ms": 1, "expect": [condition] });
        let mut scenario = Scenario::from_json(&file.to_string()).expect("the condition is valid");
        scenario.expect.remove(0).checks.remove(0)
    }
}

impl<'r> Experiments<'r> {
    /// Lets judges watch a run that has not moved yet, if it has the right number of servers.
    pub fn watch(timeline: &mut Timeline) {
        if timeline.present().world().setup().nodes == NODES {
            timeline.watch_for(CHECKS.clone());
        }
    }

    /// `None` if the run is not watched for them.
    pub fn of(run: &'r Run) -> Option<Experiments<'r>> {
        run.judges().iter().map(Judge::check).eq(CHECKS.iter()).then_some(Experiments(run.judges()))
    }

    /// When the experiment was done, if it has been.
    pub fn done_at(self, experiment: Experiment) -> Option<Micros> {
        self.0[experiment as usize].met_at()
    }

    /// Whether a write would now complete [`Experiment::WriteWithoutLeader`].
    pub fn is_leader_down(self) -> bool {
        let judge = &self.0[Experiment::WriteWithoutLeader as usize];
        // The path leads to a server, past its guard, and to the crash in its sequence.
        (0..NODES as usize).any(|node| judge.true_since(&[node, 1, 1]).is_some())
    }
}

/// Returns the condition that some server crashes as a leader, and that `next` happens before it restarts.
fn after_crash_of_leader(next: Option<&Value>) -> Value {
    let of_node = |node| {
        let node = NodeId(node).to_string();
        let event = |ev| json!({ "event": { "ev": ev, "node": node } });
        let becomes = |role| json!({ "event": { "ev": "role", "node": node, "role": role } });
        let steps = Vec::from_iter([becomes("leader"), event("crash")].into_iter().chain(next.cloned()));
        json!({ "while": { "not": { "any": [becomes("follower"), event("restart")] } }, "then": steps })
    };
    json!({ "any": Vec::from_iter((0..NODES).map(of_node)) })
}

#[cfg(test)]
mod tests {
    use super::Experiment::*;
    use super::*;

    /// Returns what is done after these steps, which are half a second apart. node-0 leads before the first.
    fn done(steps: &[Value]) -> Vec<Experiment> {
        let mut all = vec![json!({ "at_ms": 1, "do": "timeout", "node": "node-0" })];
        for (step, number) in steps.iter().zip(1..) {
            all.push(step.clone());
            all[number]["at_ms"] = json!(500 * number);
        }
        let file = json!({ "version": 1, "nodes": 5, "until_ms": 9000, "steps": all,
            "config": { "pre_vote": false, "check_quorum": false } });
        let scenario = Scenario::from_json(&file.to_string()).expect("it is valid");
        let mut timeline = Timeline::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
        Experiments::watch(&mut timeline);
        timeline.seek(scenario.until, &mut Vec::new());
        let experiments = Experiments::of(timeline.present()).expect("they are watched");
        Experiment::ALL.into_iter().filter(|it| experiments.done_at(*it).is_some()).collect()
    }

    fn on(act: &str, node: u32) -> Value {
        json!({ "do": act, "node": NodeId(node) })
    }

    fn write(client: &str, to: u32) -> Value {
        json!({ "do": "set", "client": client, "key": "city", "value": "Oslo", "to": NodeId(to) })
    }

    #[test]
    fn only_the_crash_of_a_server_that_leads_counts_as_that_of_the_leader() {
        assert_eq!(done(&[on("crash", 0)]), [CrashLeader]);
        assert_eq!(done(&[on("crash", 1), on("restart", 1), on("crash", 1), write("you", 0)]), []);
        assert_eq!(done(&[on("timeout", 1), on("crash", 0)]), [], "node-0 has stepped down");
    }

    #[test]
    fn the_write_must_be_the_visitors_and_succeed_while_the_leader_is_down() {
        assert_eq!(done(&[on("crash", 0), write("you", 1)]), [CrashLeader, WriteWithoutLeader]);
        assert_eq!(done(&[on("crash", 0), write("app", 1)]), [CrashLeader]);
        assert_eq!(
            done(&[write("you", 0), on("crash", 0), on("restart", 0), write("you", 1)]),
            [CrashLeader]
        );
        assert_eq!(
            done(&[on("crash", 1), on("crash", 2), on("crash", 0), write("you", 3)]),
            [CrashLeader, CrashThree]
        );
    }

    #[test]
    fn both_writes_must_come_before_the_network_heals() {
        let split =
            json!({ "do": "partition", "groups": [["node-0", "node-1", "node-2"], ["node-3", "node-4"]] });
        let (heal, guest, you) = (json!({ "do": "heal" }), write(GUESTS[0], 4), write("you", 0));
        assert_eq!(done(&[heal.clone(), split.clone(), you.clone()]), []);
        assert_eq!(done(&[split.clone(), guest.clone(), you.clone()]), [WriteToBothSides]);
        assert_eq!(done(&[split, guest, heal, you]), [Heal]);
    }

    #[test]
    fn a_link_that_heals_within_one_side_does_not_end_a_split() {
        let split =
            json!({ "do": "partition", "groups": [["node-0", "node-1"], ["node-2", "node-3", "node-4"]] });
        let inside = |act| json!({ "do": act, "from": "node-0", "to": "node-1" });
        let mut steps = vec![split, inside("cut"), inside("heal")];
        assert_eq!(done(&steps), []);
        steps.push(json!({ "do": "heal" }));
        assert_eq!(done(&steps), [Heal]);
    }
}
