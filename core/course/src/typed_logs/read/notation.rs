//! Turns entries into terms. All logs of a text share one notation, so one log may show what another means.

use mini_raft_protocol::NodeId;

use super::facts::checked_term;
use super::notes::{Choice, Notes};
use super::tokens::{Gap, Kind, Token};
use super::{ReadError, WHOLE_LOGS, words};
use crate::typed_logs::{ENTRIES_MAX, Server, last};

/// How a text writes its entries.
#[derive(Default)]
pub(super) struct Notation {
    /// Whether `12` is two entries.
    is_compact: bool,
    /// The position of the index in a pair. `None` if a pair is a list of two terms.
    index_position: Option<usize>,
    /// The index of each log's first entry, if entries have indexes.
    pub(super) first_index: Option<u64>,
    /// The columns of the row of indexes, if each entry stands in one of them.
    columns: Vec<usize>,
}

impl Notation {
    /// `indexes` is the row of indexes above the logs, or empty.
    pub(super) fn of(
        logs: &[&[&Token]],
        indexes: &[Token],
        notes: &mut Notes,
    ) -> Result<Notation, ReadError> {
        let mut notation = Notation::default();
        let all = || logs.iter().flat_map(|log| entries(log));
        let has_two_digits = |it: &Token| matches!(&it.kind, Kind::Number(digits) if digits.len() == 2);
        let is_run = |it: &Token| it.kind.value() > Some(99);
        let has_digits = all().any(has_two_digits);
        if has_digits
            && logs
                .iter()
                .all(|log| log.len() <= 1 && log.iter().all(|it| !is_pair(it) && it.kind != Kind::Open))
        {
            notation.is_compact = all().any(is_run) || notes.choose(Choice::DigitsAreEntries, true);
        } else if has_digits && all().any(is_run) {
            // One log does not change its notation: `111 44 55`.
            let is_likely =
                logs.iter().any(|log| entries(log).any(is_run) && entries(log).any(has_two_digits));
            notation.is_compact = notes.choose(Choice::DigitsAreEntries, is_likely);
        }
        if all().all(|entry| indexes.iter().any(|index| index.column == entry.column)) {
            notation.columns = indexes.iter().map(|index| index.column).collect();
        }
        let has_sign =
            |sign| all().any(|it| matches!(it.kind, Kind::Pair { list_sign, .. } if list_sign == sign));
        let rows_of_pairs =
            || logs.iter().filter(|log| entries(log).count() > 1 && entries(log).all(is_pair));
        // A bare comma also separates terms, so it proves no pair.
        let has_comma = |it: &Token| matches!(it.kind, Kind::Pair { list_sign: Some(','), .. });
        let has_pairs = has_sign(None) || rows_of_pairs().any(|log| !entries(log).any(has_comma));
        let is_nested = logs.iter().any(|log| {
            log.first().is_some_and(|first| first.kind == Kind::Open) && entries(log).any(is_pair)
        });
        let is_open = all().all(is_pair)
            && (is_nested
                || rows_of_pairs().next().is_some()
                || "(<{-".chars().any(|sign| has_sign(Some(sign))));
        let is_likely = (is_nested || has_sign(Some('<'))) && !all().any(has_comma);
        if has_pairs || (is_open && notes.choose(Choice::PairIsEntry, is_likely)) {
            // The index is the number that counts up, most likely from 1.
            let rank = |position| {
                first_index(logs, Some(position)).map_or(u64::MAX, |first| first.unwrap_or(1).abs_diff(1))
            };
            let both_fit = rank(0).max(rank(1)) < u64::MAX;
            let likely = legend(&notes.skipped).filter(|_| both_fit).unwrap_or(rank(0) < rank(1));
            notation.index_position = Some(usize::from(!notes.choose(Choice::IndexIsFirst, likely)));
        }
        notation.first_index = first_index(logs, notation.index_position)?;
        Ok(notation)
    }

