//! The words of the story. A line says what happens, and a note below it says why, or what came of it.

use mini_raft_protocol::{Configuration, Fact, Index, NodeId, RoleReason, Term};
use mini_raft_sim::cluster::command::LinkTargets;
use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::cluster::{Command, Event, EventKind, Target};

use crate::analysis::story::{Happening, Line};
use crate::history::lost_entries::Loss;
use crate::session::RunKind;
use crate::text::{self, capital, entries, names, plural};

/// The two sentences of a line. The note may be empty.
pub(super) struct Words {
    pub(super) text: String,
    pub(super) note: String,
}

fn noted(text: impl Into<String>, note: impl Into<String>) -> Words {
    Words { text: text.into(), note: note.into() }
}

fn plain(text: impl Into<String>) -> Words {
    noted(text, "")
}

/// Words a line. It says no more than a run of this kind can know. `wiped` are the servers that have lost a disk before it.
pub(super) fn words(line: &Line, kind: RunKind, wiped: &[NodeId]) -> Words {
    let event = line.event;
    let node = text::or_none(event.node);
    match &line.happening {
        Happening::Leads { votes, commits } => {
            let term = event.term;
            let text = match votes {
                Some(votes) => {
                    format!("{node} wins term {term} with {}.", plural((*votes).into(), "vote", "votes"))
                }
                None => format!("{node} leads term {term}."),
            };
            let note = commits.map(|commits| format!("It commits {}.", entries(commits.first, commits.last)));
            noted(text, note.unwrap_or_default())
        }
        Happening::StepsDown(Some(why)) => {
            noted(format!("{node} steps down."), reason_to_step_down(why, wiped))
        }
        Happening::StepsDown(None) => plain(format!("{node} no longer leads.")),
        // A program with a bug may win an election, and still send nothing as the leader.
        Happening::ElectionsFail { candidates, is_repeated } if kind == RunKind::MessageLog => {
            let verb = if candidates.len() == 1 { "asks" } else { "ask" };
            let again = if *is_repeated { ", again and again" } else { "" };
            let text = format!("{} {verb} for votes{again}.", names(candidates));
            noted(text, "The next term begins before any message shows a win.")
        }
        Happening::ElectionsFail { candidates, is_repeated } => failed_elections(candidates, *is_repeated),
        Happening::MoreLinks(others) => links(event, others, line.server_count),
        Happening::Request { answer } => {
            noted(text::event(event), answer.map(answer_note).unwrap_or_default())
        }
        Happening::EntriesRemoved { servers, first, last } => {
            let verb = if servers.len() == 1 { "loses" } else { "lose" };
            let text = format!("{} {verb} {}.", names(servers), entries(*first, *last));
            noted(text, format!("The leader's entry {first} is a different one."))
        }
        Happening::Snapshots { servers, up_to } => snapshots(servers, *up_to),
        Happening::Members(configuration) => members(&node, configuration),
        Happening::Single => single(&node, event, kind),
    }
}

fn reason_to_step_down(why: &RoleReason, wiped: &[NodeId]) -> String {
    match why {
        // `heard` may include voters that have fallen silent since, so a count would mislead.
        RoleReason::QuorumLost { missing, .. } if missing.as_slice().iter().any(|voter| wiped.contains(voter)) => {
            "It no longer hears from a majority. A server that lost its disk does not count until it is added again."
                .to_owned()
        }
        RoleReason::QuorumLost { .. } => "It no longer hears from a majority.".to_owned(),
        RoleReason::HigherTerm { from, term, .. } => {
            format!("It hears of the higher term {term} from {from}.")
        }
        RoleReason::LeaderDiscovered { leader } => format!("It hears that {leader} leads the same term."),
        RoleReason::Removed { .. } => "It is no longer a voter.".to_owned(),
        RoleReason::WriteFailed => "A write to its disk has failed.".to_owned(),
        // No leader loses its role for these reasons.
        RoleReason::ElectionTimeout
        | RoleReason::PreVoteWon { .. }
        | RoleReason::ElectionWon { .. }
        | RoleReason::TimeoutNow { .. } => String::new(),
    }
}

