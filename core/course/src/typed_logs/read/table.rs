//! Turns a table into a line for each server. It may have a row for each server, a column for each server, or a row
//! for each entry.

use super::cells::{Column, Delimiter, Row};
use super::notes::Notes;
use super::punctuation::remark;
use super::row::{entry, heading, is_blank, log_in_cell};
use super::tokens::{Gap, Kind, Token};
use super::{ReadError, WHOLE_LOGS, words};

/// A table with a header.
pub(super) struct Table {
    header: Row,
    columns: Vec<Column>,
    rows: Vec<Row>,
    /// The number of lines that it takes.
    pub(super) height: usize,
}

impl Table {
    /// Returns the table with which these lines begin.
    pub(super) fn find(lines: &[Vec<Token>]) -> Option<Table> {
        Delimiter::ALL.into_iter().find_map(|delimiter| Table::split_at(delimiter, lines))
    }

    fn split_at(delimiter: Delimiter, lines: &[Vec<Token>]) -> Option<Table> {
        let mut header = Some(delimiter.cells(&lines[0])).filter(|header| header.len() > 1)?;
        let has_spaces = matches!(delimiter, Delimiter::Spaces(_));
        let signs_of_data = if lines[0][0].kind.is_any(words::INDEX) { "|" } else { "|:=" };
        if has_spaces && lines[0].iter().any(|token| token.is(signs_of_data)) {
            return None;
        }
        if has_spaces && lines[0][0].column > lines.get(1)?[0].end {
            header.insert(0, Vec::new());
        }
        let columns = columns_of(&header)?;
        let is_grid = matches!(delimiter, Delimiter::Sign('|' | '\t'));
        let row = |line: &Vec<Token>| {
            let row = delimiter.cells_below(&header, line);
            let first = row.iter().find(|cell| !cell.is_empty())?;
            let is_prose = line
                .windows(3)
                .take(2)
                .any(|run| run.iter().all(|it| it.kind.is_word() && it.gap == Gap::Space));
            let is_row = match Column::of(first) {
                _ if is_grid && row.len() > 1 => true,
                Some(Column::Entries(_)) => true,
                Some(Column::Server) => !is_prose && (row.len() > 1 || line.len() == 1),
                head => head.is_some() && row.len() > 1 && !is_prose,
            };
            is_row.then_some(row)
        };
        let table = Table { height: 2, header: header.clone(), columns, rows: vec![row(lines.get(1)?)?] };
        let whole = |mut table: Table| {
            table.rows.extend(lines[2..].iter().map_while(row));
            Table { height: 1 + table.rows.len(), ..table }
        };
        let start = table.rows[0].iter().position(|cell| !cell.is_empty())?;
        let below = Column::of(&table.rows[0][start]);
        let heads = &table.columns[1..];
        let may_name =
            |head: &Column| matches!(head, Column::Server | Column::Flags | Column::Untitled | Column::Other);
        let has_indexes_down =
            table.columns[0] == Column::Indexes && matches!(below, Some(Column::Entries(_)));
        if heads.contains(&Column::Server) || (has_indexes_down && heads.iter().all(may_name)) {
            let is_sentence = heads.contains(&Column::Other) && !has_indexes_down && !is_grid;
            return (!is_sentence && table.first_index().is_none() && below != Some(Column::Server))
                .then(|| whole(table).transposed())?;
        }
        table.has_header(delimiter, start, below == Some(Column::Server)).then(|| whole(table))
    }

    /// Tells a header from a title or a log. The first row begins in the column `start`.
    fn has_header(&self, delimiter: Delimiter, start: usize, is_above_server: bool) -> bool {
        let Some([first, others @ ..]) = self.columns.get(start..) else { return false };
        let has = |column| self.columns.contains(&column);
        let has_facts = has(Column::Terms) || has(Column::LastEntries);
        let has_logs = has(Column::Logs) || self.first_index().is_some();
        if self.columns[..start].iter().any(|column| *column != Column::Untitled) {
            return false;
        }
        let has_unknown = is_above_server && others.contains(&Column::Other);
        match (delimiter, first) {
            (Delimiter::Spaces(Gap::Space), _) if !self.has_only_counters() => false,
            // With only logs below it, the lines can be read without their alignment.
            (Delimiter::Spaces(_), _) if !has_facts && !has_unknown => false,
            (_, Column::Names | Column::Indexes | Column::Untitled) => has_logs || has_facts || has_unknown,
            (_, Column::Terms) => has(Column::Indexes) || has(Column::Names),
            // `ann | 1 | 2` may be a log.
            (_, Column::Other | Column::States | Column::Logs) if self.first_index().is_some() => {
                has_facts || has_unknown
            }
            // A title may have a comma too.
            (Delimiter::Sign(','), Column::Other)
                if self.header.iter().flatten().any(|it| it.kind.is_any(&["the", "a", "and"])) =>
            {
                false
            }
            (_, Column::Other | Column::States) => has_logs || has_facts || has_unknown,
            _ => has(Column::Names) && has_logs,
        }
    }

