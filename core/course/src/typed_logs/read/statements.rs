//! Finds the sentences of a text that state something: no questions, and no row of indexes.

use super::names::is_systematic;
use super::notes::{Choice, Notes};
use super::tokens::{Kind, Token};
use super::words;

/// Removes the rows of indexes, and returns the numbers of each.
pub(super) fn take_indexes(lines: &mut Vec<Vec<Token>>, notes: &mut Notes) -> Vec<Vec<Token>> {
    let is_server = |token: &Token| {
        matches!(&token.kind, Kind::Name(name) | Kind::Item(name) if is_systematic(name))
            || token.kind.is_any(words::FOLLOWER)
    };
    let begins_series = |token: &Token| {
        matches!(&token.kind, Kind::Name(name) | Kind::Item(name)
            if ["0", "1", "(a)", "leader"].iter().any(|end| name.to_lowercase().ends_with(end)))
    };
    let has_name = |line: &[Token]| line.iter().any(|token| token.kind.is_name() || is_server(token));
    let length = |line: &[Token]| line.iter().filter(|token| token.kind.is_number()).count();
    let (mut rows, mut is_first) = (Vec::new(), true);
    for at in 0..lines.len() {
        if is_first {
            split_noun(&mut lines[at..]);
        }
        let (line, below) = (&lines[at], &lines[at + 1..]);
        let numbers: Vec<Token> = line.iter().filter(|token| token.kind.value().is_some()).cloned().collect();
        let values = numbers.iter().filter_map(|token| token.kind.value());
        let counts_up = values.is_sorted_by(|one, next| one.checked_add(1) == Some(*next));
        let title: Vec<Token> =
            line.iter().filter(|token| token.kind.is_word() || token.kind.is_name()).cloned().collect();
        let is_index = |token: &Token| token.kind.is_any(words::INDEX);
        let is_known = title.iter().all(|it| is_index(it) || it.kind.is_in(&[words::LOG, words::SERVER]));
        let is_about_server = |it: &Token| {
            is_server(it)
                || it.kind.is_in(&[&["has", "have"], words::DOWN, words::LEADER])
                || (line[0].kind.is_name()
                    && (it.kind.is_any(words::TERM) || matches!(it.kind, Kind::Open | Kind::Blank)))
        };
        let is_indexes = if !counts_up || numbers.is_empty() || line.iter().any(is_about_server) {
            false
        } else if title.iter().any(is_index) {
            (is_known && (numbers.len() > 1 || numbers[0].kind.value() == Some(1)))
                || (is_first && numbers.len() > 2)
        } else if !is_first || numbers.len() < 2 || below.is_empty() {
            false
        } else if has_name(&below[0]) && !has_name(line) {
            notes.choose(Choice::FirstRowIsIndexes, true)
        } else {
            // It may be a log too, unless its name differs in kind from those below.
            let covers = below.iter().all(|other| length(other) <= numbers.len());
            // `Ann: 1 2` is written like a log. As a header, it would span the logs, above the first of `S1`, `S2`, ….
            let is_header = numbers.len() > 2
                && below.iter().any(|other| length(other) == numbers.len())
                && below[0].iter().any(begins_series);
            // The row of a table has a colon too, but not one that was typed after the name.
            let is_like_log =
                line[0].kind.is_name() && line[1].kind.is_label() && line[1].column > line[0].column;
            let is_likely = below[0].iter().any(is_server) && (is_header || !is_like_log);
            covers && (is_likely || numbers.len() > 2) && notes.choose(Choice::FirstRowIsIndexes, is_likely)
        };
        // After a name, `1 2 3` is that server's log.
        is_first &= !is_indexes && !has_name(&line[..1]) && (length(line) == 0 || !title.is_empty());
        if is_indexes {
            notes.skip(if is_known { &[] } else { &title });
            notes.skipped.extend(
                line.iter()
                    .filter(|it| {
                        matches!(
                            it.kind,
                            Kind::Sign(_) | Kind::Entry { .. } | Kind::Pair { .. } | Kind::Size(_)
                        ) && !it.is("←")
                    })
                    .cloned(),
            );
            rows.push(numbers);
            lines[at].clear();
        }
    }
    lines.retain(|line| !line.is_empty());
    rows
}

/// Above node 1 itself, or another kind of name, `Node 1 2 3` is no log of node 1.
fn split_noun(lines: &mut [Vec<Token>]) {
    let [line, below, ..] = lines else { return };
    let name = line[0].text();
    let Some(noun) = name.strip_suffix("-1") else { return };
    let counts_up = line.len() > 1 && (2..).zip(&line[1..]).all(|(index, it)| it.kind.value() == Some(index));
    if counts_up && below[0].kind.is_name() && (below[0].text() == name || !below[0].text().starts_with(noun))
    {
        line[0] = Token { kind: Kind::Number("1".to_owned()), column: line[0].end - 1, ..line[0] };
    }
}

/// Returns the sentences that are no questions. None is empty, and none has a [`Kind::Stop`] or a [`Kind::Item`].
pub(super) fn statements(lines: &[Vec<Token>], notes: &mut Notes) -> Vec<Vec<Token>> {
    let sentences =
        lines.iter().flat_map(|line| line.split_inclusive(|token| matches!(token.kind, Kind::Stop(_))));
    let sentences = sentences.map(|sentence| {
        let statement = without_question(sentence);
        match &sentence[statement.len()..] {
            [Token { kind: Kind::Stop(sign), .. }] if *sign != '?' => {}
            question => notes.skip(question),
        }
        statement
    });
    let sentences: Vec<&[Token]> = sentences.collect();
    // The first character of a name tells the lists apart: `(a)`, `S1` for `1.`, and `Q1`.
    let mut lists_of_logs = Vec::new();
    for (position, sentence) in sentences.iter().enumerate() {
        // `(a)` above the logs of named servers is the number of a figure, and `Q3.` that of a question.
        let below = sentences.get(position + 1).and_then(|next| next.first());
        if let ([mark], Some(next)) = (sentence, below)
            && (next.kind.is_name() || (next.kind.is_word() && next.line == mark.line))
        {
            continue;
        }
        for (at, token) in sentence.iter().enumerate() {
            let is_fact = |kind: &Kind| {
                kind.begins_log()
                    || kind.is_in(&[words::TERM, words::DOWN, words::LEADER, words::FOLLOWER, &["as"]])
            };
            match &token.kind {
                Kind::Item(name)
                    if after_filler(&sentence[at + 1..]).is_none_or(is_fact)
                        && !sentence[..at].iter().any(|it| it.kind.is_any(words::NUMBERED)) =>
                {
                    lists_of_logs.extend(name.chars().next());
                }
                _ => {}
            }
        }
    }
    let named = sentences.iter().map(|sentence| with_items_as_names(sentence, &lists_of_logs, notes));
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
        let is_opening = matches!(kind, Kind::Word(_) | Kind::Name(_))
            && !kind.is_in(&[&["has"], words::LOG, words::FOLLOWER]);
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
        .find(|kind| !kind.is_label() && !kind.is_in(words::FILLER) && !kind.is_any(words::LOG))
}

/// Turns the marks of the lists of logs into names, and skips those of other lists.
fn with_items_as_names(sentence: &[Token], lists_of_logs: &[char], notes: &mut Notes) -> Vec<Token> {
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
        } else {
            notes.skipped.push(token.clone());
        }
    }
    tokens
}
