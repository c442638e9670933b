//! The states and the news of the analysis, each as one sentence of at most 110 characters, which fit the caption.
//!
//! A sentence that passes has one idea in about ten words, and leaves counts to the badges. One that stays may be longer.
//!
//! Many sentences add the rule of Raft behind their fact, or what to do. Where Raft cannot keep its guarantees, such a
//! rule may be false, so those statements have a second wording without it.

use mini_raft_course::what_if::safety::guarantees_hold;
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::kv::Op;

use super::labels::full_stop;
use super::{listed, literals, names, refusal, sentences, server, span, tally, vote};
use crate::analysis::links::{has_cuts, has_total_loss};
use crate::analysis::news::{CommitKind, DroppedMessage, Handling, News};
use crate::analysis::reads::ReadAnswer;
use crate::analysis::request_wait::Wait;
use crate::analysis::role::is_deposed;
use crate::analysis::states::{State, is_only_paused, working_leader};
use crate::analysis::tally::{Voters, majority_of};
use crate::{t, tr, trn};

/// Maximum number of characters of a key or a value.
const WORD_MAX: usize = 12;

/// Returns what a screen reader says about a state that stops the cluster. It has no counts, so it is said only once.
pub fn obstacle(state: &State) -> &'static str {
    match state {
        State::TooFewRunning { .. } => t!("Too few voters are running to form a majority."),
        State::DisksLost { .. } => t!("Too few voters still have their disks to form a majority."),
        State::Disconnected => t!("With these broken links, no server can get the votes of a majority."),
        State::TooSlow(_) => t!("Messages are too slow for an election."),
        _ => "",
    }
}

/// Describes a state of the cluster. It cites a rule of Raft only if Raft keeps its guarantees in this run.
pub fn state(state: &State, world: &World) -> String {
    worded_state(state, world, guarantees_hold(world))
}

/// Like [`state`], without the rule behind it.
pub(crate) fn bare_state(state: &State, world: &World) -> String {
    worded_state(state, world, false)
}

