//! The cases in which the audit gives a single message the benefit of the doubt, each with its sentence for the report.
//!
//! For example, a successful reply has an unknown number that may mean "I took only some of the entries". The audit
//! then does not assume that the follower has them all (`PartialSuccess`). Such a *leniency* switches off no rule,
//! unlike a change of members, say: all other messages are checked as usual.

/// A reason why a message is not held against its sender, or may excuse its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Leniency {
    NoTerm,
    UnreadTerm,
    RepeatedTerm,
    OwnVote,
    PossibleVote,
    MarkedHeartbeat,
    BareHeartbeat,
    RefusedHeartbeat,
    NumberedRequest,
    WeakAnswer,
    PartialSuccess,
    ReportedIndex,
    PossibleCommit,
    CommitAsCount,
    UnreadClientAnswer,
    UnlinkedClientAnswer,
}

const IGNORE: &str = "If it does not, list it under \"ignore\" in a mapping file.";

impl Leniency {
    /// Says what was not checked, and why. `name` is the field or type that is the reason.
    pub(super) fn sentence(self, line: u64, name: &str) -> String {
        match self {
            Leniency::NoTerm => {
                format!("Some terms and refusals: the message in line {line} has no \"{name}\" above 0.")
            }
            Leniency::UnreadTerm => format!(
                "Some terms and refusals: the judge finds no term in line {line}, and has not read \"{name}\". A \
                 mapping file can name the \"term\" of this message."
            ),
            Leniency::RepeatedTerm => format!(
                "The terms of some answers: the term in line {line} is too low, unless the program only repeats the \
                 term of the request."
            ),
            Leniency::OwnVote => format!(
                "A candidate's vote for itself, until it grants or needs that vote: in line {line}, a candidate sends \
                 RequestVote to itself."
            ),
            Leniency::PossibleVote => format!(
                "Some majorities of votes and lost entries: \"{name}\" in line {line} has a term, so it may be a vote, \
                 or come from a leader."
            ),
            Leniency::MarkedHeartbeat => format!(
                "What heartbeats show of logs: \"{name}\" in line {line} may mark a heartbeat whose receiver compares \
                 no logs. If it does not, rename it, or list such a field under \"ignore\" in a mapping file."
            ),
            Leniency::BareHeartbeat => {
                format!("What heartbeats show of logs: the one in line {line} has no prevLogIndex.")
            }
            Leniency::RefusedHeartbeat => format!(
                "Refusals of heartbeats: the one in line {line} shows a lost entry, unless the program leaves \
                 \"success\" false for all heartbeats. It accepts none in this log."
            ),
            Leniency::NumberedRequest => format!(
                "Refusals of overtaken requests: \"{name}\" in line {line} may tell a follower that a request is late. \
                 {IGNORE}"
            ),
            Leniency::WeakAnswer => format!(
                "What some answers show of logs: \"{name}\" in line {line} may change the meaning of a success or a \
                 refusal. {IGNORE}"
            ),
            Leniency::PartialSuccess => format!(
                "What some answers show of logs: \"{name}\" in line {line} may say that the follower confirms less \
                 than the request asked for. {IGNORE}"
            ),
            Leniency::ReportedIndex => format!(
                "Some commits: \"{name}\" in line {line} may tell the leader that the follower has more entries than \
                 this answer confirms. {IGNORE}"
            ),
            Leniency::PossibleCommit => format!(
                "Some commits and refusals: \"{name}\" in line {line} may tell its receiver a commit index. {IGNORE}"
            ),
            Leniency::CommitAsCount => format!(
                "The last entry of each commit: leaderCommit in line {line} is too high by one, unless it names the \
                 first entry that is not committed. The first leaderCommit and prevLogIndex suggest that it does."
            ),
            Leniency::UnreadClientAnswer => format!(
                "Some answers to clients: the judge cannot read \"{name}\" in line {line}. It knows Maelstrom's \
                 answers: \"read_ok\" with \"value\", \"write_ok\", \"cas_ok\", and \"error\" with \"code\"."
            ),
            Leniency::UnlinkedClientAnswer => format!(
                "Some answers to clients: \"{name}\" in line {line} has no \"reply_to\" that names a client's request. \
                 Give it one, or leave it out of the log if it is no answer."
            ),
        }
    }
}
