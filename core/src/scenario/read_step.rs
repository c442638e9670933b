//! Reads the steps of a scenario from JSON.

use serde_json::Value;

use super::descent::{Found, Mistakes, Object, quote};
use super::read::{ANY_SPAN, Frame, client_id, probability};
use super::{Action, Step, limits};
use crate::kv::Op;
use crate::raft::NodeId;
use crate::sim::Target;
use crate::sim::command::{Command, LinkTargets, MessageFilter, NetworkChange, TimerMove};
use crate::sim::event::MessageKind;
use crate::time::Micros;
use std::sync::Arc;

/// The fields with settings of the network.
pub(crate) const NETWORK_FIELDS: [&str; 3] = ["latency_ms", "loss", "duplicate"];

/// Reads the steps of the scenario `object`.
pub(crate) fn steps(object: &Object<'_>, frame: &Frame, mistakes: &mut Mistakes) -> Vec<Step> {
    object.optional("steps").map_or_else(Vec::new, |found| steps_of(&found, frame, mistakes))
}

/// Reads a list of steps.
pub(crate) fn steps_of(found: &Found<'_>, frame: &Frame, mistakes: &mut Mistakes) -> Vec<Step> {
    let items = found.list(limits::STEPS, mistakes).unwrap_or_default();
    let steps: Vec<Step> = items.iter().filter_map(|found| step(found, frame, mistakes)).collect();
    let is_operation = |step: &&Step| matches!(step.command, Command::Request { .. });
    let operations = steps.iter().filter(is_operation).count();
    if operations > limits::OPERATIONS {
        let problem = format!("{operations} client operations, at most {} are allowed", limits::OPERATIONS);
        mistakes.add(found.place.clone(), problem);
    }
    steps
}

fn step(found: &Found<'_>, frame: &Frame, mistakes: &mut Mistakes) -> Option<Step> {
    let object = found.object(mistakes)?;
    let at = object
        .required("at_ms", mistakes)
        .and_then(|found| found.millis((Micros::ZERO, frame.until), mistakes));
    let names = Action::ALL.iter().map(|action| (action.as_str(), *action));
    let action = object.required("do", mistakes)?.choice("action", names, mistakes)?;
    let reader = StepReader { object, frame };
    let command = reader.command(action, mistakes);
    reader.object.refuse_others(mistakes);
    Some(Step { at: at?, command: command? })
}

/// Reads a node, given by its id or its role.
pub(crate) fn target(found: &Found<'_>, frame: &Frame, mistakes: &mut Mistakes) -> Option<Target> {
    let text = found.text(0..=usize::MAX, mistakes)?;
    match text {
        "leader" => return Some(Target::Leader),
        "follower" => return Some(Target::Follower),
        "candidate" => return Some(Target::Candidate),
        _ => {}
    }
    match text.parse::<NodeId>() {
        Ok(id) if id.0 < frame.nodes => Some(Target::Node(id)),
        _ => {
            let last = NodeId(frame.nodes - 1);
            let problem = format!(
                "unknown node {}, one of {} to {last}, leader, follower, candidate",
                quote(text),
                NodeId(0)
            );
            found.wrong(problem, mistakes)
        }
    }
}

/// Reads the settings of the network in `object`. Missing settings do not change.
pub(crate) fn network_change(object: &Object<'_>, mistakes: &mut Mistakes) -> NetworkChange {
    NetworkChange {
        latency: object.optional("latency_ms").and_then(|found| found.millis_range(ANY_SPAN, mistakes)),
        loss: probability(object, "loss", mistakes),
        duplicate: probability(object, "duplicate", mistakes),
    }
}

/// Reads the fields of a step.
struct StepReader<'v, 'f> {
    object: Object<'v>,
    frame: &'f Frame,
}