/// With `may_cite_rule`, a sentence may add what follows from Raft's rules. For example, "… cannot reach a majority"
/// continues with "so it commits nothing new", which would be false in a run where a leader needs no majority.
fn worded_state(state: &State, world: &World, may_cite_rule: bool) -> String {
    match *state {
        State::TooFewRunning { running, voters, of, has_lost_disks } => {
            let servers = voters_noun(of, voters, world);
            let is_everybody = of == Voters::All && voters == world.machines().len();
            let fact = match (running, has_lost_disks) {
                (0, false) if is_everybody => tr!("No server is running."),
                // Translators: Here and below, {servers} is "servers", "voters", "old voters" or "new voters".
                (0, false) => tr!("None of the {servers} is running."),
                (0, true) => tr!("None of the {servers} is running with an intact disk."),
                (_, false) => trn!(
                    "Only 1 of {voters} {servers} is running.",
                    "Only {running} of {voters} {servers} are running.",
                    running
                ),
                (_, true) => trn!(
                    "Only 1 of {voters} {servers} is running with an intact disk.",
                    "Only {running} of {voters} {servers} are running with an intact disk.",
                    running
                ),
            };
            // This gives no advice, because Play's card says what to do.
            let rule = tr!("A change needs a majority, which is {needed}.", needed = majority_of(voters));
            if may_cite_rule { sentences([fact, rule]) } else { fact }
        }
        State::DisksLost { lost, voters, of } => {
            let fact = trn!(
                "1 of {voters} {servers} has lost its disk.",
                "{lost} of {voters} {servers} have lost their disks.",
                lost,
                servers = voters_noun(of, voters, world)
            );
            if may_cite_rule {
                sentences([fact, tr!("The rest are not a majority: go back in time.")])
            } else {
                fact
            }
        }
        State::Disconnected if has_total_loss(world) => {
            if has_cuts(world) {
                // Translators: "Loss" is the name of a slider.
                tr!("Links are cut, or lose every message: heal them, and lower Loss in the laboratory.")
            } else {
                // Translators: "Loss" is the name of a slider.
                tr!(
                    "Links lose every message, so no server can get a majority: lower Loss in the laboratory."
                )
            }
        }
        State::Disconnected => match world.leader() {
            Some(leader) if !is_old_leader(world, leader) && is_only_paused(world, leader) => {
                tr!("The leader, {leader}, is paused, and nobody can replace it: resume it, or heal a link.")
            }
            Some(leader) if !is_old_leader(world, leader) => {
                tr!("The leader, {leader}, has lost its majority, and nobody can replace it: heal a link.")
            }
            _ => tr!("No server can get the votes of a majority: heal a link."),
        },
        State::TooSlow(_) => {
            tr!("Messages are too slow for an election: lower the latency, or make the timers longer.")
        }
        State::Candidate { node, is_joint: false, has_timed_out } => {
            if has_timed_out {
                tr!("{node} times out and asks for votes.")
            } else {
                tr!("{node} asks for votes.")
            }
        }
        State::Candidate { node, .. } => {
            tr!("{node} needs a majority of the old voters and of the new voters.")
        }
        State::PreCandidate { node } => {
            tr!("{node} times out and asks whether it could win.")
        }
        State::PreVoteRefused { node, has_leader: true } => {
            tr!("{node} was refused: the others still hear from a leader, so no election begins.")
        }
        State::PreVoteRefused { node, has_leader: false } => {
            tr!("{node} asked whether it could win, and was refused. It waits for its timer.")
        }
        State::PreCandidateCutOff { node } => {
            tr!("{node} hears no leader, but cannot reach a majority, so it begins no election.")
        }
        State::TooFewVotes { node, term } => {
            tr!("{node} has too few votes to win term {term}.")
        }
        State::Reading { leader } => {
            tr!("For your read, {leader} asks a majority whether it still leads.")
        }
        State::Answering(ref answer) => read_answer(answer, may_cite_rule && asks_majority(world)),
        State::OldEntries { leader } => {
            tr!("{leader} commits old entries only together with a new one.")
        }
        State::Rivals { ref nodes, .. } => tr!("{servers} ask for votes.", servers = names(nodes)),
        State::SplitVote { .. } => tr!("A split vote: nobody wins. The next timeout starts a new vote."),
        State::Refused { node, why } => vote::too_many_refuse(node, why),
        State::Copying { leader, ref op, is_alone: true, .. } => {
            tr!("{leader} stores {change}. It is a majority by itself.", change = change(op))
        }
        State::Copying { leader, ref op, is_repeat: true, .. } => {
            tr!("{leader} copies a retry of {change}.", change = change(op))
        }
        State::Copying { leader, ref op, is_scripted: true, .. } => {
            // Translators: "app" is the name of a client, and stays as it is.
            tr!("The client “app” sent {change}. {leader} copies it.", change = change(op))
        }
        State::Copying { leader, ref op, .. } => {
            tr!("{leader} copies {change} to the others.", change = change(op))
        }
        State::Joint { leader, old, new } if may_cite_rule => {
            tr!("{leader} goes from {old} to {new} voters, and needs a majority of both groups.")
        }
        State::Joint { leader, old, new } => tr!("{leader} goes from {old} to {new} voters."),
        State::Recovering { node } => {
            tr!("{node} kept its log, but must rebuild its data.")
        }
        State::Behind { node, leader } => tr!("{node} is behind: {leader} sends what is missing."),
        State::LeaderCutOff { leader: old } if is_old_leader(world, old) => {
            tr!("{old} is cut off and still acts as the leader.")
        }
        State::LeaderCutOff { leader } if may_cite_rule => {
            tr!("{leader} cannot reach a majority, so it commits nothing new.")
        }
        State::LeaderCutOff { leader } => tr!("The leader, {leader}, cannot reach a majority."),
        State::OldLeader { old, new } if may_cite_rule => {
            tr!("{old} still acts as the leader, but only {new} can commit.")
        }
        State::OldLeader { old, .. } => tr!("{old} is cut off and still acts as the leader."),
        State::TwoLeaders { old, new, is_same_term: true } => {
            tr!("{old} and {new} both lead in the same term.")
        }
        State::TwoLeaders { old, new, .. } if may_cite_rule => {
            tr!("{old} has not heard that {new} leads a later term.")
        }
        State::TwoLeaders { old, new, .. } => {
            tr!("{old} still acts as the leader, although {new} leads in a later term.")
        }
        State::LateCandidate { node, leader } => {
            tr!("{node} still waits for votes, although {leader} has won.")
        }
        State::LaterTerm { node, leader } => tr!("{node} is in a later term than the leader, {leader}."),
        State::Conflicting { node, leader } => {
            tr!("{node} has an entry that the leader, {leader}, lacks.")
        }
        State::HeartbeatOverdue { node } => tr!("{node} waits for a heartbeat, and its timer runs down."),
        State::AnswersLost { node, leader } => {
            tr!("A broken link stops the answers from {node} to {leader}.")
        }
        State::CandidateCutOff { node, .. } => {
            tr!("{node} asks for votes, but cannot reach a majority.")
        }
        State::FollowerCutOff { node, leader } => {
            tr!("A broken link stops the heartbeats from {leader} to {node}.")
        }
        State::LeaderPaused { leader } if is_old_leader(world, leader) => server::are_paused(&[leader]),
        State::LeaderPaused { leader } => tr!("The leader, {leader}, is paused and sends no heartbeats."),
        State::Waiting(wait) => waiting_request(wait, may_cite_rule),
        State::ScriptedWriteUnconfirmed { ref op } => {
            // Translators: "app" is the name of a client, and stays as it is.
            tr!("“app” sent {change}, but it was never confirmed.", change = change(op))
        }
        State::MissedRemoval { node, is_disruptive: true }
            if may_cite_rule && !world.setup().config.check_quorum =>
        {
            tr!(
                "{node} does not know of its removal, so its elections depose leaders. A crash or CheckQuorum ends this."
            )
        }
        State::MissedRemoval { node, is_disruptive: true } => {
            tr!("{node} does not know of its removal, so its elections depose leaders.")
        }
        State::MissedRemoval { node, .. } => {
            tr!("{node} does not know of its removal, and asks for votes in vain.")
        }
        State::Untracked { node } => super::live::untracked(node),
        State::Uncommitted { leader } => {
            tr!("{leader} leads, and its last entry is not committed yet.")
        }
        // The timers of real servers are unknown, so the stage has no rings.
        State::NoLeader if world.record().is_some() => {
            tr!("With no leader, each server waits for its timer.")
        }
        State::NoLeader => {
            tr!("There is no leader. Each ring is a server’s timer.")
        }
        State::Degraded { leader, running, voters } if !may_cite_rule => trn!(
            "{leader} is the leader, and 1 of {voters} {servers} is running.",
            "{leader} is the leader, and {running} of {voters} {servers} are running.",
            running,
            servers = voters_noun(Voters::All, voters, world)
        ),
        State::Degraded { leader, running, voters } => trn!(
            "{leader} leads, and 1 of {voters} {servers} is still a majority.",
            "{leader} leads, and {running} of {voters} {servers} are still a majority.",
            running,
            servers = voters_noun(Voters::All, voters, world)
        ),
        State::Leading { leader } if world.machines().len() == 1 => {
            tr!("{leader} is the leader. It is a majority by itself.")
        }
        State::Leading { leader } => {
            tr!("{leader} is the leader, and its heartbeats restart the timers.")
        }
    }
}

