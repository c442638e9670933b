//! A dialog that shows two branches side by side.

use std::sync::Arc;

use leptos::prelude::*;
use mini_raft_presenter::msg::{BranchMsg, Comparison};
use mini_raft_presenter::panels::compare::view::{
    CompareView, Difference, KeyPair, NodePair, SideView, compare_view,
};
use mini_raft_presenter::panels::playback::view::clock_view;
use web_sys::MouseEvent;

use crate::browser;
use crate::panels::playback::{PlayButton, Steps};
use crate::state::{Dialog, Refresh, effect, use_dialogs, use_dispatcher, use_run};
use crate::ui::{
    Backdrop, Entry, Glyph, Icon, InEnglish, Show, Term, dialog_element, explained, node_name, sentence,
};

/// The labels of the current branch and of the other one.
const SIDES: [&str; 2] = ["A", "B"];

/// Says how to read the logs.
const LEGEND: &str =
    "Each server is a leader, a follower or a candidate. The small number of an entry is its term.";

/// The dialog. It is open while the session compares two branches.
#[component]
pub fn Compare() -> impl IntoView {
    view! { <InEnglish><TwoBranches/></InEnglish> }
}

/// The comparison, with buttons that step through both branches. Closing it ends the comparison in the session.
#[component]
fn TwoBranches() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let view = use_run().view(Refresh::Text, compare_view);
    let stop = move || dispatcher.send(BranchMsg::Compare(None));
    let dialogs = use_dialogs();
    let is_comparing = Memo::new(move |_| view.read().is_some());
    effect(move || dialogs.set_open(Dialog::Compare, is_comparing.get()));
    let dialog = dialog_element(Dialog::Compare);
    let closed = move |_| {
        stop();
        // The button that opened the dialog was in a list that is closed by now, so the focus returns to the list's
        // button.
        browser::focus_once_drawn(".tools-open");
    };
    let backdrop = Backdrop::default();
    let click = move |event: MouseEvent| {
        if backdrop.is_clicked(&event) {
            stop();
        }
    };
    let clock = use_run().view(Refresh::Event, clock_view);
    let shows_present =
        move || view.read().as_ref().is_some_and(|view| !view.at_ends && view.too_late.is_none());
    view! {
        <dialog
            class="dialog compare"
            lang="en"
            aria-labelledby="compare-title"
            data-compare=""
            node_ref=dialog
            on:close=closed
            on:pointerdown:capture=move |press| backdrop.note_press(&press)
            on:click=click
        >
            <div class="dialog-box">
                <header role="none">
                    <h2 id="compare-title">"Two branches"</h2>
                    <Show when=shows_present>
                        <div class="compare-playback"><PlayButton clock/><Steps clock/></div>
                    </Show>
                    <div class="tabs" role="group" aria-label="When">
                        <WhenButton name="At the same time" at_ends=false view/>
                        <WhenButton name="Where they end" at_ends=true view/>
                    </div>
                    <button class="square" type="button" aria-label="Close" on:click=move |_| stop()><Icon glyph=Glyph::Close/></button>
                </header>
                <div class="dialog-body" tabindex="0" data-scrolls="">
                    {move || view.read().as_ref().map(contents)}
                </div>
            </div>
        </dialog>
    }
}

/// A button that compares the branches at the same time, or each at its end.
#[component]
fn WhenButton(name: &'static str, at_ends: bool, view: Memo<Option<CompareView>>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let is_chosen = move || view.read().as_ref().is_some_and(|view| view.at_ends == at_ends);
    let choose = move |_| {
        if let Some(CompareView { branch, .. }) = *view.read_untracked() {
            dispatcher.send(BranchMsg::Compare(Some(Comparison { branch, at_ends })));
        }
    };
    view! {
        <button type="button" aria-pressed=move || is_chosen().to_string() on:click=choose>{name}</button>
    }
}

/// The two branches' names, the first difference between their logs, and the tables of logs and of keys.
fn contents(view: &CompareView) -> impl IntoView + use<> {
    let first = view.first.as_ref();
    let position = first.map(|first| format!("node-{}:{}", first.node, first.index));
    view! {
        <div>
            {view.too_late.as_ref().map(|words| view! { <p role="status">{sentence(words)}</p> })}
            <dl class="compare-sides">
                {view.sides.iter().zip(SIDES).map(|(of, letter)| side(of, letter)).collect_view()}
            </dl>
            <p class="box compare-first" data-first-difference=position>{explained(about(first))}</p>
            {view.read.as_ref().map(|words| view! { <p><b>{sentence(words)}</b></p> })}
            {view.stopped_client.as_ref().map(|words| view! { <p>{sentence(words)}</p> })}
            <h3>{explained("Logs")}</h3>
            {logs(view)}
            <p class="note">{explained(LEGEND)}</p>
            <h3>{explained("State machines")}</h3>
            {keys(view)}
        </div>
    }
}

