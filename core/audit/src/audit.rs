//! The entry point of the audit, which checks the message log of any Raft program for broken rules.
//!
//! The caller passes the log to `Audit::feed` in chunks of any size, and gets the report from `Audit::finish`. The
//! first line is a header that lists the servers. Each later line is an event, such as a message that is sent or
//! delivered, or a crash. This file decodes each event, and passes it to the *judge*, which applies the rules in
//! `rules/`. A violation is a *finding*. A *gap* is a reason why some rules cannot be checked, such as a change of
//! members.
//!
//! Other fields of `Audit` watch the same events, so that a misread log neither accuses a program nor passes:
//!
//! - `guesses` and `seen` track what the decoder had to assume. If a message cannot be read, or the first finding rests
//!   on an unconfirmed guess, `finish` fails and proposes a *mapping*: a file with the program's names for the fields.
//! - `coverage` and `skipped` refuse a log of which next to nothing could be judged.
//! - `clock` notices a second run in the same file, which is not judged.
//!
//! A log without a finding is also refused if one of its gaps is a fault that its writer can mend.

use std::collections::BTreeMap;

use mini_raft_sim::text::from_utf8;

use crate::clock::{Clock, TimedLine};
use crate::coverage::Coverage;
use crate::history::{EventKind, History};
use crate::message::Message;
use crate::read::{
    Answer, BLANK, Decoded, Guesses, Header, Json, Lines, Link, Mapping, Operation, ReadError, Record,
    SeenFields, SendRecord, decode, printable,
};
use crate::report::{Finding, Report};
use crate::rules::{At, Gap, Judge, Route};
use crate::skipped::Skipped;

/// The size of the largest log that an audit reads.
pub const LOG_BYTES_MAX: u64 = 1 << 30;

const LINE_BYTES_MAX: usize = 16 << 20;

/// A chunk is read in pieces of this size, so that a whole file needs no second copy.
const PIECE_BYTES: usize = 1 << 16;

/// A log whose first event is later than this counts its time from that event. Its clock may be the date.
const FIRST_US_MAX: u64 = 60_000_000;

/// The audit of one log. Its time and memory grow no faster than the log.
#[derive(Debug)]
pub struct Audit {
    mapping: Mapping,
    guesses: Guesses,
    seen: SeenFields,
    /// The first message that needs a mapping, and why. The rest of the log is read only to propose a whole one.
    first_unreadable: Option<(u64, String)>,
    unread: Lines,
    bytes: u64,
    /// The last line that was read, and the latest time.
    now: At,
    /// The `t_us` of the log from which all times count; `None` before the first event.
    zero_us: Option<u64>,
    /// A judge of no servers until the header is read.
    judge: Judge,
    /// The position of each server and client in the judge's names, and of each id in its messages.
    positions: BTreeMap<String, usize>,
    ids: BTreeMap<i64, usize>,
    clock: Clock,
    coverage: Coverage,
    skipped: Skipped,
    history: Option<History>,
    failure: Option<ReadError>,
}

impl Audit {
    /// Begins an audit.
    pub fn new(mapping: Mapping) -> Audit {
        Audit {
            mapping,
            guesses: Guesses::default(),
            seen: SeenFields::default(),
            first_unreadable: None,
            unread: Lines::default(),
            bytes: 0,
            now: At::default(),
            zero_us: None,
            judge: Judge::new(0, false),
            positions: BTreeMap::new(),
            ids: BTreeMap::new(),
            clock: Clock::default(),
            coverage: Coverage::default(),
            skipped: Skipped::default(),
            history: None,
            failure: None,
        }
    }

    /// Begins an audit that also keeps the [`History`], which takes about twice as much memory as the log has bytes.
    pub fn with_history(mapping: Mapping) -> Audit {
        Audit { history: Some(History::default()), ..Audit::new(mapping) }
    }

    /// Reads the next bytes of the log, and judges the lines that they complete.
    ///
    /// # Errors
    /// Names the first line that cannot be read. Every later call returns the same error. A message that
    /// [needs a mapping](Audit::needs_mapping) is reported only at the end.
    pub fn feed(&mut self, bytes: &[u8]) -> Result<(), ReadError> {
        if self.failure.is_none() {
            self.failure = bytes.chunks(PIECE_BYTES).try_for_each(|piece| self.read_piece(piece)).err();
        }
        self.failure.clone().map_or(Ok(()), Err)
    }

