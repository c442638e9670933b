//! What the page says about a move: its caption, what a receiver has checked, and a remark or a hint below.

use std::collections::BTreeSet;

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{EntryId, Fact, Index, Node, NodeId, RoleName, Rule};
use mini_raft_core::sim::command::MessageFilter;
use mini_raft_core::sim::{
    Command, DropReason, Endpoint, Event, EventKind, Flight, Machine, NetworkPayload, Target, World,
};
use mini_raft_core::time::Micros;
use mini_raft_course::decision::Delivery;
use mini_raft_course::moves::{Move, SmallMove, unanswered_client};
use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::logs::{log_of, running};
use mini_raft_course::what_if::reach::reaches;

use super::made::Made;
use super::requests::Arrival;
use super::strings::name;
use crate::account::commit::fate;
use crate::account::data::{Repeat, repeat};
use crate::i18n::translate;
use crate::session::ActiveRun;
use crate::text::checked::{Checked, checked};
use crate::text::labels::{self, full_stop};
use crate::text::{self, entry, listed, sentences};
use crate::{t, tr, trn};

/// A move that has ended.
pub(super) struct Ended<'a> {
    run: &'a ActiveRun,
    made: Made<'a>,
    began_at: Micros,
}

pub(super) fn opening(world: &World, has_moves: bool) -> [String; 2] {
    match world.leading() {
        _ if has_moves => [tr!("The run waits. Page Down plays the next move."), String::new()],
        Some(leader) => [
            tr!(
                "{leader} leads term {term}. Click a + in the logs to add or copy an entry.",
                leader = leader.id(),
                term = leader.current_term()
            ),
            tr!("Or choose Heartbeat in its menu, and deliver each message yourself."),
        ],
        None => [
            tr!("Nothing happens until you say so. Click a server, and make it the leader."),
            tr!("Or let it time out, and deliver each message yourself."),
        ],
    }
}

pub(super) fn under_way(made: Made) -> String {
    match made {
        Made::Elect(node) => tr!("{node} asks for votes."),
        Made::Append(to) => tr!("A client asks {to} for a change."),
        Made::Copy { from, to } => tr!("{from} sends its entries to {to}, from where their logs agree."),
        Made::Heartbeat(node) => {
            tr!("The heartbeat timer of {node} runs out, and it sends to all followers.")
        }
        Made::Deliver(_) => tr!("The message travels to its receiver."),
        Made::Lose(_) => tr!("The message is lost, and nobody is told."),
        Made::Duplicate(_) => tr!("The network duplicates the message. Both copies wait."),
        Made::DeliverAll => tr!("All messages travel on, and so do their answers."),
        Made::Resume => tr!("The run waits again, and so do the messages that were under way."),
        Made::Fault(Command::Cut { .. } | Command::Partition { .. }) => {
            tr!("The network breaks, and nobody is told.")
        }
        Made::Fault(Command::Heal { .. }) => {
            tr!("The network heals, but no message has crossed it yet.")
        }
        _ => full_stop(&name(made)),
    }
}

