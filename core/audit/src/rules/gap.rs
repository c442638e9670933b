//! The reasons why the audit cannot check some rules on a log. Each is called a *gap*, and has a sentence in the
//! report.
//!
//! Every rule has a `Basis`: what its proof relies on. A gap *hides* the rules whose basis it takes away. For example,
//! after a change of members the audit cannot tell what a majority is, so `Membership` hides the rules that count votes
//! or copies of entries. Most gaps hold from the line that shows them. One that *reaches back* may have existed before,
//! so it also withdraws earlier findings. Some gaps hide no rule, and only tell the user what was left out.

use super::catalog::{Basis, RULES};
use super::leniency::Leniency;
use crate::report::Finding;

/// A reason why some rules cannot be judged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gap {
    ClockRestart,
    LateStart,
    Membership,
    UnlistedServer,
    UndeliveredRequest,
    UnlinkedAnswer,
    MissingRestart,
    NoAnswerArrives,
    Guess,
    AssumedZero,
    PossibleEntry,
    NoLastLog,
    NoCommitIndex,
    VagueVote,
    HiddenLog,
    MisnumberedEntry,
    OwnNumbering,
    VoteIndexes,
    Contradiction,
    Ghost,
    Wipe,
    UnknownMessage,
    UnknownOperation,
    Undecided,
    Lenient(Leniency),
    JoinedLines,
    CutLine,
}

impl Gap {
    /// Returns whether this gap makes a proof on that basis unsound.
    pub(super) fn hides(self, basis: Basis) -> bool {
        use Basis::*;
        match self {
            Gap::ClockRestart => true,
            Gap::LateStart => matches!(basis, Votes | Replicas | Received | Clients),
            Gap::Membership | Gap::UnlinkedAnswer | Gap::NoAnswerArrives => matches!(basis, Votes | Replicas),
            Gap::HiddenLog | Gap::UndeliveredRequest | Gap::UnlistedServer | Gap::Contradiction => {
                matches!(basis, Replicas | Confirmed | Received)
            }
            Gap::MisnumberedEntry | Gap::OwnNumbering | Gap::AssumedZero | Gap::PossibleEntry => {
                matches!(basis, Replicas | Confirmed | Received | Indexes)
            }
            Gap::Ghost | Gap::Wipe => matches!(basis, Cluster | Indexes | Clients),
            Gap::UnknownOperation => basis == Clients,
            Gap::Guess => !matches!(basis, Cluster | Indexes | Clients),
            Gap::MissingRestart
            | Gap::NoLastLog
            | Gap::NoCommitIndex
            | Gap::VagueVote
            | Gap::VoteIndexes
            | Gap::UnknownMessage
            | Gap::Undecided
            | Gap::Lenient(_)
            | Gap::JoinedLines
            | Gap::CutLine => false,
        }
    }

    /// Returns whether this gap makes the proof of that finding unsound.
    pub(crate) fn hides_finding(self, finding: &Finding) -> bool {
        RULES.iter().any(|rule| rule.name == finding.rule && self.hides(rule.basis))
    }

    /// Returns whether this is a fault of the log that its writer can mend, and that switches a check off. A single
    /// one may hide any bug, so a log without a finding is then refused. The gap's sentence names the remedy.
    pub(super) fn is_fault_of_log(self) -> bool {
        use Gap::*;
        match self {
            ClockRestart
            | UnlistedServer
            | UndeliveredRequest
            | UnlinkedAnswer
            | MissingRestart
            | Lenient(Leniency::UnlinkedClientAnswer)
            | JoinedLines => true,
            // A true log may have these: it declares an earlier start, or has one server. `coverage` and `skipped`
            // refuse the others.
            LateStart | NoAnswerArrives => false,
            // The program speaks in its own way. `coverage` and `skipped` weigh how much that hides.
            Guess | AssumedZero | PossibleEntry | VagueVote | HiddenLog | MisnumberedEntry | OwnNumbering
            | VoteIndexes | UnknownMessage | UnknownOperation | Lenient(_) => false,
            // The run was like that, or the program is unfinished. A better log would show the same.
            Membership | NoLastLog | NoCommitIndex | Contradiction | Ghost | Wipe | Undecided | CutLine => {
                false
            }
        }
    }

    /// Returns whether the gap may have existed before a line showed it, so that earlier findings are in doubt.
    pub(crate) fn reaches_back(self) -> bool {
        matches!(
            self,
            Gap::LateStart
                | Gap::Membership
                | Gap::NoAnswerArrives
                | Gap::Guess
                | Gap::AssumedZero
                | Gap::PossibleEntry
                | Gap::MisnumberedEntry
                | Gap::OwnNumbering
        )
    }

