//! What has lately happened to each log: what its server has compared, and what came of that.

use mini_raft_core::check::Checks;
use mini_raft_core::check::Property;
use mini_raft_core::raft::{Entry, EntryId, Fact, Index, NodeId, RoleName, Term, VoteRefusal};
use mini_raft_core::sim::event::Violation;
use mini_raft_core::sim::{Event, EventKind, Machine, World};
use mini_raft_core::time::Micros;
use mini_raft_course::what_if::logs::log_of;
use mini_raft_course::what_if::safety::keeps_promises;

use crate::model::past_events::Past;
use crate::model::stage::{MemberKind, member};

/// News ends after this time, after this many new commands, or after as many events as the page has after any jump.
const AGE_MAX: Micros = Micros::from_millis(500);
const PROPOSALS_MAX: usize = 2;
const EVENTS_MAX: usize = 1_000;

/// The one thing to show about a log.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum LogNews {
    /// The log has none of the entries that the leader has named so far (§5.3).
    Refused { leader: NodeId, tries: Vec<EntryId> },
    /// After a refusal, the leader has named an entry that the log has.
    Matched { leader: NodeId, at: EntryId },
    /// The event `seq` has removed the entries from `first` to `last`. The logs had matched at `matched`.
    Replaced { leader: NodeId, matched: EntryId, first: EntryId, last: Index, seq: u64 },
    /// The server has compared its last entry with that of a candidate for this term (§5.4.1).
    Voted { candidate: NodeId, term: Term, ours: EntryId, theirs: EntryId, is_granted: bool, pre_vote: bool },
    /// It has installed a snapshot up to this index.
    Installed(Index),
    /// It has ignored a snapshot up to this index.
    Skipped(Index),
    /// It has committed up to this index, although a later term already had a leader.
    CommittedLate { index: Index, successor: NodeId },
    /// It leads, but has not committed this entry of an earlier term, although `copies` logs have it, a majority (§5.4.2).
    Uncounted { entry: EntryId, copies: usize },
    /// It has an entry of a later term in the place of that one, so as a leader it would replace it.
    Rival(EntryId),
    /// Its copies do not count.
    LostDisk,
    /// A broken promise: it has led, or applied another entry, without this committed one. `by` applied that first.
    Lacks { entry: EntryId, by: Option<NodeId> },
    /// A broken promise: another log has this entry too, but differs up to it.
    Mismatched(EntryId),
}

/// Returns the news of each server.
pub(super) fn log_news(world: &World, past: Past, checks: &Checks) -> Vec<Option<LogNews>> {
    let mut news = vec![None; world.machines().len()];
    let mut conflict = None;
    for event in past.events.range(first_recent(world, past)..) {
        let Some(own) = event.node.and_then(|node| news.get_mut(node.0 as usize)) else { continue };
        match &event.kind {
            EventKind::Crash { .. } | EventKind::Sight { .. } => *own = None,
            // The next fact of the same step names the leader.
            EventKind::Fact(Fact::ConflictRemoved { ours, last, .. }) => {
                conflict = Some((event, *ours, *last))
            }
            EventKind::Fact(Fact::AppendAccepted { leader, prev_log, .. }) => {
                if let Some((removal, first, last)) = conflict.take_if(|(it, ..)| it.node == event.node) {
                    *own = Some(LogNews::Replaced {
                        leader: *leader,
                        matched: *prev_log,
                        first,
                        last,
                        seq: removal.seq,
                    });
                } else if matches!(own, Some(LogNews::Refused { .. })) {
                    *own = Some(LogNews::Matched { leader: *leader, at: *prev_log });
                }
            }
            EventKind::Fact(Fact::Committed { to, .. }) => {
                if let Some(successor) = successor_before(event, world, past) {
                    *own = Some(LogNews::CommittedLate { index: *to, successor });
                }
            }
            // A follower that was merely behind is no news once the leader has its answer.
            EventKind::Fact(Fact::MatchAdvanced { follower, .. }) => {
                if let Some(news) = news.get_mut(follower.0 as usize) {
                    news.take_if(|it| matches!(it, LogNews::Matched { .. }));
                }
            }
            EventKind::Fact(fact) => observe(own, fact),
            _ => {}
        }
    }
    for (own, machine) in news.iter_mut().zip(world.machines()) {
        own.take_if(|news| !is_current(news, machine, world));
        if member(world, machine.id()) == MemberKind::Forgetful {
            *own = Some(LogNews::LostDisk);
        }
    }
    // An election is about logs only if they end in different terms, or cost a vote.
    if !news.iter().any(|it| matches!(it, Some(LogNews::Voted { ours, theirs, is_granted, .. }) if ours.term != theirs.term || !is_granted)) {
        for own in &mut news {
            own.take_if(|it| matches!(it, LogNews::Voted { .. }));
        }
    }
    for (node, danger) in endangered_entry(world).into_iter().flatten() {
        news[node.0 as usize].get_or_insert(danger);
    }
    // Later violations mostly follow from the first.
    let broken = checks.violations().iter().find_map(|(_, violation)| contradiction(violation, world, past));
    if let Some((node, broken)) = broken {
        news[node.0 as usize] = Some(broken);
    }
    news
}

