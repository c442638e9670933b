//! Estimates how wide a text is, for layouts that are computed without a browser. Widths are in multiples of the font's
//! size, and assume bold letters, so that they are seldom too small.

use unicode_width::UnicodeWidthChar;

/// The width of a regular letter, as a share of a bold one.
const REGULAR_SHARE: f64 = 0.82;
const ELLIPSIS_WIDTH: f64 = 1.0;
/// How shortened words share their room before and after the ellipsis.
const HEAD_SHARE: f64 = 0.6;
const TAIL_SHARE: f64 = 0.4;

/// Estimates the width of a line in any script.
pub fn text_width(words: &str) -> f64 {
    words.chars().map(letter_width).sum()
}

/// Estimates the width of a line that is not bold. It has no margin, and a wide letter fills its square in any weight.
pub fn regular_width(words: &str) -> f64 {
    words.chars().map(|letter| if is_wide(letter) { 1.0 } else { REGULAR_SHARE * letter_width(letter) }).sum()
}

/// Returns words as one line, or as two of about equal length if they are wider than `width`.
pub fn wrapped(words: &str, width: f64) -> Vec<&str> {
    let breaks = words.rmatch_indices(may_break_before).map(|(at, _)| at).filter(|at| *at > 0);
    if text_width(words) > width
        && let Some(at) = breaks.min_by_key(|at| at.abs_diff(words.len() / 2))
    {
        return vec![words[..at].trim_end(), words[at..].trim_start()];
    }
    vec![words]
}

/// Chinese and Japanese have no spaces. A line may begin with any of their letters, but not with punctuation.
fn may_break_before(letter: char) -> bool {
    letter == ' ' || (is_wide(letter) && letter.is_alphabetic())
}

/// Shortens words to this width. Their end stays, because appending changes it.
pub fn fitted(words: &str, width: f64) -> String {
    if text_width(words) <= width {
        return words.to_owned();
    }
    let cuts = || words.char_indices().map(|(at, _)| at);
    let room = width - ELLIPSIS_WIDTH;
    let heads = cuts().map(|at| &words[..at]).take_while(|head| text_width(head) <= HEAD_SHARE * room);
    let tails = cuts().rev().map(|at| &words[at..]).take_while(|tail| text_width(tail) <= TAIL_SHARE * room);
    format!("{}…{}", heads.last().unwrap_or_default(), tails.last().unwrap_or_default())
}

/// Estimates the width of a bold character, in multiples of the font's size.
fn letter_width(letter: char) -> f64 {
    match letter {
        ' ' | 'i' | 'j' | 'l' | 'I' | '.' | ',' | ':' | ';' => 0.33,
        'f' | 'r' | 't' | '-' | '“' | '”' => 0.45,
        // The range has dashes, arrows and signs such as ✓.
        'm' | 'w' | 'M' | 'W' | '@' | '#' | '\u{2010}'..='\u{2bff}' => 1.0,
        _ if is_wide(letter) => 1.0,
        _ if letter.width() == Some(0) => 0.0,
        _ if letter.is_uppercase() => 0.75,
        _ => 0.65,
    }
}

/// Whether a letter or a sign fills a square, as Chinese characters do.
pub fn is_wide(letter: char) -> bool {
    letter.width().is_some_and(|columns| columns > 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_letter_has_the_width_of_its_script_and_an_accent_has_none() {
        assert_eq!(text_width("领导者"), 3.0);
        assert_eq!(text_width("Узел"), text_width("Node"));
        assert_eq!(text_width("Vie\u{323}\u{302}t"), text_width("Việt"));
    }

    #[test]
    fn a_line_without_spaces_breaks_between_letters_and_not_before_punctuation() {
        assert_eq!(wrapped("no longer needed", 7.0), ["no longer", "needed"]);
        assert_eq!(wrapped("旧的成员，不再需要", 7.0), ["旧的成员，", "不再需要"]);
        assert_eq!(wrapped("旧的成员", 7.0), ["旧的成员"]);
        assert_eq!(wrapped("AppendEntries", 2.0), ["AppendEntries"]);
    }
}
