//! Places everything that moves, once per frame: messages in flight and the rings of the election timers. It works
//! without Leptos signals.

use leptos::prelude::*;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_presenter::graphics::plane::Rectangle;
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::stage::labels::{LABELS_MAX, Labels};
use mini_raft_presenter::panels::stage::shapes::{PILL_HEIGHT, pill_width, reach};
use mini_raft_presenter::panels::stage::timers::timers;
use mini_raft_presenter::session::{Movement, PageSession};
use mini_raft_presenter::stage_layout::geometry::{Geometry, RouteEnd};
use mini_raft_presenter::stage_layout::messages_in_flight::{
    MessageShape, MessageStyle, Motion, PlacedFlight,
};
use web_sys::Element;

use super::canvas::Canvas;
use super::messages::{LAYER, MessageElement};
use crate::browser::{media_matches, prefers_reduced_motion};

/// While no pointer is over the stage, the invisible elements of flying messages follow their pictures in batches: so many
/// elements, once in so many frames. Moving hundreds at once would take the browser half of a frame.
const BATCH: usize = 24;
const FRAMES_BETWEEN_BATCHES: u64 = 8;

/// Places everything that moves on the stage.
#[derive(Default)]
pub struct Animation {
    layer: Option<Element>,
    canvas: Option<Canvas>,
    /// The parts that the page shows, and those that it highlights.
    parts: Parts,
    highlighted: Parts,
    /// Whether a finger can touch the stage at any time.
    has_touch: bool,
    is_lesson: bool,
    /// The elements of the messages in flight, sorted by the messages' ids.
    shown: Vec<MessageElement>,
    /// Hidden elements, for reuse.
    free: Vec<MessageElement>,
    frame: u64,
    /// The areas with words, which nothing may cover.
    taken: StoredValue<Vec<Rectangle>>,
}

/// Returns how the servers may get to other places now.
pub fn movement() -> Movement {
    let pointed_at = ".ring :is(.node, .link-line, .power, .message, .popover):hover";
    // After a touch, an element stays hovered although no finger is there.
    if media_matches("(hover: hover)") && matches!(document().query_selector(pointed_at), Ok(Some(_))) {
        Movement::Hold
    } else if prefers_reduced_motion() {
        Movement::Jump
    } else {
        Movement::Glide
    }
}

impl Animation {
    /// Creates an animation whose labels keep off these areas.
    pub fn avoiding(taken: StoredValue<Vec<Rectangle>>) -> Animation {
        Animation { taken, ..Animation::default() }
    }

    /// Sets the parts that are shown and highlighted, and reads the colours of the page again in the next frame.
    pub fn restyle(&mut self, parts: Parts, highlighted: Parts) {
        (self.parts, self.highlighted) = (parts, highlighted);
        self.has_touch = media_matches("(any-pointer: coarse)");
        self.canvas = None;
        self.free_all_but(u64::MAX);
    }

    /// Shows everything at its present position.
    pub fn show(&mut self, session: &PageSession) {
        let selected = match session.selection.current() {
            Selection::Message(id) => Some(id),
            _ => None,
        };
        let (geometry, moves) = (&session.player.stage.geometry, session.player.is_playing());
        self.is_lesson = session.course.open().is_some();
        self.begin_picture(geometry);
        if let Some(canvas) = self.canvas.as_ref().filter(|_| self.parts.has(Part::Timers)) {
            canvas.draw_timers(
                geometry,
                timers(session.world()).filter(|it| geometry.shows(RouteEnd::Node(it.node))),
            );
        }
        self.place(session.player.stage.placed(), geometry, moves, selected, |id| {
            session.player.stage.message_style(session.run(), id)
        });
    }