    /// Returns the findings so far, the earliest first. Those about majorities appear only once the log has
    /// delivered an answer between servers, and a later line that shows a change of members withdraws them.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        let is_guessed = self.guesses.unconfirmed().is_some();
        self.judge.findings().filter(move |finding| {
            let rests_on_guess = is_guessed && Gap::Guess.hides_finding(finding);
            let rests_on_zero = self.seen.gaps().any(|(gap, ..)| gap.hides_finding(finding));
            let rests_on_payload =
                self.coverage.may_hide_entries() && Gap::PossibleEntry.hides_finding(finding);
            !self.needs_mapping() && !rests_on_guess && !rests_on_zero && !rests_on_payload
        })
    }

    /// Returns whether the audit will end by asking for a mapping. That covers the kinds of message read until then.
    pub fn needs_mapping(&self) -> bool {
        self.first_unreadable.is_some()
    }

    /// Returns the number of lines that were read.
    pub fn lines(&self) -> u64 {
        self.now.line
    }

    /// Ends the log. A last line that is cut off is left out.
    ///
    /// # Errors
    /// The log cannot be read, is empty, or has no message of Raft that the judge recognises. Or it has no finding,
    /// and a fault of the log has switched a check off, or the judge has not read, or has had to skip, the votes or the
    /// entries.
    pub fn finish(self) -> Result<Report, ReadError> {
        self.finish_with_history().map(|(report, _)| report)
    }

    /// Ends the log like [`Audit::finish`]. The history is empty unless the audit began [with one](Audit::with_history).
    ///
    /// # Errors
    /// The same as for [`Audit::finish`].
    pub fn finish_with_history(mut self) -> Result<(Report, History), ReadError> {
        self.feed(&[])?;
        self.read_last_line()?;
        if !self.has_header() {
            return Err(ReadError::at(1, "the log is empty"));
        }
        if let Some(line) = self.clock.possible_restart() {
            self.judge.verdicts.clock_restarted(line);
        }
        for (gap, line, names) in self.seen.gaps() {
            self.judge.verdicts.gap(*gap, *line, names);
        }
        self.coverage.end(&mut self.judge);
        self.judge.end(self.now);
        self.check_mapping()?;
        self.check_recording()?;
        let unchecked = self.guesses.sentences().chain(self.judge.unchecked()).collect();
        let summary = self.judge.summary(self.now);
        let servers = self.judge.servers();
        let Judge { verdicts, messages, leader_logs, .. } = self.judge;
        let report = Report {
            findings: verdicts.findings,
            hints: verdicts.hints,
            unchecked,
            summary,
            nodes: verdicts.names[..servers].to_vec(),
            lines: self.now.line,
            messages: messages.len() as u64,
            duration_us: self.now.t_us,
        };
        let history = self.history.map(|history| history.finish(verdicts.names, servers, leader_logs));
        Ok((report, history.unwrap_or_default()))
    }

    /// Reads what follows the last line break. If that is not JSON, the recorder was stopped in the middle of a line,
    /// or writes no line breaks.
    fn read_last_line(&mut self) -> Result<(), ReadError> {
        let rest = self.unread.rest().to_vec();
        if rest.trim_ascii().is_empty() {
            return Ok(());
        }
        let text = String::from_utf8_lossy(&rest);
        if self.has_header() && serde_json::from_str::<Json<'_>>(&text).is_err() {
            let events = text.split(['"', '\'']).filter(|word| *word == "ev").count();
            let gap = if events > 1 { Gap::JoinedLines } else { Gap::CutLine };
            self.judge.verdicts.gap(gap, self.now.line + 1, "");
            return Ok(());
        }
        self.read_line(&rest)
    }

    /// Asks for a mapping if a message cannot be read, or if the first finding may rest on a wrong guess.
    ///
    /// The guess is about which values of an answer mean yes; see [`Guesses`]. The error carries a draft of the
    /// mapping.
    fn check_mapping(&mut self) -> Result<(), ReadError> {
        let mut reason = self.first_unreadable.take();
        if let Some(name) = self.guesses.unconfirmed() {
            let verdicts = &mut self.judge.verdicts;
            // All other hints depend on whether answers say yes or no.
            verdicts.hints.retain(|hint| hint.rule == "silence");
            match verdicts.findings.iter().position(|finding| Gap::Guess.hides_finding(finding)) {
                Some(0) => {
                    let problem =
                        format!("cannot judge this line without knowing which values of \"{name}\" mean yes");
                    reason.get_or_insert((verdicts.findings[0].line, problem));
                }
                // The first finding stands without the guess, so it is enough to withdraw the doubtful ones.
                Some(_) => verdicts.gap(Gap::Guess, self.now.line, &name),
                None => {}
            }
        }
        let Some((line, problem)) = reason else { return Ok(()) };
        self.guesses.add_to(&mut self.mapping);
        self.seen.check_omitted(&self.mapping)?;
        let choices = self.guesses.choices();
        let mapping = self.mapping.to_json(None);
        let fill =
            if mapping.contains(BLANK) { format!("fill in each \"{BLANK}\", ") } else { String::new() };
        let problem = format!(
            "{problem}. {choices}Check this likely mapping against your program, because a wrong one gives wrong \
             findings, {fill}and save it: {mapping}"
        );
        Err(ReadError { line, problem, needs_mapping: true })
    }

    /// Refuses a log whose lines can all be read, but which has a fault, or of which next to nothing can be judged.
    fn check_recording(&self) -> Result<(), ReadError> {
        let Judge { messages, verdicts, .. } = &self.judge;
        let servers = self.judge.servers();
        self.coverage.check_any_raft(&self.mapping)?;
        // A log that proves a broken rule is worth a report, whatever it lacks.
        if !verdicts.findings.is_empty() {
            return Ok(());
        }
        if let Some(first) = messages.first()
            && messages.iter().all(|sent| sent.src >= servers && sent.dest >= servers)
        {
            let problem = format!(
                "this message goes from \"{}\" to \"{}\", and no message names one of the \"nodes\" of the first line, \
                 such as \"{}\"; list the servers there as \"src\" and \"dest\" name them",
                verdicts.names[first.src], verdicts.names[first.dest], verdicts.names[0],
            );
            return Err(ReadError::at(first.at.line, problem));
        }
        if let Some((line, unchecked)) = verdicts.first_fault() {
            let problem =
                format!("a fault of the log keeps the judge from checking the following. {unchecked}");
            return Err(ReadError::at(line, problem));
        }
        self.coverage.check(&self.judge, &self.mapping)?;
        self.skipped.check_gaps(&self.judge)
    }

    fn has_header(&self) -> bool {
        self.judge.servers() > 0
    }

    /// Reads the lines that these bytes complete, and enforces the limits on the size of the log and of a line.
    fn read_piece(&mut self, piece: &[u8]) -> Result<(), ReadError> {
        self.bytes += piece.len() as u64;
        if self.bytes > LOG_BYTES_MAX {
            let problem = format!("the log is larger than {} MiB; cut off its end", LOG_BYTES_MAX >> 20);
            return Err(ReadError::at(self.now.line + 1, problem));
        }
        let lines = self.unread.complete(piece);
        for line in lines.split_inclusive(|byte| *byte == b'\n') {
            self.read_line(line)?;
        }
        if self.unread.rest().len() > LINE_BYTES_MAX {
            let problem = format!(
                "this line is longer than {} MiB; write one event in each line",
                LINE_BYTES_MAX >> 20
            );
            return Err(ReadError::at(self.now.line + 1, problem));
        }
        Ok(())
    }

    /// Parses one line as JSON. The first line that is not blank is the header, and each later one is an event.
    fn read_line(&mut self, bytes: &[u8]) -> Result<(), ReadError> {
        self.now.line += 1;
        let line = self.now.line;
        let text = match str::from_utf8(bytes) {
            Ok(text) => text.into(),
            Err(_)
                if !self.has_header()
                    && let Err(problem) = from_utf8(bytes) =>
            {
                return Err(ReadError::at(line, problem));
            }
            // The commands of a program may be any bytes.
            Err(_) => String::from_utf8_lossy(bytes),
        };
        let text = text.trim_start_matches('\u{feff}').trim_ascii();
        if text.is_empty() {
            return Ok(());
        }
        match serde_json::from_str(text) {
            Ok(json) if self.has_header() => self.read_record(&json),
            Ok(json) => self.read_header(&json).map_err(|problem| ReadError::at(line, problem)),
            Err(_) if !self.has_header() => Err(ReadError::at(line, Header::MISSING)),
            Err(error) => Err(ReadError::at(
                line,
                format!(
                    "this is not JSON, at column {}; write one event in each line, and nothing else into the log",
                    error.column()
                ),
            )),
        }
    }

    /// Sets up the judge for the servers that the first line lists, and notes what that line rules out checking.
    fn read_header(&mut self, json: &Json<'_>) -> Result<(), String> {
        let header = Header::read(json)?;
        self.judge = Judge::new(header.nodes.len(), header.sessions);
        for name in header.nodes {
            // This registers the name, so the servers come before all clients.
            self.position_or_register(name);
        }
        if header.membership_changes {
            self.judge.verdicts.gap(Gap::Membership, self.now.line, "membership_changes");
        }
        if header.began_earlier {
            self.coverage.began_earlier = true;
            self.judge.verdicts.gap(Gap::LateStart, self.now.line, "");
        }
        Ok(())
    }

    /// Reads one event, and passes it to the judge and the history. Time never goes back, even if the log's time
    /// does.
    fn read_record(&mut self, json: &Json<'_>) -> Result<(), ReadError> {
        let (t_us, record) = Record::read(json).map_err(|problem| ReadError::at(self.now.line, problem))?;
        let zero_us = *self.zero_us.get_or_insert(if t_us > FIRST_US_MAX { t_us } else { 0 });
        self.now.t_us = self.now.t_us.max(t_us.saturating_sub(zero_us));
        let at = self.now;
        let kind = match record {
            Record::Send(send) => EventKind::Send(self.judge_send(&send)?),
            Record::Deliver { id } => EventKind::Deliver(self.position_of_message(id)?),
            Record::Drop { id } => EventKind::Drop(self.position_of_message(id)?),
            Record::Crash(node) => EventKind::Crash(self.position_of_server(node)?),
            Record::Restart(node) => EventKind::Restart(self.position_of_server(node)?),
            Record::Wipe(node) => EventKind::Wipe(self.position_of_server(node)?),
            Record::Pause(node) => EventKind::Pause(self.position_of_server(node)?),
            Record::Resume(node) => EventKind::Resume(self.position_of_server(node)?),
            Record::Apply { node, index, command } => {
                let node = self.position_of_server(node)?;
                self.judge.apply(at, node, index, command);
                EventKind::Apply { node, index }
            }
        };
        match kind {
            EventKind::Deliver(message) => self.judge.deliver(at, message),
            EventKind::Crash(node) => self.judge.crash(at, node),
            EventKind::Restart(node) => self.judge.restart(at, node),
            EventKind::Wipe(node) => self.judge.wipe(at, node),
            EventKind::Pause(node) => self.judge.pause(at, node),
            EventKind::Resume(node) => self.judge.resume(at, node),
            // The judge got sends and applies above, and no rule needs drops.
            EventKind::Send(_) | EventKind::Drop(_) | EventKind::Apply { .. } => {}
        }
        if let Some(history) = &mut self.history {
            history.add_event(at, kind, &self.judge);
        }
        self.watch_clock(t_us, kind);
        Ok(())
    }

    /// Ends all judging if the clock has started again. `t_us` is the time as the log has it.
    fn watch_clock(&mut self, t_us: u64, kind: EventKind) {
        let messages = &self.judge.messages;
        let (node, cause) = match kind {
            EventKind::Send(message) => (messages[message].src, messages[message].reply_to),
            EventKind::Deliver(message) => (messages[message].dest, Some(message)),
            EventKind::Apply { node, .. } => (node, None),
            // The other lines may come from a tester with a clock of its own.
            EventKind::Crash(node) | EventKind::Restart(node) => {
                self.clock.crashed(node);
                return;
            }
            _ => return,
        };
        let event = TimedLine {
            line: self.now.line,
            t_us,
            node,
            cause: cause.map(|message| messages[message].at.line),
            may_begin_run: self.may_begin_run(kind),
            is_under_way: self.judge.has_delivered_answer,
        };
        self.clock.observe(&event);
        if let Some(line) = self.clock.confirmed_restart() {
            self.judge.verdicts.clock_restarted(line);
        }
    }

    /// Returns whether a server with an empty log asks for votes in a term that a leader has reached already.
    fn may_begin_run(&self, kind: EventKind) -> bool {
        let EventKind::Send(message) = kind else { return false };
        match self.judge.messages[message].message {
            Message::RequestVote(vote) | Message::PreVote(vote) => {
                let logs = &self.judge.leader_logs;
                logs.last_led_term() >= Some(vote.term) && !logs.is_entry(vote.last_log)
            }
            _ => false,
        }
    }

    /// Judges a message, and returns its position in the judge's messages.
    fn judge_send(&mut self, send: &SendRecord<'_>) -> Result<usize, ReadError> {
        let at = self.now;
        let position = self.judge.messages.len();
        let reply_to = send.reply_to.map(|id| self.position_of_message(id)).transpose()?;
        if let Some(first) = self.ids.insert(send.id, position) {
            let first = self.judge.messages[first].at.line;
            let problem =
                format!("line {first} has sent id {} already; give each message its own id", send.id);
            return Err(ReadError::at(at.line, problem));
        }
        let route = Route {
            src: self.position_or_register(send.src),
            dest: self.position_or_register(send.dest),
            reply_to,
            ghost: send.ghost,
        };
        let decoded = self.decode(send, &route)?;
        if let Some(first) = decoded.unreadable.first() {
            self.first_unreadable.get_or_insert_with(|| (at.line, first.problem.clone()));
            for unreadable in &decoded.unreadable {
                self.mapping.propose(unreadable);
            }
            // Decode again with the proposed names: the entries can only be looked into once they are found.
            for unreadable in &self.decode(send, &route)?.unreadable {
                self.mapping.propose(unreadable);
            }
        }
        self.coverage.observe(at.line, send.name, &decoded, &self.judge);
        self.skipped.observe(at.line, &route, &decoded, &self.judge);
        self.judge.send(at, route, &decoded, send.body);
        if let Some(history) = &mut self.history {
            history.add_message(&self.judge.messages[position], send.name, &decoded.entries);
        }
        Ok(position)
    }

    /// Tells the traffic of clients, which servers may also forward to each other, from the messages of Raft.
    ///
    /// Positions from `servers` on are clients. A *gap* is a reason why some rules cannot be checked.
    /// It fails if no mapping can make the message readable.
    fn decode<'a>(&mut self, send: &SendRecord<'a>, route: &Route) -> Result<Decoded<'a>, ReadError> {
        let servers = self.judge.servers();
        let link = self.judge.link(route);
        let decoded = if route.src >= servers || route.dest >= servers {
            self.decode_with_client(send, route)
        } else if Operation::read(send.body).is_some() {
            Decoded::of(Message::ClientRequest)
        } else if link.asked().is_some_and(|asked| asked.message == Message::ClientRequest)
            // `append_ok` may also answer an AppendEntries.
            || matches!(Answer::read(send.body), Some(Answer::Ok { name, .. }) if name != "append")
        {
            Decoded::of(Message::ClientReply)
        } else {
            self.seen.line = self.now.line;
            decode(&self.mapping, &mut self.guesses, &mut self.seen, send.name, send.body, link)
        };
        match decoded.needed_change {
            Some(problem) => Err(ReadError::at(self.now.line, problem)),
            None => Ok(decoded),
        }
    }

    /// Decodes a message from or to a node that the header does not list. If it speaks Raft, it is a server after all.
    fn decode_with_client<'a>(&mut self, send: &SendRecord<'a>, route: &Route) -> Decoded<'a> {
        let is_from_server = route.src < self.judge.servers();
        let name = if is_from_server { send.dest } else { send.src };
        let mut decoded =
            Decoded::of(if is_from_server { Message::ClientReply } else { Message::ClientRequest });
        let mut seen = SeenFields::default();
        let as_raft =
            decode(&self.mapping, &mut self.guesses, &mut seen, send.name, send.body, Link::Unknown);
        let is_raft = as_raft.unreadable.is_empty() && as_raft.message.term().is_some();
        if is_raft {
            decoded.gaps = vec![(Gap::Membership, printable(name)), (Gap::UnlistedServer, printable(name))];
        }
        // A server sends its clients nothing but answers.
        let is_unasked = is_from_server && route.reply_to.is_none() && send.body.get("in_reply_to").is_none();
        if is_raft || (is_unasked && (as_raft.message.is_raft() || as_raft.resembles_raft)) {
            self.coverage.observe_unlisted(self.now.line, name);
        }
        decoded
    }

    /// Returns the position of a server or a client in the judge's names. An unknown name is added to them.
    fn position_or_register(&mut self, name: &str) -> usize {
        if let Some(position) = self.positions.get(name) {
            return *position;
        }
        let names = &mut self.judge.verdicts.names;
        let position = names.len();
        names.push(printable(name));
        self.positions.insert(name.to_owned(), position);
        position
    }

    fn position_of_server(&self, name: &str) -> Result<usize, ReadError> {
        if let Some(&position) = self.positions.get(name)
            && position < self.judge.servers()
        {
            return Ok(position);
        }
        let problem = format!("\"{}\" is not among the \"nodes\" of the first line", printable(name));
        Err(ReadError::at(self.now.line, problem))
    }

    fn position_of_message(&self, id: i64) -> Result<usize, ReadError> {
        self.ids.get(&id).copied().ok_or_else(|| {
            let problem = format!(
                "no earlier line sends id {id}; a log must begin when the servers start, and lack no line"
            );
            ReadError::at(self.now.line, problem)
        })
    }
}
