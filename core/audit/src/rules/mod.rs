//! Judges the events of a log, with one file for each group of rules.
//!
//! | File | Rules |
//! |---|---|
//! | `terms` | terms never decrease, higher ones are adopted, old ones are refused |
//! | `elections` | one vote in a term; a leader needs a majority |
//! | `leader_logs` | the properties of Figure 3 that concern logs |
//! | `server_logs` | what a server must still hold, and what it cannot hold |
//! | `commits` | a leader commits by a majority, in its own term |
//! | `clients` | linearizability |
//! | `hints` | symptoms that depend on timing |
//!
//! `causes`, `late_answers` and `witness` explain a finding, and `summary` a run without one. `gap` and
//! `leniency` say what was not checked.
//!
//! A recorder sees a message some time after it was built, and a delivery some time before it is handled. So every
//! rule assumes no more than this:
//!
//! - A server handles a request between its first delivery and its answer. Only what the server sent before that
//!   delivery counts against the answer.
//! - A request may have been built long before it was sent. Terms order requests; lines do not.
//! - A server may ignore an answer. An answer permits things to its receiver, and obliges it to nothing.
//! - Only answers are promises. A crash may undo a candidate's own term and vote, and the end of a leader's log.
//! - An answer holds for the term and the entries of its request. Its own term may be older.
//! - A *ghost* is a message from a server that counts as crashed. Its receiver may use it, but it promises nothing.

pub(crate) mod catalog;
mod causes;
mod clients;
mod commits;
mod elections;
mod gap;
mod hints;
mod late_answers;
mod leader_logs;
mod leniency;
mod server_logs;
mod summary;
mod terms;
mod verdicts;
mod witness;

pub(crate) use gap::Gap;
pub(crate) use leader_logs::LeaderLogs;
pub(crate) use leniency::Leniency;

use std::fmt;

use catalog::{LEADER_APPEND_ONLY, LEADER_COMPLETENESS, LOG_MATCHING, STATE_MACHINE_SAFETY};
use causes::Past;
use clients::Clients;
use commits::Commits;
use elections::Elections;
use hints::Hints;
use server_logs::{Confirmed, ServerLogs};
use terms::{TermFloor, Terms};
use verdicts::{Diagnosis, Subject, Verdicts};

use crate::message::Message;
use crate::read::{Asked, Decoded, Details, Json, Link, printable};
use crate::report::{Finding, seconds};

/// A line of the log, and its time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct At {
    pub(crate) line: u64,
    pub(crate) t_us: u64,
}

impl fmt::Display for At {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (line {})", seconds(self.t_us), self.line)
    }
}

/// A message that was sent. It is kept to the end, because a copy of it may arrive at any time.
#[derive(Debug)]
pub(crate) struct Envelope {
    /// The position of the message among all messages.
    id: usize,
    pub(crate) at: At,
    pub(crate) src: usize,
    pub(crate) dest: usize,
    /// The message that this one answers.
    pub(crate) reply_to: Option<usize>,
    pub(crate) ghost: bool,
    pub(crate) message: Message,
    details: Details,
    /// The name of the field that holds [`Details::log_end`].
    log_end_field: Box<str>,
    /// Its latest delivery.
    pub(crate) delivered: Option<At>,
    /// For a request, its first delivery since the receiver last started.
    arrival: Option<Box<Arrival>>,
}

/// The delivery of a request, and what its receiver had said before.
#[derive(Clone, Copy, Debug)]
struct Arrival {
    at: At,
    term: Option<TermFloor>,
    /// What the receiver had confirmed to the leader of the request's term.
    confirmed: Option<Confirmed>,
}

/// An answer of a running server, with its request.
struct Exchange<'a> {
    request: &'a Envelope,
    arrival: Arrival,
    answer: &'a Envelope,
    /// The last crash of the server that answers.
    crash: Option<At>,
    /// All messages before the answer.
    messages: &'a [Envelope],
}

impl Exchange<'_> {
    /// Returns whether the server granted its vote, or accepted the entries.
    fn is_accepted(&self) -> bool {
        matches!(
            self.answer.message,
            Message::RequestVoteReply { granted: true, .. }
                | Message::AppendEntriesReply { success: true, .. }
        )
    }
}

/// Where a message comes from and goes to.
pub(crate) struct Route {
    pub(crate) src: usize,
    pub(crate) dest: usize,
    pub(crate) reply_to: Option<usize>,
    pub(crate) ghost: bool,
}

#[derive(Clone, Copy, Debug, Default)]
struct Process {
    is_down: bool,
    /// The last crash.
    crash: Option<At>,
    /// The last restart, or the end of the last pause.
    start: Option<At>,
    /// The pause in which it is.
    pause: Option<At>,
    /// The last index that it applied.
    applied: Option<i64>,
}

