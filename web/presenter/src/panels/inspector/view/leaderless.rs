//! The inspector while there is no leader: the election that is under way, or the reasons why no node can win one.

use mini_raft_course::what_if::ballot::Ballot;
use mini_raft_protocol::{Clause, Fact, VoteRefusal};

use super::{InspectorView, Why, campaign};
use crate::analysis::Analysis;
use crate::analysis::leaderless::{Outlook, Stuck};
use crate::analysis::tally::Quorum;
use crate::analysis::votes::{Vote, Votes};
use crate::text;

const MAJORITY: Clause = Clause {
    section: "§5.2",
    rule: "A candidate wins with the votes of a majority of the whole cluster, those that are down counted too.",
};

/// Returns the view while there is no leader.
pub(super) fn view(analysis: Analysis) -> InspectorView {
    let starts = Fact::ElectionTimedOut { leader: None }.clause();
    let (heading, question, answer, rule) = match &analysis.outlook() {
        Outlook::TooSlow(slow) => {
            let votes = slow.round_trip.as_millis_f64();
            let timer = slow.timeout.as_millis_f64();
            let answer = format!(
                "Votes take about {votes:.0} ms to arrive, but a timer runs out after about {timer:.0} ms. Lower the \
                 latency, or make the timers longer."
            );
            ("Messages are too slow", "Why do elections fail?", answer, starts)
        }
        Outlook::Waiting { .. } if analysis.is_by_hand() => {
            let answer = "Nothing, until the next move. In a run by hand, no timer runs out by itself.";
            ("Nobody leads at the moment", "What happens now?", answer.to_owned(), starts)
        }
        Outlook::Waiting { first } => {
            let waits = "No server asks for votes yet. The first whose election timer runs out will do so.";
            let answer =
                first.map_or(waits.to_owned(), |first| format!("{waits} That will probably be {first}."));
            ("Nobody leads at the moment", "What happens now?", answer, starts)
        }
        Outlook::Election(tallies) => {
            let mut all: Vec<String> = tallies.iter().map(vote_count).collect();
            if !analysis.is_by_hand() {
                all.push(
                    "If nobody gets enough votes, a server asks again when its timer runs out.".to_owned(),
                );
            }
            let answer = text::sentences(all);
            ("An election is under way", "Who will lead?", answer, campaign::election_rule())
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

/// Says how many votes a candidate has.
fn vote_count(tally: &Votes) -> String {
    let Votes { node, term, quorum: Quorum { needed, .. }, .. } = *tally;
    let counted = tally.counted();
    let count = counted.len();
    let votes = if tally.pre_vote { "pre-votes" } else { "votes" };
    let asks = format!("{node} asks for {votes} for term {term}.");
    if tally.votes.contains(&(node, Vote::NotOnDisk)) && count == 0 {
        format!(
            "{node} has voted for itself in term {term}, but that vote does not count until it is on disk."
        )
    } else if count == 0 {
        format!("{node} is a candidate in term {term}. No vote for it is counted yet.")
    } else if tally.is_joint {
        let voters = text::names(&counted);
        format!(
            "{asks} It has {count} ({voters}), and needs a majority of the old voters and a majority of the new ones."
        )
    } else {
        format!("{asks} It has {count} of the {needed} that it needs.")
    }
}

/// Explains how far the best candidate would get, and what the user can fix, unless too many disks are lost.
fn why_nobody_can_win(stuck: &Stuck) -> String {
    let mut all = match &stuck.best {
        Some(ballot) => best_try(ballot),
        None => vec!["No server can start an election.".to_owned()],
    };
    if !stuck.is_final {
        all.extend(obstacles(stuck));
    }
    match &stuck.lost_disks[..] {
        [] => {}
        [node] => all.push(format!("{node} lost its disk, so it may not vote.")),
        nodes => all.push(format!("{} lost their disks, so they may not vote.", text::names(nodes))),
    }
    if stuck.is_final {
        all.push("So no leader can ever be elected. Go back to an earlier moment.".to_owned());
    }
    text::sentences(all)
}

/// Explains why even the node with the most votes cannot win.
fn best_try(ballot: &Ballot) -> Vec<String> {
    let Ballot { node, needed, .. } = *ballot;
    let granted = ballot.granted();
    let voters = text::names(&granted);
    let mut all = vec![match granted.len() {
        0 => format!("No server can get a vote, not even {node}."),
        1 => {
            format!("No server can get more than 1 vote. {node} would get 1 ({voters}), and needs {needed}.")
        }
        count => format!(
            "No server can get more than {count} votes. {node} would get {count} ({voters}), and needs {needed}."
        ),
    }];
    if granted.len() >= needed {
        all.push(text::TWO_MAJORITIES.to_string());
    }
    // `why_nobody_can_win` names the lost disks in a sentence of their own.
    let refusals = ballot.refused().filter(|(_, why)| *why != VoteRefusal::LostDisk);
    all.push(text::vote::would_refuse(refusals));
    all
}

/// Says what keeps nodes from voting, each with the action that ends it.
fn obstacles(stuck: &Stuck) -> impl Iterator<Item = String> {
    let down = match &stuck.down[..] {
        [] => None,
        [node] => Some(format!("{node} is down. Restart it.")),
        nodes => Some(format!("{} are down. Restart them.", text::names(nodes))),
    };
    let paused = match &stuck.paused[..] {
        [] => None,
        [node] => Some(format!("{node} is paused. Resume it.")),
        nodes => Some(format!("{} are paused. Resume them.", text::names(nodes))),
    };
    let cuts = stuck.has_cuts.then(|| "Links are cut. Heal them.".to_owned());
    let loss = stuck.has_total_loss.then(|| "Links lose every message. Lower the loss.".to_owned());
    [down, paused, cuts, loss].into_iter().flatten()
}
