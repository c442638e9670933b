//! Finds the safe entries: every future leader has them, whatever crashes and whatever messages are lost, as long as no
//! disk is lost.
//!
//! An entry that a majority holds is not always safe (Figure 8): a log without it may be more up-to-date, and win the
//! votes of that majority. On the other hand, an entry is safe before its leader knows that it is committed.
//!
//! This module calls an entry `e` safe if some log with it has an *anchor* `a`, which is `e` itself or a later entry, with
//! two properties:
//!
//! 1. Every majority contains a server with `a` on its disk, and this stays so even if any of the unfinished writes are
//!    lost.
//! 2. No log without `a` is as up-to-date as `a` itself. This includes the logs in memory, on disks, and as a crash
//!    would leave them. It includes the logs of leaders, which may still grow in their terms, and those of candidates
//!    that may still win. It also includes the logs that the messages of former leaders would make.
//!
//! Both properties last. A log with `a` is more up-to-date than every log without it, so a server with `a` votes for no
//! candidate without it. By property 1, such a candidate cannot win (§5.4.1), so every new leader has `a`. The messages
//! of such a leader only make other logs like its own: they leave `a` in place, or leave a log that ends before `a` and
//! is less up-to-date (§5.3). A candidate without `e` may still win a term before `a`'s term, if its votes arrive
//! late, but the servers with `a` refuse the messages of older terms (§5.1). By Log Matching, every log with `a` also
//! has `e`.
//!
//! For logs at rest, every other entry can be lost, if need be by a crash between removing a conflict and writing the
//! new entries. Where snapshots hide entries, members change or messages of former leaders are under way, the rule may
//! miss a safe entry. It never calls an unsafe entry safe.

use mini_raft_protocol::{
    Body, Configuration, EntryId, Index, Log, Message, Node, NodeId, RoleName, Rule, Switchable, Term,
};

use crate::cluster::{Machine, NetworkPayload, Setup, World};
use crate::servers::{configuration_of, log_of, running};

/// The safe entries of a log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct SafePrefix {
    /// The last of them; zero if there is none.
    pub index: Index,
    /// Every leader of this term or a later one has them.
    pub from_term: Term,
}

/// Returns the safe entries of each node, by id. This does not depend on which entries are known to be committed.
pub fn proven_safe(world: &World) -> Vec<SafePrefix> {
    let inputs = SafetyInputs::collect_from(world);
    let logs = world.machines().iter().map(log_of);
    let anchors: Vec<(&Log, EntryId)> = logs.clone().map(|log| (log, inputs.anchor_of(log))).collect();
    let mut safe = Vec::new();
    for log in logs {
        // A short log may lack the later entry that makes its own ones safe, so the anchors of all logs count.
        let prefixes = anchors.iter().map(|(other, anchor)| SafePrefix {
            index: anchor.index.min(common_prefix(log, other)),
            from_term: anchor.term,
        });
        safe.push(prefixes.max().unwrap_or_default());
    }
    safe
}

/// Whether a log that ends with `candidate` gets the vote of one that ends with `voter`, by the rules of this run.
pub fn is_up_to_date(setup: &Setup, candidate: EntryId, voter: EntryId) -> bool {
    let by_length = setup.without.contains(&Rule::LogUpToDateTerm);
    let is_enough = if by_length { candidate.index >= voter.index } else { candidate >= voter };
    is_enough || setup.without.contains(&Rule::LogUpToDate)
}

/// Whether these votes win an election, by the rules of this run.
pub fn is_elected(setup: &Setup, configuration: &Configuration, votes: &dyn Fn(NodeId) -> bool) -> bool {
    configuration.elects(&Switchable::without(setup.without.iter().copied()), votes)
}

