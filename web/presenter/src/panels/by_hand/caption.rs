//! What the page says about a move: its caption, what a receiver has checked, and a hint below.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{EntryId, Fact, Index, NodeId, RoleName, Rule};
use mini_raft_core::sim::command::MessageFilter;
use mini_raft_core::sim::{
    Command, DropReason, Event, EventKind, Flight, Machine, NetworkPayload, Target, World,
};
use mini_raft_core::time::Micros;
use mini_raft_course::decision::Delivery;
use mini_raft_course::moves::Move;
use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::logs::log_of;
use mini_raft_course::what_if::reach::reaches;

use super::made::Made;
use super::strings::name;
use crate::account::commit::fate;
use crate::account::data::{Repeat, repeat};
use crate::session::ActiveRun;
use crate::text::checked::{Checked, checked};
use crate::text::{self, entry, listed};

/// A move that has ended.
pub(super) struct Ended<'a> {
    run: &'a ActiveRun,
    made: Made<'a>,
    began_at: Micros,
}

pub(super) fn opening(world: &World, has_moves: bool) -> [String; 2] {
    match world.leading() {
        _ if has_moves => ["The run waits. Page Down plays the next move.".to_owned(), String::new()],
        Some(leader) => [
            format!(
                "{} leads term {}. Click a + in the logs to add or copy an entry.",
                leader.id(),
                leader.current_term()
            ),
            "Or choose Heartbeat in its menu, and deliver each message yourself.".to_owned(),
        ],
        None => [
            "Nothing happens until you say so. Click a server, and make it the leader.".to_owned(),
            "Or let it time out, and deliver each message yourself.".to_owned(),
        ],
    }
}