    /// Gives a server the log with these entries.
    pub(super) fn fill(
        &self,
        id: NodeId,
        server: &mut Server,
        mut tokens: &[&Token],
        notes: &mut Notes,
    ) -> Result<(), ReadError> {
        if let Some((number, log)) = number_apart(tokens).filter(|_| server.term.is_none())
            && !notes.choose(Choice::NumberApartIsEntry, true)
        {
            (server.term, tokens) = (Some(checked_term(number.kind.term().unwrap_or(0), number)?), log);
        }
        let lists =
            || tokens.split_inclusive(|it| it.kind == Kind::Close).filter(|list| list[0].kind == Kind::Open);
        let pair = tokens.iter().find(|it| {
            self.index_position.is_none()
                && matches!(it.kind, Kind::Pair { list_sign: Some('[' | '(' | '<' | '{'), .. })
        });
        let short =
            pair.filter(|_| entries(tokens).count() > 2 || lists().any(|list| !entries(list).all(is_pair)));
        let long = lists().nth(1).filter(|_| lists().any(|list| entries(list).count() > 1));
        if let Some(list) = short.or(long.map(|list| &list[0])) {
            return Err(list.error("these entries have several numbers. Write only each entry's term"));
        }
        // Blanks at the end only fill the row of a table.
        let tokens =
            &tokens[..tokens.iter().rposition(|token| token.kind.is_number()).map_or(0, |last| last + 1)];
        let has_plain_numbers = tokens.iter().any(|token| matches!(token.kind, Kind::Number(_)));
        let (log, mut next_column) = (&mut server.log, 0);
        for (at, token) in tokens.iter().enumerate() {
            let column = self.columns.iter().position(|column| *column == token.column);
            if let Some(column) = column.filter(|it| {
                *it > next_column && token.gap == Gap::Wide && notes.choose(Choice::SpaceIsHole, true)
            }) {
                log.resize(log.len() + column - next_column, 0);
            }
            next_column = column.map_or(usize::MAX, |column| column + 1);
            let term = |term| match term {
                0 => Err(token.error("terms begin at 1. Leave out the 0, or write _ for a missing entry")),
                _ => checked_term(term, token),
            };
            match (&token.kind, self.index_position) {
                (Kind::Pair { numbers: [one, other], .. }, None) => log.extend([term(*one)?, term(*other)?]),
                (Kind::Entry { .. } | Kind::Pair { .. }, _) if has_plain_numbers => {
                    return Err(token.error(DIFFERS));
                }
                _ if log.is_empty() && at < 2 && is_sentinel(token) => {
                    notes.skip(std::slice::from_ref(token))
                }
                (Kind::Pair { numbers, .. }, Some(position)) => log.push(term(numbers[1 - position])?),
                (Kind::Number(digits), _)
                    if !digits.contains('0') && (self.is_compact || digits.len() > 2) =>
                {
                    log.extend(digits.bytes().map(|digit| u64::from(digit - b'0')));
                }
                (Kind::Number(_) | Kind::Entry { .. }, _) => log.push(term(token.kind.term().unwrap_or(0))?),
                (Kind::Open, _) if tokens[at + 1].kind == Kind::Close => log.push(0),
                (Kind::Blank, _) => log.push(0),
                (Kind::Open | Kind::Close, _) => {}
                _ => {
                    return Err(
                        token.error("this sign is no term. Leave it out, or write _ for a missing entry")
                    );
                }
            }
            notes.commands.place(token, id, last(log));
            if log.len() > ENTRIES_MAX {
                return Err(token.error(format!("a log can have at most {ENTRIES_MAX} entries here")));
            }
        }
        Ok(())
    }
}

const DIFFERS: &str = "this entry differs from the others. Write each as the number of its term";

/// Returns the index with which all logs begin, if they have indexes, and checks that these count up.
fn first_index(logs: &[&[&Token]], position: Option<usize>) -> Result<Option<u64>, ReadError> {
    let index_of = |token: &Token| match token.kind {
        Kind::Pair { numbers, .. } => Some(numbers[position?]),
        Kind::Entry { index, .. } => index,
        _ => None,
    };
    let all = logs.iter().flat_map(|log| entries(log)).filter(|it| !is_sentinel(it));
    let Some(first) = all.filter_map(index_of).next() else { return Ok(None) };
    let are_single = logs.iter().all(|log| entries(log).count() <= 1);
    for log in logs {
        let places =
            log.iter().filter(|it| it.kind == Kind::Blank || (it.kind.is_number() && !is_sentinel(it)));
        for (offset, token) in (0..).zip(places).filter(|(_, token)| token.kind != Kind::Blank) {
            let (index, expected) =
                (index_of(token).ok_or_else(|| token.error(DIFFERS))?, first.saturating_add(offset));
            if are_single && index > 1 {
                return Err(token.error(WHOLE_LOGS));
            } else if index != expected {
                return Err(token.error(format!(
                    "this entry should have index {expected}. Write each log in order and from the same index, or only its terms"
                )));
            }
        }
    }
    Ok(Some(first))
}

/// Returns whether the index is first in a remark such as `(term, index)`.
fn legend(skipped: &[Token]) -> Option<bool> {
    let is_index_and_term =
        |one: &Token, other: &Token| one.kind.is_any(words::INDEX) && other.kind.is_any(words::TERM);
    skipped.windows(2).find_map(|pair| {
        let is_first = is_index_and_term(&pair[0], &pair[1]);
        (is_first || is_index_and_term(&pair[1], &pair[0])).then_some(is_first)
    })
}

/// Splits off a number that brackets set apart from a log, as in `1 1 (2)`, `2 [1 1]` and `[1 1] 2`.
fn number_apart<'a, 't>(tokens: &'a [&'t Token]) -> Option<(&'t Token, &'a [&'t Token])> {
    let is_plain = |token: &Token| matches!(token.kind, Kind::Number(_) | Kind::Entry { index: None, .. });
    let is_list =
        |token: &Token| matches!(token.kind, Kind::Open | Kind::Pair { list_sign: Some('[' | '('), .. });
    match tokens {
        [log @ .., open, number, _]
            if open.kind == Kind::Open
                && is_plain(number)
                && log.iter().all(|it| it.kind.is_number())
                && !log.is_empty() =>
        {
            Some((number, log))
        }
        [number, list, ..] if is_plain(number) && is_list(list) => Some((number, &tokens[1..])),
        [log @ .., number]
            if is_plain(number) && log.last().is_some_and(|it| it.kind == Kind::Close || is_pair(it)) =>
        {
            Some((number, log))
        }
        _ => None,
    }
}

/// Many programs keep an entry of term 0 before the first real one.
fn is_sentinel(token: &Token) -> bool {
    matches!(token.kind, Kind::Entry { term: 0, index: None | Some(0) } | Kind::Pair { numbers: [0, 0], .. })
}

fn is_pair(token: &Token) -> bool {
    matches!(token.kind, Kind::Pair { .. })
}

fn entries<'a>(log: &'a [&Token]) -> impl Iterator<Item = &'a Token> {
    log.iter().copied().filter(|token| token.kind.is_number())
}