    /// Moves every message to its position. `face_of` returns the appearance of a message that has no element yet.
    pub(super) fn place(
        &mut self,
        flights: &[PlacedFlight],
        geometry: &Geometry,
        moves: bool,
        selected: Option<u64>,
        face_of: impl Fn(u64) -> Option<MessageStyle>,
    ) {
        let Some(layer) = self.layer() else { return };
        self.assign_elements(&layer, flights, face_of);
        let _ = layer.class_list().toggle_with_force("moving", moves);
        // To move an element makes the browser lay out and paint the page. So while the run plays, only those follow
        // their pictures that style/stage/messages.css lets the user press.
        let are_all_targets = self.parts.has(Part::Laboratory);
        let are_labels_targets = self.is_lesson && self.parts.has(Part::MessageActions);
        let may_be_pressed = self.has_touch || layer.matches(".stage-svg:hover *").unwrap_or(true);
        let batch = (self.frame.is_multiple_of(FRAMES_BETWEEN_BATCHES)).then(|| {
            (self.frame / FRAMES_BETWEEN_BATCHES) as usize % self.shown.len().div_ceil(BATCH).max(1)
        });
        let with_words = self.shown.iter().filter_map(|shown| shown.style.as_ref()?.words.as_ref()).count();
        let mut labels = Labels::new(geometry, self.taken.get_value());
        let scale = geometry.text_scale();
        let (mut pills, mut on_top) = (Vec::new(), Vec::new());
        for flight in flights {
            let Ok(slot) = self.find(flight.id) else { continue };
            let shown = &mut self.shown[slot];
            let Some(style) = &shown.style else { continue };
            let decided = if flight.is_quiet { Some(false) } else { shown.has_label.filter(|_| moves) };
            // To measure the words of hundreds of marks would slow down every frame.
            let words = decided.unwrap_or(with_words <= LABELS_MAX).then(|| pill(style, self.parts, scale));
            let label = words.flatten().and_then(|(pill, size)| {
                // A snapshot is so rare that nobody knows its mark.
                let is_rare = style.shape == MessageShape::Snapshot && flight.cut.is_none();
                if decided.is_none() && !is_rare && !labels.has_room(flight, size) {
                    return None;
                }
                let at = labels.place(flight, size, moves);
                Some((pill, if is_rare { at.or_else(|| labels.place(flight, size, true))? } else { at? }))
            });
            let (has_label, hue) = (label.is_some(), style.hue);
            shown.has_label = Some(has_label);
            let (shape, at) = label.unwrap_or_else(|| {
                let size = || 2.0 * reach(&style.shape) * scale;
                (style.shape.clone(), if moves { flight.at } else { labels.place_mark(flight, size()) })
            });
            let is_selected = selected == Some(flight.id);
            let changes =
                [shown.sprite.is_none(), shown.reshape(shape), shown.mark(flight.motion, is_selected)];
            let is_target =
                are_all_targets || (are_labels_targets && has_label) || flight.motion != Motion::Flying;
            let follows = is_target && (may_be_pressed || batch == Some(slot / BATCH));
            if changes.contains(&true) || !moves || is_selected || follows {
                shown.place(at, scale);
            }
            let Some(canvas) = self.canvas.as_mut().filter(|_| flight.motion != Motion::Lost) else {
                continue;
            };
            if shown.sprite.is_none() {
                shown.sprite =
                    shown.shape.as_ref().and_then(|shape| canvas.sprite(&shown.element, shape, hue));
            }
            let Some(sprite) = &shown.sprite else { continue };
            if has_label {
                canvas.draw_trail(geometry, sprite, at, flight.heading, hue);
            }
            if is_selected || flight.motion == Motion::Held {
                on_top.push((sprite.clone(), at));
            } else if has_label {
                pills.push((sprite.clone(), at));
            } else if flight.is_quiet {
                canvas.draw_faintly(sprite, at);
            } else {
                canvas.draw(sprite, at);
            }
        }
        // A message passes behind the words of the stage, unless the user has selected or held it.
        if let Some(canvas) = &self.canvas {
            pills.iter().for_each(|(sprite, at)| canvas.draw(sprite, *at));
            self.taken.read_value().iter().for_each(|area| canvas.erase(area));
            on_top.iter().for_each(|(sprite, at)| canvas.draw(sprite, *at));
        }
    }

    /// Gives each visible message an element. New messages reuse the elements of those that have gone.
    fn assign_elements(
        &mut self,
        layer: &Element,
        flights: &[PlacedFlight],
        face_of: impl Fn(u64) -> Option<MessageStyle>,
    ) {
        self.frame += 1;
        for flight in flights {
            if let Ok(slot) = self.find(flight.id) {
                self.shown[slot].frame = self.frame;
            }
        }
        self.free_all_but(self.frame);
        for flight in flights {
            let Err(slot) = self.find(flight.id) else { continue };
            let is_shown =
                |face: &MessageStyle| self.parts.has(Part::Heartbeats) || !face.shape.is_heartbeat();
            let Some(face) = face_of(flight.id).filter(is_shown) else { continue };
            let mut shown = self.free_for(&face.shape).unwrap_or_else(|| MessageElement::new(layer));
            shown.frame = self.frame;
            shown.show(flight.id, face);
            self.shown.insert(slot, shown);
        }
    }

    fn begin_picture(&mut self, geometry: &Geometry) {
        if !self.canvas.as_ref().is_some_and(Canvas::is_connected) {
            self.canvas = Canvas::find();
            // This is no signal: the class must be there before the pictures of the messages are painted.
            if let Some(layer) = self.layer() {
                let _ = layer.class_list().toggle_with_force("glows", self.highlighted.has(Part::Heartbeats));
            }
        }
        if self.canvas.as_mut().is_some_and(|canvas| canvas.begin(geometry, geometry.text_scale())) {
            for shown in &mut self.shown {
                shown.sprite = None;
            }
        }
    }

    /// Returns the position of this message in `shown`, or the position to insert it at.
    fn find(&self, id: u64) -> Result<usize, usize> {
        self.shown.binary_search_by_key(&id, |shown| shown.id)
    }

    fn free_all_but(&mut self, frame: u64) {
        for shown in self.shown.extract_if(.., |shown| shown.frame != frame) {
            shown.hide();
            self.free.push(shown);
        }
    }

    /// Returns a hidden element, preferably one that already has this shape.
    fn free_for(&mut self, shape: &MessageShape) -> Option<MessageElement> {
        let fitting = self.free.iter().position(|shown| shown.shape.as_ref() == Some(shape));
        match fitting {
            Some(slot) => Some(self.free.swap_remove(slot)),
            None => self.free.pop(),
        }
    }

    /// Returns the group of the messages. If the page has created a new one, the elements of the old one are dropped.
    fn layer(&mut self) -> Option<Element> {
        if !self.layer.as_ref().is_some_and(|layer| layer.is_connected()) {
            self.shown.clear();
            self.free.clear();
            self.layer = document().get_element_by_id(LAYER);
        }
        self.layer.clone()
    }
}

/// Returns the pill with a message's words and its size, if the message has words.
fn pill(style: &MessageStyle, parts: Parts, scale: f64) -> Option<(MessageShape, (f64, f64))> {
    let says = style.words.as_ref()?;
    let words = if parts.has(Part::Laboratory) { &says.paper } else { &says.plain };
    let size = (pill_width(words) * scale, PILL_HEIGHT * scale);
    Some((MessageShape::Pill { words: words.clone(), request: says.request }, size))
}
