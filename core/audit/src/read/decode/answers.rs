//! Reads the answer to a request. Its *verdict* is its yes or no: `vote_granted` or `success` in the paper.
//!
//! Suppose that an AppendEntries of term 2 has carried the entries 5 and 6. These are possible answers:
//!
//! | body | read as |
//! |---|---|
//! | `{"term":2,"success":true}` or `{"term":2,"ok":true}` | yes |
//! | `{"term":2,"success":true,"match_index":5}` | yes, but only up to entry 5 |
//! | `{"term":2,"success":false,"busy":true}` | no, but that says nothing about the follower's log |
//! | `{"term":2,"err":0}` | `err` seems to be the verdict, and `guesses` works out which value means yes |

use super::Decoder;
use crate::message::{Append, Message};
use crate::read::guesses::{Sample, may_name_verdict};
use crate::read::json::Json;
use crate::read::names::{self, Field, mentions, plain};
use crate::read::unread::{INDEX_WORDS, Unread};
use crate::rules::{Gap, Leniency};

impl<'a> Decoder<'a, '_> {
    /// Returns whether the message looks like an answer: by its type, such as `append_ok`, or because it has a verdict.
    pub(super) fn is_answer(&self) -> bool {
        const ENDINGS: [&str; 8] = ["ok", "res", "resp", "response", "reply", "result", "results", "ack"];
        ENDINGS.iter().any(|ending| self.plain_type.ends_with(ending))
            || self.has_flag(names::SUCCESS)
            || self.has_flag(names::VOTE_GRANTED)
    }

    /// Reads an answer that does not name its request. The rules cannot use it, so the report asks for `reply_to`.
    pub(super) fn read_unlinked_answer(&mut self) -> Message {
        let is_of_raft = mentions(&self.plain_type, &["vote", "append", "snapshot"])
            || self.has(names::VOTE_GRANTED)
            || self.has(names::APPEND_REPLY_TERM)
            || self.has(names::SUCCESS);
        let message = self.read_other();
        if is_of_raft {
            // The paper has this message; only its request is unknown.
            self.decoded.gaps.retain(|(gap, _)| !matches!(gap, Gap::UnknownMessage | Gap::Lenient(_)));
            self.note_gap(Gap::UnlinkedAnswer, "");
        }
        message
    }

    /// Reads the answer to an AppendEntries, and puts what it says about the follower's log into the details.
    pub(super) fn read_append_reply(&mut self, request: &Append) -> Message {
        let term = self.take_expected_term(names::APPEND_REPLY_TERM);
        let success = self.take_verdict(names::SUCCESS, term);
        let stated = self.mapping.find(names::MATCH_INDEX, self.body);
        let stated = stated.and_then(|(name, value)| Some((value.number()?, name)));
        self.take(names::MATCH_INDEX);
        self.note_log_end(stated);
        // A follower may take only some of the entries, and say how far it got.
        if success
            && let Some((index, name)) = stated.or_else(|| self.lowest_confirmed_index(request))
            && index < request.last.index
        {
            self.decoded.details.match_index = Some(index);
            self.note_leniency(Leniency::PartialSuccess, name);
        }
        if success {
            self.seen.in_successes.learn(&self.unread);
        }
        let reservations = self.names_of(|field| {
            field.weakens_answer(success) || (success && self.seen.in_successes.is_unusual(field))
        });
        if !reservations.is_empty() {
            self.decoded.details.is_vague = true;
            self.note_leniency(Leniency::WeakAnswer, &reservations);
        }
        Message::AppendEntriesReply { term, success }
    }

    /// Returns the lowest index up to which the unread fields of a success may confirm the request, and that field.
    fn lowest_confirmed_index(&mut self, request: &Append) -> Option<(i64, &'a str)> {
        let amounts = &mut self.seen.amounts;
        let fields = self.unread.iter();
        fields.filter_map(|field| Some((amounts.confirmed_index(field, request)?, field.name))).min()
    }

    /// Notes the highest index in an answer, which the leader may take for the end of the follower's log.
    /// `match_index` is the value and the name of that field, if the answer has it.
    pub(super) fn note_log_end(&mut self, match_index: Option<(i64, &'a str)>) {
        if let Some((end, name)) = self.highest_number_named(INDEX_WORDS).max(match_index) {
            self.decoded.details.log_end = Some(end);
            self.decoded.log_end_field = name;
        }
    }

    /// Reads the verdict of an answer of this term.
    ///
    /// If the mapping lists the values that mean yes, they decide. Otherwise a flag of a usual name is believed, such as
    /// `Success: true`. Anything else, such as `Err: 3`, is left to `Guesses`.
    pub(super) fn take_verdict(&mut self, field: &'static Field, term: Option<i64>) -> bool {
        let known = self.mapping.find(field, self.body);
        let path = self.mapping.path(field);
        // Guess the field only if it has none of the usual names, and the mapping does not name it.
        let found = if known.is_none() && path.is_none() { self.likely_verdict() } else { known };
        let Some((name, value)) = found else { return self.absent_verdict(field) };
        self.seen.insert(field);
        self.unread.retain(|other| other.name != name);

        if let Some(yes) = self.mapping.yes(field) {
            return yes.contains(&value.to_string());
        }
        if let Some(flag) = value.flag()
            && (known.is_some() || self.is_only_name_for_yes(name))
        {
            return flag;
        }

        // The value alone does not say yes or no, so collect what its request and the other fields suggest.
        let asked = self.link.asked();
        let request_term = asked.and_then(|asked| asked.message.term());
        let is_in_term =
            term.is_none_or(|term| request_term.is_some_and(|request_term| term <= request_term));
        let is_type_or_server = |other: &Unread| other.plain == "type" || names::is_of_server(&other.plain);
        let sample = Sample {
            name: path.unwrap_or(name),
            value,
            line: asked.map_or(0, |asked| asked.line),
            is_known: known.is_some(),
            has_rival: self.unread.iter().any(|other| other.may_be_enum() || may_name_verdict(&other.plain)),
            is_alone: self.unread.iter().all(is_type_or_server),
            is_in_term,
            deserves_yes: is_in_term && asked.is_some_and(|asked| asked.deserves_yes),
        };
        self.guesses.read(field, &sample)
    }

    /// Returns whether the name is a common one for yes, such as `ok`, and no unread field is named like a verdict.
    fn is_only_name_for_yes(&self, name: &str) -> bool {
        names::YES.contains(&plain(name).as_str())
            && !self.unread.iter().any(|other| may_name_verdict(&other.plain))
    }

    /// Returns whether an answer without a field for its verdict means yes.
    ///
    /// Some programs leave out fields that are 0, false or empty, as Go's `omitempty` does. The missing field then has
    /// that value: a missing `success` means no, and a missing `error` means yes.
    fn absent_verdict(&mut self, field: &'static Field) -> bool {
        // An unread true or false may be the verdict under another name.
        let is_omitted =
            self.mapping.omits_zero && self.unread.iter().all(|other| other.value.flag().is_none());
        if is_omitted {
            if !self.knows_name_of(field) {
                let rivals = self.names_of(|other| other.has_content() && other.may_be_enum());
                self.seen.doubt(field, Gap::Guess, rivals);
            }
            let yes = self.mapping.yes(field).unwrap_or_default();
            return yes.iter().any(|value| matches!(value.as_str(), "0" | "false" | "\"\""));
        }
        // Some programs have a separate message for heartbeats, without entries or a commit index. Its receiver has no
        // log to compare, so the answer needs no verdict.
        let is_needless =
            self.link.asked().is_some_and(|asked| asked.details.is_vague && asked.details.lacks_commit);
        if !is_needless {
            self.missing.push(field);
        }
        false
    }

    /// Returns the only flag of an answer. Without any, it is the only field that can be an enum.
    fn likely_verdict(&self) -> Option<(&'a str, &'a Json<'a>)> {
        let mut fields: Vec<_> = self.unread.iter().filter(|field| field.value.flag().is_some()).collect();
        if fields.is_empty() && !self.mapping.omits_zero {
            let enums = self.unread.iter().filter(|field| field.may_be_enum());
            fields = enums.filter(|field| !contains_flag(field.value)).collect();
            if fields.len() > 1 {
                fields.retain(|field| may_name_verdict(&field.plain));
            }
        }
        if let [only] = fields[..] { Some((only.name, only.value)) } else { None }
    }
}

fn contains_flag(object: &Json<'_>) -> bool {
    object.fields().iter().any(|(_, value)| value.flag().is_some())
}
