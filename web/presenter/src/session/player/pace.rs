//! The pace of Play: slow while there is something to watch, and fast through mere waiting.
//!
//! A lesson knows its future, and fits it into a few seconds. A visitor can change the future at any time, so this pace
//! depends on the present alone. Each pace is a factor of the speed.

use mini_raft_core::kv::KvCommand;
use mini_raft_core::raft::{Body, Entry, Payload, RoleName};
use mini_raft_core::sim::{Client, Flight, NetworkPayload, World};
use mini_raft_core::time::Micros;
use mini_raft_course::moves::by_hand::LATENCY;

use super::Player;
use crate::account::election::{reaches_majority, voting_node};
use crate::session::run::ActiveRun;
use crate::text::YOU;

/// Votes are under way.
const VOTING: f64 = 0.75;
/// A change is under way.
const WATCHING: f64 = 1.0;
/// The visitor's change is under way at last.
const OVERDUE: f64 = 1.25;
/// No leader is at work, and the timers run down.
const LEADERLESS: f64 = 1.5;
/// Nothing happens before the next step of the scenario.
const IDLE: f64 = 2.0;
/// A leader is at work, but a client has not found it yet.
const SEARCHING: f64 = 4.0;

/// A message of a move is under way. It is ten times as fast as usual.
const MOVING: f64 = 0.08;
/// Number of messages at the end of a move that have that pace. Earlier ones are up to as many times faster.
const LAST_MESSAGES: f64 = 3.0;

impl Player {
    /// Plays a frame of a run that consists of moves, and pauses at `end`. Only messages that arrive take time.
    pub(in crate::session) fn play_moves(&mut self, end: Micros, wall_ms: f64) {
        while self.is_playing()
            && self.run.now() < end
            && self.run.world().flights().all(|it| it.lost.is_some())
        {
            self.play_to(self.run.present().next_at().map_or(end, |next| next.min(end)));
        }
        let messages = (end - self.run.now()).0 as f64 / LATENCY.0 as f64;
        let pace = MOVING * (messages / LAST_MESSAGES).clamp(1.0, LAST_MESSAGES);
        let target = end.min(self.run.now() + self.playback.frame_span(wall_ms * pace, None));
        if self.is_playing() {
            self.play_to(target);
        }
        if self.is_playing() && target == end {
            self.pause_at_key_moment();
        }
    }
}

/// Returns the pace at the present moment.
pub(in crate::session) fn pace(run: &ActiveRun) -> f64 {
    let world = run.world();
    let leader = world.leading().filter(|leader| reaches_majority(world, leader.id()));
    let yours = world.clients().find(|client| &*client.id().0 == YOU).and_then(Client::operation);
    if let Some(leader) = leader.filter(|_| yours.is_some_and(|operation| operation.attempts > 1)) {
        // The visitor has waited long, so nothing else holds the run up.
        let is_copying = leader.log().iter_from(leader.commit_index().next()).any(is_yours);
        return if is_copying { OVERDUE } else { SEARCHING };
    }
    let moving = world.flights().filter(|flight| !flight.held() && !flight.waiting && flight.lost.is_none());
    if let Some(slowest) = moving.filter_map(|flight| pace_to_watch(flight, world)).reduce(f64::min) {
        return slowest;
    }
    if leader.is_none() {
        LEADERLESS
    } else if world.clients().any(|client| client.operation().is_some()) {
        SEARCHING
    } else if run.later_steps().is_empty() {
        // There is nothing to hurry to.
        WATCHING
    } else {
        IDLE
    }
}

/// Returns the pace at which a message is watched. `None` if it changes no data and decides no election.
fn pace_to_watch(flight: &Flight, world: &World) -> Option<f64> {
    let message = match &*flight.payload {
        NetworkPayload::Peer(message) => message,
        NetworkPayload::Request { client, .. } | NetworkPayload::Reply { client, .. } => {
            let operation = world.clients().find(|other| other.id() == client)?.operation()?;
            return (operation.attempts == 1).then_some(WATCHING);
        }
    };
    let receiver = voting_node(world, message.to)?;
    let is_change = |entry: &Entry| entry.payload != Payload::Noop;
    let mut open = receiver.log().iter_from(receiver.commit_index().next());
    let matters = match &message.body {
        Body::AppendEntries(append) => {
            append.entries.iter().any(is_change)
                || open.take_while(|entry| entry.index <= append.leader_commit).any(is_change)
        }
        Body::AppendEntriesReply(_) => open.any(is_change) && reaches_majority(world, message.to),
        Body::RequestVoteReply(_) if receiver.role() == RoleName::Leader => false,
        Body::RequestVote(_) | Body::RequestVoteReply(_) => return Some(VOTING),
        _ => true,
    };
    matters.then_some(WATCHING)
}

fn is_yours(entry: &Entry) -> bool {
    let Payload::Command(bytes) = &entry.payload else { return false };
    KvCommand::decode(bytes).is_ok_and(|command| &*command.client.0 == YOU)
}
