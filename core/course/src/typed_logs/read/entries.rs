//! Finds the entries that are more than the number of a term, and skips their commands.
//!
//! ```text
//! entry = [type] open field+ close    (1, 2)   [2:T1]   Entry{term: 1, cmd: "x"}
//!       | atom sign atom              1-2   1.2   2@T1   t1i2
//!       | atom "(" atom ")"           2(T1)
//!       | atom ":" command            1:x=3
//! field = atom | key number | command
//! atom  = number | "T" number | "i" number
//! ```

use super::notes::{Choice, Notes};
use super::tokens::{Gap, Kind, Token, group_length, joined};
use super::words;

/// The number of tokens in `x=3`.
const ASSIGNMENT_LENGTH: usize = 3;

/// Replaces each entry that takes several tokens, such as `(1, x=3)` or `2@T1`, by one token. Commands go into the
/// notes.
pub(super) fn with_entries(tokens: &[Token], notes: &mut Notes) -> Vec<Token> {
    let mut found: Vec<Token> = Vec::new();
    let mut at = 0;
    // Where the last entry in brackets begins and ends.
    let mut previous = 0..0;
    while at < tokens.len() {
        let rest = &tokens[at..];
        // One separator may stand between neighbours: `(1, x), (2, y)`.
        let neighbour = if at <= previous.end + 1 { &tokens[previous.clone()] } else { &[] };
        let entry = if let Some((fields, length)) = bracketed(&found, neighbour, rest) {
            previous = at..at + length;
            Some((letter_as_command(&rest[..length], notes).unwrap_or(fields), length))
        } else {
            unbracketed(&found, rest, notes)
        };
        if let Some((fields, length)) = entry
            && let Some(kind) = fields.kind()
        {
            notes.names_terms |= fields.term.is_some();
            notes.skip_command(&rest[0], &fields.command);
            found.push(joined(kind, &rest[..length]));
            at += length;
        } else if is_assignment(rest)
            && let Some(last) = found.last().filter(|last| !last.is_any_sign_of("("))
        {
            // In `1 x=3`, the command belongs to the token before it.
            notes.skip_command(last, &rest[..ASSIGNMENT_LENGTH]);
            at += ASSIGNMENT_LENGTH;
        } else {
            // As a remark, the command in `1 (x=3)` is skipped later.
            if let [.., entry, _] = &found[..]
                && is_assignment(rest)
            {
                notes.commands.note(entry, &rest[..ASSIGNMENT_LENGTH]);
            }
            found.push(rest[0].clone());
            at += 1;
        }
    }
    found
}

/// Returns the entry that fills a cell of a table.
pub(super) fn entry_in_cell(cell: &[Token], notes: &mut Notes) -> Option<Token> {
    let inner = if group_length(cell) == Some(cell.len()) { &cell[1..cell.len() - 1] } else { cell };
    let fields = letter_as_command(cell, notes).or_else(|| Fields::read(inner))?;
    let kind = fields.kind()?;
    notes.names_terms = true;
    notes.skip_command(&cell[0], &fields.command);
    Some(joined(kind, cell))
}

/// Reads `(3, t=1)` like `(3, x=1)`, although its letter may also stand for the term or the index.
fn letter_as_command(entry: &[Token], notes: &mut Notes) -> Option<Fields> {
    let [_open, term, comma, command @ .., _close] = entry else { return None };
    let [letter, sign, _value] = command else { return None };
    let term = term.kind.value()?;
    let is_ambiguous =
        comma.is_any_sign_of(",") && letter.kind.is_any(&["t", "i"]) && sign.is_any_sign_of("=");
    if is_ambiguous && notes.choose(Choice::LetterIsCommand, true) {
        Some(Fields { term: Some(term), command: command.to_vec(), ..Fields::default() })
    } else {
        None
    }
}

/// The parts of an entry.
#[derive(Default)]
struct Fields {
    term: Option<u64>,
    index: Option<u64>,
    /// The numbers that do not say what they are.
    numbers: Vec<u64>,
    command: Vec<Token>,
    /// The sign with which it may also be a list of two terms.
    list_sign: Option<char>,
}

