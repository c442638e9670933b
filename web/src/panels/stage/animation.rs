//! Places everything that moves, once per frame: messages in flight and the rings of the election timers. It works
//! without Leptos signals.
//!
//! Each message is a picture on a canvas, which is cheap to draw in every frame, and an invisible SVG element that the
//! user can press. Moving an element is expensive, so `Targets` decides which ones must follow their pictures. The
//! picture is a *sprite*: it is painted once, in the style of the element, and then copied.
//!
//! A message is drawn as a *label* or *pill*, with its words, or as a *mark*, a small shape without words. While time
//! stands still, `Placer` finds room for the labels. A *nose* shows where a message is going.

use leptos::prelude::*;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_presenter::graphics::plane::{Point, Rectangle};
use mini_raft_presenter::msg::{Selection, YOU};
use mini_raft_presenter::panels::stage::labels::{LABELS_MAX, Labels, crosses_and_crowns};
use mini_raft_presenter::panels::stage::moving_labels::MovingLabels;
use mini_raft_presenter::panels::stage::shapes::{reach, size_of_shape};
use mini_raft_presenter::panels::stage::timers::timers;
use mini_raft_presenter::session::{Movement, PageSession, Tempo};
use mini_raft_presenter::stage_layout::geometry::{Geometry, RouteEnd};
use mini_raft_presenter::stage_layout::messages_in_flight::{
    MessageShape, MessageStyle, Motion, PlacedFlight, Vocabulary,
};
use web_sys::Element;

use super::canvas::{Canvas, Nose, Sprite};
use super::messages::{LAYER, MessageElement};
use crate::browser::{media_matches, prefers_reduced_motion};
use crate::state::{Dispatcher, use_dispatcher};

/// While no pointer is over the stage, the invisible elements of flying messages follow their pictures in batches of this
/// size. Moving hundreds at once would take the browser half of a frame.
const BATCH: usize = 24;
const FRAMES_BETWEEN_BATCHES: u64 = 8;
/// With more messages than this, noses would hide the links, and only labels have one.
const NOSES_MAX: usize = 30;
/// With more messages than this, building all their elements and sprites in one frame would freeze the page.
const BUILT_AT_ONCE_MAX: usize = 100;
/// The number of elements that a frame then builds, and the number of sprites. The others follow in the next frames.
const BUILT_PER_FRAME: usize = 20;
/// A frame number that no element has.
const NO_FRAME: u64 = u64::MAX;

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
    vocabulary: Vocabulary,
    moving_labels: MovingLabels,
    /// Whether a click goes through a flying message to the link below it.
    passes_clicks: bool,
    /// The elements of the messages in flight, sorted by the messages' ids.
    shown: Vec<MessageElement>,
    /// The player's `switch_count` when these elements got their messages.
    switch_count: u64,
    /// Hidden elements, for reuse.
    free: Vec<MessageElement>,
    frame: u64,
    /// The areas with words, which nothing may cover.
    taken: StoredValue<Vec<Rectangle>>,
    /// The crosses and crowns, while time is stopped. A moving message passes over them.
    kept_clear: Vec<Rectangle>,
    /// Asks for another frame if this one has left messages out.
    dispatcher: Dispatcher,
    is_left_empty: bool,
}

