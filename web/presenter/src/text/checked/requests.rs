//! The lines of the messages that serve clients.

use mini_raft_core::raft::{RoleName, Term};
use mini_raft_core::sim::event::ClientAnswer;

use super::{Ends, Words, relation};
use crate::analysis::checked::{RequestCheck, Sign};
use crate::text::labels::full_stop;
use crate::{t, text, tr};

/// Returns the question of a check, the values that the receiver has compared, and the outcome if this check decides.
pub(super) fn words(check: &RequestCheck, sign: Sign, (from, to): Ends) -> Words {
    // The sentences name the receiver by what it is: a server for a request, and a client for an answer.
    let server = to;
    let client = to;
    let fails = sign == Sign::Fails;
    match *check {
        RequestCheck::LeadsForWrite { role, term, entry } => {
            let outcome = match entry {
                Some(index) => {
                    tr!("{server} appends the request as entry {index}. It answers once that is committed.")
                }
                None => tr!("{server} does not lead, and refuses the request."),
            };
            (t!("Does it lead?"), state(role, term), outcome)
        }
        RequestCheck::KnowsLeader { role, term, asked } => {
            let (values, outcome) = match asked {
                Some(leader) => (
                    tr!("it follows {leader}"),
                    full_stop(&tr!("{node} asks {leader} from which index it may read", node = server)),
                ),
                None => (state(role, term), tr!("{server} knows no leader, and refuses the read.")),
            };
            (t!("Does it lead, or know who does?"), values, outcome)
        }
        RequestCheck::LeadsForFollower { role, term } => (
            t!("Does it lead?"),
            state(role, term),
            tr!("{to} does not lead, and gives {from} no index to read at."),
        ),
        RequestCheck::TermOfQuestion { theirs, ours } => (
            t!("Is the term new enough?"),
            format!("{theirs} {} {ours}", relation(theirs, ours)),
            tr!("{receiver} ignores this message of term {theirs}: it is in term {ours}.", receiver = to),
        ),
        RequestCheck::CommittedInOwnTerm(index) => (
            t!("Has it committed in its own term?"),
            tr!("its commit index is {index}"),
            tr!("{server} lets the read wait until it has committed an entry of its term."),
        ),
        RequestCheck::Confirmed(ref counts) => {
            let outcome = if fails {
                tr!("{server} holds the read back until a majority confirms that it still leads.")
            } else {
                tr!("{node} answers the read at once.", node = server)
            };
            (t!("Has a majority confirmed that it leads?"), text::tally::share(counts), outcome)
        }
        RequestCheck::IsReadOpen => {
            let outcome = tr!("{to} has ended that read, so it ignores the answer of {from}.");
            (t!("Is the read still open?"), String::new(), outcome)
        }
        RequestCheck::GetsIndex(index) => (
            t!("Does it get an index to read at?"),
            index.map_or(tr!("none"), |index| tr!("index {index}")),
            tr!("{from} does not lead, so {to} gives up the read."),
        ),
        RequestCheck::HasApplied { index, applied } => {
            let outcome = if fails {
                tr!("{to} lets the read wait until it has applied entry {index}.")
            } else {
                tr!("{to} has applied entry {index}, and answers the read itself.")
            };
            (
                t!("Has it applied that entry?"),
                format!("{applied} {} {index}", relation(applied, index)),
                outcome,
            )
        }
        RequestCheck::IsOpen(request) => (
            t!("Does it still wait for this answer?"),
            if fails { tr!("request {request} has ended") } else { tr!("request {request} is open") },
            tr!("The client {client} ignores this answer: that request has ended."),
        ),
        RequestCheck::IsDone { ref answer, ref end, ref next } => {
            let values = match answer {
                ClientAnswer::Done { index, .. } => tr!("at index {index}"),
                ClientAnswer::NotLeader { .. } => tr!("{node} does not lead", node = from),
                ClientAnswer::Unknown => tr!("{from} cannot tell"),
            };
            let outcome = match (end, next) {
                (Some(end), _) => text::capital(text::event(end)),
                (None, Some(to)) => tr!("The client {client} gets no result from {from}, and asks {to}."),
                (None, None) => {
                    tr!("The client {client} gets no result from {from}. Its request stays open.")
                }
            };
            (t!("Is the request carried out?"), values, outcome)
        }
    }
}

fn state(role: RoleName, term: Term) -> String {
    tr!("it is {role} in term {term}", role = text::role(role))
}
