//! Short explanations for lessons, without times and without the names of fields.

use mini_raft_protocol::{Index, NodeId, RoleName};
use mini_raft_sim::cluster::{Status, World};
use mini_raft_sim::servers::log_of;

use super::{Why, entry};
use crate::analysis::Analysis;
use crate::analysis::commit::{Commit, commit_of};
use crate::analysis::removed_server::{deposes_leaders, has_missed_removal};
use crate::analysis::role::{Following, Silence, following};
use crate::{t, text, tr};

fn why(question: String, answer: impl Into<String>) -> Why {
    Why { question, answer: answer.into(), ..Why::default() }
}

/// Explains the role of a server. Returns `None` if it has lost its disk, which its main question explains.
pub(super) fn why_in_role(analysis: Analysis, server: NodeId) -> Option<Why> {
    let machine = analysis.world.machine(server)?;
    let Some(node) = machine.node() else {
        let answer = t!("It is down. Until it restarts, it sends nothing and answers nothing.");
        return Some(why_silent(server, answer));
    };
    if machine.status() == Status::Paused {
        return Some(why_silent(server, t!("It is paused. Until it resumes, its messages wait for it.")));
    }
    if has_missed_removal(analysis.world, node) {
        return Some(why_unaware_of_removal(analysis.world, server));
    }
    Some(match node.role() {
        RoleName::Leader => {
            let answer = match analysis.elected(node) {
                Some(election) => text::tally::elected(&election),
                None => tr!("It won the election of term {term}.", term = node.current_term()),
            };
            why(tr!("Why is {server} the leader?"), answer)
        }
        RoleName::Follower => why(
            tr!("Why is {server} a follower?"),
            why_it_follows(server, following(analysis.world, machine)?)?,
        ),
        RoleName::PreCandidate | RoleName::Candidate => {
            why(tr!("Why has {server} not won?"), text::tally::votes(&analysis.votes(node)))
        }
    })
}

/// Explains a server that has missed its removal, and what that does to the others.
pub(super) fn why_unaware_of_removal(world: &World, server: NodeId) -> Why {
    let mut sentences = vec![tr!(
        "It was removed from the cluster, but does not know that, because its log lacks the entry that removes it. So it \
         asks for votes whenever its timer runs out, and cannot win."
    )];
    if deposes_leaders(world, server) {
        // CheckQuorum may be on already, without the rule that makes the others ignore such a server.
        sentences.push(if world.setup().config.check_quorum {
            tr!("{node} does not know of its removal, so its elections depose leaders.", node = server)
        } else {
            tr!(
                "Its higher terms depose the leaders. To end this, crash it. With CheckQuorum, servers that hear from a \
                 leader would ignore it."
            )
        });
    }
    why(tr!("Why does {server} hear from no leader?"), text::sentences(sentences))
}

fn why_silent(server: NodeId, answer: &str) -> Why {
    why(tr!("Why is {server} silent?"), answer)
}

/// Says why a server stays a follower. `None` if it is paused or has lost its disk, which other answers explain.
pub(super) fn why_it_follows(server: NodeId, following: Following) -> Option<String> {
    Some(match following {
        Following::Paused | Following::LostDisk => return None,
        Following::NoVote => tr!("It has no vote, so it cannot ask to lead."),
        Following::NoLeader => {
            tr!("It waits to hear from a leader. If its timer runs out first, it will ask for votes.")
        }
        Following::Leader { leader, silence: None } => {
            tr!(
                "{leader} leads. Each heartbeat restarts the timer of {server}, so it does not ask for votes."
            )
        }
        Following::Leader { leader, silence: Some(silence) } => text::sentences([
            why_unheard(leader, server, silence),
            tr!("{server} has not noticed that yet. If its timer runs out, it will ask for votes."),
        ]),
    })
}

/// Says why a follower no longer hears its leader.
fn why_unheard(leader: NodeId, follower: NodeId, silence: Silence) -> String {
    match silence {
        Silence::Down => text::server::are_down(&[leader]),
        Silence::Paused => text::server::are_paused(&[leader]),
        Silence::SteppedDown => tr!("{leader} has stepped down."),
        Silence::Reelected => tr!("{leader} has stepped down and won another election."),
        Silence::Removed => tr!("{leader} has removed {follower} from the cluster."),
        Silence::CutOff => tr!("{leader} can no longer reach {follower}."),
    }
}

/// Explains why the leader has not committed an entry of an earlier term. Returns `None` for any other entry.
pub(super) fn why_old_entry_waits(world: &World, node: NodeId, index: Index) -> Option<Why> {
    let id = log_of(world.machine(node)?).get(index)?.id();
    let Commit::Counting(copies) = commit_of(world, id) else { return None };
    (id.term < copies.awaited.term).then(|| {
        why(tr!("Why is entry {index} not committed yet?"), entry::waits_for_own_term(id.term, &copies))
    })
}