    /// Returns whether each unknown head is a word such as `commitIndex`. Otherwise, the line may be a sentence.
    fn has_only_counters(&self) -> bool {
        let mut heads = self.header.iter().zip(&self.columns);
        heads.all(|(head, column)| *column != Column::Other || head[0].kind.is_any(words::NUMBERED))
    }

    fn transposed(mut self) -> Option<Table> {
        if matches!(self.columns[0], Column::Server | Column::Flags) {
            for (index, row) in (1..).zip(&mut self.rows) {
                row.insert(0, vec![self.header[0][0].with(Kind::Number(u64::to_string(&index)))]);
            }
            self.header.insert(0, Vec::new());
        }
        self.rows.insert(0, self.header);
        let column = |at: usize| -> Row {
            self.rows.iter().map(|row| row.get(at).cloned().unwrap_or_default()).collect()
        };
        let (header, width) = (column(0), self.rows.iter().map(Vec::len).max()?);
        let mut columns = columns_of(&header)?;
        columns[0] = Column::Names;
        Some(Table { header, columns, rows: (1..width).map(column).collect(), height: self.height })
    }

    pub(super) fn first_index(&self) -> Option<u64> {
        self.columns.iter().find_map(|it| if let Column::Entries(index) = it { Some(*index) } else { None })
    }

    fn position(&self, column: Column) -> Option<usize> {
        self.columns.iter().position(|other| *other == column)
    }

    /// Returns a line for each server.
    pub(super) fn lines(mut self, notes: &mut Notes) -> Result<Vec<Vec<Token>>, ReadError> {
        let has_logs = self.position(Column::Logs).is_some() || self.first_index().is_some();
        if let (false, Some(last)) = (has_logs, self.position(Column::LastEntries)) {
            return Err(self.header[last][0].error(WHOLE_LOGS));
        }
        if let Some(at) = self.position(Column::Logs)
            && let Some(head) = self.header[at].iter().find(|word| word.kind.is_any(&["entries"]))
            && self.rows.iter().all(|row| row.len() <= self.columns.len())
            && self.rows.iter().filter_map(|row| row.get(at)).all(|cell| cell.len() <= 1)
        {
            return Err(head
                .error("this column may count the entries. Call it Log, and write the term of each entry"));
        }
        for (head, column) in self.header.iter().zip(&self.columns) {
            let is_used = |token: &Token| match &token.kind {
                _ if matches!(column, Column::Other | Column::LastEntries | Column::Server) => false,
                Kind::Sign(_) => token.is("#?:/\\()[]"),
                kind => {
                    kind.is_number() || head.len() == 1 || words::is_known(kind) || kind.is_any(words::INDEX)
                }
            };
            notes.skipped.extend(head.iter().filter(|token| !is_used(token)).cloned());
        }
        if let (false, Some(index), Some(term)) =
            (has_logs, self.position(Column::Indexes), self.position(Column::Terms))
        {
            return self.lines_of_entries([index, term], notes);
        }
        let is_filled = |at: &usize| self.rows[0].get(*at).is_some_and(|cell| !cell.is_empty());
        let names =
            self.position(Column::Names).or_else(|| (0..self.columns.len()).find(is_filled)).unwrap_or(0);
        self.columns[names] = Column::Names;
        if let [Column::Names, only @ (Column::Other | Column::Untitled)] = &mut self.columns[..] {
            // Below a head in another language, rows of numbers can only be logs.
            let is_log = |cell: &Vec<Token>| cell.iter().filter(|token| token.kind.is_number()).count() > 1;
            if self.rows.iter().flatten().any(is_log) {
                *only = Column::Logs;
            }
        }
        for pair in self.rows.windows(2).filter(|pair| pair[1].get(names).is_some_and(|it| is_command(it))) {
            for (entry, command) in pair[0].iter().zip(&pair[1]).filter(|(entry, _)| !entry.is_empty()) {
                notes.commands.note(&entry[0], command);
            }
        }
        self.rows.iter().map(|row| self.line_of_server(row, names, notes)).collect()
    }

