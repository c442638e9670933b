//! The inspector of a log entry: its command, the nodes that hold it, and why it is committed or not.

use mini_raft_core::kv::KvCommand;
use mini_raft_core::raft::{
    AppendOutcome, Body, Clause, Entry, EntryId, Index, Message, Node, NodeId, Payload, Rule, Switchable,
};
use mini_raft_core::sim::{self, Machine, Status, World};
use mini_raft_course::what_if::logs::{is_committed, log_of, running};
use mini_raft_course::what_if::safety::is_durability_guaranteed;

use super::{FieldView, InspectorView, Section, Why, what_if};
use crate::text;

const MAJORITY: Clause = Clause {
    section: "§5.3, §5.4.2",
    rule: "An entry of the leader's own term is committed once a majority holds it, and with it all before it.",
};
const OWN_TERM: Clause = Clause {
    section: "§5.4.2, Figure 8",
    rule: "Only entries of the leader's current term are committed by counting replicas.",
};
const FORCED: Clause = Clause {
    section: "§5.3",
    rule: "A leader forces the followers' logs to duplicate its own: conflicting entries are overwritten.",
};
const STAYS: Clause = Clause {
    section: "§5.4",
    rule: "A committed entry is in the log of every later leader (Leader Completeness).",
};
const COMPACTED: Clause = Clause {
    section: "§7",
    rule: "Once a snapshot is written, the log up to its last included index is discarded.",
};

/// Returns the view of the entry at `index` in this node's log, or `None` if there is no such entry.
pub(super) fn view(world: &World, node: NodeId, index: Index) -> Option<InspectorView> {
    let machine = world.machine(node)?;
    let log = log_of(machine);
    let Some(entry) = log.get(index) else {
        return (index <= log.snapshot_id().index && index > Index::ZERO)
            .then(|| compacted(world, node, index));
    };
    let id = entry.id();
    Some(InspectorView {
        heading: format!("On {node}, made in term {}", entry.term),
        term: Some(entry.term.0),
        why: Some(if is_committed(world, id) {
            why_committed(world, id)
        } else {
            why_not_committed(world, id)
        }),
        sections: vec![about(entry), entry_on_nodes(world, index, Some(id))],
        more: vec![what_if::can_be_lost(world, node, index)],
        ..InspectorView::default()
    })
}

/// Explains why a leader does not yet count one of its entries as committed. Other nodes may already know that it is
/// committed.
pub(super) fn why_not_committed_by(world: &World, leader: &Node<Switchable>, id: EntryId) -> Why {
    if !is_committed(world, id) {
        return why_not_committed(world, id);
    }
    Why::new(
        format!("Why does {} not know yet that entry {} is committed?", leader.id(), id.index),
        format!(
            "It is: {}. {}",
            known_by(world, id),
            if id.term == leader.current_term() {
                "Another leader has committed it since, and this leader has not heard of that."
            } else {
                "A new leader has the entry, and finds out with the first entry of its own term."
            },
        ),
        OWN_TERM,
    )
}

/// Explains why an entry is not committed yet: which nodes hold it by the leader's count, and what delays the others.
pub(super) fn why_not_committed(world: &World, id: EntryId) -> Why {
    let has_another = |machine: &Machine| {
        let term = log_of(machine).term_at(id.index).filter(|term| *term != id.term);
        term.is_some_and(|term| is_committed(world, EntryId { term, ..id }))
    };
    if world.machines().iter().any(has_another) {
        return Why::new(
            format!("Why is entry {} of term {} not committed?", id.index, id.term),
            "Another entry is committed at this index, so this one never will be. A leader removes it when it makes \
             this log like its own.",
            FORCED,
        );
    }
    let question = format!("Why is entry {} not committed yet?", id.index);
    let Some(leader) = world.leading() else {
        return Why::new(
            question,
            "There is no leader at the moment, and only a leader can commit.",
            MAJORITY,
        );
    };
    if !leader.log().holds(id) {
        return Why::new(
            question,
            format!(
                "The leader of term {}, {}, does not have it: unless another one is elected, it will be removed.",
                leader.current_term(),
                leader.id(),
            ),
            FORCED,
        );
    }
    if world.machine(leader.id()).map(Machine::status) == Some(Status::Paused) {
        return Why::new(
            question,
            format!("Its leader, {}, is paused and counts no answers.", leader.id()),
            MAJORITY,
        );
    }
    let configuration = leader.configuration();
    let voters = configuration.voters();
    // For an entry of an earlier term, the number of its holders does not matter. What matters is how many nodes hold
    // the first entry of the leader's own term.
    let is_of_old_term =
        id.term < leader.current_term() && !world.setup().without.contains(&Rule::CommitOnlyCurrentTerm);
    let own = leader.log().iter_from(id.index).find(|entry| entry.term == leader.current_term());
    let awaited = own.filter(|_| is_of_old_term).map_or(id, Entry::id);
    let counted = |voter: &NodeId| counts(leader, *voter, awaited.index);
    let holders: Vec<NodeId> = voters.iter().copied().filter(counted).collect();
    let needed = configuration.quorum();
    let (mut answer, rule) = if is_of_old_term {
        let answer = format!(
            "It is of term {}, and {} leads term {}. So it does not matter how many nodes hold it: it is committed \
             together with the first entry of the leader's own term, entry {}. ",
            id.term,
            leader.id(),
            leader.current_term(),
            awaited.index,
        );
        (answer, OWN_TERM)
    } else {
        (String::new(), MAJORITY)
    };
    let counts_it = if awaited == id { "Its leader counts it" } else { "The leader counts that one" };
    answer += &format!(
        "{counts_it} on {} of {} nodes ({}); a majority is {needed}.",
        holders.len(),
        voters.len(),
        text::names(&holders),
    );
    if configuration.is_joint() {
        let outgoing = configuration.outgoing();
        answer += &format!(
            " The cluster is changing: a majority of the old voters ({}) is needed too, and {} of them hold it.",
            text::names(outgoing),
            outgoing.iter().filter(|voter| counted(voter)).count(),
        );
    }
    let others = configuration.all_voters().into_iter().filter(|voter| !counted(voter));
    let mut missing: Vec<_> =
        others.map(|voter| (why_not_counted(world, leader, voter, awaited), voter)).collect();
    // If enough reachable nodes will soon hold the entry, the unreachable ones are not the reason for the delay.
    if holders.len() + missing.iter().filter(|(lack, _)| !lack.is_out_of_reach()).count() >= needed {
        missing.retain(|(lack, _)| !lack.is_out_of_reach());
    }
    while let Some(first) = missing.iter().map(|(lack, _)| *lack).min() {
        let nodes: Vec<_> =
            missing.extract_if(.., |(lack, _)| *lack == first).map(|(_, node)| node).collect();
        answer += &format!(" {}.", first.sentence(&nodes));
    }
    Why::new(question, answer, rule)
}

