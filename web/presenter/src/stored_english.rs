//! Reads the facts that released links and files have only as English words.
//!
//! The constants are parts of those formats: never translate or reword them. `mini-raft-course` has two more of the kind,
//! in `moves::by_hand::start` and `TypedNames::of`, and `session/course/stored_answers.rs` reads stored answers.
//! Also, `faq/mod.rs` of that crate recognises a common question without a run by its wording.

use mini_raft_core::counterexample::Aim;
use mini_raft_core::scenario::Scenario;
use mini_raft_course::experiments::CLIENTS;

/// The name of Play's scenario, and its description for each script of its client.
pub(crate) const PLAY: &str = "Five servers keep the same data";
pub(crate) const ABOUT_CITIES: &str = "Five servers run Raft as the paper describes it, without PreVote and \
                                       CheckQuorum. A client changes a city until you step in.";
pub(crate) const ABOUT_NAMES: &str = "Five servers run Raft as the paper describes it, without PreVote and \
                                      CheckQuorum. A client changes a name until you send a request.";
/// The name that [`TypedLogs::by_hand`](mini_raft_course::typed_logs::TypedLogs::by_hand) gives.
const BY_HAND: &str = "By hand";
/// The end of the name of a scenario whose settings were changed.
const CHANGED: &str = ", changed";
/// The beginning of the name of a counterexample.
const WITHOUT: &str = "Without ";
/// The end of the name of a counterexample that aims at harm.
const HARMED: &str = ": somebody is harmed";
/// The word in a description after which a time in milliseconds is a moment.
const AT: &str = "at";
/// The possessive of the user's client id in a finding.
const YOURS: &str = "you's";
/// The word that a finding may have before an entry.
const ENTRY: &str = "entry ";

/// Findings as traces store them, each with the words that the page shows. `{}` stands for a value, and `{0}` repeats the
/// first one.
const FINDINGS: [(&str, &str); 17] = [
    (
        "{} leads term {} without the entries from {} on to {}@{}, {}.",
        "{0} leads term {1}, but lacks entries {2} to {3}. Entry {3} was {5}.",
    ),
    ("{} leads term {} without {}, {}.", "{0} leads term {1}, but lacks {2}. That entry was {3}."),
    (
        "{} applied {}@{} at index {}, where {} applied an entry of term {}.",
        "At index {1}, {0} applied an entry of term {2}. Earlier, {4} applied one of term {5} there.",
    ),
    (
        "{} applied another command with {}@{} than {}.",
        "At index {1}, {0} applied a different command than {3} did earlier.",
    ),
    (
        "{} came to another state than {} with {}@{}.",
        "After entry {2}, the state of {0} differs from the state that {1} had after that entry.",
    ),
    (
        "{} commits {}@{}, which is on 0 of {} disks; {} are a majority.",
        "{0} commits entry {1}, although no majority has it on disk.",
    ),
    (
        "{} commits {}@{}, which is on {} of {} disks; {} are a majority.",
        "{0} commits entry {1}, although it is on only {3} of {4} disks. A majority is {5}.",
    ),
    (
        "{} votes for {} in term {}, after voting for {} in it.",
        "{0} votes twice in term {2}, first for {3} and then for {1}.",
    ),
    (
        "In the log of {}, entry {}@{} follows {}; elsewhere it follows {}.",
        "In the log of {0}, entry {1} of term {2} follows {3}. In another log, the same entry follows {4}.",
    ),
    (
        "{} had {} up to index {}, and went back to {}.",
        "{0} had {1} its log up to index {2}, but went back to index {3}.",
    ),
    (
        "{} applied request {} of {} again, with {}@{}.",
        "{0} applied request {1} of {2} a second time, as entry {3}.",
    ),
    (
        "{} became leader of term {}, which {} leads or led.",
        "{0} became the leader of term {1}, but {2} had already won that term.",
    ),
    (
        "{} acknowledges entries up to {}; on its disk they are up to 0.",
        "{0} confirms the log up to entry {1}, but has none of these entries on its disk.",
    ),
    (
        "{} acknowledges entries up to {}; on its disk they are up to {}.",
        "{0} confirms the log up to entry {1}, but has it on its disk only up to entry {2}.",
    ),
    (
        "{} had committed entries up to {} on its disk, and has them up to 0 now.",
        "{0} had the committed log up to entry {1} on its disk. Now it has none of these entries.",
    ),
    (
        "{} had committed entries up to {} on its disk, and has them up to {} now.",
        "{0} had the committed log up to entry {1} on its disk. Now it has that log only up to entry {2}.",
    ),
    (
        "{} tells {} that it has its vote in term {}, but this vote is not on disk.",
        "{0} gives {1} its vote in term {2}, but has not saved this vote to disk.",
    ),
];

