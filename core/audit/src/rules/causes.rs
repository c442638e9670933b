//! Chooses the cause of a finding by what happened to the server before.
//!
//! Several mistakes break the same rule, often long after they were made. Nothing here decides whether a rule is
//! broken. It runs once for a rule, so it may read all messages again.

use std::collections::BTreeSet;

use super::catalog::{ACK_AFTER_SYNC, SNAPSHOT_KEEPS_MATCHING};
use super::leader_logs::{Applied, LeaderLogs};
use super::verdicts::Diagnosis;
use super::{At, Envelope, crashed};
use crate::message::{Append, Message, Position};

const CUT_BY_SHORTER: &str = "The handler of AppendEntries cuts the log after prevLogIndex in every request, so a \
    late, shorter request removes entries. Remove entries only from a conflict on.";
const CUT_ON_REFUSAL: &str = "The handler of AppendEntries cuts the log when it refuses a request, and so removes \
    entries that match the leader's. Leave the log as it is when you answer false.";
const CONFLICT_KEPT: &str = "The handler of AppendEntries keeps an entry that conflicts with a new one, and still \
    answers true. Compare the terms at each index, and replace the log from the first conflict on.";
const PREV_LOG_UNCHECKED: &str = "The handler of AppendEntries skips the check of prevLogIndex and prevLogTerm, \
    often for heartbeats, or takes leaderCommit before it. Check first, in every request.";
const COMMIT_BEYOND_REQUEST: &str = "A follower commits beyond the last entry of the request. Set commitIndex to \
    min(leaderCommit, index of the last new entry).";

/// What one server got, and what it showed of its log.
pub(super) struct Past<'a> {
    name: &'a str,
    logs: &'a LeaderLogs,
    /// In the order of their delivery, without those that it refused for their term.
    requests: Vec<Received>,
    /// The entries that it sent or confirmed, in the order of the log.
    held: Vec<(At, Position)>,
    /// The line of its last request for votes, and the end of its log in that request.
    campaign: Option<(u64, Position)>,
}

/// An AppendEntries that reached the server.
struct Received {
    append: Append,
    sent: At,
    delivered: At,
    /// The answer, and whether it is a success.
    answer: Option<(At, bool)>,
}

/// An entry that a server should have, and seems to lack.
pub(super) struct Loss {
    pub(super) entry: Position,
    /// When the server showed that it had the entry.
    pub(super) since: At,
    /// Its log seems to be no more up-to-date than this.
    pub(super) end: Option<Position>,
    /// Its last crash since then.
    pub(super) crash: Option<At>,
    /// The last shorter snapshot that it got since then, with the index at which that ends.
    pub(super) snapshot: Option<(At, i64)>,
}

impl Received {
    fn accepted(&self) -> Option<At> {
        self.answer.and_then(|(at, success)| success.then_some(at))
    }

    fn refused(&self) -> Option<At> {
        self.answer.and_then(|(at, success)| (!success).then_some(at))
    }
}

