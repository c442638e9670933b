//! Finds the sentences of a text that state something: no questions, and no row of indexes.

use super::tokens::{Kind, Token};
use super::words;

/// Removes the row of indexes above the logs, and returns its first number.
pub(super) fn take_indexes(lines: &mut Vec<Vec<Token>>) -> Option<u64> {
    let has_name =
        |line: &[Token]| line.iter().any(|token| matches!(token.kind, Kind::Name(_) | Kind::Item(_)));
    let numbers = |line: &[Token]| -> Vec<u64> {
        let number = |token: &Token| match &token.kind {
            Kind::Number(digits) => digits.parse().ok(),
            _ => None,
        };
        line.iter().filter_map(number).collect()
    };
    let row = lines.iter().position(|line| numbers(line).len() > 1)?;
    let numbers = numbers(&lines[row]);
    let counts_up = numbers.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1]));
    let says_so = lines[row].iter().any(|token| token.kind.is_any(words::INDEX));
    // Above logs without names, `1 2 3` is a log too. After a name, it is that server's log.
    let is_above_names = !lines[..row].iter().any(|line| has_name(line))
        && lines.get(row + 1).is_some_and(|line| has_name(line));
    if has_name(&lines[row]) || !counts_up || !(says_so || is_above_names) {
        return None;
    }
    lines.remove(row);
    Some(numbers[0])
}

/// Returns the sentences that are no questions. None is empty, and none has a [`Kind::Stop`] or a [`Kind::Item`].
pub(super) fn statements(lines: &[Vec<Token>]) -> Vec<Vec<Token>> {
    let sentences =
        lines.iter().flat_map(|line| line.split_inclusive(|token| matches!(token.kind, Kind::Stop(_))));
    let sentences: Vec<&[Token]> = sentences.map(without_question).collect();
    // The first character of a name tells the lists apart: `(a)`, `S1` for `1.`, and `Q1`.
    let mut lists_of_logs = Vec::new();
    for sentence in &sentences {
        for (at, token) in sentence.iter().enumerate() {
            let is_fact = |kind: &Kind| kind.begins_log() || kind.is_in(&[words::TERM, words::DOWN, &["as"]]);
            match &token.kind {
                Kind::Item(name) if after_filler(&sentence[at + 1..]).is_none_or(is_fact) => {
                    lists_of_logs.extend(name.chars().next());
                }
                _ => {}
            }
        }
    }
    let named = sentences.iter().map(|sentence| with_items_as_names(sentence, &lists_of_logs));
    named.filter(|sentence| !sentence.is_empty()).collect()
}

/// Returns the part of a sentence before its question. A question that gives a server a log stays whole.
fn without_question(sentence: &[Token]) -> &[Token] {
    let (sentence, is_asked) = match sentence {
        [rest @ .., Token { kind: Kind::Stop(sign), .. }] => (rest, *sign == '?'),
        _ => (sentence, false),
    };
    let is_mark = |token: &Token| matches!(token.kind, Kind::Item(_) | Kind::Label(_));
    let first = sentence.iter().take_while(|token| is_mark(token)).count();
    let gives_log = |at: usize| {
        matches!(sentence[at].kind, Kind::Name(_) | Kind::Item(_))
            && after_filler(&sentence[at + 1..]).is_some_and(|kind| kind.is_number() || *kind == Kind::Open)
    };
    let begins_question = |at: &usize| {
        let kind = &sentence[*at].kind;
        let is_opening =
            matches!(kind, Kind::Word(_)) && !kind.is_in(&[&["has"], words::LOG, words::FOLLOWER]);
        let asks = kind.is_any(words::ASKING);
        (if *at == first { asks || (is_asked && is_opening) } else { asks && is_asked })
            && !(*at..sentence.len()).any(gives_log)
    };
    let Some(start) = (first..sentence.len()).find(begins_question) else { return sentence };
    &sentence[..sentence[..start].iter().rposition(|token| !is_mark(token)).map_or(0, |last| last + 1)]
}

fn after_filler(tokens: &[Token]) -> Option<&Kind> {
    tokens
        .iter()
        .map(|token| &token.kind)
        .find(|kind| !kind.is_label() && !kind.is_in(&[words::FILLER, words::LOG]))
}

/// Turns the marks of the lists of logs into names, and drops those of other lists.
fn with_items_as_names(sentence: &[Token], lists_of_logs: &[char]) -> Vec<Token> {
    let mut tokens: Vec<Token> = Vec::new();
    let is_one_log = sentence.first().is_some_and(|token| token.kind.is_name() || token.kind.is_number());
    for (at, token) in sentence.iter().enumerate() {
        let Kind::Item(name) = &token.kind else {
            tokens.push(token.clone());
            continue;
        };
        let next = sentence[at + 1..].iter().find(|token| !token.kind.is_label());
        if is_one_log {
            // In `S1: 1 (a) 2 (b)`, the letters may be commands.
            tokens.push(Token { kind: Kind::Word(name.clone()), ..*token });
        } else if name.starts_with(lists_of_logs) && !next.is_some_and(|next| next.kind.is_name()) {
            tokens.push(Token { kind: Kind::Name(name.clone()), ..*token });
            tokens.extend(next.is_none().then_some(Token { kind: Kind::Label(':'), ..*token }));
        }
    }
    tokens
}
