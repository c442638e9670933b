//! Reads the steps of a scenario from JSON.

use std::sync::Arc;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;

use super::fields::{Field, Object, quote};
use super::read::{ANY_SPAN, Bounds, PROBABILITY, client_id};
use super::{Action, Step, limits};
use crate::cluster::command::{Command, LinkTargets, MessageFilter, NetworkChange, TimerMove};
use crate::cluster::event::MessageKind;
use crate::cluster::{Setup, Target};
use crate::kv::Op;

/// The fields with settings of the network.
const NETWORK_FIELDS: [&str; 3] = ["latency_ms", "loss", "duplicate"];

/// Reads a list of steps.
pub fn steps(field: &Field<'_>, bounds: &Bounds) -> Vec<Step> {
    let items = field.list(limits::STEPS).unwrap_or_default();
    let steps: Vec<Step> = items.iter().filter_map(|field| step(field, bounds)).collect();
    let operations = steps.iter().filter(|step| matches!(step.command, Command::Request { .. })).count();
    if operations > limits::OPERATIONS {
        field.refuse(format!("{operations} client operations, at most {} are allowed", limits::OPERATIONS));
    }
    steps
}

fn step(field: &Field<'_>, bounds: &Bounds) -> Option<Step> {
    let object = field.object()?;
    let at = object.required("at_ms").millis((Micros::ZERO, bounds.until));
    let names = Action::ALL.iter().map(|action| (action.as_str(), *action));
    let action = object.required("do").choice("action", names)?;
    let reader = StepReader { object, bounds };
    let command = reader.command(action);
    reader.object.refuse_others();
    Some(Step { at: at?, command: command? })
}

/// Reads a node, given by its id or its role.
pub(crate) fn target(field: &Field<'_>, bounds: &Bounds) -> Option<Target> {
    let text = field.text(0..=usize::MAX)?;
    match text {
        "leader" => return Some(Target::Leader),
        "follower" => return Some(Target::Follower),
        "candidate" => return Some(Target::Candidate),
        _ => {}
    }
    match text.parse::<NodeId>() {
        Ok(id) if id.0 < bounds.nodes => Some(Target::Node(id)),
        _ => {
            let last = NodeId(bounds.nodes - 1);
            let problem = format!(
                "unknown node {}, one of {} to {last}, leader, follower, candidate",
                quote(text),
                NodeId(0)
            );
            field.wrong(problem)
        }
    }
}

/// Reads the settings of the network in `object`. Missing settings do not change.
pub(crate) fn network_change(object: &Object<'_>) -> NetworkChange {
    NetworkChange {
        latency: object.optional("latency_ms").millis_range(ANY_SPAN),
        loss: object.optional("loss").fraction(PROBABILITY),
        duplicate: object.optional("duplicate").fraction(PROBABILITY),
    }
}

/// Reads the fields of a step.
struct StepReader<'v, 'f> {
    object: Object<'v>,
    bounds: &'f Bounds,
}

impl StepReader<'_, '_> {
    /// Reads the fields of this action. Each `?` comes after all of them are read, so that every mistake is reported.
    fn command(&self, action: Action) -> Option<Command> {
        Some(match action {
            Action::Crash => Command::Crash { node: self.node("node")? },
            Action::Restart => Command::Restart { node: self.node("node")? },
            Action::Wipe => Command::Wipe { node: self.node("node")? },
            Action::Pause => Command::Pause { node: self.node("node")? },
            Action::Resume => Command::Resume { node: self.node("node")? },
            Action::Cut => {
                let LinkTargets { from, to, both } = self.link()?;
                Command::Cut { from, to, both }
            }
            Action::Heal => Command::Heal { link: self.healed_link()? },
            Action::Partition => Command::Partition { groups: self.groups()? },
            Action::Network => self.network()?,
            Action::Disk => {
                let node = self.node("node");
                let fails = self.object.optional("fails").bool().unwrap_or_default();
                // `sync_ms` is optional only if the disk fails.
                let sync = if fails {
                    self.object
                        .optional("sync_ms")
                        .or(None, |field| field.millis_range(ANY_SPAN).map(Some))?
                } else {
                    Some(self.object.required("sync_ms").millis_range(ANY_SPAN)?)
                };
                Command::Disk { node: node?, sync, fails }
            }
            Action::Clock => {
                let node = self.node("node");
                let rate = self.object.required("rate").fraction(limits::CLOCK_RATE);
                Command::Clock { node: node?, rate: rate? }
            }
            Action::Timeout => Command::Timeout { node: self.node("node")? },
            Action::Timers => {
                let moves = [("spread", TimerMove::Spread), ("align", TimerMove::Align)];
                Command::Timers { how: self.object.required("how").choice("way to move timers", moves)? }
            }
            Action::Chance => Command::Chance { seed: self.object.required("seed").whole(0..=u64::MAX)? },
            Action::Transfer => Command::Transfer { to: self.node("to")? },
            Action::Members => self.members()?,
            Action::Snapshot => Command::Snapshot { node: self.node("node")? },
            Action::Drop => Command::Drop(self.messages()?),
            Action::Hold => Command::Hold(self.messages_or_all()?),
            Action::Release => Command::Release(self.messages_or_all()?),
            Action::Duplicate => Command::Duplicate(self.messages()?),
            Action::Delay => {
                let filter = self.messages();
                let by = self.object.required("by_ms").millis(ANY_SPAN);
                Command::Delay { filter: filter?, by: by? }
            }
            Action::Get => self.request(|key| Some(Op::Get { key: key? }))?,
            Action::Delete => self.request(|key| Some(Op::Delete { key: key? }))?,
            Action::Set => {
                let value = self.value();
                self.request(|key| Some(Op::Set { key: key?, value: value? }))?
            }
            Action::Append => {
                let value = self.value();
                self.request(|key| Some(Op::Append { key: key?, value: value? }))?
            }
            Action::Cas => {
                // Null stands for "no such key".
                let expected =
                    self.object.required("expected").text_or_null().map(|text| text.map(Arc::from));
                let value = self.value();
                self.request(|key| Some(Op::Cas { key: key?, expected: expected?, value: value? }))?
            }
        })
    }