/// Returns how the servers move when the layout gives them new places. They wait while the mouse points at something
/// that would move away under it.
pub fn movement() -> Movement {
    // After a touch, an element stays hovered although no finger is there.
    if media_matches("(hover: hover)") && matches!(document().query_selector(".ring .lit"), Ok(Some(_))) {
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
        Animation { taken, dispatcher: use_dispatcher(), ..Animation::default() }
    }

    /// Sets the parts that are shown and highlighted, and reads the colours of the page again in the next frame.
    pub fn restyle(&mut self, parts: Parts, highlighted: Parts) {
        self.parts = parts;
        self.highlighted = highlighted;
        self.has_touch = media_matches("(any-pointer: coarse)");
        self.canvas = None;
    }

    /// Shows everything at its present position.
    pub fn show(&mut self, session: &PageSession) {
        let has_switched = self.switch_count != session.player.switch_count;
        self.is_left_empty = has_switched && session.player.stage.placed().len() > BUILT_AT_ONCE_MAX;
        // Without a canvas, the page has been restyled.
        if has_switched || self.canvas.is_none() {
            self.switch_count = session.player.switch_count;
            self.moving_labels = MovingLabels::default();
            self.free_all_but(NO_FRAME);
        }
        let selected = match session.selection.current() {
            Selection::Message(id) => Some(id),
            _ => None,
        };
        let geometry = &session.player.stage.geometry;
        let is_playing = session.tempo() != Tempo::Still;
        self.moving_labels.update(session, &self.taken.read_value());
        self.vocabulary = session.vocabulary();
        self.passes_clicks = session.player.is_playing() && session.may_cut_links();
        self.kept_clear = if is_playing { Vec::new() } else { crosses_and_crowns(&session.stage()) };
        self.begin_picture(geometry);
        if self.is_left_empty {
            self.dispatcher.wake();
            return;
        }
        if let Some(canvas) = &self.canvas
            && self.parts.has(Part::Timers)
        {
            let visible = timers(session.world()).filter(|timer| geometry.shows(RouteEnd::Node(timer.node)));
            canvas.draw_timers(geometry, visible);
        }
        self.place(session.player.stage.placed(), geometry, is_playing, selected, |id| {
            session.player.stage.message_style(session.run(), id)
        });
    }

    /// Whether the last frame has drawn nothing, because another run has come with a crowd of messages. They begin to
    /// appear in the next frame, since that run's views are work enough for one.
    pub fn is_left_empty(&self) -> bool {
        self.is_left_empty
    }

    /// Moves every message to its position. `style_of` returns the appearance of a message that has no element yet.
    ///
    /// Each message exists twice: as a picture on the canvas, which is drawn in every frame, and as an invisible SVG
    /// element that the user can press, which moves only when it must.
    ///
    /// A message is drawn as a label, which is a pill with its words, or as a mark: a small shape without words.
    pub(super) fn place(
        &mut self,
        flights: &[PlacedFlight],
        geometry: &Geometry,
        is_playing: bool,
        selected: Option<u64>,
        style_of: impl Fn(u64) -> Option<MessageStyle>,
    ) {
        let Some(layer) = self.layer() else { return };
        let budget = if flights.len() > BUILT_AT_ONCE_MAX { BUILT_PER_FRAME } else { usize::MAX };
        self.assign_elements(&layer, flights, budget, style_of);
        let _ = layer.class_list().toggle_with_force("moving", is_playing);
        let _ = layer.class_list().toggle_with_force("passes-clicks", self.passes_clicks);
        let targets = self.targets(&layer);
        let mut placer = (!is_playing).then(|| self.placer(geometry));
        let scale = geometry.text_scale();
        let mut pictures = Vec::new();
        for flight in flights {
            let Ok(slot) = self.find(flight.id) else { continue };
            let shown = &mut self.shown[slot];
            let Some(style) = &shown.style else { continue };

            let (shape, at) = match (&mut placer, self.moving_labels.get(flight.id)) {
                (Some(placer), _) => {
                    placer.label(flight, style).unwrap_or_else(|| placer.mark(flight, style))
                }
                (None, Some((pill, at))) => (pill.clone(), at),
                (None, None) => (style.shape.clone(), flight.at),
            };
            let is_selected = selected == Some(flight.id);
            let has_changed = update_element(shown, shape, flight.motion, is_selected);
            if has_changed || !is_playing || is_selected || targets.must_move(slot, flight.motion) {
                shown.place(at, scale);
            }

            // A lost message has only its element, and no picture.
            if flight.motion != Motion::Lost {
                pictures.push((flight, slot, at));
            }
        }

        // Painting a sprite reads the style of its element. If another element changed between two sprites, the browser
        // would compute the styles again for each.
        let Some(canvas) = &mut self.canvas else { return };
        let mut pills = Vec::new();
        let mut on_top = Vec::new();
        let mut noses = Vec::new();
        let mut paints_left = budget;
        for (flight, slot, at) in pictures {
            let shown = &mut self.shown[slot];
            let hue = shown.style.as_ref().and_then(|style| style.hue);
            let has_label = shown.shape.as_ref().is_some_and(MessageShape::has_words);
            if (shown.sprite.is_none() || shown.is_sprite_outdated)
                && let Some(shape) = &shown.shape
                && let Some(sprite) = canvas.sprite(&shown.element, shape, hue, &mut paints_left)
            {
                shown.sprite = Some(sprite);
                shown.is_sprite_outdated = false;
            }
            let Some(sprite) = &shown.sprite else { continue };
            if !flight.is_quiet && (has_label || flights.len() <= NOSES_MAX) {
                let heading = self.moving_labels.heading(flight.id).unwrap_or(flight.heading);
                noses.push(Nose { body: shown.body, at, heading, hue, has_label });
            }
            // On a canvas, later drawings cover earlier ones. So only plain marks are drawn now, and the rest waits.
            if selected == Some(flight.id) || flight.motion == Motion::Held {
                on_top.push((sprite.clone(), at));
            } else if has_label {
                pills.push((sprite.clone(), at));
            } else if flight.is_quiet {
                canvas.draw_faintly(sprite, at);
            } else {
                canvas.draw(sprite, at);
            }
        }
        if paints_left == 0 {
            self.dispatcher.wake();
        }
        canvas.draw_noses(&noses);
        self.draw_upper_layers(&pills, &on_top, is_playing);
    }

    fn targets(&self, layer: &Element) -> Targets {
        Targets {
            includes_flying: self.parts.has(Part::MessageActions) && !self.passes_clicks,
            may_be_pressed: self.has_touch || layer.matches(".stage-svg:hover *").unwrap_or(true),
            due_batch: self.due_batch(),
        }
    }

    fn placer(&self, geometry: &Geometry) -> Placer {
        let with_words = self.shown.iter().filter_map(|shown| shown.style.as_ref()?.words.as_ref()).count();
        let mut labels = Labels::new(geometry, self.taken.get_value());
        labels.keep_clear(&self.kept_clear);
        Placer {
            labels,
            vocabulary: self.vocabulary,
            scale: geometry.text_scale(),
            is_crowded: with_words > LABELS_MAX,
        }
    }

    /// Returns the number of the batch whose elements move in this frame, if any. The batches take turns.
    fn due_batch(&self) -> Option<usize> {
        if !self.frame.is_multiple_of(FRAMES_BETWEEN_BATCHES) {
            return None;
        }
        let turn = (self.frame / FRAMES_BETWEEN_BATCHES) as usize;
        let batch_count = self.shown.len().div_ceil(BATCH).max(1);
        Some(turn % batch_count)
    }

    /// Draws the labels over the marks. Both pass behind the words of the stage. The messages in `on_top`, which the user
    /// has selected or held, cover everything.
    fn draw_upper_layers(&self, pills: &[(Sprite, Point)], on_top: &[(Sprite, Point)], is_playing: bool) {
        let Some(canvas) = &self.canvas else { return };
        for (sprite, at) in pills {
            if is_playing {
                canvas.draw_exactly(sprite, *at);
            } else {
                canvas.draw(sprite, *at);
            }
        }
        for area in self.taken.read_value().iter() {
            canvas.erase(area);
        }
        for (sprite, at) in on_top {
            canvas.draw(sprite, *at);
        }
    }

    /// Gives each visible message an element. New messages reuse the elements of those that have gone. At most
    /// `budget` elements get a new shape.
    fn assign_elements(
        &mut self,
        layer: &Element,
        flights: &[PlacedFlight],
        mut budget: usize,
        style_of: impl Fn(u64) -> Option<MessageStyle>,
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
            let Some(style) = style_of(flight.id) else { continue };
            if style.shape.is_heartbeat() && !self.parts.has(Part::Heartbeats) {
                continue;
            }
            let mut shown = self.free_for(&style.shape).unwrap_or_else(|| MessageElement::new(layer));
            if shown.shape.as_ref() != Some(&style.shape) {
                budget -= 1;
            }
            shown.frame = self.frame;
            shown.show(flight.id, style);
            self.shown.insert(slot, shown);
            if budget == 0 {
                self.dispatcher.wake();
                return;
            }
        }
    }

    /// Clears the canvas for a new frame. Looks the canvas up again if the page has replaced it.
    fn begin_picture(&mut self, geometry: &Geometry) {
        if !self.canvas.as_ref().is_some_and(Canvas::is_connected) {
            self.canvas = Canvas::find();
            // The class is set directly, not by a signal: it must be there before the pictures of the messages are
            // painted.
            if let Some(layer) = self.layer() {
                let _ = layer.class_list().toggle_with_force("glows", self.highlighted.has(Part::Heartbeats));
            }
        }
        let Some(canvas) = &mut self.canvas else { return };
        let are_sprites_outdated = canvas.begin(geometry, geometry.text_scale());
        if are_sprites_outdated {
            for shown in &mut self.shown {
                shown.is_sprite_outdated = true;
            }
        }
    }

    /// Returns the position of this message in `shown`, or the position to insert it at.
    fn find(&self, id: u64) -> Result<usize, usize> {
        self.shown.binary_search_by_key(&id, |shown| shown.id)
    }

    /// Hides the elements whose messages were not in flight in this frame, and keeps them for reuse.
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