    /// Says what was not checked, and why. `name` is the field, type or server that showed the gap.
    pub(crate) fn sentence(self, line: u64, name: &str) -> String {
        match self {
            Gap::ClockRestart => format!(
                "All rules from line {line} on: the clock \"t_us\" starts again there. Put each run into a file of its \
                 own, and give it one clock."
            ),
            Gap::UnlistedServer => format!(
                "Logs and commits from line {line} on, and the messages of \"{name}\": it is not among the \"nodes\" of \
                 the first line. List every server there, with the name that it has in \"src\" and \"dest\"."
            ),
            Gap::AssumedZero => format!(
                "Logs and commits: \"{name}\" in line {line} may be a field of the paper that no message seems to \
                 have. Name it in the mapping file, or list it under \"ignore\"."
            ),
            Gap::PossibleEntry => format!(
                "Logs and commits: the judge finds no entries, but \"{name}\" in line {line} may hold one. If it does \
                 not, list it under \"ignore\" in a mapping file."
            ),
            Gap::LateStart => format!(
                "Majorities, the origin of entries, and clients: the log does not begin with the first election of \
                 empty servers (line {line})."
            ),
            Gap::Membership => format!(
                "Majorities: the members seem to change (\"{name}\" in line {line}), and the judge cannot tell who \
                 counts."
            ),
            Gap::UndeliveredRequest => format!(
                "Logs and commits from line {line} on: it answers a request that has not arrived. Write a \"deliver\" \
                 line before a receiver handles a message."
            ),
            Gap::UnlinkedAnswer => format!(
                "Majorities, and the answer in line {line}: the judge cannot match it to a request. Give each answer \
                 the \"id\" of its request as \"reply_to\", beside \"body\", send it back to that request's \"src\", \
                 and write a \"deliver\" line before a receiver handles a request. If this is a request, leave out \
                 \"success\" and \"vote_granted\", or write null for them."
            ),
            Gap::MissingRestart => format!(
                "What {name} does while it counts as crashed: in line {line}, it answers a request that arrived after \
                 its crash. Write a \"restart\" line before it runs again, or \"ghost\":true if its old code answers."
            ),
            Gap::NoAnswerArrives => {
                "Majorities: no answer of one server reaches another in this log. Log each answer, and \
                 write a \"deliver\" line when it arrives."
                    .to_owned()
            }
            Gap::Guess => {
                format!("What rests on answers: a mapping file must say which values of \"{name}\" mean yes.")
            }
            Gap::NoLastLog => {
                "The logs of candidates and voters: RequestVote has no lastLogIndex.".to_owned()
            }
            Gap::NoCommitIndex => {
                "Logs and commits, as far as AppendEntries has no fields for them.".to_owned()
            }
            Gap::VagueVote => format!(
                "Votes: \"{name}\" in line {line} could mark a pre-vote. A mapping file can say what it means, with \
                 \"pre_vote\", \"ignore\" or \"types\"."
            ),
            Gap::HiddenLog => format!(
                "Logs and commits from line {line} on: \"{name}\" may bring entries or a snapshot. If it does not, \
                 list it under \"ignore\" in a mapping file."
            ),
            Gap::MisnumberedEntry => format!(
                "Logs and commits: in line {line}, the \"{name}\" of an entry does not follow prevLogIndex. If it is \
                 no index of the log, list it under \"ignore\" in a mapping file."
            ),
            Gap::OwnNumbering => format!(
                "Logs and commits: in line {line}, {name}. Either it numbers its entries in its own way, or it has a \
                 bug. Log indexes as in the paper: from 1 on through all terms, with 0 for no entry."
            ),
            Gap::VoteIndexes => format!(
                "The logs of candidates and voters: RequestVote and AppendEntries count indexes differently (line \
                 {line})."
            ),
            Gap::Contradiction => {
                format!(
                    "Logs and commits from line {line} on: the requests of leaders contradict each other."
                )
            }
            Gap::Ghost => format!(
                "The properties of Figure 3, and clients, from line {line} on: a message arrived that {name} sent \
                 after its crash."
            ),
            Gap::Wipe => {
                format!("The properties of Figure 3, and clients, from line {line} on: {name} lost its disk.")
            }
            Gap::UnknownMessage => {
                format!("Messages that Figures 2 and 13 do not have, such as \"{name}\" in line {line}.")
            }
            Gap::UnknownOperation => format!(
                "Clients from line {line} on: \"{name}\" is not a read, write or cas of Maelstrom's key-value store, \
                 with the fields \"key\", \"value\", \"from\" and \"to\"."
            ),
            Gap::Undecided => format!(
                "Some answers to clients, first at line {line}: too many requests for one key had no definite answer."
            ),
            Gap::Lenient(leniency) => leniency.sentence(line, name),
            Gap::JoinedLines => {
                format!("Line {line}: it has several events. End each event with a line break.")
            }
            Gap::CutLine => format!("Line {line}: it is cut off."),
        }
    }
}
