//! The words of a text, in a form that does not depend on case, ending or spelling.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use mini_raft_course::words::is_east_asian;

/// Words that say nothing about the subject of a question.
const FILLERS: &str = "a about actually an and any anyone are as at be been but by can could do does explain for from \
    get gets happen happens has have how i if in into is it its just know me my need of on or our please really s \
    should so t tell than that the their then there they this to us use using want was we what when which why will with \
    would you your 的 了 吗 呢 吧 啊 是 什 么 为 怎 样 如 何 果 会 我 们 你 请 在 个 台 这 那 要 办";

/// A word, and others that mean the same in any question.
const SYNONYMS: [(&str, &str); 14] = [
    ("server", "node nodes machine machines host hosts"),
    ("leader", "master masters primary"),
    ("crash", "die dies died dying fail fails failed 崩 宕 挂"),
    ("kubernetes", "k8s kube"),
    ("datacenter", "dc dcs"),
    ("disk", "disc discs"),
    ("1", "one 一"),
    ("2", "two 二 两 双"),
    ("3", "three 三"),
    ("4", "four 四"),
    ("5", "five 五"),
    ("6", "six 六"),
    ("7", "seven 七"),
    ("8", "eight 八"),
];

/// A word, a Chinese character, or two of them that follow each other.
pub(super) struct Word {
    /// Its letters in lower case.
    pub(super) letters: String,
    /// What it has in common with its other forms and spellings.
    pub(super) stem: String,
    pub(super) is_pair: bool,
}

/// Returns the words of a text without its fillers, and then each pair of them as one word. The pairs let "data centre"
/// find "datacenter", and a Chinese word rank above its characters.
pub(super) fn words(text: &str) -> Vec<Word> {
    let spaced = with_spaces_between_words(text);
    let meanings = spaced.split_whitespace().map(|word| (word, meaning(word)));
    let meant: Vec<(&str, &str)> = meanings.filter(|(_, meaning)| !meaning.is_empty()).collect();
    // Every question is about Raft, so that word counts only in a pair, as in "Multi-Raft".
    let singles = meant.chunks(1).filter(|single| !matches!(single, [("raft", _)]));
    let pairs = meant.windows(2);
    singles.chain(pairs).map(joined).collect()
}

/// Returns a text in lower case, with spaces in place of punctuation and around each Chinese character.
fn with_spaces_between_words(text: &str) -> String {
    let mut spaced = String::new();
    for character in text.chars().map(narrowed).flat_map(char::to_lowercase) {
        if is_east_asian(character) {
            spaced.extend([' ', character, ' ']);
        } else if character.is_alphanumeric() {
            spaced.push(character);
        } else {
            spaced.push(' ');
        }
    }
    spaced
}

/// Turns the wide letters and digits that a Chinese keyboard may write into ASCII.
fn narrowed(character: char) -> char {
    const DISTANCE_FROM_ASCII: u32 = 0xfee0;
    if ('！'..='～').contains(&character) {
        char::from((character as u32 - DISTANCE_FROM_ASCII) as u8)
    } else {
        character
    }
}

/// Makes one word of one or two. Each is given by its letters and its [`meaning`].
fn joined(words: &[(&str, &str)]) -> Word {
    let meanings: String = words.iter().map(|(_, meaning)| *meaning).collect();
    Word {
        letters: words.iter().map(|(letters, _)| *letters).collect(),
        stem: stem(&meanings),
        is_pair: words.len() > 1,
    }
}

/// Returns the synonym that stands for this word, nothing for a filler, and otherwise the word itself.
fn meaning(word: &str) -> &str {
    static MEANINGS: LazyLock<BTreeMap<&str, &str>> = LazyLock::new(|| {
        let mut meanings = BTreeMap::new();
        for (meaning, words) in SYNONYMS.into_iter().chain([("", FILLERS)]) {
            meanings.extend(words.split(' ').map(|word| (word, meaning)));
        }
        meanings
    });
    MEANINGS.get(word).copied().unwrap_or(word)
}

/// Cuts the ending off an English word, and spells the rest in one way. The result need not be a word.
///
/// Doubled letters count once, so "commits" and "committed" both become "comit".
fn stem(mut word: &str) -> String {
    for (ending, rest_min) in [("s", 3), ("ing", 2), ("ed", 2), ("e", 2)] {
        word = word.strip_suffix(ending).filter(|rest| rest.len() >= rest_min).unwrap_or(word);
    }
    let mut stem = word.to_owned();
    for (spelling, other) in
        [("centre", "center"), ("center", "centr"), ("iour", "ior"), ("z", "s"), ("y", "i")]
    {
        stem = stem.replace(spelling, other);
    }
    let mut letters: Vec<char> = stem.chars().collect();
    letters.dedup_by(|next, letter| next == letter && letter.is_ascii_alphabetic());
    String::from_iter(letters)
}

/// Whether one typo turns a word into the other: a letter too many, too few or wrong, or two letters swapped.
pub(super) fn is_typo(typed: &str, meant: &str) -> bool {
    let typed = typed.as_bytes();
    let meant = meant.as_bytes();
    let same = typed.iter().zip(meant).take_while(|(one, other)| one == other).count();
    // Compare what is left from the first difference on.
    match (&typed[same..], &meant[same..]) {
        ([a, b, rest @ ..], [c, d, other @ ..]) if (a, b, rest) == (d, c, other) => true,
        (rest, other) => {
            let has_wrong_letter = rest.get(1..) == other.get(1..);
            let has_extra_letter = rest.get(1..) == Some(other);
            let lacks_letter = Some(rest) == other.get(1..);
            has_wrong_letter || has_extra_letter || lacks_letter
        }
    }
}
