//! Descriptions of events and commands.

use mini_raft_core::kv::Outcome;
use mini_raft_core::raft::{Index, NodeId};
use mini_raft_core::sim::command::{MessageFilter, TimerMove};
use mini_raft_core::sim::event::{ClientError, SnapshotOrigin};
use mini_raft_core::sim::{Command, DropReason, Endpoint, Event, EventKind, Target};

use super::fact::fact;
use super::sentence::{Sentence, detailed, plain};
use super::{
    capital, entries, is_you, log_end, message_name, op, payload_label, percent, property, span, target,
};
use crate::released::finding;

/// Describes an event in a sentence.
pub fn event(event: &Event) -> String {
    sentence(event).whole()
}

/// Describes an event without the values behind it, and without a full stop.
pub(crate) fn brief_event(event: &Event) -> String {
    sentence(event).brief
}

fn sentence(event: &Event) -> Sentence {
    let node = event.node.map_or_else(|| "The world".to_owned(), |node| node.to_string());
    match &event.kind {
        EventKind::Fact(reported) => fact(event.node.unwrap_or(NodeId(0)), reported),
        EventKind::Vote { candidate, term } => {
            plain(format!("{node} has its vote for {candidate} in term {term} on disk"))
        }
        EventKind::Append { entries: appended } => match &appended[..] {
            [] => plain(format!("{node} appends nothing")),
            [one] => plain(format!(
                "{node} puts entry {} ({}) into its log",
                one.index,
                payload_label(&one.payload)
            )),
            [first, .., last] => {
                plain(format!("{node} puts {} into its log", entries(first.index, last.index)))
            }
        },
        EventKind::Truncate { from } => plain(format!("{node} removes entry {from} and all after it")),
        EventKind::Sync { last } => plain(format!("{node} has its log on disk up to {}", last.index)),
        EventKind::Commit { index } => {
            plain(format!("{node} knows that entries up to {index} are committed"))
        }
        EventKind::Apply { entry, outcome: None, .. } => {
            plain(format!("{node} applies entry {} ({})", entry.index, payload_label(&entry.payload)))
        }
        EventKind::Apply { entry, outcome: Some(came_to), .. } => detailed(
            format!("{node} applies entry {} ({})", entry.index, payload_label(&entry.payload)),
            format!("{}.", outcome(came_to)),
        ),
        EventKind::Snapshot { last_included, origin } => match origin {
            SnapshotOrigin::Taken => {
                plain(format!("{node} takes a snapshot up to {}", log_end(*last_included)))
            }
            SnapshotOrigin::Installed => {
                plain(format!("{node} installs the leader's snapshot up to {}", log_end(*last_included)))
            }
        },
        EventKind::Send { from, to, payload, .. } => detailed(
            if is_user(from) {
                format!("You send {to} a message")
            } else {
                format!("{from} sends {to} a message")
            },
            format!("{}.", message_name(payload)),
        ),
        EventKind::Deliver { from, to, payload, .. } => detailed(
            if is_user(from) {
                format!("Your message reaches {to}")
            } else {
                format!("A message of {from} reaches {to}")
            },
            format!("{}.", message_name(payload)),
        ),
        EventKind::Drop { from, to, payload, why, .. } => detailed(
            match (is_user(from), drop_reason(*why)) {
                (true, why) => format!("Your message does not reach {to} ({why})"),
                (false, why) => format!("A message of {from} does not reach {to} ({why})"),
            },
            format!("{}.", message_name(payload)),
        ),
        EventKind::Crash { lost: None } => plain(format!("{node} crashes; all of its log was on disk")),
        EventKind::Crash { lost: Some(first) } => detailed(
            format!("{node} crashes, and loses what was not on disk"),
            format!("its log from {first} on."),
        ),
        EventKind::Restart { hard_state, last, snapshot_index } => detailed(
            format!("{node} restarts with what its disk holds"),
            match (hard_state.current_term, *snapshot_index, last.index) {
                (term, Index::ZERO, last) => format!("term {term}, a log up to {last}."),
                (term, snapshot, last) => {
                    format!("term {term}, a snapshot up to {snapshot}, a log up to {last}.")
                }
            },
        ),
        EventKind::Sight { node: seen, .. } => detailed(
            format!(
                "{node} is {} in term {}, with a log up to {}",
                super::role(seen.role),
                seen.hard_state.current_term,
                seen.last_log().index
            ),
            "it reports its state at first, and after a gap.",
        ),
        EventKind::Wipe => plain(format!("{node} loses its disk")),
        EventKind::Pause => plain(format!("{node} is paused, and loses nothing")),
        EventKind::Resume => plain(format!("{node} goes on")),
        EventKind::Fault(Command::Partition { groups }) => {
            detailed("The network is split".to_owned(), format!("{}.", sides(groups)))
        }
        EventKind::Fault(done) => plain(capital(command(done))),
        EventKind::Invoke { client, op: asked, .. } => plain(match is_you(client) {
            true => format!("You want to {}", op(asked)),
            false => format!("{client} wants to {}", op(asked)),
        }),
        EventKind::Return { client, op: asked, result, served_by, .. } => {
            let brief = match (result, served_by, is_you(client)) {
                (Ok(_), Some((by, index)), true) => format!("You are answered, by {by} at index {index}"),
                (Ok(_), Some((by, index)), false) => {
                    format!("{client} is answered, by {by} at index {index}")
                }
                (Ok(_), None, true) => "You are answered".to_owned(),
                (Ok(_), None, false) => format!("{client} is answered"),
                (Err(ClientError::Rejected), Some((by, index)), true) => {
                    format!("You are refused, by {by} at index {index}")
                }
                (Err(ClientError::Rejected), Some((by, index)), false) => {
                    format!("{client} is refused, by {by} at index {index}")
                }
                (Err(ClientError::Rejected), None, true) => "You are refused".to_owned(),
                (Err(ClientError::Rejected), None, false) => format!("{client} is refused"),
                (Err(ClientError::Unknown), _, true) => "You give up".to_owned(),
                (Err(ClientError::Unknown), _, false) => format!("{client} gives up"),
            };
            let details = match result {
                Ok(came_to) => format!("{}, {}.", op(asked), outcome(came_to)),
                Err(ClientError::Rejected) => format!("{}. It was not done.", op(asked)),
                Err(ClientError::Unknown) => format!("{}. It may or may not have been done.", op(asked)),
            };
            detailed(brief, details)
        }
        EventKind::Skipped { step, why } => {
            detailed(format!("Step {} of the scenario is skipped", step + 1), format!("{why}."))
        }
        EventKind::Violation(violation) => {
            detailed(format!("{} is violated", property(violation.property)), finding(&violation.detail))
        }
    }
}