/// Names a list of so many voters. They are called servers only if the stage has no others.
fn voters_noun(of: Voters, count: usize, world: &World) -> &'static str {
    match of {
        Voters::All if count == world.machines().len() => t!("after a count" => "servers"),
        Voters::All => t!("after a count" => "voters"),
        Voters::Old => t!("after a count" => "old voters"),
        Voters::New => t!("after a count" => "new voters"),
    }
}

fn waiting_request(wait: Wait, may_cite_rule: bool) -> String {
    match wait {
        Wait::NotRunning(by) => tr!("Your request waits for {by}, which is not running."),
        Wait::NoMajority(node) if may_cite_rule => {
            tr!("Your request waits, because {node} cannot reach a majority.")
        }
        Wait::NoMajority(node) => tr!("Your request is at {node}, which cannot reach a majority."),
        Wait::NoLeader => tr!("There is no leader, so your request waits."),
        Wait::Lost => tr!("Your request or its answer was lost."),
        Wait::Searching { leader } => {
            tr!("Your client has not found the leader, {leader}.")
        }
        Wait::Answer(node) => tr!("Your client waits for the answer of {node}."),
        Wait::Undecided => {
            tr!("Your write is uncommitted, but may survive.")
        }
        Wait::Inherited { leader } => {
            tr!("{leader} commits your write only together with its own entry.")
        }
        Wait::Unconfirmed { .. } if may_cite_rule => {
            tr!("Your write is final, but your client has not heard.")
        }
        Wait::Unconfirmed { .. } => tr!("Your write is committed, but your client has not heard."),
        Wait::Gone => tr!("Your write is lost: no log has it, and your client does not send it again."),
    }
}

