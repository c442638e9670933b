//! Finds the fields of Figures 2 and 13 in a message between servers.
//!
//! A request is recognised by its fields, and an answer by its request. A field that seems to have another name makes
//! the message [`Unreadable`]. One that is not written yet, or that may change the meaning of the message, is a [`Gap`].

use super::guesses::{Guesses, Sample, may_name_verdict};
use super::json::Json;
use super::mapping::{Kind, Mapping};
use super::names::{self, Field, mentions, plain};
use super::proposal::{self, Unreadable};
use super::shown;
use crate::message::{Append, Message, Position, Snapshot, VoteRequest};
use crate::rules::Gap;

/// A message, with all that the rules need of it.
pub(crate) struct Decoded<'a> {
    pub(crate) message: Message,
    pub(crate) details: Details,
    pub(crate) entries: Vec<Entry<'a>>,
    /// What the message keeps the rules from judging, and the name of the field or type that is the reason.
    pub(crate) gaps: Vec<(Gap, String)>,
    /// The fields that need a mapping. The message has 0 or false in their place.
    pub(crate) unreadable: Vec<Unreadable>,
}

/// What `reply_to` says of a message.
#[derive(Clone, Copy)]
pub(crate) enum Link {
    Answer(Asked),
    /// It has no `reply_to`, in a log whose answers have one.
    Request,
    Unknown,
}

impl Link {
    pub(crate) fn asked(self) -> Option<Asked> {
        if let Link::Answer(asked) = self { Some(asked) } else { None }
    }
}

/// The request that a message answers.
#[derive(Clone, Copy)]
pub(crate) struct Asked {
    pub(crate) line: u64,
    pub(crate) message: Message,
    pub(crate) details: Details,
    /// Whether the log shows no reason to refuse it.
    pub(crate) deserves_yes: bool,
}

pub(crate) struct Entry<'a> {
    pub(crate) term: i64,
    pub(crate) command: Option<&'a Json<'a>>,
}

/// What a message may mean beyond Figure 2. Each of these makes the rules more lenient.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Details {
    /// The message permits what its kind permits, but promises nothing. It is a request that may be a vote or a
    /// pre-vote, a heartbeat of its own kind, a success with a reservation, or a refusal with a reason of its own.
    pub(crate) is_vague: bool,
    /// Whether a request has a serial number or a time, by which its receiver can tell that it is late.
    pub(crate) is_numbered: bool,
    /// Whether an AppendEntries has no field for the commit index.
    pub(crate) lacks_commit: bool,
    /// The highest commit index that the receiver may take from a field other than `leader_commit`.
    pub(crate) commit: Option<i64>,
    /// In an answer, the highest number that a leader may take for the end of the follower's log.
    pub(crate) log_end: Option<i64>,
    /// In a success, the index up to which it holds, if the follower says so.
    pub(crate) match_index: Option<i64>,
    /// In an unknown message, its term.
    pub(crate) term: Option<i64>,
}

impl Decoded<'_> {
    pub(crate) fn of(message: Message) -> Self {
        Decoded {
            message,
            details: Details::default(),
            entries: Vec::new(),
            gaps: Vec::new(),
            unreadable: Vec::new(),
        }
    }
}

