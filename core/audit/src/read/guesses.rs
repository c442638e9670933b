//! Reads the yes or no of an answer that has no flag of a known name: `Rejected: false`, `VoteGranted: 1`, `Err: 3`.
//!
//! The first answers of a run show what yes looks like, because an empty server has no reason to refuse. A guess that
//! the run does not confirm never accuses: the user is asked to confirm it with a mapping.

use super::json::Json;
use super::mapping::{BLANK, Mapping};
use super::names::{Field, mentions, plain};
use super::printable;

const YES_WORDS: &[&str] = &["suc", "grant", "accept", "agree", "approv", "vote"];
pub(super) const NO_WORDS: &[&str] = &["reject", "refus", "denied", "deny", "declin", "fail"];

/// How many values of a field the user is shown.
const VALUES_MAX: usize = 10;

/// At most one guess for votes, and one for AppendEntries.
#[derive(Debug, Default)]
pub(crate) struct Guesses(Vec<Guess>);

/// The field of one answer that seems to hold its yes or no.
pub(super) struct Sample<'a> {
    pub(super) name: &'a str,
    pub(super) value: &'a Json<'a>,
    /// The line of the request.
    pub(super) line: u64,
    /// Whether the name is a usual one, or comes from the mapping.
    pub(super) is_known: bool,
    /// Whether an enum beside it could say no in its place.
    pub(super) has_rival: bool,
    /// Whether no other field could hold it.
    pub(super) is_alone: bool,
    /// Whether the answer has no higher term than its request.
    pub(super) is_in_term: bool,
    /// Whether the log shows no reason to refuse the request.
    pub(super) deserves_yes: bool,
}

#[derive(Debug)]
struct Guess {
    field: &'static Field,
    name: String,
    /// The value that means yes, as JSON; `None` until an answer shows it.
    yes_value: Option<String>,
    /// Whether the field has only two values, and the one for yes fits its name. An enum may have several for yes.
    is_flag: bool,
    /// Whether it says more than "I got it" or "your term is fine".
    is_decisive: bool,
    /// The answers that deserved a yes and have it, less those that do not.
    support: i64,
    /// Whether the verdict may be in another field.
    is_contested: bool,
    seen: Vec<Seen>,
}

/// A value of the field, as JSON, with the number of answers that have it and the request of the first.
#[derive(Debug)]
struct Seen {
    value: String,
    count: u64,
    line: u64,
}

impl Guesses {
    /// Returns whether the answer seems to say yes, and updates the evidence for and against the guess about this
    /// field.
    ///
    /// An answer *deserves* a yes if the log shows no reason to refuse its request. Such answers show which value
    /// means yes.
    pub(super) fn read(&mut self, field: &'static Field, sample: &Sample<'_>) -> bool {
        let guess = self.get_or_insert(field, sample);
        let value = sample.value.to_string();
        if sample.deserves_yes {
            let yes = guess.yes_value.get_or_insert_with(|| value.clone());
            guess.support += if *yes == value { 1 } else { -1 };
        }
        let is_yes = guess.yes_value.as_ref() == Some(&value);
        guess.is_flag &= guess.name == sample.name && matches!(&*value, "true" | "false" | "0" | "1");
        // A no that the term does not explain shows that the field is about the vote or the log.
        guess.is_decisive |= !is_yes && sample.is_in_term;
        // The term or another field may refuse, while the flag speaks only of the log.
        guess.is_contested |= !sample.is_known && (sample.has_rival || (is_yes && !sample.is_in_term));
        if let Some(seen) = guess.seen.iter_mut().find(|seen| seen.value == value) {
            seen.count += 1;
        } else if guess.seen.len() < VALUES_MAX {
            guess.seen.push(Seen { value, count: 1, line: sample.line });
        }
        is_yes
    }

    fn get_or_insert(&mut self, field: &'static Field, sample: &Sample<'_>) -> &mut Guess {
        let position = match self.0.iter().position(|guess| guess.field.name == field.name) {
            Some(position) => position,
            None => {
                self.0.push(Guess::new(field, sample));
                self.0.len() - 1
            }
        };
        &mut self.0[position]
    }