/// Says what makes up for a dropped message only if that is so for every message of its kind.
fn dropped(message: DroppedMessage) -> String {
    match message {
        DroppedMessage::VoteRequest => {
            tr!("A vote request is dropped. Candidates ask once per term.")
        }
        DroppedMessage::VoteReply => {
            tr!("A voter’s answer is dropped. Candidates ask once per term.")
        }
        DroppedMessage::Replication => {
            tr!("A message is dropped. A leader resends whatever is missing.")
        }
        // Translators: "app" is the name of a client, and stays as it is.
        DroppedMessage::ScriptedRequest => tr!("The write of “app” is dropped. It is not sent again."),
        DroppedMessage::ScriptedAnswer => tr!("The answer is dropped, so “app” never hears of its write."),
        DroppedMessage::Other => tr!("A message is dropped, and nobody is told."),
    }
}

/// Confirms an action on a message, as the list of events does. `label` has the words on that message, if they are known.
pub(crate) fn handled(how: Handling, label: Option<String>) -> String {
    let messages = label.map_or_else(|| tr!("The message"), |words| format!("“{words}”"));
    full_stop(&match how {
        Handling::Held => trn!("{messages} is held back", "{messages} are held back", 1),
        Handling::Released => trn!("{messages} is released", "{messages} are released", 1),
        Handling::Duplicated => trn!("{messages} is sent twice", "{messages} are sent twice", 1),
        Handling::Delayed(by) => {
            trn!("{messages} is delayed by {time}", "{messages} are delayed by {time}", 1, time = span(by))
        }
    })
}

fn is_old_leader(world: &World, id: NodeId) -> bool {
    world.machine(id).and_then(Machine::node).is_some_and(|node| is_deposed(world, node))
}

/// Describes news. What it adds about the present holds in this world, which may have changed since.
pub fn news(news: &News, world: &World) -> String {
    let is_rule_true = match news {
        News::Healed { link: None } if has_cuts(world) => {
            return tr!("Some links heal, but others are still cut.");
        }
        News::Crashed { .. } => working_leader(world).is_some(),
        News::Read(_) => asks_majority(world),
        _ => true,
    };
    worded(news, is_rule_true && guarantees_hold(world))
}

/// Like [`news`], without the rule behind it.
pub fn bare_news(news: &News) -> String {
    worded(news, false)
}

