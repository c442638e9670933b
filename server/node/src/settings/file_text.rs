//! Text files as people save them: with a byte-order mark, or in UTF-16, which some programs of Windows write by
//! default.

use std::borrow::Cow;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// The text of a file in UTF-8 or UTF-16, without a byte-order mark; `None` if it is neither.
pub fn decode(bytes: &[u8]) -> Option<Cow<'_, str>> {
    if let Some(text) = decode_utf16(bytes) {
        return Some(Cow::Owned(text));
    }
    let text = std::str::from_utf8(bytes).ok()?;
    Some(Cow::Borrowed(text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text)))
}

/// How to read a pair of bytes, if the text begins like UTF-16: with a byte-order mark, or with an ASCII character,
/// whose other byte is 0.
pub fn utf16_unit(bytes: &[u8]) -> Option<fn([u8; 2]) -> u16> {
    match bytes {
        [0xff, 0xfe, ..] | [1..=255, 0, ..] => Some(u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, 1..=255, ..] => Some(u16::from_be_bytes),
        _ => None,
    }
}

/// Random bytes may look like UTF-16. So this accepts only Latin-1 characters, for which one byte of each pair is 0.
fn decode_utf16(bytes: &[u8]) -> Option<String> {
    let unit = utf16_unit(bytes)?;
    let (pairs, rest) = bytes.as_chunks::<2>();
    if !rest.is_empty() {
        return None;
    }
    let text: Vec<char> =
        pairs.iter().map(|pair| char::from_u32(unit(*pair).into())).collect::<Option<_>>()?;
    let text = text.strip_prefix(&[BYTE_ORDER_MARK]).unwrap_or(&text);
    text.iter().all(|letter| ('\u{1}'..='\u{ff}').contains(letter)).then(|| text.iter().collect())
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
                assert_eq!(decode(&bytes).as_deref(), Some(text), "{bytes:?}");
            }
        }
        assert_eq!(decode(b"").as_deref(), Some(""));
        for binary in [&b"\xff\xfe random bytes."[..], b"\xc3(", &[0xff; 4]] {
            assert_eq!(decode(binary), None, "{binary:?}");
        }
    }
}
