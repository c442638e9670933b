//! The positions of the nodes and the messages on the stage.

use mini_raft_core::sim::{Event, World};

use super::fading_messages::FadingMessages;
use crate::model::{Geometry, MessageStyle, PlacedFlight, message_style, place_flights};

/// The positions on the stage.
pub struct StageLayout {
    /// The positions and sizes of nodes, lanes and clients.
    pub geometry: Geometry,
    /// The width and the height that the page has reported, in CSS pixels.
    size: (f64, f64),
    placed: Vec<PlacedFlight>,
    fading: FadingMessages,
}

impl Default for StageLayout {
    fn default() -> StageLayout {
        let geometry = Geometry::default();
        let size = (geometry.width, geometry.height);
        StageLayout { geometry, size, placed: Vec::new(), fading: FadingMessages::default() }
    }
}

impl StageLayout {
    /// The positions of all messages, as of the last [`Player::place_messages`](super::Player::place_messages).
    pub fn placed(&self) -> &[PlacedFlight] {
        &self.placed
    }

    /// Updates the positions of all messages, including those that were just lost.
    pub(super) fn place_messages(&mut self, world: &World) {
        self.placed.clear();
        place_flights(world, &self.geometry, &mut self.placed);
        self.fading.place(world, &self.geometry, &mut self.placed);
    }

    /// Returns the appearance of a message that is in flight or was just lost.
    pub fn message_style(&self, world: &World, id: u64) -> Option<MessageStyle> {
        match world.flight(id) {
            Some(flight) => Some(message_style(world, &flight.from, &flight.to, &flight.payload)),
            None => self.fading.message_style(world, id),
        }
    }

    pub(in crate::session) fn resize(&mut self, size: (f64, f64), world: &World) {
        self.size = size;
        self.measure(world);
    }

    /// Removes the lost messages that have been shown long enough. `wall_ms` is the current real time.
    pub(super) fn expire(&mut self, wall_ms: f64) {
        self.fading.expire(wall_ms);
    }

    pub(super) fn has_fading(&self) -> bool {
        !self.fading.is_empty()
    }

    pub(super) fn measure(&mut self, world: &World) {
        self.geometry = Geometry::new(self.size.0, self.size.1, world.machines().len() as u32);
    }

    pub(super) fn observe_loss(&mut self, event: &Event) {
        self.fading.observe_loss(event, &self.placed);
    }

    pub(super) fn observe_arrival(&mut self, event: &Event) {
        self.fading.observe_arrival(event, &self.placed);
    }

    pub(super) fn clear_fading(&mut self) {
        self.fading = FadingMessages::default();
    }
}