/// Adds what the first event of a line does not say: how long the line goes on, and which entries are lost in it.
pub(super) fn completed(mut words: Words, line: &Line, loss: Option<Loss>) -> Words {
    if let Some(until) = line.until {
        words.note =
            text::sentences([words.note, format!("This goes on at least until {}.", text::moment(until))]);
    }
    let Some(loss) = loss else { return words };
    if matches!(line.event.kind, EventKind::Snapshot { .. }) {
        let text = format!("{} loses {}.", text::or_none(line.event.node), entries(loss.first, loss.last));
        words = noted(text, "The leader's snapshot replaces its log.");
    }
    if let Some(index) = loss.yours {
        words.note += &format!(" The lost entry {index} held your write.");
    }
    words
}

fn failed_elections(candidates: &[NodeId], is_repeated: bool) -> Words {
    let servers = names(candidates);
    match (candidates.len(), is_repeated) {
        (1, false) => plain(format!("{servers} fails to win an election.")),
        (1, true) => plain(format!("{servers} fails to win, again and again.")),
        (_, false) => plain(format!("{servers} fail to win an election.")),
        (_, true) => plain(format!("{servers} fail to win, again and again.")),
    }
}

/// Words the cuts or the repairs of one moment.
fn links(first: &Event, others: &[&Event], server_count: u32) -> Words {
    let all = paired(std::iter::once(&first).chain(others).filter_map(|event| link(event)));
    let is_cut = matches!(first.kind, EventKind::Fault(Command::Cut { .. }));
    let LinkTargets { from, to, both } = all[0];
    if all.len() == 1 {
        let command =
            if is_cut { Command::Cut { from, to, both } } else { Command::Heal { link: Some(all[0]) } };
        return plain(format!("{}.", capital(text::command(&command))));
    }
    let change = if is_cut { "are cut" } else { "work again" };
    let is_hub = |hub: &Target| all.iter().all(|link| link.both && [link.from, link.to].contains(hub));
    let Some(hub) = [from, to].into_iter().find(is_hub) else {
        let arrows: Vec<String> = all.iter().map(arrow).collect();
        return noted(format!("{} links {change}.", all.len()), text::enumerated(&arrows));
    };
    if all.len() as u32 + 1 == server_count {
        return plain(if is_cut { text::cut_off(hub) } else { format!("All links of {hub} work again.") });
    }
    let ends: Vec<Target> =
        all.iter().map(|link| if link.from == hub { link.to } else { link.from }).collect();
    noted(
        format!("{} links of {hub} {change}.", all.len()),
        format!("These are its links to {}.", listed(&ends)),
    )
}

/// Names each link once. A real cluster reports its directions one by one, and two actions of one moment may share it.
fn paired(directions: impl Iterator<Item = LinkTargets>) -> Vec<LinkTargets> {
    let mut links: Vec<LinkTargets> = Vec::new();
    for direction in directions {
        let ends = [direction.from, direction.to];
        match links.iter_mut().find(|link| ends.contains(&link.from) && ends.contains(&link.to)) {
            Some(same) => same.both |= direction.both || same.from != direction.from,
            None => links.push(direction),
        }
    }
    links
}

fn link(event: &Event) -> Option<LinkTargets> {
    match event.kind {
        EventKind::Fault(Command::Cut { from, to, both }) => Some(LinkTargets { from, to, both }),
        EventKind::Fault(Command::Heal { link }) => link,
        _ => None,
    }
}

fn arrow(link: &LinkTargets) -> String {
    format!("{} {} {}", link.from, if link.both { "⇄" } else { "→" }, link.to)
}

fn listed(servers: &[Target]) -> String {
    text::listed(servers.iter().map(Target::to_string).collect())
}

fn answer_note(answer: &Event) -> String {
    let EventKind::Return { result, .. } = &answer.kind else { return String::new() };
    match result {
        Ok(outcome) => format!("{}.", capital(text::outcome(outcome))),
        Err(ClientError::Rejected) => "It is refused, and not done.".to_owned(),
        Err(ClientError::Unknown) => "Your client is not told the outcome.".to_owned(),
    }
}