impl StepReader<'_, '_> {
    fn command(&self, action: Action, mistakes: &mut Mistakes) -> Option<Command> {
        Some(match action {
            Action::Crash => Command::Crash { node: self.node("node", mistakes)? },
            Action::Restart => Command::Restart { node: self.node("node", mistakes)? },
            Action::Wipe => Command::Wipe { node: self.node("node", mistakes)? },
            Action::Pause => Command::Pause { node: self.node("node", mistakes)? },
            Action::Resume => Command::Resume { node: self.node("node", mistakes)? },
            Action::Cut => {
                let LinkTargets { from, to, both } = self.link(mistakes)?;
                Command::Cut { from, to, both }
            }
            Action::Heal => Command::Heal { link: self.healed_link(mistakes)? },
            Action::Partition => Command::Partition { groups: self.groups(mistakes)? },
            Action::Network => self.network(mistakes)?,
            Action::Disk => {
                let node = self.node("node", mistakes);
                let fails = self.object.optional("fails");
                let fails = fails.and_then(|found| found.bool(mistakes)).unwrap_or_default();
                // `sync_ms` is optional only if the disk fails.
                let sync = match fails {
                    true => self.object.optional("sync_ms"),
                    false => Some(self.object.required("sync_ms", mistakes)?),
                };
                let sync = match sync {
                    Some(found) => Some(found.millis_range(ANY_SPAN, mistakes)?),
                    None => None,
                };
                Command::Disk { node: node?, sync, fails }
            }
            Action::Clock => {
                let node = self.node("node", mistakes);
                let rate = self.object.required("rate", mistakes);
                let rate = rate.and_then(|found| found.fraction(limits::CLOCK_RATE, mistakes));
                Command::Clock { node: node?, rate: rate? }
            }
            Action::Timeout => Command::Timeout { node: self.node("node", mistakes)? },
            Action::Timers => {
                let moves = [("spread", TimerMove::Spread), ("align", TimerMove::Align)];
                let how = self.object.required("how", mistakes)?;
                Command::Timers { how: how.choice("way to move timers", moves, mistakes)? }
            }
            Action::Chance => {
                let seed = self.object.required("seed", mistakes)?;
                Command::Chance { seed: seed.whole(0..=u64::MAX, mistakes)? }
            }
            Action::Transfer => Command::Transfer { to: self.node("to", mistakes)? },
            Action::Members => self.members(mistakes)?,
            Action::Snapshot => Command::Snapshot { node: self.node("node", mistakes)? },
            Action::Drop => Command::Drop(self.messages(mistakes)?),
            Action::Hold => Command::Hold(self.messages(mistakes)?),
            Action::Release => Command::Release(self.messages(mistakes)?),
            Action::Duplicate => Command::Duplicate(self.messages(mistakes)?),
            Action::Delay => {
                let filter = self.messages(mistakes);
                let by = self.object.required("by_ms", mistakes);
                let by = by.and_then(|found| found.millis(ANY_SPAN, mistakes));
                Command::Delay { filter: filter?, by: by? }
            }
            Action::Get => self.request(mistakes, |key| Some(Op::Get { key: key? }))?,
            Action::Delete => self.request(mistakes, |key| Some(Op::Delete { key: key? }))?,
            Action::Set => {
                let value = self.value(mistakes);
                self.request(mistakes, |key| Some(Op::Set { key: key?, value: value? }))?
            }
            Action::Append => {
                let value = self.value(mistakes);
                self.request(mistakes, |key| Some(Op::Append { key: key?, value: value? }))?
            }
            Action::Cas => {
                let (expected, value) = (self.expected(mistakes), self.value(mistakes));
                self.request(mistakes, |key| Some(Op::Cas { key: key?, expected: expected?, value: value? }))?
            }
        })
    }

    fn node(&self, name: &'static str, mistakes: &mut Mistakes) -> Option<Target> {
        target(&self.object.required(name, mistakes)?, self.frame, mistakes)
    }

    /// Reads an optional node. The outer `None` stands for a mistake, and the inner one for a missing field.
    fn optional_node(&self, name: &'static str, mistakes: &mut Mistakes) -> Option<Option<Target>> {
        match self.object.optional(name) {
            Some(found) => target(&found, self.frame, mistakes).map(Some),
            None => Some(None),
        }
    }

    fn link(&self, mistakes: &mut Mistakes) -> Option<LinkTargets> {
        let (from, to) = (self.node("from", mistakes), self.node("to", mistakes));
        let both = match self.object.optional("both") {
            Some(found) => found.bool(mistakes),
            None => Some(true),
        };
        let (from, to) = (from?, to?);
        if from == to {
            mistakes.add(self.object.place.clone(), "a link needs two different nodes");
            return None;
        }
        Some(LinkTargets { from, to, both: both? })
    }

    fn healed_link(&self, mistakes: &mut Mistakes) -> Option<Option<LinkTargets>> {
        let names_a_link = ["from", "to", "both"].iter().any(|name| self.object.optional(name).is_some());
        if names_a_link { self.link(mistakes).map(Some) } else { Some(None) }
    }

