//! The texts of *What if …*: who could win an election, and what a crash would lose.

use mini_raft_course::what_if::ballot::{Ballot, Eligibility};
use mini_raft_course::what_if::repair::win_once_back;
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Machine, World};

use super::entry::once;
use super::{TWO_MAJORITIES, entries, names, sentences, server, vote};
use crate::analysis::crash::CrashLoss;
use crate::analysis::votes::would_miss;
use crate::{t, tr, trn};

/// Returns the question that [`ballot`] answers.
pub fn could_win(node: NodeId) -> String {
    tr!("Could {node} win an election now?")
}

/// Says why a node cannot stand for election. `None` if it can.
pub(super) fn obstacle(ballot: &Ballot) -> Option<String> {
    match ballot.standing {
        Eligibility::Down => Some(server::are_down(&[ballot.node])),
        Eligibility::Paused => Some(server::are_paused(&[ballot.node])),
        Eligibility::NoVoter => Some(tr!("It has no vote, so it cannot ask to lead.")),
        Eligibility::LostDisk => Some(server::lost_disks(&[ballot.node])),
        Eligibility::Stands | Eligibility::Leads => None,
    }
}

/// Describes who would vote for a node, and who would refuse and why.
pub fn ballot(ballot: &Ballot) -> String {
    if let Some(obstacle) = obstacle(ballot) {
        return sentences([t!("could it win?" => "No."), &obstacle]);
    }
    let granted = ballot.granted();
    let answer = match (ballot.standing, ballot.could_win) {
        (Eligibility::Leads, true) => t!("It is the leader, and could win again."),
        (Eligibility::Leads, false) => t!("It is the leader, but would lose an election now."),
        (_, true) => {
            t!("Yes, once the voters hear from no leader.")
        }
        (_, false) => t!("could it win?" => "No."),
    };
    let count = granted.len();
    let needed = ballot.needed;
    let voters = names(&granted);
    let votes = match count {
        0 => tr!("It would get no vote."),
        _ => trn!(
            "It would get 1 vote ({voters}) and needs {needed}.",
            "It would get {count} votes ({voters}) and needs {needed}.",
            count
        ),
    };
    let mut all = vec![answer.to_owned(), votes];
    if !ballot.could_win && count >= needed {
        all.push(TWO_MAJORITIES.to_string());
    }
    all.push(vote::would_refuse(ballot.refused()));
    if let Some((term, refused)) = &ballot.first_try {
        all.push(tr!("But its first try, in term {term}, would fail."));
        all.push(vote::would_refuse(refused.iter().copied()));
        all.push(tr!("In a new term, it would win."));
    }
    let mut absent = would_miss(ballot);
    absent.retain(|why, _| !why.is_refusal());
    sentences(all.into_iter().chain(vote::missing(&absent)))
}

/// Says that a node could win once it is back. Empty if it could win now, or not even then.
pub fn once_back(world: &World, machine: &Machine) -> String {
    match win_once_back(world, machine) {
        Some((back, _)) => tr!("It could win {once}.", once = once(back)),
        None => String::new(),
    }
}

/// Describes what a crash would lose of the state that a node must not forget, for the English laboratory. With
/// `may_cite_rule`, it adds why that does no harm.
pub fn crash_loss(loss: &CrashLoss, may_cite_rule: bool) -> String {
    let mut all = Vec::new();
    if let Some((first, last)) = loss.entries {
        let verb = if first == last { "is" } else { "are" };
        all.push(format!("It would lose {}, which {verb} not on its disk yet.", entries(first, last)));
    }
    if let Some((_, term)) = loss.vote {
        all.push(format!("It would forget its vote in term {term}."));
    } else if let Some((term, kept)) = loss.term {
        all.push(format!("It would go back from term {term} to term {kept}, which its disk still has."));
    }
    if let Some((first, last)) = loss.returns {
        all.push(format!("Its disk still has its old {}, which would come back.", entries(first, last)));
    }
    if all.is_empty() {
        return "Nothing that it must remember. Its term, its vote and its log are on its disk. After a restart, it \
                learns again what is committed, and rebuilds its data."
            .to_owned();
    }
    if may_cite_rule {
        all.push("That does no harm, because it has confirmed only what is on its disk.".to_owned());
    }
    sentences(all)
}

#[cfg(test)]
mod tests {
    use mini_raft_course::what_if::ballot::LikelyVote;
    use mini_raft_protocol::{EntryId, Index, Term, VoteRefusal};

    use super::*;

    #[test]
    fn a_ballot_says_who_would_refuse_and_who_cannot_be_asked() {
        let refused = VoteRefusal::LogNotUpToDate { ours: EntryId::new(2, 9), theirs: EntryId::new(2, 7) };
        let answer = ballot(&Ballot {
            node: NodeId(1),
            standing: Eligibility::Stands,
            votes: vec![
                (NodeId(0), LikelyVote::Refused(refused)),
                (NodeId(1), LikelyVote::Granted),
                (NodeId(2), LikelyVote::Down),
                (NodeId(3), LikelyVote::Unreachable),
                (NodeId(4), LikelyVote::Unreachable),
            ],
            needed: 3,
            could_win: false,
            first_try: None,
        });
        assert_eq!(
            answer,
            "No. It would get 1 vote (node-1) and needs 3. node-0 would refuse, because its own log is more \
             up-to-date. node-2 is down. node-3 and node-4 are cut off from it."
        );
    }

    #[test]
    fn a_crash_says_what_is_not_on_disk() {
        let loss = CrashLoss {
            entries: Some((Index(5), Index(6))),
            vote: Some((NodeId(3), Term(4))),
            term: Some((Term(4), Term(3))),
            returns: None,
        };
        assert_eq!(
            crash_loss(&loss, true),
            "It would lose entries 5 to 6, which are not on its disk yet. It would forget its vote in term 4. \
             That does no harm, because it has confirmed only what is on its disk."
        );
        assert!(crash_loss(&CrashLoss::default(), true).starts_with("Nothing that it must remember"));
    }
}
