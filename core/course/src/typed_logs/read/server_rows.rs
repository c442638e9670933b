//! Finds the rows that give a server its log. Where a line stops being a row, the rest of it is skipped.
//!
//! ```text
//! line = [title] (name+ facts)+    Leader S1: 1 1      S1 has 1 2, S2 and S3 have 1
//!      | facts                     1 1 2 (down)        or, below `S1:`, more of that row
//! ```

use super::facts::{Facts, follows};
use super::notes::Notes;
use super::segments::Segment;
use super::tokens::{Gap, Kind, Token, begins_with_count};
use super::unnamed::{split_logs, without_heading};
use super::{ReadError, WHOSE_LOG, words};

const ABOUT_WHOM: &str =
    "it is not clear whom this is about. Write each name first, as in S1 (term 3): 1 1 2";

/// What a text says in one place about a server, or about several with the same log.
pub(super) struct ServerRow<'t> {
    /// Where it begins.
    pub(super) start: &'t Token,
    /// It is empty for a log without a name.
    pub(super) names: Vec<&'t Token>,
    /// The mark of a list before it, which may also be its name.
    pub(super) mark: Option<&'t Token>,
    /// What its title, its own line and the lines below say.
    pub(super) parts: Vec<Facts<'t>>,
    /// The colon of a line such as `S1:`. Without entries, its log is then empty.
    pub(super) heading: Option<&'t Token>,
    /// Whether it is a row only if it has a log, which may stand below `S1 has the log:`.
    pub(super) needs_log: bool,
    /// Why it cannot be read.
    pub(super) error: Option<ReadError>,
    pub(super) tokens: Vec<&'t Token>,
}

impl<'t> ServerRow<'t> {
    fn new(start: &'t Token, tokens: &'t [Token]) -> ServerRow<'t> {
        ServerRow {
            start,
            names: Vec::new(),
            mark: None,
            parts: Vec::new(),
            heading: None,
            needs_log: false,
            error: None,
            tokens: tokens.iter().collect(),
        }
    }

    pub(super) fn has_log(&self) -> bool {
        self.parts.iter().any(Facts::has_log)
    }

    /// Returns whether tokens without a name, which give `facts`, are more of this row.
    fn is_continued_by(&self, tokens: &[Token], facts: &Facts) -> bool {
        let first = &tokens[0];
        // `S1 S2 S3` may be the head of a table that has a log in each column.
        let has_subject = self.names.len() == 1 || self.heading.is_some();
        if !has_subject || self.error.is_some() {
            return false;
        }
        // `Follower: 1` below `S1:` begins a new row.
        if first.kind.is_any(words::FOLLOWER) {
            return false;
        }
        // `1 1 2` below `S1:`
        if facts.has_log() {
            return !self.has_log();
        }
        // `Term 3:` is the title of what follows.
        if !facts.has_state() || tokens[tokens.len() - 1].kind.is_label() {
            return false;
        }
        // `term: 3` belongs to a block that begins with `S3:`. After `S3: 1 1`, it may be about all servers, unless it
        // is indented.
        let is_field = tokens.iter().any(|token| token.kind.is_label());
        let mut entries = self.parts.iter().flat_map(|part| part.entries.iter().flatten());
        let is_block = entries.all(|entry| entry.line != self.start.line);
        first.line == self.start.line
            || first.column > self.start.column
            || !self.has_log()
            || (is_field && is_block)
    }
}

/// Returns the rows of a text. Each line comes as its segments.
pub(super) fn server_rows<'t>(
    lines: &'t [Vec<Segment<'t>>],
    notes: &mut Notes,
) -> Result<Vec<ServerRow<'t>>, ReadError> {
    let has_one_row = lines.iter().flatten().filter(|segment| has_lists(&segment.tokens)).count() == 1;
    let mut finder = Finder { notes, has_one_row, rows: Vec::new() };
    for line in lines {
        finder.read_line(line)?;
    }
    Ok(finder.rows)
}

struct Finder<'t, 'n> {
    notes: &'n mut Notes,
    /// Whether only one segment has lists.
    has_one_row: bool,
    rows: Vec<ServerRow<'t>>,
}

