//! Descriptions of events and commands.

use mini_raft_core::kv::Outcome;
use mini_raft_core::raft::{Index, NodeId};
use mini_raft_core::run::Run;
use mini_raft_core::sim::command::{MessageFilter, TimerMove};
use mini_raft_core::sim::event::{ClientError, SnapshotOrigin};
use mini_raft_core::sim::{Command, DropReason, Endpoint, Event, EventKind, Target};

use super::fact::fact;
use super::labels::{self, endpoint};
use super::sentence::{Sentence, detailed, plain};
use super::{
    capital, clauses, entries, enumerated, listed, log_end, message_name, op, payload_label, percent,
    property, refusal, span, target,
};
use crate::i18n::is_translated;
use crate::msg::is_you;
use crate::stored_english::finding;
use crate::{t, tr, trn};

/// Describes any past event of `run` in a sentence. Only the run knows why a step was impossible.
pub(crate) fn event_in(run: &Run, happened: &Event) -> String {
    if let EventKind::Skipped { step, .. } = happened.kind
        && let Some(error) = run.step_error(happened.seq)
    {
        return detailed(brief_skipped(step), refusal::of_command(error)).whole();
    }
    event(happened)
}

/// Describes an event in a sentence. If it may be a skipped step, use `event_in`, which translates the reason.
pub fn event(event: &Event) -> String {
    match &event.kind {
        // The details of a violation exist only in English. In other languages, only the checks show them.
        EventKind::Violation(violation) if !is_translated() => {
            format!("{}: {}", brief_event(event), finding(&violation.detail))
        }
        _ => sentence(event).whole(),
    }
}

/// Describes an event without the values behind it, and without a full stop.
pub(crate) fn brief_event(event: &Event) -> String {
    sentence(event).brief
}

