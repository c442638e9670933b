//! Reads logs as people write them: a line for each server, a table, a list of lists, or the sentence of a question.
//!
//! A name begins a log, and the numbers after it are the terms of its entries. Without names, each line is a log. The
//! reader skips questions, and prose that is about no server. It refuses whatever else it does not understand, because
//! the answers about misread logs would look right.
//!
//! A text passes through [`split`], [`tokens`](mod@tokens), [`statements`](mod@statements) and [`facts`].

mod facts;
mod split;
mod statements;
mod tokens;
mod words;

use std::fmt;

use self::facts::{Facts, follows, log_of, not_understood};
use self::statements::{statements, take_indexes};
use self::tokens::{Kind, Token, tokens};
pub(super) use self::tokens::{name_of, shortened};
use super::{SERVERS_MAX, Server, TypedLogs};

/// The maximum length of a text, in bytes.
const TEXT_BYTES_MAX: usize = 10_000;

/// What a text says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reading {
    /// The logs. There are none if the text is blank.
    pub logs: TypedLogs,
    /// The first number in the text's row of indexes, if it has one. The logs begin at index 1 in any case.
    pub first_index: Option<u64>,
}

/// Why a text cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadError {
    /// The line, counted from 1.
    pub line: usize,
    /// The character in that line, counted from 1.
    pub column: usize,
    /// What is wrong, and how to mend it.
    pub cause: String,
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Line {}, column {}: {}.", self.line, self.column, self.cause)
    }
}

impl TypedLogs {
    /// Reads logs from a text.
    ///
    /// # Errors
    /// Returns the first mistake. Logs that cannot exist are no mistake.
    pub fn read(text: &str) -> Result<Reading, ReadError> {
        let at_start = |cause: String| ReadError { line: 1, column: 1, cause };
        if text.len() > TEXT_BYTES_MAX {
            return Err(at_start("this text is too long. Paste only the part with the logs".to_owned()));
        }
        let mut lines: Vec<Vec<Token>> =
            (1..).zip(text.lines()).map(|(line, text)| tokens(text, line)).collect();
        lines.retain(|line| !line.is_empty());
        let first_index = take_indexes(&mut lines);
        let statements = statements(&lines);
        let mut reader = Reader::default();
        statements.iter().try_for_each(|sentence| reader.sentence(sentence))?;
        let logs = reader.finish()?;
        if logs.servers.is_empty() && !text.trim().is_empty() {
            return Err(at_start(
                "there is no log yet. Write the terms of its entries, as in S1: 1 1 2".to_owned(),
            ));
        }
        Ok(Reading { logs, first_index })
    }
}

/// A server while the text is read. Its name is empty if the text gives none.
struct Draft<'t> {
    server: Server,
    /// Where the text first mentions it.
    mention: &'t Token,
    /// The entries of its log, once the text has given them.
    entries: Option<Vec<&'t Token>>,
    /// Whether it has a line of its own, such as `S1:`. Without entries, its log is then empty.
    is_listed: bool,
}

#[derive(Default)]
struct Reader<'t> {
    has_lists: bool,
    drafts: Vec<Draft<'t>>,
    /// The number of servers that the text says the cluster has.
    size: usize,
    /// The servers that the next sentence may go on about, as when a log stands below its name.
    subjects: Vec<usize>,
}

impl<'t> Reader<'t> {
    fn sentence(&mut self, sentence: &'t [Token]) -> Result<(), ReadError> {
        for token in sentence {
            match token.kind {
                Kind::Size(size) if size > SERVERS_MAX => return Err(too_many_servers(token)),
                Kind::Size(size) => self.size = self.size.max(size),
                Kind::Open => self.has_lists = true,
                _ => {}
            }
        }
        let first_name = sentence.iter().position(|token| token.kind.is_name()).unwrap_or(sentence.len());
        let (opening, mut rest) = sentence.split_at(first_name);
        self.opening(opening, rest.first())?;
        while !rest.is_empty() {
            let count =
                rest.iter().take_while(|token| token.kind.is_name() || token.kind.is_any(&["and"])).count();
            // The second name in `S2: same as S1` or `S2 = S1` begins nothing new.
            let is_subject = |at: &usize| {
                let before = &rest[at - 1].kind;
                rest[*at].kind.is_name()
                    && !before.is_any(&["as", "like"])
                    && !matches!(before, Kind::Label(':' | '='))
            };
            let end = (count..rest.len()).find(is_subject).unwrap_or(rest.len());
            self.clause(&rest[..count], &rest[count..end], opening.is_empty())?;
            rest = &rest[end..];
        }
        Ok(())
    }

    /// Reads the part of a sentence before its first name: more about the last server, logs without names, or prose.
    fn opening(&mut self, tokens: &'t [Token], name: Option<&Token>) -> Result<(), ReadError> {
        let subjects = std::mem::take(&mut self.subjects);
        let Some(first) = tokens.first() else { return Ok(()) };
        let awaits_log = subjects.iter().all(|subject| self.drafts[*subject].entries.is_none());
        let goes_on = first.kind.is_any(words::TERM)
            || (awaits_log && (first.kind.begins_log() || first.kind.is_any(words::LOG)));
        if !subjects.is_empty() && goes_on {
            self.apply(&subjects, &Facts::read(tokens)?, first)?;
            self.subjects = subjects;
            return Ok(());
        }
        let is_row = tokens.iter().filter(|token| token.kind.is_number()).count() > 1;
        let is_heading = |token: &&Token| {
            token.kind.is_label()
                || token.kind.is_in(&[words::LOG, words::FOLLOWER, &["followers", "the", "are"]])
                || (is_row && token.kind.is_any(&["term"]))
        };
        let logs = &tokens[tokens.iter().take_while(is_heading).count()..];
        if !logs.first().is_some_and(|token| token.kind.begins_log()) {
            return check_prose(tokens, name.is_some());
        }
        // Each list is a log, but a term or a state after the list belongs to it.
        for log in logs.chunk_by(|one, next| one.kind != Kind::Close || !next.kind.begins_log()) {
            let facts = Facts::read(log)?;
            if facts.entries.is_some() {
                let server = self.add("", first)?;
                self.apply(&[server], &facts, first)?;
            }
        }
        Ok(())
    }

