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

/// Returns the tokens with one token for each such entry.
pub(super) fn with_entries(tokens: &[Token], notes: &mut Notes) -> Vec<Token> {
    let (mut found, mut at) = (Vec::<Token>::new(), 0);
    // Where the last entry in brackets begins and ends.
    let mut previous = 0..0;
    while at < tokens.len() {
        let rest = &tokens[at..];
        let neighbour = if at <= previous.end + 1 { &tokens[previous.clone()] } else { &[] };
        let entry = bracketed(&found, neighbour, rest).inspect(|(_, length)| previous = at..at + length);
        let entry = entry
            .map(|(fields, length)| (letter_as_command(&rest[..length], notes).unwrap_or(fields), length));
        let entry = entry.or_else(|| unbracketed(&found, rest, notes));
        if let Some((kind, (fields, length))) = entry.and_then(|entry| Some((entry.0.kind()?, entry))) {
            notes.names_terms |= fields.term.is_some();
            notes.skip_command(&rest[0], &fields.command);
            found.push(joined(kind, &rest[..length]));
            at += length;
        } else if is_assignment(rest)
            && let Some(last) = found.last().filter(|last| !last.is("("))
        {
            notes.skip_command(last, &rest[..3]);
            at += 3;
        } else {
            // As a remark, the command in `1 (x=3)` is skipped later.
            if let [.., entry, _] = &found[..]
                && is_assignment(rest)
            {
                notes.commands.note(entry, &rest[..3]);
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
    let [_, term, comma, letter, sign, _, _] = entry else { return None };
    let term = Some(term.kind.value()?);
    (comma.is(",")
        && letter.kind.is_any(&["t", "i"])
        && sign.is("=")
        && notes.choose(Choice::LetterIsCommand, true))
    .then(|| Fields { term, command: entry[3..6].to_vec(), ..Fields::default() })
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
    /// `None` if the tokens are more than one entry.
    fn read(mut rest: &[Token]) -> Option<Fields> {
        let (mut fields, mut has_all_numbers) = (Fields::default(), false);
        while let Some(first) = rest.first() {
            let mut length = 1;
            if let Some((key, number, used)) = keyed(rest) {
                let field = if key == Key::Term { &mut fields.term } else { &mut fields.index };
                length = field.replace(number).is_none().then_some(used)?;
            } else if let Some(number) = first.kind.value().filter(|_| !has_all_numbers) {
                fields.numbers.push(number);
            } else if first.kind.is_word() || (first.is("<") && rest.get(1)?.kind.is_word()) {
                length = command_length(rest);
                fields.command.extend_from_slice(&rest[..length]);
                has_all_numbers = !fields.numbers.is_empty();
            } else if !(first.is(",:;|/@")
                || (first.is("-.") && is_attached(rest, 0) && is_attached(rest, 1)))
            {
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

#[derive(PartialEq)]
enum Key {
    Term,
    Index,
}

/// Reads a number that says what it is, such as `T1`, `i2` or `term: 1`. The last result is the number of its tokens.
fn keyed(tokens: &[Token]) -> Option<(Key, u64, usize)> {
    let key = match &tokens.first()?.kind {
        Kind::Entry { term, .. } => return Some((Key::Term, *term, 1)),
        kind if kind.is_in(&[words::TERM, &["t"]]) => Key::Term,
        kind if kind.is_in(&[words::INDEX, &["i"]]) => Key::Index,
        Kind::Word(word) => return Some((Key::Index, word.strip_prefix(['i', 'I'])?.parse().ok()?, 1)),
        _ => return None,
    };
    let at = 1 + usize::from(tokens.get(1)?.is(":="));
    Some((key, tokens.get(at)?.kind.value()?, at + 1))
}

/// A command ends at a comma, or where another field or entry begins.
fn command_length(tokens: &[Token]) -> usize {
    let mut at = group_length(tokens).unwrap_or(1);
    while let Some(token) = tokens.get(at) {
        let before = &tokens[at - 1];
        let is_operand =
            !before.kind.is_number() && !before.is(">)") && !tokens.get(at + 1).is_some_and(|it| it.is(":("));
        if token.is(",|;@") || keyed(&tokens[at..]).is_some() || (token.kind.is_number() && !is_operand) {
            break;
        }
        at += group_length(&tokens[at..]).unwrap_or(1);
    }
    at
}

/// Reads an entry in brackets. `neighbour` is such an entry right before it, or empty.
fn bracketed(before: &[Token], neighbour: &[Token], rest: &[Token]) -> Option<(Fields, usize)> {
    let start = usize::from(rest[0].kind.is_any(words::ENTRY_TYPE));
    let end = start + group_length(&rest[start..])?;
    let (Kind::Sign(open), inner) = (&rest[start].kind, &rest[start + 1..end - 1]) else { return None };
    let mut fields = Fields::read(inner).filter(|fields| inner.len() > 1 && fields.kind().is_some())?;
    let last = before.iter().rfind(|token| !token.is(","));
    let begins_list = last.is_some_and(|token| token.is("[{"));
    if fields.command.is_empty() && fields.numbers.len() == 2 {
        let may_be_list = (*open == '[' || !begins_list) && !inner.iter().any(|token| token.is(":/@."));
        fields.list_sign = may_be_list.then_some(*open);
        return Some((fields, end));
    }
    // The same brackets hold remarks and the state of a server: `(2 entries)`, `(term 3, stale)`.
    let has_key = |tokens: &[Token]| tokens.iter().any(|token| token.kind.is_any(words::TERM));
    let next = rest.get(end);
    let is_beside_log = last.is_some_and(|token| token.kind.value().is_some() || token.is("]"))
        && !matches!(before, [.., noun, _] if noun.kind.is_in(&[words::SERVER, words::FOLLOWER]))
        || next
            .is_some_and(|token| token.is(":=") || token.kind.is_number() || token.kind.is_any(words::LOG));
    let is_state = inner
        .iter()
        .any(|token| token.kind.is_in(&[words::LOG, words::LEADER, words::FOLLOWER, words::DOWN]));
    let is_entry = if *open == '[' && fields.command.first().is_some_and(|it| it.kind.is_any(words::EMPTY)) {
        // `[1, 1, null]` is a log that fills a row.
        false
    } else if !neighbour.is_empty() {
        neighbour[0].kind == rest[0].kind && has_key(neighbour) == has_key(inner)
    } else if has_key(inner) && fields.index.is_none() && !begins_list {
        let following = &rest[end..][..group_length(&rest[end..]).unwrap_or(0)];
        let stands_alone =
            following.is_empty() && !last.is_some_and(|token| token.kind.is_number() || token.is(")"));
        has_key(following) || (stands_alone && (*open != '(' || !fields.command.is_empty()))
    } else {
        true
    };
    let is_phrase = *open == '(' && fields.term.is_none() && !inner.iter().any(|token| token.is(",:;|=←"));
    (is_entry && !is_beside_log && !is_state && !is_phrase).then_some((fields, end))
}

/// Reads an entry that has no space in it, and no brackets around it.
fn unbracketed(before: &[Token], rest: &[Token], notes: &mut Notes) -> Option<(Fields, usize)> {
    let is_atom =
        |at: usize| rest.get(at).is_some_and(|it| it.kind.is_number() || keyed(&rest[at..=at]).is_some());
    let last = before.last();
    // The number belongs to what is before it: `server 1:1`, `S1-3:1`, `1-1-2`.
    let is_taken = match before {
        [.., noun] if noun.kind.is_in(&[words::SERVER, words::TERM]) => true,
        [.., other, sign] if is_attached(rest, 0) => {
            sign.is("-.") || (sign.is(",/:") && other.kind.value().is_some())
        }
        _ => false,
    };
    if !is_atom(0) || !is_attached(rest, 1) || is_taken {
        return None;
    }
    let Kind::Sign(sign) = rest[1].kind else { return Fields::read(&rest[..2]).zip(is_atom(1).then_some(2)) };
    let operand = rest.get(2).filter(|_| is_attached(rest, 2))?;
    let goes_on = rest.get(3).is_some_and(|it| it.kind == rest[1].kind) && is_attached(rest, 4) && is_atom(4);
    let follows_number = last.is_some_and(|last| last.kind.value().is_some());
    let length = match sign {
        '(' | '['
            if group_length(&rest[1..]) == Some(3) && !follows_number && !words::is_known(&operand.kind) =>
        {
            4
        }
        '(' if operand.kind.is_any(&["t"]) && !follows_number => {
            let close = group_length(&rest[1..])?;
            return Some((Fields::read(&[&rest[..1], &rest[2..close]].concat())?, close + 1));
        }
        ':' if operand.kind.is_word() && !is_atom(2) && !words::is_known(&operand.kind) => {
            let length = (3..).find(|at| !is_attached(rest, *at) || rest[*at].is(",;|]})"))?;
            return Some((Fields::read(&rest[..length])?, length));
        }
        _ if !is_atom(2) || goes_on || follows_number => return None,
        '/' => {
            // After a name, only one log can follow.
            let is_named = before.iter().find(|it| !it.is("-*|")).is_some_and(|it| {
                it.is("(") || (it.kind.is_word() && !it.kind.is_in(&[words::EMPTY, &["logs", "followers"]]))
            });
            notes.choose(Choice::SlashJoinsPair, is_named).then_some(3)?
        }
        '-' | ',' | '.' | ':' | '@' => 3,
        _ => return None,
    };
    let fields = Fields::read(&[rest[0].clone(), operand.clone()])?;
    Some((Fields { list_sign: matches!(sign, '-' | ',').then_some(sign), ..fields }, length))
}

/// Returns whether the tokens begin with a command as in the paper. `a=1` may be a server and its log.
fn is_assignment(tokens: &[Token]) -> bool {
    matches!(tokens, [key, sign, value, ..]
        if key.kind.is_any(&["x", "y", "z"]) && sign.is("=←") && value.kind.is_number())
}

fn is_attached(tokens: &[Token], at: usize) -> bool {
    tokens.get(at).is_some_and(|token| token.gap == Gap::None)
}