    /// Returns the name of a field whose meaning the run has not confirmed.
    pub(crate) fn unconfirmed(&self) -> Option<String> {
        self.0.iter().find(|guess| !guess.is_confirmed()).map(|guess| printable(&guess.name))
    }

    /// Says what was guessed, for the list of what was not checked.
    pub(crate) fn sentences(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(Guess::sentence)
    }

    /// Lists the values among which the user must choose. A space follows each sentence.
    pub(crate) fn choices(&self) -> String {
        self.0.iter().filter(|guess| !guess.is_confirmed()).map(Guess::choices).collect()
    }

    /// Proposes the fields. What is in doubt is left blank, because a saved mapping is believed.
    pub(crate) fn add_to(&self, mapping: &mut Mapping) {
        for guess in &self.0 {
            let name = if guess.is_contested { BLANK } else { &guess.name };
            let yes = if guess.is_confirmed() { guess.yes_value.as_deref() } else { None };
            mapping.propose_yes(guess.field, name, yes);
        }
    }
}

impl Guess {
    fn is_confirmed(&self) -> bool {
        self.is_flag && !self.is_contested && self.is_decisive && self.support > 0
    }

    /// Tells the user which value of their field was read as yes, such as 0 for `Err`.
    fn sentence(&self) -> String {
        let name = printable(&self.name);
        let yes_value = printable(self.yes_value.as_deref().unwrap_or("no value"));
        let mut sentence = format!(
            "What \"{name}\" means: the judge took {yes_value} for \"{}\", and all else for a refusal.",
            self.field.name
        );
        if !self.is_confirmed() {
            sentence.push_str(" The hints about commits and timers need a mapping file that confirms this.");
        }
        sentence
    }

    fn choices(&self) -> String {
        let mut values = Vec::new();
        for Seen { value, count, line } in &self.seen {
            values.push(format!("{} in {count} (the first answers line {line})", printable(value)));
        }
        format!(
            "Of the answers, \"{}\" is {}. If no fixed values mean yes, give the answer a flag \"{}\". ",
            printable(&self.name),
            values.join(", "),
            self.field.name
        )
    }

    /// Guesses from the name of the field and its first value: yes is `false` for `Rejected`, and 1 for `VoteGranted`.
    /// If the two do not settle it, the first answer that deserves a yes will.
    fn new(field: &'static Field, first: &Sample<'_>) -> Guess {
        let name = plain(first.name);
        let says_no = mentions(&name, NO_WORDS);
        let name_says_yes_or_no = says_no || mentions(&name, YES_WORDS);
        let yes_value = match first.value {
            // Under a neutral name such as `Err`, false may well mean yes.
            Json::Bool(false) if !name_says_yes_or_no && first.deserves_yes => None,
            Json::Bool(_) => Some((!says_no).to_string()),
            // An enum often begins with its value for success.
            Json::Integer(0) if !says_no && first.deserves_yes => None,
            // `VotedFor: 1` names a server.
            Json::Integer(0 | 1) if name_says_yes_or_no && !name.ends_with("for") => {
                Some(u8::from(!says_no).to_string())
            }
            _ => None,
        };
        // Under another name than the usual ones, 0 and 1 may be servers or counts.
        let is_flag = yes_value.is_some() && (first.is_known || first.value.flag().is_some());
        let is_decisive = name_says_yes_or_no || first.is_alone;
        Guess {
            field,
            name: first.name.to_owned(),
            yes_value,
            is_flag,
            is_decisive,
            support: 0,
            is_contested: false,
            seen: Vec::new(),
        }
    }
}

/// Returns whether a number or a text with this plain name may be the yes or no of an answer.
pub(super) fn may_name_verdict(name: &str) -> bool {
    let neutral = &["err", "stat", "result", "code", "outcome", "ok"];
    [YES_WORDS, NO_WORDS, neutral].iter().any(|words| mentions(name, words))
        && !mentions(name, &["term", "index", "idx"])
}