impl Process {
    fn has_crashed_since(&self, at: At) -> bool {
        self.crash.is_some_and(|crash| at.line < crash.line)
    }
}

/// All rules, and what they know of a run.
#[derive(Debug)]
pub(crate) struct Judge {
    pub(crate) verdicts: Verdicts,
    pub(crate) messages: Vec<Envelope>,
    pub(crate) leader_logs: LeaderLogs,
    processes: Vec<Process>,
    /// Whether an answer of one server has reached another. Until then, the recorder may be one that leaves such
    /// deliveries out, and every leader would seem to lack its majority.
    pub(crate) has_delivered_answer: bool,
    terms: Terms,
    elections: Elections,
    server_logs: ServerLogs,
    commits: Commits,
    clients: Clients,
    hints: Hints,
}

impl Judge {
    pub(crate) fn new(servers: usize, has_sessions: bool) -> Judge {
        Judge {
            verdicts: Verdicts::default(),
            messages: Vec::new(),
            leader_logs: LeaderLogs::default(),
            processes: vec![Process::default(); servers],
            has_delivered_answer: false,
            terms: Terms::new(servers),
            elections: Elections::new(servers),
            server_logs: ServerLogs::new(servers),
            commits: Commits::new(servers),
            clients: Clients::new(has_sessions),
            hints: Hints::new(servers),
        }
    }

    pub(crate) fn servers(&self) -> usize {
        self.processes.len()
    }

    /// Returns the request that a message answers, if its sender got that request from its receiver.
    fn request_of(&self, route: &Route) -> Option<&Envelope> {
        let request = &self.messages[route.reply_to?];
        let goes_back = request.src == route.dest && request.dest == route.src;
        if request.delivered.is_some() && goes_back { Some(request) } else { None }
    }

    /// Returns whether a message is an answer, with what its reader must know of the request.
    pub(crate) fn link(&self, route: &Route) -> Link {
        let Some(&Envelope { at, message, details, .. }) = self.request_of(route) else {
            let is_request = route.reply_to.is_none() && self.has_delivered_answer;
            return if is_request { Link::Request } else { Link::Unknown };
        };
        let own_term = || self.terms.floor(route.src).map(|floor| floor.term);
        // A server has no reason to refuse a new term's first candidate while all logs are empty, nor a request that
        // fits every log.
        let deserves_yes = match message {
            Message::RequestVote(vote) | Message::PreVote(vote) => {
                !self.elections.has_leader() && own_term().is_none_or(|own| own < vote.term)
            }
            Message::AppendEntries(append) => {
                append.prev_log.index <= self.leader_logs.origin()
                    && own_term().is_none_or(|own| own <= append.term)
            }
            _ => false,
        };
        Link::Answer(Asked { line: at.line, message, details, deserves_yes })
    }

    /// Judges a message. Between servers, `decoded` is an answer only if [`Judge::request_of`] finds its request.
    pub(crate) fn send(&mut self, at: At, route: Route, decoded: &Decoded<'_>, body: &Json<'_>) {
        for (gap, name) in &decoded.gaps {
            self.verdicts.gap(*gap, at.line, name);
        }
        let Route { src, dest, reply_to, ghost } = route;
        if let Some(request) = reply_to.map(|request| &self.messages[request])
            && request.delivered.is_none()
            && matches!(request.message, Message::AppendEntries(_) | Message::InstallSnapshot(_))
        {
            self.verdicts.gap(Gap::UndeliveredRequest, at.line, "");
        }
        let process = self.processes.get(src).copied().unwrap_or_default();
        if process.is_down
            && !ghost
            && let Some(delivered) = self.request_of(&route).and_then(|request| request.delivered)
            && !process.has_crashed_since(delivered)
        {
            let name = self.verdicts.names[src].clone();
            self.verdicts.gap(Gap::MissingRestart, at.line, &name);
        }
        let arrival = self.request_of(&route).and_then(|request| request.arrival.as_deref().copied());
        let is_from_before_crash = arrival.is_some_and(|arrival| process.has_crashed_since(arrival.at));
        let sent = Envelope {
            id: self.messages.len(),
            at,
            src,
            dest,
            reply_to,
            ghost: ghost || process.is_down || is_from_before_crash,
            message: decoded.message,
            details: decoded.details,
            log_end_field: printable(decoded.log_end_field).into(),
            delivered: None,
            arrival: None,
        };
        self.clients.sent(&sent, body, self.processes.len(), &mut self.verdicts);
        if src < self.servers() && !sent.ghost {
            self.hints.sent(&sent, &mut self.verdicts);
        }
        match (sent.message, reply_to.zip(arrival)) {
            (Message::ClientRequest | Message::ClientReply | Message::Other, _) => {}
            (_, Some((request, arrival))) => self.judge_answer(&sent, request, arrival),
            (_, None) => self.judge_request(&sent, decoded),
        }
        if src < self.servers() {
            self.cite_causes(&sent);
        }
        self.messages.push(sent);
    }

