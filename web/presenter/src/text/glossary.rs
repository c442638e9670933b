//! The glossary in the page's language.

use mini_raft_course::glossary::mentions_with;
pub use mini_raft_course::glossary::{Definition, GLOSSARY, Mention, definition};

use crate::i18n;

/// Returns the usual spelling of a term.
pub fn name(term: &Definition) -> &'static str {
    translated_spellings(term).next().unwrap_or(term.spellings[0])
}

/// Returns all spellings of a term, in English and in the page's language.
pub(crate) fn spellings(term: &Definition) -> impl Iterator<Item = &'static str> {
    term.spellings.iter().copied().chain(translated_spellings(term))
}

/// Returns the sentence that explains a term.
pub fn meaning(term: &Definition) -> &'static str {
    i18n::translate(term.meaning)
}

/// Returns each use of a term in a text, in order. English spellings count too, because a text may have stayed English.
pub fn mentions(text: &str) -> Vec<Mention> {
    let mut translated = Vec::new();
    for term in GLOSSARY.iter() {
        translated.extend(translated_spellings(term).map(|spelling| (spelling, term)));
    }
    mentions_with(text, &translated)
}

fn translated_spellings(term: &Definition) -> impl Iterator<Item = &'static str> + use<> {
    let list = if i18n::is_translated() {
        i18n::translation_in("spellings", &term.spellings.join(", "))
    } else {
        None
    };
    // A translator may well write the commas of the language.
    list.unwrap_or_default().split([',', '，', '、']).map(str::trim).filter(|spelling| !spelling.is_empty())
}
