//! The paths and words of which the pictures on the stage consist. Their colours come from the style sheet.

use super::shapes::rounded_path;
use crate::model::geometry::translate;
use crate::model::{Point, Rectangle};

/// A group of figures that says one thing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Picture {
    /// What it is, for `data-picture`.
    pub kind: &'static str,
    /// What it says, for screen readers. Empty if another picture says that.
    pub sentence: String,
    /// The name of the client that it shows.
    pub client: Option<String>,
    /// The hue of its term.
    pub hue: Option<u8>,
    pub transform: Option<String>,
    /// Its parts, the lowest first.
    pub figures: Vec<Figure>,
}

/// A part of a picture, with its CSS class.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Figure {
    /// A shape, as the `d` of a path.
    Path(&'static str, String),
    /// A centred line of text.
    Text {
        class: &'static str,
        /// The words, which may come from a user.
        words: String,
        transform: String,
        /// The size of its font.
        size: String,
    },
}

/// Whether words are good or bad news.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// Nothing has happened yet.
    Quiet,
    /// Worth a look, but Raft works as it should.
    Notable,
    /// Success.
    Good,
    /// A failure.
    Bad,
}

impl Tone {
    pub fn class(self) -> &'static str {
        match self {
            Tone::Quiet => "tone-quiet",
            Tone::Notable => "tone-notable",
            Tone::Good => "tone-good",
            Tone::Bad => "tone-bad",
        }
    }
}

impl Figure {
    pub(super) fn rounded(class: &'static str, area: Rectangle, radius: f64) -> Figure {
        let radius = radius.min(area.width / 2.0);
        Figure::Path(class, rounded_path([area.left(), area.top(), area.width, area.height], radius))
    }

    pub(super) fn text(class: &'static str, words: &str, at: Point, size: f64) -> Figure {
        Figure::Text { class, words: words.to_owned(), transform: translate(at), size: format!("{size:.1}") }
    }
}

/// Returns the `transform` of a picture that is drawn around the origin.
pub(super) fn transform(at: Point, zoom: f64) -> Option<String> {
    Some(format!("translate({at}) scale({zoom:.2})"))
}

/// Estimates the width of bold words, in multiples of the font's size.
pub(super) fn text_width(words: &str) -> f64 {
    let width = |letter| match letter {
        ' ' | 'i' | 'j' | 'l' | 'I' | '.' | ',' | ':' | ';' => 0.33,
        'f' | 'r' | 't' | '-' | '“' | '”' => 0.45,
        'm' | 'w' | 'M' | 'W' | '@' | '\u{1100}'.. => 1.0,
        'A'..='Z' => 0.75,
        _ => 0.65,
    };
    words.chars().map(width).sum()
}

/// Returns words as one line, or as two of about equal length if they are wider than this multiple of the font's size.
pub(super) fn wrapped(words: &str, width: f64) -> Vec<&str> {
    let middle = words.rmatch_indices(' ').min_by_key(|(at, _)| at.abs_diff(words.len() / 2));
    match middle.filter(|_| text_width(words) > width) {
        Some((at, _)) => vec![&words[..at], &words[at + 1..]],
        None => vec![words],
    }
}

/// Shortens words to this width, in multiples of the font's size. Their end stays, because appending changes it.
pub(super) fn fitted(words: &str, width: f64) -> String {
    if text_width(words) <= width {
        return words.to_owned();
    }
    let cuts = || words.char_indices().map(|(at, _)| at);
    let head = cuts().map(|at| &words[..at]).take_while(|head| text_width(head) <= 0.6 * (width - 1.0));
    let tail = cuts().rev().map(|at| &words[at..]).take_while(|tail| text_width(tail) <= 0.4 * (width - 1.0));
    format!("{}…{}", head.last().unwrap_or_default(), tail.last().unwrap_or_default())
}
