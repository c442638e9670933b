//! Text files as people save them: with a byte-order mark, or in UTF-16, which some programs of Windows write by
//! default.

use std::borrow::Cow;

use anyhow::anyhow;
use mini_raft_sim::text::{Utf16, false_space, from_utf8};
use serde::de::DeserializeOwned;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// The text of a file in UTF-8 or UTF-16, without a byte-order mark.
///
/// # Errors
/// Says what the file is instead, and how to fix it.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, String> {
    match decode_utf16(bytes) {
        Some(text) => Ok(Cow::Owned(text)),
        None => from_utf8(bytes).map(Cow::Borrowed),
    }
}

/// Reads the JSON of a file.
///
/// # Errors
/// Says what is wrong, and where. Names a character that only looks like a space.
pub fn from_json<T: DeserializeOwned>(text: &str) -> anyhow::Result<T> {
    serde_json::from_str(text).map_err(|error| {
        let line = text.lines().nth(error.line().saturating_sub(1)).unwrap_or_default();
        let (read, rest) = line.split_at(line.floor_char_boundary(error.column().saturating_sub(1)));
        match false_space(rest) {
            Some(cause) => anyhow!("line {}, column {}: {cause}", error.line(), read.chars().count() + 1),
            None => anyhow!(without_middle(error.to_string())),
        }
    })
}

/// An error of serde quotes a wrong value in full, however long it is. Its end says what was expected, and where.
fn without_middle(mut error: String) -> String {
    let middle = error.floor_char_boundary(64)..error.floor_char_boundary(error.len().saturating_sub(128));
    if !middle.is_empty() {
        error.replace_range(middle, "…");
    }
    error
}

/// Names the first character of this text that only looks like a space.
pub fn first_false_space(text: &str) -> Option<String> {
    text.char_indices().find_map(|(at, _)| false_space(&text[at..]))
}

/// Random bytes may look like UTF-16. So this accepts only Latin-1 characters, for which one byte of each pair is 0.
fn decode_utf16(bytes: &[u8]) -> Option<String> {
    let (text, rest) = Utf16::detect(bytes)?.decode(bytes);
    let text = text.trim_prefix(BYTE_ORDER_MARK);
    let is_latin = text.chars().all(|letter| ('\u{1}'..='\u{ff}').contains(&letter));
    (is_latin && rest.is_empty()).then(|| text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_the_same_in_every_encoding() {
        let wide = |text: &str, to: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(to).collect::<Vec<u8>>();
        let text = "id = 'node-0' # für\r\n";
        for file in [text.to_owned(), format!("\u{feff}{text}")] {
            let encoded =
                [file.clone().into_bytes(), wide(&file, u16::to_le_bytes), wide(&file, u16::to_be_bytes)];
            for bytes in encoded {
                assert_eq!(decode(&bytes).as_deref(), Ok(text), "{bytes:?}");
            }
        }
        assert_eq!(decode(b"").as_deref(), Ok(""));
        for binary in [&b"\xff\xfe random bytes."[..], b"\xc3(", &[0xff; 4]] {
            assert!(decode(binary).is_err(), "{binary:?}");
        }
    }
}