impl<'a> Ended<'a> {
    pub(super) fn new(run: &'a ActiveRun, steps: &'a [(Micros, Command)]) -> Ended<'a> {
        Ended { run, made: Made::of(steps), began_at: steps[0].0 }
    }

    /// Returns what the move has led to, and after a delivery what the receiver has checked.
    pub(super) fn result(&self) -> (String, Option<Checked>) {
        if let Made::Deliver(MessageFilter { id: Some(id), .. }) = self.made
            && let Some(delivered) = self.delivery(*id)
        {
            return delivered;
        }
        (self.caption().unwrap_or_else(|| under_way(self.made)), None)
    }

    /// Returns what a class easily misses.
    pub(super) fn remark(&self) -> Option<String> {
        let world = self.run.world();
        let repeated = self.events().find_map(|event| {
            let (EventKind::Apply { entry, .. }, Some(node)) = (&event.kind, event.node) else { return None };
            let index = entry.index;
            Some(match repeat(world.machine(node)?, index)? {
                Repeat::Skipped => {
                    tr!("Entry {index} repeats a request, so {node} skips it: it counts once.")
                }
                Repeat::AppliedTwice => {
                    tr!("Entry {index} repeats a request, and {node} applies it again.")
                }
            })
        });
        let is_cut = |event: &Event| matches!(event.kind, EventKind::Drop { why: DropReason::Cut, .. });
        let is_all_lost = world.waits() && !world.flights().any(Flight::held) && self.events().any(is_cut);
        let read = self.events().find(|it| matches!(it.kind, EventKind::Fact(Fact::ReadConfirmed { .. })));
        (repeated.or_else(|| read.map(text::event)))
            .or_else(|| lost_election(world).filter(|_| self.made == Made::DeliverAll))
            .or_else(|| is_all_lost.then(|| tr!("The cut has lost the messages.")))
    }

    /// Says that a client waits in vain, and returns the move with which it asks the leader, with its name.
    pub(super) fn retry(&self) -> Option<(String, (String, Move))> {
        let world = self.run.world();
        let ((client, open), leader) = (unanswered_client(world)?, world.leader()?);
        let end = Endpoint::Client(client.clone());
        let is_lost = matches!(self.made, Made::Lose(it) if it.from.is_none() || it.to.is_none());
        let is_down = world.machine(open.to)?.node().is_none();
        // A follower answers a read itself.
        let asks_other = open.to != leader && (is_down || !matches!(open.op, Op::Get { .. }));
        let is_in_vain = is_lost || (!open.is_asked_once() && (asks_other || !open.awaiting));
        (is_in_vain && world.flights().all(|it| it.from != end && it.to != end)).then(|| {
            // Translators: a button. "It" is the client.
            let offer = (tr!("Let it ask {leader}"), Move::Small(SmallMove::AskAgain(leader)));
            (tr!("The client {client} has no answer.", client = labels::client(&client.0)), offer)
        })
    }

    /// Returns what the teacher can do next.
    pub(super) fn hint(&self) -> &'static str {
        let world = self.run.world();
        let is_uncounted = |it: &Event| matches!(it.kind, EventKind::Fact(Fact::OldTermNotCounted { .. }));
        match (self.made, world.flights().any(Flight::held)) {
            (Made::Copy { .. }, _) if self.events().any(is_uncounted) => {
                // Translators: "Break it …" is a button.
                t!("Break it … can leave this rule out of the lecture.")
            }
            (Made::Append(_), _) if !world.waits() => {
                // Translators: "Ask" is a field of the form.
                t!("To send a request as a message, choose a server under Ask.")
            }
            _ if !world.waits() => "",
            (Made::Deliver(_), true) => "",
            (_, true) => {
                t!("Click a message to deliver it, now or later. One without ⋯ opens its menu first.")
            }
            _ if world.leader().is_some() => {
                t!("No message waits. The leader sends again with Heartbeat, in its menu.")
            }
            _ => t!("No message waits. Click a server to let its timer run out."),
        }
    }

    /// After Figure 8 (c): says that a leader knows of fewer copies of an old entry than there are, and returns the move
    /// with which it learns of one more, with its name.
    pub(super) fn unasked_follower(&self) -> Option<(String, (String, Move))> {
        let world = self.run.world();
        let node = world.leading().filter(|_| matches!(self.made, Made::Copy { .. }))?;
        let open = node.log().iter_from(node.commit_index().next());
        let old = open.take_while(|entry| entry.term < node.current_term()).last()?.id();
        let has = |id: NodeId| world.machine(id).is_some_and(|machine| log_of(machine).holds(old));
        let copies = world.machines().iter().filter(|machine| has(machine.id())).count();
        let (known, majority) = (known_copies(world, node.id(), old.index), node.configuration().quorum());
        let (to, _) = node.progress().find(|(id, progress)| {
            !progress.answered
                && has(*id)
                && reaches(world, node.id(), *id)
                && world.machine(*id).is_some_and(|it| log_of(it).last() == old)
        })?;
        let (leader, index, up_to) = (node.id(), old.index, old.index.next());
        (known + 1 == majority && copies < world.machines().len()).then(|| {
            let hint = trn!(
                "{leader} has not asked {to} yet, so it knows of only 1 copy of entry {index}.",
                "{leader} has not asked {to} yet, so it knows of only {known} copies of entry {index}.",
                known
            );
            // Translators: a button. "It" is the leader.
            (hint, (tr!("Let it ask {to}, with entry {up_to}"), Move::Copy { to, up_to }))
        })
    }

    fn caption(&self) -> Option<String> {
        let world = self.run.world();
        let machine = |target: Target| world.machine(world.find(target).ok()?);
        let last_entry = |machine: &Machine| {
            entry::fate(&fate(world, machine.id(), log_of(machine).last()), world.machines().len())
        };
        Some(match self.made {
            Made::Elect(node) | Made::TimeOut(node) => match machine(node)?.node()? {
                it if it.role() == RoleName::Leader => {
                    tr!(
                        "{node} wins term {term}, and begins it with an entry of its own.",
                        term = it.current_term()
                    )
                }
                it if it.role() == RoleName::Candidate => {
                    tr!(
                        "{node} times out, votes for itself in term {term}, and asks the others.",
                        term = it.current_term()
                    )
                }
                _ => return None,
            },
            Made::Copy { from, to } if machine(from)?.node()?.role() != RoleName::Leader => {
                tr!("{to} is in a later term, and refuses. So {from} steps down.")
            }
            Made::Copy { to, .. } => self.old_entry_on_majority().unwrap_or(last_entry(machine(to)?)),
            Made::Append(to) => last_entry(machine(to)?),
            Made::Ask(Command::Request { client, op, to, .. }) => {
                let attempts = world.clients().find(|it| it.id() == client)?.operation()?.attempts;
                let client = labels::client(&client.0);
                match attempts {
                    1 => tr!("The client {client} asks {to} to {operation}.", operation = text::op(op)),
                    _ => tr!("The client {client} sends the same request again, to {to}."),
                }
            }
            Made::DeliverAll => match world.leading() {
                Some(it) => sentences([
                    self.arrivals(),
                    tr!("{leader} leads term {term}.", leader = it.id(), term = it.current_term()),
                ]),
                None => sentences([self.arrivals(), tr!("Nobody leads.")]),
            },
            Made::Resume if world.flights().next().is_none() => tr!("The run waits again."),
            Made::Fault(_) if world.leader().is_none() => {
                let winners = world.machines().iter().filter(|it| ballot(world, it).could_win);
                let servers = listed(winners.map(|it| it.id().to_string()).collect());
                let chances = match servers.is_empty() {
                    true => tr!("Nobody could win an election now."),
                    false => tr!("{servers} could win an election now."),
                };
                sentences([under_way(self.made), chances])
            }
            _ => return None,
        })
    }

    /// Says what a leader has done whose last count of this move was that of an entry of an old term.
    fn old_entry_on_majority(&self) -> Option<String> {
        let world = self.run.world();
        let (leader, index) = self.events().find_map(|event| match event.kind {
            EventKind::Fact(
                Fact::OldTermNotCounted { entry: EntryId { index, .. }, .. }
                | Fact::Committed { to: index, .. },
            ) => Some((world.machine(event.node?)?.node()?, index)),
            _ => None,
        })?;
        let entry = leader.log().get(index).filter(|it| it.term < leader.current_term())?.id();
        let (id, copies, rule) =
            (leader.id(), known_copies(world, leader.id(), index), Rule::CommitOnlyCurrentTerm);
        Some(match leader.commit_index() < index {
            true => entry::not_counted(id, entry, copies),
            false => trn!(
                "{leader} knows of 1 copy of entry {index}, and commits it. This rule is missing: {rule}",
                "{leader} knows of {copies} copies of entry {index}, and commits it. This rule is missing: {rule}",
                copies,
                leader = id,
                rule = translate(rule.about())
            ),
        })
    }

    fn delivery(&self, id: u64) -> Option<(String, Option<Checked>)> {
        let end = self.run.past().end_of(id)?;
        let (from, to, payload) = match &end.kind {
            EventKind::Deliver { from, to, payload, .. } => (from, to, payload),
            EventKind::Drop { to, .. } => {
                return Some((tr!("{to} is down, so the message is lost."), None));
            }
            _ => return None,
        };
        let before = self.run.timeline().at(self.began_at);
        let arrival =
            Arrival { before: before.world(), after: self.run.world(), events: self.events().collect() };
        let checked = arrival.checked(from, to, payload).or_else(|| match &**payload {
            NetworkPayload::Peer(message) => {
                Delivery::of(before.world(), end.at, message).as_ref().and_then(checked)
            }
            _ => None,
        });
        let told = self.events().find(|it| matches!(it.kind, EventKind::Fact(_)));
        let caption = match (&checked, told) {
            (Some(checked), _) => checked.outcome.clone(),
            (None, Some(event)) => text::capital(text::event(event)),
            (None, None) => text::message(payload),
        };
        Some((caption, checked))
    }

    /// Says whether the messages of *Deliver all* have arrived.
    fn arrivals(&self) -> String {
        let lost = self.events().filter_map(|event| match &event.kind {
            EventKind::Drop { to, .. } => Some(to),
            _ => None,
        });
        // These lie at a paused server.
        let unread = self.run.world().flights().map(|flight| &flight.to);
        let missed: BTreeSet<String> = lost.chain(unread).map(labels::endpoint).collect();
        match missed.is_empty() {
            true => tr!("All messages have arrived."),
            false => tr!(
                "Messages to {receivers} did not arrive; all others did.",
                receivers = listed(missed.into_iter().collect())
            ),
        }
    }

    /// The events of the move, the latest first.
    fn events(&self) -> impl Iterator<Item = &'a Event> {
        let began_at = self.began_at;
        self.run.past().events.iter().rev().take_while(move |event| event.at >= began_at)
    }
}

