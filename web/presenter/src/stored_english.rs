//! Reads the facts that released links and files have only as English words.
//!
//! The constants are parts of those formats: never translate or reword them. `mini-raft-course` has two more of the kind,
//! in `moves::by_hand::start` and `TypedNames::of`, and `session/course/stored_answers.rs` reads stored answers.
//! Also, `faq/mod.rs` of that crate recognises a common question without a run by its wording.

use mini_raft_course::counterexample::Aim;
use mini_raft_sim::cluster::Setup;
use mini_raft_sim::scenario::Scenario;

/// The name of Play's scenario, and its description for each script of its client.
pub(crate) const PLAY: &str = "Five servers keep the same data";
pub(crate) const ABOUT_WRITES: &str = "Five servers run Raft as the paper describes it, without PreVote and \
                                       CheckQuorum. A client changes a city until you send a request.";
pub(crate) const ABOUT_CITIES: &str = "Five servers run Raft as the paper describes it, without PreVote and \
                                       CheckQuorum. A client changes a city until you step in.";
pub(crate) const ABOUT_NAMES: &str = "Five servers run Raft as the paper describes it, without PreVote and \
                                      CheckQuorum. A client changes a name until you send a request.";
/// The name that [`TypedLogs::by_hand`](mini_raft_course::typed_logs::TypedLogs::by_hand) gives.
const BY_HAND: &str = "By hand";
/// The name of a scenario whose own name the new settings have made false.
const NEUTRAL: &str = "A run with other settings";
/// The numbers of servers that a name may have, from one on.
const COUNTS: [&str; 9] = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
/// The end of the name of a scenario whose settings were changed.
const CHANGED: &str = ", changed";
/// The beginning of the name of a counterexample.
const WITHOUT: &str = "Without ";
/// The end of the name of a counterexample that aims at harm.
const HARMED: &str = ": somebody is harmed";
/// The word in a description after which a time in milliseconds is a moment.
const AT: &str = "at";

/// A name that the page, and no user, has given to a scenario.
pub(crate) enum GivenName {
    Play,
    PlayWithoutCount,
    ByHand,
    Neutral,
}

impl GivenName {
    /// Also returns whether the settings have been changed since.
    pub(crate) fn read(stored: &str) -> Option<(GivenName, bool)> {
        let original = stored.strip_suffix(CHANGED);
        let given = match original.unwrap_or(stored) {
            PLAY => GivenName::Play,
            BY_HAND => GivenName::ByHand,
            NEUTRAL => GivenName::Neutral,
            name if without_count(PLAY).as_deref() == Some(name) => GivenName::PlayWithoutCount,
            _ => return None,
        };
        Some((given, original.is_some()))
    }
}

/// Takes the number of servers out of the name or the description of Play's scenario. `None` for other words.
pub(crate) fn without_count(stored: &str) -> Option<String> {
    [PLAY, ABOUT_WRITES, ABOUT_CITIES, ABOUT_NAMES]
        .contains(&stored)
        .then(|| stored.replacen("Five servers", "Servers", 1))
}

/// Returns the name for a scenario with other settings. A second change keeps it. A name is dropped if it counts the
/// servers and their number has changed, or says "without" and something was switched on.
pub(crate) fn changed_name(original: &Scenario, new: &Setup) -> String {
    let (name, old) = (original.name.trim_suffix(CHANGED), &original.setup);
    let says = |words: &[&str]| {
        name.split(' ').any(|word| words.iter().any(|known| word.eq_ignore_ascii_case(known)))
    };
    let has_more = old.without.iter().any(|rule| !new.without.contains(rule))
        || (new.config.pre_vote && !old.config.pre_vote);
    let has_old_count = old.nodes != new.nodes && says(&COUNTS);
    match without_count(name) {
        Some(shorter) if has_old_count => shorter + CHANGED,
        _ if has_old_count || name == NEUTRAL || (has_more && says(&["without"])) => NEUTRAL.to_owned(),
        _ => [name, CHANGED].concat(),
    }
}

/// Returns the aim of the counterexample in a link.
pub(crate) fn aim(counterexample: &Scenario) -> Aim {
    if counterexample.name.ends_with(HARMED) { Aim::Harm } else { Aim::Violation }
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

#[cfg(test)]
mod tests {
    use mini_raft_course::counterexample::stored;
    use mini_raft_protocol::Rule;

    use super::*;

    #[test]
    fn the_name_of_each_stored_counterexample_tells_its_aim() {
        for wanted in [Aim::Violation, Aim::Harm] {
            let all = Vec::from_iter(Rule::ALL.iter().filter_map(|rule| stored(*rule, wanted)));
            assert!(!all.is_empty() && all.iter().all(|scenario| aim(scenario) == wanted), "{wanted:?}");
            assert!(all.iter().all(is_counterexample));
        }
    }
}
