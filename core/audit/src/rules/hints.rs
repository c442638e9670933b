//! What looks wrong but rests on time. A slow machine can cause each of these, so none is a verdict.

use std::collections::BTreeMap;

use super::commits::Commits;
use super::verdicts::Verdicts;
use super::{At, Envelope, Exchange};
use crate::message::Message;
use crate::report::seconds;

const SILENCE: (&str, &str) =
    ("silence", "A handler waits for an answer or a channel while it holds the lock.");
const COMMIT_OVERDUE: (&str, &str) = (
    "commit-overdue",
    "The leader ignores late answers, or advances commitIndex only now and then. That is safe, but slow.",
);
const TIMER_RESTARTS: (&str, &str) = (
    "timer-restarts",
    "The election timer restarts on every RequestVote or new term. Restart it only when you grant a vote, hear the \
     leader, or start an election (Figure 2, Followers).",
);

/// A wait is remarkable after so much time and so many messages.
const WAIT_US: u64 = 1_000_000;
const WAIT_MESSAGES: u32 = 5;

#[derive(Debug)]
pub(super) struct Hints {
    servers: Vec<Server>,
}

#[derive(Clone, Debug, Default)]
struct Server {
    is_stopped: bool,
    /// The requests since the server last sent anything.
    unanswered: Option<Wait>,
    /// The requests that it sent since it could have committed this index, in this term.
    uncommitted: Option<(i64, i64, Wait)>,
    /// For each candidate, the elections refused since the server had a reason to restart its timer, and the last term.
    refused: BTreeMap<usize, (i64, Wait)>,
}

#[derive(Clone, Copy, Debug)]
struct Wait {
    since: At,
    count: u32,
}

impl Wait {
    fn since(since: At) -> Wait {
        Wait { since, count: 0 }
    }

    /// Counts a message, and returns how long the wait has lasted, if that is remarkable.
    fn count(&mut self, now: At) -> Option<String> {
        self.count = self.count.saturating_add(1);
        let span = now.t_us.saturating_sub(self.since.t_us);
        (span >= WAIT_US && self.count >= WAIT_MESSAGES).then(|| seconds(span))
    }
}

impl Hints {
    pub(super) fn new(servers: usize) -> Hints {
        Hints { servers: vec![Server::default(); servers] }
    }

    pub(super) fn stopped(&mut self, node: usize) {
        self.servers[node] = Server { is_stopped: true, ..Server::default() };
    }

    pub(super) fn started(&mut self, node: usize) {
        self.servers[node] = Server::default();
    }

    pub(super) fn delivered(&mut self, request: &Envelope, at: At, out: &mut Verdicts) {
        let server = &mut self.servers[request.dest];
        if server.is_stopped {
            return;
        }
        if matches!(request.message, Message::AppendEntries(_) | Message::InstallSnapshot(_)) {
            server.refused.clear();
        }
        let wait = server.unanswered.get_or_insert(Wait::since(at));
        if let Some(span) = wait.count(at) {
            out.hint(SILENCE, at, request.dest, |name| {
                let (count, line) = (wait.count, wait.since.line);
                format!("{name} got {count} requests in {span}, from line {line} on, and sent nothing.")
            });
        }
    }

    pub(super) fn sent(&mut self, message: &Envelope, commits: &Commits, out: &mut Verdicts) {
        let (node, at) = (message.src, message.at);
        let server = &mut self.servers[node];
        server.unanswered = None;
        if matches!(
            message.message,
            Message::RequestVote(_) | Message::PreVote(_) | Message::AppendEntries(_)
        ) {
            server.refused.clear();
        }
        let Message::AppendEntries(append) = message.message else { return };
        let is_due = |(term, index, _): &(i64, i64, Wait)| {
            *term == append.term && *index > append.leader_commit.max(1)
        };
        let new = commits.counted_in(node, append.term).map(|index| (append.term, index, Wait::since(at)));
        server.uncommitted = server.uncommitted.filter(is_due).or(new.filter(is_due));
        if let Some((_, index, wait)) = &mut server.uncommitted
            && let Some(span) = wait.count(at)
        {
            out.hint(COMMIT_OVERDUE, at, node, |name| {
                format!(
                    "By line {}, a majority had confirmed entry {index} to {name}. {span} later, {name} still announced \
                     commit index {}.",
                    wait.since.line, append.leader_commit
                )
            });
        }
    }

    pub(super) fn answered(&mut self, exchange: &Exchange<'_>, out: &mut Verdicts) {
        let Exchange { request, answer, .. } = exchange;
        let refused = &mut self.servers[answer.src].refused;
        let Message::RequestVote(vote) = request.message else { return };
        if exchange.is_accepted() {
            return refused.clear();
        }
        let (term, wait) = refused.entry(request.src).or_insert((i64::MIN, Wait::since(answer.at)));
        if vote.term > *term && answer.message.term() == Some(vote.term) {
            *term = vote.term;
            if let Some(span) = wait.count(answer.at) {
                out.hint(TIMER_RESTARTS, answer.at, answer.src, |name| {
                    format!(
                        "{name} refused one candidate in {} elections, from line {} on. It heard no leader in these \
                         {span}, but did not start an election itself.",
                        wait.count, wait.since.line
                    )
                });
            }
        }
    }
}
