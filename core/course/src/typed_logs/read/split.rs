//! Splits a line into numbers, words and signs. It drops only spaces, and the marks of bold text, code and formulas.

use super::tokens::{Gap, Kind, Token};
use super::words;

/// The distance in Unicode from an ASCII character to its full-width form.
const FULL_WIDTH_OFFSET: u32 = 0xfee0;

/// Returns the numbers, words and signs of a line. The rule of a table, such as `+---+---+`, has none.
pub(super) fn split(text: &str, line: usize) -> Vec<Token> {
    let characters: Vec<char> = text.chars().map(usual_form).collect();
    let is_rule = characters.iter().all(|character| "-=+|: \t".contains(*character))
        && characters.windows(2).any(|pair| matches!(pair, ['-' | ':' | '+', '-'] | ['=', '=']));
    if is_rule {
        return Vec::new();
    }
    let mut tokens = Vec::new();
    let mut gap = Gap::Space;
    let mut at = 0;
    while at < characters.len() {
        let (kind, length) = first_token(&characters[at..]);
        if let Some(kind) = kind {
            tokens.push(Token { kind, line, column: at + 1, end: at + 1 + length, gap });
            gap = Gap::None;
        }
        if characters[at].is_whitespace() {
            gap = if gap == Gap::None { Gap::Space } else { Gap::Wide };
        }
        at += length;
    }
    tokens
}

/// Returns the character that a full-width or typographic one stands for.
fn usual_form(character: char) -> char {
    if character.is_whitespace() && character != '\t' {
        return ' ';
    }
    match character {
        '！'..='～' => char::from_u32(u32::from(character) - FULL_WIDTH_OFFSET).unwrap_or(character),
        '、' => ',',
        '。' => '.',
        '【' | '〔' | '「' => '[',
        '】' | '〕' | '」' => ']',
        '⟨' | '〈' | '《' | '‹' => '<',
        '⟩' | '〉' | '》' | '›' => '>',
        '“' | '”' | '„' => '"',
        '‘' | '’' => '\'',
        '–' | '—' | '−' | '‑' | '─' | '━' | '═' => '-',
        '⇐' | '⟵' | '⬅' | '◄' | '◀' => '←',
        '⇒' | '⟶' | '➡' => '→',
        '·' | '∅' | '⊥' => '_',
        '│'..='╿' => '|',
        _ => character,
    }
}

/// Returns the token with which a text begins, and its length. The token is `None` if these characters are dropped.
fn first_token(text: &[char]) -> (Option<Kind>, usize) {
    match text {
        [' ' | '`' | '$' | '\u{feff}' | '\u{fe0f}' | '\u{200b}'..='\u{200f}', ..] => (None, 1),
        // `**S1**`, `S1's log`
        ['*', '*', ..] | ['\'', 's', ' ', ..] => (None, 2),
        [first, ..] if first.is_alphanumeric() => {
            let length = word_length(text);
            (Some(number_or_word(text[..length].iter().collect())), length)
        }
        _ => {
            let (sign, length) = first_sign(text);
            (Some(Kind::Sign(sign)), length)
        }
    }
}

/// Returns the sign with which a text begins, and its length. `-->` is the sign `→` of length 3.
///
/// Likewise, `<-` is `←`, `...` is `…`, `//` is `#`, and `:=` is `=`.
fn first_sign(text: &[char]) -> (char, usize) {
    match text {
        ['-' | '=', ..] if text.get(run_length(text, "-=")) == Some(&'>') => {
            ('→', run_length(text, "-=") + 1)
        }
        ['<', '-' | '=', ..] | ['←', ..] => ('←', run_length(text, "-=")),
        ['-', ..] => ('-', run_length(text, "-")),
        ['.', '.', ..] => ('…', run_length(text, ".")),
        ['/', '/' | '*', ..] => ('#', 2),
        [':', '=', ..] => ('=', 2),
        ['\'', ..] => ('"', 1),
        _ => (text[0], 1),
    }
}

/// Counts the first character of a text, and those right after it that are in `repeated`.
fn run_length(text: &[char], repeated: &str) -> usize {
    1 + text[1..].iter().take_while(|character| repeated.contains(**character)).count()
}

fn word_length(text: &[char]) -> usize {
    (1..text.len()).find(|&at| !continues_word(text, at)).unwrap_or(text.len())
}

/// Returns whether the character at this position belongs to the word with which the text begins.
fn continues_word(text: &[char], at: usize) -> bool {
    match text[at..] {
        // `node-0` is one word, and `S1-S3` is two.
        ['-' | '_', next, ..] => !text[at - 1].is_ascii_digit() && next.is_alphanumeric(),
        // `t1i2` is two words.
        ['i' | 'I' | 't' | 'T', '0'..='9', ..] if matches!(text, ['i' | 'I' | 't' | 'T', '0'..='9', ..]) => {
            false
        }
        // `node3` is one word, and `term3` is two.
        ['0'..='9', ..] if text[at - 1].is_alphabetic() => {
            !Kind::Word(text[..at].iter().collect()).is_in(&[words::TERM, words::INDEX])
        }
        _ => text[at].is_alphanumeric(),
    }
}

fn number_or_word(text: String) -> Kind {
    let is_number = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    match text.strip_prefix(['T', 't']).and_then(|digits| digits.parse().ok()) {
        Some(term) => Kind::Entry { term, index: None },
        None if is_number => Kind::Number(text),
        None => Kind::Word(text),
    }
}
