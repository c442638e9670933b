//! The texts of the card, besides the steps that are written for a stored run.

use mini_raft_protocol::Rule;
use mini_raft_sim::check::Property;
use mini_raft_sim::kv::Outcome;
use mini_raft_sim::scenario::{Check, LeaderIs};
use mini_raft_sim::timeline::Timeline;

use crate::i18n::translate;
use crate::session::PageSession;
use crate::text;
use crate::{t, tr};

/// Says which expected progress is missing at this moment.
pub(super) fn stuck(missing: Option<&Check>) -> String {
    match missing {
        Some(Check::Leader(LeaderIs::Node(node))) => tr!("{node} should lead by now, but does not."),
        Some(Check::Leader(LeaderIs::Someone)) => tr!("A server should lead by now, but none does."),
        Some(Check::Applied { node, .. }) => {
            tr!("{node} should have applied a write by now, but has not.", node = text::target(*node))
        }
        _ => tr!("The cluster has not made the progress that this run expects by now."),
    }
}

/// Says why nobody can be harmed without this rule alone. `None` if somebody can.
pub(super) fn why_harmless(rule: Rule) -> Option<&'static str> {
    // Without such a rule, the cluster stops for good (`Liveness`) or for a while (`Pace`).
    if !rule.breaks().is_guarantee() {
        Some(t!(
            "Nobody gets a wrong answer, because this rule only keeps the cluster moving. Other rules keep it safe."
        ))
    } else if rule == Rule::SnapshotDropsConflict {
        // The log ends as it did before the snapshot, so elections go as if the snapshot had been lost.
        Some(t!(
            "Nobody gets a wrong answer. No later leader has these entries, so they are never applied. But the \
             server cannot win an election until the next entry replaces them."
        ))
    } else {
        None
    }
}

/// Says what the wrong read of a stored run returns, and what it returns with the rule. The comparison is English.
pub(crate) fn compared_read(session: &PageSession) -> Option<String> {
    let case = session.counterexample().filter(|case| case.card.is_some())?;
    let wrong = case.why.violation().filter(|found| found.property == Property::Linearizability.name())?;
    let (reader, _) = wrong.detail.split_once(' ')?;
    let result = |timeline: &Timeline| {
        let end = timeline.at(timeline.end());
        let last = end.world().clients().find(|client| &*client.id().0 == reader)?.last()?;
        let Ok(Outcome::Value(Some(value))) = &last.result else { return None };
        Some(value.clone())
    };
    let (old, new) = (result(session.run().timeline())?, result(case.with_all_rules())?);
    Some(format!("In the end, {reader} reads “{old}” without the rule, and “{new}” with it."))
}

/// Returns the rules, in words.
pub fn rules(rules: &[Rule]) -> String {
    match rules {
        [rule] => {
            tr!("No. {rule} ({section})", rule = translate(rule.about()), section = translate(rule.section()))
        }
        _ => text::sentences(rules.iter().map(|rule| translate(rule.about()))),
    }
}

/// Says what the search is doing.
pub fn search(is_shrinking: bool) -> &'static str {
    if is_shrinking { t!("Found one. Making it small:") } else { t!("Searching:") }
}