/// Describes an event in two parts: what happened, and the values behind it, if it has any.
fn sentence(event: &Event) -> Sentence {
    let node = event.node.map_or_else(|| tr!("The world"), |node| node.to_string());
    match &event.kind {
        EventKind::Fact(reported) => fact(event.node.unwrap_or(NodeId(0)), reported),
        EventKind::Vote { candidate, term } => {
            plain(tr!("{node} has its vote for {candidate} in term {term} on disk"))
        }
        EventKind::Append { entries: appended } => match &appended[..] {
            [] => plain(tr!("{node} appends nothing")),
            [one] => plain(tr!(
                "{node} puts entry {index} ({content}) into its log",
                index = one.index,
                content = payload_label(&one.payload)
            )),
            [first, .., last] => {
                plain(tr!("{node} puts {entries} into its log", entries = entries(first.index, last.index)))
            }
        },
        EventKind::Truncate { from } => plain(tr!("{node} removes entry {from} and all after it")),
        EventKind::Sync { last } => {
            plain(tr!("{node} has its log on disk up to {index}", index = last.index))
        }
        EventKind::Commit { index } => plain(tr!("{node} knows that entries up to {index} are committed")),
        EventKind::Apply { entry, outcome: None, .. } => plain(tr!(
            "{node} applies entry {index} ({content})",
            index = entry.index,
            content = payload_label(&entry.payload)
        )),
        EventKind::Apply { entry, outcome: Some(returned), .. } => detailed(
            tr!(
                "{node} applies entry {index} ({content})",
                index = entry.index,
                content = payload_label(&entry.payload)
            ),
            outcome(returned),
        ),
        EventKind::Snapshot { last_included, origin } => match origin {
            SnapshotOrigin::Taken => {
                plain(tr!("{node} takes a snapshot up to {entry}", entry = log_end(*last_included)))
            }
            SnapshotOrigin::Installed => plain(tr!(
                "{node} installs the leader's snapshot up to {entry}",
                entry = log_end(*last_included)
            )),
        },
        EventKind::Send { from, to, payload, .. } => detailed(
            if is_user(from) {
                tr!("You send {to} a message", to = endpoint(to))
            } else {
                tr!("{from} sends {to} a message", to = endpoint(to))
            },
            message_name(payload),
        ),
        EventKind::Deliver { from, to, payload, .. } => detailed(
            if is_user(from) {
                tr!("Your message reaches {to}", to = endpoint(to))
            } else {
                tr!("A message from {from} reaches {to}", to = endpoint(to))
            },
            message_name(payload),
        ),
        EventKind::Drop { from, to, payload, why, .. } => {
            let to = endpoint(to);
            let why = drop_reason(*why);
            let brief = if is_user(from) {
                tr!("Your message does not reach {to} ({why})")
            } else {
                tr!("A message from {from} does not reach {to} ({why})")
            };
            detailed(brief, message_name(payload))
        }
        EventKind::Crash { lost: None } => plain(tr!("{node} crashes; all of its log was on disk")),
        EventKind::Crash { lost: Some(first) } => {
            detailed(tr!("{node} crashes, and loses what was not on disk"), tr!("its log from {first} on"))
        }
        EventKind::Restart { hard_state, last, snapshot_index: snapshot } => {
            let brief = tr!("{node} restarts with what its disk holds");
            let term = hard_state.current_term;
            let last = last.index;
            let details = if *snapshot == Index::ZERO {
                tr!("term {term}, a log up to {last}")
            } else {
                tr!("term {term}, a snapshot up to {snapshot}, a log up to {last}")
            };
            detailed(brief, details)
        }
        EventKind::Sight { node: seen, .. } => detailed(
            tr!(
                "{node} is {role} in term {term}, with a log up to {index}",
                role = super::role(seen.role),
                term = seen.hard_state.current_term,
                index = seen.last_log().index
            ),
            t!("its reports begin or resume here"),
        ),
        EventKind::Untracked => plain(tr!("the page loses track of {node}")),
        EventKind::Wipe => plain(tr!("{node} loses its disk")),
        EventKind::Pause => plain(tr!("{node} pauses, and loses nothing")),
        EventKind::Resume => plain(tr!("{node} resumes")),
        EventKind::Fault(Command::Partition { groups }) => {
            detailed(tr!("The network is split"), sides(groups))
        }
        EventKind::Fault(done) => plain(capital(command(done))),
        EventKind::Invoke { client, op: asked, .. } => {
            let operation = op(asked);
            plain(if is_you(client) {
                tr!("You ask to {operation}")
            } else {
                tr!("{client} asks to {operation}")
            })
        }
        EventKind::Return { client, op: asked, result, served_by, .. } => {
            let brief = match (result, served_by, is_you(client)) {
                (Ok(_), Some((by, index)), _) => {
                    tr!("{by} answers {client} at index {index}", client = labels::client(&client.0))
                }
                (Ok(_), None, true) => tr!("You get an answer"),
                (Ok(_), None, false) => tr!("{client} gets an answer"),
                (Err(ClientError::Rejected), Some((by, index)), _) => {
                    tr!("{by} refuses {client} at index {index}", client = labels::client(&client.0))
                }
                (Err(ClientError::Rejected), None, true) => tr!("You are refused"),
                (Err(ClientError::Rejected), None, false) => tr!("{client} is refused"),
                (Err(ClientError::Unknown), _, true) => tr!("You give up"),
                (Err(ClientError::Unknown), _, false) => tr!("{client} gives up"),
            };
            let details = match result {
                Ok(returned) => clauses([op(asked), outcome(returned)]),
                Err(ClientError::Rejected) => tr!("{operation}. It was not done", operation = op(asked)),
                Err(ClientError::Unknown) => {
                    tr!("{operation}. It may or may not have been done", operation = op(asked))
                }
            };
            detailed(brief, details)
        }
        EventKind::Skipped { step, why } => detailed(brief_skipped(*step), why),
        EventKind::Violation(violation) => {
            plain(tr!("{property} is violated", property = property(violation.property)))
        }
    }
}

fn brief_skipped(step: usize) -> String {
    tr!("Step {step} of the scenario is skipped", step = step + 1)
}

