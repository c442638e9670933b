//! The paths and words of which the pictures on the stage consist. Their colours come from the style sheet.

use mini_raft_protocol::NodeId;

use super::groups::GroupKind;
use super::shapes::rounded_path;
use super::two_groups::BandLook;
use crate::graphics::entry::Mark;
use crate::graphics::plane::{Point, Rectangle, translate};
use crate::graphics::text_width::{fitted, text_width};
use crate::stage_layout::geometry::TEXT_SIZE;

/// Letters are narrowed to this share of their width. Longer words are shortened.
pub(super) const NARROWEST: f64 = 0.7;
/// Words are wrapped only if they are this many times as wide as their room. Up to that, their letters are narrowed.
pub(super) const WRAP_RATIO: f64 = 1.15;
/// How far the baseline of small words lies below the middle of their line.
pub(super) const BASELINE: f64 = 4.3;

/// A group of figures that says one thing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Picture {
    pub kind: PictureKind,
    /// What it says, for screen readers. Empty if another picture says that.
    pub sentence: String,
    /// The name of the client that it shows.
    pub client: Option<String>,
    /// The server whose copy of a write it shows.
    pub copy_of: Option<NodeId>,
    /// The hue of its term.
    pub hue: Option<u8>,
    pub transform: Option<String>,
    /// Its parts, the lowest first.
    pub figures: Vec<Figure>,
}

impl Picture {
    pub(super) fn empty(kind: PictureKind) -> Picture {
        Picture {
            kind,
            sentence: String::new(),
            client: None,
            copy_of: None,
            hue: None,
            transform: None,
            figures: Vec::new(),
        }
    }
}

/// What a picture shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum PictureKind {
    Band(BandLook),
    Group(GroupKind),
    /// A log entry on a slide.
    Entry(Mark),
    /// A badge with words.
    Tag,
    /// A badge that counts servers.
    Count,
    /// A badge with only a copy of a write.
    Copy,
    Client,
    /// The line from a client to its server.
    ClientLine,
    /// That line, if the client is marked as wrong.
    WrongClientLine,
    /// The border between groups of servers.
    Border,
    Site,
    SiteName,
    Distance,
    /// The words around the entries on a slide.
    Logs,
    /// Why something happens, for screen readers only.
    Illustration,
    /// A report about a server, for screen readers only.
    Report,
}

impl PictureKind {
    /// Returns the value of `data-picture`.
    pub fn name(self) -> &'static str {
        match self {
            PictureKind::Band(look) => look.name(),
            PictureKind::Group(kind) => kind.name(),
            PictureKind::Entry(mark) => mark.name(),
            PictureKind::Tag => "tag",
            PictureKind::Count => "count",
            PictureKind::Copy => "copy",
            PictureKind::Client => "client",
            PictureKind::ClientLine => "way",
            PictureKind::WrongClientLine => "wrong",
            PictureKind::Border => "crack",
            PictureKind::Site => "site",
            PictureKind::SiteName => "site-name",
            PictureKind::Distance => "distance",
            PictureKind::Logs => "logs",
            PictureKind::Illustration => "reason",
            PictureKind::Report => "report",
        }
    }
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

    /// Returns a line of small words, narrowed or shortened to fit into `width`.
    pub(super) fn line(class: &'static str, words: &str, at: Point, width: f64) -> Figure {
        let words = fitted(words, width / TEXT_SIZE / NARROWEST);
        let share = (width / TEXT_SIZE / text_width(&words)).min(1.0);
        Figure::Text {
            class,
            words,
            transform: format!("translate({at}) scale({share:.2} 1)"),
            size: format!("{TEXT_SIZE:.1}"),
        }
    }

    pub(super) fn text(class: &'static str, words: &str, at: Point, size: f64) -> Figure {
        Figure::Text { class, words: words.to_owned(), transform: translate(at), size: format!("{size:.1}") }
    }
}

/// Returns the `transform` of a picture that is drawn around the origin.
pub(super) fn transform(at: Point, zoom: f64) -> Option<String> {
    Some(format!("translate({at}) scale({zoom:.2})"))
}

/// Returns how many rows a row lies below the middle of all rows: -0.5 and 0.5 for two, and -1, 0 and 1 for three.
pub(super) fn rows_below_middle(row: usize, rows: usize) -> f64 {
    row as f64 - (rows - 1) as f64 / 2.0
}
