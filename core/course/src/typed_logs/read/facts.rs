//! Reads what a row says about its server.
//!
//! ```text
//! facts  = phrase* [entry+ | "empty" | "same as" name] phrase*
//! phrase = state | key "=" value | remark
//! ```

use super::phrase::Phrase;
use super::tokens::{Gap, Kind, Token, group_length, shortened};
use super::{ReadError, WHOLE_LOGS, words};
use crate::typed_logs::TERM_MAX;

/// What the words after a name say.
#[derive(Default)]
pub(super) struct Facts<'t> {
    /// The entries, blanks and brackets of the log. Only the whole text shows whether `12` is one entry or two.
    pub(super) entries: Option<Vec<&'t Token>>,
    /// The name of a server that has the same log.
    pub(super) same_as: Option<&'t Token>,
    pub(super) term: Option<u64>,
    pub(super) is_down: Option<bool>,
    pub(super) is_leader: Option<bool>,
    pub(super) skipped: Vec<Token>,
}

impl<'t> Facts<'t> {
    /// Reads the tokens after a name, such as `: 1 1 2, term 3, down`. Phrases may stand before and after the log, but
    /// not between its entries.
    pub(super) fn read(tokens: &'t [Token]) -> Result<Facts<'t>, ReadError> {
        let mut facts = Facts::default();
        let mut at = 0;
        // No entry may follow this token.
        let mut end_of_log: Option<&Token> = None;
        while let Some(token) = tokens.get(at) {
            let previous = tokens[..at].last();
            let next = tokens.get(at + 1).map(|next| &next.kind);
            let mut length = 1;
            match &token.kind {
                // `S1 has entries 1-3`
                Kind::Pair { list_sign: Some('-'), .. }
                    if previous.is_some_and(|word| word.kind.is_any(&["entries"])) =>
                {
                    return Err(token.error("this may be a range of indexes. Write the term of each entry"));
                }
                // In `S1 T3: 1 1`, the term before the log is the current term.
                Kind::Entry { index: None, .. } if !facts.has_log() && introduces_log(&tokens[at + 1..]) => {
                    facts.set_term(token)?
                }
                kind if kind.is_number() || matches!(kind, Kind::Blank | Kind::Dash) => match end_of_log {
                    None => facts.push_entry(token, previous),
                    // In `1 x 2`, the error is at the `x`, which seemed to end the log.
                    Some(end) if kind.is_number() => return Err(not_a_term(end)),
                    Some(_) => {}
                },
                // `[]` is an empty log, or a missing entry.
                Kind::Open if next == Some(&Kind::Close) => facts.entries.get_or_insert_default().push(token),
                Kind::Close if end_of_log.is_none() => {
                    if let Some(entries) = &mut facts.entries {
                        entries.push(token);
                    }
                }
                Kind::Open | Kind::Close => {}
                Kind::Label(_) if !facts.has_log() => {}
                // A mark such as the star in `1 2* 3` does not end the log.
                Kind::Sign(_) if token.is_any_sign_of(words::MARKS) && !is_product(&tokens[at..]) => {
                    facts.skipped.push(token.clone());
                }
                kind if kind.is_any(&["and"]) => {}
                _ => {
                    length = facts.read_phrase(&tokens[..at], &tokens[at..])?;
                    end_of_log = facts.has_log().then_some(token);
                }
            }
            at += length;
        }
        Ok(facts)
    }

    /// Adds an entry to the log. A bracket before it is kept, because `1 1 (2)` may mean something else than `1 1 2`.
    fn push_entry(&mut self, entry: &'t Token, previous: Option<&'t Token>) {
        let entries = self.entries.get_or_insert_default();
        if let Some(bracket) = previous
            && bracket.kind == Kind::Open
        {
            entries.push(bracket);
        }
        entries.push(entry);
    }

    pub(super) fn has_log(&self) -> bool {
        self.entries.is_some() || self.same_as.is_some()
    }

    pub(super) fn has_state(&self) -> bool {
        self.term.is_some() || self.is_down.is_some() || self.is_leader.is_some()
    }

    /// Uses or skips the phrase with which `rest` begins, and returns its length.
    fn read_phrase(&mut self, before: &[Token], rest: &'t [Token]) -> Result<usize, ReadError> {
        let (phrase, after) = rest.split_at(phrase_length(rest));
        match Phrase::read(phrase, self.has_log()) {
            Ok(said) => {
                check_term_is_apart(phrase, after)?;
                self.add(said)?;
            }
            Err(unknown) => {
                self.check_skippable(before, phrase, after, unknown)?;
                self.skipped.extend_from_slice(phrase);
            }
        }
        Ok(phrase.len())
    }

    /// Checks that a phrase with an `unknown` token can be skipped without the risk of misreading the log.
    ///
    /// That holds for a field such as `commit: 2`, for words before an explicit `log` (`S1 stale log=[1]`),
    /// and for a remark after the log (`S1: 1 2 stale`).
    fn check_skippable(
        &self,
        before: &[Token],
        phrase: &[Token],
        after: &[Token],
        unknown: &Token,
    ) -> Result<(), ReadError> {
        // `2b`, a lone `x` and `…` may stand for entries. Skipping them would shorten the log.
        let may_be_entry = match &unknown.kind {
            Kind::Word(word) => word.starts_with(char::is_numeric) || (phrase.len() == 1 && word.len() == 1),
            _ => unknown.is_any_sign_of("…?×^+~-"),
        };
        let is_unit = unknown.kind.is_word() && self.is_unit_of_number(before, phrase);
        let is_field = phrase.iter().any(|token| token.kind.is_label() || token.kind.is_any(words::NUMBERED));
        let log_follows = after.iter().any(|token| token.kind.is_any(words::LOG));
        let is_about_last_entry =
            unknown.text().to_ascii_lowercase().starts_with("last") && !unknown.kind.is_any(words::NUMBERED);
        // `S1: lastLogTerm=3`
        if is_about_last_entry && !self.has_log() && !log_follows {
            Err(unknown.error(WHOLE_LOGS))
        } else if continues_with_number(after) {
            // The number may belong to the unknown words as well as to the log: `S1: 1 plus 2`.
            Err(not_a_term(unknown))
        } else if !may_be_entry && (is_field || log_follows || (self.has_log() && !is_unit)) {
            Ok(())
        } else {
            Err(not_understood(unknown))
        }
    }

    /// Returns whether a phrase shows that the only entry so far was a count, as in `S1 has 3 votes` and
    /// `S1: 2 entries`.
    fn is_unit_of_number(&self, before: &[Token], phrase: &[Token]) -> bool {
        let has_one_entry = self.entries.as_ref().is_some_and(|log| log.len() == 1);
        let follows_number = phrase[0].gap <= Gap::Space
            && before.last().is_some_and(|last| {
                last.kind.is_number() && !matches!(last.kind, Kind::Pair { list_sign: Some(_), .. })
            });
        let counts_entries = phrase.iter().any(|word| word.kind.is_in(&[words::LOG, words::INDEX]));
        let has_label = before.iter().any(|token| token.kind.is_label());
        has_one_entry && follows_number && (counts_entries || !has_label)
    }

    /// Adds what a phrase says. It overrides earlier phrases, except that a second current term is an error:
    /// `(term 2, term 3)`.
    fn add(&mut self, phrase: Phrase<'t>) -> Result<(), ReadError> {
        // In `(leader, crashed, now up)`, the server has come back as a follower.
        if self.is_down == Some(true) && phrase.is_down == Some(false) {
            self.is_leader = Some(false);
        }
        self.is_leader = phrase.is_leader.or(self.is_leader);
        self.is_down = phrase.is_down.or(self.is_down);
        self.same_as = phrase.same_as.or(self.same_as);
        if phrase.has_empty_log {
            self.entries = Some(Vec::new());
        }
        if let Some(term) = phrase.term {
            self.set_term(term)?;
        }
        Ok(())
    }

    fn set_term(&mut self, token: &Token) -> Result<(), ReadError> {
        let term = checked_term(token.kind.term().unwrap_or(u64::MAX), token)?;
        if self.term.is_some() {
            return Err(token.error(ENTRY_OR_TERM));
        }
        self.term = Some(term);
        Ok(())
    }
}

const ENTRY_OR_TERM: &str = "this may be an entry or the current term. Write them as in S1: 1 1 2 (term 3)";

/// Refuses a phrase that ends in a term and runs on into entries, as in `term 1 1 2`.
fn check_term_is_apart(phrase: &[Token], after: &[Token]) -> Result<(), ReadError> {
    let last = &phrase[phrase.len() - 1];
    let touches_entries =
        last.kind.is_number() && after.first().is_some_and(|next| next.kind.term().is_some());
    // Figure 7 writes `leader for term 8` right before the log.
    let has_for = phrase.iter().any(|word| word.kind.is_any(&["for"]));
    // `S1 (term 3) 1`
    let is_set_apart = phrase[0].gap == Gap::Break && !continues_with_number(after);
    if touches_entries && !has_for && !is_set_apart {
        return Err(last.error(ENTRY_OR_TERM));
    }
    Ok(())
}

fn continues_with_number(after: &[Token]) -> bool {
    after.first().is_some_and(|next| next.kind.is_number() && next.gap != Gap::Break)
}

/// Returns whether a label or a word such as `log` comes next, perhaps after closing brackets: `T3] log`.
fn introduces_log(tokens: &[Token]) -> bool {
    let next = tokens.iter().find(|token| token.kind != Kind::Close);
    next.is_some_and(|next| next.kind.is_label() || next.kind.is_any(words::LOG))
}

/// Tells the star in `1*3` and `1 * 3` from the one in `1* 3`.
fn is_product(tokens: &[Token]) -> bool {
    matches!(tokens, [star, factor, ..] if star.is_any_sign_of("*") && factor.kind.is_number() && star.gap == factor.gap)
}

/// Returns the number of tokens of the first phrase, such as `is down` or `term: 3`.
///
/// A phrase ends at a comma or a conjunction, before a log or a key, and after the value of a key.
fn phrase_length(tokens: &[Token]) -> usize {
    for (at, token) in tokens.iter().enumerate().skip(1) {
        let before = &tokens[..at];
        let last = &before[at - 1];
        // `same as` still needs its name, even after a separator such as the parenthesis in `same as (a)`.
        let follows_comma = token.gap == Gap::Break && !last.kind.is_any(&["as", "like"]);
        let is_key = token.kind.is_word() && tokens.get(at + 1).is_some_and(|next| next.kind.is_label());
        // `leader term=3` has two phrases, but `S1 new leader: 1 2` has one before its log.
        let begins_field = is_key && Phrase::read(before, false).is_ok();
        if follows_comma || token.kind.is_any(&["and", "but"]) || begins_field {
            return at;
        }
        // The value in `term: 3` belongs to the phrase, but the entries in `log: 1 2` do not.
        if last.kind.is_label() {
            let is_log = token.kind.begins_log() && may_label_log(before);
            return if is_log { at } else { at + value_length(&tokens[at..]) };
        }
        // `term 3`
        if token.kind.is_number() && expects_number(before) {
            return at + 1;
        }
        // Any other number begins the log, as in `leader 1 2`. A word such as `empty` stays in the phrase.
        if !token.kind.is_word() && (token.kind.begins_log() || token.kind == Kind::Close) {
            return at;
        }
    }
    tokens.len()
}

/// Returns whether a log may follow these tokens, which end in a label. One may follow `log:` and `leader:`, but not
/// `term:` or `leader=`.
fn may_label_log(before: &[Token]) -> bool {
    let [.., key, label] = before else { return true };
    let assigns_state = label.kind == Kind::Label('=') && follows(before, &[words::LEADER, words::STATE]);
    words::is_known(&key.kind) && !expects_number(before) && !assigns_state
}

/// Returns whether these tokens end in a key such as `term` or `commit`, whose value is a number.
fn expects_number(before: &[Token]) -> bool {
    follows(before, &[words::TERM, words::INDEX, words::NUMBERED])
}

/// The value of a key is a negative number, a group in brackets, or one token: `-1`, `[3, 2]`, `S1`.
fn value_length(tokens: &[Token]) -> usize {
    match tokens {
        [minus, _, ..] if minus.is_any_sign_of("-") => 2,
        _ => group_length(tokens).unwrap_or(1),
    }
}

/// Returns whether these tokens end with one of these words, perhaps with `:` or `is` after it.
pub(super) fn follows(before: &[Token], lists: &[&[&str]]) -> bool {
    let last = before.iter().rfind(|token| !token.kind.is_label() && !token.kind.is_any(&["is"]));
    last.is_some_and(|token| token.kind.is_in(lists))
}

pub(super) fn checked_term(term: u64, token: &Token) -> Result<u64, ReadError> {
    if term <= TERM_MAX {
        return Ok(term);
    }
    let digits = if let Kind::Number(digits) = &token.kind { shortened(digits) } else { term.to_string() };
    Err(token.error(format!("term {digits} is too high. The highest is {TERM_MAX}")))
}

fn not_a_term(token: &Token) -> ReadError {
    token.error(format!("“{}” is not a term. Write only the number of each entry's term", token.text()))
}

fn not_understood(token: &Token) -> ReadError {
    let word = token.text();
    if word.starts_with(char::is_numeric) {
        return not_a_term(token);
    }
    token.error(format!("“{word}” is not understood here. Write each server as in S1: 1 1 2 (term 3) (down)"))
}