pub(super) fn under_way(made: Made) -> String {
    match made {
        Made::Elect(node) => format!("{node} asks for votes."),
        Made::Append(to) => format!("A client asks {to} for a change."),
        Made::Copy { from, to } => format!("{from} sends its entries to {to}, from where their logs agree."),
        Made::Heartbeat(node) => {
            format!("The heartbeat timer of {node} runs out, and it sends to all followers.")
        }
        Made::Lose(_) => "The message is lost, and nobody is told.".to_owned(),
        Made::Duplicate(_) => "The network duplicates the message. Both copies wait.".to_owned(),
        Made::DeliverAll => "All messages arrive, and so do their answers.".to_owned(),
        Made::Resume => "The run waits again, and so do the messages that were under way.".to_owned(),
        Made::Fault(Command::Cut { .. } | Command::Partition { .. }) => {
            "The network breaks, and nobody is told.".to_owned()
        }
        Made::Fault(Command::Heal { .. }) => {
            "The network heals, but no message has crossed it yet.".to_owned()
        }
        _ => format!("{}.", name(made)),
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

    /// Returns what is easily missed, or else what the teacher can do.
    pub(super) fn hint(&self) -> String {
        let world = self.run.world();
        let repeated = self.events().find_map(|event| {
            let (EventKind::Apply { entry, .. }, Some(node)) = (&event.kind, event.node) else { return None };
            let index = entry.index;
            Some(match repeat(world.machine(node)?, index)? {
                Repeat::Skipped => {
                    format!("Entry {index} repeats a request, so {node} skips it: it counts once.")
                }
                Repeat::AppliedTwice => {
                    format!("Entry {index} repeats a request, and {node} applies it again.")
                }
            })
        });
        let is_cut = |event: &Event| matches!(event.kind, EventKind::Drop { why: DropReason::Cut, .. });
        let hint = match world.flights().any(Flight::held) {
            _ if !world.waits() => "",
            true if matches!(self.made, Made::Deliver(_)) => "",
            true => "Click a message to deliver it. One that you leave can arrive late.",
            false if self.events().any(is_cut) => "The cut has lost the messages.",
            false if world.leader().is_some() => {
                "No message waits. The leader sends again with Heartbeat, in its menu."
            }
            false => "No message waits. Click a server to let its timer run out.",
        };
        repeated.unwrap_or_else(|| hint.to_owned())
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
            let hint = format!(
                "{leader} has not asked {to} yet, so it knows of only {known} copies of entry {index}."
            );
            (hint, (format!("Let it ask {to}"), Move::Copy { to, up_to }))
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
                    format!("{node} wins term {}, and begins it with an entry of its own.", it.current_term())
                }
                it if it.role() == RoleName::Candidate => {
                    format!(
                        "{node} times out, votes for itself in term {}, and asks the others.",
                        it.current_term()
                    )
                }
                _ => return None,
            },
            Made::Copy { from, to } if machine(from)?.node()?.role() != RoleName::Leader => {
                format!("{to} is in a later term, and refuses. So {from} steps down.")
            }
            Made::Copy { to, .. } => self.old_entry_on_majority().unwrap_or(last_entry(machine(to)?)),
            Made::Append(to) => last_entry(machine(to)?),
            Made::Ask(Command::Request { client, op, to, .. }) => {
                match world.clients().find(|it| it.id() == client)?.operation()?.attempts {
                    1 => format!("The client {client} asks {to} to {}.", text::op(op)),
                    _ => format!("The client {client} sends the same request again, to {to}."),
                }
            }
            Made::DeliverAll => match world.leading() {
                Some(it) => {
                    format!("All messages have arrived. {} leads term {}.", it.id(), it.current_term())
                }
                None => "All messages have arrived, and nobody leads.".to_owned(),
            },
            Made::Fault(_) if world.leader().is_none() => {
                let winners = world.machines().iter().filter(|it| ballot(world, it).could_win);
                match listed(winners.map(|it| it.id().to_string()).collect()).as_str() {
                    "" => format!("{} Nobody could win an election now.", under_way(self.made)),
                    winners => format!("{} {winners} could win an election now.", under_way(self.made)),
                }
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
            false => format!(
                "{id} knows of {copies} copies of entry {index}, and commits it. This rule is missing: {}",
                rule.about()
            ),
        })
    }

    fn delivery(&self, id: u64) -> Option<(String, Option<Checked>)> {
        let end = self.run.past().end_of(id)?;
        let payload = match &end.kind {
            EventKind::Deliver { payload, .. } => payload,
            EventKind::Drop { to, .. } => {
                return Some((format!("{to} is down, so the message is lost."), None));
            }
            _ => return None,
        };
        let checked = match &**payload {
            NetworkPayload::Peer(message) => {
                let before = self.run.timeline().at(self.began_at);
                Delivery::of(before.world(), end.at, message).as_ref().and_then(checked)
            }
            NetworkPayload::Request { op: Op::Get { .. }, .. } => Some(self.read(end.node?)),
            NetworkPayload::Request { .. } => Some(self.write(end.node?)),
            NetworkPayload::Reply { .. } => None,
        };
        let told = self.events().find(|it| matches!(it.kind, EventKind::Fact(_) | EventKind::Return { .. }));
        let caption = match (&checked, told) {
            (Some(checked), _) => checked.outcome.clone(),
            (None, Some(event)) => text::capital(text::event(event)),
            (None, None) => text::message(payload),
        };
        Some((caption, checked))
    }

    fn write(&self, server: NodeId) -> Checked {
        let mut checked = Checked::by(server);
        let index = self.events().find_map(|event| match event.kind {
            EventKind::Fact(Fact::Proposed { first, .. }) => Some(first),
            _ => None,
        });
        let stop = index.is_none().then(|| format!("{server} does not lead, and refuses the request."));
        checked.check("It is the leader", true, self.role_of(server), stop);
        let index = index.unwrap_or_default();
        checked.decide(
            0,
            format!("{server} appends the request as entry {index}. It answers once that is committed."),
        );
        checked
    }

    fn read(&self, server: NodeId) -> Checked {
        let mut checked = Checked::by(server);
        let find = |words: &dyn Fn(&Fact) -> Option<String>| {
            self.events().find_map(|it| if let EventKind::Fact(fact) = &it.kind { words(fact) } else { None })
        };
        let stop = find(&|fact| match fact {
            Fact::ReadRefused { .. } => Some(format!("{server} knows no leader, and refuses the read.")),
            Fact::ReadIndexAsked { leader } => {
                Some(format!("{server} asks {leader} from which index it may read."))
            }
            _ => None,
        });
        checked.check("It is the leader", true, self.role_of(server), stop);
        let stop = find(&|fact| {
            matches!(fact, Fact::ReadWaitsForCommit { .. })
                .then(|| format!("{server} lets the read wait until it has committed an entry of its term."))
        });
        let node = self.run.world().machine(server).and_then(Machine::node);
        let holds = node.is_some_and(|it| it.log().term_at(it.commit_index()) == Some(it.current_term()));
        let values = format!("its commit index is {}", node.map_or(Index::ZERO, |it| it.commit_index()));
        checked.check("It has committed in its own term", holds, values, stop);
        let answers = |it: &Event| matches!(&it.kind, EventKind::Send { payload, .. } if matches!(**payload, NetworkPayload::Reply { .. }));
        let outcome = match self.events().any(answers) {
            true => format!("{server} answers the read at once."),
            false => format!("{server} answers the read once a majority has confirmed that it still leads."),
        };
        checked.decide(1, outcome);
        checked
    }

    fn role_of(&self, server: NodeId) -> String {
        let node = self.run.world().machine(server).and_then(Machine::node);
        node.map(|it| format!("it is {} in term {}", text::role(it.role()), it.current_term()))
            .unwrap_or_default()
    }

    /// The events of the move, the latest first.
    fn events(&self) -> impl Iterator<Item = &'a Event> {
        let began_at = self.began_at;
        self.run.past().events.iter().rev().take_while(move |event| event.at >= began_at)
    }
}

/// Returns the number of copies of an entry that a leader knows of, with its own.
fn known_copies(world: &World, leader: NodeId, index: Index) -> usize {
    let followers = world.machine(leader).and_then(Machine::node).into_iter().flat_map(|it| it.progress());
    1 + followers.filter(|(_, progress)| progress.match_index >= index).count()
}
