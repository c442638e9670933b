//! The rows of the callout in which a candidate or a leader counts.

use mini_raft_core::raft::{Entry, EntryId, Index, Node, Payload, RoleName, Switchable};
use mini_raft_course::parts::Part;

use super::callout::Row;
use super::figure::Tone;
use super::scene::{Moment, SUBJECT_WIDTH};
use crate::account::tally::{Answer, Subject, Tally};
use crate::model::text_width::fitted;
use crate::text::labels::{committed_word, entry_words};
use crate::text::vote;
use crate::{tr, trn};

/// Returns the tally that the stage shows at this server, if any.
pub(super) fn tally(moment: &Moment, node: &Node<Switchable>) -> Option<Tally> {
    // The votes of a new leader stay until a follower confirms an entry that the page shows.
    let has_copy =
        moment.parts.has(Part::Logs) && node.progress().any(|(_, it)| it.match_index > Index::ZERO);
    let shows_copies = moment.explains(Part::Logs) || node.configuration().is_joint();
    let votes = if has_copy { None } else { moment.account.vote_tally(node) };
    votes.or_else(|| if shows_copies { moment.account.copy_tally(node) } else { None })
}

/// Returns the name of an entry in a callout.
pub(super) fn entry_name(entry: &Entry) -> String {
    match &entry.payload {
        Payload::Noop => tr!("its no-op"),
        Payload::Configuration(members) if members.is_joint() => tr!("old + new members"),
        payload => fitted(&entry_words(payload), SUBJECT_WIDTH),
    }
}

pub(super) fn rows(moment: &Moment, node: &Node<Switchable>, tally: Tally) -> Vec<Row> {
    let account = moment.account;
    let name = |id: EntryId| node.log().get(id.index).map(entry_name).unwrap_or_default();
    let mut rows = vec![Row::Title(match tally.subject {
        // Translators: so many servers would vote for it.
        Subject::Votes if node.role() == RoleName::PreCandidate => tr!("would you vote?"),
        Subject::Votes if moment.explains(Part::Timers) && account.has_just_timed_out(node) => {
            tr!("timer ran out")
        }
        Subject::Votes | Subject::Elected => tr!("votes"),
        // By hand, more logs may have the entry than have said so.
        Subject::Open(id) | Subject::OldTerm(id) if account.is_by_hand() => {
            tr!("answers for entry {index}", index = id.index)
        }
        Subject::Open(id) | Subject::OldTerm(id) | Subject::Committed(id) => name(id),
    })];
    if let Subject::OldTerm(old) = tally.subject {
        rows.extend(account.copies(node, old.index, Answer::Uncounted).into_iter().map(Row::Count));
        rows.push(Row::Status(tr!("old term: not counted"), Tone::Notable));
        rows.push(Row::Status(tr!("its entry of term {term}:", term = node.current_term()), Tone::Quiet));
    }
    let notes = [outcome(moment, node, &tally), obstacle(moment, node, &tally)];
    rows.extend(tally.counts.into_iter().map(Row::Count).chain(notes.into_iter().flatten()));
    rows
}

fn outcome(moment: &Moment, node: &Node<Switchable>, tally: &Tally) -> Option<Row> {
    let answers = match (tally.subject, &tally.counts[..]) {
        (Subject::Elected, _) => return Some(Row::Status(tr!("enough: elected"), Tone::Good)),
        (Subject::Committed(_), _) => {
            // Translators: {committed} is "committed" or "final".
            return Some(Row::Status(
                tr!("enough: {committed}", committed = committed_word(moment.parts)),
                Tone::Good,
            ));
        }
        (Subject::OldTerm(_), _) => return None,
        (_, [answers]) => answers,
        _ => return Some(Row::Detail(tr!("needs both majorities"))),
    };
    let (count, needed) = (answers.those(Answer::Yes).len(), answers.needed);
    Some(Row::Detail(match node.role() {
        _ if count == 0 && answers.those(Answer::Open).contains(&node.id()) => tr!("writing to its disk …"),
        RoleName::PreCandidate => tr!("{count} would, needs {needed}"),
        RoleName::Candidate => trn!("1 vote, needs {needed}", "{count} votes, needs {needed}", count),
        _ => tr!("{count} confirmed, needs {needed}"),
    }))
}

/// Says why answers do not count, or why all who refused did so.
fn obstacle(moment: &Moment, node: &Node<Switchable>, tally: &Tally) -> Option<Row> {
    let first = |answer| tally.counts.iter().flat_map(|count| count.those(answer)).next();
    if let Some(voter) = first(Answer::Uncounted) {
        return Some(Row::Status(crate::text::server::lost_disk(&moment.names.node(voter.0)), Tone::Notable));
    }
    first(Answer::No).filter(|_| moment.explains(Part::Roles))?;
    let mut reasons = moment.account.votes(node).missing().into_keys().filter(|why| why.is_refusal());
    let tag = vote::tag_at_candidate(reasons.next()?).filter(|_| reasons.next().is_none())?;
    Some(Row::Status(tag.to_owned(), Tone::Notable))
}
