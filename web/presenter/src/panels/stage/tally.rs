//! What a candidate or a leader counts: the rows of its badge, and the sentences of the note.

use std::collections::BTreeSet;

use mini_raft_core::raft::{EntryId, Index, Node, Payload, RoleName, Switchable};
use mini_raft_course::parts::Part;

use super::scene::{Moment, SUBJECT_WIDTH};
use crate::analysis::tally::{Answer, Count, Subject, Tally};
use crate::graphics::text_width::fitted;
use crate::text::labels::{committed_word, entry_words};
use crate::text::{self, names, vote};
use crate::{tr, trn};

/// Returns the tally that the stage shows at this server, if any.
pub(super) fn tally(moment: &Moment, node: &Node<Switchable>) -> Option<Tally> {
    // The votes of a new leader stay until a follower confirms an entry that the page shows.
    let has_copy =
        moment.parts.has(Part::Logs) && node.progress().any(|(_, it)| it.match_index > Index::ZERO);
    let shows_copies = moment.explains(Part::Logs) || node.configuration().is_joint();
    let votes = if has_copy { None } else { moment.analysis.vote_tally(node) };
    votes
        .or_else(|| if shows_copies { moment.analysis.copy_tally(node) } else { None })
        .or_else(|| if moment.explains(Part::Reads) { moment.analysis.read_tally(node) } else { None })
}

/// Returns the name of an entry in a sentence.
pub(super) fn entry_name(moment: &Moment, id: EntryId) -> String {
    match moment.analysis.entry(id).map(|entry| &entry.payload) {
        Some(payload @ Payload::Command(_)) if !moment.analysis.is_by_hand() => {
            format!("“{}”", fitted(&entry_words(payload), SUBJECT_WIDTH))
        }
        _ => tr!("entry {index}", index = id.index),
    }
}

/// Returns the rows of dots. The copies of an entry of an old term stand above those that count.
pub(super) fn rows(moment: &Moment, node: &Node<Switchable>, tally: &Tally) -> Vec<Count> {
    let old = match (tally.subject, &tally.counts[..]) {
        (Subject::OldTerm(old), [_]) => moment.analysis.copies(node, old.index, Answer::Uncounted),
        _ => Vec::new(),
    };
    old.into_iter().chain(tally.counts.clone()).collect()
}

pub(super) fn sentences(moment: &Moment, node: &Node<Switchable>, tally: &Tally) -> Vec<String> {
    let those = |answer| {
        let voters = tally.counts.iter().flat_map(|count| count.those(answer));
        Vec::from_iter(BTreeSet::from_iter(voters))
    };
    let (server, yes) = (node.id(), those(Answer::Yes));
    let (count, servers) = (yes.len(), names(&yes));
    let waits = |entry: String| match &tally.counts[..] {
        // Translators: {entry} is “city = Oslo”, "entry 3", "its entry of term 2" or "a read".
        [only] => trn!(
            "{server} needs 1 more answer for {entry}.",
            "{server} needs {count} more answers for {entry}.",
            only.missing(),
            count = only.missing()
        ),
        _ => tr!("{server} needs both majorities for {entry}."),
    };
    let mut all = match (tally.subject, &tally.counts[..]) {
        (Subject::Votes, [Count { needed, .. }]) if node.role() == RoleName::PreCandidate => {
            vec![tr!("{server} has a yes from {count} and needs {needed}.")]
        }
        (Subject::Votes, [Count { needed, .. }]) => vec![text::tally::so_far(server, count, *needed)],
        (Subject::Votes, _) => vec![tr!("{server} needs the votes of both majorities.")],
        (Subject::Elected, _) => vec![tr!("{server} has enough votes: it is elected.")],
        (Subject::Open(id), _) => vec![waits(entry_name(moment, id))],
        (Subject::OldTerm(id), _) => vec![
            tr!(
                "{server} does not count copies of {entry}: its term is old.",
                entry = entry_name(moment, id)
            ),
            waits(tr!("its entry of term {term}", term = node.current_term())),
        ],
        (Subject::Committed(id), _) => {
            let (entry, committed) = (entry_name(moment, id), committed_word(moment.parts));
            // Translators: {committed} is "committed" or "final".
            vec![tr!("{server} has enough answers: {entry} is {committed}.")]
        }
        (Subject::Read, counts) if counts.iter().all(Count::is_enough) => {
            vec![tr!("{server} has enough answers: it serves the read.")]
        }
        (Subject::Read, _) => vec![waits(tr!("a read"))],
    };
    all.extend(those(Answer::Uncounted).first().map(|voter| text::server::lost_disks(&[*voter])));
    all.extend(refusal(moment, node).filter(|_| !those(Answer::No).is_empty()));
    all.extend(match tally.subject {
        Subject::Votes if moment.explains(Part::Timers) && moment.analysis.has_just_timed_out(node) => {
            Some(tr!("Its timer ran out."))
        }
        _ if count == 0 => those(Answer::Open).contains(&server).then(|| tr!("It is writing to its disk.")),
        Subject::Votes | Subject::Elected => None,
        Subject::Open(_) | Subject::OldTerm(_) | Subject::Read => Some(tr!("Confirmed: {servers}.")),
        Subject::Committed(_) => Some(tr!("Confirmed first: {servers}.")),
    });
    all
}

/// Says why all who refused their votes did so.
fn refusal(moment: &Moment, node: &Node<Switchable>) -> Option<String> {
    let mut reasons = moment.analysis.votes(node).missing().into_iter().filter(|(why, _)| why.is_refusal());
    let (why, voters) = reasons.next()?;
    vote::briefly(why, voters.len()).filter(|_| reasons.next().is_none() && moment.explains(Part::Roles))
}
