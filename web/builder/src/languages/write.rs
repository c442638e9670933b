//! Writes a catalogue. The library's own writer drops the spaces at the end of a translation, and breaks long comments.

use rspolib::{POEntry, POFile};

/// Sentences are not wrapped, so that a search finds them.
pub(super) fn to_text(file: &POFile) -> String {
    let mut header = POEntry { tcomment: file.header.clone(), ..file.metadata_as_entry() };
    header.msgstr.get_or_insert_default().push('\n');
    let mut entries = vec![entry_to_text(&header)];
    entries.extend(file.entries.iter().map(entry_to_text));
    entries.join("\n")
}

fn entry_to_text(entry: &POEntry) -> String {
    let mut lines = Vec::new();
    for (mark, comment) in [("#", &entry.tcomment), ("#.", &entry.comment)] {
        let comment = comment.iter().flat_map(|comment| comment.lines());
        lines.extend(comment.map(|line| format!("{mark} {line}").trim_end().to_owned()));
    }
    lines.extend(entry.occurrences.iter().map(|(file, _)| format!("#: {file}")));
    if !entry.flags.is_empty() {
        lines.push(format!("#, {}", entry.flags.join(", ")));
    }
    let (previous, prefix) = if entry.obsolete { ("#~| ", "#~ ") } else { ("#| ", "") };
    if let Some(text) = &entry.previous_msgid {
        lines.push(field(previous, "msgid", text));
    }
    if let Some(text) = &entry.msgctxt {
        lines.push(field(prefix, "msgctxt", text));
    }
    lines.push(field(prefix, "msgid", &entry.msgid));
    if let Some(text) = &entry.msgid_plural {
        lines.push(field(prefix, "msgid_plural", text));
    }
    if let Some(text) = &entry.msgstr {
        lines.push(field(prefix, "msgstr", text));
    }
    for (form, text) in entry.msgstr_plural.iter().enumerate() {
        lines.push(field(prefix, &format!("msgstr[{form}]"), text));
    }
    lines.join("\n") + "\n"
}

/// Writes `keyword "text"`. As in gettext, a text with line breaks begins with `""`, and each of its lines follows on a
/// line of its own.
fn field(prefix: &str, keyword: &str, text: &str) -> String {
    if !text.contains('\n') {
        return format!("{prefix}{keyword} \"{}\"", escaped(text));
    }
    let mut lines = vec![format!("{prefix}{keyword} \"\"")];
    for line in text.split_inclusive('\n') {
        lines.push(format!("{prefix}\"{}\"", escaped(line)));
    }
    lines.join("\n")
}

fn escaped(text: &str) -> String {
    text.replace('\\', "\\\\")
        .replace('"', "\\\"")
        .replace('\n', "\\n")
        .replace('\r', "\\r")
        .replace('\t', "\\t")
}
