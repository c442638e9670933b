//! Finds the questions, terms, lessons and rules that come closest to what somebody types. Shared words cannot tell
//! whether a result answers the query, so the search only ranks them.
//!
//! **The more of the query's weight a result has, the closer it is.** The fewer results have a word, the more it weighs,
//! so a word that we have nowhere weighs most. In "etcd leader metrics", "etcd" weighs next to nothing, "leader" a
//! little and "metrics" much.
//!
//! A pasted log line is mostly ids, times and field names. So a question is also found if the query quotes one of its
//! log messages, whatever stands around that.

use std::cmp::Reverse;

pub use super::index::Hit;
use super::index::{Document, Index};
use super::words::{Word, asks_for_definition, wording, words};
use crate::sort::{sort_by, sort_by_key};

/// A result needs this share of the query's weight.
const SHARE_MIN: f64 = 0.2;
const RESULTS_MAX: usize = 5;

/// What a word such as "cluster" or "work" weighs. A word that we have nowhere weighs 1.
const GENERAL_WEIGHT: f64 = 0.12;
/// What other words usually tell.
const USUAL_WEIGHT: f64 = 0.5;
/// Two words count more in a document that also has them side by side.
const PAIR_FACTOR: f64 = 1.1;
/// A Chinese word usually has two characters.
const CHARACTER_SHARE: f64 = 0.5;
/// How much it counts for the order that the query is like a title or a search phrase.
const LIKENESS_SCORE_FACTOR: f64 = 0.6;
/// A definition answers only a query that is little more than its term.
const TERM_LIKENESS_MIN: f64 = 0.72;
/// An answer about a term comes before its definition, unless the query asks for that.
const TERM_SCORE_FACTOR: f64 = 0.9;
/// A lesson or a counterexample takes minutes, so an answer that is about as close is preferred.
const EXERCISE_SCORE_FACTOR: f64 = 0.8;

/// The search, in the language that the page had when it was made.
pub struct Search {
    index: Index,
}

/// A word of the query.
struct Typed {
    /// The stems that it may stand for.
    stems: Vec<String>,
    /// How much it weighs.
    weight: f64,
    /// How surely each document is about it.
    strengths: Vec<f64>,
}

impl Default for Search {
    fn default() -> Search {
        Search { index: Index::new() }
    }
}

impl Search {
    /// Returns the closest results in their order, but with rules below the answers. `None` if the query has no subject
    /// yet, as in "what is". Its last word may be unfinished, unless a space or a sign follows it.
    pub fn find(&self, query: &str) -> Option<Vec<Hit>> {
        let quoted = self.questions_quoted_in(query);
        if !quoted.is_empty() {
            return Some(quoted);
        }
        let mut words = words(query);
        let is_in_word = query.ends_with(char::is_alphanumeric);
        let unfinished = words.last().filter(|last| is_in_word && !last.is_filler()).cloned();
        words.retain(|word| !word.is_filler());
        let as_typed = self.closest(query, &self.read(&words, &[]))?;
        let Some(unfinished) = unfinished else { return Some(as_typed) };

        // "term" is a word of its own, and not the beginning of "terminate".
        if !as_typed.is_empty() && self.index.knows(&unfinished) {
            return Some(as_typed);
        }
        let completions = self.index.completions(&unfinished);
        let completed = self.closest(query, &self.read(&words, &completions))?;
        // "wha" may become "what".
        if completed.is_empty() && completions.iter().any(|(word, _)| word.is_general()) {
            words.pop();
            return self.closest(query, &self.read(&words, &[]));
        }
        Some(completed)
    }

    /// Returns the best few results for the words of a query. `None` if there are no words.
    fn closest(&self, query: &str, typed: &[Typed]) -> Option<Vec<Hit>> {
        if typed.is_empty() {
            return None;
        }
        let mut hits: Vec<Hit> = self.rank(query, typed).into_iter().take(RESULTS_MAX).cloned().collect();
        // The rules move below the answers only after the cut. Otherwise, remote answers would push out a close rule.
        if let Some(last_answer) = hits.iter().rposition(|hit| matches!(hit, Hit::Question { .. })) {
            sort_by_key(&mut hits[..=last_answer], |hit| matches!(hit, Hit::Rule { .. }));
        }
        Some(hits)
    }