    fn node(&self, name: &'static str) -> Option<Target> {
        target(&self.object.required(name), self.bounds)
    }

    /// Reads an optional node. The outer `None` stands for a mistake, and the inner one for a missing field.
    fn optional_node(&self, name: &'static str) -> Option<Option<Target>> {
        self.object.optional(name).or(None, |field| target(field, self.bounds).map(Some))
    }

    fn link(&self) -> Option<LinkTargets> {
        let from = self.node("from");
        let to = self.node("to");
        let both = self.object.optional("both").or(true, Field::bool);
        let (from, to) = (from?, to?);
        if from == to {
            self.object.refuse("a link needs two different nodes");
            return None;
        }
        Some(LinkTargets { from, to, both: both? })
    }

    fn healed_link(&self) -> Option<Option<LinkTargets>> {
        let names_a_link = ["from", "to", "both"].iter().any(|name| self.object.given(name).is_some());
        if names_a_link { self.link().map(Some) } else { Some(None) }
    }

    /// Reads the groups of a partition. No node may be named twice.
    fn groups(&self) -> Option<Vec<Vec<Target>>> {
        let nodes = self.bounds.nodes as usize;
        let mut seen = Vec::new();
        let mut groups = Vec::new();
        for field in self.object.required("groups").list(nodes)? {
            let mut group = Vec::new();
            for field in field.list(nodes)? {
                let node = target(&field, self.bounds)?;
                if seen.contains(&node) {
                    return field.wrong("this node is in a group already");
                }
                seen.push(node);
                group.push(node);
            }
            groups.push(group);
        }
        Some(groups)
    }

    fn members(&self) -> Option<Command> {
        let [add, remove, learners] = ["add", "remove", "learners"].map(|name| self.nodes(name));
        let (add, remove, learners) = (add?, remove?, learners?);
        if add.is_empty() && remove.is_empty() && learners.is_empty() {
            self.object.refuse("nothing changes: give one of add, remove, learners");
            return None;
        }
        Some(Command::Members { add, remove, learners })
    }

    /// Reads a list of nodes. A missing field is an empty list.
    fn nodes(&self, name: &'static str) -> Option<Vec<Target>> {
        let items = self.object.optional(name).or(Vec::new(), |field| field.list(limits::NODES as usize))?;
        let nodes: Vec<Target> = items.iter().filter_map(|field| target(field, self.bounds)).collect();
        (nodes.len() == items.len()).then_some(nodes)
    }

    fn network(&self) -> Option<Command> {
        let from = self.optional_node("from");
        let to = self.optional_node("to");
        if NETWORK_FIELDS.iter().all(|name| self.object.optional(name).is_missing) {
            self.object.refuse(format!("nothing changes: give one of {}", NETWORK_FIELDS.join(", ")));
        }
        let change = network_change(&self.object);
        Some(Command::Network { from: from?, to: to?, change })
    }

    fn messages_or_all(&self) -> Option<MessageFilter> {
        let is_unlimited = ["kind", "from", "to", "id"].iter().all(|name| self.object.given(name).is_none())
            && self.object.optional("count").value.as_u64() == Some(0);
        if is_unlimited { Some(MessageFilter::UNLIMITED) } else { self.messages() }
    }

    fn messages(&self) -> Option<MessageFilter> {
        let kinds = MessageKind::ALL.iter().map(|kind| (kind.as_str(), Some(*kind)));
        let kind = self.object.optional("kind").or(None, |field| field.choice("kind of message", kinds));
        let from = self.optional_node("from");
        let to = self.optional_node("to");
        let count = self.object.optional("count").or(1, |field| field.whole(1..=limits::COUNT));
        let id = self.object.optional("id").or(None, |field| field.whole(0..=u64::MAX).map(Some));
        Some(MessageFilter { kind: kind?, from: from?, to: to?, count: count? as u32, id: id? })
    }

    /// Reads a client's request. `op` creates the operation from the key, or returns `None` if the key or another field
    /// of the operation has a mistake.
    fn request(&self, op: impl FnOnce(Option<Arc<str>>) -> Option<Op>) -> Option<Command> {
        let client = client_id(&self.object.required("client"));
        let key = self.object.required("key").text(1..=limits::KEY_BYTES).map(Arc::from);
        let to = self.optional_node("to");
        let once = self.object.optional("once").or(false, Field::bool);
        Some(Command::Request {
            client: client?,
            op: op(key)?,
            to: to?.unwrap_or(Target::Leader),
            once: once?,
        })
    }

    fn value(&self) -> Option<Arc<str>> {
        self.object.required("value").text(0..=limits::VALUE_BYTES).map(Arc::from)
    }
}

/// Refuses `hold` and `release` with the count 0, except under the settings of a run by hand. Only there do they
/// have a meaning: they stop all messages and timers, and let them go again.
pub(super) fn refuse_waiting(field: &Field<'_>, setup: &Setup, steps: &[Step]) {
    let waits = steps.iter().any(|step| {
        matches!(
            step.command,
            Command::Hold(MessageFilter::UNLIMITED) | Command::Release(MessageFilter::UNLIMITED)
        )
    });
    if waits && !setup.may_wait() {
        field.refuse("a count must be at least 1, unless the run has the settings of a lecture by hand");
    }
}