impl Fields {
    /// Reads the inside of an entry, such as `2, term: 1, x=3`. `None` if the tokens are more than one entry.
    fn read(mut rest: &[Token]) -> Option<Fields> {
        let mut fields = Fields::default();
        // After a number and its command, another bare number would begin the next entry: `[1:a 1:b]`.
        let mut has_all_numbers = false;
        while let Some(first) = rest.first() {
            let mut length = 1;
            if let Some((key, number, used)) = keyed(rest) {
                let field = if key == Key::Term { &mut fields.term } else { &mut fields.index };
                if field.is_some() {
                    return None;
                }
                *field = Some(number);
                length = used;
            } else if !has_all_numbers && let Some(number) = first.kind.value() {
                fields.numbers.push(number);
            } else if first.kind.is_word() || (first.is_any_sign_of("<") && rest.get(1)?.kind.is_word()) {
                length = command_length(rest);
                fields.command.extend_from_slice(&rest[..length]);
                has_all_numbers = !fields.numbers.is_empty();
            } else if !begins_with_separator(rest) {
                return None;
            }
            rest = &rest[length..];
        }
        Some(fields)
    }

    fn kind(&self) -> Option<Kind> {
        Some(match (self.term, self.index, &self.numbers[..]) {
            (Some(term), index, []) | (None, index, &[term]) => Kind::Entry { term, index },
            (Some(term), None, &[index]) => Kind::Entry { term, index: Some(index) },
            (None, None, &[one, other]) => Kind::Pair { numbers: [one, other], list_sign: self.list_sign },
            _ => return None,
        })
    }
}

/// A dash or a dot separates fields only if it has no space around it, as in `1-2`.
fn begins_with_separator(tokens: &[Token]) -> bool {
    tokens[0].is_any_sign_of(",:;|/@")
        || (tokens[0].is_any_sign_of("-.") && is_attached(tokens, 0) && is_attached(tokens, 1))
}

#[derive(PartialEq)]
enum Key {
    Term,
    Index,
}

/// Reads a number that says what it is, such as `T1`, `i2` or `term: 1`. The last result is the number of its tokens.
fn keyed(tokens: &[Token]) -> Option<(Key, u64, usize)> {
    let key = match &tokens.first()?.kind {
        // `T1` is already a single token.
        Kind::Entry { term, .. } => return Some((Key::Term, *term, 1)),
        kind if kind.is_in(&[words::TERM, &["t"]]) => Key::Term,
        kind if kind.is_in(&[words::INDEX, &["i"]]) => Key::Index,
        Kind::Word(word) => {
            let index = word.strip_prefix(['i', 'I'])?.parse().ok()?;
            return Some((Key::Index, index, 1));
        }
        _ => return None,
    };
    // A `:` or a `=` may stand between the key and its number.
    let number_at = if tokens.get(1)?.is_any_sign_of(":=") { 2 } else { 1 };
    let number = tokens.get(number_at)?.kind.value()?;
    Some((key, number, number_at + 1))
}

/// Returns the number of tokens of the command with which these begin. It ends at a comma, or where another field or
/// entry begins.
fn command_length(tokens: &[Token]) -> usize {
    let mut at = group_length(tokens).unwrap_or(1);
    while let Some(token) = tokens.get(at) {
        let before = &tokens[at - 1];
        // The 3 in `x=3` is an operand. The 2 in `x=3 2`, `put(x) 2` or `noop 2:y` is not.
        let is_operand = !before.kind.is_number()
            && !before.is_any_sign_of(">)")
            && !tokens.get(at + 1).is_some_and(|next| next.is_any_sign_of(":("));
        if token.is_any_sign_of(",|;@")
            || keyed(&tokens[at..]).is_some()
            || (token.kind.is_number() && !is_operand)
        {
            break;
        }
        at += group_length(&tokens[at..]).unwrap_or(1);
    }
    at
}

