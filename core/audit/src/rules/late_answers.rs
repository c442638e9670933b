//! Adds a late answer to the proof of a finding, if acting on that answer explains the finding.
//!
//! Like `causes`, this decides nothing, and runs once for a rule.

use std::cmp::Reverse;

use super::catalog::*;
use super::verdicts::two_causes;
use super::{At, Envelope};
use crate::message::Message;
use crate::report::{Evidence, Finding};

const TERM_SET_BACK: &str = "A late answer sets currentTerm back, or clears votedFor. Step down only if the term of \
    an answer is higher than currentTerm is now, not higher than the term of the request.";
const OLD_VOTE_COUNTED: &str = "The server counts a late answer as a vote in its new term. Drop an answer unless \
    currentTerm is still the term of its request.";
const OLD_SUCCESS_COUNTED: &str = "A late answer from an earlier term raises matchIndex. Drop an answer unless \
    currentTerm is still the term of its request.";

/// `sent` has completed the proof of the finding. Its sender has been in the term `reached`.
pub(super) fn cite(
    finding: &mut Finding,
    sent: &Envelope,
    reached: i64,
    messages: &[Envelope],
    names: &[String],
) -> Option<()> {
    let (node, term) = (sent.src, sent.message.term().or_else(|| messages[sent.reply_to?].message.term())?);
    let is = |rules: &[&Rule]| rules.iter().any(|rule| rule.name == finding.rule);
    // The answers that arrived after a line, to requests from before a term.
    let late = |line: u64, term: i64| {
        messages.iter().filter(|it| it.dest == node).filter_map(move |answer| {
            let (at, request) = (answer.delivered?, messages[answer.reply_to?].message);
            (at.line > line && request.term()? < term).then_some((at, request, answer))
        })
    };
    let seen =
        |it: &Envelope| if it.src == node { Some(it.at) } else { it.delivered.filter(|_| it.dest == node) };
    let entered =
        messages.iter().filter(|it| it.message.term() >= Some(term)).filter_map(seen).map(|at| at.line).min();
    let last_request = messages.iter().rfind(|it| it.src == node && it.reply_to.is_none())?;

    let (cause, what, (At { line, t_us }, request, answer)) = if is(&[ELECTION_MAJORITY]) {
        // A server that never asked for votes in this term keeps no count, so the vote must have come just before.
        let since =
            entered?.max(if last_request.message.term() < Some(term) { last_request.at.line } else { 0 });
        let votes = late(since, term)
            .filter(|(.., it)| matches!(it.message, Message::RequestVoteReply { granted: true, .. }));
        (OLD_VOTE_COUNTED, "a vote".to_owned(), votes.max_by_key(|(at, ..)| at.line)?)
    } else if is(&[COMMIT_MAJORITY, COMMIT_ONLY_CURRENT_TERM]) {
        let successes = late(entered?, term)
            .filter(|(.., it)| matches!(it.message, Message::AppendEntriesReply { success: true, .. }));
        let covers =
            |request| matches!(request, Message::AppendEntries(it) if Some(it.last.index) >= finding.index);
        // A shorter success fits only if this is the first request after it.
        let fitting = successes.filter(|(at, request, _)| covers(*request) || at.line > last_request.at.line);
        (OLD_SUCCESS_COUNTED, "a success".to_owned(), fitting.max_by_key(|(at, ..)| at.line)?)
    } else if is(&[ONE_VOTE_PER_TERM])
        || is(&[TERM_NEVER_DECREASES, HIGHER_TERM_ADOPTED, STALE_TERM_REJECTED]) && term < reached
    {
        // Such programs step down for a term above that of the request, or show the very term of the answer.
        let fits = |asked, its| its == Some(term) || asked < its && its < Some(term);
        let lower = late(finding.evidence.first()?.line, reached)
            .filter(|(_, request, it)| fits(request.term(), it.message.term()));
        let best = lower.max_by_key(|(at, _, it)| (it.message.term(), Reverse(at.line)))?;
        (TERM_SET_BACK, format!("term {}", best.2.message.term()?), best)
    } else {
        return None;
    };
    let (name, sender, asked) = (&names[node], &names[answer.src], request.term()?);
    let text = format!("{name} got {what} from {sender}, in a late answer to its request of term {asked}");
    finding.evidence.push(Evidence { line, t_us, text });
    finding.evidence.sort_by_cached_key(|evidence| evidence.line);
    finding.cause = two_causes(cause, &finding.cause);
    Some(())
}