/// Describes a command of the user or of a scenario as a clause: `the link from node-1 to node-3 is cut`.
pub fn command(done: &Command) -> String {
    match done {
        Command::Crash { node } => format!("{} crashes", target(*node)),
        Command::Restart { node } => format!("{} restarts", target(*node)),
        Command::Wipe { node } => format!("{} loses its disk", target(*node)),
        Command::Pause { node } => format!("{} is paused", target(*node)),
        Command::Resume { node } => format!("{} goes on", target(*node)),
        Command::Cut { from, to, both: true } => {
            format!("the link between {} and {} is cut", target(*from), target(*to))
        }
        Command::Cut { from, to, both: false } => {
            format!("the link from {} to {} is cut", target(*from), target(*to))
        }
        Command::Heal { link: None } => "all links work again".to_owned(),
        Command::Heal { link: Some(link) } => match (target(link.from), target(link.to), link.both) {
            (one, other, true) => format!("the link between {one} and {other} works again"),
            (from, to, false) => format!("the link from {from} to {to} works again"),
        },
        Command::Partition { groups } => format!("the network is split: {}", sides(groups)),
        Command::Network { from, to, change } => {
            let position = match (from, to) {
                (None, None) => "on all links".to_owned(),
                (Some(from), Some(to)) => format!("from {} to {}", target(*from), target(*to)),
                (Some(from), None) => format!("from {}", target(*from)),
                (None, Some(to)) => format!("to {}", target(*to)),
            };
            let mut changes = Vec::new();
            if let Some((min, max)) = change.latency {
                changes.push(format!("latency is {} to {}", span(min), span(max)));
            }
            if let Some(loss) = change.loss {
                changes.push(format!("{} of messages are lost", percent(loss)));
            }
            if let Some(duplicate) = change.duplicate {
                changes.push(format!("{} of messages arrive twice", percent(duplicate)));
            }
            format!("{position}, {}", changes.join(", "))
        }
        Command::Disk { node, fails: true, .. } => format!("the next write of {} fails", target(*node)),
        Command::Disk { node, sync, .. } => match sync {
            Some((min, max)) => format!("a sync of {} takes {} to {}", target(*node), span(*min), span(*max)),
            None => format!("the disk of {} stays as it is", target(*node)),
        },
        Command::Clock { node, rate } => {
            format!("the clock of {} runs {rate:.2} times as fast as true time", target(*node))
        }
        Command::Timeout { node } => format!("the election timer of {} runs out", target(*node)),
        Command::Timers { how: TimerMove::Spread } => "the election timers are set far apart".to_owned(),
        Command::Timers { how: TimerMove::Align } => "the election timers are set to one moment".to_owned(),
        Command::Chance { seed } => format!("random choices continue with seed {seed}"),
        Command::Request { client, op: asked, to, once } => {
            let (to, asked) = (target(*to), op(asked));
            match (is_you(client), once) {
                (true, true) => format!("You ask {to} alone to {asked}"),
                (true, false) => format!("You ask {to} to {asked}"),
                (false, true) => format!("{client} asks {to} alone to {asked}"),
                (false, false) => format!("{client} asks {to} to {asked}"),
            }
        }
        Command::Members { add, remove, learners } => {
            let part = |verb: &str, nodes: &[Target]| {
                (!nodes.is_empty()).then(|| format!("{verb} {}", targets(nodes)))
            };
            let parts = [part("add", add), part("remove", remove), part("make a learner of", learners)];
            let parts: Vec<String> = parts.into_iter().flatten().collect();
            format!("the leader is asked to {}", parts.join(" and "))
        }
        Command::Transfer { to } => format!("the leader is asked to hand leadership over to {}", target(*to)),
        Command::Snapshot { node } => format!("{} takes a snapshot", target(*node)),
        Command::Drop(filter) => format!("{} lost", messages(filter)),
        Command::Hold(MessageFilter::UNLIMITED) => "messages and timers wait from now on".to_owned(),
        Command::Release(MessageFilter::UNLIMITED) => "messages and timers no longer wait".to_owned(),
        Command::Hold(filter) => format!("{} held back", messages(filter)),
        Command::Release(filter) => format!("{} released", messages(filter)),
        Command::Duplicate(filter) => format!("{} sent twice", messages(filter)),
        Command::Delay { filter, by } if by.0 == 0 => format!("{} let through", messages(filter)),
        Command::Delay { filter, by } => format!("{} delayed by {}", messages(filter), span(*by)),
    }
}

