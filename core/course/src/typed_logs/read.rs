//! Reads logs as people write them: a line for each server, a table, a list of lists, or the sentence of a question.
//!
//! A name begins a log, and the numbers after it are the terms of its entries. Without names, each line is a log. The
//! reader skips the words around the logs. It refuses a word within a log, because that is probably a typing error.

use std::fmt;

use super::tokens::{EMPTY_WORDS, FOLLOWER_WORDS, INDEX_WORDS, Kind, Token, shortened, tokens};
use super::{ENTRIES_MAX, SERVERS_MAX, Server, TERM_MAX, TypedLogs};

/// The maximum length of a text, in bytes.
const TEXT_BYTES_MAX: usize = 10_000;

const DOWN_WORDS: [&str; 7] = ["down", "crashed", "crashes", "dead", "failed", "fails", "offline"];
/// Words after which a number is the current term of a server.
const TERM_WORDS: [&str; 3] = ["term", "currentTerm", "current_term"];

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
        let has_names = lines.iter().flatten().any(|token| matches!(token.kind, Kind::Name(_)));
        let first_index = take_indexes(&mut lines);
        let mut reader = Reader { has_names, ..Reader::default() };
        lines.iter().try_for_each(|line| reader.line(line))?;
        let logs = reader.finish()?;
        if logs.servers.is_empty() && !text.trim().is_empty() {
            return Err(at_start(
                "there is no log yet. Write the terms of its entries, as in S1: 1 1 2".to_owned(),
            ));
        }
        Ok(Reading { logs, first_index })
    }
}

/// Removes the row of indexes above the logs, and returns its first number.
fn take_indexes(lines: &mut Vec<Vec<Token>>) -> Option<u64> {
    let has_name = |line: &[Token]| line.iter().any(|token| matches!(token.kind, Kind::Name(_)));
    let is_number = |token: &Token| matches!(token.kind, Kind::Number(_));
    let row = lines.iter().position(|line| line.iter().any(is_number))?;
    let number = |token: &Token| match &token.kind {
        Kind::Number(digits) => digits.parse::<u64>().ok(),
        _ => None,
    };
    let numbers: Vec<u64> = lines[row].iter().filter_map(number).collect();
    let counts_up = numbers.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1]));
    let says_so = lines[row].iter().any(|token| token.kind.is_any(&INDEX_WORDS));
    // Above logs without names, `1 2 3` is a log too. After a name, it is that server's log.
    let is_above_names = !lines[..row].iter().any(|line| has_name(line))
        && lines.get(row + 1).is_some_and(|line| has_name(line));
    if has_name(&lines[row]) || numbers.len() < 2 || !counts_up || !(says_so || is_above_names) {
        return None;
    }
    lines.remove(row);
    Some(numbers[0])
}

/// A server while the text is read. Its name is empty if the text gives none.
#[derive(Default)]
struct Draft<'t> {
    server: Server,
    /// The numbers and blanks of its log. Only the whole text shows whether `12` is one entry or two.
    entries: Vec<&'t Token>,
}

#[derive(Default)]
struct Reader<'t> {
    has_names: bool,
    has_lists: bool,
    drafts: Vec<Draft<'t>>,
    /// The number of servers that the text says the cluster has.
    size: usize,
    /// The servers that the text is about at this point: several in `S1 and S2 have 1 1`.
    subjects: Vec<usize>,
    /// Whether the subjects got their logs earlier in the text.
    is_repeated: bool,
    /// The last word after the entries of the subjects.
    word_after_log: Option<&'t Token>,
}

impl<'t> Reader<'t> {
    fn line(&mut self, line: &'t [Token]) -> Result<(), ReadError> {
        // A log may stand below its name.
        if self.has_entries() || !matches!(line[0].kind, Kind::Number(_)) {
            self.turn_to(None);
        }
        for (at, token) in line.iter().enumerate() {
            let (before, next) = (&line[..at], line.get(at + 1).map(|token| &token.kind));
            match &token.kind {
                Kind::Name(name) => self.name(name, token, before)?,
                Kind::Size(size) if *size > SERVERS_MAX => return Err(too_many_servers(token)),
                Kind::Size(size) => self.size = self.size.max(*size),
                Kind::Number(_) => self.entry(token, before)?,
                // The dash of a list, or one within a sentence.
                Kind::Blank if matches!(next, Some(Kind::Name(_) | Kind::Word(_))) => {}
                Kind::Blank if self.word_after_log.is_some() => {}
                Kind::Blank => self.entry(token, before)?,
                Kind::Open => {
                    self.has_lists = true;
                    if self.subjects.is_empty() && next == Some(&Kind::Close) {
                        self.add_unnamed(token)?;
                    }
                }
                Kind::Close if self.subject().is_some_and(|draft| !draft.server.name.is_empty()) => {}
                Kind::Close | Kind::Stop => self.turn_to(None),
                Kind::Word(word) => self.word(word, token, before)?,
                Kind::Label => {}
            }
        }
        Ok(())
    }

    fn name(&mut self, name: &str, token: &Token, before: &[Token]) -> Result<(), ReadError> {
        let known = self.drafts.iter().position(|draft| draft.server.name.eq_ignore_ascii_case(name));
        let position = match known {
            Some(position) => position,
            None => self.add(name, token)?,
        };
        let previous = before.iter().rfind(|token| !token.kind.is_any(&["and"]));
        if previous.is_some_and(|token| matches!(token.kind, Kind::Name(_))) {
            self.is_repeated |= !self.drafts[position].entries.is_empty();
            self.subjects.retain(|other| *other != position);
            self.subjects.push(position);
        } else {
            self.turn_to(Some(position));
        }
        Ok(())
    }

