//! Why a server gives or refuses its vote: as a tag, and as sentences.

use mini_raft_core::raft::{EntryId, NodeId, Term, VoteRefusal};

use super::sentence::{Sentence, detailed, plain};
use super::{log_end, names, sentences};
use crate::account::poll::Choice;
use crate::account::votes::{Missing, NoVote};
use crate::i18n::Phrase;
use crate::model::Names;
use crate::{phrase, t, tr, trn};

/// The label of the message with a vote.
pub(super) const GRANTED: Phrase = phrase!("vote" => "yes");

/// The label of the message with a refusal.
pub(super) const REFUSED: Phrase = phrase!("vote" => "no");

/// The rule about logs, for somebody who has typed them.
pub const RULE_FOR_LOGS: &str =
    "A server refuses if its own log ends in a later term, or in the same term and is longer.";

/// The rule about logs, as the inspector cites it.
pub const RULE: &str =
    "A candidate must get a majority, and a voter denies its vote if its own log is more up-to-date.";

/// Says what a server has done with its vote, in the column of votes.
pub fn choice(choice: Choice, names: &Names) -> String {
    match choice {
        Choice::Open => "–".to_owned(),
        Choice::For(candidate) => names.node(candidate.0),
        // Translators: These stand in a narrow column of votes, in at most two lines.
        Choice::Earlier(candidate, term) => tr!("{server} in t{term}", server = names.node(candidate.0)),
        Choice::WouldVote(candidate) => tr!("would pick {server}", server = names.node(candidate.0)),
        Choice::HasNewerLog => tr!("no: my log is newer"),
    }
}

/// Tells a candidate why a voter has refused. `None` if it has not, or if its reason is unknown.
pub fn tag_at_candidate(why: NoVote) -> Option<&'static str> {
    match why {
        // Translators: These follow "A refusal:" in the note below the logs.
        NoVote::MoreUpToDate => Some(t!("voter more up-to-date")),
        NoVote::AlreadyVoted => Some(t!("voter already voted")),
        NoVote::LaterTerm => Some(t!("voter in a later term")),
        NoVote::HasLeader => Some(t!("voter has a leader")),
        NoVote::KeepsLease => Some(t!("voter keeps a lease")),
        NoVote::LostDisk => Some(t!("voter lost its disk")),
        NoVote::Refused | NoVote::Awaited | NoVote::Down | NoVote::Paused | NoVote::CutOff => None,
    }
}

/// Says why a candidate lacks votes, in one sentence for each reason.
pub fn missing(missing: &Missing) -> Vec<String> {
    let sentence = |(why, voters): (&NoVote, &Vec<NodeId>)| {
        let (count, servers) = (voters.len(), names(voters));
        match why {
            NoVote::MoreUpToDate => trn!(
                "{servers} refuses: its log is more up-to-date.",
                "{servers} refuse: their logs are more up-to-date.",
                count
            ),
            NoVote::AlreadyVoted => trn!(
                "{servers} refuses: it has already voted.",
                "{servers} refuse: they have already voted.",
                count
            ),
            NoVote::LaterTerm => trn!(
                "{servers} refuses: it is in a later term.",
                "{servers} refuse: they are in a later term.",
                count
            ),
            NoVote::HasLeader => {
                trn!("{servers} refuses: it has a leader.", "{servers} refuse: they have a leader.", count)
            }
            NoVote::KeepsLease => trn!(
                "{servers} refuses: it keeps a leader's lease.",
                "{servers} refuse: they keep a leader's lease.",
                count
            ),
            NoVote::LostDisk => trn!(
                "{servers} refuses: it lost its disk.",
                "{servers} refuse: they lost their disks.",
                count
            ),
            NoVote::Refused => tr!("Refused by {servers}."),
            NoVote::Awaited => tr!("No answer yet from {servers}."),
            NoVote::Down => trn!("{servers} is down.", "{servers} are down.", count),
            NoVote::Paused => trn!("{servers} is paused.", "{servers} are paused.", count),
            NoVote::CutOff => trn!("{servers} is cut off from it.", "{servers} are cut off from it.", count),
        }
    };
    missing.iter().map(sentence).collect()
}

/// Like [`missing`], for a card that has room for counts but not for names. It gives only the reasons that last.
pub fn missing_briefly(missing: &Missing) -> Vec<String> {
    let sentence = |(why, voters): (&NoVote, &Vec<NodeId>)| match (why, voters.len()) {
        (NoVote::MoreUpToDate, count) => {
            Some(trn!("1 voter is more up-to-date.", "{count} voters are more up-to-date.", count))
        }
        (NoVote::CutOff, count) => Some(trn!("1 server is cut off.", "{count} servers are cut off.", count)),
        _ => None,
    };
    missing.iter().filter_map(sentence).collect()
}