fn snapshots(servers: &[NodeId], up_to: Option<Index>) -> Words {
    let who = names(servers);
    match (servers.len(), up_to) {
        (1, Some(index)) => plain(format!("{who} takes a snapshot up to entry {index}.")),
        (1, None) => plain(format!("{who} takes snapshots.")),
        (_, Some(index)) => plain(format!("{who} take snapshots up to entry {index}.")),
        (_, None) => plain(format!("{who} take snapshots.")),
    }
}

fn members(leader: &str, configuration: &Configuration) -> Words {
    if configuration.is_joint() {
        let text = format!("{leader} begins to change the voters.");
        return noted(text, "For now, it lists both the old and the new voters.");
    }
    let all = |servers: &[NodeId]| text::listed(servers.iter().map(NodeId::to_string).collect());
    let mut note = format!("Voters: {}.", all(configuration.voters()));
    if !configuration.learners().is_empty() {
        note += &format!(" Learners, which get the log but may not vote: {}.", all(configuration.learners()));
    }
    noted(format!("{leader} appends a new configuration."), note)
}

fn single(node: &str, event: &Event, kind: RunKind) -> Words {
    // A recorder only infers these from the silence of a real node.
    let is_inferred = kind == RunKind::Recording;
    match &event.kind {
        EventKind::Crash { .. } if is_inferred => plain(format!("{node} goes down.")),
        EventKind::Pause if is_inferred => plain(format!("{node} stops answering.")),
        EventKind::Resume if is_inferred => plain(format!("{node} answers again.")),
        EventKind::Crash { lost } => {
            let note = lost.map(|first| format!("Its log from entry {first} on was not on disk."));
            noted(format!("{node} crashes."), note.unwrap_or_default())
        }
        EventKind::Pause => plain(format!("{node} pauses.")),
        // A message log does not say what a disk holds.
        EventKind::Restart { .. } if kind == RunKind::MessageLog => plain(format!("{node} restarts.")),
        EventKind::Restart { hard_state, last, snapshot_index } => {
            restart(node, hard_state.current_term, last.index, *snapshot_index)
        }
        EventKind::Snapshot { last_included, .. } => noted(
            format!("{node} installs the leader's snapshot."),
            format!("It covers the log up to entry {}.", last_included.index),
        ),
        EventKind::Fault(Command::Partition { groups }) => split(groups),
        // The card beside the story has the proof.
        EventKind::Violation(violation) if kind == RunKind::MessageLog => {
            plain(format!("The rule {} is broken.", violation.property))
        }
        EventKind::Violation(violation) => {
            noted(format!("{}.", text::brief_event(event)), text::finding(&violation.detail))
        }
        EventKind::Fact(Fact::TransferStarted { to }) => {
            plain(format!("{node} begins to hand over to {to}."))
        }
        _ => plain(text::event(event)),
    }
}

fn restart(node: &str, term: Term, last: Index, snapshot: Index) -> Words {
    if term == Term::ZERO && last == Index::ZERO {
        plain(format!("{node} starts with an empty log."))
    } else if last == Index::ZERO {
        plain(format!("{node} restarts with an empty log."))
    } else if snapshot == Index::ZERO {
        plain(format!("{node} restarts with {}.", plural(last.0, "entry", "entries")))
    } else {
        noted(format!("{node} restarts with a snapshot."), format!("Its log ends at entry {last}."))
    }
}

fn split(groups: &[Vec<Target>]) -> Words {
    // A scenario may list a group without servers.
    let groups: Vec<&Vec<Target>> = groups.iter().filter(|group| !group.is_empty()).collect();
    let smaller = match groups[..] {
        [one, other] if one.len() < other.len() => one,
        [one, other] if other.len() < one.len() => other,
        // A server in no group is cut off from all others.
        [] => return plain("All links are cut."),
        [only] if only.len() == 1 => return plain("All links are cut."),
        // A single group may have all servers, and then nothing is split.
        [all] => return plain(format!("Only the links among {} work.", listed(all))),
        _ => {
            let sides: Vec<String> = groups.iter().map(|group| listed(group)).collect();
            return noted("The network splits.", format!("Its sides: {}.", sides.join("; ")));
        }
    };
    let verb = if smaller.len() == 1 { "is" } else { "are" };
    noted("The network splits.", format!("{} {verb} cut off.", listed(smaller)))
}
