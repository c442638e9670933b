//! What the library shows.

use mini_raft_course::faq::headings;
use mini_raft_sim::scenario::{Scenario, library};

use super::thumbnail::{Thumbnail, thumbnail};
use crate::i18n::{Phrase, translate};
use crate::phrase;
use crate::session::PageSession;
use crate::text::scenario_name;

/// The name of the group with the scenario that was opened from outside.
pub const OPENED: Phrase = phrase!("What you have opened");

/// The names of the headings' levels.
const LEVELS: [&str; 3] = ["First steps", "When something fails", "The fine print"];

/// Scenarios that answer the same question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioGroupView {
    pub question: &'static str,
    /// The previous knowledge that it requires, in words. Empty if that is unknown.
    pub level: &'static str,
    pub cards: Vec<ScenarioCardView>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioCardView {
    /// Its place in the library.
    pub position: usize,
    /// What it is called.
    pub name: String,
    /// What one sees in it, in a sentence or two.
    pub line: String,
    /// What is done in it, as a picture.
    pub thumbnail: Thumbnail,
    /// Whether it is the one that runs.
    pub is_chosen: bool,
}

/// All scenarios that can be chosen. One that was opened from outside comes first.
pub fn groups(session: &PageSession) -> Vec<ScenarioGroupView> {
    let (scenarios, current) = session.library.menu(session.run());
    let library = library();
    let mut groups = Vec::new();
    // The menu lists the library, and then what was opened from outside.
    for (position, scenario) in scenarios.iter().enumerate().skip(library.len()) {
        let cards = vec![card(scenario, position, first_sentence(&scenario.about), current)];
        groups.push(ScenarioGroupView { question: OPENED.get(), level: "", cards });
    }
    for heading in headings().iter().filter(|heading| !heading.library.is_empty()) {
        let mut cards = Vec::new();
        for (stem, line) in heading.library.iter() {
            if let Some(position) = library.iter().position(|builtin| builtin.stem == *stem) {
                cards.push(card(scenarios[position], position, line, current));
            }
        }
        groups.push(ScenarioGroupView {
            question: translate(&heading.title),
            level: LEVELS[heading.level],
            cards,
        });
    }
    groups
}

fn card(scenario: &Scenario, position: usize, line: &str, current: usize) -> ScenarioCardView {
    ScenarioCardView {
        position,
        name: scenario_name(&scenario.name),
        line: line.to_owned(),
        thumbnail: thumbnail(scenario),
        is_chosen: position == current,
    }
}

/// A text up to the first full stop that ends a sentence.
fn first_sentence(text: &str) -> &str {
    text.find(". ").map_or(text, |end| &text[..=end])
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::msg::ShareMsg;

    /// Few pictures are the same, because a picture helps the user to find a scenario again.
    #[test]
    fn every_scenario_of_the_library_answers_one_question() {
        let groups = groups(&PageSession::new(1.0));
        let cards: Vec<&ScenarioCardView> = groups.iter().flat_map(|group| &group.cards).collect();
        let positions: BTreeSet<usize> = cards.iter().map(|card| card.position).collect();
        assert!(positions.into_iter().eq(0..library().len()) && cards.len() == library().len());
        for card in &cards {
            assert!(card.line.ends_with('.') && (40..120).contains(&card.line.len()), "{card:?}");
        }
        let lines: BTreeSet<&str> = cards.iter().map(|card| card.line.as_str()).collect();
        assert_eq!(lines.len(), cards.len());
        let pictures =
            cards.iter().map(|card| format!("{:?}", card.thumbnail)).collect::<BTreeSet<_>>().len();
        assert!(pictures > cards.len() / 2, "{pictures} pictures");
    }

    #[test]
    fn an_imported_scenario_is_listed_while_it_runs() {
        let mut session = PageSession::new(1.0);
        session.update(ShareMsg::RunScript(
            r#"{"version":1,"name":"mine","about":"First. Second.","nodes":3,"until_ms":9}"#.to_owned(),
        ));
        let first = &groups(&session)[0].cards[0];
        assert_eq!((first.name.as_str(), first.line.as_str(), first.is_chosen), ("mine", "First.", true));
    }
}