/// Everything in a world that determines which entries are safe.
struct SafetyInputs<'a> {
    setup: &'a Setup,
    /// For each server, every log that it has or might have after a crash.
    logs: Vec<(NodeId, Vec<Log>)>,
    /// The logs that may still grow in a term, each with that term: those of leaders, and of candidates that may become
    /// leaders.
    growing: Vec<(Term, &'a Log)>,
    /// The messages with entries or snapshots from former leaders, each with its term.
    messages: Vec<(Term, &'a Body)>,
    /// The configurations in use.
    configurations: Vec<Configuration>,
}

impl<'a> SafetyInputs<'a> {
    /// Collects all that could still compete with an entry: the logs as they are or as a crash would leave them,
    /// those that may grow, and the messages of former leaders.
    fn collect_from(world: &'a World) -> SafetyInputs<'a> {
        let mut configurations: Vec<Configuration> =
            world.machines().iter().map(|machine| configuration_of(world, machine)).collect();
        // A server that waits to be added has no voters yet.
        configurations.retain(|configuration| !configuration.voters().is_empty());
        configurations.dedup();
        let logs: Vec<(NodeId, Vec<Log>)> = world.machines().iter().map(logs_of).collect();
        let growing = running(world)
            .filter(|node| match node.role() {
                RoleName::Leader => true,
                RoleName::Candidate => may_win(world, &logs, node),
                RoleName::Follower | RoleName::PreCandidate => false,
            })
            .map(|node| (node.current_term(), node.log()))
            .collect();
        let mut messages = Vec::new();
        for flight in world.flights() {
            if let NetworkPayload::Peer(Message { from, term, body, .. }) = &*flight.payload
                && matches!(body, Body::AppendEntries(_) | Body::InstallSnapshot(_))
                && !leads(world, *from, *term)
            {
                messages.push((*term, body));
            }
        }
        SafetyInputs { setup: world.setup(), logs, growing, messages, configurations }
    }

    /// Returns the last entry of this log that can be an anchor, or zero if there is none.
    fn anchor_of(&self, log: &Log) -> EntryId {
        // `held` has the last index up to which each server surely agrees with this log. `rivals` has the same index
        // for each single log, with the last entry of that log.
        let mut held: Vec<(NodeId, Index)> = Vec::new();
        let mut rivals: Vec<(Index, EntryId)> = Vec::new();
        for (server, logs) in &self.logs {
            let mut surely = log.last().index;
            for other in logs {
                let common = common_prefix(log, other);
                surely = surely.min(common);
                rivals.push((common, other.last()));
            }
            held.push((*server, surely));
        }
        for (term, other) in &self.growing {
            // This log may grow to any length in its term.
            rivals.push((common_prefix(log, other), EntryId { term: *term, index: Index(u64::MAX) }));
        }
        for (term, body) in &self.messages {
            if !agrees_with(log, body) {
                // It threatens only anchors of earlier terms: its sender made those of its own.
                rivals.push((Index::ZERO, EntryId { term: *term, index: Index::ZERO }));
            }
        }
        // From one of these indexes to the next, the same servers hold the entries, and the same logs lack them. So
        // only the last entry of each such range needs a test.
        let positions = rivals.iter().map(|(common, _)| *common).filter(|index| *index > Index::ZERO);
        let entries = positions.filter_map(|index| Some(EntryId { term: log.term_at(index)?, index }));
        let anchors = entries.filter(|entry| {
            self.beats_logs_without(*entry, &rivals) && self.is_in_every_majority(entry.index, &held)
        });
        anchors.max().unwrap_or(EntryId::ZERO)
    }

    /// Property 1 of an anchor: the servers that may lack the entry at `index` cannot elect a leader by themselves.
    fn is_in_every_majority(&self, index: Index, held: &[(NodeId, Index)]) -> bool {
        let may_lack = |id: NodeId| !held.iter().any(|(server, common)| *server == id && *common >= index);
        !self.configurations.is_empty()
            && self.configurations.iter().all(|voters| !is_elected(self.setup, voters, &may_lack))
    }

    /// Property 2 of an anchor: no log without this entry is as up-to-date as the entry.
    fn beats_logs_without(&self, entry: EntryId, rivals: &[(Index, EntryId)]) -> bool {
        let mut without_entry = rivals.iter().filter(|(common, _)| *common < entry.index);
        !without_entry.any(|(_, last)| is_up_to_date(self.setup, *last, entry))
    }
}

fn leads(world: &World, id: NodeId, term: Term) -> bool {
    let node = world.machine(id).and_then(Machine::node);
    node.is_some_and(|node| node.role() == RoleName::Leader && node.current_term() == term)
}

/// Returns every log that a server has, or would have after a crash.
fn logs_of(machine: &Machine) -> (NodeId, Vec<Log>) {
    let mut logs = machine.disk().logs_after_crash();
    logs.extend(machine.node().map(|node| node.log().clone()));
    (machine.id(), logs)
}

/// Returns the last index up to which both logs agree, or a lower one if a snapshot hides the entries.
fn common_prefix(one: &Log, other: &Log) -> Index {
    let mut low = one.snapshot_id().index.max(other.snapshot_id().index);
    let mut high = one.last().index.min(other.last().index);
    let agree = |index: Index| one.term_at(index) == other.term_at(index);
    if high < low {
        // One log ends within the snapshot of the other, which hides whether they agree. If `one` has the snapshot,
        // `other` lacks all entries that `one` still holds. Otherwise, the cautious answer is that nothing agrees.
        return if one.snapshot_id().index > high { high } else { Index::ZERO };
    }
    if !agree(low) {
        return Index::ZERO;
    }
    // By Log Matching, what agrees at one index agrees at all before it.
    while low < high {
        let middle = Index(low.0 + (high.0 - low.0).div_ceil(2));
        if agree(middle) {
            low = middle;
        } else {
            high = middle.prev();
        }
    }
    low
}

/// Returns whether a message surely agrees with this log, as far as the log goes.
fn agrees_with(log: &Log, body: &Body) -> bool {
    let holds = |id: EntryId| id.index <= log.snapshot_id().index || log.holds(id);
    match body {
        Body::AppendEntries(append) => {
            holds(append.prev_log)
                && append.entries.iter().all(|entry| entry.index > log.last().index || holds(entry.id()))
        }
        Body::InstallSnapshot(install) => holds(install.last_included),
        _ => true,
    }
}

/// Returns whether a candidate may still become the leader of its term.
fn may_win(world: &World, logs: &[(NodeId, Vec<Log>)], candidate: &Node<Switchable>) -> bool {
    is_elected(world.setup(), candidate.configuration(), &|voter| may_get_vote(world, logs, candidate, voter))
}

/// Returns whether a candidate has this server's vote in its term, or may still get it.
fn may_get_vote(
    world: &World,
    logs: &[(NodeId, Vec<Log>)],
    candidate: &Node<Switchable>,
    voter: NodeId,
) -> bool {
    let Some(machine) = world.machine(voter) else { return false };
    let id = candidate.id();
    let term = candidate.current_term();
    let last = candidate.log().last();
    // A vote that was granted counts wherever it is now: at the candidate, still at the voter, or in the network.
    let is_counted = voter == id || candidate.votes_granted().any(|granted| granted == voter);
    let has_voted =
        machine.node().is_some_and(|node| node.current_term() == term && node.voted_for() == Some(id));
    if is_counted || has_voted || is_vote_in_flight(world, voter, id, term) {
        return true;
    }
    // The voter may crash before it answers. So only the term and vote on its disk bind it, and it may compare the
    // candidate's log with any log that a crash can leave.
    let on_disk = machine.disk().hard_state();
    let is_free = on_disk.current_term < term
        || (on_disk.current_term == term && on_disk.voted_for.is_none_or(|vote| vote == id));
    let mut its_logs = logs.iter().filter(|(server, _)| *server == voter).flat_map(|(_, logs)| logs);
    is_free && its_logs.any(|log| is_up_to_date(world.setup(), last, log.last()))
}

fn is_vote_in_flight(world: &World, voter: NodeId, candidate: NodeId, term: Term) -> bool {
    world.flights().any(|flight| match &*flight.payload {
        NetworkPayload::Peer(Message { from, to, body: Body::RequestVoteReply(reply), .. }) => {
            *from == voter && *to == candidate && reply.campaign_term == term && reply.vote_granted
        }
        _ => false,
    })
}
