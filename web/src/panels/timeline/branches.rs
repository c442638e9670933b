//! The branches: a button with their number, which opens a list.

use leptos::prelude::*;
use mini_raft_presenter::msg::{BranchMsg, Comparison, Msg};
use mini_raft_presenter::panels::timeline::view::{BranchView, TimelineView};
use mini_raft_presenter::shared::Micros;
use mini_raft_presenter::text::moment;

use crate::state::use_dispatcher;
use crate::ui::{CloseButton, For, named};

#[component]
pub(super) fn BranchesButton(view: Memo<TimelineView>) -> impl IntoView {
    let count = Memo::new(move |_| Some(view.read().branches.len()).filter(|count| *count > 1));
    let name =
        move || count.get().map_or_else(|| "Branches".to_owned(), |count| format!("Branches: {count}"));
    view! { <button type="button" popovertarget="branches" title="Other versions of the run">{name}</button> }
}

/// The list. It takes the focus, because its button disappears with the menu.
#[component]
pub(super) fn Branches(view: Memo<TimelineView>) -> impl IntoView {
    let key = |branch: &BranchView| (branch.branch, branch.is_present, branch.name.clone());
    view! {
        <div class="branches" id="branches" lang="en" popover="auto" aria-label="Branches" role="dialog" tabindex="-1" autofocus>
            <header role="none"><h2>"Branches"</h2><CloseButton popover="branches"/></header>
            <p class="note">"Go back, and do something there. The old future is kept as a branch."</p>
            <ul>
                <For each=move || view.read().branches.clone() key let:branch><Row view branch/></For>
            </ul>
        </div>
    }
}

/// A branch in the list: its editable name, its span of time, and its actions unless it is the present one.
#[component]
fn Row(view: Memo<TimelineView>, branch: BranchView) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let BranchView { branch, name, is_present, .. } = branch;
    let latest = Memo::new(move |_| {
        view.read().branches.iter().find(|other| other.branch == branch).cloned().unwrap_or_default()
    });
    let custom_name = Memo::new(move |_| latest.read().custom_name.clone());
    let rename = move |event| dispatcher.send(BranchMsg::Rename { branch, name: event_target_value(&event) });
    view! {
        <li class="box" data-branch-row=name.clone() data-present=is_present.to_string()>
            <input
                type="text"
                maxlength="40"
                aria-label=named(&format!("Name of {name}"))
                placeholder=named(&name)
                prop:value=custom_name
                on:change=rename
            />
            <span class="note">{move || extent(&latest.read())}</span>
            {if is_present {
                view! { <span class="note branches-here">"you are here"</span> }.into_any()
            } else {
                view! { <BranchButtons branch name=name.clone()/> }.into_any()
            }}
        </li>
    }
}

/// The actions on a branch that is not the present one.
#[component]
fn BranchButtons(branch: u32, name: String) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let compare = Comparison { branch, at_ends: false };
    // Deletion cannot be undone, so it takes two clicks.
    let awaits_confirmation = RwSignal::new(false);
    let delete = move |_| {
        if awaits_confirmation.get() {
            dispatcher.send(Msg::Branch(BranchMsg::Delete(branch)));
        } else {
            awaits_confirmation.set(true);
        }
    };
    let delete_name = format!("Delete {name}");
    let delete_name = move || {
        if awaits_confirmation.get() { format!("{delete_name}: for good") } else { delete_name.clone() }
    };
    view! {
        <span class="buttons branches-actions">
            <button
                type="button"
                aria-label=named(&format!("Go there: {name}"))
                on:click=move |_| dispatcher.send(Msg::Branch(BranchMsg::Switch(branch)))
            >
                "Go there"
            </button>
            <button
                type="button"
                aria-label=named(&format!("Compare with {name}"))
                on:click=move |_| dispatcher.send(Msg::Branch(BranchMsg::Compare(Some(compare))))
            >
                "Compare"
            </button>
            <button type="button" aria-label=delete_name on:click=delete>
                {move || if awaits_confirmation.get() { "For good?" } else { "Delete" }}
            </button>
        </span>
    }
}

/// Returns the time span of a branch as text. For another branch, the span starts where it diverges from the present
/// one.
fn extent(branch: &BranchView) -> String {
    let end = moment(Micros(branch.to_us));
    if branch.is_present {
        format!("up to {end}")
    } else {
        format!("from {} to {end}", moment(Micros(branch.from_us)))
    }
}
