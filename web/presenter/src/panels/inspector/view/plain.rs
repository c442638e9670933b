//! Short explanations for lessons, without times and without the names of fields.

use mini_raft_core::raft::{Index, NodeId, RoleName};
use mini_raft_core::sim::{Status, World};
use mini_raft_course::what_if::logs::log_of;

use super::{Why, campaign};
use crate::account::Account;
use crate::account::commit::{Commit, Copies, commit_of};
use crate::account::role::{Following, following};
use crate::text;

fn why(question: String, answer: impl Into<String>) -> Why {
    Why { question, answer: answer.into(), ..Why::default() }
}

/// Explains the role of a server. Returns `None` if it has lost its disk, which its main question explains.
pub(super) fn why_in_role(account: Account, id: NodeId) -> Option<Why> {
    let machine = account.world.machine(id)?;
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
            why(
                format!("Why does {id} lead?"),
                account.elected(node).as_ref().map_or_else(won, text::tally::elected),
            )
        }
        RoleName::Follower => {
            why(format!("Why is {id} a follower?"), follows(id, following(account.world, machine)?)?)
        }
        RoleName::PreCandidate | RoleName::Candidate => {
            why(format!("Why has {id} not won?"), text::tally::votes(&account.votes(node)))
        }
    })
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
            "{} {id} has not noticed that yet. If its timer runs out, it will ask for votes.",
            campaign::silence(leader, id, silence)
        ),
    })
}

/// Explains why the leader has not committed an entry of an earlier term. Returns `None` for any other entry.
pub(super) fn why_old_entry_waits(world: &World, node: NodeId, index: Index) -> Option<Why> {
    let entry = log_of(world.machine(node)?).get(index)?.id();
    let Commit::Counting(Copies { leader, awaited, .. }) = commit_of(world, entry) else { return None };
    let (old, term) = (entry.term, awaited.term);
    (old < term).then(|| {
        let answer = format!(
            "It is from term {old}, and {leader} leads term {term}. Once a majority has stored an entry of term {term}, \
             this one is committed with it."
        );
        why(format!("Why is entry {index} not committed yet?"), answer)
    })
}