/// Says that one voter has refused, and why.
pub fn refused(voter: NodeId, why: &VoteRefusal) -> String {
    tr!("{voter} refused: {reason}.", reason = reason(why))
}

/// Says that one voter would refuse, and why.
pub fn would_refuse(voter: NodeId, why: &VoteRefusal) -> String {
    tr!("{voter} would refuse: {reason}.", reason = reason(why))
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
        true => tr!("{voter} would not vote for {candidate} in term {term}"),
        false => tr!("{voter} does not vote for {candidate} in term {term}"),
    };
    detailed(brief, reason(why))
}

/// Describes the event in which a candidate gets a refusal.
pub(super) fn denied(candidate: NodeId, voter: NodeId, pre_vote: bool) -> Sentence {
    plain(match pre_vote {
        true => tr!("{candidate} does not get the pre-vote of {voter}"),
        false => tr!("{candidate} does not get the vote of {voter}"),
    })
}

/// Describes the message with a voter's answer.
pub(super) fn reply(voter: NodeId, term: Term, is_granted: bool, pre_vote: bool) -> String {
    match (is_granted, pre_vote) {
        (true, false) => tr!("{voter} gives its vote of term {term}."),
        (false, false) => tr!("{voter} does not give its vote of term {term}."),
        (true, true) => tr!("{voter} would give its vote of term {term}."),
        (false, true) => tr!("{voter} would not give its vote of term {term}."),
    }
}

/// Returns the name of that message.
pub(super) fn reply_name(is_granted: bool, pre_vote: bool) -> &'static str {
    match (is_granted, pre_vote) {
        (true, false) => t!("vote granted"),
        (false, false) => t!("vote refused"),
        (true, true) => t!("pre-vote granted"),
        (false, true) => t!("pre-vote refused"),
    }
}

pub(super) fn too_many_refuse(candidate: NodeId) -> String {
    tr!("Too many servers refuse to vote for {candidate}.")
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
            tr!("its log is more up-to-date (it ends with {ours}, the candidate's with {theirs})")
        }
        VoteRefusal::AlreadyVoted { voted_for } => {
            tr!("it has already voted for {voted_for} in this term")
        }
        VoteRefusal::StaleTerm { current_term } => tr!("it is in a later term, {current_term}"),
        VoteRefusal::LeaderAlive { leader } => {
            tr!("it has a leader, {leader}, and heard from it just now")
        }
        VoteRefusal::LeaseKept { .. } => {
            tr!("it keeps the lease of a leader, which may rely on it to ignore candidates for now")
        }
        VoteRefusal::LostDisk => tr!("it lost its disk and may have voted for somebody else"),
    }
}

/// Says what a voter has answered after it compared two logs. The winner's log may have grown since.
pub fn comparison(voter: NodeId, candidate: NodeId, is_granted: bool, pre_vote: bool) -> String {
    match (is_granted, pre_vote) {
        (false, _) => tr!("{voter} refused {candidate}: its own log was more up-to-date."),
        (true, false) => tr!("{voter} voted for {candidate}, whose log was at least as up-to-date."),
        (true, true) => tr!("{voter} would vote for {candidate}, whose log was at least as up-to-date."),
    }
}

/// Gives the values of that comparison.
pub fn log_ends(ours: EntryId, theirs: EntryId) -> String {
    tr!(
        "Its own log ended with {ours}, the candidate's with {theirs}.",
        ours = log_end(ours),
        theirs = log_end(theirs)
    )
}

/// Tells a student who is the voter the rule about logs, with the ends of the two logs.
pub(super) fn rule_for_you(candidate: NodeId, ours: EntryId, theirs: EntryId) -> String {
    let comparison = match (ours, theirs) {
        // Translators: These follow "Vote only for a log that is at least as up-to-date as yours."
        (EntryId::ZERO, _) => tr!("Yours is empty, so every log is."),
        (_, EntryId::ZERO) => tr!("That of {candidate} is empty, and yours is not."),
        _ if ours.term == theirs.term => {
            let (term, length, own) = (ours.term, theirs.index.0, ours.index);
            trn!(
                "Both end in term {term}, so the length decides: {candidate} has 1 entry, and you have {own}.",
                "Both end in term {term}, so the length decides: {candidate} has {length} entries, and you have {own}.",
                length
            )
        }
        _ => tr!(
            "The last terms decide, not the lengths: that of {candidate} is {other_term}, and yours is {own_term}.",
            other_term = theirs.term,
            own_term = ours.term
        ),
    };
    sentences([tr!("Vote only for a log that is at least as up-to-date as yours."), comparison])
}
