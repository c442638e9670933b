//! Plays a move in a copy of the run first, to learn which messages it sends.
//!
//! The move itself then says in advance which of them arrive. So all its commands have one time: they are one step of
//! Undo, and the journal alone shows where each move begins.
//!
//! A *filter* is a command about messages that are yet to be sent, such as "drop the next two AppendEntries". A
//! world that *waits* holds all messages and timers until a command lets them go.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::command::{MessageFilter, TimerMove};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{
    Client, Command, DropReason, Endpoint, Event, EventKind, NetworkPayload, Operation, World,
};

use super::Refusal;
use super::by_hand::{GAP, LATENCY, is_at_rest, next_rest, span_max, ticks};
use super::election::leads;
use super::small::let_through;
use crate::trial::{Trial, only};

/// Restarts the election timers, so that none runs out during the move. It is refused if no server has one.
pub(super) const RESTART_TIMERS: Command = Command::Timers { how: TimerMove::Spread };

impl Trial {
    /// Makes a move: gives `commands`, lets only the messages arrive that the move needs, and plays until none is
    /// under way.
    ///
    /// It first rehearses in a copy of the run. There `play` drops the unwanted messages one by one, and returns
    /// whether it has reached the goal. This run then gets filters that cause the same losses, all at the start of
    /// the move.
    ///
    /// After a refusal, nothing has changed. [`Refusal::TooLong`] means that one move is not enough for the goal.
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
        let possible_ends = ticks(rehearsal.run.now());
        let steps_before = rehearsal.steps.len();
        let has_ended = play(&mut rehearsal) && rehearsal.play_to_rest(possible_ends);
        // A filter can repeat a drop, but no other step of `play`, such as a second timeout after a lost election.
        // Such a step needs a later time, and so a move of its own.
        let only_drops =
            rehearsal.steps[steps_before..].iter().all(|step| matches!(step.command, Command::Drop(_)));
        if !has_ended || !only_drops {
            return Err(Refusal::TooLong);
        }

        self.advance(GAP);
        self.try_all(commands);
        if rehearsal.events.iter().any(drops_vote_request) {
            self.try_all(filters_to_repeat(&rehearsal.events, MessageKind::RequestVote));
        }
        // AppendEntries get filters even if none is dropped. A move lasts until its filters are used up, so they
        // keep it going until the leader's next heartbeat.
        self.try_all(filters_to_repeat(&rehearsal.events, MessageKind::AppendEntries));
        self.try_command(RESTART_TIMERS);
        self.advance(next_rest(&self.run) - self.run.now());
        Ok(())
    }

    /// Does what [`Trial::perform`] does, in a world that waits. The messages that wait already stay, and so do new
    /// answers to the requests of small moves.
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
        let steps_before = rehearsal.steps.len();
        let is_reached = play(&mut rehearsal);
        rehearsal.play(span_max(), &arrives_after_goal, &|_| false);
        // Filters can repeat drops and releases. Any other step of `play` would need a move of its own.
        let only_drops_and_releases = rehearsal.steps[steps_before..]
            .iter()
            .all(|step| matches!(step.command, Command::Drop(_) | Command::Release(_)));
        if !is_reached || !only_drops_and_releases {
            return Err(Refusal::TooLong);
        }

        let kinds = [
            AppendEntries,
            AppendEntriesReply,
            RequestVote,
            RequestVoteReply,
            InstallSnapshot,
            InstallSnapshotReply,
        ];
        let mut filters: Vec<Command> =
            kinds.into_iter().flat_map(|kind| filters_to_repeat(&rehearsal.events, kind)).collect();
        // The filters so far cover only messages between servers. The client's request would be held too.
        if matches!(commands[..], [Command::Request { .. }]) {
            filters.push(let_through(Some(MessageKind::ClientRequest), 1));
        }
        filters.extend(filters_for_client_answers(&rehearsal.events, self.run.world()));
        // The filters come first, because a heartbeat or a request leaves at once.
        self.give([filters, commands].concat())
    }

    /// Returns a copy of the run in which the waiting messages are lost.
    pub(super) fn without_messages(&self) -> Trial {
        let mut copy = Trial::new(self.run.clone());
        copy.try_all(self.run.world().flights().map(|flight| Command::Drop(only(flight))).collect());
        copy
    }

    /// Plays the last answers of a move, up to the first of these moments at which nothing is under way. Returns
    /// false if there is no such moment.
    fn play_to_rest(&mut self, possible_ends: impl Iterator<Item = Micros>) -> bool {
        for end in possible_ends {
            if end < self.run.now() {
                continue;
            }
            self.play(end - self.run.now(), &arrives_after_goal, &|_| false);
            // A message that is dropped in advance still flies a part of its way.
            if is_at_rest(self.run.world())
                && !self
                    .events
                    .iter()
                    .any(|event| matches!(event.kind, EventKind::Send { .. }) && event.at + LATENCY > end)
            {
                return true;
            }
        }
        false
    }
}

