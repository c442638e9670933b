//! Splits a line where a log ends, as in `1 1 / 1 2` and `S1: 1; S2: 1`, and turns the marks of lists into names.

use super::tokens::{Gap, Kind, Token};

/// A part of a line, up to a sign such as `/`, `;` or a full stop.
pub(super) struct Segment<'t> {
    /// What a note quotes of it. Of the signs that end it, that is only a question mark.
    pub(super) written: &'t [Token],
    /// The mark with which it begins, such as `(a)` or `1.`
    pub(super) mark: Option<&'t Token>,
    /// Its tokens without a [`Kind::Stop`] or a [`Kind::Item`]. There is at least one.
    pub(super) tokens: Vec<Token>,
    /// Whether it is written as a sentence, as `Leader?` and `2 and 3 crash.` are, but not `Follower: 1 2.`
    pub(super) is_prose: bool,
}

impl Segment<'_> {
    /// Recognises `S4 has 1 2?`, but not `S1 has 1 2, who wins?`
    pub(super) fn is_question(&self) -> bool {
        let has_question_mark = self.written.last().is_some_and(|last| last.kind == Kind::Stop('?'));
        let has_one_clause = self.tokens[1..].iter().all(|token| token.gap != Gap::Break);
        self.is_prose && has_question_mark && has_one_clause
    }
}

pub(super) fn segments(line: &[Token]) -> Vec<Segment<'_>> {
    let mut segments = Vec::new();
    for mut written in line.split_inclusive(|token| matches!(token.kind, Kind::Stop(_))) {
        let mut tokens = written.to_vec();
        let stop = tokens.pop_if(|last| matches!(last.kind, Kind::Stop(_)));
        let is_prose = stop.as_ref().is_some_and(|stop| matches!(stop.kind, Kind::Stop('.' | '?')))
            && is_worded_as_sentence(&tokens);
        if stop.is_some_and(|stop| stop.kind != Kind::Stop('?')) {
            written = &written[..tokens.len()];
        }
        let mark = written.first().filter(|first| matches!(first.kind, Kind::Item(_)));
        if let Some(mark) = mark {
            match tokens[1..].iter().position(|token| !token.kind.is_label()) {
                // In `1. S1: 1 2`, the mark only numbers the row.
                Some(labels) if tokens[1 + labels].kind.is_name() => tokens = tokens.split_off(1 + labels),
                Some(_) => {}
                // `(a)` alone is a heading, like `S1:`.
                None => tokens.push(mark.with(Kind::Label(':'))),
            }
        }
        if !tokens.is_empty() {
            replace_items(&mut tokens);
            segments.push(Segment { written, mark, tokens, is_prose });
        }
    }
    segments
}

fn is_worded_as_sentence(tokens: &[Token]) -> bool {
    let has_capital = tokens.first().is_some_and(|first| first.text().starts_with(char::is_uppercase));
    let has_unknown_word = tokens.iter().any(|token| token.kind.is_unknown_word());
    (has_capital || has_unknown_word) && !tokens.iter().any(|token| token.kind.is_label())
}

/// The letters in `(a) 1 1 (b) 1` are names. Those in `S1: 1 (a) 2 (b)` may be commands.
fn replace_items(tokens: &mut [Token]) {
    let is_one_log = tokens[0].kind.is_name() || tokens[0].kind.is_number();
    for token in tokens {
        if let Kind::Item(name) = &token.kind {
            token.kind = if is_one_log { Kind::Word(name.clone()) } else { Kind::Name(name.clone()) };
        }
    }
}
