//! Splits a line about logs into names of servers, numbers, words and the signs that matter.

/// The maximum number of characters in a name, and in a quotation of the text.
const WORD_MAX: usize = 16;

/// Words that are the name of a server together with the number after them.
const SERVER_WORDS: [&str; 3] = ["server", "node", "peer"];
/// Words that say what the numbers after them are. They are no names.
const HEADINGS: [&str; 6] = ["log", "logs", "term", "terms", "entries", "currentterm"];
/// Words that several logs may have before them. They are no names either.
pub(super) const FOLLOWER_WORDS: [&str; 3] = ["follower", "followers", "replica"];
/// Words after which a number is an index.
pub(super) const INDEX_WORDS: [&str; 8] =
    ["index", "indexes", "indices", "idx", "slot", "slots", "entry", "position"];
/// Words for a log without entries.
pub(super) const EMPTY_WORDS: [&str; 3] = ["empty", "nothing", "none"];
const NUMBER_WORDS: [&str; 9] = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];

/// A part of a text, and where it begins. Lines and columns count from 1.
#[derive(Clone, Debug)]
pub(super) struct Token {
    pub(super) kind: Kind,
    pub(super) line: usize,
    pub(super) column: usize,
}

/// What a token is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// The name of a server.
    Name(String),
    /// The size of the cluster, as in `five servers`.
    Size(usize),
    /// Digits.
    Number(String),
    /// Any other word.
    Word(String),
    /// A sign that stands in the place of an entry, such as `_`.
    Blank,
    /// The start of a list.
    Open,
    /// The end of a list.
    Close,
    /// What may follow a name: `:`, `=` or `)`.
    Label,
    /// The end of a sentence or of a log.
    Stop,
}

impl Kind {
    /// Returns whether this is one of these words, in lower or upper case.
    pub(super) fn is_any(&self, words: &[&str]) -> bool {
        matches!(self, Kind::Word(word) if words.iter().any(|known| known.eq_ignore_ascii_case(word)))
    }
}

/// Returns the tokens of a line.
pub(super) fn tokens(text: &str, line: usize) -> Vec<Token> {
    let plain = split(text, line);
    let kinds: Vec<&Kind> = plain.iter().map(|token| &token.kind).collect();
    let has_numbered_name = kinds.iter().any(|kind| matches!(kind, Kind::Word(word) if is_numbered(word)));
    let (mut found, mut at) = (Vec::new(), 0);
    while at < plain.len() {
        let rest = &kinds[at..];
        let is_first = at == 0 || *kinds[at - 1] == Kind::Stop;
        let (kind, length) = size(rest)
            .or_else(|| name(rest))
            .or_else(|| is_first.then(|| first_name(rest, has_numbered_name)).flatten())
            .unwrap_or_else(|| (rest[0].clone(), 1));
        if kind != Kind::Label {
            found.push(Token { kind, ..plain[at] });
        }
        at += length;
    }
    found
}

/// Returns the name of a server that is written as this word. `None` if the word cannot be a name.
pub(super) fn name_of(word: &str) -> Option<String> {
    let is_one_word = matches!(&split(word, 1)[..], [Token { kind: Kind::Word(whole), .. }] if whole == word);
    let kind = Kind::Word(word.to_owned());
    let is_free = ![&HEADINGS[..], &FOLLOWER_WORDS, &INDEX_WORDS].iter().any(|words| kind.is_any(words));
    // In a sentence, a single letter would read as a word.
    (is_one_word && is_free && word.chars().count() <= WORD_MAX)
        .then(|| if word.len() == 1 { format!("({word})") } else { word.to_owned() })
}

/// Returns as much of a text as a message quotes.
pub(super) fn shortened(text: &str) -> String {
    text.chars().take(WORD_MAX).chain(text.chars().nth(WORD_MAX).map(|_| '…')).collect()
}

fn size(rest: &[&Kind]) -> Option<(Kind, usize)> {
    let [count, noun, ..] = rest else { return None };
    let count = match count {
        Kind::Number(digits) => digits.parse().ok()?,
        word => NUMBER_WORDS.iter().position(|number| word.is_any(&[number]))? + 1,
    };
    noun.is_any(&["servers", "nodes", "peers", "replicas"]).then_some((Kind::Size(count), 2))
}

