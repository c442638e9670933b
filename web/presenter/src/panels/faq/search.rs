//! Finds the questions that fit what somebody types. There are so few that each query looks at all their words.

use mini_raft_course::faq::{Entry, entries};

use super::words::{Word, is_typo, words};
use crate::i18n::translate;
use crate::text::glossary;

/// How much a word counts in the question, among its other words, and in the answer.
const WEIGHTS: [f64; 3] = [1.0, 0.8, 0.25];
/// How much the glossary's other spellings of a question's terms count.
const OTHER_SPELLING: f64 = 0.5;
/// A question is left out if it fits less well than this, compared with the best one.
const FIT_MIN: f64 = 0.2;
/// A shorter word is too like others to guess what its typo means, in letters.
const TYPO_LETTERS_MIN: usize = 5;
/// A shorter stem is not matched with longer forms, in letters.
const STEM_LETTERS_MIN: usize = 4;

// How well a typed word fits one that is not the same. The same word has 1.
const BEGINNING_FIT: f64 = 0.7;
const TYPO_FIT: f64 = 0.6;
const LONGER_FORM_FIT: f64 = 0.5;
const UNFINISHED_PAIR_FIT: f64 = 0.5;

/// The words of all questions with their weights, in English and in the page's language.
pub struct Search(Vec<(&'static Entry, Vec<(Word, f64)>)>);

impl Default for Search {
    fn default() -> Search {
        Search(entries().map(|entry| (entry, weighted_words(entry))).collect())
    }
}

impl Search {
    /// Returns the questions that fit the query, the best one first.
    ///
    /// Each typed word adds to the score of the questions that have it. A word that none has is taken for a typo.
    pub fn find(&self, query: &str) -> Vec<&'static Entry> {
        let mut found: Vec<(f64, &Entry)> = self.0.iter().map(|(entry, _)| (0.0, *entry)).collect();
        for typed in words(query) {
            let mut fits = self.fits(&|word| likeness(&typed, word));
            if fits.iter().all(|fit| *fit == 0.0) && !typed.is_pair && typed.letters.len() >= TYPO_LETTERS_MIN
            {
                let is_meant =
                    |word: &Word| is_typo(&typed.letters, &word.letters) || is_typo(&typed.stem, &word.stem);
                fits = self.fits(&|word| if is_meant(word) && !word.is_pair { TYPO_FIT } else { 0.0 });
            }
            // A word that many questions have says little about which one is meant.
            let rarity = 1.0 / (1.0 + fits.iter().sum::<f64>()).sqrt();
            for ((score, _), fit) in found.iter_mut().zip(fits) {
                *score += fit * rarity;
            }
        }
        // The bits of positive floats have the same order as their values.
        found.sort_by_cached_key(|(fit, _)| std::cmp::Reverse(fit.to_bits()));
        let least = found.first().map_or(0.0, |(best, _)| best * FIT_MIN);
        found.into_iter().filter(|(fit, _)| *fit > least).map(|(_, entry)| entry).collect()
    }

    /// Returns how well the best word of each question fits.
    fn fits(&self, likeness: &dyn Fn(&Word) -> f64) -> Vec<f64> {
        let best = |words: &[(Word, f64)]| {
            words.iter().map(|(word, weight)| likeness(word) * weight).fold(0.0, f64::max)
        };
        self.0.iter().map(|(_, words)| best(words)).collect()
    }
}

/// Returns the words by which a question is found, each with its weight: those of its texts in both languages, and the
/// glossary's spellings of its terms.
fn weighted_words(entry: &Entry) -> Vec<(Word, f64)> {
    let mut all = Vec::new();
    let mut add = |text: &str, weight| all.extend(words(text).into_iter().map(|word| (word, weight)));
    for (english, weight) in [&entry.ask, &entry.words, &entry.answer].into_iter().zip(WEIGHTS) {
        add(english, weight);
        if translate(english) != english {
            add(translate(english), weight);
        }
    }
    for mention in [&entry.ask, &entry.words].into_iter().flat_map(|text| glossary::mentions(text)) {
        glossary::spellings(mention.definition).for_each(|spelling| add(spelling, OTHER_SPELLING));
    }
    all
}

/// Returns 1 for the same word, less for its beginning or for a longer form of it, and otherwise 0.
fn likeness(typed: &Word, word: &Word) -> f64 {
    let is_begun = word.letters.starts_with(&typed.letters);
    // "electing" finds "election", and "replicated" finds "replica".
    let goes_on = |short: &Word, long: &Word| {
        short.stem.len() >= STEM_LETTERS_MIN && long.stem.starts_with(&short.stem)
    };
    // "1" must not find "100".
    let is_number = typed.letters.starts_with(|first: char| first.is_ascii_digit());
    if typed.stem == word.stem {
        1.0
    } else if typed.is_pair || word.is_pair {
        // Only the second word of a pair can be unfinished, as in "datacen".
        let is_mostly_typed = typed.letters.len() > word.letters.len() * 2 / 3;
        if is_begun && is_mostly_typed { UNFINISHED_PAIR_FIT } else { 0.0 }
    } else if (is_begun && !is_number) || goes_on(typed, word) {
        BEGINNING_FIT
    } else if goes_on(word, typed) {
        LONGER_FORM_FIT
    } else {
        0.0
    }
}