/// Decodes a message of the type `name`.
pub(crate) fn decode<'a>(
    mapping: &Mapping,
    guesses: &mut Guesses,
    name: &str,
    body: &'a Json<'a>,
    link: Link,
) -> Decoded<'a> {
    let rest = body.fields().iter().filter(|(name, _)| !mapping.ignores(name));
    let rest = rest.map(|(name, value)| Unread { name, plain: plain(name), value });
    let rest = rest.filter(|field| !matches!(&*field.plain, "msgid" | "inreplyto")).collect();
    let (plain, decoded) = (plain(name), Decoded::of(Message::Other));
    let mut reader = Reader { mapping, guesses, link, name, plain, body, rest, missing: Vec::new(), decoded };
    reader.decoded.message = match link.asked().map(|asked| asked.message) {
        Some(_) if reader.plain == "error" => Message::Other,
        Some(Message::RequestVote(_)) => {
            let (term, granted) = reader.vote_reply();
            Message::RequestVoteReply { term, granted }
        }
        Some(Message::PreVote(_)) => {
            let (term, granted) = reader.vote_reply();
            Message::PreVoteReply { term, granted }
        }
        Some(Message::AppendEntries(_)) => reader.append_reply(),
        Some(Message::InstallSnapshot(_)) => {
            reader.decoded.details.log_end = reader.highest(INDEX_WORDS);
            Message::InstallSnapshotReply { term: reader.optional_term(names::SNAPSHOT_REPLY_TERM) }
        }
        Some(Message::Other) if mapping.kind(name).is_none() && reader.is_answer() => reader.other(),
        _ => reader.request(),
    };
    let commit = reader.highest(&["commit"]);
    reader.decoded.details.commit = reader.decoded.details.commit.max(commit);
    if let Some(first) = reader.missing.first() {
        // A message may lack a term. But if it needs a mapping anyway, that should name the term too.
        let term = names::FIELDS.iter().find(|it| (it.section, it.name) == (first.section, "term"));
        if let Some(term) =
            term.filter(|it| first.name != "term" && !reader.has(it) && reader.seems_to_have(&[it]))
        {
            reader.missing.insert(0, term);
        }
        let unread = reader.rest.iter().map(|field| (field.name, field.value));
        reader.decoded.unreadable.insert(0, Unreadable::new(&reader.missing, body, unread));
    }
    reader.decoded
}

/// Words in the names of fields that may hold an index.
const INDEX_WORDS: &[&str] = &["index", "idx", "len", "match", "next", "ack", "last"];

/// The words in the usual names of RequestVote. A word comes before those that it contains.
const VOTE_WORDS: &[&str] = &[
    "request", "handler", "handle", "message", "receive", "process", "votes", "vote", "raft", "args", "recv",
    "req", "rpc", "msg", "for", "ask", "on",
];

/// Words with which a follower refuses a request for another reason than its term or its log.
const EXCUSE_WORDS: &[&str] = &["busy", "installing", "stale", "outdated", "duplicate"];

/// Words in the names of messages, fields and commands that change the members.
const MEMBERSHIP_WORDS: &[&str] = &[
    "config",
    "confchange",
    "member",
    "joint",
    "voters",
    "learner",
    "peers",
    "addserver",
    "removeserver",
    "addnode",
    "removenode",
    "addpeer",
    "removepeer",
    "newservers",
    "newnodes",
];

struct Reader<'a, 'm> {
    mapping: &'m Mapping,
    guesses: &'m mut Guesses,
    link: Link,
    /// The type of the message, as it is and as a plain name.
    name: &'m str,
    plain: String,
    body: &'a Json<'a>,
    /// The fields that have no meaning yet.
    rest: Vec<Unread<'a>>,
    missing: Vec<&'static Field>,
    decoded: Decoded<'a>,
}

struct Unread<'a> {
    name: &'a str,
    plain: String,
    value: &'a Json<'a>,
}

impl Unread<'_> {
    /// Returns whether the field is something else than the type, a server, an index or a term.
    fn may_be_enum(&self) -> bool {
        let name = &*self.plain;
        !(name == "type" || names::is_of_server(name) || mentions(name, INDEX_WORDS) || name.contains("term"))
    }

    /// Returns whether the field can hold an index, a term or entries.
    fn may_describe_log(&self) -> bool {
        match self.value {
            Json::Integer(_) | Json::Float(_) => !names::is_of_server(&self.plain),
            Json::List(items) => !items.is_empty(),
            Json::Object(_) => true,
            Json::Null | Json::Bool(_) | Json::Text(_) => false,
        }
    }
}

