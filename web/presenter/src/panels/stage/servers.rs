//! What the stage says of a server: its value, the tag at its edge, and its callout.

use mini_raft_core::raft::{Entry, Fact, Index, Node, NodeId, RoleName, RoleReason, Rule, Rules, Switchable};
use mini_raft_core::sim::{EventKind, Machine};
use mini_raft_course::parts::Part;

use super::callout::{Callout, Row};
use super::figure::Tone;
use super::scene::{A_WHILE, BRIEFLY, Moment};
use super::tags::TagText;
use super::tally::{Subject, tally};
use super::values::{Agreement, LOOK_BACK, ValueView, command, value_view};
use super::{lease, violations};
use crate::model::election::has_lost_disk;
use crate::model::{RouteEnd, hue};

/// The tag of a server that has not applied a request for a second time.
const SKIPPED: (&str, Tone) = ("repeat skipped", Tone::Quiet);

/// What stands in a server and on its edge, besides its name, role and term.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Face {
    /// Its value of the shown key.
    pub value: Option<ValueView>,
    /// A few words on its lower edge.
    pub tag: Option<TagText>,
    pub is_leader: bool,
    /// Whether it leads a term that a later leader has ended.
    pub is_deposed: bool,
    /// Whether it is one side of a broken promise.
    pub is_wrong: bool,
}

impl Face {
    /// Returns the value and the tag as a sentence.
    pub fn sentence(&self) -> Option<String> {
        let value = self.value.iter().map(|value| value.sentence.clone());
        let parts: Vec<String> = value.chain(self.tag.iter().map(TagText::written)).collect();
        (!parts.is_empty()).then(|| parts.join("; ") + ".")
    }
}

/// Returns the face of a server that shows this key, and its callout if it has something to say.
pub(super) fn describe(moment: &Moment, machine: &Machine, key: Option<&str>) -> (Face, Option<Callout>) {
    let value = key.and_then(|key| value_view(moment, machine, key));
    let agreement = value.as_ref().map_or(Agreement::Current, |value| value.agreement);
    let mut rows = violations::rows(moment, machine.id());
    let is_wrong = !rows.is_empty();
    let node = machine.node().filter(|_| moment.parts.has(Part::Roles));
    let is_leader = node.is_some_and(|node| node.role() == RoleName::Leader);
    let is_deposed = node
        .zip(moment.world.leading())
        .is_some_and(|(node, leader)| is_leader && node.current_term() < leader.current_term());
    let lease = lease::rows(moment, machine);
    if let Some(node) = node.filter(|_| !is_wrong) {
        let tally = tally(moment, node);
        // An old leader may still commit an entry that its successor has too.
        let is_handed_on = |entry| moment.world.leading().is_some_and(|leader| leader.log().holds(entry));
        let has_other_news = lease.is_some()
            || tally.as_ref().is_some_and(|tally| match tally.subject {
                Subject::Open(entry) | Subject::OldTerm(entry) => is_handed_on(entry),
                _ => true,
            });
        rows.extend(tally.map(|tally| tally.rows(moment, node)).unwrap_or_default());
        rows.extend(step_down(moment, node).or_else(|| late_snapshot(moment, node)).into_iter().flatten());
        // A majority is in a later term, and refuses whatever this leader adds from now on.
        if is_deposed
            && !has_other_news
            && moment.explains(Part::Roles)
            && moment.world.setup().without.is_empty()
        {
            rows.push(Row::Status("lost its majority".to_owned(), Tone::Notable));
            rows.push(Row::Detail("commits nothing new".to_owned()));
        }
    }
    rows.extend(lease.unwrap_or_default());
    let tag = match agreement {
        Agreement::Disagrees(other) => Some(TagText::unequal(other)),
        _ if is_deposed => Some(TagText::new("old leader", Tone::Notable)),
        _ => tag(moment, machine, agreement).map(|(words, tone)| TagText::new(words, tone)),
    };
    let callout = (!rows.is_empty()).then(|| Callout {
        owner: RouteEnd::Node(machine.id().0),
        name: machine.id().to_string(),
        hue: machine.node().and_then(|node| hue(node.current_term().0)),
        is_wrong,
        is_subject: false,
        rows,
    });
    let is_wrong = is_wrong || matches!(agreement, Agreement::Disagrees(_));
    (Face { value, tag, is_leader, is_deposed, is_wrong }, callout)
}