    fn groups(&self, mistakes: &mut Mistakes) -> Option<Vec<Vec<Target>>> {
        let nodes = self.frame.nodes as usize;
        let mut seen = Vec::new();
        let mut groups = Vec::new();
        for found in self.object.required("groups", mistakes)?.list(nodes, mistakes)? {
            let mut group = Vec::new();
            for found in found.list(nodes, mistakes)? {
                let node = target(&found, self.frame, mistakes)?;
                if seen.contains(&node) {
                    return found.wrong("this node is in a group already", mistakes);
                }
                seen.push(node);
                group.push(node);
            }
            groups.push(group);
        }
        Some(groups)
    }

    fn members(&self, mistakes: &mut Mistakes) -> Option<Command> {
        let [add, remove, learners] = ["add", "remove", "learners"].map(|name| self.nodes(name, mistakes));
        let (add, remove, learners) = (add?, remove?, learners?);
        if add.is_empty() && remove.is_empty() && learners.is_empty() {
            let problem = "nothing changes: give one of add, remove, learners";
            mistakes.add(self.object.place.clone(), problem);
            return None;
        }
        Some(Command::Members { add, remove, learners })
    }

    /// Reads a list of nodes. A missing field is an empty list.
    fn nodes(&self, name: &'static str, mistakes: &mut Mistakes) -> Option<Vec<Target>> {
        let Some(found) = self.object.optional(name) else { return Some(Vec::new()) };
        let items = found.list(limits::NODES as usize, mistakes)?;
        let count = items.len();
        let nodes: Vec<Target> =
            items.iter().filter_map(|found| target(found, self.frame, mistakes)).collect();
        (nodes.len() == count).then_some(nodes)
    }

    fn network(&self, mistakes: &mut Mistakes) -> Option<Command> {
        let from = self.optional_node("from", mistakes);
        let to = self.optional_node("to", mistakes);
        if NETWORK_FIELDS.iter().all(|name| self.object.optional(name).is_none()) {
            let problem = format!("nothing changes: give one of {}", NETWORK_FIELDS.join(", "));
            mistakes.add(self.object.place.clone(), problem);
        }
        let change = network_change(&self.object, mistakes);
        Some(Command::Network { from: from?, to: to?, change })
    }

    fn messages(&self, mistakes: &mut Mistakes) -> Option<MessageFilter> {
        let kinds = || MessageKind::ALL.iter().map(|kind| (kind.as_str(), *kind));
        let kind = match self.object.optional("kind") {
            Some(found) => found.choice("kind of message", kinds(), mistakes).map(Some),
            None => Some(None),
        };
        let from = self.optional_node("from", mistakes);
        let to = self.optional_node("to", mistakes);
        let count = match self.object.optional("count") {
            Some(found) => found.whole(1..=limits::COUNT, mistakes),
            None => Some(1),
        };
        let id = match self.object.optional("id") {
            Some(found) => found.whole(0..=u64::MAX, mistakes).map(Some),
            None => Some(None),
        };
        Some(MessageFilter { kind: kind?, from: from?, to: to?, count: count? as u32, id: id? })
    }

    /// Reads a client's request. `op` creates the operation from the key, or returns `None` if the key or another field
    /// of the operation has a mistake.
    fn request(
        &self,
        mistakes: &mut Mistakes,
        op: impl FnOnce(Option<Arc<str>>) -> Option<Op>,
    ) -> Option<Command> {
        let client = self.object.required("client", mistakes);
        let client = client.and_then(|found| client_id(&found, mistakes));
        let key = self.text("key", 1..=limits::KEY_BYTES, mistakes);
        let to = self.optional_node("to", mistakes);
        let once = self.object.optional("once").map_or(Some(false), |found| found.bool(mistakes));
        Some(Command::Request {
            client: client?,
            op: op(key)?,
            to: to?.unwrap_or(Target::Leader),
            once: once?,
        })
    }

    fn value(&self, mistakes: &mut Mistakes) -> Option<Arc<str>> {
        self.text("value", 0..=limits::VALUE_BYTES, mistakes)
    }

    fn text(
        &self,
        name: &'static str,
        bytes: std::ops::RangeInclusive<usize>,
        mistakes: &mut Mistakes,
    ) -> Option<Arc<str>> {
        self.object.required(name, mistakes)?.text(bytes, mistakes).map(Arc::from)
    }

    /// Reads `expected` of a compare-and-set: a string, or null for "no such key".
    fn expected(&self, mistakes: &mut Mistakes) -> Option<Option<Arc<str>>> {
        let found = self.object.required("expected", mistakes)?;
        match *found.value == Value::Null {
            true => Some(None),
            false => found.text(0..=limits::TEXT_BYTES, mistakes).map(|text| Some(Arc::from(text))),
        }
    }
}