/// Describes the first difference between the logs.
fn about(first: Option<&Difference>) -> String {
    match first {
        None => "Each server has the same log in A as in B.".to_owned(),
        Some(Difference { node, index, entries: [ours, theirs] }) => {
            format!(
                "The first difference is entry {index} of node-{node}. In A, it {ours}. In B, it {theirs}."
            )
        }
    }
}

/// The name and the state of one branch. `letter` is its label, A or B.
fn side(SideView { name, at, leader, broken }: &SideView, letter: &'static str) -> impl IntoView + use<> {
    view! {
        <div>
            <dt>{letter}</dt>
            <dd>
                <b>{sentence(name)}</b>
                {explained(format!("{at}, {leader}"))}
                <span class="compare-broken">{broken.clone()}</span>
            </dd>
        </div>
    }
}

/// The table of logs: a column for each index, and two rows for each node, one for each branch.
fn logs(view: &CompareView) -> impl IntoView + use<> {
    let heads = (view.shown.0..view.shown.1).map(|index| view! { <th scope="col">{index}</th> });
    let rows = view.nodes.iter().flat_map(|pair| [0, 1].map(|side| log(view, pair, side)));
    view! {
        <div class="compare-wide" tabindex="0" data-scrolls="">
            <table class="compare-logs">
                <thead><tr><th colspan="3" scope="col"><Term id="index"/></th>{heads.collect_view()}</tr></thead>
                <tbody>{rows.collect_view()}</tbody>
            </table>
        </div>
    }
}

/// Returns the row with a node's log in one branch: `side` is 0 for A and 1 for B. The node's name stands in the first
/// row, and spans both.
fn log(view: &CompareView, pair: &NodePair, side: usize) -> impl IntoView + use<> {
    let name = (side == 0)
        .then(|| view! { <th translate="no" rowspan="2" scope="rowgroup">{node_name(pair.node)}</th> });
    let cells = (view.shown.0..view.shown.1).map(|index| log_cell(pair, side, index)).collect_view();
    let differs = (pair.roles[0] != pair.roles[1]).then_some("true");
    view! {
       <tr data-side=SIDES[side]>
           {name}
           <th class="compare-sign">{SIDES[side]}</th>
           <td class="compare-role" data-differs=differs>{pair.roles[side].clone()}</td>
           {cells}
       </tr>
    }
}

/// The cell at an index of a node's log in one branch: the entry, the word "snapshot", or nothing. It is marked if the
/// two branches first differ there.
fn log_cell(pair: &NodePair, side: usize, index: u64) -> impl IntoView + use<> {
    let log = pair.rows[side].as_ref();
    let entry = log.and_then(|log| Some((log, log.cells.iter().find(|cell| cell.index == index)?)));
    let entry = entry.map(|(log, entry)| view! { <Entry view=log.reach.draw(entry)/> });
    let is_in_snapshot = entry.is_none() && log.is_some_and(|log| index <= log.snapshot);
    view! {
        <td data-first=(pair.differs_at == Some(index)).then_some("true")>
            {entry}
            {is_in_snapshot.then_some("snapshot")}
        </td>
    }
}

/// The table of the state machines: a row for each key, and a column for each node.
fn keys(view: &CompareView) -> impl IntoView + use<> {
    let nodes =
        view.nodes.iter().map(|pair| view! { <th translate="no" scope="col">{node_name(pair.node)}</th> });
    let more = (view.more_keys > 0).then(|| format!("… and {} more keys", view.more_keys));
    view! {
        <div class="compare-wide" tabindex="0" data-scrolls="">
            <table class="compare-keys">
                <thead><tr><th scope="col">"key"</th>{nodes.collect_view()}</tr></thead>
                <tbody>{view.keys.iter().map(key).collect_view()}</tbody>
            </table>
            <p class="note">{more}</p>
        </div>
    }
}

fn key(pair: &KeyPair) -> impl IntoView + use<> {
    let first = pair.differs_on();
    let cells = pair
        .values
        .iter()
        .enumerate()
        .map(|(position, values)| value_cell(values, first == Some(position)))
        .collect_view();
    view! { <tr translate="no"><th scope="row">{pair.key.clone()}</th>{cells}</tr> }
}

/// A key's value on one node. If the two branches differ there, it shows both values.
fn value_cell(values: &[Option<Arc<str>>; 2], is_first_difference: bool) -> impl IntoView + use<> {
    let [ours, theirs] = values.clone().map(|value| value.unwrap_or_else(|| "–".into()));
    let differs = ours != theirs;
    let values = if differs {
        view! {
            <span><small>{SIDES[0]}</small>{ours}</span>
            <span><small>{SIDES[1]}</small>{theirs}</span>
        }
        .into_any()
    } else {
        ours.into_any()
    };
    view! {
        <td data-first=is_first_difference.then_some("true") data-differs=differs.then_some("true")>
            {values}
        </td>
    }
}