/// Describes a command of the user or of a scenario as a clause: `the link from node-1 to node-3 is cut`.
pub fn command(done: &Command) -> String {
    match done {
        Command::Crash { node } => tr!("{node} crashes", node = target(*node)),
        Command::Restart { node } => tr!("{node} restarts", node = target(*node)),
        Command::Wipe { node } => tr!("{node} loses its disk", node = target(*node)),
        Command::Pause { node } => tr!("{node} pauses", node = target(*node)),
        Command::Resume { node } => tr!("{node} resumes", node = target(*node)),
        Command::Cut { from, to, both: true } => {
            tr!("the link between {from} and {to} is cut", from = target(*from), to = target(*to))
        }
        Command::Cut { from, to, both: false } => {
            tr!("the link from {from} to {to} is cut", from = target(*from), to = target(*to))
        }
        Command::Heal { link: None } => tr!("all links work again"),
        Command::Heal { link: Some(link) } if link.both => tr!(
            "the link between {one} and {other} works again",
            one = target(link.from),
            other = target(link.to)
        ),
        Command::Heal { link: Some(link) } => {
            tr!("the link from {from} to {to} works again", from = target(link.from), to = target(link.to))
        }
        Command::Partition { groups } => tr!("the network is split: {sides}", sides = sides(groups)),
        Command::Network { from, to, change } => {
            let mut changes = Vec::new();
            if let Some((min, max)) = change.latency {
                changes.push(tr!("latency is {min} to {max}", min = span(min), max = span(max)));
            }
            if let Some(loss) = change.loss {
                changes.push(tr!("{share} of messages are lost", share = percent(loss)));
            }
            if let Some(duplicate) = change.duplicate {
                changes.push(tr!("{share} of messages arrive twice", share = percent(duplicate)));
            }
            let changes = clauses(changes);
            match (from.map(target), to.map(target)) {
                // Translators: Here and below, {changes} lists clauses such as "7 % of messages are lost".
                (None, None) => tr!("on all links, {changes}"),
                (Some(from), Some(to)) => tr!("from {from} to {to}, {changes}"),
                (Some(from), None) => tr!("from {from}, {changes}"),
                (None, Some(to)) => tr!("to {to}, {changes}"),
            }
        }
        Command::Disk { node, fails: true, .. } => {
            tr!("the next write of {node} fails", node = target(*node))
        }
        Command::Disk { node, sync, .. } => match sync {
            Some((min, max)) => tr!(
                "a sync of {node} takes {min} to {max}",
                node = target(*node),
                min = span(*min),
                max = span(*max)
            ),
            None => tr!("the disk of {node} stays as it is", node = target(*node)),
        },
        Command::Clock { node, rate } => {
            let rate = format!("{rate:.2}");
            tr!("the clock of {node} runs {rate} times as fast as true time", node = target(*node))
        }
        // In a lecture, this may be the heartbeat timer of a leader.
        Command::Timeout { node } => tr!("the timer of {node} runs out", node = target(*node)),
        Command::Timers { how: TimerMove::Spread } => tr!("the election timers are set far apart"),
        Command::Timers { how: TimerMove::Align } => tr!("the election timers are set to one moment"),
        Command::Chance { seed } => tr!("random choices continue with seed {seed}"),
        Command::Request { client, op: asked, to, once } => {
            let to = target(*to);
            let asked = op(asked);
            match (is_you(client), once) {
                (true, true) => tr!("You ask only {to} to {asked}"),
                (true, false) => tr!("You ask {to} to {asked}"),
                (false, true) => tr!("{client} asks only {to} to {asked}"),
                (false, false) => tr!("{client} asks {to} to {asked}"),
            }
        }
        Command::Members { add, remove, learners } => {
            let parts = [
                (add, tr!("add {servers}", servers = targets(add))),
                (remove, tr!("remove {servers}", servers = targets(remove))),
                (learners, tr!("make a learner of {servers}", servers = targets(learners))),
            ];
            let parts = parts.into_iter().filter(|(nodes, _)| !nodes.is_empty()).map(|(_, part)| part);
            let changes = parts
                .reduce(|most, last| tr!("changes of the members" => "{most} and {last}"))
                .unwrap_or_default();
            // Translators: {changes} lists "add …", "remove …" and "make a learner of …".
            tr!("the leader is asked to {changes}")
        }
        Command::Transfer { to } => {
            tr!("the leader is asked to hand leadership over to {to}", to = target(*to))
        }
        Command::Snapshot { node } => tr!("{node} takes a snapshot", node = target(*node)),
        // Translators: Here and below, {messages} is "message 7" or "the next 2 messages from node-1".
        Command::Drop(filter) => {
            trn!("{messages} is lost", "{messages} are lost", number(filter), messages = messages(filter))
        }
        Command::Hold(MessageFilter::UNLIMITED) => tr!("messages and timers wait from now on"),
        Command::Release(MessageFilter::UNLIMITED) => tr!("messages and timers no longer wait"),
        Command::Hold(filter) => trn!(
            "{messages} is held back",
            "{messages} are held back",
            number(filter),
            messages = messages(filter)
        ),
        Command::Release(filter) => trn!(
            "{messages} is released",
            "{messages} are released",
            number(filter),
            messages = messages(filter)
        ),
        Command::Duplicate(filter) => trn!(
            "{messages} is sent twice",
            "{messages} are sent twice",
            number(filter),
            messages = messages(filter)
        ),
        Command::Delay { filter, by } if by.0 == 0 => trn!(
            "{messages} is let through",
            "{messages} are let through",
            number(filter),
            messages = messages(filter)
        ),
        Command::Delay { filter, by } => trn!(
            "{messages} is delayed by {time}",
            "{messages} are delayed by {time}",
            number(filter),
            messages = messages(filter),
            time = span(*by)
        ),
    }
}

