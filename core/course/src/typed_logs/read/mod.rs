//! Reads logs as people write them: a row for each server, a table, or a program's output.
//!
//! Sentences decide nothing, because no list of words can tell a story from a state. Logs come only from rows and
//! tables. A state comes only from a remark in its server's row, or from one of the [`fixed_forms`].
//!
//! Answers about misread logs would look right. So each part of a text is used, reported as [`Skipped`], or refused
//! with its place. Where the text leaves a [`Choice`], a second pass takes the other answer; if that fits too and gives
//! other logs, it is reported as an [`Ambiguity`].
//!
//! A pass goes through [`split`](mod@split), [`fixed_forms`], [`table`], [`entries`], [`punctuation`], [`first_column`],
//! [`names`], [`indexes`], [`segments`](mod@segments), [`server_rows`](mod@server_rows), [`facts`],
//! [`used_rows`](mod@used_rows), [`servers`](mod@servers), [`whole_logs`], [`notation`] and [`counting`]. After an edit,
//! [`mod@write`] turns the logs into a text again.

mod cells;
mod commands;
mod counting;
mod entries;
mod facts;
mod first_column;
mod fixed_forms;
mod indexes;
mod names;
mod namesakes;
mod notation;
mod notes;
mod phrase;
mod punctuation;
mod row;
mod segments;
mod server_rows;
mod servers;
mod split;
mod table;
mod tokens;
mod unnamed;
mod used_rows;
mod whole_logs;
mod words;
mod write;

use std::collections::BTreeMap;
use std::fmt;

use mini_raft_protocol::EntryId;

pub use self::commands::CommandConflict;
use self::commands::PlacedCommands;
use self::first_column::mark_names;
use self::fixed_forms::FixedForm;
use self::indexes::take_indexes;
pub(super) use self::names::{final_name, is_systematic, name_of};
use self::names::{marks_without_colon, with_names};
use self::notes::Notes;
pub use self::notes::{Ambiguity, Choice, Skipped};
use self::punctuation::{interpret, without_comments, without_margin};
use self::row::line_without_header;
use self::segments::{Segment, segments};
use self::server_rows::server_rows;
use self::servers::servers;
use self::split::split;
use self::table::Table;
use self::tokens::{Gap, Kind, Token};
pub(super) use self::tokens::{WORD_MAX, shortened};
use self::used_rows::used_rows;
use self::write::write;
use super::TypedLogs;

const WHOLE_LOGS: &str =
    "this gives only the last entry of a log. The answers need whole logs: write them as in S1: 1 1 2";
const WHOSE_LOG: &str =
    "it is not clear whose log this is. Write each log on one line after its name, as in S1: 1 1 2";

/// The maximum length of a text, in bytes.
const TEXT_BYTES_MAX: usize = 10_000;

/// What a text says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reading {
    /// The logs. There are none if the text is blank.
    pub logs: TypedLogs,
    /// The index that the text gives the first entries, if any. The logs begin at index 1 in any case.
    pub first_index: Option<u64>,
    /// Whether a pair was read as index and term, or as term and index. `None` without pairs.
    pub index_is_first: Option<bool>,
    /// The parts of the text that were not used, in their order.
    pub skipped: Vec<Skipped>,
    /// The lines of which nothing was used, counted from 1. `skipped` quotes them too.
    pub unused_lines: Vec<usize>,
    /// The other readings that fit.
    pub ambiguities: Vec<Ambiguity>,
    /// An entry with two commands. The logs have only terms, so their own answers do not know of it.
    pub conflict: Option<CommandConflict>,
    /// The commands that the text gives its entries.
    pub commands: BTreeMap<EntryId, String>,
    placed_commands: PlacedCommands,
}

impl Reading {
    /// Returns a text for `edited`, a changed copy of these logs. It keeps the commands and the indexes of the entries.
    pub fn text_for(&self, edited: &TypedLogs) -> String {
        write(edited, self.first_index, &self.placed_commands)
    }
}