/// Describes news. `may_cite_rule` is as in [`worded_state`].
fn worded(news: &News, may_cite_rule: bool) -> String {
    match *news {
        News::Violation => tr!("Something went wrong: a guarantee of Raft is broken."),
        // Translators: {change} is always a noun: "city = Oslo", or "the deletion of “city”".
        News::Requested { ref op } => tr!("You send {change}.", change = change(op)),
        News::Read(ref answer) => read_answer(answer, may_cite_rule),
        News::Crashed { node, was_leader: true, had_successor: true } => {
            tr!("The old leader, {node}, has crashed.")
        }
        News::Crashed { node, was_leader: true, .. } => {
            tr!("The leader, {node}, has crashed, so its heartbeats stop.")
        }
        News::Crashed { node, .. } if may_cite_rule => {
            tr!("{node} has crashed, but the leader still has a majority.")
        }
        News::Crashed { node, .. } => full_stop(&tr!("{node} crashes")),
        News::Restarted { node, is_empty: false } => {
            tr!("{node} restarts with its log.")
        }
        News::Restarted { node, is_empty: true } => tr!("{node} restarts with an empty disk."),
        News::Wiped { node } if may_cite_rule => {
            tr!("{node} loses its disk, so it no longer counts.")
        }
        News::Wiped { node } => full_stop(&tr!("{node} loses its disk")),
        News::Paused { node } => tr!("{node} pauses, which looks like a crash to the others."),
        News::Resumed { node } => full_stop(&tr!("{node} resumes")),
        News::Cut { from, to, both: true } => {
            tr!("The link between {from} and {to} breaks. Nobody is told.")
        }
        News::Cut { from, to, both: false } => {
            tr!("The link from {from} to {to} breaks. Nobody is told.")
        }
        News::Partitioned if may_cite_rule => {
            tr!("Several links break. A change still needs a majority.")
        }
        News::Partitioned => tr!("Several links break."),
        News::Healed { link: Some((one, other)) } => tr!("The link between {one} and {other} heals."),
        News::HealedOneWay { from, to } => tr!("The link from {from} to {to} heals, in this direction only."),
        News::Healed { link: None } if may_cite_rule => tr!("The links heal, and messages flow again."),
        News::Healed { link: None } => tr!("The links heal."),
        News::Dropped(message) => dropped(message),
        News::Handled { how, .. } => handled(how, None),
        News::Transfer { from, to } => {
            full_stop(&tr!("{node} begins to hand leadership to {to}", node = from))
        }
        News::ChangeAsked { ref add, ref remove, ref learners } => {
            let named = |nodes: &[NodeId]| (!nodes.is_empty()).then(|| names(nodes));
            match (named(add), named(remove), named(learners)) {
                (Some(add), None, None) => tr!("The leader is asked to add {add}."),
                (None, Some(remove), None) => tr!("The leader is asked to remove {remove}."),
                (Some(add), Some(remove), None) => {
                    tr!("The leader is asked to add {add}, and remove {remove}.")
                }
                (None, None, Some(learners)) => {
                    tr!("The leader is asked to let {learners} follow, not vote.")
                }
                _ => tr!("The leader is asked to change both the voters and the learners."),
            }
        }
        News::ChangeRefused { leader, refusal } => {
            tr!("{leader} refuses the change: {reason}.", reason = refusal::of_change(refusal))
        }
        News::MembersCommitted { leader, voters, learners } => match learners {
            0 => trn!(
                "{leader} commits a list of members with 1 voter.",
                "{leader} commits a list of members with {voters} voters.",
                voters
            ),
            _ => trn!(
                "{leader} commits a list of members with 1 voter, and {learners} without a vote.",
                "{leader} commits a list of members with {voters} voters, and {learners} without a vote.",
                voters
            ),
        },
        News::Retired { node } => tr!("The leader, {node}, is removed from the voters, and steps down."),
        News::Won { node, term, .. } if may_cite_rule => {
            tr!("{node} becomes the leader of term {term} with a majority.")
        }
        News::Won { node, term, votes } => tally::won(node, term, votes as usize),
        News::Deposed { node, by, term } => {
            tr!("{node} hears of term {term} from {by}, and steps down.")
        }
        News::Resigned { node } => tr!("The leader, {node}, gets too few answers, and steps down."),
        News::Replaced { node, count } if may_cite_rule => trn!(
            "{node} removes 1 uncommitted entry to match the leader.",
            "{node} removes {count} uncommitted entries to match the leader.",
            count
        ),
        News::Replaced { node, count } => trn!(
            "{node} removes 1 entry to match the leader.",
            "{node} removes {count} entries to match the leader.",
            count
        ),
        News::OldLeaderRepaired { node, count } if may_cite_rule => trn!(
            "The old leader, {node}, steps down and loses 1 uncommitted entry.",
            "The old leader, {node}, steps down and loses {count} uncommitted entries.",
            count
        ),
        News::OldLeaderRepaired { node, count } => trn!(
            "The old leader, {node}, steps down and loses 1 entry.",
            "The old leader, {node}, steps down and loses {count} entries.",
            count
        ),
        News::SnapshotTaken { node } => {
            tr!("{node} takes a snapshot: its data replaces the applied entries.")
        }
        News::RetryCommitted { leader, ref op } => {
            tr!("{leader} commits {change} only because your client sent it again.", change = change(op))
        }
        News::ScriptedWritesDecided { ref survived, ref lost } => fate(survived, lost),
        News::SnapshotInstalled { node } => {
            tr!("{node} catches up with a snapshot: a copy of all the data.")
        }
        News::Committed { leader, ref op, kind: CommitKind::Inherited, .. } if may_cite_rule => {
            tr!("Your write survives: {leader}’s no-op makes {change} final.", change = change(op))
        }
        News::Committed { leader, ref op, kind: CommitKind::Repeat, .. } if may_cite_rule => {
            tr!("{leader} skips the retry: {change} is never applied twice.", change = change(op))
        }
        News::Committed { leader, ref op, kind: CommitKind::Repeat, .. } => {
            tr!("{leader} commits {change} again.", change = change(op))
        }
        News::Committed { ref op, kind: CommitKind::Unchanged, .. } => {
            tr!("Nothing changes, because “{key}” does not have the expected value.", key = short(op.key()))
        }
        News::Committed { leader, ref op, kind: CommitKind::WithEarlier(count), .. } => trn!(
            "{leader} commits {change}, and {count} earlier write.",
            "{leader} commits {change}, and {count} earlier writes.",
            count,
            change = change(op)
        ),
        News::Committed { leader, ref op, .. } if may_cite_rule => {
            tr!("{leader} commits {change}: a majority has it, so it is final.", change = change(op))
        }
        News::Committed { leader, ref op, .. } => tr!("{leader} commits {change}.", change = change(op)),
    }
}