/// A name that the page, and no user, has given to a scenario.
pub(crate) enum GivenName {
    Play,
    PlayWithoutCount,
    ByHand,
}

impl GivenName {
    /// Also returns whether the settings have been changed since.
    pub(crate) fn read(stored: &str) -> Option<(GivenName, bool)> {
        let original = stored.strip_suffix(CHANGED);
        let given = match original.unwrap_or(stored) {
            PLAY => GivenName::Play,
            BY_HAND => GivenName::ByHand,
            name if without_count(PLAY).as_deref() == Some(name) => GivenName::PlayWithoutCount,
            _ => return None,
        };
        Some((given, original.is_some()))
    }
}

/// Takes the number of servers out of the name or the description of Play's scenario. `None` for other words.
pub(crate) fn without_count(stored: &str) -> Option<String> {
    [PLAY, ABOUT_CITIES, ABOUT_NAMES].contains(&stored).then(|| stored.replacen("Five servers", "Servers", 1))
}

/// Returns the name for a scenario with other settings. A second change keeps it.
pub(crate) fn changed_name(name: &str) -> String {
    [name.strip_suffix(CHANGED).unwrap_or(name), CHANGED].concat()
}

/// Returns the aim of the counterexample in a link.
pub(crate) fn aim(counterexample: &Scenario) -> Aim {
    if counterexample.name.ends_with(HARMED) { Aim::Harm } else { Aim::Law }
}

/// Whether a scenario has the name of a counterexample, which contains the id of a rule that it leaves out.
pub(crate) fn is_counterexample(scenario: &Scenario) -> bool {
    let Some(rest) = scenario.name.strip_prefix(WITHOUT) else { return false };
    scenario.setup.without.iter().any(|rule| rest.starts_with(rule.name()))
}

/// Whether the time that follows this part of a description is a moment, and no duration.
pub(crate) fn introduces_moment(before: &str) -> bool {
    let Some(before) = before.strip_suffix(' ') else { return false };
    let last_word = before.rsplit(|character: char| !character.is_alphabetic()).next();
    last_word == Some(AT)
}

/// Makes the finding of a check readable. Traces write an entry as `3@2`, which becomes `entry 3 of term 2`. The client
/// `you` is the user, so `you's` becomes `your`.
pub(crate) fn finding(detail: &str) -> String {
    if let Some(read) = wrong_read(detail) {
        return read;
    }
    let reworded = FINDINGS.iter().find_map(|(stored, shown)| reworded(detail, stored, shown));
    let detail = reworded.as_deref().unwrap_or(detail);
    let mut text = String::with_capacity(detail.len() + 32);
    for word in detail.split_inclusive(' ') {
        if word.trim_end() == YOURS {
            text += if text.is_empty() { "Your " } else { "your " };
            continue;
        }
        // Punctuation may follow the entry, as in `3@2,`.
        let end = word.trim_end_matches(|end: char| !end.is_ascii_digit()).len();
        match word[..end].split_once('@') {
            Some((index, term)) if is_number(index) && is_number(term) => {
                let noun = if text.to_ascii_lowercase().ends_with(ENTRY) { "" } else { ENTRY };
                text += &format!("{noun}{index} of term {term}{}", &word[end..]);
            }
            _ => text += word,
        }
    }
    text
}

