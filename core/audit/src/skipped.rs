//! Refuses a log whose servers talk, but whose votes or entries the judge has skipped.
//!
//! The rules give a doubtful message the benefit of the doubt, and the report lists that under "Not checked". That is
//! enough for a few messages. But if the doubt covers a program's usual messages, the report would pass any bug.

use crate::message::Message;
use crate::read::{Decoded, ReadError};
use crate::rules::{Gap, Judge, Leniency, Route};

/// The gaps that keep the rules about logs from judging any entry, beginning with those that cover the whole log.
const GAPS_OVER_ENTRIES: [Gap; 4] =
    [Gap::AssumedZero, Gap::MisnumberedEntry, Gap::OwnNumbering, Gap::HiddenLog];

/// How much of the talk between servers the judge has skipped.
#[derive(Debug, Default)]
pub(crate) struct Skipped {
    /// The successes to requests with entries, by whether they prove anything about those.
    judged_successes: u64,
    skipped_successes: u64,
    /// Why the first success was skipped.
    reason: Option<ReadError>,
}

impl Skipped {
    /// Counts a message, before the judge gets it.
    pub(crate) fn observe(&mut self, line: u64, route: &Route, decoded: &Decoded<'_>, judge: &Judge) {
        if let Message::AppendEntriesReply { success: true, .. } = decoded.message
            && let Some(Message::AppendEntries(request)) =
                judge.link(route).asked().map(|asked| asked.message)
            && request.entries() > 0
            && route.src != route.dest
        {
            let confirms_none =
                decoded.details.match_index.is_some_and(|index| index < request.prev_log.index);
            let own_gap = decoded.gaps.iter().find(|(gap, _)| {
                *gap == Gap::Lenient(Leniency::WeakAnswer)
                    || (*gap == Gap::Lenient(Leniency::PartialSuccess) && confirms_none)
            });
            match gap_over_entries(judge).or(own_gap.map(|(gap, name)| (*gap, line, &**name))) {
                Some((gap, line, name)) => {
                    self.skipped_successes += 1;
                    self.reason.get_or_insert_with(|| too_little_of("entries", gap, line, name));
                }
                None => self.judged_successes += 1,
            }
        }
    }

    /// Refuses a log in which a gap, or the lack of answers, keeps the rules from judging the votes or the entries.
    pub(crate) fn check_gaps(&self, judge: &Judge) -> Result<(), ReadError> {
        let talk = || judge.messages.iter().filter(|sent| sent.src != sent.dest);
        let has = |is_of_kind: fn(Message) -> bool| talk().any(|sent| is_of_kind(sent.message));
        // Beside real votes, the doubtful ones are most likely pre-votes, of which there may be any number.
        if let Some((line, name)) = judge.verdicts.first(Gap::VagueVote)
            && !has(|message| matches!(message, Message::RequestVote(_)))
        {
            return Err(too_little_of("votes", Gap::VagueVote, line, name));
        }
        if let Some((gap, line, name)) = gap_over_entries(judge)
            && has(|message| matches!(message, Message::AppendEntries(_)))
            && (gap.reaches_back() || self.judged_successes == 0)
        {
            return Err(too_little_of("entries", gap, line, name));
        }
        let has_vote = has(|message| matches!(message, Message::RequestVoteReply { .. }));
        let has_append_answer = has(|message| matches!(message, Message::AppendEntriesReply { .. }));
        let mut unanswered =
            talk().filter(|sent| sent.delivered.is_some()).filter(|sent| match sent.message {
                Message::RequestVote(_) => !has_vote,
                Message::AppendEntries(append) => !has_append_answer && append.entries() > 0,
                _ => false,
            });
        // A log may end before its first answer. And servers that hang get a hint, which is of more use.
        if let (Some(first), Some(_)) = (unanswered.next(), unanswered.next())
            && (judge.verdicts.hints.is_empty() || judge.verdicts.first(Gap::UnknownMessage).is_some())
        {
            let problem = "the judge finds no answer to any request of this kind; log each answer, and give it \
                 the \"id\" of its request as \"reply_to\", beside \"body\"";
            return Err(ReadError::at(first.at.line, problem));
        }
        if let Some((line, _)) = judge.verdicts.first(Gap::NoAnswerArrives).filter(|_| judge.servers() > 1) {
            return Err(too_little_of("votes", Gap::NoAnswerArrives, line, ""));
        }
        self.reason.clone().filter(|_| self.skipped_successes >= self.judged_successes).map_or(Ok(()), Err)
    }
}

/// Returns a gap that hides the entries, with its first line and the name that it is about.
fn gap_over_entries(judge: &Judge) -> Option<(Gap, u64, &str)> {
    GAPS_OVER_ENTRIES
        .into_iter()
        .find_map(|gap| judge.verdicts.first(gap).map(|(line, name)| (gap, line, name)))
}

fn too_little_of(subject: &str, gap: Gap, line: u64, name: &str) -> ReadError {
    let reason = gap.sentence(line, name);
    let problem = format!("the judge cannot check enough of the {subject} to give a result. {reason}");
    let needs_mapping = !matches!(gap, Gap::NoAnswerArrives | Gap::OwnNumbering);
    ReadError { line, problem, needs_mapping }
}
