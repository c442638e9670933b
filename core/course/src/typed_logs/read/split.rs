//! Splits a line into numbers, words and signs.

use super::tokens::{Kind, Token};

/// Returns the numbers, words and signs of a line. It drops other characters, such as commas and the bars of a table.
///
/// A sign that may change the meaning of a log, as in `1 × 3`, becomes a word, so that the reader refuses it.
pub(super) fn split(text: &str, line: usize) -> Vec<Token> {
    let signs: Vec<char> = text.chars().collect();
    let is_space =
        |sign: Option<&char>| sign.is_none_or(|sign| sign.is_whitespace() || ",|[]:/;".contains(*sign));
    let is_digit = |sign: Option<&char>| sign.is_some_and(char::is_ascii_digit);
    let is_visible = |sign: &&char| !sign.is_whitespace();
    let word = |text: &str| Kind::Word(text.to_owned());
    let (mut tokens, mut at, mut is_in_list) = (Vec::<Token>::new(), 0, false);
    while let Some(&sign) = signs.get(at) {
        let (before, rest) = (&signs[..at], &signs[at..]);
        let stands_alone = is_space(before.last()) && is_space(rest.get(1));
        let follows_word =
            |within| tokens.iter().rev().take(within).any(|token| matches!(token.kind, Kind::Word(_)));
        let mut length = 1;
        let kind = match sign {
            _ if sign.is_alphanumeric() => {
                length = word_length(rest);
                Some(number_or_word(rest[..length].iter().collect()))
            }
            '\'' | '’' if matches!(rest, [_, 's', ' ', ..]) => {
                length = 2;
                None
            }
            '(' => {
                let inside: String = rest[1..].iter().take_while(|sign| **sign != ')').collect();
                is_in_list = is_list(&inside);
                if let Some(digits) = term_before_command(&inside) {
                    length = inside.chars().count() + 2;
                    Some(Kind::Term(digits))
                } else {
                    is_in_list.then_some(Kind::Open)
                }
            }
            ')' if std::mem::take(&mut is_in_list) => Some(Kind::Close),
            '.' if rest.get(1) == Some(&'.') => {
                length = rest.iter().take_while(|sign| **sign == '.').count();
                Some(word("…"))
            }
            '…' | '×' | '^' | '@' | '+' | '←' | '〃' => Some(Kind::Word(sign.to_string())),
            '*' if is_digit(before.iter().rfind(is_visible))
                && is_digit(rest[1..].iter().find(is_visible)) =>
            {
                Some(word("*"))
            }
            '?' if stands_alone && (!follows_word(2) || before.iter().rfind(is_visible) == Some(&':')) => {
                Some(word("?"))
            }
            '_' | '·' | '∅' => Some(Kind::Blank),
            '.' | '-' | '–' | '—' if stands_alone => Some(Kind::Dash),
            // As in `S1-S3`.
            '-' | '–' if follows_word(1) && is_digit(before.last()) && !is_space(rest.get(1)) => {
                (rest[1] != '>').then(|| word("-"))
            }
            '.' | '?' | '!' | ';' | '/' => Some(Kind::Stop(sign)),
            '[' | '{' => Some(Kind::Open),
            ']' | '}' => Some(Kind::Close),
            ':' | '=' | ')' => Some(Kind::Label(sign)),
            '：' => Some(Kind::Label(':')),
            _ => None,
        };
        tokens.extend(kind.map(|kind| Token { kind, line, column: at + 1 }));
        at += length;
    }
    tokens
}

/// `node-0` is one word, and so is `3.1`, which is no term. `1-1-2` is three numbers, and `S1-S3` two words.
fn word_length(signs: &[char]) -> usize {
    let belongs = |at: usize| match signs[at..] {
        ['.', next, ..] => signs[0].is_ascii_digit() && next.is_numeric(),
        ['-' | '_', next, ..] => !signs[at - 1].is_ascii_digit() && next.is_alphanumeric(),
        _ => signs[at].is_alphanumeric(),
    };
    (1..signs.len()).find(|at| !belongs(*at)).unwrap_or(signs.len())
}

fn number_or_word(text: String) -> Kind {
    let is_number = |digits: &str| !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    match text.strip_prefix(['T', 't']) {
        Some(digits) if is_number(digits) => Kind::Term(digits.to_owned()),
        _ if is_number(&text) => Kind::Number(text),
        _ => Kind::Word(text),
    }
}

fn digits_of(text: &str) -> Option<String> {
    match number_or_word(text.trim().to_owned()) {
        Kind::Number(digits) | Kind::Term(digits) => Some(digits),
        _ => None,
    }
}

/// Returns whether parentheses hold only terms, as in `(1, 1, 2)`.
fn is_list(inside: &str) -> bool {
    inside.split([',', ' ']).all(|item| item.is_empty() || digits_of(item).is_some())
}

/// Returns the term of an entry such as `(1, x=3)`.
fn term_before_command(inside: &str) -> Option<String> {
    let (term, command) = inside.split_once(',')?;
    let first = command.split([',', ' ']).find(|item| !item.is_empty())?;
    digits_of(term).filter(|_| digits_of(first).is_none())
}
