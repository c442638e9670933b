//! Reads what a sentence says about a server. Each word must be known, because any other might change the meaning.

use super::tokens::{Kind, Token, shortened};
use super::{ReadError, words};
use crate::typed_logs::{ENTRIES_MAX, TERM_MAX};

/// What the words after a name say.
#[derive(Default)]
pub(super) struct Facts<'t> {
    /// The numbers and blanks of the log. Only the whole text shows whether `12` is one entry or two.
    pub(super) entries: Option<Vec<&'t Token>>,
    /// The name of a server that has the same log.
    pub(super) same_as: Option<&'t Token>,
    pub(super) term: Option<u64>,
    pub(super) is_down: Option<bool>,
}

impl<'t> Facts<'t> {
    pub(super) fn read(tokens: &'t [Token]) -> Result<Facts<'t>, ReadError> {
        let mut facts = Facts::default();
        // No entry may follow this token.
        let mut end_of_log: Option<&Token> = None;
        let mut closed_lists = 0;
        for (at, token) in tokens.iter().enumerate() {
            let (before, after) = (&tokens[..at], &tokens[at + 1..]);
            let next_is = |lists: &[&[&str]]| after.first().is_some_and(|next| next.kind.is_in(lists));
            let length = facts.entries.as_ref().map_or(0, Vec::len);
            match &token.kind {
                Kind::Number(digits) | Kind::Term(digits) if follows(before, &[words::TERM]) => {
                    let next = after.iter().find(|next| !next.kind.is_any(&["and"]));
                    // Figure 7 writes `leader for term 8` right before the log.
                    let is_for = before.iter().any(|word| word.kind.is_any(&["for"]));
                    if facts.term.is_some() || (!is_for && next.is_some_and(|next| next.kind.is_number())) {
                        return Err(token.error(
                            "this may be an entry or the current term. Write them as in S1: 1 1 2 (term 3)",
                        ));
                    }
                    facts.term = Some(term_of(digits, token)?);
                }
                Kind::Number(_) | Kind::Term(_) | Kind::Blank | Kind::Dash => match end_of_log {
                    Some(end) => return Err(no_term(end)),
                    None => facts.entries.get_or_insert_default().push(token),
                },
                Kind::Open if closed_lists > 0 && length > closed_lists => {
                    return Err(
                        token.error("these entries have several numbers. Write only each entry's term")
                    );
                }
                Kind::Open if after.first().is_some_and(|next| next.kind == Kind::Close) => {
                    facts.entries.get_or_insert_default();
                }
                Kind::Close => closed_lists += 1,
                Kind::Open | Kind::Size(_) => {}
                Kind::Name(_) if facts.entries.is_none() && end_of_log.is_none() => {
                    (facts.same_as, end_of_log) = (Some(token), Some(token));
                }
                kind if length == 0
                    && (kind.is_any(words::EMPTY) || (kind.is_any(&["no"]) && next_is(&[words::LOG]))) =>
                {
                    (facts.entries, end_of_log) = (Some(Vec::new()), Some(token));
                }
                kind if kind.is_in(&[words::DOWN, words::UP]) => {
                    facts.is_down = Some(kind.is_any(words::DOWN) != follows(before, &[&["not"]]));
                }
                kind if kind.is_any(&["not"]) && next_is(&[words::DOWN, words::UP]) => {}
                kind if kind.is_any(&["a"]) && next_is(&[words::FILLER, words::LOG]) => {}
                kind if kind.is_any(&["as", "like"])
                    && after.first().is_some_and(|next| next.kind.is_name()) => {}
                // In `3 entries`, the number is no term.
                kind if kind.is_any(words::LOG) && (length == 0 || end_of_log.is_some()) => {}
                kind if kind.is_label() || kind.is_in(&[words::FILLER, words::TERM]) => {}
                _ if after.first().is_some_and(|next| next.kind.is_number()) => return Err(no_term(token)),
                _ => return Err(not_understood(token)),
            }
            let is_in_log =
                !matches!(token.kind, Kind::Word(_) | Kind::Label(_)) || token.kind.is_any(&["and"]);
            if length > 0 && !is_in_log {
                end_of_log.get_or_insert(token);
            }
        }
        Ok(facts)
    }
}

/// Returns whether these tokens end with one of these words, perhaps with `:` or `is` after it.
pub(super) fn follows(before: &[Token], lists: &[&[&str]]) -> bool {
    let last = before.iter().rfind(|token| !token.kind.is_label() && !token.kind.is_any(&["is"]));
    last.is_some_and(|token| token.kind.is_in(lists))
}

/// Returns the terms of a log. `is_compact` says that no log of the text has spaces between its entries.
pub(super) fn log_of(entries: &[&Token], is_compact: bool) -> Result<Vec<u64>, ReadError> {
    // Blanks at the end only fill the row of a table.
    let length = entries.iter().rposition(|token| token.kind.is_number()).map_or(0, |last| last + 1);
    let has_plain_numbers = entries.iter().any(|token| matches!(token.kind, Kind::Number(_)));
    let mut log = Vec::new();
    for token in &entries[..length] {
        match &token.kind {
            Kind::Term(_) if has_plain_numbers => {
                return Err(
                    token.error("this entry differs from the others. Write each as the number of its term")
                );
            }
            Kind::Number(digits) if !digits.contains('0') && (is_compact || digits.len() > 2) => {
                log.extend(digits.bytes().map(|digit| u64::from(digit - b'0')));
            }
            Kind::Number(digits) | Kind::Term(digits) => match term_of(digits, token)? {
                0 => {
                    return Err(
                        token.error("terms begin at 1. Leave out the 0, or write _ for a missing entry")
                    );
                }
                term => log.push(term),
            },
            Kind::Blank => log.push(0),
            _ => {
                return Err(token.error("this sign is no term. Leave it out, or write _ for a missing entry"));
            }
        }
        if log.len() > ENTRIES_MAX {
            return Err(token.error(format!("a log can have at most {ENTRIES_MAX} entries here")));
        }
    }
    Ok(log)
}

fn term_of(digits: &str, token: &Token) -> Result<u64, ReadError> {
    let too_high =
        || token.error(format!("term {} is too high. The highest is {TERM_MAX}", shortened(digits)));
    digits.parse().ok().filter(|term| *term <= TERM_MAX).ok_or_else(too_high)
}

fn no_term(token: &Token) -> ReadError {
    token.error(format!("“{}” is no term. Write only the number of each entry's term", quoted(token)))
}

pub(super) fn not_understood(token: &Token) -> ReadError {
    let word = quoted(token);
    if word.starts_with(char::is_numeric) {
        return no_term(token);
    }
    token.error(format!("“{word}” is not understood here. Write each server as in S1: 1 1 2 (term 3) (down)"))
}

fn quoted(token: &Token) -> String {
    match &token.kind {
        Kind::Word(text) | Kind::Name(text) => shortened(text),
        Kind::Label(sign) => sign.to_string(),
        _ => String::new(),
    }
}
