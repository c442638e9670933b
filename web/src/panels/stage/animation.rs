//! Places everything that moves, once per frame: messages in flight and the rings of the election timers. It works
//! without Leptos signals.

use leptos::prelude::*;
use web_sys::Element;

use super::canvas::Canvas;
use super::messages::{LAYER, MessageElement};
use super::timers::timers;
use crate::model::{Geometry, MessageShape, MessageStyle, Motion, PlacedFlight};
use crate::msg::Selection;
use crate::session::PageSession;

/// Number of frames between two moves of the elements of flying messages, while no pointer is over the stage. For the
/// browser, moving them costs more than drawing them.
const FRAMES_BETWEEN_MOVES: u64 = 8;

/// Places everything that moves on the stage.
#[derive(Default)]
pub struct Animation {
    layer: Option<Element>,
    canvas: Option<Canvas>,
    /// The elements of the messages in flight, sorted by the messages' ids.
    shown: Vec<MessageElement>,
    /// Hidden elements, for reuse.
    free: Vec<MessageElement>,
    frame: u64,
}

impl Animation {
    /// Shows everything at its present position.
    pub fn show(&mut self, session: &PageSession) {
        let selected = match session.selection.current() {
            Selection::Message(id) => Some(id),
            _ => None,
        };
        let (geometry, moves) = (&session.player.stage.geometry, session.player.is_playing());
        self.place(session.player.stage.placed(), geometry, moves, selected, |id| {
            session.player.stage.message_style(session.world(), id)
        });
        if let Some(canvas) = &self.canvas {
            canvas.end(geometry, timers(session.world()));
        }
    }

    /// Moves every message to its position. `face_of` returns the appearance of a message, and is called once for each
    /// message.
    pub(super) fn place(
        &mut self,
        flights: &[PlacedFlight],
        geometry: &Geometry,
        moves: bool,
        selected: Option<u64>,
        face_of: impl Fn(u64) -> Option<MessageStyle>,
    ) {
        let Some(layer) = self.layer() else { return };
        self.frame += 1;
        let scale = geometry.scale.clamp(0.85, 1.6);
        self.begin_picture(geometry, scale);
        for flight in flights {
            if let Ok(place) = self.find(flight.id) {
                self.shown[place].frame = self.frame;
            }
        }
        // New messages reuse the elements of those that have gone.
        self.free_all_but(self.frame);
        let all_follow = !moves || self.frame.is_multiple_of(FRAMES_BETWEEN_MOVES) || is_pointed_at(&layer);
        for flight in flights {
            let (place, is_new) = match self.find(flight.id) {
                Ok(place) => (place, false),
                Err(place) => {
                    let Some(face) = face_of(flight.id) else { continue };
                    let mut shown = self.free_for(&face.shape).unwrap_or_else(|| MessageElement::new(&layer));
                    shown.frame = self.frame;
                    shown.show(flight.id, face);
                    self.shown.insert(place, shown);
                    (place, true)
                }
            };
            let shown = &mut self.shown[place];
            let is_selected = selected == Some(flight.id);
            if shown.mark(flight.motion, is_selected) || all_follow || is_new || is_selected {
                shown.place(flight, scale);
            }
            let Some(canvas) = self.canvas.as_mut().filter(|_| flight.motion != Motion::Lost) else {
                continue;
            };
            if shown.sprite.is_none() {
                shown.sprite =
                    shown.shape.as_ref().and_then(|shape| canvas.sprite(&shown.element, shape, shown.hue));
            }
            if let Some(sprite) = &shown.sprite {
                canvas.draw(sprite, flight);
            }
        }
    }

    fn begin_picture(&mut self, geometry: &Geometry, scale: f64) {
        if !self.canvas.as_ref().is_some_and(Canvas::is_connected) {
            self.canvas = Canvas::find();
        }
        if self.canvas.as_mut().is_some_and(|canvas| canvas.begin(geometry, scale)) {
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
            Some(place) => Some(self.free.swap_remove(place)),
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

/// Returns whether a pointer is over the stage. On a touch screen this is always true, since a finger can touch at any
/// time.
fn is_pointed_at(layer: &Element) -> bool {
    let has_touch =
        || window().match_media("(any-pointer: coarse)").ok().flatten().is_some_and(|it| it.matches());
    layer.matches(".stage-svg:hover *").unwrap_or(true) || has_touch()
}
