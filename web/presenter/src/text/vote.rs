//! Why a server gives or refuses its vote: as a tag, and as sentences.

use mini_raft_core::raft::{EntryId, NodeId, Term, VoteRefusal};

use super::sentence::{Sentence, detailed, plain};
use super::{log_end, names};
use crate::account::votes::{Missing, NoVote};
use crate::i18n::Phrase;
use crate::phrase;

/// The tag of a voter that has given its vote.
pub const GRANTED: Phrase = phrase!("vote" => "yes");

/// The label of the message with a refusal.
pub(super) const REFUSED: Phrase = phrase!("vote" => "no");

/// The rule about logs, for somebody who has typed them.
pub const RULE_FOR_LOGS: &str =
    "A server refuses if its own log ends in a later term, or in the same term and is longer.";

/// The rule about logs, as the inspector cites it.
pub const RULE: &str =
    "A candidate must get a majority, and a voter denies its vote if its own log is more up-to-date.";

/// Returns the tag of a voter that has refused. `None` if it has not, or if its reason is unknown.
pub fn tag(why: NoVote) -> Option<&'static str> {
    tags(why).map(|(at_voter, _)| at_voter)
}

/// Like [`tag`], for the candidate that was refused. There, the reason must not seem to be about the candidate.
pub fn tag_at_candidate(why: NoVote) -> Option<&'static str> {
    tags(why).map(|(_, at_candidate)| at_candidate)
}

fn tags(why: NoVote) -> Option<(&'static str, &'static str)> {
    match why {
        NoVote::MoreUpToDate => Some(("no: more up-to-date", "voter more up-to-date")),
        NoVote::AlreadyVoted => Some(("no: already voted", "voter already voted")),
        NoVote::LaterTerm => Some(("no: in a later term", "voter in a later term")),
        NoVote::HasLeader => Some(("no: has a leader", "voter has a leader")),
        NoVote::KeepsLease => Some(("no: keeps a lease", "voter keeps a lease")),
        NoVote::LostDisk => Some(("no: lost its disk", "voter lost its disk")),
        NoVote::Refused | NoVote::Awaited | NoVote::Down | NoVote::Paused | NoVote::CutOff => None,
    }
}

/// Says why a candidate lacks votes, in one sentence for each reason.
pub fn missing(missing: &Missing) -> Vec<String> {
    let sentence = |(why, voters): (&NoVote, &Vec<NodeId>)| {
        let (is_one, voters) = (voters.len() == 1, names(voters));
        match why {
            NoVote::MoreUpToDate if is_one => format!("{voters} refuses: its log is more up-to-date."),
            NoVote::MoreUpToDate => format!("{voters} refuse: their logs are more up-to-date."),
            NoVote::AlreadyVoted if is_one => format!("{voters} refuses: it has already voted."),
            NoVote::AlreadyVoted => format!("{voters} refuse: they have already voted."),
            NoVote::LaterTerm if is_one => format!("{voters} refuses: it is in a later term."),
            NoVote::LaterTerm => format!("{voters} refuse: they are in a later term."),
            NoVote::HasLeader if is_one => format!("{voters} refuses: it has a leader."),
            NoVote::HasLeader => format!("{voters} refuse: they have a leader."),
            NoVote::KeepsLease if is_one => format!("{voters} refuses: it keeps a leader's lease."),
            NoVote::KeepsLease => format!("{voters} refuse: they keep a leader's lease."),
            NoVote::LostDisk if is_one => format!("{voters} refuses: it lost its disk."),
            NoVote::LostDisk => format!("{voters} refuse: they lost their disks."),
            NoVote::Refused => format!("Refused by {voters}."),
            NoVote::Awaited => format!("No answer yet from {voters}."),
            NoVote::Down if is_one => format!("{voters} is down."),
            NoVote::Down => format!("{voters} are down."),
            NoVote::Paused if is_one => format!("{voters} is paused."),
            NoVote::Paused => format!("{voters} are paused."),
            NoVote::CutOff if is_one => format!("{voters} is cut off from it."),
            NoVote::CutOff => format!("{voters} are cut off from it."),
        }
    };
    missing.iter().map(sentence).collect()
}

/// Like [`missing`], for a card that has room for counts but not for names. It gives only the reasons that last.
pub fn missing_briefly(missing: &Missing) -> Vec<String> {
    let sentence = |(why, voters): (&NoVote, &Vec<NodeId>)| match (why, voters.len()) {
        (NoVote::MoreUpToDate, 1) => Some("1 voter is more up-to-date.".to_owned()),
        (NoVote::MoreUpToDate, count) => Some(format!("{count} voters are more up-to-date.")),
        (NoVote::CutOff, 1) => Some("1 server is cut off.".to_owned()),
        (NoVote::CutOff, count) => Some(format!("{count} servers are cut off.")),
        _ => None,
    };
    missing.iter().filter_map(sentence).collect()
}

/// Says that one voter has refused, and why.
pub fn refused(voter: NodeId, why: &VoteRefusal) -> String {
    format!("{voter} refused: {}.", reason(why))
}

