//! Plays a move in a copy of the run first, to learn which messages it sends.
//!
//! The move itself then says in advance which of them arrive. So all its commands have one time: they are one step of
//! Undo, and the journal alone shows where each move begins.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Message, NodeId};
use mini_raft_sim::cluster::command::{MessageFilter, TimerMove};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{Command, DropReason, Endpoint, Event, EventKind, NetworkPayload, World};

use super::Refusal;
use super::by_hand::{GAP, LATENCY, is_at_rest, next_rest, ticks};
use crate::trial::Trial;

/// Restarts the election timers, so that none runs out during the move. It is refused if no server has one.
const RESTART_TIMERS: Command = Command::Timers { how: TimerMove::Spread };

impl Trial {
    /// Gives these commands, and plays until the goal is reached and the world is at rest. Of the messages between
    /// servers, only some arrive. After a refusal, nothing has changed.
    pub(super) fn perform(
        &mut self,
        commands: Vec<Command>,
        arrives: &dyn Fn(&World, &Message) -> bool,
        is_reached: &dyn Fn(&World) -> bool,
    ) -> Result<(), Refusal> {
        let mut rehearsal = Trial::new(self.run.clone());
        rehearsal.advance(GAP);
        rehearsal.run.act(&commands, &mut rehearsal.events).map_err(Refusal::Impossible)?;
        rehearsal.try_command(RESTART_TIMERS);
        let arrives = |world: &World, payload: &NetworkPayload| match payload {
            NetworkPayload::Peer(message) => arrives(world, message),
            _ => true,
        };
        let has_ended = ticks(rehearsal.run.now()).any(|tick| {
            rehearsal.play(tick - rehearsal.run.now(), &arrives, &|_| false);
            // A message that is dropped in advance still flies a part of its way.
            let is_flying = |it: &Event| matches!(it.kind, EventKind::Send { .. }) && it.at + LATENCY > tick;
            let world = rehearsal.run.world();
            is_reached(world) && is_at_rest(world) && !rehearsal.events.iter().any(is_flying)
        });
        if !has_ended {
            return Err(Refusal::TooLong);
        }

        self.advance(GAP);
        self.try_all(commands);
        if rehearsal.events.iter().any(drops_vote_request) {
            self.try_all(in_advance(&rehearsal.events, MessageKind::RequestVote));
        }
        // Even if all arrive: these commands keep the move from ending while it waits for a heartbeat.
        self.try_all(in_advance(&rehearsal.events, MessageKind::AppendEntries));
        self.try_command(RESTART_TIMERS);
        self.advance(next_rest(&self.run) - self.run.now());
        Ok(())
    }
}

fn drops_vote_request(event: &Event) -> bool {
    matches!(&event.kind, EventKind::Drop { payload, why: DropReason::ByHand, .. }
        if payload.kind() == MessageKind::RequestVote)
}

/// Returns the commands after which the same messages of this kind arrive as in these events. The oldest command that
/// matches a message decides, so a delay of zero spares it from the last one, which drops all others.
fn in_advance(events: &[Event], kind: MessageKind) -> Vec<Command> {
    let (mut sent, mut delivered) = (BTreeMap::<(NodeId, NodeId), Vec<u64>>::new(), BTreeSet::new());
    for event in events {
        match &event.kind {
            EventKind::Send { message, from: Endpoint::Node(from), to: Endpoint::Node(to), payload }
                if payload.kind() == kind =>
            {
                sent.entry((*from, *to)).or_default().push(*message);
            }
            EventKind::Deliver { message, .. } => _ = delivered.insert(*message),
            _ => {}
        }
    }
    let any = |count: usize| MessageFilter {
        kind: Some(kind),
        from: None,
        to: None,
        count: count as u32,
        id: None,
    };
    let (mut commands, mut others) = (Vec::new(), 0);
    for ((from, to), messages) in sent {
        let arrivals: Vec<bool> = messages.iter().map(|id| delivered.contains(id)).collect();
        let end = arrivals.iter().rposition(|arrives| *arrives).map_or(0, |last| last + 1);
        others += arrivals.len() - end;
        commands.extend(arrivals[..end].chunk_by(bool::eq).map(|alike| {
            let filter = MessageFilter { from: Some(from.into()), to: Some(to.into()), ..any(alike.len()) };
            if alike[0] { Command::Delay { filter, by: Micros::ZERO } } else { Command::Drop(filter) }
        }));
    }
    commands.extend((others > 0).then(|| Command::Drop(any(others))));
    commands
}