/// Says why the candidates of the latest term have not won, once all answers are in.
fn lost_election(world: &World) -> Option<String> {
    let term = running(world).map(Node::current_term).max()?;
    let latest = || running(world).filter(|it| it.current_term() == term);
    if latest().any(|it| it.role() == RoleName::Leader) {
        return None;
    }
    let candidates: Vec<_> = latest().filter(|it| it.role() == RoleName::Candidate).collect();
    let first = candidates.first()?;
    let (candidate, votes, needed) =
        (first.id(), first.votes_granted().count(), first.configuration().quorum());
    let is_ahead =
        |voter: &NodeId| world.machine(*voter).is_some_and(|it| log_of(it).last() > first.log().last());
    let ahead = listed(first.votes_denied().filter(is_ahead).map(|it| it.to_string()).collect());
    Some(if candidates.len() > 1 {
        let names = listed(candidates.iter().map(|it| it.id().to_string()).collect());
        trn!(
            "The vote is split: {names} each have fewer than 1 vote.",
            "The vote is split: {names} each have fewer than {needed} votes.",
            needed
        )
    } else if ahead.is_empty() {
        trn!(
            "{candidate} needs 1 vote, and has only {votes}.",
            "{candidate} needs {needed} votes, and has only {votes}.",
            needed
        )
    } else {
        tr!("The log of {candidate} is too old, so {voters} refused it.", voters = ahead)
    })
}

/// Returns the number of copies of an entry that a leader knows of, with its own.
fn known_copies(world: &World, leader: NodeId, index: Index) -> usize {
    let followers = world.machine(leader).and_then(Machine::node).into_iter().flat_map(|it| it.progress());
    1 + followers.filter(|(_, progress)| progress.match_index >= index).count()
}