/// Reads the entry in brackets with which `rest` begins, and returns it with the number of its tokens.
/// `neighbour` is such an entry right before it, or empty.
///
/// The same brackets hold entries such as `(1, x=3)`, remarks such as `(2 entries)`, and the state of a server such as
/// `(term 3, stale)`. Often only the tokens around them tell which it is.
fn bracketed(before: &[Token], neighbour: &[Token], rest: &[Token]) -> Option<(Fields, usize)> {
    // A program's output may name the type first: `Entry{term: 1}`.
    let start = if rest[0].kind.is_any(words::ENTRY_TYPE) { 1 } else { 0 };
    let end = start + group_length(&rest[start..])?;
    let Kind::Sign(open) = rest[start].kind else { return None };
    let inner = &rest[start + 1..end - 1];
    let after = &rest[end..];
    let mut fields = Fields::read(inner)?;
    if inner.len() <= 1 || fields.kind().is_none() {
        return None;
    }

    let last = last_except_commas(before);
    let begins_list = last.is_some_and(|token| token.is_any_sign_of("[{"));
    // Whether `(1, 2)` is one entry or two is decided later, for the whole text.
    if fields.command.is_empty() && fields.numbers.len() == 2 {
        let may_be_list =
            (open == '[' || !begins_list) && !inner.iter().any(|token| token.is_any_sign_of(":/@."));
        fields.list_sign = may_be_list.then_some(open);
        return Some((fields, end));
    }

    // The other words were read as a command. They mean something else in `(leader, term 3)` and `(2 entries)`.
    let is_state = inner
        .iter()
        .any(|token| token.kind.is_in(&[words::LOG, words::LEADER, words::FOLLOWER, words::DOWN]));
    let is_remark =
        open == '(' && fields.term.is_none() && !inner.iter().any(|token| token.is_any_sign_of(",:;|=←"));
    // `[1, 1, null]` is a log that fills a row.
    let is_padded_log =
        open == '[' && fields.command.first().is_some_and(|word| word.kind.is_any(words::EMPTY));
    if is_state || is_remark || is_padded_log || is_beside_log(before, after) {
        return None;
    }

    if !neighbour.is_empty() {
        // The entries of one log are written alike, so `(term 3)` is not one after `(1, x=3)`.
        let is_alike = neighbour[0].kind == rest[0].kind && has_term_key(neighbour) == has_term_key(inner);
        return is_alike.then_some((fields, end));
    }
    let may_be_current_term = has_term_key(inner) && fields.index.is_none() && !begins_list;
    if !may_be_current_term {
        return Some((fields, end));
    }

    // `(term 3)` is the current term, unless more of its kind follow. A lone `[term 3]` or `(term 3, x=1)` is an entry.
    let next_group = &after[..group_length(after).unwrap_or(0)];
    let stands_alone = next_group.is_empty()
        && !last.is_some_and(|token| token.kind.is_number() || token.is_any_sign_of(")"));
    let is_entry = has_term_key(next_group) || (stands_alone && (open != '(' || !fields.command.is_empty()));
    is_entry.then_some((fields, end))
}

fn last_except_commas(tokens: &[Token]) -> Option<&Token> {
    tokens.iter().rfind(|token| !token.is_any_sign_of(","))
}

fn has_term_key(tokens: &[Token]) -> bool {
    tokens.iter().any(|token| token.kind.is_any(words::TERM))
}

/// Returns whether a log ends before some brackets or begins after them: `1 2 (term 3)`, `S1 (term 3): 1 2`.
fn is_beside_log(before: &[Token], after: &[Token]) -> bool {
    let follows_name = matches!(before, [.., noun, _] if noun.kind.is_in(&[words::SERVER, words::FOLLOWER]));
    let follows_log = !follows_name
        && last_except_commas(before)
            .is_some_and(|last| last.kind.value().is_some() || last.is_any_sign_of("]"));
    let precedes_log = after.first().is_some_and(|next| {
        next.is_any_sign_of(":=") || next.kind.is_number() || next.kind.is_any(words::LOG)
    });
    follows_log || precedes_log
}

