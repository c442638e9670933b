//! Short explanations for lessons, without times and without the names of fields.

use mini_raft_core::raft::{Index, NodeId, RoleName, VoteRefusal};
use mini_raft_core::sim::{Status, World};
use mini_raft_course::what_if::logs::log_of;

use super::{Past, Why, campaign};
use crate::model::claims::commit::{Commit, Count, commit_of};
use crate::model::claims::role::{Elected, Following, Tally, Vote, elected, following, tally};
use crate::text;

fn why(question: String, answer: impl Into<String>) -> Why {
    Why { question, answer: answer.into(), ..Why::default() }
}

/// Explains the role of a server. Returns `None` if it has lost its disk, which its main question explains.
pub(super) fn why_in_role(world: &World, past: Past, id: NodeId) -> Option<Why> {
    let machine = world.machine(id)?;
    let is_silent = || format!("Why is {id} silent?");
    let Some(node) = machine.node() else {
        return Some(why(is_silent(), "It has crashed. Until it restarts, it sends and answers nothing."));
    };
    if machine.status() == Status::Paused {
        return Some(why(is_silent(), "It is paused. Until it resumes, its messages wait for it."));
    }
    Some(match node.role() {
        RoleName::Leader => {
            let won = || format!("It won the election of term {}.", node.current_term());
            why(format!("Why does {id} lead?"), elected(world, past, node).map_or_else(won, how_elected))
        }
        RoleName::Follower => {
            why(format!("Why is {id} a follower?"), follows(id, following(world, machine)?)?)
        }
        RoleName::PreCandidate | RoleName::Candidate => {
            why(format!("Why has {id} not won?"), missing_votes(&tally(world, past, node)))
        }
    })
}

fn how_elected(Elected { voters, needed }: Elected) -> String {
    let others = if voters.is_empty() {
        String::new()
    } else {
        format!(", and {} voted for it too", text::names(&voters))
    };
    format!(
        "It voted for itself{others}. It needed a majority: {}.",
        text::plural(needed as u64, "vote", "votes")
    )
}

fn follows(id: NodeId, following: Following) -> Option<String> {
    Some(match following {
        Following::Paused | Following::LostDisk => return None,
        Following::NoVote => "It has no vote, so it cannot ask to lead.".to_owned(),
        Following::NoLeader => {
            "It waits to hear from a leader. If its timer runs out first, it will ask for votes.".to_owned()
        }
        Following::Leader { leader, silence: None } => {
            format!(
                "{leader} leads. Each heartbeat restarts the timer of {id}, so it does not ask for votes."
            )
        }
        Following::Leader { leader, silence: Some(silence) } => format!(
            "It has not noticed yet that {leader} {}. If its timer runs out, it will ask for votes.",
            campaign::silence(silence)
        ),
    })
}

/// Counts a candidate's votes, and names together the servers whose votes are missing for the same reason.
fn missing_votes(tally: &Tally) -> String {
    let (own, others): (Vec<_>, Vec<_>) = tally.votes.iter().partition(|(voter, _)| *voter == tally.node);
    let mut granted = tally.counted();
    granted.retain(|voter| *voter != tally.node);
    let has = match (own.is_empty(), granted.len()) {
        (false, 0) => "only its own".to_owned(),
        (false, 1) => format!("its own and that of {}", text::names(&granted)),
        (false, _) => format!("its own and those of {}", text::names(&granted)),
        (true, count) => format!("{count}, because its own does not count"),
    };
    let needed = tally.needed;
    let mut answer = match tally.pre_vote {
        false => format!("It needs {needed} votes, and has {has}."),
        true => format!("Before it starts an election, it needs {needed} promises of a vote. It has {has}."),
    };
    if tally.is_joint {
        answer += text::TWO_MAJORITIES;
    }
    let mut missing: Vec<_> =
        others.into_iter().filter_map(|&(voter, vote)| Some((why_no_vote(vote)?, voter))).collect();
    while let Some(&(reason, _)) = missing.first() {
        let voters: Vec<_> =
            missing.extract_if(.., |(other, _)| *other == reason).map(|(_, voter)| voter).collect();
        answer += &format!(" {}.", text::subject(&voters, reason.0, reason.1));
    }
    answer
}

/// Says why a candidate lacks a vote: the words after one name, and those after several.
fn why_no_vote(vote: Vote) -> Option<(&'static str, &'static str)> {
    Some(match vote {
        Vote::Counted | Vote::NotOnDisk => return None,
        Vote::Down => ("is down", "are down"),
        // Its answer may be on its way, or lost.
        Vote::Awaited => ("has not been heard from yet", "have not been heard from yet"),
        Vote::Refused(Some(VoteRefusal::LogNotUpToDate { .. })) => {
            ("refused: its log is more up-to-date", "refused: their logs are more up-to-date")
        }
        Vote::Refused(Some(VoteRefusal::AlreadyVoted { .. })) => ("had already voted", "had already voted"),
        Vote::Refused(Some(VoteRefusal::LeaderAlive { .. })) => {
            ("refused: it hears a leader", "refused: they hear a leader")
        }
        Vote::Refused(_) => ("refused", "refused"),
    })
}

/// Explains why the leader has not committed an entry of an earlier term. Returns `None` for any other entry.
pub(super) fn why_old_entry_waits(world: &World, node: NodeId, index: Index) -> Option<Why> {
    let entry = log_of(world.machine(node)?).get(index)?.id();
    let Commit::Counting(Count { leader, awaited, .. }) = commit_of(world, entry) else { return None };
    let (old, term) = (entry.term, awaited.term);
    (old < term).then(|| {
        let answer = format!(
            "It is from term {old}, and {leader} leads term {term}. Once a majority has stored an entry of term {term}, \
             this one is committed with it."
        );
        why(format!("Why is entry {index} not committed yet?"), answer)
    })
}
