//! The positions of the nodes and the messages on the stage.

use mini_raft_course::moves::by_hand::is_for_moves;
use mini_raft_course::sites::Site;
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Event, World};

use super::fading_messages::FadingMessages;
use super::pace::flies_in_move;
use crate::session::ActiveRun;
use crate::stage_layout::arrangement::Arrangement;
use crate::stage_layout::geometry::{Geometry, VisitorSeat};
use crate::stage_layout::messages_in_flight::{MessageStyle, PlacedFlight, message_style, place_flights};

/// How long the servers take to reach other places, in milliseconds of real time.
const GLIDE_MS: f64 = 450.0;

/// How the servers may get to other places now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Movement {
    Glide,
    /// They are there at once, because the user prefers reduced motion.
    Jump,
    /// They stay, because the user points at something that would move away.
    Hold,
}

struct Glide {
    from: Geometry,
    to: Geometry,
    began_ms: f64,
    shown_ms: f64,
}

/// The positions on the stage.
pub struct StageLayout {
    /// The positions and sizes of nodes, lanes and clients.
    pub geometry: Geometry,
    /// The only two servers to show, if the others would distract.
    pub(in crate::session) pair: Option<(NodeId, NodeId)>,
    pub(in crate::session) visitor_seat: VisitorSeat,
    /// The sites of the run on the screen.
    pub sites: Vec<Site>,
    /// The width and the height that the page has reported, in CSS pixels.
    size: (f64, f64),
    glide: Option<Glide>,
    is_held: bool,
    placed: Vec<PlacedFlight>,
    fading: FadingMessages,
}

impl Default for StageLayout {
    fn default() -> StageLayout {
        let geometry = Geometry::default();
        let size = (geometry.width, geometry.height);
        StageLayout {
            geometry,
            pair: None,
            visitor_seat: VisitorSeat::NearServer,
            sites: Vec::new(),
            size,
            glide: None,
            is_held: false,
            placed: Vec::new(),
            fading: FadingMessages::default(),
        }
    }
}

impl StageLayout {
    /// The positions of all messages, as of the last [`Player::place_messages`](super::Player::place_messages).
    pub fn placed(&self) -> &[PlacedFlight] {
        &self.placed
    }

    /// Whether the servers are on their way to other places.
    pub fn is_gliding(&self) -> bool {
        self.glide.is_some()
    }

    /// Whether the servers wait for the pointer to leave.
    pub fn is_held(&self) -> bool {
        self.is_held
    }

    /// Moves the servers towards the arrangement that shows this world. Returns whether anything has moved.
    pub(in crate::session) fn arrange(
        &mut self,
        world: &World,
        wall_ms: f64,
        movement: &dyn Fn() -> Movement,
    ) -> bool {
        self.is_held = false;
        if self.wanted(world) != self.geometry.arrangement {
            let from = self.geometry.clone();
            let movement = movement();
            let changes_seats =
                from.nodes as usize == world.machines().len() && !from.keeps_seats_in(&self.wanted(world));
            self.is_held = changes_seats && movement == Movement::Hold;
            if !self.is_held {
                self.measure(world);
                if !changes_seats || movement == Movement::Jump {
                    return true;
                }
                self.glide =
                    Some(Glide { from, to: self.geometry.clone(), began_ms: wall_ms, shown_ms: f64::MIN });
            }
        }
        let Some(glide) = self.glide.take() else {
            return self.place_marks(world);
        };
        self.continue_glide(glide, wall_ms);
        true
    }

    /// Puts the servers where the glide has them at this time, and keeps it unless it is over.
    fn continue_glide(&mut self, glide: Glide, wall_ms: f64) {
        const CLOCK_STEP_MS_MIN: f64 = 0.01;
        let part = (wall_ms - glide.began_ms) / GLIDE_MS;
        // With a clock that stands still, the servers would never arrive.
        if part >= 1.0 || wall_ms < glide.shown_ms + CLOCK_STEP_MS_MIN {
            self.geometry = glide.to;
        } else {
            // Smoothstep: the servers start and stop gently.
            let eased = part * part * (3.0 - 2.0 * part);
            self.geometry = glide.to.coming_from(&glide.from, eased);
            self.glide = Some(Glide { shown_ms: wall_ms, ..glide });
        }
    }

    /// Updates the positions of all messages, including those that were just lost.
    pub(super) fn place_messages(&mut self, world: &World) {
        self.placed.clear();
        place_flights(world, &self.geometry, &mut self.placed);
        if is_for_moves(world) {
            self.placed
                .retain(|placed| world.flight(placed.id).is_some_and(|flight| flies_in_move(world, flight)));
            self.clear_fading();
        }
        self.fading.place(world, &self.geometry, &mut self.placed);
    }

    /// Returns the appearance of a message that is in flight or was just lost.
    pub fn message_style(&self, run: &ActiveRun, id: u64) -> Option<MessageStyle> {
        let world = run.world();
        let names = run.names();
        match world.flight(id) {
            Some(flight) => {
                let answer = run.analysis().answer_in_flight(flight);
                Some(message_style(world, &names, &flight.from, &flight.to, &flight.payload, answer))
            }
            None => self.fading.message_style(world, &names, id),
        }
    }

    pub(in crate::session) fn resize(&mut self, size: (f64, f64)) {
        // The arrangement stays, because the pointer may be holding it.
        self.size = size;
        self.lay_out(self.geometry.nodes, self.geometry.arrangement.clone());
    }

    /// Removes the lost messages that have been shown long enough. `wall_ms` is the current real time.
    pub(super) fn expire(&mut self, wall_ms: f64) {
        self.fading.expire(wall_ms);
    }

    pub(super) fn has_fading(&self) -> bool {
        !self.fading.is_empty()
    }

    pub(super) fn measure(&mut self, world: &World) {
        self.lay_out(world.machines().len() as u32, self.wanted(world));
        self.place_marks(world);
    }

    /// Places the clients and the crosses. Returns whether any of them has moved.
    fn place_marks(&mut self, world: &World) -> bool {
        let network = world.network();
        let one_way_cuts = network.links().filter(|(from, to, link)| link.cut && !network.is_cut(*to, *from));
        let crosses_moved =
            self.geometry.set_one_way_cuts(one_way_cuts.map(|(from, to, _)| (from, to)).collect());
        let clients_moved = self.geometry.seat_clients(world, self.visitor_seat);
        crosses_moved || clients_moved
    }

    fn lay_out(&mut self, nodes: u32, arrangement: Arrangement) {
        let corners = self.geometry.corners;
        self.geometry = Geometry::arranged(self.size, nodes, arrangement);
        self.glide = None;
        self.geometry.corners = corners;
        self.geometry.draw_sites(&self.sites);
    }

    fn wanted(&self, world: &World) -> Arrangement {
        self.pair.map_or_else(|| Arrangement::of(world), |(left, right)| Arrangement::Pair(left, right))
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