/// Says that one voter would refuse, and why.
pub fn would_refuse(voter: NodeId, why: &VoteRefusal) -> String {
    format!("{voter} would refuse: {}.", reason(why))
}

/// Describes the event in which a voter refuses.
pub(super) fn event(
    voter: NodeId,
    candidate: NodeId,
    term: Term,
    pre_vote: bool,
    why: &VoteRefusal,
) -> Sentence {
    let brief = match pre_vote {
        true => format!("{voter} would not vote for {candidate} in term {term}"),
        false => format!("{voter} does not vote for {candidate} in term {term}"),
    };
    detailed(brief, reason(why) + ".")
}

/// Describes the event in which a candidate gets a refusal.
pub(super) fn denied(candidate: NodeId, voter: NodeId, pre_vote: bool) -> Sentence {
    plain(match pre_vote {
        true => format!("{candidate} does not get the pre-vote of {voter}"),
        false => format!("{candidate} does not get the vote of {voter}"),
    })
}

/// Describes the message with a voter's answer.
pub(super) fn reply(voter: NodeId, term: Term, is_granted: bool, pre_vote: bool) -> String {
    match (is_granted, pre_vote) {
        (true, false) => format!("{voter} gives its vote of term {term}."),
        (false, false) => format!("{voter} does not give its vote of term {term}."),
        (true, true) => format!("{voter} would give its vote of term {term}."),
        (false, true) => format!("{voter} would not give its vote of term {term}."),
    }
}

/// Returns the name of that message.
pub(super) fn reply_name(is_granted: bool, pre_vote: bool) -> &'static str {
    match (is_granted, pre_vote) {
        (true, false) => "vote granted",
        (false, false) => "vote refused",
        (true, true) => "pre-vote granted",
        (false, true) => "pre-vote refused",
    }
}

pub(super) fn too_many_refuse(candidate: NodeId) -> String {
    format!("Too many servers refuse to vote for {candidate}.")
}

/// Says why nobody can have won a past election. `examples` lists voters with their logs.
pub fn too_many_refused(examples: &str) -> String {
    format!("Too many servers must have had a more up-to-date log by then, such as {examples}.")
}

/// Says why one voter refuses, with the values that it has compared, as a clause.
fn reason(why: &VoteRefusal) -> String {
    match why {
        VoteRefusal::LogNotUpToDate { ours, theirs } => {
            let (ours, theirs) = (log_end(*ours), log_end(*theirs));
            format!("its log is more up-to-date (it ends with {ours}, the candidate's with {theirs})")
        }
        VoteRefusal::AlreadyVoted { voted_for } => {
            format!("it has already voted for {voted_for} in this term")
        }
        VoteRefusal::StaleTerm { current_term } => format!("it is in a later term, {current_term}"),
        VoteRefusal::LeaderAlive { leader } => {
            format!("it has a leader, {leader}, and heard from it just now")
        }
        VoteRefusal::LeaseKept { .. } => {
            "it keeps the lease of a leader, which may rely on it to ignore candidates for now".to_owned()
        }
        VoteRefusal::LostDisk => "it lost its disk and may have voted for somebody else".to_owned(),
    }
}

/// Says what a voter has answered after it compared two logs. The winner's log may have grown since.
pub fn comparison(voter: NodeId, candidate: NodeId, is_granted: bool, pre_vote: bool) -> String {
    match (is_granted, pre_vote) {
        (false, _) => format!("{voter} refused {candidate}: its own log was more up-to-date."),
        (true, false) => format!("{voter} voted for {candidate}, whose log was at least as up-to-date."),
        (true, true) => format!("{voter} would vote for {candidate}, whose log was at least as up-to-date."),
    }
}

/// Gives the values of that comparison.
pub fn log_ends(ours: EntryId, theirs: EntryId) -> String {
    format!("Its own log ended with {}, the candidate's with {}.", log_end(ours), log_end(theirs))
}

/// Tells a student who is the voter the rule about logs, with the ends of the two logs.
pub(super) fn rule_for_you(candidate: NodeId, ours: EntryId, theirs: EntryId) -> String {
    let rule = "Vote only for a log that is at least as up-to-date as yours.";
    match (ours, theirs) {
        (EntryId::ZERO, _) => format!("{rule} Yours is empty, so every log is."),
        (_, EntryId::ZERO) => format!("{rule} That of {candidate} is empty, and yours is not."),
        _ if ours.term == theirs.term => match (ours.term, theirs.index.0, ours.index) {
            (term, 1, own) => format!(
                "{rule} Both end in term {term}, so the length decides: {candidate} has 1 entry, and you have {own}."
            ),
            (term, length, own) => format!(
                "{rule} Both end in term {term}, so the length decides: {candidate} has {length} entries, and you have \
                 {own}."
            ),
        },
        _ => format!(
            "{rule} The last terms decide, not the lengths: that of {candidate} is {}, and yours is {}.",
            theirs.term, ours.term
        ),
    }
}
