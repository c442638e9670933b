//! What the page says about a move: its caption, what a receiver has checked, and a remark or a hint below.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{RoleName, Rule};
use mini_raft_core::sim::command::MessageFilter;
use mini_raft_core::sim::{Command, Endpoint, Flight, Target, World};
use mini_raft_course::moves::{Move, SmallMove, unanswered_client};
use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::logs::log_of;

use crate::analysis::Analysis;
use crate::analysis::commit::{fate, holders};
use crate::analysis::data::Repeat;
use crate::analysis::lecture::{LostElection, OldEntry, Unasked};
use crate::analysis::made_move::Made;
use crate::analysis::tally::total;
use crate::text::by_hand::{left_out, name};
use crate::text::checked::{Checklist, checklist};
use crate::text::labels::{self, full_stop};
use crate::text::{self, entry, listed, sentences};
use crate::{t, tr, trn};

/// A move that has ended.
pub(super) struct Ended<'a> {
    pub(super) analysis: Analysis<'a>,
    pub(super) made: Made<'a>,
}

pub(super) fn before_first_move(world: &World, has_moves: bool) -> [String; 2] {
    match world.leading() {
        _ if has_moves => {
            [tr!("The lecture begins with these logs."), tr!("The run waits. Page Down plays the next move.")]
        }
        Some(leader) => [
            tr!(
                "{leader} leads term {term}. Click a + in the logs to add or copy an entry.",
                leader = leader.id(),
                term = leader.current_term()
            ),
            tr!("Or choose “Heartbeat” in its menu, and deliver each message yourself."),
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
        Made::Copy { from, to } => tr!("{from} sends {to} all entries after the last one they share."),
        Made::Heartbeat(node) => {
            tr!("The heartbeat timer of {node} runs out, and it sends to all followers.")
        }
        Made::Deliver(_) => tr!("The message travels to its receiver."),
        Made::Lose(_) => tr!("The message is lost, and nobody is told."),
        Made::Duplicate(_) => tr!("The network duplicates the message. Both copies wait."),
        Made::DeliverAll => tr!("All messages travel on, and so do their answers."),
        Made::Resume => tr!("The run waits for you again."),
        Made::Fault(Command::Cut { .. } | Command::Partition { .. }) => {
            tr!("The network breaks, and nobody is told.")
        }
        Made::Fault(Command::Heal { .. }) => {
            tr!("The network heals, but no message has crossed it yet.")
        }
        _ => full_stop(&name(made)),
    }
}

impl Ended<'_> {
    /// Returns what the move has led to, and after a delivery what the receiver has checked.
    pub(super) fn result(&self) -> (String, Option<Checklist>) {
        if let Made::Deliver(MessageFilter { id: Some(id), .. }) = self.made
            && let Some(checked) = self.analysis.checked(*id).map(checklist)
        {
            return (checked.outcome.clone(), Some(checked));
        }
        (self.caption().unwrap_or_else(|| under_way(self.made)), None)
    }

    /// Returns what a class easily misses.
    pub(super) fn remark(&self) -> Option<String> {
        let analysis = self.analysis;
        let repeated = analysis.repeated_entry().map(|(node, index, repeat)| match repeat {
            Repeat::Skipped => tr!("Entry {index} repeats a request, so {node} skips it: it counts once."),
            Repeat::AppliedTwice => tr!("Entry {index} repeats a request, and {node} applies it again."),
        });
        (repeated.or_else(|| analysis.released_read().map(text::event)))
            .or_else(|| analysis.lost_election().filter(|_| self.made == Made::DeliverAll).map(lost_election))
            .or_else(|| {
                analysis.is_all_cut_off().then(|| tr!("The links are cut, so the messages are lost."))
            })
    }

    /// Says that a client waits in vain, and returns the move with which it asks the leader, with its name.
    pub(super) fn retry(&self) -> Option<(String, (String, Move))> {
        let world = self.analysis.world;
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
        let world = self.analysis.world;
        match (self.made, world.flights().any(Flight::held)) {
            _ if self.old_entry().is_some_and(|it| !it.is_committed) => {
                // Translators: "Break it …" is a button.
                t!("With “Break it …”, you can leave this rule out.")
            }
            (Made::Append(_), _) if !world.waits() => {
                // Translators: "Ask" is a field of the form.
                t!("To send a request as a message, choose a server under “Ask”.")
            }
            _ if !world.waits() => "",
            (Made::Deliver(_), true) => "",
            (_, true) => {
                t!("Click a message to deliver it, now or later. If it has no ⋯, a menu opens first.")
            }
            _ if world.leader().is_some() => {
                t!("No message waits. To send again, choose “Heartbeat” in the leader's menu.")
            }
            _ => t!("No message waits. Click a server to let its timer run out."),
        }
    }

    /// After Figure 8 (c): says that a leader knows of fewer copies of an old entry than there are, and returns the move
    /// with which it learns of one more, with its name.
    pub(super) fn unasked_follower(&self) -> Option<(String, (String, Move))> {
        let Unasked { leader, follower: to, known } =
            self.analysis.unasked_follower().filter(|_| matches!(self.made, Made::Copy { .. }))?;
        let (index, up_to, known) = (known.entry.index, known.entry.index.next(), total(&known.counts));
        let hint = trn!(
            "{leader} has not asked {to} yet, so it knows of only 1 copy of entry {index}.",
            "{leader} has not asked {to} yet, so it knows of only {known} copies of entry {index}.",
            known
        );
        // Translators: a button. "It" is the leader.
        Some((hint, (tr!("Let it ask {to}, with entry {up_to}"), Move::Copy { to, up_to })))
    }

    fn caption(&self) -> Option<String> {
        let world = self.analysis.world;
        let machine = |target: Target| world.machine(world.find(target).ok()?);
        let last_entry = |leader: Target, of: Target| {
            let (node, last) = machine(of).map(|it| (it.id(), log_of(it).last()))?;
            Some(entry::fate(&fate(world, node, last), &holders(world, machine(leader)?.node()?, last)))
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
            Made::Copy { from, to } => self.old_entry().map(old_entry).or_else(|| last_entry(from, to))?,
            Made::Append(to) => last_entry(to, to)?,
            Made::Deliver(&MessageFilter { to: Some(to), .. }) if machine(to)?.node().is_none() => {
                tr!("{to} is down, so the message is lost.")
            }
            Made::Deliver(message) => {
                text::capital(text::event(self.analysis.result_of_delivery(message.id?)?))
            }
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
                None => sentences([self.arrivals(), tr!("Nobody leads now.")]),
            },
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

    fn old_entry(&self) -> Option<OldEntry> {
        let Made::Copy { to: Target::Node(to), .. } = self.made else { return None };
        self.analysis.old_entry_on_majority(to)
    }

    /// Says whether the messages of *Deliver all* have arrived.
    fn arrivals(&self) -> String {
        let mut missed = self.analysis.missed_receivers();
        // These lie at a paused server.
        missed.extend(self.analysis.world.flights().map(|flight| &flight.to));
        match missed.is_empty() {
            true => tr!("All messages have arrived."),
            false => tr!(
                "Messages to {receivers} did not arrive; all others did.",
                receivers = listed(missed.into_iter().map(labels::endpoint).collect())
            ),
        }
    }
}

fn old_entry(OldEntry { leader, copies, is_committed }: OldEntry) -> String {
    let leader = leader.to_string();
    match is_committed {
        true => sentences([entry::counted(&leader, &copies), left_out(Rule::CommitOnlyCurrentTerm)]),
        false => entry::not_counted(&leader, &copies),
    }
}

fn lost_election(why: LostElection) -> String {
    match why {
        LostElection::Split { candidates, needed } => trn!(
            "The vote is split: {names} each have fewer than 1 vote.",
            "The vote is split: {names} each have fewer than {needed} votes.",
            needed,
            names = text::names(&candidates)
        ),
        LostElection::TooFew { candidate, count } => {
            text::tally::so_far(candidate, count.yes(), count.needed)
        }
        LostElection::OldLog { candidate, refused_by } => {
            tr!(
                "The log of {candidate} is too old, so {voters} refused it.",
                voters = text::names(&refused_by)
            )
        }
    }
}
