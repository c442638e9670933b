//! Plays a move in a copy of the run first, to learn which messages it sends.
//!
//! The move itself then says in advance which of them arrive. So all its commands have one time: they are one step of
//! Undo, and the journal alone shows where each move begins.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, NodeId};
use mini_raft_sim::cluster::command::{MessageFilter, TimerMove};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{Command, DropReason, Endpoint, Event, EventKind, NetworkPayload, World};

use super::Refusal;
use super::by_hand::{GAP, LATENCY, is_at_rest, next_rest, ticks};
use super::election::leads;
use crate::trial::Trial;

/// Restarts the election timers, so that none runs out during the move. It is refused if no server has one.
const RESTART_TIMERS: Command = Command::Timers { how: TimerMove::Spread };

impl Trial {
    /// Gives these commands, lets the same messages arrive as `play` does, and waits until the world is at rest. `play`
    /// returns whether it has reached its goal. After a refusal, nothing has changed.
    pub(crate) fn perform(
        &mut self,
        commands: Vec<Command>,
        play: &dyn Fn(&mut Trial) -> bool,
    ) -> Result<(), Refusal> {
        let mut rehearsal = Trial::new(self.run.clone());
        rehearsal.advance(GAP);
        rehearsal.run.act(&commands, &mut rehearsal.events).map_err(Refusal::Impossible)?;
        rehearsal.try_command(RESTART_TIMERS);
        let (mut ticks, given) = (ticks(rehearsal.run.now()), rehearsal.steps.len());
        let has_ended = play(&mut rehearsal) && ticks.any(|tick| rehearsal.comes_to_rest_at(tick));
        // Only losses can be ordered in advance, so an election gets no second try.
        if !has_ended || rehearsal.steps[given..].iter().any(|it| !matches!(it.command, Command::Drop(_))) {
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

    /// Plays the last answers of a move up to this moment. Returns false if more is under way, or the moment is past.
    fn comes_to_rest_at(&mut self, tick: Micros) -> bool {
        if tick < self.run.now() {
            return false;
        }
        let arrives = |world: &World, payload: &NetworkPayload| match payload {
            NetworkPayload::Peer(it) if matches!(it.body, Body::RequestVote(_)) => leads(world, it.from),
            _ => payload.kind() != MessageKind::AppendEntries,
        };
        self.play(tick - self.run.now(), &arrives, &|_| false);
        // A message that is dropped in advance still flies a part of its way.
        let is_flying = |it: &Event| matches!(it.kind, EventKind::Send { .. }) && it.at + LATENCY > tick;
        is_at_rest(self.run.world()) && !self.events.iter().any(is_flying)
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
