//! The labels of messages while the run plays.
//!
//! Whether a message has words is decided once, when it leaves. It gets them if all of this holds:
//! - Its flight lasts [`READABLE_FLIGHT_MS`] at the present speed.
//! - Its label can travel 50 pixels of its way, clear of servers, crowns, badges and clients.
//! - No other label has the same words, or would meet it on the way. The roomiest link goes first.
//!
//! The label then moves evenly along that part of the way, and never dodges. All other messages are marks.
//!
//! A value alone, the visitor's request and a snapshot need less way. The copies of a write all say its value, which is
//! short enough for most links. In a crowd of messages, none has words.

use std::ops::RangeInclusive;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Payload, RoleName};
use mini_raft_sim::cluster::{Endpoint, Flight, World};

use super::badge::row_area;
use super::shapes::{Body, size_of_shape};
use crate::analysis::servers;
use crate::analysis::visitor::people;
use crate::graphics::plane::{LineSegment, Point, Rectangle};
use crate::msg::is_you;
use crate::session::{PageSession, READABLE_FLIGHT_MS, Tempo};
use crate::sort::sort_by_key;
use crate::stage_layout::geometry::{Geometry, HALFWAY, along, heading_at, length};
use crate::stage_layout::messages_in_flight::{MessageShape, Motion, PlacedFlight, Vocabulary, ends};

/// How far a label must be able to travel, in CSS pixels.
const TRAVEL_MIN: f64 = 50.0;
/// The same for a value alone, and for a message whose mark would say too little: the visitor's request and a snapshot.
const SHORT_TRAVEL_MIN: f64 = 18.0;
/// The distance between two places at which a way is tested for room, in CSS pixels.
const STEP: f64 = 2.0;
/// Copies leave their leader side by side. To get past another label, one may begin this many pixels further ahead.
const HEAD_STARTS: [f64; 7] = [0.0, 6.0, 12.0, 18.0, 24.0, 32.0, 40.0];
/// The least distance between a label and anything else, in CSS pixels.
const GAP: f64 = 1.0;
/// A way may bend, so two labels are compared in this many straight stretches.
const STRETCHES: u64 = 8;
/// Up to this part of its way, a message has just left.
const JUST_LEFT: f64 = 0.15;
/// With more messages than this on the stage, no new one gets words.
const CROWD: usize = 60;

/// The messages that have words.
#[derive(Default)]
pub struct MovingLabels {
    labels: Vec<Label>,
    /// Ids grow with time, so all messages with lower ones than this have been decided.
    next_id: u64,
    /// The `switch_count` and the `break_count` of the player, and the vocabulary, for which the decisions hold.
    basis: (u64, u64, Vocabulary),
}

struct Label {
    flight: Flight,
    pill: MessageShape,
    /// The longest wording of its message. A shorter one says the same.
    meaning: String,
    size: (f64, f64),
    way: Vec<LineSegment>,
    /// The parts of the way between which it moves.
    track: RangeInclusive<f64>,
    /// Where it was last drawn.
    at: Point,
}

/// A label that a message could get.
struct Candidate {
    label: Label,
    travel_min: f64,
    is_copy: bool,
}

impl MovingLabels {
    /// Returns the label of a message and its position, or `None` if the message is a mark.
    pub fn get(&self, id: u64) -> Option<(&MessageShape, Point)> {
        self.labels.iter().find(|label| label.flight.id == id).map(|label| (&label.pill, label.at))
    }

    /// Returns the direction of a message's label. On a way that bends, it may differ from that of the message.
    pub fn heading(&self, id: u64) -> Option<Point> {
        let Label { way, at, .. } = self.labels.iter().find(|label| label.flight.id == id)?;
        heading_at(way, *at)
    }

    /// Moves the labels to the present moment, and decides for the messages that have left since the last frame. `taken`
    /// has the areas with other words.
    pub fn update(&mut self, session: &PageSession, taken: &[Rectangle]) {
        let basis = (session.player.switch_count, session.player.break_count, session.vocabulary());
        let is_still = session.tempo() == Tempo::Still;
        if is_still || basis != self.basis {
            *self = MovingLabels { basis, ..MovingLabels::default() };
        }
        if is_still {
            return;
        }
        self.labels.retain_mut(|label| label.follow(session));

        let placed = session.player.stage.placed();
        let first_new = self.next_id;
        self.next_id = placed.iter().map(|flight| flight.id + 1).fold(first_new, u64::max);
        if self.next_id == first_new || placed.len() > CROWD {
            return;
        }
        let obstacles = Obstacles::new(session, taken);
        let mut candidates = Vec::new();
        for flight in placed.iter().filter(|flight| flight.id >= first_new) {
            candidates.extend(candidates_of(flight, session, &obstacles));
        }
        // Among copies, the tightest link goes first, because the others can make way. Otherwise the longest wording
        // wins, on the roomiest link.
        sort_by_key(&mut candidates, |Candidate { label, is_copy, .. }| {
            let travel = label.travel() as i64;
            if *is_copy { (i64::MIN, travel) } else { (-label.size.0 as i64, -travel) }
        });
        for candidate in candidates {
            self.admit(candidate, session.run().now());
        }
    }

