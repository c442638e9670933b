//! Writes a catalogue. The library's own writer drops the spaces at the end of a translation, and breaks long comments.

use rspolib::{POEntry, POFile};

/// Sentences are not wrapped, so that a search finds them.
pub(super) fn to_text(file: &POFile) -> String {
    let mut header = POEntry { tcomment: file.header.clone(), ..file.metadata_as_entry() };
    header.msgstr.get_or_insert_default().push('\n');
    Vec::from_iter([&header].into_iter().chain(&file.entries).map(entry_to_text)).join("\n")
}

fn entry_to_text(entry: &POEntry) -> String {
    let mut lines = Vec::new();
    for (mark, comment) in [("#", &entry.tcomment), ("#.", &entry.comment)] {
        let comment = comment.iter().flat_map(|comment| comment.lines());
        lines.extend(comment.map(|line| format!("{mark} {line}").trim_end().to_owned()));
    }
    lines.extend(entry.occurrences.iter().map(|(file, _)| format!("#: {file}")));
    lines.extend((!entry.flags.is_empty()).then(|| format!("#, {}", entry.flags.join(", "))));
    let (previous, prefix) = if entry.obsolete { ("#~| ", "#~ ") } else { ("#| ", "") };
    lines.extend(entry.previous_msgid.iter().map(|text| field(previous, "msgid", text)));
    lines.extend(entry.msgctxt.iter().map(|text| field(prefix, "msgctxt", text)));
    lines.push(field(prefix, "msgid", &entry.msgid));
    lines.extend(entry.msgid_plural.iter().map(|text| field(prefix, "msgid_plural", text)));
    lines.extend(entry.msgstr.iter().map(|text| field(prefix, "msgstr", text)));
    lines.extend(
        entry
            .msgstr_plural
            .iter()
            .zip(0..)
            .map(|(text, form)| field(prefix, &format!("msgstr[{form}]"), text)),
    );
    lines.join("\n") + "\n"
}

fn field(prefix: &str, keyword: &str, text: &str) -> String {
    let escapes = [('\\', "\\\\"), ('"', "\\\""), ('\n', "\\n"), ('\r', "\\r"), ('\t', "\\t")];
    let escaped =
        |line: &str| escapes.iter().fold(line.to_owned(), |line, (sign, escape)| line.replace(*sign, escape));
    let first = text.contains('\n').then_some("");
    let lines = Vec::from_iter(first.into_iter().chain(text.split_inclusive('\n')).map(escaped));
    format!("{prefix}{keyword} \"{}\"", lines.join(&format!("\"\n{prefix}\"")))
}