/// Says which of the unconfirmed writes have survived, and which are lost.
fn fate(survived: &[Op], lost: &[Op]) -> String {
    let named = |ops: &[Op]| match ops {
        [] | [_] | [_, _] => listed(ops.iter().map(change).collect()),
        [earlier @ .., last] => {
            tr!("{change} and {count} earlier ones", change = change(last), count = earlier.len())
        }
    };
    let (kept, gone) = (named(survived), named(lost));
    match (survived.len(), lost.len()) {
        (count, 0) => trn!(
            "The write {kept} survives, although it was never confirmed.",
            "The writes {kept} survive, although they were never confirmed.",
            count
        ),
        (0, count) => {
            trn!("The unconfirmed write {gone} is lost.", "The unconfirmed writes {gone} are lost.", count)
        }
        (kept_count, gone_count) => sentences([
            trn!("The write {kept} survives.", "The writes {kept} survive.", kept_count),
            trn!("The write {gone} is lost.", "The writes {gone} are lost.", gone_count),
        ]),
    }
}

/// Whether every read waits for a majority. One under a lease does not, and a recording does not say.
fn asks_majority(world: &World) -> bool {
    world.setup().config.lease_drift_percent.is_none() && world.record().is_none()
}

/// The server that answers may be a follower, which has asked the leader.
fn read_answer(answer: &ReadAnswer, is_confirmed: bool) -> String {
    let server = answer.server;
    let result = full_stop(&match &answer.value {
        Some(value) => tr!("{server} answers “{value}”", value = short(value)),
        None => tr!("{server} answers that there is no such key"),
    });
    if is_confirmed { sentences([result, tr!("A majority has confirmed the leader.")]) } else { result }
}

/// Names an operation, as the object of a sentence. Its key and its value are [`literals`].
pub(super) fn change(op: &Op) -> String {
    let key = short(op.key());
    match op {
        Op::Set { value, .. } => {
            let assignment = format!("{key} = {}", short(value));
            let is_literal =
                literals(&assignment).first().is_some_and(|range| range.len() == assignment.len());
            if is_literal { assignment } else { format!("“{assignment}”") }
        }
        Op::Get { .. } => tr!("a read of “{key}”"),
        Op::Delete { .. } => tr!("the deletion of “{key}”"),
        Op::Append { .. } => tr!("an addition to “{key}”"),
        Op::Cas { .. } => tr!("the compare-and-set of “{key}”"),
    }
}

fn short(word: &str) -> String {
    let mut characters = word.chars().map(|character| if character == '”' { '"' } else { character });
    let start: String = characters.by_ref().take(WORD_MAX).collect();
    if characters.next().is_some() { start + "…" } else { start }
}