/// Returns which nodes know that this entry is committed, as a part of a sentence.
fn known_by(world: &World, id: EntryId) -> String {
    let know: Vec<NodeId> =
        running(world).filter(|node| node.commit_index() >= id.index).map(Node::id).collect();
    if know.is_empty() {
        return "the nodes that knew it are down".to_owned();
    }
    format!("{} it", text::subject(&know, "knows", "know"))
}

fn why_committed(world: &World, id: EntryId) -> Why {
    let holders = world
        .machines()
        .iter()
        .filter(|machine| {
            machine.disk().log().holds(id) || machine.disk().log().snapshot_id().index >= id.index
        })
        .count();
    Why::new(
        format!("Is entry {} safe?", id.index),
        format!(
            "It is committed: {}, and it is on the disk of {} of {} nodes. {}",
            known_by(world, id),
            holders,
            world.machines().len(),
            match is_durability_guaranteed(world) {
                true => "Whoever leads next has it.",
                false => {
                    "By the rules of Raft, the next leader has it. But here, a rule is left out, or a disk was lost."
                }
            },
        ),
        STAYS,
    )
}

fn compacted(world: &World, node: NodeId, index: Index) -> InspectorView {
    InspectorView {
        heading: format!("In the snapshot of {node}"),
        why: Some(Why::new(
            format!("Where is entry {index}?"),
            "It is committed and applied; a snapshot of the state machine stands for it now.",
            COMPACTED,
        )),
        sections: vec![entry_on_nodes(world, index, None)],
        ..InspectorView::default()
    }
}

fn about(entry: &Entry) -> Section {
    let mut fields = vec![
        FieldView::new("index", entry.index),
        FieldView::of_term("term", entry.term),
        FieldView::new("command", text::payload(&entry.payload)),
    ];
    if let Payload::Command(bytes) = &entry.payload
        && let Ok(command) = KvCommand::decode(bytes)
    {
        fields.push(FieldView::new("client", &command.client));
        fields.push(FieldView::new("request", command.request));
    }
    Section { title: "Entry", note: "the same in every log with this index and term", fields }
}

/// Returns what each node has at this index. `id` is the entry there, unless it is in a snapshot.
fn entry_on_nodes(world: &World, index: Index, id: Option<EntryId>) -> Section {
    let is_safe = id.is_none_or(|id| is_committed(world, id));
    let fields = world
        .machines()
        .iter()
        .map(|machine| {
            let (log, what) = match machine.node() {
                None => (machine.disk().log(), "on disk, while it is down"),
                Some(node) if index <= node.last_applied() => (node.log(), "applied"),
                Some(node) if index <= node.durable_index() && is_safe => {
                    (node.log(), "on disk; committed, but the node does not know that yet")
                }
                Some(node) if index <= node.durable_index() => (node.log(), "on disk"),
                Some(node) => (node.log(), "in memory only"),
            };
            let value = if index <= log.snapshot_id().index {
                "in its snapshot".to_owned()
            } else {
                match log.get(index) {
                    None => "not there".to_owned(),
                    Some(entry) if id.is_none_or(|id| id == entry.id()) => what.to_owned(),
                    Some(entry) => format!("another entry, of term {}", entry.term),
                }
            };
            FieldView::new(machine.id().to_string(), value)
        })
        .collect();
    Section { title: "Where it is", note: "node by node", fields }
}