impl<'a> Past<'a> {
    pub(super) fn of(node: usize, name: &'a str, messages: &[Envelope], logs: &'a LeaderLogs) -> Past<'a> {
        let mut past = Past { name, logs, requests: Vec::new(), held: Vec::new(), campaign: None };
        let mut answered = BTreeSet::new();
        for sent in messages.iter().filter(|it| it.src == node) {
            answered.extend(sent.reply_to);
            match (sent.message, sent.reply_to.map(|request| &messages[request])) {
                _ if sent.ghost => {}
                (Message::RequestVote(vote), _) => {
                    past.held.push((sent.at, vote.last_log));
                    past.campaign = Some((sent.at.line, vote.last_log));
                }
                (Message::AppendEntries(append), _) => past.held.push((sent.at, append.last)),
                (Message::AppendEntriesReply { term, success }, Some(request))
                    if success || term <= request.message.term() =>
                {
                    past.add(request, Some((sent.at, success)));
                }
                _ => {}
            }
        }
        for request in messages.iter().filter(|it| it.dest == node && !answered.contains(&it.id)) {
            past.add(request, None);
        }
        past.held.retain(|(_, entry)| logs.is_entry(*entry));
        past.requests.sort_by_cached_key(|request| request.delivered.line);
        past
    }

    fn add(&mut self, request: &Envelope, answer: Option<(At, bool)>) {
        let (Message::AppendEntries(append), Some(arrival)) = (request.message, &request.arrival) else {
            return;
        };
        let latest = request.delivered.filter(|it| answer.is_none_or(|(answer, _)| it.line < answer.line));
        let received = Received { append, sent: request.at, delivered: latest.unwrap_or(arrival.at), answer };
        self.held.extend(received.accepted().map(|at| (at, append.last)));
        if received.accepted().is_some() || arrival.term.is_none_or(|floor| floor.term <= append.term) {
            self.requests.push(received);
        }
    }

    /// Returns the first refusal that suggests the loss, as a line of a proof.
    pub(super) fn sign_of(&self, loss: &Loss) -> Option<(At, String)> {
        let since = self.last_held(loss);
        self.requests.iter().filter(|it| it.delivered.line > since).find_map(|request| {
            let Append { prev_log, leader_commit, .. } = request.append;
            // What is committed may be in a snapshot.
            let is_sign = self.leads_to(prev_log, loss.entry) && prev_log.index > leader_commit;
            let at = request.refused().filter(|_| is_sign && Some(prev_log) > loss.end)?;
            Some((
                at,
                format!(
                    "{} refused an AppendEntries that follows {prev_log}, as if it had lost that",
                    self.name
                ),
            ))
        })
    }

    /// Adds the events that can have caused the loss, the likeliest first.
    pub(super) fn explain_loss(&self, loss: &Loss, out: &mut Diagnosis) {
        let (name, logs) = (self.name, self.logs);
        let (since, until) = (self.last_held(loss), self.sign_of(loss).map_or(u64::MAX, |(at, _)| at.line));
        let is_between = |it: &&Received| {
            it.answer.map_or(it.delivered, |(at, _)| at).line > since && it.delivered.line < until
        };
        let between = || self.requests.iter().filter(is_between);
        let survived = |crash: &At| {
            let mut later = self.requests.iter().filter(|it| it.delivered.line > crash.line);
            later.any(|it| it.accepted().is_some() && self.leads_to(loss.entry, it.append.prev_log))
        };
        // A server may accept a heartbeat without looking, so that clears the crash only if another cause fits.
        if let Some(crash) = loss.crash.filter(|crash| out.causes.is_empty() || !survived(crash)) {
            out.suspect(ACK_AFTER_SYNC.cause, crashed(crash, name));
        }

        let cuts = |last: Position| {
            last.index < loss.entry.index && loss.end.is_none_or(|end| last <= end || !logs.is_entry(last))
        };
        let shorter = between().filter(|it| it.refused().is_none() && cuts(it.append.last));
        // Some programs send heartbeats that name no entry, and handle them apart.
        let fit = |it: &&Received| (Some(it.append.last) == loss.end, logs.is_entry(it.append.last));
        if let Some(Received { append, delivered, .. }) = shorter.max_by_key(fit) {
            let text =
                format!("{name} got a shorter AppendEntries, which ends at index {}", append.last.index);
            out.suspect(CUT_BY_SHORTER, (*delivered, text));
        }
        if let Some((at, index)) = loss.snapshot {
            let text = format!("{name} got a snapshot that ends at index {index}");
            out.suspect(SNAPSHOT_KEEPS_MATCHING.cause, (at, text));
        }

        let longest = self.held.iter().map(|(_, it)| *it).filter(|it| self.leads_to(loss.entry, *it)).max();
        let conflicts =
            |prev: Position| longest.is_some_and(|it| prev.index <= it.index && logs.conflict(prev, it));
        let mut refusals = between().filter_map(|it| Some((it.refused()?, it.append.prev_log)));
        if let Some((at, prev_log)) = refusals.rfind(|(_, prev_log)| conflicts(*prev_log)) {
            let text = format!(
                "{name} refused an AppendEntries that follows {prev_log}, where it had another entry"
            );
            out.suspect(CUT_ON_REFUSAL, (at, text));
        }

        if let Some((at, old)) = self.conflicting(loss.entry, loss.since) {
            let shows_new = |it: &Received| {
                let prev_log = it.append.prev_log;
                it.accepted().is_some_and(|it| it.line > at.line)
                    && logs.is_entry(prev_log)
                    && logs.conflict(old, prev_log)
            };
            let shows_old = loss.end.is_some_and(|end| logs.is_entry(end) && logs.conflict(end, loss.entry));
            if loss.end == Some(old)
                || (shows_old || loss.end.is_none()) && !self.requests.iter().any(shows_new)
            {
                out.suspect(
                    CONFLICT_KEPT,
                    (at, format!("{name} had {old}, which a later leader did not have")),
                );
            }
        }
    }

    /// Adds the request that can have made the server apply a wrong command at this index.
    pub(super) fn explain_apply(
        &self,
        index: i64,
        applied: &Applied,
        may_hold: impl Fn(Position) -> bool,
        out: &mut Diagnosis,
    ) {
        let (name, logs) = (self.name, self.logs);
        let commits =
            |it: &&Received| it.append.leader_commit >= index && it.delivered.line < applied.at.line;
        let fits = |it: &Received| it.refused().is_none() && may_hold(it.append.prev_log);
        let requests = || self.requests.iter().filter(commits);
        let is_applied = |last| logs.entry_at(last, index).filter(|it| logs.has_command(*it, applied));
        if requests().any(|it| logs.last(it.append.term).and_then(is_applied).is_some()) {
            return;
        }
        if let Some(request) = requests().find(|it| fits(it) && it.append.last.index >= index) {
            if let Some((at, old)) = self.conflicting(request.append.last, request.delivered)
                && let Some(old) = is_applied(old)
            {
                out.suspect(
                    CONFLICT_KEPT,
                    (at, format!("{name} had {old}, which a later leader did not have")),
                );
            }
        } else if let Some(request) = requests().max_by_key(|it| it.refused().is_none()) {
            let Append { prev_log, last, leader_commit, .. } = request.append;
            let (cause, flaw) = if fits(request) {
                (COMMIT_BEYOND_REQUEST, format!("ends at index {}", last.index))
            } else if may_hold(prev_log) {
                (PREV_LOG_UNCHECKED, format!("{name} refused"))
            } else {
                (PREV_LOG_UNCHECKED, format!("follows {prev_log}, which {name} never had"))
            };
            let text =
                format!("{name} was sent commit index {leader_commit} in an AppendEntries that {flaw}");
            out.suspect(cause, (request.sent, text));
        }
    }

    /// Returns the last line after which the server still had the entry. It may accept a heartbeat without looking.
    fn last_held(&self, loss: &Loss) -> u64 {
        let brought = self.requests.iter().rfind(|it| {
            it.accepted().is_some() && it.append.entries() > 0 && self.leads_to(loss.entry, it.append.last)
        });
        let confirmed = self.requests.iter().find(|it| it.accepted() == Some(loss.since));
        let campaign = self.campaign.filter(|(_, last)| self.leads_to(loss.entry, *last));
        let later = brought.map(|it| it.delivered.line).into_iter().chain(campaign.map(|(line, _)| line));
        later.fold(confirmed.map_or(loss.since, |it| it.delivered).line, u64::max)
    }

    /// Returns the last entry that the server showed before `at`, and that cannot be in one log with `entry`.
    fn conflicting(&self, entry: Position, at: At) -> Option<(At, Position)> {
        self.held.iter().copied().rfind(|(held, old)| held.line < at.line && self.logs.conflict(*old, entry))
    }

    /// Returns whether the log that ends with `last` has `entry`.
    fn leads_to(&self, entry: Position, last: Position) -> bool {
        self.logs.shared(entry, last) == Some(entry)
    }
}
