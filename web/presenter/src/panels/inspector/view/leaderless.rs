//! The inspector while there is no leader: the election that is under way, or the reasons why no node can win one.

use mini_raft_core::raft::{Clause, Fact, VoteRefusal};
use mini_raft_course::what_if::ballot::Ballot;

use super::{InspectorView, Why, campaign};
use crate::account::leaderless::{Outlook, Stuck};
use crate::account::votes::Votes;
use crate::text;

const MAJORITY: Clause = Clause {
    section: "§5.2",
    rule: "A candidate wins with the votes of a majority of the whole cluster, those that are down counted too.",
};

/// Returns the view while there is no leader.
pub(super) fn view(outlook: &Outlook) -> InspectorView {
    let starts = Fact::ElectionTimedOut { leader: None }.clause();
    let (heading, question, answer, rule) = match outlook {
        Outlook::TooSlow(slow) => {
            let times = text::capital(text::slow_votes(slow.round_trip, slow.timeout));
            (
                "Messages are too slow",
                "Why do elections fail?",
                format!("{times}. {}", text::SPEED_UP),
                starts,
            )
        }
        Outlook::Waiting { first } => {
            let first = first.map(|first| format!("; that will probably be {first}")).unwrap_or_default();
            let answer = format!(
                "No node asks for votes yet. The first whose election timer runs out will do so{first}."
            );
            ("Nobody leads at the moment", "What happens now?", answer, starts)
        }
        Outlook::Election(tallies) => {
            let counts: Vec<String> = tallies.iter().map(vote_count).collect();
            let answer = format!(
                "{}. If nobody gets enough, they ask again once their timers run out.",
                counts.join("; ")
            );
            ("An election is under way", "Who will lead?", answer, campaign::majority(false))
        }
        Outlook::Stuck(stuck) => {
            ("Nobody can be elected", "Why can nobody be elected?", why_nobody_can_win(stuck), MAJORITY)
        }
    };
    InspectorView {
        heading: heading.to_owned(),
        why: Some(Why::new(question, answer, rule)),
        ..InspectorView::default()
    }
}

/// Describes how many votes a candidate has.
fn vote_count(tally: &Votes) -> String {
    let (votes, goal) = if tally.pre_vote { ("pre-votes", "to stand in") } else { ("votes", "in") };
    let count = match tally.is_joint {
        true => format!(
            "{votes} from {}, and needs a majority of the old and of the new voters",
            text::names(&tally.counted())
        ),
        false => text::of_needed(tally.counted().len(), tally.quorum.needed, votes),
    };
    format!("{} has {count} {goal} term {}", tally.node, tally.term)
}

fn why_nobody_can_win(stuck: &Stuck) -> String {
    let mut answer =
        stuck.best.as_ref().map_or_else(|| "No node may stand for election.".to_owned(), best_try);
    let obstacles = obstacles(stuck);
    if !stuck.is_final && !obstacles.is_empty() {
        answer += &format!(" To get more votes, mend this: {}.", obstacles.join("; "));
    }
    if !stuck.lost_disks.is_empty() {
        let (one, many) =
            ("has no vote, since it lost its disk", "have no vote, since they lost their disks");
        answer += &format!(" {}.", text::subject(&stuck.lost_disks, one, many));
    }
    if stuck.is_final {
        answer += " So no leader can ever be elected: go back to an earlier moment.";
    }
    answer
}

/// Explains why even the node with the most votes cannot win.
fn best_try(ballot: &Ballot) -> String {
    let granted = ballot.granted();
    let mut answer = format!(
        "No node can get more than {} ({}), and {} needs {}.",
        text::plural(granted.len() as u64, "vote", "votes"),
        text::names(&granted),
        ballot.node,
        ballot.needed,
    );
    if granted.len() >= ballot.needed {
        answer += text::TWO_MAJORITIES;
    }
    for (voter, why) in ballot.refused().filter(|(_, why)| *why != VoteRefusal::LostDisk) {
        answer += &format!(" {}", text::vote::would_refuse(voter, &why));
    }
    answer
}

/// Lists what keeps nodes from voting, each with the action that ends it.
fn obstacles(stuck: &Stuck) -> Vec<String> {
    let mut parts = Vec::new();
    for (nodes, state) in [(&stuck.down, "down (restart)"), (&stuck.paused, "paused (resume)")] {
        if !nodes.is_empty() {
            parts.push(format!("{} {state}", text::subject(nodes, "is", "are")));
        }
    }
    parts.extend(stuck.has_cuts.then(|| "links are cut (heal)".to_owned()));
    parts.extend(stuck.has_total_loss.then(|| "links lose every message (lower the loss)".to_owned()));
    parts
}
