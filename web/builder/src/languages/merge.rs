//! Brings a catalogue's translations to today's messages, as gettext's `msgmerge` does.

use std::collections::BTreeSet;

use rspolib::POEntry;

use super::catalogue::{forms, identity};

/// Returns the messages with their translations. Translations whose English is gone follow as obsolete ones.
pub(super) fn merge(messages: &[POEntry], mut old: Vec<POEntry>, plural_forms: usize) -> Vec<POEntry> {
    let current: BTreeSet<_> = messages.iter().map(identity).collect();
    let mut gone: Vec<POEntry> = old.extract_if(.., |entry| !current.contains(&identity(entry))).collect();
    gone.retain(|entry| is_begun(entry) || entry.tcomment.is_some());
    let mut gone: Vec<_> = gone.into_iter().map(|entry| (letters(&entry), entry)).collect();
    let mut entries = Vec::new();
    for message in messages {
        let same = old.iter().position(|entry| identity(entry) == identity(message));
        let earlier = same.map(|index| old.remove(index)).or_else(|| {
            let wanted = letters(message);
            Some(gone.remove(gone.iter().position(|(letters, _)| *letters == wanted)?).1)
        });
        entries.push(carry_over(message, earlier.unwrap_or_default(), plural_forms));
    }
    let obsolete = |(_, entry)| POEntry { obsolete: true, comment: None, occurrences: Vec::new(), ..entry };
    entries.into_iter().chain(gone.into_iter().map(obsolete)).collect()
}

/// Gives a message the translator's work on an earlier one. If the English differs, that work becomes fuzzy.
fn carry_over(message: &POEntry, earlier: POEntry, plural_forms: usize) -> POEntry {
    let mut entry =
        POEntry { tcomment: earlier.tcomment.clone(), flags: earlier.flags.clone(), ..message.clone() };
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

fn is_begun(entry: &POEntry) -> bool {
    forms(entry).iter().any(|form| !form.is_empty())
}

/// What stays of a message if only its punctuation, its case or its context changes.
fn letters(entry: &POEntry) -> String {
    entry.msgid.to_lowercase().replace(|sign: char| !sign.is_alphanumeric(), "")
}
