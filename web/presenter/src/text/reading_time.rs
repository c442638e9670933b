//! How long a visitor needs to read a sentence, in real milliseconds.

use mini_raft_course::words;

use crate::graphics::text_width::is_wide;

const CHARACTER_MS: f64 = 38.0;
/// A Chinese character says as much as about three letters.
const WIDE_CHARACTER_MS: f64 = 3.0 * CHARACTER_MS;

/// Guidelines for subtitles call more than 200 words a minute hard to follow.
const SUBTITLE_WORD_MS: f64 = 300.0;

/// Returns the time for a sentence beside a picture that moves.
pub(crate) fn subtitle_ms(sentence: &str) -> f64 {
    SUBTITLE_WORD_MS * words::count(sentence) as f64
}

/// Returns the time for a sentence beside a still picture.
pub(crate) fn reading_ms(sentence: &str) -> f64 {
    sentence.chars().map(|character| if is_wide(character) { WIDE_CHARACTER_MS } else { CHARACTER_MS }).sum()
}