    fn word(&mut self, word: &str, token: &'t Token, before: &[Token]) -> Result<(), ReadError> {
        let is_log_expected = !self.subjects.is_empty() && !self.is_repeated && self.word_after_log.is_none();
        if token.kind.is_any(&DOWN_WORDS) {
            let is_down = !before.last().is_some_and(|token| token.kind.is_any(&["not"]));
            self.subjects.iter().for_each(|subject| self.drafts[*subject].server.is_down = is_down);
        } else if token.kind.is_any(&EMPTY_WORDS)
            && self.subjects.is_empty()
            && before.iter().all(is_follower)
        {
            self.add_unnamed(token)?;
        } else if is_log_expected && word.starts_with(char::is_numeric) {
            return Err(no_term(token));
        } else if self.has_entries() && !token.kind.is_any(&["and"]) {
            self.word_after_log = Some(token);
        }
        Ok(())
    }

    fn entry(&mut self, token: &'t Token, before: &[Token]) -> Result<(), ReadError> {
        let follows = |words: &[&str]| before.last().is_some_and(|token| token.kind.is_any(words));
        if self.subjects.is_empty() {
            if self.has_names && before.iter().any(is_prose) {
                // A number in a sentence, as in `Can entry 3 be lost?`
                return Ok(());
            }
            self.add_unnamed(token)?;
        } else if let (true, Kind::Number(digits)) = (follows(&TERM_WORDS), &token.kind) {
            let term = term_of(digits, token)?;
            self.subjects.iter().for_each(|subject| self.drafts[*subject].server.term = Some(term));
            return Ok(());
        } else if self.is_repeated {
            return match before.last() {
                Some(name @ Token { kind: Kind::Name(text), .. }) => {
                    Err(error(name, format!("{text} has a log already. Give each server a name of its own")))
                }
                _ => Ok(()),
            };
        } else if let Some(word) = self.word_after_log {
            return if follows(&INDEX_WORDS) { Ok(()) } else { Err(no_term(word)) };
        }
        self.subjects.iter().for_each(|subject| self.drafts[*subject].entries.push(token));
        Ok(())
    }

    fn subject(&self) -> Option<&Draft<'t>> {
        self.subjects.first().map(|subject| &self.drafts[*subject])
    }

    fn has_entries(&self) -> bool {
        self.subject().is_some_and(|draft| !draft.entries.is_empty())
    }

    fn turn_to(&mut self, subject: Option<usize>) {
        self.subjects = subject.into_iter().collect();
        (self.is_repeated, self.word_after_log) = (self.has_entries(), None);
    }

    fn add_unnamed(&mut self, token: &Token) -> Result<(), ReadError> {
        let position = self.add("", token)?;
        self.turn_to(Some(position));
        Ok(())
    }

    fn add(&mut self, name: &str, token: &Token) -> Result<usize, ReadError> {
        if self.drafts.len() == SERVERS_MAX {
            return Err(too_many_servers(token));
        }
        self.drafts.push(Draft {
            server: Server { name: name.to_owned(), ..Server::default() },
            entries: Vec::new(),
        });
        Ok(self.drafts.len() - 1)
    }

    fn finish(self) -> Result<TypedLogs, ReadError> {
        let is_compact = !self.has_lists && self.drafts.iter().all(|draft| draft.entries.len() <= 1);
        let mut logs = TypedLogs::default();
        for Draft { server, entries } in self.drafts {
            logs.servers.push(Server { log: log_of(&entries, is_compact)?, ..server });
        }
        // Nothing is known of the servers that the text only counts, so nobody can count on their votes.
        logs.servers.resize(self.size.max(logs.servers.len()), Server { is_down: true, ..Server::default() });
        logs.name_unnamed();
        Ok(logs)
    }
}

fn is_follower(token: &Token) -> bool {
    token.kind.is_any(&FOLLOWER_WORDS)
}

fn is_prose(token: &Token) -> bool {
    matches!(token.kind, Kind::Word(_)) && !is_follower(token)
}

/// Returns the terms of a log. `is_compact` says that no log of the text has spaces between its entries.
fn log_of(entries: &[&Token], is_compact: bool) -> Result<Vec<u64>, ReadError> {
    let mut log = Vec::new();
    for token in entries {
        match &token.kind {
            Kind::Number(digits) if !digits.contains('0') && (is_compact || digits.len() > 2) => {
                log.extend(digits.bytes().map(|digit| u64::from(digit - b'0')));
            }
            Kind::Number(digits) => log.push(term_of(digits, token)?),
            _ => log.push(0),
        }
        if log.len() > ENTRIES_MAX {
            return Err(error(token, format!("a log can have at most {ENTRIES_MAX} entries here")));
        }
    }
    // Blanks at the end only fill the row of a table.
    while log.last() == Some(&0) {
        log.pop();
    }
    Ok(log)
}

fn term_of(digits: &str, token: &Token) -> Result<u64, ReadError> {
    let too_high =
        || error(token, format!("term {} is too high. The highest is {TERM_MAX}", shortened(digits)));
    digits.parse().ok().filter(|term| *term <= TERM_MAX).ok_or_else(too_high)
}

fn no_term(token: &Token) -> ReadError {
    let word = if let Kind::Word(word) = &token.kind { shortened(word) } else { String::new() };
    error(token, format!("“{word}” is no term. Write only the number of each entry's term"))
}

fn too_many_servers(token: &Token) -> ReadError {
    error(token, format!("a cluster can have at most {SERVERS_MAX} servers here"))
}

fn error(token: &Token, cause: String) -> ReadError {
    ReadError { line: token.line, column: token.column, cause }
}
