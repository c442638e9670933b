//! Reads the cells of one row of a table.

use super::cells::{Column, Delimiter};
use super::entries::entry_in_cell;
use super::notes::{Choice, Notes};
use super::punctuation::interpret;
use super::tokens::{Gap, Kind, Token};
use super::{ReadError, words};

/// Reads a line that no header explains. If it has cells, an empty one is a missing entry.
pub(super) fn line_without_header(line: &[Token], notes: &mut Notes) -> Result<Vec<Token>, ReadError> {
    for sign in ['|', '\t', ';', ','] {
        let row = Delimiter::Sign(sign).cells(line);
        let row = &row[row.iter().take_while(|cell| cell.is_empty()).count()..];
        let [first, rest @ ..] = row else { continue };
        let numbers = |cell: &[Token]| {
            cell.iter().take_while(|it| !it.kind.is_word()).filter(|it| it.kind.is_number()).count()
        };
        let is_named = !matches!(Column::of(first), None | Some(Column::Entries(_) | Column::Untitled));
        let is_data = |cell: &Vec<Token>| is_blank(cell) || numbers(cell) > 0 || cell[0].is("{");
        // A spreadsheet may have written `1;1;2` for one log.
        if sign == ';'
            && !rest.is_empty()
            && row.iter().all(|cell| cell.len() == numbers(cell) && cell.len() < 2)
            && !notes.choose(Choice::SemicolonEndsLog, true)
        {
            return Ok(row
                .iter()
                .map(|cell| cell.first().cloned().unwrap_or(first[0].with(Kind::Blank)))
                .collect());
        }
        let is_title = if Column::of(first) == Some(Column::Server) {
            sign == ',' && matches!(rest, [only] if only.is_empty())
        } else {
            let is_empty_log = sign == '|' && first.len() == 1 && rest.iter().all(|cell| is_blank(cell));
            !is_empty_log && !rest.iter().flatten().any(|token| token.kind.is_number())
        };
        let has_hole = rest.iter().rev().skip_while(|cell| cell.is_empty()).any(Vec::is_empty);
        if !rest.first().is_some_and(is_data) || is_title || !(is_named || (has_hole && sign != ';')) {
            continue;
        }
        let mut found = if is_named { heading(first, &first[0], notes) } else { interpret(first, notes) };
        // Several tabs after a name only align the logs.
        let padding = rest.iter().take_while(|cell| sign == '\t' && is_named && cell.is_empty()).count();
        let is_hole = padding > 0 && padding < rest.len() && notes.choose(Choice::SpaceIsHole, false);
        for cell in &rest[if is_hole { 0 } else { padding }..] {
            let mut tokens = if is_blank(cell) {
                vec![first[0].with(Kind::Blank)]
            } else if is_named {
                log_in_cell(cell, notes)
            } else {
                interpret(cell, notes)
            };
            if numbers(cell) > 1 && rest.iter().any(|other| numbers(other) == 1) {
                return Err(cell[0].error(
                    "it is not clear which column has the log. Write a header, as in Server | Log | Term",
                ));
            }
            tokens.iter_mut().take(1).for_each(|token| token.gap = Gap::Break);
            found.extend(tokens);
        }
        return Ok(found);
    }
    Ok(interpret(line, notes))
}

/// Returns the start of the line for a row. The row `Term` of a table of indexes is a log without a name.
pub(super) fn heading(name: &[Token], origin: &Token, notes: &mut Notes) -> Vec<Token> {
    let mut line = interpret(name, notes);
    line.pop_if(|last| last.kind.is_label());
    if line.iter().all(|token| token.kind.is_any(&["term"])) {
        line = vec![origin.with(Kind::Word("log".to_owned()))];
    }
    line.push(Token { gap: Gap::Break, ..origin.with(Kind::Label(':')) });
    line
}

/// Reads a cell with entries. It cannot hold several logs, so a slash between numbers joins a pair.
pub(super) fn log_in_cell(cell: &[Token], notes: &mut Notes) -> Vec<Token> {
    let mut cell = cell.to_vec();
    if !cell.iter().any(|token| matches!(Column::of(std::slice::from_ref(token)), Some(Column::Server))) {
        cell.iter_mut()
            .filter(|it| it.is("/") && it.gap == Gap::None)
            .for_each(|it| it.kind = Kind::Sign('@'));
    }
    interpret(&cell, notes)
}

/// Reads a cell below an index.
pub(super) fn entry(cell: &[Token], notes: &mut Notes) -> Result<Token, ReadError> {
    let (own, mark) = cell.split_at(
        cell.iter().skip(1).position(|it| it.is("(") || it.is(words::MARKS)).map_or(cell.len(), |at| at + 1),
    );
    if let [_, term @ Token { kind: Kind::Entry { .. }, .. }, _] = mark {
        notes.names_terms = true;
        notes.skip_command(term, own);
        return Ok(term.clone());
    }
    notes.skip(mark);
    if mark.iter().any(|it| it.is("=←")) {
        notes.commands.note(&cell[0], mark);
    }
    entry_in_cell(own, notes)
        .ok_or_else(|| cell[0].error("this cell is no entry. Write the number of its term"))
}

pub(super) fn is_blank(cell: &[Token]) -> bool {
    let text: String = cell.iter().map(Token::text).collect();
    cell.iter().all(|token| token.is("-_."))
        || Kind::Word(text).is_in(&[words::EMPTY, &["n/a", "na", "nan", "(empty)"]])
}
