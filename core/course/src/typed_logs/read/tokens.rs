//! Finds the names of servers among the numbers, words and signs of a line.

use super::split::split;
use super::{ReadError, words};
use crate::typed_logs::SERVERS_MAX;

/// The maximum number of characters in a name, and in a quotation of the text.
const WORD_MAX: usize = 16;

/// A part of a text, and where it begins. Lines and columns count from 1.
#[derive(Clone, Debug)]
pub(super) struct Token {
    pub(super) kind: Kind,
    pub(super) line: usize,
    pub(super) column: usize,
}

impl Token {
    /// Returns an error at the location of this token.
    pub(super) fn error(&self, cause: impl Into<String>) -> ReadError {
        ReadError { line: self.line, column: self.column, cause: cause.into() }
    }
}

/// What a token is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// The name of a server.
    Name(String),
    /// The mark of an item in a list, such as `(a)` or `1.`, with the name that it is if the list is one of logs.
    Item(String),
    /// The size of the cluster, as in `five servers`.
    Size(usize),
    /// Digits, which may be one term or several.
    Number(String),
    /// The digits of exactly one term, as in `T12` or `(12, x=3)`.
    Term(String),
    /// Any other word.
    Word(String),
    /// A sign for a missing entry, such as `_`.
    Blank,
    /// A dash, or a dot between spaces.
    Dash,
    /// The start of a list.
    Open,
    /// The end of a list.
    Close,
    /// What may follow a name: `:`, `=` or `)`.
    Label(char),
    /// The end of a sentence or of a log.
    Stop(char),
}

impl Kind {
    /// Returns whether this is one of these words, in lower or upper case.
    pub(super) fn is_any(&self, words: &[&str]) -> bool {
        matches!(self, Kind::Word(word) if words.iter().any(|known| known.eq_ignore_ascii_case(word)))
    }

    pub(super) fn is_in(&self, lists: &[&[&str]]) -> bool {
        lists.iter().any(|words| self.is_any(words))
    }

    pub(super) fn is_name(&self) -> bool {
        matches!(self, Kind::Name(_))
    }

    pub(super) fn is_label(&self) -> bool {
        matches!(self, Kind::Label(_))
    }

    pub(super) fn is_number(&self) -> bool {
        matches!(self, Kind::Number(_) | Kind::Term(_))
    }

    pub(super) fn begins_log(&self) -> bool {
        self.is_number() || matches!(self, Kind::Blank | Kind::Dash | Kind::Open) || self.is_any(words::EMPTY)
    }
}

/// Returns the tokens of a line.
pub(super) fn tokens(text: &str, line: usize) -> Vec<Token> {
    let plain = split(text, line);
    let kinds: Vec<&Kind> = plain.iter().map(|token| &token.kind).collect();
    let has_numbered_name = kinds.iter().any(|kind| numbered(kind).is_some());
    let (mut found, mut at) = (Vec::<Token>::new(), 0);
    while at < plain.len() {
        let (previous, rest) = (found.last().map(|token| &token.kind), &kinds[at..]);
        let is_first = matches!(previous, None | Some(Kind::Stop(_)));
        let one = |(kind, length)| (vec![kind], length);
        let (meant, length) = decoration(previous, rest)
            .map(|length| (Vec::new(), length))
            .or_else(|| range(rest).map(|names| (names, 3)))
            .or_else(|| size(rest).or_else(|| name(rest)).or_else(|| item(previous, rest)).map(one))
            .or_else(|| is_first.then(|| first_name(rest, has_numbered_name)).flatten().map(one))
            .unwrap_or_else(|| one((rest[0].clone(), 1)));
        found.extend(meant.into_iter().map(|kind| Token { kind, ..plain[at] }));
        at += length;
    }
    found
}

/// Returns the name of a server that is written as this word. `None` if the word cannot be a name.
pub(in crate::typed_logs) fn name_of(word: &str) -> Option<String> {
    use words::{FOLLOWER, GROUP, INDEX, LOG, NUMBERED, SERVERS, TERM};
    let kind = Kind::Word(word.to_owned());
    let is_one_word =
        word.starts_with(char::is_alphabetic) && matches!(&split(word, 1)[..], [only] if only.kind == kind);
    let is_free = !kind.is_in(&[FOLLOWER, GROUP, INDEX, LOG, NUMBERED, SERVERS, TERM]);
    // In a sentence, a single letter would read as a word.
    (is_one_word && is_free && word.chars().count() <= WORD_MAX)
        .then(|| if word.len() == 1 { format!("({word})") } else { word.to_owned() })
}

/// Returns as much of a text as a message quotes.
pub(in crate::typed_logs) fn shortened(text: &str) -> String {
    text.chars().take(WORD_MAX).chain(text.chars().nth(WORD_MAX).map(|_| '…')).collect()
}

/// Returns the number of tokens that mean nothing: the dash of a list or a sentence, or the points of a question.
fn decoration(previous: Option<&Kind>, rest: &[&Kind]) -> Option<usize> {
    let may_begin_log = matches!(previous, None | Some(Kind::Name(_) | Kind::Item(_)));
    match rest {
        [Kind::Dash, Kind::Word(_), ..] => Some(1),
        [Kind::Dash, next, ..] if may_begin_log && (next.is_number() || **next == Kind::Open) => Some(1),
        [Kind::Number(_), unit, ..] if unit.is_any(&["points", "pts", "marks"]) => Some(2),
        _ => None,
    }
}

