//! The lists of lessons and sheets of questions, each below its heading.

use leptos::prelude::*;
use mini_raft_presenter::msg::Unit;
use mini_raft_presenter::panels::course::view::{UnitState, UnitView, course_view};
use mini_raft_presenter::t;

use super::use_open_lesson;
use crate::state::{Refresh, use_run};

/// The lessons that build on each other.
#[component]
pub(super) fn Essentials() -> impl IntoView {
    let items = use_run().view(Refresh::Event, |session| course_view(session).essentials().to_vec());
    view! {
        <h3>{t!("The essentials")} " " <span class="note">{t!("Take these in order.")}</span></h3>
        <Items items label=t!("Essential lessons")/>
    }
}

/// The lessons after the essentials.
#[component]
pub(super) fn Subjects() -> impl IntoView {
    let items = use_run().view(Refresh::Event, |session| course_view(session).subjects().to_vec());
    view! {
        <h3>{t!("Subjects to choose from")} " " <span class="note">{t!("Take those that interest you.")}</span></h3>
        <Items items label=t!("Further lessons")/>
    }
}

#[component]
fn Items(items: Memo<Vec<UnitView>>, label: &'static str) -> impl IntoView {
    view! {
        <ol class="items lessons" aria-label=label>
            {move || items.get().into_iter().map(|item| view! { <Item item/> }).collect_view()}
        </ol>
    }
}

/// A lesson or a sheet of questions, with its subject, its duration and the student's progress. A click opens it.
#[component]
fn Item(item: UnitView) -> impl IntoView {
    let open = use_open_lesson();
    let UnitView { unit, title, subject, time, state, is_next } = item;
    let is_sheet = !matches!(unit, Unit::Lesson(_));
    view! {
        <li data-sheet=is_sheet.to_string()>
            <button type="button" aria-current=is_next.then_some("true") on:click=move |_| open(unit)>
                <i data-state=state.name()>{sign(unit, state)}</i>
                <span class="unit-name"><b>{title}</b> " " <span class="note">{subject}</span></span>
                <span class="note">{time}</span>
                <span class="for-screen-readers">{state.words()}</span>
            </button>
        </li>
    }
}

/// A tick, or else the number of a lesson. A sheet has no number.
fn sign(unit: Unit, state: UnitState) -> String {
    if state == UnitState::Done {
        return "✓".to_owned();
    }
    match unit {
        Unit::Lesson(number) => number.to_string(),
        _ => "?".to_owned(),
    }
}
