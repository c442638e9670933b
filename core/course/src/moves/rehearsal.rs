//! Plays a move in a copy of the run first, to learn which messages it sends.
//!
//! The move itself then says in advance which of them arrive. So all its commands have one time: they are one step of
//! Undo, and the journal alone shows where each move begins.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::command::{MessageFilter, TimerMove};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{
    Client, Command, DropReason, Endpoint, Event, EventKind, NetworkPayload, Operation, World,
};
use mini_raft_sim::scenario::Step;

use super::Refusal;
use super::by_hand::{GAP, LATENCY, is_at_rest, next_rest, span_max, ticks};
use super::election::leads;
use super::small::let_through;
use crate::trial::{Trial, only};

/// Restarts the election timers, so that none runs out during the move. It is refused if no server has one.
pub(super) const RESTART_TIMERS: Command = Command::Timers { how: TimerMove::Spread };

impl Trial {
    /// Gives these commands, lets the same messages arrive as `play` does, and waits until the world is at rest. `play`
    /// returns whether it has reached its goal. After a refusal, nothing has changed.
    pub(crate) fn perform(
        &mut self,
        commands: Vec<Command>,
        play: &dyn Fn(&mut Trial) -> bool,
    ) -> Result<(), Refusal> {
        if self.run.world().waits() {
            return self.perform_among_waiting(commands, play);
        }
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

    /// Does the same in a world that waits. The messages that wait already stay, and so do new answers to the requests of
    /// small moves.
    fn perform_among_waiting(
        &mut self,
        commands: Vec<Command>,
        play: &dyn Fn(&mut Trial) -> bool,
    ) -> Result<(), Refusal> {
        use MessageKind::{AppendEntries, AppendEntriesReply, InstallSnapshot, InstallSnapshotReply};
        use MessageKind::{RequestVote, RequestVoteReply};
        let mut rehearsal = self.without_messages();
        rehearsal.advance(GAP);
        rehearsal.run.act(&commands, &mut rehearsal.events).map_err(Refusal::Impossible)?;
        let given = rehearsal.steps.len();
        let is_reached = play(&mut rehearsal);
        rehearsal.play(span_max(), &ends_move, &|_| false);
        let only_steers = |it: &Step| matches!(it.command, Command::Drop(_) | Command::Release(_));
        if !is_reached || !rehearsal.steps[given..].iter().all(only_steers) {
            return Err(Refusal::TooLong);
        }

        // These come first, because a heartbeat or a request leaves at once.
        let kinds = [
            AppendEntries,
            AppendEntriesReply,
            RequestVote,
            RequestVoteReply,
            InstallSnapshot,
            InstallSnapshotReply,
        ];
        let mut all: Vec<Command> =
            kinds.into_iter().flat_map(|it| in_advance(&rehearsal.events, it)).collect();
        if matches!(commands[..], [Command::Request { .. }]) {
            all.push(let_through(Some(MessageKind::ClientRequest), 1));
        }
        all.extend(answers_in_advance(&rehearsal.events, self.run.world()));
        self.give([all, commands].concat())
    }

    /// Returns a copy of the run in which the waiting messages are lost.
    pub(super) fn without_messages(&self) -> Trial {
        let mut copy = Trial::new(self.run.clone());
        copy.try_all(self.run.world().flights().map(|flight| Command::Drop(only(flight))).collect());
        copy
    }

    /// Plays the last answers of a move up to this moment. Returns false if more is under way, or the moment is past.
    fn comes_to_rest_at(&mut self, tick: Micros) -> bool {
        if tick < self.run.now() {
            return false;
        }
        self.play(tick - self.run.now(), &ends_move, &|_| false);
        // A message that is dropped in advance still flies a part of its way.
        let is_flying = |it: &Event| matches!(it.kind, EventKind::Send { .. }) && it.at + LATENCY > tick;
        is_at_rest(self.run.world()) && !self.events.iter().any(is_flying)
    }
}

/// Whether a message still arrives after a move has reached its goal.
fn ends_move(world: &World, payload: &NetworkPayload) -> bool {
    match payload.kind() {
        MessageKind::RequestVote => matches!(payload, NetworkPayload::Peer(it) if leads(world, it.from)),
        MessageKind::AppendEntries => false,
        // These will wait, so nothing may follow from them.
        MessageKind::ClientRequest | MessageKind::ReadIndex | MessageKind::ReadIndexReply => !world.waits(),
        _ => true,
    }
}

/// Returns the commands after which the answers in these events arrive, except those for which the client of a small
/// move is waiting in this world. No filter names a client, so they go by their order.
fn answers_in_advance(events: &[Event], world: &World) -> Vec<Command> {
    let arrives = |event: &Event| {
        let EventKind::Send { to: Endpoint::Client(client), .. } = &event.kind else { return None };
        let open = world.clients().find(|it| it.id() == client).and_then(Client::operation);
        Some(open.is_none_or(Operation::is_asked_once))
    };
    let arrivals: Vec<bool> = events.iter().filter_map(arrives).collect();
    let end = arrivals.iter().rposition(|arrives| *arrives).map_or(0, |last| last + 1);
    let command = |alike: &[bool]| {
        let (kind, count) = (Some(MessageKind::ClientReply), alike.len() as u32);
        match alike[0] {
            true => let_through(kind, count),
            false => Command::Hold(MessageFilter { kind, count, ..MessageFilter::UNLIMITED }),
        }
    };
    arrivals[..end].chunk_by(bool::eq).map(command).collect()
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