/// Returns the names of a range: `S1-S3`, `S1-3`, `S1 to S3`.
fn range(rest: &[&Kind]) -> Option<Vec<Kind>> {
    let [first, sign, last, ..] = rest else { return None };
    let (stem, from) = numbered(first)?;
    let to = match last {
        Kind::Number(digits) if sign.is_any(&["-"]) => digits.parse().ok()?,
        _ if **sign == Kind::Dash || sign.is_any(&["-", "…", "to", "through"]) => {
            numbered(last).filter(|(other, _)| other.eq_ignore_ascii_case(stem))?.1
        }
        _ => return None,
    };
    // One name too many is enough for the error.
    let names =
        (from..=to).take(SERVERS_MAX + 1).map(|number| name_of(&format!("{stem}{number}")).map(Kind::Name));
    (from < to).then(|| names.collect()).flatten()
}

fn size(rest: &[&Kind]) -> Option<(Kind, usize)> {
    let (count, length) = match rest {
        [count, noun, ..] if noun.is_any(words::SERVERS) => (count, 2),
        [noun, Kind::Label(sign), count]
            if noun.is_any(words::SERVERS) || (noun.is_any(&["n"]) && *sign == '=') =>
        {
            (count, 3)
        }
        _ => return None,
    };
    let count = match count {
        Kind::Number(digits) => digits.parse().ok()?,
        word => words::NUMBERS.iter().position(|number| word.is_any(&[number]))? + 1,
    };
    Some((Kind::Size(count), length))
}

/// Returns a name that may stand anywhere in a line, and the number of its tokens: `S1`, `server 1`, `(a)`.
fn name(rest: &[&Kind]) -> Option<(Kind, usize)> {
    match rest {
        [kind @ Kind::Word(word), ..] if numbered(kind).is_some() => {
            let name = name_of(word)?;
            // `Q1` is usually a question.
            Some((if name.starts_with('Q') { Kind::Item(name) } else { Kind::Name(name) }, 1))
        }
        [kind @ Kind::Word(word), Kind::Number(digits), after @ ..]
            if kind.is_any(words::SERVER)
                || (kind.is_any(words::FOLLOWER) && matches!(after, [Kind::Label(_), ..])) =>
        {
            Some((Kind::Name(name_of(&format!("{}-{digits}", word.to_lowercase()))?), 2))
        }
        _ if is_command(rest) => None,
        [Kind::Word(word), Kind::Label(_), ..] if word.len() == 1 => Some((Kind::Item(name_of(word)?), 2)),
        _ => None,
    }
}

fn is_command(rest: &[&Kind]) -> bool {
    matches!(rest, [key, Kind::Label('='), Kind::Number(_), ..] if key.is_any(&["x", "y", "z"]))
}

/// Returns the mark with which an item of a list begins: `1.`, `1)`, `1:`, `(1)`, `a.`.
fn item(previous: Option<&Kind>, rest: &[&Kind]) -> Option<(Kind, usize)> {
    let is_first = matches!(previous, None | Some(Kind::Stop(_)));
    // In `1 2 / 3. Who wins?`, the 3 is a log.
    let is_after_logs = !matches!(previous, None | Some(Kind::Stop('?')));
    let (name, length) = match rest {
        _ if !is_first => return None,
        [Kind::Number(digits), Kind::Label(_), ..] => (format!("S{digits}"), 2),
        [Kind::Number(digit), Kind::Stop('.'), _, ..] if digit.len() == 1 && !is_after_logs => {
            (format!("S{digit}"), 2)
        }
        [Kind::Open, Kind::Number(digits), Kind::Close, next, ..]
            if next.is_number()
                || matches!(next, Kind::Word(_)) && !next.is_in(&[words::DOWN, words::TERM]) =>
        {
            (format!("S{digits}"), 3)
        }
        [Kind::Word(letter), Kind::Stop('.'), _, ..] if letter.len() == 1 => (letter.clone(), 2),
        _ => return None,
    };
    Some((Kind::Item(name_of(&name)?), length))
}

/// Returns a name that only the start of a line or a sentence can have: `alice:`, `a`, `leader`, or any word that
/// only numbers follow.
fn first_name(rest: &[&Kind], has_numbered_name: bool) -> Option<(Kind, usize)> {
    let article =
        usize::from(matches!(rest, [the, leader, ..] if the.is_any(&["the"]) && leader.is_any(&["leader"])));
    let [kind @ Kind::Word(word), after @ ..] = &rest[article..] else { return None };
    let mut sentence = after.iter().take_while(|kind| !matches!(kind, Kind::Stop(_)));
    let is_name = match after {
        _ if is_command(rest) => false,
        [Kind::Label(_), next, ..] if next.begins_log() || next.is_any(&["same"]) => true,
        [next, ..] if word.len() == 1 => next.begins_log(),
        _ if kind.is_any(&["leader"]) => !has_numbered_name && sentence.any(|kind| kind.begins_log()),
        // One number is too little: `Chapter 7` is no log.
        _ => after.len() > 1 && after.iter().all(|kind| kind.is_number()),
    };
    name_of(word).filter(|_| is_name).map(|name| (Kind::Name(name), article + 1))
}

/// Returns the two parts of a name such as `S1` or `node-0`.
fn numbered(kind: &Kind) -> Option<(&str, u64)> {
    let Kind::Word(word) = kind else { return None };
    let stem = word.trim_end_matches(|sign: char| sign.is_ascii_digit());
    let letters = stem.trim_end_matches(['-', '_']);
    let is_server = words::SERVER.iter().any(|known| known.eq_ignore_ascii_case(letters));
    let is_letter = matches!(letters.as_bytes(), [letter] if letter.is_ascii_alphabetic());
    Some((stem, word[stem.len()..].parse().ok()?)).filter(|_| is_server || is_letter)
}
