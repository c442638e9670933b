//! Shows messages that are no longer in flight. A lost message stays for a moment where it was lost. Messages between
//! real nodes arrive within a fraction of a millisecond, so their way is shown afterwards, at a visible speed.

use std::sync::Arc;

use mini_raft_sim::cluster::{DropReason, Endpoint, Event, EventKind, NetworkPayload, World};

use crate::graphics::plane::Point;
use crate::stage_layout::geometry::Geometry;
use crate::stage_layout::messages_in_flight::{MessageStyle, Motion, PlacedFlight, ends, message_style};
use crate::text::Names;

/// How long a lost message is shown, in milliseconds of real time.
const LOSS_MS: f64 = 900.0;
/// How long the way of a message is shown that had arrived before it was seen, in milliseconds of real time.
const ARRIVAL_MS: f64 = 350.0;
/// Number of shown messages from which on the oldest one makes room for a lost one. `ARRIVALS_MAX` is the same for
/// arrivals.
const LOSSES_MAX: usize = 40;
const ARRIVALS_MAX: usize = 160;

/// The messages that are shown although they are no longer in flight.
#[derive(Default)]
pub(super) struct FadingMessages {
    shown: Vec<FadingMessage>,
    /// The time of the last update, in milliseconds of real time.
    now_ms: f64,
}

struct FadingMessage {
    id: u64,
    from: Endpoint,
    to: Endpoint,
    payload: Arc<NetworkPayload>,
    /// Whether the message has arrived, and its way is shown now.
    arrives: bool,
    is_cut: bool,
    /// Its last position on the stage.
    last_position: Option<Point>,
    /// When the message disappears, in milliseconds of real time. Set at the first update.
    until_ms: Option<f64>,
}

impl FadingMessages {
    /// Adds the message that this event drops, if it drops one. `placed` has the last positions of all messages.
    pub(super) fn observe_loss(&mut self, event: &Event, placed: &[PlacedFlight]) {
        let EventKind::Drop { message, from, to, payload, why } = &event.kind else { return };
        // A crashed server would get a red cross at every heartbeat, although the network has lost nothing.
        if *why == DropReason::Down {
            return;
        }
        self.make_room(LOSSES_MAX);
        // A message on a cut link is lost halfway, whatever its last position.
        let last_position = match why {
            DropReason::ByHand | DropReason::Lost => {
                placed.iter().find(|flight| flight.id == *message).map(|flight| flight.at)
            }
            _ => None,
        };
        self.shown.push(FadingMessage {
            id: *message,
            from: from.clone(),
            to: to.clone(),
            payload: payload.clone(),
            arrives: false,
            is_cut: *why == DropReason::Cut,
            last_position,
            until_ms: None,
        });
    }

    /// Adds the message that this event of a real node delivers, if the message was not seen in flight.
    pub(super) fn observe_arrival(&mut self, event: &Event, placed: &[PlacedFlight]) {
        let EventKind::Deliver { message: id, from, to, payload } = &event.kind else { return };
        if placed.iter().any(|flight| flight.id == *id) {
            return;
        }
        self.make_room(ARRIVALS_MAX);
        self.shown.push(FadingMessage {
            id: *id,
            from: from.clone(),
            to: to.clone(),
            payload: payload.clone(),
            arrives: true,
            is_cut: false,
            last_position: None,
            until_ms: None,
        });
    }

    fn make_room(&mut self, most: usize) {
        if self.shown.len() >= most {
            self.shown.remove(0);
        }
    }

    /// Removes the messages that have been shown long enough. `wall_ms` is the current real time in milliseconds.
    pub(super) fn expire(&mut self, wall_ms: f64) {
        self.now_ms = wall_ms;
        self.shown.retain_mut(|message| {
            let span_ms = if message.arrives { ARRIVAL_MS } else { LOSS_MS };
            wall_ms < *message.until_ms.get_or_insert(wall_ms + span_ms)
        });
    }

    pub(super) fn is_empty(&self) -> bool {
        self.shown.is_empty()
    }

    /// Adds the positions of these messages to `placed`. One that has arrived moves along its lane. A lost one stays
    /// where it was last seen, or else at the dead end of its lane.
    pub(super) fn place(&self, world: &World, geometry: &Geometry, placed: &mut Vec<PlacedFlight>) {
        for message in &self.shown {
            let Some((from, to)) = ends(world, geometry, &message.from, &message.to) else { continue };
            let left_ms = message.until_ms.map_or(ARRIVAL_MS, |until_ms| until_ms - self.now_ms);
            let motion = if message.arrives { Motion::Flying } else { Motion::Lost };
            let lane = geometry.lane(from, to);
            let at = match message.last_position {
                Some(at) => at,
                None if message.arrives => geometry.on_lane((from, to), &lane, 1.0 - left_ms / ARRIVAL_MS),
                None => geometry.dead_end((from, to), &lane),
            };
            placed.push(PlacedFlight {
                id: message.id,
                at,
                heading: lane.heading(),
                motion,
                cut: message.is_cut.then_some(at),
                is_quiet: false,
            });
        }
    }

    pub(super) fn message_style(&self, world: &World, names: &Names, id: u64) -> Option<MessageStyle> {
        let message = self.shown.iter().find(|message| message.id == id)?;
        Some(message_style(world, names, &message.from, &message.to, &message.payload, None))
    }
}