/// Why a text cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadError {
    /// The line, counted from 1.
    pub line: usize,
    /// The character in that line, counted from 1.
    pub column: usize,
    /// What is wrong, and how to fix it.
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
    /// Returns the first error. Logs that cannot exist are not an error.
    pub fn read(text: &str) -> Result<Reading, ReadError> {
        if text.len() > TEXT_BYTES_MAX {
            return Err(error_at_start("this text is too long. Paste only the part with the logs"));
        }

        let text = text.replace("\r\n", "\n");
        let lines = tokenize(&text);
        let mut notes = Notes::default();
        let (logs, first_index) = pass(&lines, &mut notes)?;
        if logs.servers.is_empty() && !text.trim().is_empty() {
            return Err(error_at_start(
                "there is no log yet. Begin a line with each server's name and terms, as in S1: 1 1 2",
            ));
        }

        // This comes first, because commands that conflict do not count as skipped.
        let conflict = notes.commands.conflict(&mut notes.skipped);
        let skipped: Vec<Skipped> =
            numbered_lines(&text).flat_map(|(line, text)| notes.skipped_in(text, line)).collect();
        let mut unused_lines: Vec<usize> = skipped.iter().map(|part| part.line).collect();
        unused_lines.dedup();
        unused_lines.retain(|line| !notes.used_lines.contains(line));
        let ambiguities = ambiguities(&lines, &logs, first_index, &notes.choices);
        Ok(Reading {
            logs,
            first_index,
            index_is_first: notes.likely_answer(Choice::IndexIsFirst),
            skipped,
            unused_lines,
            ambiguities,
            conflict,
            commands: notes.commands.by_entry(),
            placed_commands: notes.commands.by_place(),
        })
    }
}

fn error_at_start(cause: &str) -> ReadError {
    ReadError { line: 1, column: 1, cause: cause.to_owned() }
}

fn numbered_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..).zip(text.split(['\n', '\r', '\u{2028}']))
}

/// Returns the tokens of each line. Empty lines and the rules of tables are left out.
fn tokenize(text: &str) -> Vec<Vec<Token>> {
    let mut lines: Vec<Vec<Token>> = numbered_lines(text).map(|(line, text)| split(text, line)).collect();
    // In Markdown, the line above the rule `|--|--|` is the header, even if it has only numbers.
    let rule = numbered_lines(text).position(|(_, text)| text.contains("-|") || text.contains("- |"));
    if let Some(rule) = rule
        && rule > 0
        && is_rule(&lines[rule - 1], &lines[rule])
    {
        lines[rule].clear();
        name_indexes(&mut lines[rule - 1]);
    }
    // Spreadsheets write an empty row as its delimiters: `;;;`.
    lines.retain(|line| !without_margin(line).iter().all(|token| token.is_any_sign_of(",;\t|\"")));
    lines
}

/// Reads the lines again for each choice, with the opposite answer, and returns the readings that differ from `logs`.
fn ambiguities(
    lines: &[Vec<Token>],
    logs: &TypedLogs,
    first_index: Option<u64>,
    choices: &[(Choice, bool)],
) -> Vec<Ambiguity> {
    let mut ambiguities = Vec::new();
    for &(choice, taken) in choices {
        let mut notes = Notes { reversed: Some(choice), ..Notes::default() };
        if let Ok((other, other_first_index)) = pass(lines, &mut notes)
            && other != *logs
            && !other.servers.is_empty()
        {
            // The user has seen only the first index of the likely reading.
            let kept_index = if other_first_index == first_index { first_index } else { None };
            let other_text = write(&other, kept_index, &notes.commands.by_place());
            ambiguities.push(Ambiguity { choice, taken, other, other_text });
        }
    }
    ambiguities
}