impl<'a> Reader<'a, '_> {
    fn request(&mut self) -> Message {
        match self.mapping.kind(self.name) {
            Some(Kind::Other) => self.other(),
            None if self.is_answer() => {
                let is_of_raft = mentions(&self.plain, &["vote", "append", "snapshot"])
                    || [names::APPEND_REPLY_TERM, names::SUCCESS, names::VOTE_GRANTED]
                        .iter()
                        .any(|it| self.has(it));
                let message = self.other();
                if is_of_raft {
                    // The paper has this message; only its request is unknown.
                    self.decoded.gaps.retain(|(gap, _)| *gap != Gap::UnknownMessage);
                    self.gap(Gap::UnlinkedAnswer, self.name);
                }
                message
            }
            mapped => match mapped.unwrap_or_else(|| self.kind()) {
                Kind::AppendEntries => Message::AppendEntries(self.append()),
                Kind::InstallSnapshot => Message::InstallSnapshot(self.snapshot()),
                Kind::RequestVote | Kind::PreVote => self.vote(mapped),
                Kind::Other => self.other(),
            },
        }
    }

    fn is_answer(&self) -> bool {
        const ENDINGS: [&str; 8] = ["ok", "res", "resp", "response", "reply", "result", "results", "ack"];
        let has_flag = |field| self.mapping.find(field, self.body).is_some_and(|(_, it)| it.flag().is_some());
        ENDINGS.iter().any(|ending| self.plain.ends_with(ending))
            || has_flag(names::SUCCESS)
            || has_flag(names::VOTE_GRANTED)
    }

    fn kind(&self) -> Kind {
        let is_named = |words| mentions(&self.plain, words);
        let has_candidate = self.rest.iter().any(|field| field.plain.starts_with("candidate"));
        let has_entries = self.has(names::ENTRIES) || self.rest.iter().any(|field| is_nested(field.value));
        let has_prev_log = self.has(names::PREV_LOG_INDEX) || self.has(names::PREV_LOG_TERM);
        // An answer that names no request may have the same type, but it has a verdict.
        let is_verdict = |it: &Unread<'_>| {
            it.value.flag().is_some() && !it.plain.contains("heartbeat") || may_name_verdict(&it.plain)
        };
        let is_request = matches!(self.link, Link::Request)
            || self.rest.iter().any(|field| field.plain.starts_with("leader"));
        let is_from_leader = is_request && self.has(names::APPEND_TERM) && !self.rest.iter().any(is_verdict);
        if is_named(&["snapshot"]) {
            Kind::InstallSnapshot
        } else if has_prev_log && !is_named(&["vote"]) || is_named(&["appendentr"]) && has_entries {
            Kind::AppendEntries
        } else if is_named(&["vote"])
            || self.has(names::LAST_LOG_INDEX) && (has_candidate || self.name.is_empty())
        {
            Kind::RequestVote
        } else if self.has(names::LAST_INCLUDED_INDEX) {
            Kind::InstallSnapshot
        } else if is_named(&["appendentr"]) && (self.mapping.omits_zero || is_from_leader)
            || self.seems_to_have(&[names::PREV_LOG_TERM, names::PREV_LOG_INDEX])
        {
            Kind::AppendEntries
        } else if has_candidate && self.seems_to_have(&[names::LAST_LOG_TERM, names::LAST_LOG_INDEX]) {
            Kind::RequestVote
        } else {
            Kind::Other
        }
    }

    fn vote(&mut self, mapped: Option<Kind>) -> Message {
        let term = self.number(names::VOTE_TERM);
        // Without the fields of a log, only its name tells a request for a vote from a vote.
        let is_request = mapped.is_some() || self.plain.contains("req");
        let last_log = if is_request && self.is_unwritten(names::LAST_LOG_INDEX) {
            self.gap(Gap::NoLastLog, "");
            Position { term: 0, index: 0 }
        } else {
            self.position(names::LAST_LOG_INDEX, names::LAST_LOG_TERM)
        };
        let request = VoteRequest { term, last_log };
        let is_named_pre_vote =
            mapped.is_none() && mentions(&self.plain, &["prevote", "preelect", "prerequest"]);
        let is_flagged = self.take(names::PRE_VOTE).is_some_and(|flag| !flag.is_blank());
        if mapped == Some(Kind::PreVote) || is_named_pre_vote || is_flagged {
            return Message::PreVote(request);
        }
        // Two pre-votes in a term are allowed. So whatever could mark a pre-vote keeps this from counting as a vote.
        let could_mark = |field: &&Unread<'_>| match &*field.plain {
            "type" => field.value.text() != Some(self.name),
            name if mentions(name, &["transfer", "force", "disrupt"]) => false,
            name => {
                field.value.flag().is_some()
                    || field.value.text().is_some_and(|text| plain(text).starts_with("pre"))
                    || mentions(name, &["pre", "type", "kind", "phase", "mode", "stage", "dry", "trial"])
            }
        };
        let method = plain(self.name.rsplit(['.', '/', ':']).next().unwrap_or_default());
        let is_usual = method.contains("vote")
            && VOTE_WORDS.iter().fold(method, |rest, word| rest.replace(word, "")).is_empty();
        let has_usual_name = mapped.is_some() || self.name.is_empty() || is_usual;
        let mark = self.rest.iter().find(could_mark).map(|field| field.name);
        match mark.or((!has_usual_name).then_some(self.name)) {
            None => Message::RequestVote(request),
            Some(mark) => {
                self.gap(Gap::VagueVote, mark);
                self.decoded.details.is_vague = true;
                Message::PreVote(request)
            }
        }
    }

    fn vote_reply(&mut self) -> (Option<i64>, bool) {
        let term = self.optional_term(names::VOTE_REPLY_TERM);
        (term, self.yes_or_no(names::VOTE_GRANTED, term))
    }

    fn append(&mut self) -> Append {
        let term = self.number(names::APPEND_TERM);
        let leader_commit = self.has(names::LEADER_COMMIT).then(|| self.number(names::LEADER_COMMIT));
        // They may be in one object with the fields above, which has then left the rest.
        let mut of_log = [names::PREV_LOG_INDEX, names::ENTRIES]
            .into_iter()
            .filter_map(|it| self.mapping.find(it, self.body));
        let is_bare = self.is_rest_bare() && !of_log.any(|(_, it)| it.number().is_some() || is_nested(it));
        let prev_log = match is_bare {
            true => Position { term: 0, index: 0 },
            false => self.position(names::PREV_LOG_INDEX, names::PREV_LOG_TERM),
        };
        // If a mapping is needed anyway, it should also name a list that is still empty.
        let is_unreadable = !self.missing.is_empty();
        let may_be_entries =
            |it: &Unread<'_>| is_nested(it.value) || is_unreadable && matches!(it.value, Json::List(_));
        let entries = match self.take(names::ENTRIES) {
            Some(Json::List(entries)) => &entries[..],
            Some(entry @ Json::Object(_)) if !entry.is_blank() => std::slice::from_ref(entry),
            Some(other) if other.is_blank() => &[],
            None if !self.rest.iter().any(may_be_entries) => &[],
            _ => {
                self.missing.push(names::ENTRIES);
                &[]
            }
        };
        let mut last = prev_log;
        for entry in entries {
            let Some(term) = self.entry(entry, last.index + 1) else { break };
            last = Position { term, index: last.index + 1 };
        }
        let leader_commit = match leader_commit {
            Some(index) => index,
            None if self.is_unwritten(names::LEADER_COMMIT) => {
                self.gap(Gap::NoCommitIndex, "");
                self.decoded.details.lacks_commit = true;
                0
            }
            None => self.number(names::LEADER_COMMIT),
        };
        self.note_hidden_log();
        let is_heartbeat =
            |field: &Unread<'_>| field.plain.contains("heartbeat") && field.value.flag() == Some(true);
        self.decoded.details.is_vague = entries.is_empty()
            && (is_bare || self.plain.contains("heartbeat") || self.rest.iter().any(is_heartbeat));
        self.decoded.details.is_numbered = self
            .highest(&["seq", "serial", "time", "stamp", "round", "rpcid", "reqid", "requestid"])
            .is_some();
        Append { term, prev_log, last, leader_commit }
    }

    /// Returns whether none of the remaining fields can hold entries, or name one.
    fn is_rest_bare(&self) -> bool {
        !self.mapping.omits_zero && !self.rest.iter().any(Unread::may_describe_log)
    }

    /// Returns whether the program has no such field yet, under any name. Everybody begins with elections alone.
    fn is_unwritten(&self, field: &Field) -> bool {
        !self.has(field) && self.is_rest_bare()
    }

    /// Reads the entry at this index, and returns its term.
    fn entry(&mut self, entry: &'a Json<'a>, index: i64) -> Option<i64> {
        let find = |field| self.mapping.find(field, entry);
        let Some(term) = find(names::ENTRY_TERM).and_then(|(_, term)| term.number()) else {
            let known =
                [names::ENTRY_INDEX, names::ENTRY_COMMAND].map(|field| find(field).map(|(name, _)| name));
            let fields = entry.fields().iter().map(|(name, value)| (&**name, value));
            let unread = fields.filter(|(name, _)| !known.contains(&Some(*name)));
            self.decoded.unreadable.push(Unreadable::new(&[names::ENTRY_TERM], entry, unread));
            return None;
        };
        let (own_index, command) = (find(names::ENTRY_INDEX), find(names::ENTRY_COMMAND));
        let is_first = self.decoded.gaps.is_empty();
        if let Some((name, own)) = own_index
            && own.number().is_some_and(|own| own != index && own != 0)
            && is_first
        {
            self.gap(Gap::MisnumberedEntry, name);
        }
        // Most entries have nothing but a term, an index and a number.
        let is_plain = entry.fields().len() == 2 + usize::from(own_index.is_some())
            && command.is_some_and(|(_, command)| matches!(command, Json::Integer(_)));
        if !is_plain
            && is_first
            && let Some(name) = self.changes_members(entry)
        {
            self.gap(Gap::Membership, name);
        }
        let command = command.map(|(_, command)| command);
        self.decoded.entries.push(Entry { term, command });
        Some(term)
    }

    /// Returns the name or the type in an entry that suggests a change of members.
    fn changes_members(&self, entry: &'a Json<'a>) -> Option<&'a str> {
        let suggests = |name: &str| (5..80).contains(&name.len()) && mentions(&plain(name), MEMBERSHIP_WORDS);
        entry.fields().iter().filter(|(name, _)| !self.mapping.ignores(name)).find_map(|(name, value)| {
            let is_type = ["type", "kind", "entrytype", "op", "command", "cmd"]
                .iter()
                .any(|known| names::is(name, known));
            let first = if let Json::List(items) = value { items.first() } else { Some(value) };
            match first.and_then(Json::text) {
                _ if !value.is_blank() && suggests(name) => Some(&**name),
                Some(text) if is_type && suggests(text) => Some(text),
                _ => self.changes_members(value),
            }
        })
    }

    fn append_reply(&mut self) -> Message {
        let term = self.optional_term(names::APPEND_REPLY_TERM);
        let success = self.yes_or_no(names::SUCCESS, term);
        let match_index = self.take(names::MATCH_INDEX).and_then(Json::number);
        let qualifies = |field: &Unread<'_>| match (success, field.value) {
            (true, Json::Bool(true)) => true,
            (true, Json::Bool(false)) => {
                mentions(&field.plain, &["match", "consistent", "ok", "accept"])
                    && !mentions(&field.plain, &["mis", "inconsistent", "no", "un"])
            }
            (false, Json::Bool(true)) => mentions(&field.plain, EXCUSE_WORDS),
            (false, Json::Text(text)) => mentions(&plain(text), EXCUSE_WORDS),
            _ => false,
        };
        // A follower may take only some of the entries, and say how far it got.
        let ends = ["index", "ack", "ackindex", "lastindex", "lastlogindex"];
        let end = self.rest.iter().filter(|field| {
            ends.contains(&field.plain.as_str()) || mentions(&field.plain, &["nextindex", "nextidx"])
        });
        let end = end.filter_map(|field| field.value.number()).filter(|end| *end > 0).min();
        self.decoded.details = Details {
            is_vague: self.rest.iter().any(qualifies),
            log_end: self.highest(INDEX_WORDS).max(match_index),
            match_index: match_index.or(end),
            ..Details::default()
        };
        Message::AppendEntriesReply { term, success }
    }

    fn snapshot(&mut self) -> Snapshot {
        if let Some((name, entries)) = self.mapping.find(names::ENTRIES, self.body)
            && !entries.is_blank()
        {
            self.gap(Gap::HiddenLog, name);
        }
        let last_included = self.position(names::LAST_INCLUDED_INDEX, names::LAST_INCLUDED_TERM);
        Snapshot { term: self.optional_term(names::SNAPSHOT_TERM), last_included }
    }

    /// Reads a message that Figures 2 and 13 do not have. Any of its numbers could be a commit index.
    fn other(&mut self) -> Message {
        self.decoded.details.term = self.optional_term(names::APPEND_TERM);
        self.rest.retain(|field| !field.plain.ends_with("id") && field.plain != "code");
        self.decoded.details.commit = self.highest(&[""]);
        if mentions(&self.plain, MEMBERSHIP_WORDS) {
            self.gap(Gap::Membership, self.name);
        } else if self.mapping.kind(self.name).is_none() {
            self.note_hidden_log();
            self.gap(Gap::UnknownMessage, self.name);
        }
        Message::Other
    }

    /// Reports a field without a meaning that may bring entries or a snapshot.
    fn note_hidden_log(&mut self) {
        fn has_term(value: &Json<'_>) -> bool {
            match value {
                Json::List(items) => items.iter().any(has_term),
                _ => {
                    value.fields().iter().any(|(name, value)| plain(name).contains("term") || has_term(value))
                }
            }
        }
        let may_bring = |field: &&Unread<'_>| {
            let is_data =
                field.value.number().is_none() && mentions(&field.plain, &["entries", "log", "data"]);
            let is_snapshot = mentions(&field.plain, &["snapshot", "include"]);
            !field.value.is_blank() && (is_data || is_snapshot || has_term(field.value))
        };
        if let Some(field) = self.rest.iter().find(may_bring) {
            self.gap(Gap::HiddenLog, field.name);
        }
    }

    fn has(&self, field: &Field) -> bool {
        self.mapping.find(field, self.body).is_some()
    }

    fn seems_to_have(&self, fields: &[&Field]) -> bool {
        proposal::finds(fields, self.rest.iter().map(|field| (field.name, field.value)))
    }

    fn take(&mut self, field: &Field) -> Option<&'a Json<'a>> {
        let (name, value) = self.mapping.find(field, self.body)?;
        self.rest.retain(|field| field.name != name);
        Some(value)
    }

    fn number(&mut self, field: &'static Field) -> i64 {
        // An object stays unread, because the number may be in it.
        let object =
            self.mapping.find(field, self.body).map(|(_, it)| it).filter(|it| !it.fields().is_empty());
        let number = match object.or_else(|| self.take(field)) {
            None if self.mapping.omits_zero => Some(0),
            // An empty log has no last term.
            Some(Json::Null) if field.name.ends_with("log_term") => Some(0),
            value => value.and_then(Json::number),
        };
        self.missing.extend(number.is_none().then_some(field));
        number.unwrap_or_default()
    }

    fn position(&mut self, index: &'static Field, term: &'static Field) -> Position {
        Position { index: self.number(index), term: self.number(term) }
    }

    /// Returns a term that a program need not fill in.
    fn optional_term(&mut self, field: &Field) -> Option<i64> {
        self.take(field)?.number().filter(|term| *term > 0)
    }

    /// Reads the verdict of an answer of this term.
    fn yes_or_no(&mut self, field: &'static Field, term: Option<i64>) -> bool {
        let asked = self.link.asked();
        let (known, path) = (self.mapping.find(field, self.body), self.mapping.path(field));
        let Some((name, value)) = known.or_else(|| self.likely_verdict().filter(|_| path.is_none())) else {
            let is_omitted = self.mapping.omits_zero && self.rest.iter().all(|it| it.value.flag().is_none());
            // A heartbeat that says nothing about the log needs no verdict.
            let is_needless = asked.is_some_and(|it| it.details.is_vague && it.details.lacks_commit);
            self.missing.extend((!is_omitted && !is_needless).then_some(field));
            let is_zero = |value: &String| matches!(value.as_str(), "0" | "false" | "\"\"");
            return is_omitted && self.mapping.yes(field).is_some_and(|yes| yes.iter().any(is_zero));
        };
        self.rest.retain(|field| field.name != name);
        let is_usual =
            || names::YES.contains(&&*plain(name)) && !self.rest.iter().any(|it| may_name_verdict(&it.plain));
        match (self.mapping.yes(field), value.flag()) {
            (Some(yes), _) => yes.contains(&value.to_string()),
            (None, Some(flag)) if known.is_some() || is_usual() => flag,
            (None, _) => {
                let is_alone =
                    self.rest.iter().all(|it| it.plain == "type" || names::is_of_server(&it.plain));
                let is_in_term = term <= asked.and_then(|asked| asked.message.term());
                let deserves_yes = is_in_term && asked.is_some_and(|asked| asked.deserves_yes);
                let sample = Sample {
                    name: path.unwrap_or(name),
                    value,
                    line: asked.map_or(0, |asked| asked.line),
                    is_known: known.is_some(),
                    has_rival: self.rest.iter().any(|it| it.may_be_enum() || may_name_verdict(&it.plain)),
                    is_alone,
                    is_in_term,
                    deserves_yes,
                };
                self.guesses.read(field, &sample)
            }
        }
    }

    /// Returns the only flag of an answer. Without any, it is the only field that can be an enum.
    fn likely_verdict(&self) -> Option<(&'a str, &'a Json<'a>)> {
        let has_flag = |object: &Json<'_>| object.fields().iter().any(|(_, it)| it.flag().is_some());
        let mut fields: Vec<&Unread<'a>> = self.rest.iter().filter(|it| it.value.flag().is_some()).collect();
        if fields.is_empty() && !self.mapping.omits_zero {
            fields.extend(self.rest.iter().filter(|it| it.may_be_enum() && !has_flag(it.value)));
            if fields.len() > 1 {
                fields.retain(|it| may_name_verdict(&it.plain));
            }
        }
        if let [only] = fields[..] { Some((only.name, only.value)) } else { None }
    }

    /// Returns the highest number in the remaining fields whose names have one of the words.
    fn highest(&self, words: &[&str]) -> Option<i64> {
        let fields = self.rest.iter().filter(|field| mentions(&field.plain, words));
        fields.filter(|field| !field.plain.contains("term")).filter_map(|field| field.value.number()).max()
    }

    fn gap(&mut self, gap: Gap, name: &str) {
        self.decoded.gaps.push((gap, shown(name)));
    }
}

/// Returns whether the value is a list or an object with something in it.
fn is_nested(value: &Json<'_>) -> bool {
    matches!(value, Json::List(_) | Json::Object(_)) && !value.is_blank()
}