/// The messages that the user can press while the run plays. It must agree with `style/stage/messages.css`.
///
/// Moving an element makes the browser lay out and paint the page, so only these elements follow their pictures.
struct Targets {
    includes_flying: bool,
    /// Whether a press can come at any moment. If not, the elements move in batches.
    may_be_pressed: bool,
    due_batch: Option<usize>,
}

impl Targets {
    /// Whether the element in this slot must follow its picture in this frame.
    fn must_move(&self, slot: usize, motion: Motion) -> bool {
        let is_target = self.includes_flying || motion != Motion::Flying;
        is_target && (self.may_be_pressed || self.due_batch == Some(slot / BATCH))
    }
}

/// Chooses the shape and the position of each message while time stands still.
struct Placer {
    labels: Labels,
    vocabulary: Vocabulary,
    scale: f64,
    /// Whether too many messages have words for any of them to get a label.
    is_crowded: bool,
}

impl Placer {
    /// Returns the message's label and its position, or `None` if the message is drawn as a mark.
    fn label(&mut self, flight: &PlacedFlight, style: &MessageStyle) -> Option<(MessageShape, Point)> {
        // A message to a server that is down has no label.
        if flight.is_quiet || self.is_crowded {
            return None;
        }
        // The longest wording that fits wins.
        style.pills(self.vocabulary).into_iter().chain(style.value_pill()).find_map(|pill| {
            let at = self.place_label(flight, style, size_of_shape(&pill, self.scale))?;
            Some((pill, at))
        })
    }