/// Reads an entry that has no space in it, and no brackets around it. Returns it with the number of its tokens.
fn unbracketed(before: &[Token], rest: &[Token], notes: &mut Notes) -> Option<(Fields, usize)> {
    if !is_atom(rest, 0) || !is_attached(rest, 1) || belongs_to_previous(before, rest) {
        return None;
    }
    let Kind::Sign(sign) = rest[1].kind else {
        // `t1i2`
        return if is_atom(rest, 1) { Some((Fields::read(&rest[..2])?, 2)) } else { None };
    };
    if !is_attached(rest, 2) {
        return None;
    }
    let operand = &rest[2];
    // The entries of one log are written alike. So after a plain number, as in `1 1 2(3)`, a pair is not expected.
    let follows_number = before.last().is_some_and(|last| last.kind.value().is_some());
    // `1-1-2` is a whole log.
    let is_chain =
        rest.get(3).is_some_and(|next| next.kind == rest[1].kind) && is_attached(rest, 4) && is_atom(rest, 4);
    let may_be_pair = is_atom(rest, 2) && !is_chain && !follows_number;
    let length = match sign {
        // `2(T1)`
        '(' | '['
            if group_length(&rest[1..]) == Some(3) && !follows_number && !words::is_known(&operand.kind) =>
        {
            4
        }
        // `2(t=1)`
        '(' if operand.kind.is_any(&["t"]) && !follows_number => {
            let close = group_length(&rest[1..])?;
            let without_brackets = [&rest[..1], &rest[2..close]].concat();
            return Some((Fields::read(&without_brackets)?, close + 1));
        }
        // `1:x=3`
        ':' if operand.kind.is_unknown_word() && !is_atom(rest, 2) => {
            let length = (3..).find(|&at| !is_attached(rest, at) || rest[at].is_any_sign_of(",;|]})"))?;
            return Some((Fields::read(&rest[..length])?, length));
        }
        // `1/2`. A slash may also separate logs, but only one log can follow a name.
        '/' if may_be_pair => {
            if !notes.choose(Choice::SlashJoinsPair, begins_with_name(before)) {
                return None;
            }
            3
        }
        // `1-2`, `2@T1`
        '-' | ',' | '.' | ':' | '@' if may_be_pair => 3,
        _ => return None,
    };
    let fields = Fields::read(&[rest[0].clone(), operand.clone()])?;
    // `1-2` and `1,2` may also be two terms. That is decided later, for the whole text.
    let list_sign = matches!(sign, '-' | ',').then_some(sign);
    Some((Fields { list_sign, ..fields }, length))
}

/// Returns whether the number with which `rest` begins belongs to what is before it: `server 1:1`, `S1-3:1`, `1-1-2`.
fn belongs_to_previous(before: &[Token], rest: &[Token]) -> bool {
    match before {
        [.., noun] if noun.kind.is_in(&[words::SERVER, words::TERM]) => true,
        [.., other, sign] if is_attached(rest, 0) => {
            sign.is_any_sign_of("-.") || (sign.is_any_sign_of(",/:") && other.kind.value().is_some())
        }
        _ => false,
    }
}

/// Returns whether a line seems to begin with a name such as `S1` or `(a)`, perhaps after a bullet or a border.
fn begins_with_name(line: &[Token]) -> bool {
    let Some(first) = line.iter().find(|token| !token.is_any_sign_of("-*|")) else { return false };
    first.is_any_sign_of("(")
        || (first.kind.is_word() && !first.kind.is_in(&[words::EMPTY, &["logs", "followers"]]))
}

/// Returns whether the token at this position is like `2`, `T2` or `i2`.
fn is_atom(tokens: &[Token], at: usize) -> bool {
    tokens.get(at).is_some_and(|token| token.kind.is_number() || keyed(&tokens[at..=at]).is_some())
}

/// Returns whether the tokens begin with a command as in the paper. `a=1` may be a server and its log.
fn is_assignment(tokens: &[Token]) -> bool {
    matches!(tokens, [key, sign, value, ..]
        if key.kind.is_any(&["x", "y", "z"]) && sign.is_any_sign_of("=←") && value.kind.is_number())
}

/// Returns whether there is a token at this position, with no space before it.
fn is_attached(tokens: &[Token], at: usize) -> bool {
    tokens.get(at).is_some_and(|token| token.gap == Gap::None)
}