    /// Gives a message this label, unless it has one, or that would repeat or meet another.
    fn admit(&mut self, candidate: Candidate, now: Micros) {
        let Candidate { mut label, travel_min, is_copy } = candidate;
        if self.get(label.flight.id).is_some() {
            return;
        }
        if !is_copy
            && self.labels.iter().any(|other| other.meaning == label.meaning || other.pill == label.pill)
        {
            return;
        }
        let (start, end) = label.track.clone().into_inner();
        for head_start in HEAD_STARTS {
            label.track = start + head_start / length(&label.way)..=end;
            if label.travel() < travel_min {
                return;
            }
            if !self.labels.iter().any(|other| label.meets(other, now)) {
                label.at = label.position(now);
                self.labels.push(label);
                return;
            }
        }
    }
}

/// Returns the labels for which this message has the time and the room.
fn candidates_of(placed: &PlacedFlight, session: &PageSession, obstacles: &Obstacles) -> Vec<Candidate> {
    let world = session.world();
    let stage = &session.player.stage;
    let Some(flight) = world.flight(placed.id) else { return Vec::new() };
    if !is_under_way(placed, flight) || real_ms_left(flight, session) < READABLE_FLIGHT_MS {
        return Vec::new();
    }
    let Some(style) = stage.message_style(session.run(), flight.id) else { return Vec::new() };
    let Some(ends) = ends(world, &stage.geometry, &flight.from, &flight.to) else { return Vec::new() };
    let way = stage.geometry.way(ends);

    let value = style.value_pill();
    let is_copy = value.is_some() && matches!(style.shape, MessageShape::Entries { .. });
    let is_visitors = matches!(&flight.from, Endpoint::Client(client) if is_you(client));
    let needs_words = is_visitors || style.shape == MessageShape::Snapshot;
    let mut pills = if is_copy { Vec::new() } else { style.pills(session.vocabulary()) };
    pills.extend(value.clone());
    let Some(MessageShape::Pill { words: meaning, .. }) = pills.first().cloned() else { return Vec::new() };

    let mut candidates = Vec::new();
    for pill in pills {
        let size = size_of_shape(&pill, stage.geometry.text_scale());
        let Some(track) = obstacles.longest_free_part(&way, size, Body::of(&pill)) else { continue };
        let is_short = needs_words || value.as_ref() == Some(&pill);
        // On only one half of its way, a label would seem to come from a third server, or to go there.
        if is_short || track.contains(&HALFWAY) {
            let label = Label {
                flight: flight.clone(),
                pill,
                meaning: meaning.clone(),
                size,
                way: way.clone(),
                track,
                at: placed.at,
            };
            let travel_min = if is_short { SHORT_TRAVEL_MIN } else { TRAVEL_MIN };
            candidates.push(Candidate { label, travel_min, is_copy });
        }
    }
    candidates
}

/// Whether a message is on its way to a server that runs, over a link that works.
fn is_under_way(placed: &PlacedFlight, flight: &Flight) -> bool {
    !flight.waiting && !placed.is_quiet && placed.cut.is_none()
}

/// Returns the real time for which a message will be seen, in milliseconds.
fn real_ms_left(flight: &Flight, session: &PageSession) -> f64 {
    if flight.held() {
        return f64::INFINITY;
    }
    let now = session.run().now();
    // It has left at some time during the last frame.
    let from = if flight.progress(now) < JUST_LEFT { flight.sent_at } else { now };
    (flight.ends_at() - from).as_millis_f64() / session.present_speed()
}

impl Label {
    /// Moves it to the present moment. Returns whether its message still has words.
    fn follow(&mut self, session: &PageSession) -> bool {
        let world = session.world();
        let stage = &session.player.stage;
        let Some(placed) = stage.placed().iter().find(|placed| placed.id == self.flight.id) else {
            return false;
        };
        // A lost message fades where it was last seen.
        let Some(flight) = world.flight(placed.id) else { return placed.motion == Motion::Lost };
        let Some(ends) = ends(world, &stage.geometry, &flight.from, &flight.to) else { return false };
        // The user may have delayed the message.
        self.flight = flight.clone();
        self.at = self.position(world.now());
        // If a server or a client has taken another place, the track is no longer known to be clear.
        is_under_way(placed, flight) && stage.geometry.way(ends) == self.way
    }

