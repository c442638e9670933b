//! Brings a catalogue's translations to today's messages, as gettext's `msgmerge` does.

use rspolib::POEntry;

use super::catalogue::{forms, identity, is_begun};

/// The share of its letters that a changed message must keep, to keep its translation.
const SIMILARITY_MIN: f64 = 0.5;
/// With this flag, translators' tools check the names in braces.
const FORMAT_FLAG: &str = "python-brace-format";

/// Returns the messages with their translations. Translations whose English is gone follow as obsolete ones.
pub(super) fn merge(messages: &[POEntry], mut old: Vec<POEntry>, plural_forms: usize) -> Vec<POEntry> {
    let same = |message| Some(old.remove(old.iter().position(|entry| identity(entry) == identity(message))?));
    let mut earlier = Vec::from_iter(messages.iter().map(same));
    old.retain(|entry| is_begun(entry) || entry.tcomment.is_some());
    let mut pairs = Vec::new();
    let old_letters = Vec::from_iter(old.iter().map(letters));
    for to in (0..messages.len()).filter(|to| earlier[*to].is_none()) {
        let wanted = letters(&messages[to]);
        let similarities = old_letters.iter().map(|it| strsim::normalized_levenshtein(it, &wanted));
        pairs.extend(similarities.enumerate().map(|(from, similarity)| (similarity, from, to)));
    }
    // The most similar come first, so that no new message takes the translation of its neighbour.
    pairs.retain(|(similarity, ..)| *similarity >= SIMILARITY_MIN);
    pairs.sort_by(|one, other| other.0.total_cmp(&one.0));
    let mut gone = Vec::from_iter(old.into_iter().map(Some));
    for (_, from, to) in pairs {
        earlier[to] = earlier[to].take().or_else(|| gone[from].take());
    }
    let entries = messages
        .iter()
        .zip(earlier)
        .map(|(message, earlier)| carry_over(message, earlier.unwrap_or_default(), plural_forms));
    let obsolete = |entry| POEntry { obsolete: true, comment: None, occurrences: Vec::new(), ..entry };
    entries.chain(gone.into_iter().flatten().map(obsolete)).collect()
}

/// Gives a message the translator's work on an earlier one. If the English differs, that work becomes fuzzy.
fn carry_over(message: &POEntry, earlier: POEntry, plural_forms: usize) -> POEntry {
    let mut entry =
        POEntry { tcomment: earlier.tcomment.clone(), flags: earlier.flags.clone(), ..message.clone() };
    entry.flags.retain(|flag| flag != FORMAT_FLAG);
    if message.msgid_plural.as_ref().unwrap_or(&message.msgid).contains('{') {
        entry.flags.push(FORMAT_FLAG.to_owned());
    }
    let form = |index: usize| forms(&earlier).get(index).cloned().unwrap_or_default();
    match message.msgid_plural {
        Some(_) => entry.msgstr_plural = (0..plural_forms).map(form).collect(),
        None => entry.msgstr = Some(form(0)),
    }
    let is_changed = identity(message) != identity(&earlier)
        || message.msgid_plural != earlier.msgid_plural
        || forms(&entry).len() != forms(&earlier).len();
    if earlier.fuzzy() {
        entry.previous_msgid = earlier.previous_msgid;
    } else if is_changed && is_begun(&earlier) {
        entry.flags.insert(0, "fuzzy".to_owned());
        entry.previous_msgid = Some(earlier.msgid);
    }
    entry
}

/// What stays of a message if only its punctuation, its case or its context changes.
fn letters(entry: &POEntry) -> String {
    entry.msgid.to_lowercase().replace(|sign: char| !sign.is_alphanumeric(), "")
}