/// Reads the lines once. Returns the logs, and the index that the text gives their first entries.
fn pass(text: &[Vec<Token>], notes: &mut Notes) -> Result<(TypedLogs, Option<u64>), ReadError> {
    let mut forms = Vec::new();
    let mut other_lines = Vec::new();
    for line in text {
        match FixedForm::read(line) {
            Some(form) => forms.push(form),
            None => other_lines.push(line.clone()),
        }
    }

    let text = without_comments(&other_lines, notes);
    let mut rest = &text[..];
    let mut lines: Vec<Vec<Token>> = Vec::new();
    // The first index of each table and of each row of indexes, with its place in the text.
    let mut starts = Vec::new();
    // Turn each layout into plain lines, so that the later steps need not know about tables.
    while let Some(line) = rest.first() {
        let mut height = bracket_height(rest);
        if height > 1 {
            // A list that spans several lines, from `S1: [` to `]`, is read as one line.
            lines.push(interpret(&rest[..height].concat(), notes));
        } else if let Some(table) = Table::find(rest) {
            if let Some(index) = table.first_index() {
                starts.push((index, &line[0]));
            }
            height = table.height;
            notes.used_lines.push(line[0].line);
            lines.extend(table.lines(notes)?);
        } else if line[0].kind.is_any(words::COMMAND)
            && let Some(above) = lines.last().filter(|above| is_row_of_terms(above))
        {
            note_row_of_commands(line, above, notes);
            notes.skip(line);
        } else {
            lines.push(line_without_header(line, notes)?);
        }
        rest = &rest[height..];
    }

    mark_names(&mut lines, notes)?;
    let list_marks = marks_without_colon(&lines);
    for line in &mut lines {
        *line = with_names(line);
    }
    lines.retain(|line| !line.is_empty());

    // Rows of indexes would be read as logs, so take them out. All must begin at the same index, unlike
    // `index 1 2` and `index 5 6`, because the logs are compared position by position.
    let index_rows = take_indexes(&mut lines, notes);
    for row in &index_rows {
        notes.used_lines.push(row[0].line);
        if let Some(index) = row[0].kind.value() {
            starts.push((index, &row[0]));
        }
    }
    let first_in_header = starts.first().map(|(index, _)| *index);
    if let Some((_, place)) = starts.iter().find(|(index, _)| Some(*index) != first_in_header) {
        return Err(
            place.error("these indexes begin elsewhere than the others. Write all logs from the same index")
        );
    }

    let segments: Vec<Vec<Segment>> = lines.iter().map(|line| segments(line)).collect();
    let rows = server_rows(&segments, notes)?;
    let rows = used_rows(&rows, &list_marks, notes);
    let indexes = index_rows.first().map_or(&[][..], Vec::as_slice);
    let (mut logs, first_in_entries) = servers(&rows, &forms, indexes, notes)?;
    for server in &mut logs.servers {
        server.name = final_name(&server.name);
    }
    Ok((logs, first_in_entries.or(first_in_header)))
}

/// Recognises `term: 1 1` and `S1 log: 1 1`.
fn is_row_of_terms(line: &[Token]) -> bool {
    line.iter().any(|token| token.kind.is_in(&[words::INDEX, words::LOG]))
        || line.first().is_some_and(|first| first.kind.is_any(words::TERM))
}

/// Gives the commands in a line such as `cmd x=1 y=2` to the entries above it, if there is one for each.
fn note_row_of_commands(line: &[Token], above: &[Token], notes: &mut Notes) {
    let entries: Vec<&Token> = above.iter().filter(|token| token.kind.is_number()).collect();
    let commands: Vec<&[Token]> = line.chunk_by(|_, next| next.gap == Gap::None).skip(1).collect();
    if commands.len() == entries.len() {
        for (entry, command) in entries.iter().zip(commands) {
            notes.commands.note(entry, command);
        }
    }
}

/// Returns the number of lines that it takes to close the brackets of the first one, or 1 if they stay open.
fn bracket_height(lines: &[Vec<Token>]) -> usize {
    let mut depth = 0;
    for (height, line) in (1..).zip(lines) {
        for token in line {
            if token.is_any_sign_of("[{") {
                depth += 1;
            } else if token.is_any_sign_of("]}") {
                depth -= 1;
            }
        }
        if depth <= 0 {
            return height;
        }
    }
    1
}

/// Returns whether a line is the rule below a header. Below `| 1 | 1 |`, the line `| - | - |` is an empty log.
fn is_rule(above: &[Token], line: &[Token]) -> bool {
    let is_below_log = above.iter().take(2).any(|token| token.kind.is_number());
    line.iter().all(|token| token.is_any_sign_of("|-:"))
        && (!is_below_log || line.iter().skip(1).all(|token| token.gap == Gap::None))
}

/// Turns `| 1 | 2 |` into `index 1 2`.
fn name_indexes(header: &mut Vec<Token>) {
    let begins_with_number = header.iter().take(2).any(|token| token.kind.is_number());
    let cells = header.iter().filter(|token| !token.is_any_sign_of("|"));
    if begins_with_number && (1..).zip(cells).all(|(index, cell)| cell.kind.value() == Some(index)) {
        header.retain(|token| !token.is_any_sign_of("|"));
        header.insert(0, header[0].with(Kind::Word("index".to_owned())));
    }
}
