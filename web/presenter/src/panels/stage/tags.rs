//! The few words on the edge of a server.

use mini_raft_course::parts::{Part, Parts};

use super::figure::{Figure, Picture, Tone, transform};
use super::scene::Scene;
use crate::model::geometry::TEXT_SIZE;
use crate::model::text_width::text_width;
use crate::model::what_if::{Chance, strings};
use crate::model::{Geometry, NodeState, NodeView, Point, Rectangle, RouteEnd, WhatIfView};
use crate::text::{clauses, short_index};
use crate::tr;

const HEIGHT: f64 = 19.0;

/// A tag. Screen readers get its words from the server's name and description.
#[derive(Clone, Debug, PartialEq)]
pub struct Tag {
    node: u32,
    is_above: bool,
    pub(super) text: TagText,
}

#[derive(Clone, Debug, PartialEq)]
pub struct TagText {
    /// Whether ≠ stands before the words. It is drawn as a shape, because some fonts put its stroke beside the bars.
    is_unequal: bool,
    words: String,
    tone: Tone,
}

impl TagText {
    pub(super) fn new(words: impl Into<String>, tone: Tone) -> TagText {
        TagText { is_unequal: false, words: words.into(), tone }
    }

    /// Says that a server's data contradicts that of the one with this name.
    pub(super) fn unequal(other: String) -> TagText {
        TagText { is_unequal: true, words: other, tone: Tone::Bad }
    }

    /// Returns the words with their sign.
    pub(super) fn written(&self) -> String {
        if self.is_unequal { format!("≠ {}", self.words) } else { self.words.clone() }
    }
}

/// Returns the tags. Below a server: whether it could win, or its news, or its indexes. Above it: news that has no room
/// below, what its crash would lose, and the rate of a wrong clock.
pub fn tags(scene: &Scene, nodes: &[NodeView], what_if: &WhatIfView, parts: Parts) -> Vec<Tag> {
    let mut tags = Vec::new();
    for view in nodes.iter().filter(|view| scene.geometry.shows(RouteEnd::Node(view.node))) {
        let note = what_if.nodes.get(view.node as usize).cloned().unwrap_or_default();
        let tone =
            |chance| if matches!(chance, Chance::No | Chance::Leads) { Tone::Quiet } else { Tone::Notable };
        let chance = note.chance.map(|chance| TagText::new(strings::chance(chance), tone(chance)));
        let mut news = scene.faces.get(view.node as usize).and_then(|face| face.tag.clone());
        // A tag below would cover the timer that decides a split vote. A narrow stage has no other place.
        let spares_timer = view.state == NodeState::Candidate && !scene.geometry.is_narrow();
        let below =
            chance.or_else(|| news.take_if(|news| !spares_timer || news.tone != Tone::Quiet)).or_else(|| {
                Some(TagText::new(indexes(view).filter(|_| parts.has(Part::Laboratory))?, Tone::Quiet))
            });
        let loss =
            note.loss.map(|loss| TagText::new(loss.words, if loss.any { Tone::Bad } else { Tone::Quiet }));
        let clock = view.clock.as_ref().map(|rate| TagText::new(tr!("clock {rate}"), Tone::Quiet));
        let above = [news, loss, clock]
            .into_iter()
            .flatten()
            .reduce(|all, next| TagText { words: clauses([&all.words, &next.words]), ..all });
        for (is_above, tag) in [(false, below), (true, above)] {
            tags.extend(tag.map(|text| Tag { node: view.node, is_above, text }));
        }
    }
    tags
}

/// Draws the tags, and adds their areas to `taken`. A quiet one above a server gives way where two would overlap.
pub(super) fn draw(tags: &[Tag], geometry: &Geometry, taken: &mut Vec<Rectangle>) -> Vec<Picture> {
    let (mut pictures, first) = (Vec::new(), taken.len());
    for gives_way in [false, true] {
        for tag in tags.iter().filter(|tag| (tag.is_above && tag.text.tone == Tone::Quiet) == gives_way) {
            let (picture, area) = tag.draw(geometry);
            if !gives_way || !taken[first..].iter().any(|other| other.overlaps(&area)) {
                pictures.push(picture);
                taken.push(area);
            }
        }
    }
    pictures
}

/// Draws one more tag below a server, unless other words are there.
pub(super) fn draw_below(
    node: u32,
    text: TagText,
    geometry: &Geometry,
    taken: &mut Vec<Rectangle>,
) -> Option<Picture> {
    let (picture, area) = Tag { node, is_above: false, text }.draw(geometry);
    let covers = |other| {
        other != node
            && (area.distance(geometry.node(other)) < geometry.node_reach()
                || area.overlaps(&geometry.power_button(other)))
    };
    if (0..geometry.nodes).any(covers) || taken.iter().any(|other| other.overlaps(&area)) {
        return None;
    }
    taken.push(area);
    Some(picture)
}

/// Returns how much of its log the selected server has committed. A crashed one has lost its commit index.
fn indexes(view: &NodeView) -> Option<String> {
    match view.state {
        // Only the messages of a leader show its commit index.
        _ if view.names.are_of_log() => {
            (view.commit_index > 0).then(|| tr!("commit {index}", index = view.commit_index))
        }
        _ if !view.selected => None,
        NodeState::Down => Some(tr!("{entries} on disk", entries = short_index(view.last_index))),
        NodeState::Unheard => None,
        _ => {
            let [committed, entries] = [view.commit_index, view.last_index].map(short_index);
            Some(tr!("{committed} of {entries} committed"))
        }
    }
}

impl Tag {
    /// Returns its picture, and the area that this takes.
    fn draw(&self, geometry: &Geometry) -> (Picture, Rectangle) {
        let pill = Rectangle {
            centre: Point::default(),
            width: TEXT_SIZE * text_width(&self.text.written()) + 14.0,
            height: HEIGHT,
        };
        let mut figures = vec![Figure::rounded(self.text.tone.class(), pill, HEIGHT / 2.0)];
        let baseline = Point { x: if self.text.is_unequal { 8.0 } else { 0.0 }, y: 4.3 };
        figures.push(Figure::text("", &self.text.words, baseline, TEXT_SIZE));
        let sign = Point { x: pill.left() + 8.0, y: -2.0 };
        if self.text.is_unequal {
            figures.push(Figure::Path("unequal", format!("M{sign}h10m0 4h-10m2.5 3.5l5 -11")));
        }

        let unit = geometry.text_scale();
        let (width, height) = (pill.width * unit, HEIGHT * unit);
        let y = 44.0 * geometry.scale + height / 2.0;
        // The crown and the power button leave only the left of the upper edge.
        let offset = if self.is_above {
            Point { x: -34.0 * geometry.scale - width / 2.0, y: -y }
        } else {
            Point { x: 0.0, y }
        };
        let area = geometry.pushed_in(Rectangle {
            centre: geometry.node(self.node).moved(offset, 1.0),
            width,
            height,
        });
        (
            Picture { kind: "tag", transform: transform(area.centre, unit), figures, ..Picture::default() },
            area,
        )
    }
}
