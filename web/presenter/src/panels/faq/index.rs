//! What the search can find, and by which words: in English and in the page's language.

use std::collections::BTreeMap;

use mini_raft_course::faq::{Entry, entries};
use mini_raft_course::syllabus::Syllabus;
use mini_raft_protocol::Rule;

use super::words::{Word, is_typo, listed_words, wording, words};
use crate::i18n::{in_english, translate};
use crate::text::glossary::{self, Definition, GLOSSARY};
use crate::text::rules;
use crate::tr;

// How surely a document is about a word, by where it has that word.
const IN_TITLE: f64 = 1.0;
const IN_SEARCH_WORDS: f64 = 0.95;
const IN_MESSAGE: f64 = 0.65;
const IN_TEXT: f64 = 0.6;

/// How surely somebody means a word that they have only begun, or have mistyped.
const GUESSED: f64 = 0.85;

/// A result of the search.
#[derive(Clone, Debug, PartialEq)]
pub enum Hit {
    Question(&'static Entry),
    Term(&'static Definition),
    Lesson {
        number: usize,
        title: String,
    },
    /// The question that *Break it* asks about the rule with this name.
    Rule {
        name: &'static str,
        question: &'static str,
    },
}

/// The words of a question, a term, a lesson or a rule.
pub(super) struct Document {
    pub(super) hit: Hit,
    /// How surely it is about each stem, compound and pair.
    strengths: BTreeMap<String, f64>,
    /// The words of each of its titles, search phrases and log messages, with the strength of their place.
    pub(super) phrases: Vec<(Vec<Word>, f64)>,
    /// The [`wording`] of each log message that it explains.
    pub(super) messages: Vec<String>,
}

impl Document {
    /// Returns how surely the document is about a stem, a compound or a pair, from 0 to 1.
    pub(super) fn strength(&self, key: &str) -> f64 {
        self.strengths.get(key).copied().unwrap_or(0.0)
    }

    fn insert(&mut self, key: String, strength: f64) {
        let known = self.strengths.entry(key).or_default();
        *known = known.max(strength);
    }
}

pub(super) struct Index {
    /// The questions, the terms, the lessons and the rules, in that order.
    pub(super) documents: Vec<Document>,
    /// All words of the documents and the word lists, by their letters.
    vocabulary: BTreeMap<String, Word>,
}

impl Index {
    pub(super) fn new() -> Index {
        let vocabulary = listed_words().map(|word| (word.letters.clone(), word)).collect();
        let mut index = Index { documents: Vec::new(), vocabulary };
        for entry in entries() {
            index.add(Hit::Question(entry), &texts_of_question(entry));
        }
        for term in GLOSSARY {
            let texts: Vec<_> = glossary::spellings(term).map(|spelling| (spelling, IN_TITLE)).collect();
            index.add(Hit::Term(term), &texts);
        }
        for (number, (_, lesson)) in Syllabus::default().lessons().iter().enumerate() {
            let names = [format!("Lesson {number}"), tr!("Lesson {number}")];
            let mut texts: Vec<_> = names.iter().map(|name| (name.as_str(), IN_TITLE)).collect();
            texts.extend(in_both_languages(&lesson.title).map(|title| (title, IN_TITLE)));
            texts.extend(in_both_languages(&lesson.idea).map(|idea| (idea, IN_TEXT)));
            for mention in glossary::mentions(&lesson.idea) {
                texts.push((&lesson.idea[mention.range], IN_SEARCH_WORDS));
                texts.push((glossary::name(mention.definition), IN_SEARCH_WORDS));
            }
            index.add(Hit::Lesson { number, title: translate(&lesson.title).to_owned() }, &texts);
        }
        for &rule in Rule::ALL {
            let english = in_english(|| rules::question(rule));
            let texts: Vec<_> = in_both_languages(english).map(|question| (question, IN_TITLE)).collect();
            index.add(Hit::Rule { name: rule.name(), question: rules::question(rule) }, &texts);
        }
        index
    }

    /// Returns the words that a typed word may stand for, each with how sure that is. The word itself is the first.
    /// Only a word that we do not know can be a typo.
    pub(super) fn readings(&self, typed: &Word) -> Vec<(Word, f64)> {
        let mut readings = vec![(typed.clone(), 1.0)];
        if typed.letters.is_ascii() && !self.knows(typed) {
            for word in self.vocabulary.values() {
                if is_typo(&typed.letters, &word.letters) || is_typo(&typed.stem, &word.stem) {
                    readings.push((word.clone(), GUESSED));
                }
            }
        }
        readings
    }

    /// Returns the words that a typed word may still become, each with how sure that is.
    pub(super) fn completions(&self, typed: &Word) -> Vec<(Word, f64)> {
        // "1" must not find "100".
        if typed.letters.chars().all(char::is_numeric) {
            return Vec::new();
        }
        let begun = self.vocabulary.values().filter(|word| word.letters.starts_with(&typed.letters));
        begun.map(|word| (word.clone(), GUESSED)).collect()
    }

    /// Whether a document or a word list has this word in some form.
    pub(super) fn knows(&self, word: &Word) -> bool {
        self.vocabulary.values().any(|known| known.stem == word.stem)
    }

    fn add(&mut self, hit: Hit, texts: &[(&str, f64)]) {
        let mut document =
            Document { hit, strengths: BTreeMap::new(), phrases: Vec::new(), messages: Vec::new() };
        for &(text, strength) in texts {
            if text.starts_with('“') && text.ends_with('”') {
                document.messages.push(wording(text));
                self.add_words(&mut document, text, IN_MESSAGE);
            } else {
                self.add_words(&mut document, text, strength);
            }
        }
        self.documents.push(document);
    }

    fn add_words(&mut self, document: &mut Document, text: &str, strength: f64) {
        let mut words = words(text);
        words.retain(|word| !word.is_filler());
        for pair in words.windows(2) {
            document.insert(pair[0].compound_with(&pair[1]), strength);
            document.insert(pair[0].pair_with(&pair[1]), strength);
        }
        if strength > IN_TEXT {
            document.phrases.push((words.clone(), strength));
        }
        // The number of a lesson or a figure counts only with its neighbour: "8 nodes" is not about Figure 8.
        let is_lesson = matches!(document.hit, Hit::Lesson { .. });
        let mut is_in_name = false;
        for word in words {
            if !word.is_number() {
                is_in_name = word.is_numbered();
            }
            let needs_neighbour = word.is_number() && (is_lesson || is_in_name);
            if !needs_neighbour {
                document.insert(word.stem.clone(), strength);
            }
            self.vocabulary.insert(word.letters.clone(), word);
        }
    }
}

/// Returns the texts of a question, each with the strength of its place.
fn texts_of_question(entry: &Entry) -> Vec<(&str, f64)> {
    let mut texts = Vec::new();
    texts.extend(in_both_languages(&entry.ask).map(|ask| (ask, IN_TITLE)));
    texts.extend(in_both_languages(&entry.answer).map(|answer| (answer, IN_TEXT)));
    for list in in_both_languages(&entry.words) {
        texts.extend(list.split([',', '，', '、']).map(|phrase| (phrase.trim(), IN_SEARCH_WORDS)));
    }
    texts
}

/// Returns an English text, and its translation if it has one.
fn in_both_languages(english: &str) -> impl Iterator<Item = &str> {
    let mut texts = vec![english, translate(english)];
    texts.dedup();
    texts.into_iter()
}
