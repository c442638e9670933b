//! Cuts bytes into lines of UTF-8, whatever the size of the chunks. Windows PowerShell saves output as UTF-16.

use std::borrow::Cow;

use mini_raft_sim::text::Utf16;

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
    Utf16(Utf16),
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

    /// Converts a chunk to UTF-8. It holds bytes back until the first two of the log have shown the encoding, and
    /// until a UTF-16 character is complete.
    fn decode<'a>(&mut self, chunk: &'a [u8]) -> Cow<'a, [u8]> {
        if let Some(Encoding::Utf8) = self.encoding {
            return Cow::Borrowed(chunk);
        }
        self.undecoded.extend_from_slice(chunk);
        if self.encoding.is_none() && self.undecoded.len() >= 2 {
            self.encoding = Some(Utf16::detect(&self.undecoded).map_or(Encoding::Utf8, Encoding::Utf16));
        }
        Cow::Owned(match self.encoding {
            None => Vec::new(),
            Some(Encoding::Utf8) => std::mem::take(&mut self.undecoded),
            Some(Encoding::Utf16(utf16)) => {
                let (text, rest) = utf16.decode(&self.undecoded);
                self.undecoded = rest.to_vec();
                text.into_bytes()
            }
        })
    }
}