/// Says who is on which side of a split. A scenario may list a group without servers.
fn sides(groups: &[Vec<Target>]) -> String {
    let mut sides = Vec::new();
    for group in groups.iter().filter(|group| !group.is_empty()) {
        sides.push(listed(group.iter().copied().map(target).collect()));
    }
    match &sides[..] {
        // Translators: {one} and {other} are lists of servers.
        [one, other] => tr!("{one} cannot reach {other}"),
        _ => sides.join(t!("between the sides of a split" => "; ")),
    }
}

fn targets(nodes: &[Target]) -> String {
    let names: Vec<String> = nodes.iter().copied().map(target).collect();
    enumerated(&names)
}

fn is_user(sender: &Endpoint) -> bool {
    matches!(sender, Endpoint::Client(client) if is_you(client))
}

/// Describes the outcome of an operation as a clause.
pub fn outcome(returned: &Outcome) -> String {
    match returned {
        Outcome::Done => tr!("outcome" => "done"),
        Outcome::Value(Some(value)) => tr!("the value is “{value}”"),
        Outcome::Value(None) => tr!("there is no such key"),
        Outcome::Swapped(true) => tr!("the value was as expected, so the new one is set"),
        Outcome::Swapped(false) => tr!("the value was not as expected; nothing changes"),
        Outcome::Stale => tr!("the request is older than the client's last one; nothing changes"),
        Outcome::Expired(_) => tr!("its session has expired; nothing changes"),
        Outcome::Malformed => tr!("not a command; nothing changes"),
        Outcome::TooLong => tr!("the value would be too long; nothing changes"),
    }
}

/// Returns how many messages a command is about.
fn number(filter: &MessageFilter) -> u32 {
    if filter.id.is_some() { 1 } else { filter.count }
}

/// Names these messages, as the subject of a sentence.
fn messages(filter: &MessageFilter) -> String {
    let count = filter.count;
    let messages = match (filter.id, filter.kind.map(|kind| kind.as_str())) {
        (Some(id), _) => return tr!("message {id}"),
        (None, Some(kind)) => trn!("the next {kind} message", "the next {count} {kind} messages", count),
        (None, None) => trn!("the next message", "the next {count} messages", count),
    };
    match (filter.from.map(target), filter.to.map(target)) {
        (Some(from), Some(to)) => tr!("{messages} from {from} to {to}"),
        (Some(from), None) => tr!("{messages} from {from}"),
        (None, Some(to)) => tr!("{messages} to {to}"),
        (None, None) => messages,
    }
}

/// Says why a message is lost, as a remark that stands alone.
pub(crate) fn drop_reason(why: DropReason) -> &'static str {
    match why {
        DropReason::Lost => t!("lost by chance"),
        DropReason::Cut => t!("the link is cut"),
        DropReason::Down => t!("the receiver is down"),
        DropReason::ByHand => t!("dropped on purpose"),
        DropReason::Full => t!("the link is full"),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::kv::{ClientId, Op};
    use mini_raft_core::raft::Term;
    use mini_raft_core::sim::Target;
    use mini_raft_core::time::Micros;

    use super::*;
    use crate::msg::YOU;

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
        assert_eq!(brief_event(&at_node(0, kind)), "You ask to set “user: 1” to “Ada”");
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

    #[test]
    fn a_split_names_its_sides() {
        let split = |groups: &[&[u32]]| {
            let side = |group: &&[u32]| group.iter().map(|node| Target::Node(NodeId(*node))).collect();
            let groups = groups.iter().map(side).collect();
            event(&at_node(0, EventKind::Fault(Command::Partition { groups })))
        };
        assert_eq!(
            split(&[&[3, 4], &[], &[0, 1, 2]]),
            "The network is split: node-3 and node-4 cannot reach node-0, node-1 and node-2."
        );
        assert_eq!(split(&[&[0], &[1, 2], &[3]]), "The network is split: node-0; node-1 and node-2; node-3.");
    }
}