fn tag(moment: &Moment, machine: &Machine, agreement: Agreement) -> Option<(&'static str, Tone)> {
    if has_lost_disk(moment.world, machine) {
        return Some(("lost its disk", Tone::Notable));
    }
    if moment.world.leading().is_some_and(|leader| is_leaving(leader, machine.id())) {
        return Some(("leaving", Tone::Notable));
    }
    let is_behind = agreement == Agreement::Behind && moment.is_about(&machine.id().to_string());
    news(moment, machine).or(is_behind.then_some(("behind", Tone::Quiet)))
}

/// Whether the change of members that this leader has begun removes a voter, which may be the leader itself.
fn is_leaving(leader: &Node<Switchable>, id: NodeId) -> bool {
    let members = leader.configuration();
    (members.outgoing().contains(&id) || id == leader.id())
        && !members.voters().contains(&id)
        && !members.learners().contains(&id)
}

/// Says what was unusual about the last thing that reached a server's data or log.
fn news(moment: &Moment, machine: &Machine) -> Option<(&'static str, Tone)> {
    let node = machine.node().filter(|_| moment.parts.has(Part::Logs))?;
    for event in moment.recent(A_WHILE).filter(|event| event.node == Some(node.id())) {
        match &event.kind {
            EventKind::Fact(Fact::SnapshotInstalled { .. }) => return Some(("got a snapshot", Tone::Quiet)),
            EventKind::Apply { entry, outcome: Some(_), .. } => return repetition(machine, entry),
            EventKind::Restart { .. } => break,
            _ => {}
        }
    }
    None
}

/// Whether a server has come to this entry, and skipped it as a repeated request.
pub(crate) fn has_skipped(machine: &Machine, index: Index) -> bool {
    let node = machine.node().filter(|node| index <= node.last_applied());
    node.and_then(|node| repetition(machine, node.log().get(index)?)) == Some(SKIPPED)
}

/// Says what became of an applied entry, if an earlier one has the same request.
fn repetition(machine: &Machine, entry: &Entry) -> Option<(&'static str, Tone)> {
    let (node, own) = (machine.node()?, command(entry)?);
    let earlier = (1..entry.index.0).rev().take(LOOK_BACK).filter_map(|index| node.log().get(Index(index)));
    let before = earlier.filter_map(command).find(|other| other.client == own.client)?;
    // A request that found no session had no effect, and comes again with another stamp.
    if (before.request, before.stamp.map(|it| it.since)) != (own.request, own.stamp.map(|it| it.since)) {
        return None;
    }
    if !node.rules().keeps(Rule::RequestAppliedOnce) {
        return Some(("applied twice", Tone::Bad));
    }
    machine.kv()?.session(&own.client).map(|_| SKIPPED)
}

/// Says that a server has just ignored a snapshot.
fn late_snapshot(moment: &Moment, node: &Node<Switchable>) -> Option<[Row; 2]> {
    let why = moment.facts(node.id(), A_WHILE).find_map(|fact| match fact {
        Fact::SnapshotIgnored { last_included, .. } => {
            Some(format!("already has entries 1–{}", last_included.index))
        }
        _ => None,
    })?;
    Some([Row::Status("late snapshot skipped".to_owned(), Tone::Notable), Row::Detail(why)])
}

/// Says why a server has just lost its crown.
fn step_down(moment: &Moment, node: &Node<Switchable>) -> Option<[Row; 2]> {
    let change = moment.facts(node.id(), BRIEFLY).find(|fact| matches!(fact, Fact::RoleChanged { .. }))?;
    let Fact::RoleChanged { from: RoleName::Leader, why, .. } = change else { return None };
    let why = match why {
        RoleReason::HigherTerm { from, term, .. } => format!("{from} has term {}", term.0),
        RoleReason::QuorumLost { .. } => "it hears no majority".to_owned(),
        RoleReason::Removed { .. } => "its removal is committed".to_owned(),
        _ => return None,
    };
    Some([Row::Status("gave up its crown".to_owned(), Tone::Notable), Row::Detail(why)])
}
