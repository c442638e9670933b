//! What the messages mean that wait in a run by hand, and which of them each move is about.

use mini_raft_core::raft::{AppendEntries, AppendEntriesReply, AppendOutcome, Body, Index, Term};
use mini_raft_core::sim::{Command, Event, EventKind, Flight, NetworkPayload};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;
use mini_raft_course::moves::by_hand::GAP;
use mini_raft_course::moves::made::Made;

use super::Analysis;

/// A message that waits.
pub(crate) struct Waiting {
    pub(crate) flight: Flight,
    /// What it means, if it answers an AppendEntries.
    pub(crate) answer: Option<AppendAnswer>,
}

/// What the reply to an AppendEntries means.
///
/// Its fields alone would mislead. The heartbeat for a read asks about the entry at `match_index`, so its reply may name
/// index 0, however long the log is. And a refusal has a hint about the log even if only the term was wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AppendAnswer {
    HasUpTo(Index),
    /// It accepts a heartbeat without entries.
    StillLeads,
    /// It refuses a request of an earlier term.
    OldTerm,
    /// It refuses, and hints at the end of a log that is too short (§5.3).
    LogEndsAt(Index),
    /// It refuses, and hints at the term of the conflicting entry, and at the first entry of that term (§5.3).
    Conflict {
        term: Term,
        first: Index,
    },
}

impl AppendAnswer {
    /// Returns what a reply to AppendEntries means, or `None` for another message.
    fn of(payload: &NetworkPayload) -> Option<AppendAnswer> {
        let NetworkPayload::Peer(message) = payload else { return None };
        let Body::AppendEntriesReply(reply) = &message.body else { return None };
        Some(match reply.outcome {
            // Logs begin at index 1, so this reply confirms no entry.
            AppendOutcome::Success { match_index: Index::ZERO } => AppendAnswer::StillLeads,
            AppendOutcome::Success { match_index } => AppendAnswer::HasUpTo(match_index),
            // This refusal has no hint that could be shown. Those of a student's program are like that.
            AppendOutcome::Failure { conflict_index: Index::ZERO, .. } => return None,
            AppendOutcome::Failure { conflict_term, conflict_index, .. } => match conflict_term {
                Some(term) => AppendAnswer::Conflict { term, first: conflict_index },
                None => AppendAnswer::LogEndsAt(conflict_index.prev()),
            },
        })
    }
}

impl Analysis<'_> {
    /// Returns what a reply that flies by means. Only for a refusal does that take a search for its request.
    pub(crate) fn answer_in_flight(self, flight: &Flight) -> Option<AppendAnswer> {
        match AppendAnswer::of(&flight.payload)? {
            success @ (AppendAnswer::HasUpTo(_) | AppendAnswer::StillLeads) => Some(success),
            _ => append_answer(flight, self.past.events.iter()),
        }
    }

    /// Returns the messages that wait, the oldest first.
    pub(crate) fn waiting(self) -> Vec<Waiting> {
        let held = self.world.flights().filter(|flight| flight.held());
        held.map(|flight| Waiting::of(flight, self.past.events.iter())).collect()
    }

    /// Returns the first waiting message that was sent after this one had arrived.
    pub(crate) fn first_sent_after(self, message: u64) -> Option<Waiting> {
        let arrival = self.past.end_of(message)?;
        self.waiting().into_iter().find(|waiting| waiting.flight.sent_by > arrival.seq)
    }
}

/// Returns for each move the message that it delivers, loses or duplicates. The steps have only its id, so this replays
/// the moves.
pub(crate) fn messages_of_moves(timeline: &Timeline, moves: &[&[(Micros, Command)]]) -> Vec<Option<Waiting>> {
    let mut replay = None;
    let mut events = Vec::new();
    let mut messages = Vec::new();
    for steps in moves {
        let made = Made::of(steps);
        // Minutes may pass until the next move, so the replay goes on from a checkpoint.
        if made == Made::LetRun {
            replay = None;
        }
        let (Made::Deliver(filter) | Made::Lose(filter) | Made::Duplicate(filter)) = made else {
            messages.push(None);
            continue;
        };
        let before = steps[0].0 - GAP;
        let run = replay.get_or_insert_with(|| timeline.at(before));
        run.run_until(before, &mut events);
        let flight = filter.id.and_then(|id| run.world().flight(id));
        messages.push(flight.map(|flight| Waiting::of(flight, events.iter())));
    }
    messages
}

impl Waiting {
    fn of<'a>(flight: &Flight, past: impl DoubleEndedIterator<Item = &'a Event>) -> Waiting {
        Waiting { flight: flight.clone(), answer: append_answer(flight, past) }
    }
}

/// Returns what a reply to an AppendEntries means. If its request is not in `past`, only its own fields count.
/// A refusal that flies by then has no known reason.
fn append_answer<'a>(
    flight: &Flight,
    past: impl DoubleEndedIterator<Item = &'a Event>,
) -> Option<AppendAnswer> {
    let NetworkPayload::Peer(message) = &*flight.payload else { return None };
    let Body::AppendEntriesReply(reply) = &message.body else { return None };
    let request = past
        .filter(|event| event.seq < flight.sent_by)
        .filter_map(|event| delivered_request(event, flight))
        .rfind(|(term, request)| answers(reply, request, *term < message.term));
    let is_heartbeat = request.is_some_and(|(_, request)| request.entries.is_empty());
    let is_of_old_term = request.is_some_and(|(term, _)| term < message.term);
    match reply.outcome {
        AppendOutcome::Success { .. } if is_heartbeat => Some(AppendAnswer::StillLeads),
        AppendOutcome::Failure { .. } if is_of_old_term => Some(AppendAnswer::OldTerm),
        AppendOutcome::Failure { .. } if request.is_none() && !flight.held() => None,
        _ => AppendAnswer::of(&flight.payload),
    }
}

/// Returns the AppendEntries that an event delivers, with its term, if it has gone the opposite way of `reply`.
fn delivered_request<'a>(event: &'a Event, reply: &Flight) -> Option<(Term, &'a AppendEntries)> {
    let EventKind::Deliver { from, to, payload, .. } = &event.kind else { return None };
    let NetworkPayload::Peer(message) = &**payload else { return None };
    let Body::AppendEntries(request) = &message.body else { return None };
    (*from == reply.to && *to == reply.from).then_some((message.term, request))
}

fn answers(reply: &AppendEntriesReply, request: &AppendEntries, is_of_old_term: bool) -> bool {
    let last = request.entries.last().map_or(request.prev_log.index, |entry| entry.index);
    match reply.outcome {
        AppendOutcome::Success { match_index } => reply.round == request.round && match_index == last,
        AppendOutcome::Failure { prev_log_index, .. } => {
            // The refusal of an old term's request has round 0. In older recordings, it has the request's round.
            let fits_round = reply.round == request.round || (is_of_old_term && reply.round == 0);
            fits_round && prev_log_index == request.prev_log.index
        }
    }
}