/// Returns the two sides of the paper's Figure 8: a leader whose old entry is on a majority, and a server that lacks the
/// entry and could still be elected.
fn endangered_entry(world: &World) -> Option<[(NodeId, LogNews); 2]> {
    let leader = world.leading().filter(|it| !it.configuration().is_joint() && keeps_promises(world))?;
    let open = leader.log().iter_from(leader.commit_index().next()).map(Entry::id);
    let entry = open.take_while(|entry| entry.term < leader.current_term()).last()?;
    let voters = leader.configuration().voters();
    let logs = || voters.iter().filter_map(|id| Some((*id, log_of(world.machine(*id)?))));
    let copies = logs().filter(|(_, log)| log.holds(entry)).count();
    let (rival, _) = logs().find(|(_, log)| {
        log.term_at(entry.index) > Some(entry.term)
            && logs().filter(|(_, other)| other.last() <= log.last()).count() > voters.len() / 2
    })?;
    (copies > voters.len() / 2)
        .then_some([(leader.id(), LogNews::Uncounted { entry, copies }), (rival, LogNews::Rival(entry))])
}

/// Returns the position of the first event that is still news.
fn first_recent(world: &World, past: Past) -> usize {
    let mut proposals = 0;
    let recent = past.events.iter().rev().take(EVENTS_MAX).take_while(|event| {
        proposals += usize::from(matches!(event.kind, EventKind::Fact(Fact::Proposed { .. })));
        proposals < PROPOSALS_MAX && event.at + AGE_MAX >= world.now()
    });
    past.events.len() - recent.count()
}

fn observe(news: &mut Option<LogNews>, fact: &Fact) {
    *news = match *fact {
        Fact::AppendRefused { leader, prev_log, .. } => {
            let mut tries = match news.take() {
                Some(LogNews::Refused { leader: same, tries }) if same == leader => tries,
                _ => Vec::new(),
            };
            tries.retain(|earlier| earlier.index > prev_log.index);
            tries.push(prev_log);
            Some(LogNews::Refused { leader, tries })
        }
        Fact::VoteGranted { candidate, campaign_term: term, ours, theirs, pre_vote } => {
            Some(LogNews::Voted { candidate, term, ours, theirs, is_granted: true, pre_vote })
        }
        Fact::VoteRefused {
            candidate,
            campaign_term: term,
            why: VoteRefusal::LogNotUpToDate { ours, theirs },
            pre_vote,
        } => Some(LogNews::Voted { candidate, term, ours, theirs, is_granted: false, pre_vote }),
        Fact::SnapshotInstalled { last_included, .. } => Some(LogNews::Installed(last_included.index)),
        Fact::SnapshotIgnored { last_included, .. } => Some(LogNews::Skipped(last_included.index)),
        Fact::RoleChanged { .. } => None,
        _ => return,
    };
}

/// Returns the leader, if it was elected before this event, and for a later term.
fn successor_before(event: &Event, world: &World, past: Past) -> Option<NodeId> {
    let leader = world.leader().filter(|leader| Some(*leader) != event.node)?;
    let elected = past.important.last_of(leader)?;
    (elected.term > event.term && elected.seq < event.seq).then_some(leader)
}

/// Whether the news still fits the logs that are drawn.
fn is_current(news: &LogNews, machine: &Machine, world: &World) -> bool {
    let log = log_of(machine);
    match *news {
        LogNews::Voted { candidate, term, ours, .. } => {
            let candidate = world.machine(candidate).and_then(Machine::node);
            log.last() == ours
                && candidate.is_some_and(|it| it.role() != RoleName::Follower && it.current_term() <= term)
        }
        LogNews::Refused { leader, ref tries } => {
            let compacted = world.machine(leader).map(|leader| log_of(leader).snapshot_id().index);
            tries.iter().all(|entry| Some(entry.index) > compacted)
        }
        LogNews::Matched { at, .. } => log.get(at.index).is_some(),
        LogNews::Replaced { first, .. } => log.get(first.index).is_some(),
        _ => true,
    }
}

/// Returns the server whose log still shows this violation, and how.
fn contradiction(violation: &Violation, world: &World, past: Past) -> Option<(NodeId, LogNews)> {
    let index = *violation.indexes.first()?;
    let mut logs = violation.nodes.iter().filter_map(|node| Some((*node, log_of(world.machine(*node)?))));
    match Property::ALL.iter().find(|it| it.name() == violation.property)? {
        Property::LogMatching => {
            logs.find_map(|(node, log)| Some((node, LogNews::Mismatched(log.get(index)?.id()))))
        }
        Property::LeaderCompleteness | Property::StateMachineSafety => {
            let applied = past.entry_events().find_map(|event| match &event.kind {
                EventKind::Apply { entry, .. } if entry.index == index => Some((entry.term, event.node)),
                _ => None,
            });
            let (term, by) = applied.or_else(|| Some((world.committed_term_at(index)?, None)))?;
            let entry = EntryId { term, index };
            let (node, _) = logs.find(|(_, log)| log.snapshot_id().index < index && !log.holds(entry))?;
            Some((node, LogNews::Lacks { entry, by }))
        }
        _ => None,
    }
}

/// Returns the entries from `first` on that a server had before the event `seq`, as far as the page remembers them.
pub(super) fn entries_before(seq: u64, node: NodeId, first: Index, world: &World, past: Past) -> Vec<Entry> {
    let is_complete = past.events.front().is_some_and(|event| event.seq == 0);
    let mut log = if is_complete { world.setup().initial.entries(node) } else { Vec::new() };
    log.retain(|entry| entry.index >= first);
    for event in past.entry_events().filter(|event| event.node == Some(node) && event.seq < seq) {
        if let EventKind::Append { entries } = &event.kind
            && let Some(from) = entries.first()
        {
            log.truncate(log.partition_point(|entry| entry.index < from.index));
            log.extend(entries.iter().filter(|entry| entry.index >= first).cloned());
        }
    }
    log
}
