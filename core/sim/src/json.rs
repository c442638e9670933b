//! Writes JSON exactly as traces and scenarios have it, reads it strictly ([`read`]), and formats it for people
//! ([`layout`]).

pub(crate) mod layout;
pub(crate) mod read;

use std::io;

use mini_raft_protocol::time::Micros;
use serde::ser::{Serialize, Serializer};
use serde_json::ser::{CharEscape, Formatter};

/// Appends what a command asks for, as a JSON value; null for bytes that are not a command.
pub type CommandForm = fn(&mut String, &[u8]);

/// Converts a value to JSON. Byte arrays are commands, which `command` writes.
pub(crate) fn with_commands(value: &impl Serialize, command: CommandForm) -> String {
    // The usual length of a line of a trace.
    let mut out = Vec::with_capacity(512);
    let mut serializer = serde_json::Serializer::with_formatter(&mut out, CanonicalFormatter { command });
    value.serialize(&mut serializer).expect("names are texts, and nothing fails to be written");
    String::from_utf8(out).expect("JSON is text")
}

/// Converts a value without commands to JSON.
pub(crate) fn text(value: &impl Serialize) -> String {
    with_commands(value, |out, _| out.push_str("null"))
}

/// The exact form of numbers and strings. Traces are compared byte for byte, natively and in the browser, so an update
/// of a library must not change them: fractions have up to six decimal places, and control characters have their
/// numbers.
struct CanonicalFormatter {
    command: CommandForm,
}

impl Formatter for CanonicalFormatter {
    fn write_f64<W: ?Sized + io::Write>(&mut self, writer: &mut W, value: f64) -> io::Result<()> {
        let millionths = (value * 1e6).round() as u64;
        let point = if millionths.is_multiple_of(1_000_000) { ".0" } else { "" };
        write!(writer, "{}{point}", fixed(millionths, 6))
    }

    fn write_char_escape<W: ?Sized + io::Write>(
        &mut self,
        writer: &mut W,
        escape: CharEscape,
    ) -> io::Result<()> {
        writer.write_all(match escape {
            CharEscape::Quote => b"\\\"",
            CharEscape::ReverseSolidus => b"\\\\",
            CharEscape::Solidus => b"/",
            CharEscape::LineFeed => b"\\n",
            CharEscape::CarriageReturn => b"\\r",
            CharEscape::Tab => b"\\t",
            CharEscape::Backspace => b"\\u0008",
            CharEscape::FormFeed => b"\\u000c",
            CharEscape::AsciiControl(byte) => return write!(writer, "\\u{byte:04x}"),
        })
    }

    fn write_byte_array<W: ?Sized + io::Write>(&mut self, writer: &mut W, bytes: &[u8]) -> io::Result<()> {
        let mut text = String::new();
        (self.command)(&mut text, bytes);
        writer.write_all(text.as_bytes())
    }
}

/// Writes a span in milliseconds, exactly: `50`, `0.5`, `12.345`.
pub(crate) fn millis<S: Serializer>(span: &Micros, serializer: S) -> Result<S::Ok, S::Error> {
    if span.0.is_multiple_of(1_000) {
        serializer.serialize_u64(span.0 / 1_000)
    } else {
        serializer.serialize_f64(span.as_millis_f64())
    }
}

/// A span that is written by [`millis`].
#[derive(serde::Serialize)]
pub(crate) struct Millis(#[serde(serialize_with = "millis")] pub(crate) Micros);

/// Like [`millis`], for an optional span. Call it only if there is one.
pub(crate) fn some_millis<S: Serializer>(span: &Option<Micros>, serializer: S) -> Result<S::Ok, S::Error> {
    millis(&span.unwrap_or_default(), serializer)
}

/// Writes a range of spans in milliseconds.
pub(crate) fn millis_range<S: Serializer>(
    (low, high): &(Micros, Micros),
    serializer: S,
) -> Result<S::Ok, S::Error> {
    [Millis(*low), Millis(*high)].serialize(serializer)
}

/// Like [`millis_range`], for an optional range. Call it only if there is one.
pub(crate) fn some_millis_range<S: Serializer>(
    range: &Option<(Micros, Micros)>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    millis_range(&range.unwrap_or_default(), serializer)
}

/// Formats a number whose last `decimals` digits are decimal places, without trailing zeros.
pub(crate) fn fixed(number: u64, decimals: u32) -> String {
    let unit = 10_u64.pow(decimals);
    let whole = number / unit;
    let rest = number % unit;
    if rest == 0 {
        return whole.to_string();
    }
    let text = format!("{whole}.{rest:0width$}", width = decimals as usize);
    text.trim_end_matches('0').to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The form of numbers and strings is fixed, because the hashes of traces depend on it.
    #[test]
    fn numbers_and_texts_have_one_spelling() {
        let fractions = text(&[0.0, 0.1, 20.0, 0.000_001, 0.25]);
        assert_eq!(fractions, "[0.0,0.1,20.0,0.000001,0.25]");
        #[derive(serde::Serialize)]
        struct Spans(#[serde(serialize_with = "millis_range")] (Micros, Micros));
        assert_eq!(text(&Spans((Micros(500), Micros(12_345)))), "[0.5,12.345]");
        assert_eq!(text(&Spans((Micros(1), Micros(50_000)))), "[0.001,50]");
        assert_eq!(
            text(&"\u{8}\u{c}\n\r\t\u{1}\"\\/\u{7f}é"),
            "\"\\u0008\\u000c\\n\\r\\t\\u0001\\\"\\\\/\u{7f}é\""
        );
    }
}