/// Moves the values of a finding into the `shown` words, if it has the `stored` form. A remark after it stays.
fn reworded(detail: &str, stored: &str, shown: &str) -> Option<String> {
    let mut text = shown.to_owned();
    let mut parts = stored.split("{}");
    let mut rest = detail.strip_prefix(parts.next()?)?;
    for (position, words) in parts.enumerate() {
        let (value, after) = rest.split_once(words)?;
        // The first value is a server. Other findings may quote a user's words that look like the form.
        if position == 0 && value.contains(' ') {
            return None;
        }
        text = text.replace(&format!("{{{position}}}"), value);
        rest = after;
    }
    Some(text + rest)
}

/// Rewords the finding that a read is not linearizable. The order of the earlier writes is left to the diagram.
fn wrong_read(detail: &str) -> Option<String> {
    let (key, rest) = detail.strip_prefix("Of ")?.split_once("\": ")?;
    let (client, rest) = rest.split_once("'s request ")?;
    let (_, rest) = rest.split_once(" (get) came to ")?;
    let (value, rest) = rest.split_once(" and should have seen ")?;
    let expected = rest.split_once(" The order that explains").map_or(rest, |(expected, _)| expected);
    let client = if CLIENTS.contains(&client) { "You" } else { client };
    Some(format!("{client} read the key {key}\" and got {value}, but should have got {expected}"))
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use mini_raft_core::counterexample::stored;
    use mini_raft_core::raft::Rule;

    use super::*;

    #[test]
    fn the_name_of_each_stored_counterexample_tells_its_aim() {
        for wanted in [Aim::Law, Aim::Harm] {
            let all = Vec::from_iter(Rule::ALL.iter().filter_map(|rule| stored(*rule, wanted)));
            assert!(!all.is_empty() && all.iter().all(|scenario| aim(scenario) == wanted), "{wanted:?}");
            assert!(all.iter().all(is_counterexample));
        }
    }

    #[test]
    fn a_stale_read_is_told_in_plain_words() {
        let mut session = crate::session::PageSession::new(1.0);
        session.update(crate::msg::Msg::OpenLink("#s=read_lease_beyond_drift_bound&t=3000000".to_owned()));
        let checks = session.run().timeline().present().checks();
        let (_, violation) = checks.violations().first().expect("the read is stale");
        assert_eq!(
            finding(&violation.detail),
            "c2 read the key \"k\" and got \"old\", but should have got \"new\"."
        );
    }

    #[test]
    fn a_finding_is_reworded_with_its_values_and_its_remark() {
        assert_eq!(
            finding(
                "node-4 leads term 5 without the entries from 2 on to 3@2, committed in term 4. A remark."
            ),
            "node-4 leads term 5, but lacks entries 2 to 3. Entry 3 was committed in term 4. A remark."
        );
        let quoted = "Of \"x leads term 1 without y, z.\": it was rejected.";
        assert_eq!(finding(quoted), quoted);
    }

    #[test]
    fn a_finding_names_entries_as_a_reader_does() {
        assert_eq!(
            finding("In the log of node-1, entry 3@3 follows 2@2; elsewhere it follows 2@1."),
            "In the log of node-1, entry 3 of term 3 follows entry 2 of term 2. In another log, the same entry \
             follows entry 2 of term 1."
        );
        assert_eq!(finding("Entry 3@3 of node-1"), "Entry 3 of term 3 of node-1");
        assert_eq!(finding("c1 told \"a@b.no\" and 3 @ 2."), "c1 told \"a@b.no\" and 3 @ 2.");
        assert_eq!(
            finding("you's request 2 read \"a\", after you's request 1."),
            "Your request 2 read \"a\", after your request 1."
        );
    }
}
