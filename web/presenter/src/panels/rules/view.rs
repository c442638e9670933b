//! What the list of rules shows.

use mini_raft_protocol::Rule;

use super::topics::TOPICS;
use crate::i18n::translate;
use crate::text::rules::question;

/// The rules about one subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleGroupView {
    pub title: &'static str,
    pub items: Vec<RuleView>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleView {
    /// Its name in scenarios and links.
    pub name: &'static str,
    /// The question that its counterexample answers.
    pub question: &'static str,
    /// The rule itself.
    pub about: &'static str,
    /// Where the paper or the thesis states it.
    pub section: &'static str,
    /// Whether a search can leave it out together with others.
    pub can_search: bool,
}

pub fn groups() -> Vec<RuleGroupView> {
    TOPICS
        .iter()
        .map(|(title, rules)| RuleGroupView { title: title.get(), items: rules.iter().map(item).collect() })
        .collect()
}

fn item(rule: &Rule) -> RuleView {
    RuleView {
        name: rule.name(),
        question: question(*rule),
        about: translate(rule.about()),
        section: translate(rule.section()),
        can_search: rule.breaks().is_guarantee(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_is_in_the_list_once() {
        let mut shown: Vec<Rule> = TOPICS.iter().flat_map(|(_, rules)| rules.iter().copied()).collect();
        shown.sort_unstable();
        let mut all = Rule::ALL.to_vec();
        all.sort_unstable();
        assert_eq!(shown, all);
        for item in groups().into_iter().flat_map(|group| group.items) {
            assert!(item.question.ends_with('?') && item.about.ends_with('.'), "{}", item.name);
        }
    }
}