    fn place_label(
        &mut self,
        flight: &PlacedFlight,
        style: &MessageStyle,
        size: (f64, f64),
    ) -> Option<Point> {
        let labels = &mut self.labels;
        // A snapshot is so rare that nobody knows its mark.
        if style.shape == MessageShape::Snapshot && flight.cut.is_none() {
            return labels.place(flight, size).or_else(|| Some(labels.place_anywhere(flight, size)));
        }
        // The mark of the visitor's request says nothing, so its label may go ahead to where it has room.
        let flight =
            if style.from.starts_with(YOU) { labels.ahead_in_free_room(flight, size) } else { *flight };
        if labels.has_room(&flight, size) { labels.place(&flight, size) } else { None }
    }

    fn mark(&self, flight: &PlacedFlight, style: &MessageStyle) -> (MessageShape, Point) {
        let diameter = 2.0 * reach(&style.shape) * self.scale;
        (style.shape.clone(), self.labels.place_mark(flight, diameter))
    }
}

/// Gives the element its shape and its state. Returns whether either has changed, or its picture is not painted yet.
fn update_element(
    shown: &mut MessageElement,
    shape: MessageShape,
    motion: Motion,
    is_selected: bool,
) -> bool {
    let is_unpainted = shown.sprite.is_none();
    let has_new_shape = shown.reshape(shape);
    let has_new_state = shown.mark(motion, is_selected);
    is_unpainted || has_new_shape || has_new_state
}