impl<'t> Finder<'t, '_> {
    fn read_line(&mut self, line: &'t [Segment<'t>]) -> Result<(), ReadError> {
        for (at, segment) in line.iter().enumerate() {
            let tokens = &segment.tokens[..];
            let rest = match first_name(tokens) {
                Some(name) if !segment.is_question() => self.read_named(segment, name),
                None if !segment.is_prose && self.read_nameless(tokens)? => &[],
                _ => tokens,
            };
            if rest.is_empty() {
                continue;
            }
            // Without the log in `New leader: 1 1 2`, the answers about the others would be wrong.
            let unread = if rest.len() == tokens.len() { &line[at..] } else { &line[at + 1..] };
            if let Some(last) = unread.last().filter(|last| ends_like_row(last)) {
                return Err(last.tokens[0].error(WHOSE_LOG));
            }
            // In `matchIndex: S2 = 3; S3 = 2`, the label also holds for S3.
            let is_unread =
                |token: &&Token| rest.len() == tokens.len() || token.position() >= rest[0].position();
            self.notes.skipped.extend(segment.written.iter().filter(is_unread).cloned());
            for later in &line[at + 1..] {
                self.notes.skip(later.written);
            }
            break;
        }
        Ok(())
    }

    /// Reads the rows of a segment whose first name is at this position. Returns the tokens after the last row.
    fn read_named(&mut self, segment: &'t Segment<'t>, first_name: usize) -> &'t [Token] {
        let (opening, mut rest) = segment.tokens.split_at(first_name);
        let title = title(opening);
        if title.is_none() && !is_prefix_of_output(opening, rest) && !is_noun_of_row(opening, rest) {
            return &segment.tokens;
        }
        let first_row = self.rows.len();
        while let Some((mut row, after)) = named_row(rest) {
            row.mark = segment.mark;
            self.rows.push(row);
            rest = after;
        }
        let Some((row, others)) = self.rows[first_row..].split_first_mut() else { return &segment.tokens };
        match title {
            // In `Leader S1: 1, S2: 1`, the title may be about the first server or about all of them.
            Some(title) if title.has_state() && !others.is_empty() => {
                row.error = Some(opening[0].error(ABOUT_WHOM));
                row.parts.clear();
            }
            Some(title) => {
                row.parts.insert(0, title);
                row.tokens.extend(opening);
            }
            None => self.notes.skip(opening),
        }
        rest
    }

    /// Reads more of the last row, or logs without names. Returns whether the tokens are either.
    fn read_nameless(&mut self, tokens: &'t [Token]) -> Result<bool, ReadError> {
        let first = &tokens[0];
        let logs = without_heading(tokens);
        if is_sentence(tokens, logs) {
            return Ok(false);
        }
        let facts = match (Facts::read(logs), self.rows.last_mut()) {
            (Ok(facts), Some(row)) if row.is_continued_by(tokens, &facts) => {
                row.parts.push(facts);
                row.tokens.extend(tokens);
                return Ok(true);
            }
            (facts, _) => facts,
        };

        let is_follower = first.kind.is_any(words::FOLLOWER);
        let has_number_as_name =
            matches!(tokens, [number, label, _, ..] if number.kind.is_number() && label.kind.is_label());
        match facts {
            // `T1: 1 2`
            Ok(_) if has_number_as_name => return Err(first.error(WHOSE_LOG)),
            // `1 1 2`
            Ok(facts) if facts.has_log() => self.add_unnamed_logs(logs, first)?,
            // `Follower:` may have its log on the next line.
            Ok(_) if logs.is_empty() && is_follower => {
                self.rows.push(ServerRow { heading: tokens.last(), ..ServerRow::new(first, tokens) });
            }
            // The logs of `[1] (down) [1 2]` can only be read one by one.
            Err(_) if logs[0].kind.begins_log() => self.add_unnamed_logs(logs, first)?,
            // `Follower: unknown`
            Err(error) if is_follower && tokens.iter().any(|token| token.kind.is_label()) => {
                return Err(error);
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Adds a row without a name for each log in the tokens.
    fn add_unnamed_logs(&mut self, tokens: &'t [Token], start: &'t Token) -> Result<(), ReadError> {
        for log in split_logs(tokens, start, self.has_one_row, self.notes) {
            let facts = Facts::read(log)?;
            if facts.has_log() {
                self.rows.push(ServerRow { parts: vec![facts], ..ServerRow::new(start, log) });
            } else {
                self.notes.skip(log);
            }
        }
        Ok(())
    }
}

/// Reads the row with which the tokens begin, and returns it with the tokens after it. `None` if they begin with a
/// sentence such as `S1 crashes`, or are empty.
fn named_row(tokens: &[Token]) -> Option<(ServerRow<'_>, &[Token])> {
    let start = tokens.first()?;
    // `S1, S2 and S3: 1 1`
    let names_end =
        tokens.iter().take_while(|token| token.kind.is_name() || token.kind.is_any(&["and"])).count();
    let (own, after) = tokens.split_at(row_length(tokens, names_end));
    let (names, said) = own.split_at(names_end);
    // `Server 4 and 5 are down`
    if begins_with_count(said) {
        return None;
    }

    let mut row = ServerRow::new(start, own);
    row.names = names.iter().filter(|token| token.kind.is_name()).collect();
    let heading = said.last().filter(|last| matches!(last.kind, Kind::Label(':' | '=')));
    match Facts::read(said) {
        Ok(facts) if facts.has_log() || heading.is_some() || begins_like_row(said) => {
            row.heading = heading;
            row.needs_log = !begins_like_row(said);
            row.parts.push(facts);
        }
        Err(error) if begins_like_row(said) => row.error = Some(error),
        _ => return None,
    }
    // In `S1: 1 1, Leader S2: 1`, the role may belong to either server.
    if let Some(role) = said.last().filter(|last| last.kind.is_any(words::LEADER))
        && after.first().is_some_and(|name| name.gap == Gap::Space)
    {
        row.error = Some(role.error(ABOUT_WHOM));
        row.parts.clear();
    }
    Some((row, after))
}

/// Returns the position of the name with which the next row begins, as `S2` does in `S1: 1 2, S2: 1`.
fn row_length(tokens: &[Token], names_end: usize) -> usize {
    for at in (names_end..tokens.len()).filter(|at| tokens[*at].kind.is_name()) {
        let before = &tokens[at - 1].kind;
        // `S2 = S1`, `votedFor: S1`
        let is_value = matches!(before, Kind::Label(':' | '='));
        // `matchIndex: S2 = 3, S3 = 2`
        if is_value && tokens.get(at + 1).is_some_and(|next| next.kind.is_label()) {
            break;
        }
        // `same as S1`, `1 behind S1`
        let is_object =
            before.is_any(&["as", "like"]) || (before.is_unknown_word() && tokens[at].gap == Gap::Space);
        if !is_value && !is_object {
            return at;
        }
    }
    tokens.len()
}

/// Returns whether the tokens after a name are meant as a row, although they give no log.
fn begins_like_row(said: &[Token]) -> bool {
    let Some((first, rest)) = said.split_first() else { return true };
    // `S1: unknown`, `S1 1 x 2`, `S1 term=3`
    if !first.kind.is_word() || rest.first().is_some_and(|next| next.kind.is_label()) {
        return true;
    }
    // `S1 has 1 x 2`, but not `S1 has 3 votes`.
    if first.kind.is_any(words::HAS) {
        return rest.first().is_some_and(|next| next.kind.begins_log()) && !begins_with_count(rest);
    }
    // `S1 (crashed)` and `S1 leader`, but not `S1 crashed`.
    let is_remark = !first.continues_sentence() && words::is_known(&first.kind);
    is_remark || first.kind.is_in(&[words::LEADER, words::FOLLOWER, words::LOG])
}

/// Returns whether a segment ends with a colon and terms, after a label that is not known to mean other numbers.
fn ends_like_row(segment: &Segment) -> bool {
    use words::{COMMAND, ID, INDEX, NUMBERED, SERVERS, TERM};
    let tokens = &segment.tokens;
    let Some(colon) = tokens.iter().rposition(|token| token.kind == Kind::Label(':')) else { return false };
    let label = &tokens[..colon];
    // The word in the middle of `New leader of term 3` does not say what follows.
    let mut outer_words = label.first().into_iter().chain(label.last());
    let is_known = label.iter().any(|word| word.kind.is_any(NUMBERED))
        || outer_words.any(|word| word.kind.is_in(&[COMMAND, ID, INDEX, SERVERS, TERM]));
    // `Suppose S4 has log: 1 2` is a sentence, and `Acks: S4: 2` a field.
    let is_about_server = label.iter().any(|token| token.kind.is_name())
        && label.iter().any(|token| is_verb(token) || token.kind.is_label());
    let said = &tokens[colon + 1..];
    let has_terms = said.iter().any(|token| token.kind.is_number())
        && Facts::read(said).is_ok_and(|facts| facts.has_log() && facts.skipped.is_empty());
    has_terms && !is_known && !is_about_server
}

/// Returns the position of the first name that is not a value, as `S1` is in `votedFor: S1`.
fn first_name(tokens: &[Token]) -> Option<usize> {
    (0..tokens.len()).find(|&at| tokens[at].kind.is_name() && !follows(&tokens[..at], &[words::VOTED_FOR]))
}

/// Reads what stands before the first name, as in `Leader S1: 1`, `Logs: S1: 1` and `{"S1": [1]}`. `None` if it is
/// anything else, such as `matchIndex:` or `Term 2:`.
fn title(opening: &[Token]) -> Option<Facts<'_>> {
    let facts = Facts::read(opening).ok().filter(|facts| !facts.has_log() && facts.skipped.is_empty())?;
    let Some(first) = opening.first().filter(|first| first.kind.is_word()) else { return Some(facts) };
    let is_label = facts.has_state() && opening.iter().any(|token| token.kind.is_label());
    // `The leader S1: 1`
    let is_title = begins_fact(&first.kind) || first.kind.is_any(&["the", "new"]);
    (is_title && !is_label).then_some(facts)
}

/// Recognises what a program prints before a row: `[INFO] S1: 1 2`, or any words before `S1 log=[1 2]`.
fn is_prefix_of_output(opening: &[Token], rest: &[Token]) -> bool {
    // `Suppose S4 has log: 1 2`
    if rest.get(1).is_some_and(is_verb) {
        return false;
    }
    let is_in_brackets = opening.first().is_some_and(|first| first.kind == Kind::Open);
    has_log_field(rest) || (is_in_brackets && !opening.iter().any(|word| word.kind.is_any(words::NUMBERED)))
}

/// Recognises the words before the name in `Process P1: 1 2` and `Log for S1: 1 2`.
fn is_noun_of_row(opening: &[Token], rest: &[Token]) -> bool {
    let is_noun = match opening {
        [noun] => noun.kind.is_unknown_word() && !noun.kind.is_any(words::NUMBERED),
        [log, preposition] => log.kind.is_any(words::LOG) && preposition.kind.is_any(words::PREPOSITION),
        _ => false,
    };
    is_noun && rest.get(1).is_some_and(|colon| colon.kind == Kind::Label(':'))
}

fn is_verb(token: &Token) -> bool {
    token.kind.is_in(&[words::IS, words::HAS])
}

fn has_log_field(tokens: &[Token]) -> bool {
    tokens.windows(2).any(|pair| pair[0].kind.is_any(words::LOG) && pair[1].kind.is_label())
}

/// Returns whether tokens without a name are not part of any row. `logs` is what follows their heading.
fn is_sentence(tokens: &[Token], logs: &[Token]) -> bool {
    // `Term 2 is over`, `3 servers fail`
    if tokens.iter().any(is_verb) || begins_with_count(logs) {
        return true;
    }
    // `commit=2 log=[1 1]`
    if has_log_field(tokens) && !logs.is_empty() {
        return false;
    }
    match logs {
        [] => false,
        // `5.4 Safety`, but `1 x` may be a mistyped log.
        [number, word, ..] if number.kind.begins_log() && word.kind.is_unknown_word() => {
            word.text().len() > 2
        }
        // `None of them`
        [empty, word, ..] if empty.kind.is_any(words::EMPTY) && word.kind.is_any(words::PREPOSITION) => true,
        // `matchIndex: 3, 2`, but not `Follower: unknown`.
        [first, ..] => {
            !first.kind.begins_log() && !begins_fact(&first.kind) && !tokens[0].kind.is_any(words::FOLLOWER)
        }
    }
}

/// Recognises the first word of `term: 3`, `role: leader` and `down`.
fn begins_fact(kind: &Kind) -> bool {
    use words::{DOWN, FOLLOWER, LEADER, LOG, SERVER, STATE, TERM, UP};
    kind.is_in(&[LOG, TERM, STATE, LEADER, FOLLOWER, SERVER, DOWN, UP, &["candidate", "current"]])
}

/// Recognises `[1] [1 2]`.
fn has_lists(tokens: &[Token]) -> bool {
    !tokens[0].kind.is_unknown_word()
        && tokens.iter().any(|token| matches!(token.kind, Kind::Open | Kind::Pair { .. }))
}
