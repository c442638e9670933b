//! The safety checks: a badge with a summary, and a list of all properties that it opens.

#[cfg(test)]
mod tests;

use leptos::html;
use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::i18n::{in_english, translate};
use mini_raft_presenter::msg::{Selection, SelectionMsg};
use mini_raft_presenter::panels::checks::view::{ChecksView, ViolationView, checks_view};
use mini_raft_presenter::panels::experiment::view::is_untouched;
use mini_raft_presenter::shared::Property;
use mini_raft_presenter::{t, text, tr, trn};

use crate::state::{Refresh, tab, use_dispatcher, use_inspect, use_preferences, use_run, use_shared};
use crate::ui::{CloseButton, EnglishNote, For, Show, explained, explained_except, terms_of};

/// Shows the badge and the list.
#[component]
pub fn Checks() -> impl IntoView {
    view! { <BadgeAndList view=use_run().steady_view(checks_view)/> }
}

/// The badge that says whether all safety properties hold, and the popover with the violations and the properties.
/// Outside the laboratory, the badge has plain words.
#[component]
fn BadgeAndList(#[prop(into)] view: Signal<ChecksView>) -> impl IntoView {
    let holds = move || view.read().violations == 0;
    let shared = use_shared();
    let is_laboratory = move || shared.shows(Part::Laboratory);
    let words =
        move || if is_laboratory() { view.read().summary() } else { view.read().verdict().to_owned() };
    let name = move || match (is_laboratory(), holds()) {
        (false, _) => words(),
        (true, true) if !view.read().is_all_kept() => {
            tr!("{name}: {words}", name = words(), words = view.read().verdict())
        }
        (true, true) => tr!("{checks} passed: Raft’s guarantees hold", checks = words()),
        (true, false) => tr!("Safety is broken: {violations}", violations = words()),
    };
    let why_harmless =
        Memo::new(move |_| if is_laboratory() { String::new() } else { view.read().why_harmless.clone() });
    let is_first_screen = use_run().view(Refresh::Event, is_untouched);
    let list = NodeRef::<html::Div>::new();
    let open_tab = use_preferences().tab;
    // The first violation opens the list, so that the user does not have to look for it. The list stays closed if the
    // diagram, or the card of a counterexample or of a lesson, shows the violation: it would cover them.
    Effect::new(move |held_before: Option<bool>| {
        let holds = holds();
        let is_shown_elsewhere =
            *open_tab.read_untracked() == tab::DIAGRAM || view.read_untracked().is_explained;
        if held_before.unwrap_or(true)
            && !holds
            && !is_shown_elsewhere
            && let Some(list) = list.get_untracked()
        {
            // This fails only if the list is already open.
            let _ = list.show_popover();
        }
        holds
    });
    view! {
        <button
            class="quiet checks-badge"
            class:unsettled=move || view.read().holds().is_none()
            class:highlighted=move || shared.highlights(Part::Checks)
            hidden=move || !shared.shows(Part::Checks) || (is_first_screen.get() && holds())
            data-simple=move || (!is_laboratory()).then_some("")
            popovertarget="checks-list"
            aria-label=name
            data-checks=""
            data-violations=move || view.read().violations
        >
            <span aria-hidden="true">{move || sign(view.read().holds())}</span>
            <span>{words}</span>
        </button>
        <div
            class="checks-list"
            id="checks-list"
            popover="auto"
            role="dialog"
            aria-label=t!("Safety checks")
            node_ref=list
        >
            <header role="none">
                <h2>{t!("Raft’s guarantees, checked after every event")}</h2>
                <CloseButton popover="checks-list"/>
            </header>
            <Show when=move || !view.read().details.is_empty()><EnglishNote/></Show>
            <ul class="box checks-details" hidden=move || view.read().details.is_empty()>
                <For each=move || view.read().details.clone() key=Clone::clone let:violation>
                    <Violation violation/>
                </For>
            </ul>
            <p class="checks-about" hidden=move || is_laboratory() || view.read().holds() != Some(true)>
                {t!("A server may lag behind, but no two servers have ever disagreed about a final change.")}
            </p>
            <p class="checks-lost" hidden=move || !view.read().has_lost_commit>
                {t!("A committed entry is gone with its disks. Raft’s guarantees and these checks assume that disks keep their data.")}
            </p>
            <p class="checks-why" hidden=move || why_harmless.read().is_empty()>{move || explained(why_harmless.get())}</p>
            <ul class="checks-properties">
                {move || properties(&view.read().properties)}
            </ul>
            <p hidden=move || view.read().undecided == 0>{move || undecided(view.read().undecided)}</p>
        </div>
    }
}

/// A broken property, with a button that closes the list and shows the event that broke it.
#[component]
fn Violation(violation: ViolationView) -> impl IntoView {
    let inspect = use_inspect();
    let dispatcher = use_dispatcher();
    let ViolationView { event, at_us, property, detail } = violation;
    let see = move |_| {
        inspect(Selection::Event(event));
        // Moves to the moment of the violation, where the events before it are visible.
        if let Some(at_us) = at_us {
            dispatcher.send(SelectionMsg::JumpToEvent { at_us, event });
        }
    };
    view! {
        <li>
            <b>{property}</b>
            " "
            <span lang="en">{in_english(|| explained(detail))}</span>
            <button
                class="link"
                type="button"
                popovertarget="checks-list"
                popovertargetaction="hide"
                on:click=see
            >
                {t!("See the event")}
            </button>
        </li>
    }
}

/// The safety properties. The list marks each term of the glossary once.
fn properties(all: &[(Property, Option<bool>)]) -> impl IntoView + use<> {
    let mut known = Vec::new();
    let mut items = Vec::new();
    for &(one, holds) in all {
        items.push(property(one, holds, &known));
        known = terms_of(&known, translate(one.about()));
    }
    items
}

/// A safety property in the list. `holds` is `None` if the page cannot judge it.
fn property(property: Property, holds: Option<bool>, known: &[&str]) -> impl IntoView + use<> {
    // The context is part of the key of each translation, so rewording it would lose them.
    let state = match holds {
        None => t!("law of Raft" => "not judged"),
        Some(true) => t!("law of Raft" => "holds"),
        Some(false) => t!("law of Raft" => "broken"),
    };
    view! {
        <li data-property=property.name() data-holds=holds.map(|holds| holds.to_string())>
            <span class="checks-mark" role="img" aria-label=state>{sign(holds)}</span>
            <div>
                <b>{text::property(property.name())}</b>
                <span class="note checks-section">{translate(property.section())}</span>
                <p>{explained_except(known, translate(property.about()))}</p>
                {holds.is_none().then(|| view! { <p>{t!("Not judged here: the page does not see the requests of other clients.")}</p> })}
            </div>
        </li>
    }
}

fn sign(holds: Option<bool>) -> &'static str {
    match holds {
        None => "–",
        Some(true) => "✓",
        Some(false) => "✕",
    }
}

fn undecided(count: u64) -> Option<String> {
    (count > 0).then(|| {
        trn!(
            "In 1 case, the page could not decide whether a history is linearizable: there were too many possible \
             orders.",
            "In {count} cases, the page could not decide whether a history is linearizable: there were too many \
             possible orders.",
            count
        )
    })
}