    /// Returns the questions with a log message that the query contains. The longest message comes first.
    pub(super) fn questions_quoted_in(&self, query: &str) -> Vec<Hit> {
        let query = wording(query);
        let mut found = Vec::new();
        for document in &self.index.documents {
            let quoted = document.messages.iter().filter(|message| query.contains(*message));
            if let Some(length) = quoted.map(String::len).max() {
                found.push((length, document.hit.clone()));
            }
        }
        sort_by_key(&mut found, |(length, _)| Reverse(*length));
        found.into_iter().take(RESULTS_MAX).map(|(_, hit)| hit).collect()
    }

    /// Weighs each word of a query. The last one may also stand for its `completions`.
    fn read(&self, words: &[Word], completions: &[(Word, f64)]) -> Vec<Typed> {
        let mut typed = Vec::new();
        for (position, word) in words.iter().enumerate() {
            let mut readings = self.index.readings(word);
            if position + 1 == words.len() {
                readings.extend_from_slice(completions);
            }
            let neighbourhood = &words[position.saturating_sub(1)..words.len().min(position + 2)];
            typed.push(self.weigh(word, &readings, neighbourhood));
        }
        typed
    }

    /// Finds out which documents have a word, and so how much it weighs. `neighbourhood` is the word between its
    /// neighbours.
    fn weigh(&self, word: &Word, readings: &[(Word, f64)], neighbourhood: &[Word]) -> Typed {
        // Beside another character, one counts fully only in a document that has them both.
        let is_half_word =
            word.is_character() && neighbourhood.iter().filter(|word| word.is_character()).count() > 1;
        let share = if is_half_word { CHARACTER_SHARE } else { 1.0 };
        let mut keys: Vec<(String, f64)> =
            readings.iter().map(|(reading, certainty)| (reading.stem.clone(), certainty * share)).collect();
        for pair in neighbourhood.windows(2) {
            keys.push((pair[0].compound_with(&pair[1]), 1.0));
            keys.push((pair[0].pair_with(&pair[1]), PAIR_FACTOR));
        }
        let mut strengths = Vec::new();
        for document in &self.index.documents {
            let of_keys = keys.iter().map(|(key, factor)| document.strength(key) * factor);
            strengths.push(of_keys.fold(0.0, f64::max));
        }
        let is_general = readings.iter().any(|(reading, _)| reading.is_general());
        let weight = if is_general { GENERAL_WEIGHT } else { rarity(&strengths) * share };
        Typed { stems: keys.into_iter().map(|(key, _)| key).collect(), weight, strengths }
    }

    /// Returns all results that have enough of the query's weight, with the best one first.
    fn rank(&self, query: &str, typed: &[Typed]) -> Vec<&Hit> {
        let total: f64 = typed.iter().map(|word| word.weight).sum();
        let mut scored = Vec::new();
        for (position, document) in self.index.documents.iter().enumerate() {
            let share: f64 = typed.iter().map(|word| word.strengths[position] * word.weight / total).sum();
            if share < SHARE_MIN {
                continue;
            }
            let likeness = likeness_to_a_phrase(document, typed);
            let mut score = share + likeness * LIKENESS_SCORE_FACTOR;
            match document.hit {
                Hit::Lesson { .. } | Hit::Rule { .. } => score *= EXERCISE_SCORE_FACTOR,
                Hit::Term(_) if likeness < TERM_LIKENESS_MIN => continue,
                Hit::Term(_) if !asks_for_definition(query) => score *= TERM_SCORE_FACTOR,
                _ => {}
            }
            scored.push((score, &document.hit));
        }
        sort_by(&mut scored, |(one, _), (other, _)| other.total_cmp(one));
        scored.into_iter().map(|(_, hit)| hit).collect()
    }
}

/// Returns 1 for a word that no document has, about 0.8 if one has it, and about 0.4 if half of them do.
fn rarity(strengths: &[f64]) -> f64 {
    let documents: f64 = strengths.iter().sum();
    1.0 / (1.0 + documents).sqrt().sqrt()
}

/// Returns how like the query the document's closest title or search phrase is, from 0 to 1. Words that only one of
/// the two has lower it, so "term" is more like the term than like "Can the terms run out?".
fn likeness_to_a_phrase(document: &Document, typed: &[Typed]) -> f64 {
    let mut best: f64 = 0.0;
    for (phrase, strength) in &document.phrases {
        let mut shared = 0.0;
        let mut all = 0.0;
        for word in typed {
            all += word.weight;
            if phrase.iter().any(|other| word.stems.contains(&other.stem)) {
                shared += word.weight;
            }
        }
        for other in phrase {
            if !typed.iter().any(|word| word.stems.contains(&other.stem)) {
                all += if other.is_general() { GENERAL_WEIGHT } else { USUAL_WEIGHT };
            }
        }
        best = best.max(strength * shared / all);
    }
    best
}
