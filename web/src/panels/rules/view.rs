//! What the list of rules shows.

use mini_raft_core::counterexample::{Aim, stored};
use mini_raft_core::raft::{Breaks, Rule};

use super::shelf::SHELF;
use crate::text::rules::question;

/// Says why there is no counterexample.
pub(super) const ONLY_SLOWER: &str = " Without it, the cluster is only slower.";

/// The rules about one subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RuleGroupView {
    /// The subject.
    pub(super) title: &'static str,
    /// The rules.
    pub(super) items: Vec<RuleView>,
}

/// A rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RuleView {
    /// Its name in scenarios and links.
    pub(super) name: &'static str,
    /// The question that its counterexample answers.
    pub(super) question: &'static str,
    /// The rule itself.
    pub(super) about: &'static str,
    /// Where the paper or the thesis states it.
    pub(super) section: &'static str,
    /// Whether something goes wrong without it, so that there is something to see.
    pub(super) is_shown: bool,
}

/// Returns all rules.
pub(super) fn groups() -> Vec<RuleGroupView> {
    let item = |rule: &Rule| RuleView {
        name: rule.name(),
        question: question(*rule),
        about: rule.about(),
        section: rule.section(),
        is_shown: rule.breaks() != Breaks::Pace || stored(*rule, Aim::Law).is_some(),
    };
    SHELF
        .iter()
        .map(|(title, rules)| RuleGroupView { title, items: rules.iter().map(item).collect() })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every rule is in the list once, and those that can be chosen have a counterexample.
    #[test]
    fn every_rule_can_be_chosen_or_says_why_not() {
        let mut shown: Vec<Rule> = SHELF.iter().flat_map(|(_, rules)| rules.iter().copied()).collect();
        shown.sort_unstable();
        let mut all = Rule::ALL.to_vec();
        all.sort_unstable();
        assert_eq!(shown, all);
        for item in groups().into_iter().flat_map(|group| group.items) {
            let rule = item.name.parse().expect("a rule");
            assert_eq!(stored(rule, Aim::Law).is_some(), item.is_shown, "{}", item.name);
            assert!(item.question.ends_with('?') && item.about.ends_with('.'), "{}", item.name);
        }
    }
}