/// Whether a message still arrives after a move has reached its goal.
fn arrives_after_goal(world: &World, payload: &NetworkPayload) -> bool {
    match payload.kind() {
        MessageKind::RequestVote => {
            matches!(payload, NetworkPayload::Peer(request) if leads(world, request.from))
        }
        MessageKind::AppendEntries => false,
        // These will wait, so nothing may follow from them.
        MessageKind::ClientRequest | MessageKind::ReadIndex | MessageKind::ReadIndexReply => !world.waits(),
        _ => true,
    }
}

/// Returns the commands after which the answers in these events arrive, except those for which the client of a small
/// move is waiting in this world. No filter names a client, so they go by their order.
fn filters_for_client_answers(events: &[Event], world: &World) -> Vec<Command> {
    let mut arrivals = Vec::new();
    for event in events {
        if let EventKind::Send { to: Endpoint::Client(id), .. } = &event.kind {
            let open_request = world.clients().find(|client| client.id() == id).and_then(Client::operation);
            // Only the client of a small move may ask more than once.
            arrivals.push(open_request.is_none_or(Operation::is_asked_once));
        }
    }
    let kind = Some(MessageKind::ClientReply);
    let mut commands = Vec::new();
    for streak in up_to_last_arrival(&arrivals).chunk_by(bool::eq) {
        let arrives = streak[0];
        let count = streak.len() as u32;
        if arrives {
            commands.push(let_through(kind, count));
        } else {
            commands.push(Command::Hold(MessageFilter { kind, count, ..MessageFilter::UNLIMITED }));
        }
    }
    commands
}

fn up_to_last_arrival(arrivals: &[bool]) -> &[bool] {
    let end = arrivals.iter().rposition(|arrives| *arrives).map_or(0, |last| last + 1);
    &arrivals[..end]
}

fn drops_vote_request(event: &Event) -> bool {
    matches!(&event.kind, EventKind::Drop { payload, why: DropReason::ByHand, .. }
        if payload.kind() == MessageKind::RequestVote)
}

/// Returns the commands after which the same messages of this kind arrive as in these events. The oldest command that
/// matches a message decides, so a delay of zero spares it from the last one, which drops all others.
///
/// For example, if a link loses one message, delivers two and loses three, it gets "drop 1" and "delay 2 by zero". The
/// three are left to the last command, which all links share.
fn filters_to_repeat(events: &[Event], kind: MessageKind) -> Vec<Command> {
    let mut sent: BTreeMap<(NodeId, NodeId), Vec<u64>> = BTreeMap::new();
    let mut delivered = BTreeSet::new();
    for event in events {
        match &event.kind {
            EventKind::Send { message, from: Endpoint::Node(from), to: Endpoint::Node(to), payload }
                if payload.kind() == kind =>
            {
                sent.entry((*from, *to)).or_default().push(*message);
            }
            EventKind::Deliver { message, .. } => {
                delivered.insert(*message);
            }
            _ => {}
        }
    }
    let mut commands = Vec::new();
    let mut final_losses = 0;
    for ((from, to), messages) in sent {
        let arrivals: Vec<bool> = messages.iter().map(|id| delivered.contains(id)).collect();
        let arrivals = up_to_last_arrival(&arrivals);
        final_losses += messages.len() - arrivals.len();
        for streak in arrivals.chunk_by(bool::eq) {
            let arrives = streak[0];
            let filter = MessageFilter {
                from: Some(from.into()),
                to: Some(to.into()),
                ..next_messages(kind, streak.len())
            };
            commands.push(if arrives {
                Command::Delay { filter, by: Micros::ZERO }
            } else {
                Command::Drop(filter)
            });
        }
    }
    if final_losses > 0 {
        commands.push(Command::Drop(next_messages(kind, final_losses)));
    }
    commands
}

fn next_messages(kind: MessageKind, count: usize) -> MessageFilter {
    MessageFilter { kind: Some(kind), from: None, to: None, count: count as u32, id: None }
}
