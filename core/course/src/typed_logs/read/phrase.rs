//! Matches a phrase of a row as a whole. The same words in another order may say the opposite, or be about
//! another server.
//!
//! ```text
//! phrase = [state] [term] [log]
//! state  = ["is"] ["not"] ("down" | "up" | ["the"] role) ["yes" | "no"]
//! term   = ["is"] ["in"] "term" number
//! log    = ["has" | "with"] ["the"] ["log"] ["empty" | "same as" name]
//! ```
//!
//! Only the first part may have a verb: `the leader has` begins a sentence about somebody else.

use super::tokens::{Kind, Token};
use super::words::{self, HAS, IS};

/// What a phrase says.
#[derive(Clone, Copy, Default)]
pub(super) struct Phrase<'t> {
    pub(super) is_down: Option<bool>,
    pub(super) is_leader: Option<bool>,
    pub(super) term: Option<&'t Token>,
    pub(super) has_empty_log: bool,
    pub(super) same_as: Option<&'t Token>,
}

impl<'t> Phrase<'t> {
    /// Returns what the tokens say, or the one to blame.
    pub(super) fn read(tokens: &'t [Token], has_log: bool) -> Result<Self, &'t Token> {
        let said: Vec<&Token> = tokens.iter().filter(|token| !is_neutral(&token.kind)).collect();
        let mut parser = Parser { rest: &said, phrase: Phrase::default() };
        parser = parser.state().unwrap_or(parser);
        parser = parser.term().unwrap_or(parser);
        if !has_log {
            parser = parser.log().unwrap_or(parser);
        }
        let Some(first_unread) = parser.rest.first() else { return Ok(parser.phrase) };
        let unknown =
            parser.rest.iter().find(|token| !words::is_known(&token.kind) && !token.kind.is_number());
        Err(unknown.unwrap_or(first_unread))
    }

    pub(super) fn has_state(&self) -> bool {
        self.is_down.is_some() || self.is_leader.is_some() || self.term.is_some()
    }
}

/// Returns whether a phrase gives a role, a term or whether a server is down, and says nothing else.
pub(super) fn is_state(tokens: &[Token]) -> bool {
    Phrase::read(tokens, true).is_ok_and(|phrase| phrase.has_state())
}

/// Returns whether a token can be dropped without changing what the phrase says.
fn is_neutral(kind: &Kind) -> bool {
    kind.is_label() || kind.is_any(words::NEUTRAL)
}

/// Each rule returns the parser after its part, or `None` if that part does not come next.
#[derive(Clone, Copy)]
struct Parser<'a, 't> {
    rest: &'a [&'t Token],
    phrase: Phrase<'t>,
}

impl<'t> Parser<'_, 't> {
    /// Reads a role, or whether the server is up: `is down`, `is not the leader`, `alive: no`.
    fn state(mut self) -> Option<Self> {
        self.take_word(&[words::STATE]);
        // `S1: 1 2 (has crashed)` gives a state, but `(has the leader)` does not give a role.
        let may_be_role = self.take_word(&[IS]) || !self.take_word(&[HAS]);
        let is_negated = self.take_word(&[&["not"]]);
        self.take_word(&[&["the", "a"]]);
        self.take_word(&[&["new"]]);
        let state = &self.take_token(Kind::is_word)?.kind;
        let is_answered_no = !self.take_word(&[words::YES]) && self.take_word(&[words::NO]);
        // Two negations cancel each other: `not down: no`.
        let holds = is_negated == is_answered_no;
        if state.is_in(&[words::DOWN, words::UP]) {
            self.phrase.is_down = Some(state.is_any(words::DOWN) == holds);
        } else if state.is_any(words::RESTARTED) && holds {
            // A server that has restarted is a follower, even in `(leader, restarted)`.
            self.take_word(&[words::UP]);
            self.phrase.is_down = Some(false);
            self.phrase.is_leader = Some(false);
        } else if state.is_any(words::LEADER) && may_be_role {
            self.phrase.is_leader = Some(holds);
        } else if state.is_in(&[words::FOLLOWER, &["followers", "candidate"]]) && may_be_role && holds {
            self.phrase.is_leader = Some(false);
        } else {
            return None;
        }
        // Nothing may follow a negation: in `not the leader of term 3`, the server need not be in term 3.
        (holds || self.rest.is_empty()).then_some(self)
    }

    /// Reads the current term: `is in term 3`, or the end of `leader T3`.
    fn term(mut self) -> Option<Self> {
        let follows_state = self.phrase.has_state();
        if !follows_state {
            self.take_word(&[IS, HAS]);
        }
        self.take_word(&[words::PREPOSITION]);
        let has_key = self.take_word(&[words::TERM]);
        self.take_word(&[IS]);
        let term = self.take_token(|kind| match kind {
            Kind::Number(_) => has_key,
            Kind::Entry { .. } => has_key || follows_state,
            _ => false,
        })?;
        self.phrase.term = Some(term);
        Some(self)
    }

    /// Reads words about the log: `has an empty log`, `has no entries`, `same log as S1`, or only `has the log`.
    fn log(mut self) -> Option<Self> {
        // After a state, `log` or `with` must come next: `S1 leader with log 1 2`.
        if self.phrase.has_state() && !self.take_word(&[words::LOG, &["with"]]) {
            return None;
        }
        // These words only lead up to the log: `S1 has a log of 1 2`. A final `a` is not an article.
        while self.take_word(&[IS, HAS, words::LOG, &["the", "an", "of", "with"]])
            || (self.rest.len() > 1 && self.take_word(&[&["a"]]))
        {}
        if self.take_word(&[words::EMPTY]) {
            self.take_word(&[words::LOG]);
            self.phrase.has_empty_log = true;
        } else if self.take_word(&[&["no"]]) {
            self.take_token(|kind| kind.is_any(words::LOG))?;
            self.take_word(&[words::LOG]);
            self.phrase.has_empty_log = true;
        } else if !self.rest.is_empty() {
            self.take_word(&[&["same"]]);
            self.take_word(&[words::LOG]);
            self.take_word(&[&["as", "like"]]);
            self.phrase.same_as = Some(self.take_token(Kind::is_name)?);
        }
        Some(self)
    }

    /// Takes the next token if it is one of these words.
    fn take_word(&mut self, lists: &[&[&str]]) -> bool {
        self.take_token(|kind| kind.is_in(lists)).is_some()
    }

    fn take_token(&mut self, fits: impl Fn(&Kind) -> bool) -> Option<&'t Token> {
        let (first, rest) = self.rest.split_first().filter(|(first, _)| fits(&first.kind))?;
        self.rest = rest;
        Some(first)
    }
}