    /// Looks for earlier messages that explain the findings which this message has completed.
    fn cite_causes(&mut self, sent: &Envelope) {
        let Verdicts { findings, names, .. } = &mut self.verdicts;
        for finding in findings.iter_mut().filter(|finding| finding.line == sent.at.line) {
            let reached = self.terms.floor(sent.src).map_or(0, |floor| floor.term);
            late_answers::cite(finding, sent, reached, &self.messages, names);
            if [LEADER_APPEND_ONLY, LOG_MATCHING, LEADER_COMPLETENESS]
                .iter()
                .any(|rule| rule.name == finding.rule)
            {
                causes::cite_current_term(finding, sent, &self.messages, names);
            }
        }
    }

    /// Passes a request that a server has sent to each group of rules.
    fn judge_request(&mut self, request: &Envelope, decoded: &Decoded<'_>) {
        let crash = self.processes[request.src].crash;
        let out = &mut self.verdicts;
        self.leader_logs.learn_origin(request, out);
        self.leader_logs.check_numbering(request, &decoded.entries, &self.server_logs, out);
        self.elections.check_request(request, crash, out);
        self.leader_logs.add_request(request, &decoded.entries, out);
        if !request.ghost {
            self.terms.record_request(request);
            self.server_logs.check_request(request, crash, &self.messages, &self.leader_logs, out);
            self.commits.check_commit_index(request, &self.leader_logs, out);
        }
    }

    /// Passes an answer that a server has sent to each group of rules. `request` is the position of what it answers.
    fn judge_answer(&mut self, answer: &Envelope, request: usize, arrival: Arrival) {
        let request = &self.messages[request];
        let logs = &self.leader_logs;
        let out = &mut self.verdicts;
        self.server_logs.close(request, answer, logs);
        if !answer.ghost {
            let exchange = Exchange {
                request,
                arrival,
                answer,
                crash: self.processes[answer.src].crash,
                messages: &self.messages,
            };
            self.terms.check_answer(&exchange, out);
            self.elections.check_answer(&exchange, out);
            self.server_logs.check_answer(&exchange, self.commits.counted(answer.src), logs, out);
            self.hints.answered(&exchange, out);
        }
        self.server_logs.store(request, answer, logs);
    }

    /// Tells each group of rules that the message at position `id` has arrived.
    pub(crate) fn deliver(&mut self, at: At, id: usize) {
        let message = &self.messages[id];
        let out = &mut self.verdicts;
        if message.ghost {
            let sender = out.names[message.src].clone();
            out.gap(Gap::Ghost, at.line, &sender);
        }
        self.clients.delivered(message, at, self.processes.len(), out);
        if message.dest < self.servers() {
            self.server_logs.delivered(message, at, &self.leader_logs);
            self.commits.delivered(message);
            self.elections.delivered(message);
            match message.message {
                Message::ClientRequest | Message::ClientReply => {}
                Message::Other => {
                    self.elections.unknown_delivered(message, at);
                    self.hints.unknown_delivered(message);
                }
                Message::RequestVote(_)
                | Message::PreVote(_)
                | Message::AppendEntries(_)
                | Message::InstallSnapshot(_) => self.deliver_request(at, id),
                _ => self.deliver_answer(at, id),
            }
        }
        self.messages[id].delivered = Some(at);
    }

    /// Remembers what the receiver had said before the request first reached it. The answer is judged against that.
    fn deliver_request(&mut self, at: At, id: usize) {
        let request = &mut self.messages[id];
        let dest = request.dest;
        let process = &self.processes[dest];
        if request.arrival.as_deref().is_none_or(|first| process.has_crashed_since(first.at)) {
            let confirmed = request.message.term().and_then(|term| self.server_logs.confirmed(dest, term));
            request.arrival = Some(Box::new(Arrival { at, term: self.terms.floor(dest), confirmed }));
        }
        self.hints.delivered(request, at, &mut self.verdicts);
    }

    fn deliver_answer(&mut self, at: At, id: usize) {
        let answer = &self.messages[id];
        let Some(request) = answer.reply_to else { return };
        let request = &self.messages[request];
        self.has_delivered_answer |= answer.src != answer.dest;
        self.elections.answer_delivered(request, answer, at);
        self.hints.answer_delivered(request, answer, at);
        self.commits.answer_delivered(
            request,
            answer,
            at,
            &self.server_logs,
            &self.leader_logs,
            &mut self.verdicts,
        );
    }