    fn line_of_server(&self, row: &Row, names: usize, notes: &mut Notes) -> Result<Vec<Token>, ReadError> {
        let Some(first) = row.iter().flatten().next() else { return Ok(Vec::new()) };
        let name = row.get(names).map_or(&[][..], Vec::as_slice);
        if name.first().is_some_and(|word| word.kind.is_in(&[words::COMMAND, words::NUMBERED])) {
            notes.skip(&row.concat());
            return Ok(Vec::new());
        }
        let (mut line, mut state) = (heading(name, first, notes), Vec::new());
        // A log may spill over into further cells.
        let logs = self.position(Column::Logs).unwrap_or(usize::MAX);
        let surplus = row.len().saturating_sub(self.columns.len());
        let mut is_in_log = false;
        for at in 0..row.len().max(self.columns.len()) {
            let cell = row.get(at).map_or(&[][..], Vec::as_slice);
            let head = if at > logs { at.saturating_sub(surplus).max(logs) } else { at };
            let column = self.columns.get(head).copied().unwrap_or(Column::Untitled);
            is_in_log = head == logs || (is_in_log && column == Column::Untitled);
            match column {
                _ if head == names => {}
                _ if is_blank(cell) => {
                    line.extend(
                        (is_in_log || matches!(column, Column::Entries(_))).then(|| first.with(Kind::Blank)),
                    );
                }
                _ if is_in_log => line.extend(log_in_cell(cell, notes)),
                Column::Entries(_) => line.push(entry(cell, notes)?),
                Column::Logs => {
                    return Err(cell[0].error("this is a second log in its row. Keep one column of logs"));
                }
                Column::Terms | Column::Flags => {
                    let key = self.header[head]
                        .iter()
                        .take_while(|it| it.kind.is_word())
                        .map(|it| cell[0].with(it.kind.clone()));
                    let phrase: Vec<Token> =
                        key.chain([cell[0].with(Kind::Sign('='))]).chain(cell.to_vec()).collect();
                    state.extend(remark(&phrase, notes));
                }
                Column::Untitled if cell[0].kind.is_number() && at > names => {
                    return Err(cell[0].error("this column has no head. Write its index above it"));
                }
                Column::States | Column::Untitled => {
                    state.extend(remark(&cell[usize::from(cell[0].is("←"))..], notes))
                }
                _ => notes.skip(cell),
            }
        }
        line.extend(state);
        Ok(line)
    }

    /// Reads a table with a row for each entry. `columns` are those of its index and its term.
    fn lines_of_entries(&self, columns: [usize; 2], notes: &mut Notes) -> Result<Vec<Vec<Token>>, ReadError> {
        let names = self.position(Column::Names).or((!columns.contains(&0)).then_some(0));
        let (mut lines, mut current) = (Vec::<Vec<Token>>::new(), 0);
        for row in &self.rows {
            let Some(first) = row.iter().flatten().next() else { continue };
            let number = |at: usize| row.get(at).filter(|cell| cell.len() == 1)?[0].kind.term();
            let [index @ Some(_), Some(term)] = columns.map(number) else {
                return Err(first.error("this row needs one index and one term"));
            };
            let name = names.and_then(|at| row.get(at)).map_or(&[][..], Vec::as_slice);
            if !name.is_empty() || lines.is_empty() {
                let heading = heading(name, first, notes);
                let is_same =
                    |line: &Vec<Token>| line.iter().zip(&heading).all(|(one, other)| one.kind == other.kind);
                current = lines.iter().position(is_same).unwrap_or(lines.len());
                lines.extend((current == lines.len()).then_some(heading));
            }
            lines[current].push(row[columns[1]][0].with(Kind::Entry { term, index }));
            if let Some((_, command)) = self.header.iter().zip(row).find(|(head, _)| is_command(head)) {
                notes.commands.note(&row[columns[1]][0], command);
            }
            (0..row.len())
                .filter(|at| !columns.contains(at) && Some(*at) != names)
                .for_each(|at| notes.skip(&row[at]));
        }
        Ok(lines)
    }
}

fn is_command(head: &[Token]) -> bool {
    head.first().is_some_and(|word| word.kind.is_any(words::COMMAND))
}

/// `None` unless each cell is a head, and the indexes among them count up.
fn columns_of(header: &Row) -> Option<Vec<Column>> {
    let columns: Vec<Column> = header.iter().map(|head| Column::of(head)).collect::<Option<_>>()?;
    let indexes =
        columns.iter().filter_map(|it| if let Column::Entries(index) = it { Some(*index) } else { None });
    indexes.is_sorted_by(|one, next| one.checked_add(1) == Some(*next)).then_some(columns)
}