    /// Reads names and what the sentence says about them.
    fn clause(&mut self, names: &'t [Token], said: &'t [Token], is_own_line: bool) -> Result<(), ReadError> {
        let mut subjects = Vec::new();
        for token in names {
            let Kind::Name(name) = &token.kind else { continue };
            let subject = self.find(name).map_or_else(|| self.add(name, token), Ok)?;
            if !subjects.contains(&subject) {
                subjects.push(subject);
            }
        }
        self.apply(&subjects, &Facts::read(said)?, &names[0])?;
        let is_heading = matches!(said, [Token { kind: Kind::Label(':' | '='), .. }]);
        subjects.iter().for_each(|subject| self.drafts[*subject].is_listed |= is_heading && is_own_line);
        // `S1 S2 S3` may be the head of a table that has a log in each column.
        self.subjects = if subjects.len() == 1 || is_heading { subjects } else { Vec::new() };
        Ok(())
    }

    fn apply(&mut self, subjects: &[usize], facts: &Facts<'t>, mention: &Token) -> Result<(), ReadError> {
        let entries = match facts.same_as {
            Some(token @ Token { kind: Kind::Name(name), .. }) => {
                let entries = self.find(name).and_then(|other| self.drafts[other].entries.clone());
                Some(
                    entries
                        .ok_or_else(|| token.error(format!("{name} has no log yet. Write its log first")))?,
                )
            }
            _ => facts.entries.clone(),
        };
        for subject in subjects {
            let Draft { server, entries: known, .. } = &mut self.drafts[*subject];
            if entries.is_some() && std::mem::replace(known, entries.clone()).is_some() {
                let name =
                    if let (Kind::Name(name), [_]) = (&mention.kind, subjects) { name } else { &server.name };
                return Err(
                    mention.error(format!("{name} has a log already. Give each server a name of its own"))
                );
            }
            server.term = facts.term.or(server.term);
            server.is_down = facts.is_down.unwrap_or(server.is_down);
        }
        Ok(())
    }

    fn find(&self, name: &str) -> Option<usize> {
        self.drafts.iter().position(|draft| draft.server.name.eq_ignore_ascii_case(name))
    }

    fn add(&mut self, name: &str, mention: &'t Token) -> Result<usize, ReadError> {
        if self.drafts.len() == SERVERS_MAX {
            return Err(too_many_servers(mention));
        }
        let server = Server { name: name.to_owned(), ..Server::default() };
        self.drafts.push(Draft { server, mention, entries: None, is_listed: false });
        Ok(self.drafts.len() - 1)
    }

    fn finish(self) -> Result<TypedLogs, ReadError> {
        let is_short = |entries: &Vec<&Token>| entries.len() <= 1;
        let is_compact = !self.has_lists && self.drafts.iter().flat_map(|draft| &draft.entries).all(is_short);
        let is_named = |name: &str| !name.is_empty() && !name.eq_ignore_ascii_case("leader");
        let has_names = self.drafts.iter().any(|draft| is_named(&draft.server.name));
        let mut logs = TypedLogs::default();
        for Draft { server, mention, entries, is_listed } in self.drafts {
            let name = &server.name;
            if entries.is_none() && !is_listed && !server.is_down {
                return Err(mention
                    .error(format!("{name} has no log. Write it as in {name}: 1 1 2, or {name}: empty")));
            }
            // These numbers may be the rest of the log before them.
            if name.is_empty() && has_names && !mention.kind.is_any(words::FOLLOWER) {
                return Err(mention.error(WHOSE_LOG));
            }
            logs.servers.push(Server { log: log_of(&entries.unwrap_or_default(), is_compact)?, ..server });
        }
        // Nothing is known of the servers that the text only counts, so nobody can count on their votes.
        logs.servers.resize(self.size.max(logs.servers.len()), Server { is_down: true, ..Server::default() });
        logs.name_unnamed();
        Ok(logs)
    }
}

const WHOSE_LOG: &str =
    "it is not clear whose log this is. Write each log on one line after its name, as in S1: 1 1 2";

/// Checks that words before any name can be skipped: that they give no log, and say of nobody that it is down.
fn check_prose(tokens: &[Token], is_before_name: bool) -> Result<(), ReadError> {
    for (at, token) in tokens.iter().enumerate() {
        let is_counted = follows(&tokens[..at], &[words::TERM, words::INDEX, words::NUMBERED, &["majority"]]);
        if (token.kind.is_number() && !is_counted) || token.kind.is_any(&["empty"]) {
            return Err(token.error(WHOSE_LOG));
        } else if token.kind.is_any(words::DOWN) {
            return Err(token.error("it is not clear which server is down. Name it, as in S1 is down"));
        } else if is_before_name && token.kind.is_any(words::EXCEPT) {
            return Err(not_understood(token));
        }
    }
    Ok(())
}

fn too_many_servers(token: &Token) -> ReadError {
    token.error(format!("a cluster can have at most {SERVERS_MAX} servers here"))
}
