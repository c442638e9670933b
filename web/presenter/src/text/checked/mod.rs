//! The words for [what the receiver of a message has checked](crate::analysis::checked).

mod append;
mod commit;
mod pre_vote;
mod requests;
mod vote;

use mini_raft_core::raft::RoleName;

use super::labels;
use crate::analysis::checked::{Check, ReceiverChecks, Sign, Terms};
use crate::{t, tr};

/// The checks of one receiver.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Checklist {
    pub title: String,
    pub lines: Vec<Line>,
    /// The position of the line that has decided.
    pub deciding: usize,
    /// What the receiver has done, and why, in a sentence or two.
    pub outcome: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// A question, so that it does not read as a false statement where the answer is no.
    pub rule: &'static str,
    /// What the receiver has compared. Empty if it did not get here.
    pub values: String,
    pub sign: Sign,
}

/// The question of a line, its values, and the outcome if this line decides.
type Words = (&'static str, String, String);

/// The names of the sender and the receiver.
type Ends<'a> = (&'a str, &'a str);

impl Sign {
    /// Returns its name for styles, its picture, and its words for a screen reader.
    pub fn words(self) -> [&'static str; 3] {
        match self {
            Sign::Holds => ["holds", "✓", t!("check" => "yes")],
            Sign::Fails => ["fails", "✕", t!("check" => "no")],
            Sign::LeftOut => ["left-out", "!", t!("no, but the rule is left out")],
            Sign::NotReached => ["not-reached", "–", t!("not checked")],
        }
    }
}

/// Puts a receiver's checks into words. The outcome comes from the deciding line.
pub fn checklist(checked: ReceiverChecks) -> Checklist {
    let sender = labels::endpoint(&checked.sender);
    let receiver = labels::endpoint(&checked.receiver);
    let ends = (&*sender, &*receiver);
    let (lines, mut outcomes): (Vec<Line>, Vec<String>) =
        checked.lines.iter().map(|(check, sign)| line(check, *sign, ends)).unzip();
    let deciding = checked.deciding();
    Checklist {
        title: tr!("What {receiver} checked"),
        lines,
        deciding,
        outcome: outcomes.swap_remove(deciding),
    }
}

/// Returns the line for a check, and the outcome if this line decides.
fn line(check: &Check, sign: Sign, ends: Ends) -> (Line, String) {
    let (rule, values, outcome) = match check {
        Check::TermOfRequest(terms) => term_of_request(*terms, ends),
        Check::TermOfReply(terms) => term_of_reply(*terms, ends),
        Check::Vote(check) => vote::words(check, sign, ends),
        Check::PreVote(check) => pre_vote::words(check, sign, ends),
        Check::Append(check) => append::words(*check, sign, ends),
        Check::Commit(check) => commit::words(check, sign, ends),
        Check::Request(check) => requests::words(check, sign, ends),
    };
    let values = match sign {
        Sign::NotReached => String::new(),
        Sign::LeftOut => tr!("{values} (rule left out)"),
        Sign::Holds | Sign::Fails => values,
    };
    (Line { rule, values, sign }, outcome)
}

/// Returns the sign that stands between two values.
fn relation<T: Ord + Copy>(left: T, right: T) -> char {
    match left.cmp(&right) {
        std::cmp::Ordering::Less => '<',
        std::cmp::Ordering::Equal => '=',
        std::cmp::Ordering::Greater => '>',
    }
}

/// Returns the words for the check of a request's term. Its outcome is shown only if the check fails.
fn term_of_request(Terms { theirs, ours, is_adopted, lost_role }: Terms, (sender, receiver): Ends) -> Words {
    let sign = relation(theirs, ours);
    let values = match lost_role {
        // Translators: {sign} is <, = or >. Such values stand beside their question, and have little room.
        Some(_) => tr!("{theirs} {sign} {ours}, so it becomes a follower"),
        None if is_adopted => tr!("{theirs} {sign} {ours}, so it takes term {theirs}"),
        None => format!("{theirs} {sign} {ours}"),
    };
    let outcome =
        tr!("{receiver} refuses {sender}: the message is of term {theirs}, and it is in term {ours}.");
    (t!("Is the term new enough?"), values, outcome)
}

/// Returns the words for the check of a reply's term. Its outcome is shown only if the terms differ.
fn term_of_reply(Terms { theirs, ours, is_adopted, lost_role }: Terms, (sender, receiver): Ends) -> Words {
    let values = if theirs > ours && is_adopted {
        tr!("{theirs} > {ours}, so it is a follower in that term")
    } else {
        format!("{theirs} {} {ours}", relation(theirs, ours))
    };
    let outcome = if theirs < ours {
        tr!("{receiver} ignores this message of term {theirs}: it is in term {ours}.")
    } else if !is_adopted {
        tr!("{receiver} ignores the later term {theirs}: a rule is left out.")
    } else if lost_role == Some(RoleName::Leader) {
        tr!("{receiver} hears of term {theirs} from {sender}, and steps down.")
    } else {
        tr!("{receiver} hears of term {theirs} from {sender}, and is now a follower.")
    };
    (t!("Is it the same term?"), values, outcome)
}