/// Returns a name that may stand anywhere in a line, and the number of its tokens: `S1`, `server 1`, `(a)`.
fn name(rest: &[&Kind]) -> Option<(Kind, usize)> {
    let (name, length) = match rest {
        [Kind::Word(word), ..] if is_numbered(word) => (name_of(word)?, 1),
        [kind @ Kind::Word(word), Kind::Number(digits), after @ ..]
            if kind.is_any(&SERVER_WORDS)
                || (kind.is_any(&FOLLOWER_WORDS) && matches!(after, [Kind::Label, ..])) =>
        {
            (name_of(&format!("{}-{digits}", word.to_lowercase()))?, 2)
        }
        [Kind::Word(word), Kind::Label, ..] if word.len() == 1 => (name_of(word)?, 1),
        _ => return None,
    };
    Some((Kind::Name(name), length))
}

/// Returns a name that only the start of a line or a sentence can have: `alice:`, `1:`, `a`, `leader`, or any word
/// that only numbers follow.
fn first_name(rest: &[&Kind], has_numbered_name: bool) -> Option<(Kind, usize)> {
    let is_log =
        |kind: &Kind| matches!(kind, Kind::Number(_) | Kind::Blank | Kind::Open) || kind.is_any(&EMPTY_WORDS);
    let (name, length) = match rest {
        [Kind::Number(digits), Kind::Label, next, ..] if is_log(next) => (name_of(&format!("S{digits}"))?, 1),
        [Kind::Word(word), Kind::Label, next, ..] if is_log(next) => (name_of(word)?, 1),
        [Kind::Word(word), Kind::Stop, next, ..] if word.len() == 1 && is_log(next) => (name_of(word)?, 2),
        [Kind::Word(word), next, ..] if word.len() == 1 && is_log(next) => (name_of(word)?, 1),
        [kind @ Kind::Word(word), after @ ..]
            if kind.is_any(&["leader"]) && !has_numbered_name && after.iter().any(|kind| is_log(kind)) =>
        {
            (name_of(word)?, 1)
        }
        // One number is too little: `Question 7` is no log.
        [Kind::Word(word), after @ ..]
            if after.len() > 1 && after.iter().all(|kind| matches!(kind, Kind::Number(_))) =>
        {
            (name_of(word)?, 1)
        }
        _ => return None,
    };
    Some((Kind::Name(name), length))
}

/// Returns whether a word is a name such as `S1` or `node-0`.
fn is_numbered(word: &str) -> bool {
    let stem = word.trim_end_matches(|sign: char| sign.is_ascii_digit());
    let letters = stem.trim_end_matches(['-', '_']);
    let is_server = SERVER_WORDS.iter().any(|known| known.eq_ignore_ascii_case(letters));
    stem.len() < word.len()
        && (is_server || matches!(letters.as_bytes(), [letter] if letter.is_ascii_alphabetic()))
}

/// Splits a line into numbers, words and signs. It drops all other characters, such as commas and the bars of a table.
fn split(text: &str, line: usize) -> Vec<Token> {
    let signs: Vec<char> = text.chars().collect();
    let is = |at: usize, test: fn(char) -> bool| signs.get(at).is_some_and(|sign| test(*sign));
    let is_space =
        |at: usize| signs.get(at).is_none_or(|sign| sign.is_whitespace() || ",|[]:/;".contains(*sign));
    let (mut tokens, mut at) = (Vec::new(), 0);
    while let Some(&sign) = signs.get(at) {
        let start = at;
        at += 1;
        let kind = match sign {
            _ if sign.is_alphanumeric() => {
                // `node-0` is one word, and so is `3.1`, which is no term. `1-1-2` is three numbers.
                let joiners = if sign.is_ascii_digit() { "." } else { "-_" };
                let is_joined = |at: usize| {
                    let next = if sign.is_ascii_digit() { char::is_numeric } else { char::is_alphanumeric };
                    signs.get(at).is_some_and(|sign| joiners.contains(*sign)) && is(at + 1, next)
                };
                while is(at, char::is_alphanumeric) || is_joined(at) {
                    at += 1;
                }
                let word: String = signs[start..at].iter().collect();
                if word.bytes().all(|byte| byte.is_ascii_digit()) {
                    Kind::Number(word)
                } else {
                    Kind::Word(word)
                }
            }
            '_' | '·' | '∅' => Kind::Blank,
            '.' | '-' | '–' | '—' | '?' if is_space(start.wrapping_sub(1)) && is_space(at) => Kind::Blank,
            '.' | '?' | '!' | ';' | '/' => Kind::Stop,
            '[' | '{' => Kind::Open,
            ']' | '}' => Kind::Close,
            ':' | '=' | ')' | '：' => Kind::Label,
            _ => continue,
        };
        tokens.push(Token { kind, line, column: start + 1 });
    }
    tokens
}