    pub(crate) fn crash(&mut self, at: At, node: usize) {
        self.processes[node] = Process { is_down: true, crash: Some(at), ..self.processes[node] };
        self.terms.crashed(node);
        self.server_logs.crashed(node);
        self.hints.stopped(node, at, &mut self.verdicts);
    }

    pub(crate) fn restart(&mut self, at: At, node: usize) {
        if !self.processes[node].is_down {
            self.crash(at, node);
        }
        self.processes[node].is_down = false;
        self.resume(at, node);
    }

    /// Releases a server from all its promises, because it lost its disk.
    pub(crate) fn wipe(&mut self, at: At, node: usize) {
        let name = self.verdicts.names[node].clone();
        self.verdicts.gap(Gap::Wipe, at.line, &name);
        self.terms.wiped(node);
        self.elections.wiped(node);
        self.server_logs.wiped(node);
    }

    pub(crate) fn pause(&mut self, at: At, node: usize) {
        self.processes[node].pause.get_or_insert(at);
        self.hints.stopped(node, at, &mut self.verdicts);
    }

    pub(crate) fn resume(&mut self, at: At, node: usize) {
        let process = &mut self.processes[node];
        if !process.is_down {
            process.start = Some(at);
            process.pause = None;
            self.hints.started(node, at);
        }
    }

    /// Records an applied command, and reports it if another one was applied at this index before.
    pub(crate) fn apply(&mut self, at: At, node: usize, index: i64, command: Option<&Json<'_>>) {
        if self.processes[node].is_down {
            return;
        }
        self.processes[node].applied = Some(index);
        let Some(command) = command else { return };
        let Some(both) = self.leader_logs.applied(at, node, index, command) else { return };
        let logs = &self.leader_logs;
        self.verdicts.diagnosed(STATE_MACHINE_SAFETY, at, Subject::entry(index), |names| {
            let mut diagnosis = Diagnosis::of(Vec::new());
            for applied in &both {
                let name = &names[applied.node];
                let text = format!("{name} applied {} at index {index}", applied.text);
                diagnosis.proof.push((applied.at, text));
                let past = Past::of(applied.node, name, &self.messages, logs);
                let may_hold = |entry| self.server_logs.may_hold(applied.node, entry, logs);
                past.explain_apply(index, applied, may_hold, &mut diagnosis);
            }
            diagnosis
        });
    }

    /// Returns the findings so far. Those about majorities wait until the log has delivered an answer.
    pub(crate) fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.verdicts
            .findings
            .iter()
            .filter(|finding| self.has_delivered_answer || !Gap::NoAnswerArrives.hides_finding(finding))
    }

    /// Ends the log at this line, and drops the findings that still wait.
    pub(crate) fn end(&mut self, at: At) {
        self.hints.end(at, &mut self.verdicts);
        self.leader_logs.end(&mut self.verdicts);
        if !self.has_delivered_answer && self.elections.has_leader() {
            self.verdicts.gap(Gap::NoAnswerArrives, at.line, "");
        }
    }

    /// Returns what could not be checked.
    pub(crate) fn unchecked(&self) -> Vec<String> {
        let mut absent = Vec::new();
        if !self.elections.has_leader() {
            absent.push("Logs and commits: no leader sent a message.");
        }
        if self.leader_logs.lacks_commands() {
            absent.push(
                "The commands of entries: no entry has one that the judge knows. A mapping file can name \
                 \"command\" in \"entry\".",
            );
        }
        if self.processes.iter().all(|process| process.crash.is_none()) {
            absent.push("What servers save: no server crashed.");
        }
        if self.leader_logs.has_applies() {
            absent.push("The order of applies: a server may skip, repeat or reorder entries unnoticed.");
        } else {
            absent.push("What servers apply: the log has no \"apply\" with a command.");
        }
        if !self.clients.has_requests() {
            absent.push("What clients see: the log has no read, write or cas.");
        } else if !self.clients.has_results() {
            absent
                .push("What clients see: the log delivers no result that the judge can read to any client.");
        }
        absent.push(
            "What messages do not show: timers, the content of snapshots, and the commit index of followers.",
        );
        let mut sentences = self.verdicts.gaps();
        sentences.extend(absent.into_iter().map(str::to_owned));
        sentences
    }
}

/// Returns the line of a crash for a proof.
fn crashed(crash: At, name: &str) -> (At, String) {
    (crash, format!("{name} crashed"))
}