fn sides(groups: &[Vec<Target>]) -> String {
    let groups: Vec<String> = groups.iter().map(|group| targets(group)).collect();
    groups.join(" | ")
}

fn targets(nodes: &[Target]) -> String {
    let names: Vec<String> = nodes.iter().map(|node| target(*node)).collect();
    names.join(", ")
}

fn is_user(sender: &Endpoint) -> bool {
    matches!(sender, Endpoint::Client(client) if is_you(client))
}

/// Describes the outcome of an operation as a clause.
pub fn outcome(came_to: &Outcome) -> String {
    match came_to {
        Outcome::Done => "done".to_owned(),
        Outcome::Value(Some(value)) => format!("the value is “{value}”"),
        Outcome::Value(None) => "there is no such key".to_owned(),
        Outcome::Swapped(true) => "the value was as expected, and is set".to_owned(),
        Outcome::Swapped(false) => "the value was not as expected, and stays".to_owned(),
        Outcome::Stale => "the request is older than the client's last one; nothing changes".to_owned(),
        Outcome::Expired(_) => "its session has expired; nothing changes".to_owned(),
        Outcome::Malformed => "not a command; nothing changes".to_owned(),
        Outcome::TooLong => "the value would be too long; nothing changes".to_owned(),
    }
}

fn messages(filter: &MessageFilter) -> String {
    if let Some(id) = filter.id {
        return format!("message {id} is");
    }
    let kind = filter.kind.map_or_else(String::new, |kind| format!("{} ", kind.as_str()));
    let from = filter.from.map_or_else(String::new, |from| format!(" from {}", target(from)));
    let to = filter.to.map_or_else(String::new, |to| format!(" to {}", target(to)));
    match filter.count {
        1 => format!("the next {kind}message{from}{to} is"),
        count => format!("the next {count} {kind}messages{from}{to} are"),
    }
}

/// Says why a message is lost, as a remark that stands alone.
pub(crate) fn drop_reason(why: DropReason) -> &'static str {
    match why {
        DropReason::Lost => "lost by chance",
        DropReason::Cut => "the link is cut",
        DropReason::Down => "the receiver is down",
        DropReason::ByHand => "dropped on purpose",
        DropReason::Full => "the link is full",
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::kv::{ClientId, Op};
    use mini_raft_core::raft::Term;
    use mini_raft_core::sim::Target;
    use mini_raft_core::time::Micros;

    use super::*;
    use crate::text::YOU;

    fn at_node(node: u32, kind: EventKind) -> Event {
        Event { seq: 0, at: Micros::ZERO, cause: None, node: Some(NodeId(node)), term: Term(3), kind }
    }

    #[test]
    fn a_crash_says_what_was_lost() {
        let lost = at_node(2, EventKind::Crash { lost: Some(Index(9)) });
        assert_eq!(event(&lost), "node-2 crashes, and loses what was not on disk: its log from 9 on.");
        assert_eq!(brief_event(&lost), "node-2 crashes, and loses what was not on disk");
    }

    #[test]
    fn a_colon_in_a_key_does_not_end_a_request() {
        let op = Op::Set { key: "user: 1".into(), value: "Ada".into() };
        let kind = EventKind::Invoke { client: ClientId::new(YOU), request: 1, op };
        assert_eq!(brief_event(&at_node(0, kind)), "You want to set “user: 1” to “Ada”");
    }

    #[test]
    fn a_fault_is_described_in_a_sentence() {
        let cut = EventKind::Fault(Command::Cut {
            from: Target::Node(NodeId(1)),
            to: Target::Node(NodeId(3)),
            both: false,
        });
        assert_eq!(event(&at_node(1, cut)), "The link from node-1 to node-3 is cut.");
    }
}
