//! The menu of scenarios in the top bar, grouped by the questions that they answer.

use leptos::prelude::*;
use mini_raft_course::faq::headings;
use mini_raft_presenter::msg::LibraryMsg;
use mini_raft_presenter::panels::scenarios::view::OPENED;
use mini_raft_presenter::shared::library;
use mini_raft_presenter::{i18n, t};

use crate::browser;
use crate::state::{use_dispatcher, use_shared};

/// Scenarios that answer the same question: the question, and the place and name of each scenario.
type MenuGroup = (&'static str, Vec<(usize, String)>);

/// The menu. Choosing a scenario starts it.
#[component]
pub fn ScenarioMenu() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let scenario = use_shared().scenario;
    let groups = Memo::new(move |_| groups(&scenario.read().names));
    let current = Memo::new(move |_| scenario.read().current);
    let option = move |(position, name): (usize, String)| {
        view! { <option value=position prop:selected=move || current.get() == position>{name}</option> }
    };
    let group = move |(question, scenarios): MenuGroup| {
        view! { <optgroup label=question>{scenarios.into_iter().map(option).collect_view()}</optgroup> }
    };
    // Descriptions are English, and a title cannot have another language than its element.
    let about = move || (!i18n::is_translated()).then(|| scenario.read().about.clone());
    let load = move |event| {
        if let Ok(position) = event_target_value(&event).parse() {
            dispatcher.send(LibraryMsg::Load(position));
            browser::focus(".stage-svg");
        }
    };
    view! {
        <select
            class="scenario"
            aria-label=t!("Scenario")
            title=about
            on:change=load
        >
            {move || groups.get().into_iter().map(group).collect_view()}
        </select>
    }
}

/// Groups the scenarios by the question that they answer. `names` has the library's names in order, and then the name
/// of a scenario that was opened from outside, which gets a last group of its own.
fn groups(names: &[String]) -> Vec<MenuGroup> {
    let library = library();
    let mut groups = Vec::new();
    for heading in headings().iter().filter(|heading| !heading.library.is_empty()) {
        let mut scenarios = Vec::new();
        for (stem, _) in &heading.library {
            if let Some(position) = library.iter().position(|builtin| builtin.stem == *stem)
                && let Some(name) = names.get(position)
            {
                scenarios.push((position, name.clone()));
            }
        }
        groups.push((i18n::translate(&heading.title), scenarios));
    }
    for (position, name) in names.iter().enumerate().skip(library.len()) {
        groups.push((OPENED.get(), vec![(position, name.clone())]));
    }
    groups
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn each_scenario_is_in_the_menu_once_and_free_play_is_the_first() {
        let names: Vec<String> = (0..=library().len()).map(|position| position.to_string()).collect();
        let groups = groups(&names);
        let mut positions = Vec::new();
        for (position, name) in groups.iter().flat_map(|(_, scenarios)| scenarios) {
            assert_eq!(*name, position.to_string());
            positions.push(*position);
        }
        assert_eq!((positions[0], groups.last().map(|(question, _)| *question)), (0, Some(OPENED.get())));
        positions.sort_unstable();
        assert!(positions.into_iter().eq(0..names.len()));
    }
}
