//! Cuts bytes into lines of UTF-8, whatever the size of the chunks. Windows PowerShell saves output as UTF-16.

use std::borrow::Cow;

/// The bytes after the last complete line.
#[derive(Debug, Default)]
pub(crate) struct Lines {
    encoding: Option<Encoding>,
    /// Bytes that are not decoded yet: the first ones of the log, or a part of a UTF-16 character.
    undecoded: Vec<u8>,
    /// The beginning of the next line, as UTF-8.
    rest: Vec<u8>,
}

#[derive(Clone, Copy, Debug)]
enum Encoding {
    Utf8,
    Utf16(fn([u8; 2]) -> u16),
}

impl Lines {
    /// Takes a chunk, and returns the lines that it completes, each with its line break.
    pub(crate) fn complete(&mut self, chunk: &[u8]) -> Vec<u8> {
        let text = self.decode(chunk);
        let Some(end) = text.iter().rposition(|byte| *byte == b'\n') else {
            self.rest.extend_from_slice(&text);
            return Vec::new();
        };
        let mut lines = std::mem::replace(&mut self.rest, text[end + 1..].to_vec());
        lines.extend_from_slice(&text[..=end]);
        lines
    }

    /// Returns the beginning of the next line.
    pub(crate) fn rest(&self) -> &[u8] {
        if self.encoding.is_some() { &self.rest } else { &self.undecoded }
    }

    fn decode<'a>(&mut self, chunk: &'a [u8]) -> Cow<'a, [u8]> {
        if let Some(Encoding::Utf8) = self.encoding {
            return Cow::Borrowed(chunk);
        }
        self.undecoded.extend_from_slice(chunk);
        self.encoding = self.encoding.or(match self.undecoded[..] {
            [0xff, 0xfe, ..] | [b'{', 0, ..] => Some(Encoding::Utf16(u16::from_le_bytes)),
            [0xfe, 0xff, ..] | [0, b'{', ..] => Some(Encoding::Utf16(u16::from_be_bytes)),
            [_, _, ..] => Some(Encoding::Utf8),
            _ => None,
        });
        Cow::Owned(match self.encoding {
            None => Vec::new(),
            Some(Encoding::Utf8) => std::mem::take(&mut self.undecoded),
            Some(Encoding::Utf16(unit)) => {
                let mut units: Vec<u16> = self.undecoded.as_chunks().0.iter().copied().map(unit).collect();
                // The first half of a surrogate pair waits for the second.
                units.pop_if(|unit| (0xd800..0xdc00).contains(unit));
                self.undecoded.drain(..2 * units.len());
                String::from_utf16_lossy(&units).into_bytes()
            }
        })
    }
}
