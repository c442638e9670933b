//! Finds the moments in the description of a scenario, which become links.
//!
//! A description is plain text from a file or a link, which anybody may have written.

use mini_raft_protocol::time::Micros;

use crate::stored_english;
use crate::text::moments::typed;

/// The number of decimal places of the seconds on the page's clock.
const CLOCK_DECIMALS: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextPart {
    /// Text without moments.
    Words(String),
    /// The text of a moment, and its time.
    Moment(String, Micros),
}

/// Splits a text at its moments, which become links. A moment is a time with three decimal places, as the page's clock
/// shows it (`0.099 s`), or a time after "at" (`at 99 ms`). All other times are durations.
pub fn parts(text: &str) -> Vec<TextPart> {
    let mut parts = Vec::new();
    let mut words_from = 0;
    let mut at = 0;
    while let Some(skipped) = text[at..].find(|character: char| character.is_ascii_digit()) {
        let start = at + skipped;
        let number = leading_number(&text[start..]);
        at = start + number.len();
        let Some(unit) = leading_unit(&text[at..]) else { continue };
        let is_moment = match unit {
            " s" => number.split_once('.').is_some_and(|(_, decimals)| decimals.len() == CLOCK_DECIMALS),
            _ => stored_english::introduces_moment(&text[..start]),
        };
        let written = &text[start..at + unit.len()];
        if is_moment && let Some(moment) = typed(written) {
            parts.push(TextPart::Words(text[words_from..start].to_owned()));
            parts.push(TextPart::Moment(written.to_owned(), moment));
            at += unit.len();
            words_from = at;
        }
    }
    parts.push(TextPart::Words(text[words_from..].to_owned()));
    parts.retain(|part| *part != TextPart::Words(String::new()));
    parts
}

/// Returns the digits and dots with which a text begins.
fn leading_number(text: &str) -> &str {
    let end = text.find(|character: char| !character.is_ascii_digit() && character != '.');
    &text[..end.unwrap_or(text.len())]
}

/// Returns the unit of time with which a text begins. It must be a whole word: ` servers` has none.
fn leading_unit(text: &str) -> Option<&'static str> {
    [" ms", " s"].into_iter().find(|unit| {
        let rest = text.strip_prefix(unit);
        rest.is_some_and(|rest| !rest.starts_with(|next: char| next.is_ascii_alphanumeric()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moments_are_found_in_a_text_and_spans_are_not() {
        let found = |text: &str| -> Vec<(String, u64)> {
            let moment = |part| match part {
                TextPart::Moment(written, at) => Some((written, at.0)),
                TextPart::Words(_) => None,
            };
            parts(text).into_iter().filter_map(moment).collect()
        };
        assert_eq!(found("Leave out the loss at 0.099 s: Events."), [("0.099 s".to_owned(), 99_000)]);
        assert_eq!(found("At first, at 309 ms each has its log."), [("309 ms".to_owned(), 309_000)]);
        for none in [
            "",
            "within 50 ms",
            "a heartbeat 50 ms later",
            "at 5 seconds",
            "0.099",
            "after 1.5 s",
            "at 9999999.000 s",
            "1.2.345 s",
        ] {
            assert_eq!(found(none), [], "{none}");
        }
    }

    #[test]
    fn the_parts_are_the_whole_text() {
        for text in ["", "ä 0.099 s ö", "0.099 s", "at 1 ms, at 2 ms", "7", "… 12 ms at 3 ms"] {
            let whole: String = parts(text)
                .into_iter()
                .map(|part| match part {
                    TextPart::Words(words) | TextPart::Moment(words, _) => words,
                })
                .collect();
            assert_eq!(whole, text);
        }
    }
}
