//! The dialog with all rules that a run can leave out. The counterexample of the chosen one then stands beside the ring:
//! see `panels::counterexample`.

use leptos::prelude::*;
use mini_raft_presenter::msg::{ByHandMsg, CounterexampleMsg};
use mini_raft_presenter::panels::rules::view::{RuleGroupView, RuleView, groups};
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::{t, tr};

use crate::browser;
use crate::state::{Dialog, use_dialogs, use_dispatcher, use_shared};
use crate::ui::{Modal, Show, explained};

#[component]
pub fn Rules() -> impl IntoView {
    view! { <Modal name="rules" title=t!("Break it") dialog=Dialog::Rules><Contents/></Modal> }
}

/// The rules in their groups, and a button that searches for a run that goes wrong without all the ticked ones.
#[component]
fn Contents() -> impl IntoView {
    let ticked = RwSignal::new(Vec::<&'static str>::new());
    let open = use_open_counterexample();
    let has_lecture_controls = use_lecture_controls();
    let count = move || ticked.read().len();
    let search = move |_| open(&ticked.read_untracked());
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="">
            <p>{move || if has_lecture_controls() { t!("Choose a rule, and your lecture goes on without it. “Example” shows another run that goes wrong without it.") } else { t!("Take a rule of Raft away, and see a small run that goes wrong without it.") }}</p>
            <p class="buttons">
                <button type="button" disabled=move || count() < 2 on:click=search>
                    {move || if count() < 2 { tr!("Leave out several") } else { tr!("Leave out these {count}", count = count()) }}
                </button>
                <span class="note">{t!("Tick them, and the page searches for a run that goes wrong.")}</span>
            </p>
            {groups().into_iter().map(|group| view! { <Group group ticked/> }).collect_view()}
        </div>
    }
}

/// The rules of one group. `ticked` has the names of the rules to leave out together, from all groups.
#[component]
fn Group(group: RuleGroupView, ticked: RwSignal<Vec<&'static str>>) -> impl IntoView {
    let RuleGroupView { title, items } = group;
    view! {
        <section>
            <h3>{explained(title)}</h3>
            <ul class="items rules" aria-label=title>
                {items.into_iter().map(|item| view! { <Item item ticked/> }).collect_view()}
            </ul>
        </section>
    }
}

/// One rule. A click shows a run that goes wrong without it. In a lecture by hand, the click instead switches the rule
/// off or on in the run on the screen. The checkbox collects rules to leave out together.
#[component]
fn Item(item: RuleView, ticked: RwSignal<Vec<&'static str>>) -> impl IntoView {
    let open_counterexample = use_open_counterexample();
    let RuleView { name, question, about, section, can_search } = item;
    let dispatcher = use_dispatcher();
    let dialogs = use_dialogs();
    let lecture = use_shared().by_hand;
    let has_lecture_controls = use_lecture_controls();
    let is_left_out = move || has_lecture_controls() && lecture.read().without.contains(&name);
    let choose = move |_| {
        if !untrack(has_lecture_controls) {
            open_counterexample(&[name]);
            return;
        }
        dispatcher.send(ByHandMsg::SwitchRule(name));
        dialogs.close();
        browser::focus_once_drawn(".stage-svg");
    };
    let tick = move |event| {
        ticked.update(|ticked| {
            ticked.retain(|other| *other != name);
            if event_target_checked(&event) {
                ticked.push(name);
            }
        });
    };
    view! {
        <li>
            {can_search.then(|| view! { <input type="checkbox" aria-label=tr!("Leave out, with others: {rule}", rule = about) on:change=tick/> })}
            <button type="button" data-rule=name on:click=choose>
                <b>{question}</b>
                <small class="note">{section}</small>
                <span class="note">{about}</span>
                <Show when=is_left_out><b class="left-out">{t!("Left out now. Click to put it back.")}</b></Show>
            </button>
            <Show when=has_lecture_controls>
                <button type="button" class="example" aria-description=question on:click=move |_| open_counterexample(&[name])>
                    {t!("Example")}
                </button>
            </Show>
        </li>
    }
}

/// Returns a function that says whether Play shows a lecture by hand. A chosen rule is then left out of that run.
fn use_lecture_controls() -> impl Fn() -> bool + Copy + Send + Sync + 'static {
    let shared = use_shared();
    move || shared.has(Feature::LectureControls)
}

/// Returns a function that shows a run without these rules and closes the dialog.
pub(super) fn use_open_counterexample() -> impl Fn(&[&'static str]) + Copy + 'static {
    let dialogs = use_dialogs();
    let dispatcher = use_dispatcher();
    move |rules| {
        let rules = rules.iter().map(|rule| (*rule).to_owned()).collect();
        dispatcher.send(CounterexampleMsg::Open { rules, harm: false });
        dialogs.close();
        browser::focus_once_drawn(".case-next");
    }
}