/// Returns whether the leader counts this voter as a holder.
fn counts(leader: &Node<Switchable>, voter: NodeId, index: Index) -> bool {
    if voter == leader.id() {
        return leader.durable_index() >= index;
    }
    leader.progress().any(|(id, progress)| id == voter && progress.match_index >= index)
}

/// The reason why a leader does not count a voter as a holder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum NotCounted {
    Down,
    Paused,
    LinkCut,
    NotReached,
    InMemory,
    LinkBackCut,
    AnswerUnderWay,
    Unheard,
}

impl NotCounted {
    /// Returns whether a node must be restarted or resumed, or a link healed, before the leader can count this voter.
    fn is_out_of_reach(self) -> bool {
        matches!(self, NotCounted::Down | NotCounted::Paused | NotCounted::LinkCut | NotCounted::LinkBackCut)
    }

    /// Returns the reason as a sentence without its full stop.
    fn sentence(self, nodes: &[NodeId]) -> String {
        let names = text::names(nodes);
        let one = nodes.len() == 1;
        let (has, is) = if one { ("has", "is") } else { ("have", "are") };
        match self {
            NotCounted::Down => format!("{names} {is} down"),
            NotCounted::Paused => format!("{names} {is} paused"),
            NotCounted::LinkCut if one => format!("The link to {names} is cut"),
            NotCounted::LinkCut => format!("The links to {names} are cut"),
            NotCounted::NotReached => format!("It has not reached {names} yet"),
            NotCounted::InMemory => format!("{names} {has} it in memory, not yet on disk"),
            NotCounted::LinkBackCut => format!("{names} {has} it, but the link back is cut"),
            NotCounted::AnswerUnderWay => format!("{names} {has} it on disk, and the answer is on its way"),
            NotCounted::Unheard => format!(
                "{names} {has} it on disk; the leader learns this when {} its AppendEntries",
                if one { "it answers" } else { "they answer" },
            ),
        }
    }
}

fn why_not_counted(world: &World, leader: &Node<Switchable>, voter: NodeId, id: EntryId) -> NotCounted {
    if voter == leader.id() {
        return NotCounted::InMemory;
    }
    let network = world.network();
    let machine = world.machine(voter);
    match machine.map_or(Status::Crashed, Machine::status) {
        Status::Crashed => return NotCounted::Down,
        Status::Paused => return NotCounted::Paused,
        Status::Running => {}
    }
    let holds = machine.and_then(Machine::node).filter(|node| node.log().holds(id));
    match holds {
        _ if network.is_cut(leader.id(), voter) => NotCounted::LinkCut,
        None => NotCounted::NotReached,
        Some(node) if node.durable_index() < id.index => NotCounted::InMemory,
        Some(_) if network.is_cut(voter, leader.id()) => NotCounted::LinkBackCut,
        Some(_) if answers(world, voter, leader, id.index) => NotCounted::AnswerUnderWay,
        Some(_) => NotCounted::Unheard,
    }
}

/// Returns whether a reply is in flight in which `voter` tells the leader that it holds the entry at `index`.
fn answers(world: &World, voter: NodeId, leader: &Node<Switchable>, index: Index) -> bool {
    world.flights().any(|flight| match &*flight.payload {
        sim::NetworkPayload::Peer(Message { from, to, term, body: Body::AppendEntriesReply(reply) }) => {
            let ends = (*from, *to, *term) == (voter, leader.id(), leader.current_term());
            ends && matches!(reply.outcome, AppendOutcome::Success { match_index } if match_index >= index)
        }
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use mini_raft_core::sim::{Command, Target};

    use super::*;
    use crate::model::test_run::TestRun;
    use crate::msg::Selection;
    use crate::panels::inspector::view::inspector_view_of;

    /// Returns the answer to the question why the entry at `index` of this node is committed or not.
    fn answer(sample: &TestRun, node: NodeId, index: u64) -> String {
        let entry = Selection::Entry { node: node.0, index };
        inspector_view_of(sample.world(), sample.past(), entry).why.map(|why| why.answer).unwrap_or_default()
    }

    /// A leader that is cut off has an entry at an index where another entry is committed meanwhile.
    #[test]
    fn an_entry_whose_place_is_taken_is_not_waited_for() {
        let (mut sample, old) = TestRun::with_leader();
        sample.isolate(old);
        sample.set("city", "Oslo");
        sample.run_until(|world| world.leader().is_some_and(|leader| leader != old));
        sample.run_for(300);
        let text = answer(&sample, old, 2);
        assert!(text.starts_with("Another entry is committed at this index"), "{text}");
    }

    /// Once a disk is lost, Raft cannot promise that committed entries stay, and the inspector says so.
    #[test]
    fn nothing_is_promised_once_a_disk_was_lost() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.run_for(200);
        assert!(answer(&sample, leader, 1).ends_with("Whoever leads next has it."));
        let other = Target::Node(NodeId((leader.0 + 1) % 5));
        sample.command(Command::Crash { node: other });
        sample.command(Command::Wipe { node: other });
        assert!(answer(&sample, leader, 1).ends_with("or a disk was lost."));
    }
}
