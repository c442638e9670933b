//! Finds and changes elements of `index.html`. This is not a full HTML parser: it assumes that no attribute has a `>`
//! in its value, which is true for that file.

use std::ops::Range;

use anyhow::{Context, Result};
use serde_json::Value;

/// An element's opening tag, and its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tag<'a> {
    /// The text of the tag, from `<` to `>`.
    pub(crate) text: &'a str,
    /// The position in the document, in bytes.
    pub(crate) span: Range<usize>,
}

impl<'a> Tag<'a> {
    /// Returns the value of an attribute, which is empty if the attribute has none. `None` if there is no such
    /// attribute.
    pub(crate) fn attribute(&self, name: &str) -> Option<&'a str> {
        let mut rest = self.text.trim_end_matches('>').trim_end_matches('/');
        // Skip the element's name.
        rest = rest.trim_start_matches(|character: char| !character.is_whitespace()).trim_start();
        while !rest.is_empty() {
            let end = rest
                .find(|character: char| character == '=' || character.is_whitespace())
                .unwrap_or(rest.len());
            let found = &rest[..end];
            rest = &rest[end..];
            let mut value = "";
            if let Some(after) = rest.strip_prefix('=') {
                (value, rest) = match after.strip_prefix('"') {
                    Some(quoted) => quoted.split_once('"').unwrap_or((quoted, "")),
                    None => after.split_at(after.find(char::is_whitespace).unwrap_or(after.len())),
                };
            }
            if found == name {
                return Some(value);
            }
            rest = rest.trim_start();
        }
        None
    }
}

/// Returns the opening tags of all elements with this name, in order.
pub(crate) fn tags<'a>(html: &'a str, name: &str) -> Vec<Tag<'a>> {
    let start = format!("<{name}");
    let starts = html.match_indices(&start).filter(|(at, _)| {
        html[at + start.len()..].starts_with(|next: char| next.is_whitespace() || next == '>')
    });
    starts
        .filter_map(|(at, _)| {
            let span = at..at + html[at..].find('>')? + 1;
            Some(Tag { text: &html[span.clone()], span })
        })
        .collect()
}

/// Inserts a text before the comment that begins like this.
pub(crate) fn insert_at(html: &mut String, marker: &str, text: &str) -> Result<()> {
    let offset = html.find(marker).with_context(|| format!("index.html has lost its comment {marker}"))?;
    html.insert_str(offset, &format!("{text}\n    "));
    Ok(())
}

/// Returns a text as it may stand in an element, or between the double quotes of an attribute.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

/// Returns JSON as it may stand in a script element. Without a `<`, no text in it can end the element.
pub(crate) fn json_for_script(value: &Value) -> String {
    value.to_string().replace('<', "\\u003c")
}

/// Removes all comments, with the white space after them.
pub(crate) fn without_comments(html: &str) -> String {
    let mut left = String::new();
    let mut rest = html;
    while let Some((before, comment)) = rest.split_once("<!--") {
        left.push_str(before);
        rest = comment.split_once("-->").map_or("", |(_, after)| after.trim_start());
    }
    left + rest
}

/// Replaces ranges of the document by texts. The ranges must be in order and not overlap. An empty text also removes
/// the white space after the range.
#[cfg(feature = "build")]
pub(crate) fn replace(html: &str, changes: Vec<(Range<usize>, String)>) -> String {
    let mut changed = String::new();
    let mut rest_from = 0;
    for (span, text) in changes {
        changed.push_str(&html[rest_from..span.start]);
        changed.push_str(&text);
        let behind = &html[span.end..];
        let blanks = if text.is_empty() { behind.len() - behind.trim_start().len() } else { 0 };
        rest_from = span.end + blanks;
    }
    changed + &html[rest_from..]
}

#[cfg(all(test, feature = "build"))]
mod tests {
    use super::{replace, tags, without_comments};

    const PAGE: &str =
        "<head>\n  <link data-trunk rel=\"css\" href=\"a b.css\" />\n  <link rel=icon>\n  <links>\n</head>";

    #[test]
    fn a_tag_has_attributes_with_and_without_quotes_and_values() {
        let links = tags(PAGE, "link");
        assert_eq!(links.len(), 2);
        assert_eq!(links[0].attribute("href"), Some("a b.css"));
        assert_eq!(links[0].attribute("data-trunk"), Some(""));
        assert_eq!(links[0].attribute("css"), None);
        assert_eq!(links[1].attribute("rel"), Some("icon"));
    }

    #[test]
    fn an_empty_replacement_leaves_no_whitespace() {
        let links = tags(PAGE, "link");
        let changes = vec![(links[0].span.clone(), String::new()), (links[1].span.clone(), "<b>".to_owned())];
        assert_eq!(replace(PAGE, changes), "<head>\n  <b>\n  <links>\n</head>");
    }

    #[test]
    fn html_comments_are_removed() {
        assert_eq!(without_comments("a <!-- b -->\n  c<!--d-->"), "a c");
    }
}