    fn position(&self, at: Micros) -> Point {
        let (start, end) = (self.track.start(), self.track.end());
        along(&self.way, start + (end - start) * self.flight.progress(at))
    }

    /// Returns how far it moves, in CSS pixels.
    fn travel(&self) -> f64 {
        (self.track.end() - self.track.start()) * length(&self.way)
    }

    /// Whether two labels touch at any time until one of them has arrived.
    fn meets(&self, other: &Label, now: Micros) -> bool {
        // Seen from one label, the other moves in a straight line. They touch while that is inside this rectangle.
        let too_near = Rectangle {
            centre: Point::default(),
            width: self.size.0 + other.size.0,
            height: self.size.1 + other.size.1,
        }
        .grown(GAP);
        let moving = [&self.flight, &other.flight].into_iter().filter(|flight| !flight.held());
        let span = moving.map(|flight| flight.arrives_at - now).min().unwrap_or(Micros::ZERO);
        let offset = |stretch| {
            let at = now + Micros(span.0 * stretch / STRETCHES);
            self.position(at).vector_to(other.position(at))
        };
        (0..STRETCHES).any(|stretch| {
            too_near.entered_by(&LineSegment { from: offset(stretch), to: offset(stretch + 1) }).is_some()
        })
    }
}

/// Whether a leader has a write to copy, or may be about to get one.
fn may_copy_write(world: &World) -> bool {
    let is_client_active =
        world.clients().any(|client| client.operation().is_some() || client.setup().is_some());
    servers(world).filter(|server| server.role() == RoleName::Leader).any(|leader| {
        let mut open = leader.log().iter_from(leader.commit_index().next());
        is_client_active || open.any(|entry| entry.payload != Payload::Noop)
    })
}

/// What a label keeps clear of.
struct Obstacles<'a> {
    geometry: &'a Geometry,
    areas: Vec<Rectangle>,
}

impl Obstacles<'_> {
    /// Crowns, counts, copies and the cards of clients appear while messages fly, so their places are kept clear in advance.
    fn new<'a>(session: &'a PageSession, taken: &[Rectangle]) -> Obstacles<'a> {
        let world = session.world();
        let geometry = &session.player.stage.geometry;
        let mut areas = taken.to_vec();
        areas.extend((0..geometry.nodes).map(|node| geometry.power_button(node)));
        // On a phone, the badge of the top server blocks the only link that has room for words. So there, a server keeps
        // only the rows that it is about to need.
        let has_write = may_copy_write(world);
        for server in servers(world) {
            let node = server.id().0;
            let may_lead = server.role() != RoleName::Follower;
            areas.extend(may_lead.then(|| geometry.crown(node)));
            if !geometry.is_narrow() || (has_write && server.role() == RoleName::Leader) {
                areas.push(geometry.badge(node));
            } else if has_write || may_lead {
                areas.push(row_area(geometry, node));
            }
        }
        areas.extend((0..).zip(people(world)).map(|(position, _)| geometry.client_area(position)));
        Obstacles { geometry, areas }
    }

    /// Returns the longest part of a way along which a label of this size touches nothing. Its nose may reach the edge of
    /// its receiver.
    fn longest_free_part(
        &self,
        way: &[LineSegment],
        size: (f64, f64),
        body: Body,
    ) -> Option<RangeInclusive<f64>> {
        let steps = (length(way) / STEP).ceil().max(1.0);
        let mut longest: Option<RangeInclusive<f64>> = None;
        let mut free_since = None;
        for step in 0..=steps as u32 {
            let part = f64::from(step) / steps;
            let centre = along(way, part);
            let [tip, ..] = body.nose(heading_at(way, centre).unwrap_or_default());
            let tip = centre.moved(tip, self.geometry.text_scale());
            let is_nose_hidden = self.areas.iter().any(|area| area.distance(tip) <= 0.0);
            if is_nose_hidden || !self.is_free(Rectangle { centre, width: size.0, height: size.1 }) {
                free_since = None;
                continue;
            }
            let start = *free_since.get_or_insert(part);
            if longest.as_ref().is_none_or(|longest| part - start > longest.end() - longest.start()) {
                longest = Some(start..=part);
            }
        }
        longest
    }

    fn is_free(&self, label: Rectangle) -> bool {
        let geometry = self.geometry;
        let label = label.grown(GAP);
        let is_on_stage = label.left() >= 0.0 && label.right() <= geometry.width && label.top() >= 0.0;
        is_on_stage
            && (0..geometry.nodes).all(|node| label.distance(geometry.node(node)) >= geometry.node_radius())
            && !self.areas.iter().any(|area| area.overlaps(&label))
    }
}
