//! The column beside the stage in Play and Learn: each server's log and data, and the inspector.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::{ClusterMsg, LibraryMsg, MemberChange};
use mini_raft_presenter::panels::experiment::view::has_experiments;
use mini_raft_presenter::panels::network::view::NODES_MAX;
use mini_raft_presenter::panels::stage::note::note;
use mini_raft_presenter::session::{Feature, PageSession};
use mini_raft_presenter::t;

use super::by_hand::LastChecked;
use super::experiment::Experiment;
use super::faq::{Answer, LatencySlider};
use super::inspector::{Inspector, SelectedMessage};
use super::logs::Logs;
use super::settings::TimerSettings;
use super::stage::Footer;
use super::state_machines::ServerData;
use crate::state::{Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::TypeLogsButton;

/// The column. Parts that a lesson has not introduced are hidden, but keep their `data-` attributes for scripts.
#[component]
pub fn LogsColumn() -> impl IntoView {
    let shared = use_shared();
    // On a phone, the stage's note replaces the legend of the logs, unless the lesson introduces the marks that this
    // legend explains. Even with no room, `note` returns a report if there is one.
    let has_note = Memo::new(move |_| {
        !shared.highlights(Part::ReplicationMarks) && !note(&shared.scene.read(), 0.0).is_empty()
    });
    let has_reason = move || !shared.scene.read().reason_sentences.is_empty();
    let has_large_lease = move || shared.scene.read().lease.as_ref().is_some_and(|lease| lease.is_large);
    view! {
        <aside class="logs-column" data-note=move || has_note.get() class:has-reason=has_reason class:has-lease=move || shared.scene.read().lease.is_some() class:has-large-lease=has_large_lease aria-label=t!("Logs and data")>
            <Show when=move || shared.has(Feature::Introduction)><Headline/></Show>
            <Show when=move || shared.has(Feature::Experiments)><Experiment/></Show>
            {move || shared.faq_entry.get().map(|entry| view! { <Answer entry/> })}
            <Show when=move || shared.shows(Part::TimerSettings)><TimerSettings/></Show>
            <Logs/>
            <Show when=move || shared.has(Feature::MessageDetails)><SelectedMessage/></Show>
            <Footer/>
            <LastChecked/>
            <ServerData/>
            <Show when=move || shared.shows(Part::Inspector)><Inspector/></Show>
        </aside>
    }
}

/// Says what Raft is. If Play shows another run than its own, it names that run, and leads back.
#[component]
fn Headline() -> impl IntoView {
    let shared = use_shared();
    let dispatcher = use_dispatcher();
    let scenario = shared.scenario;
    let shows_experiments = use_run().view(Refresh::Event, has_experiments);
    let is_first_example = use_run().view(Refresh::Event, PageSession::shows_first_example);
    let is_about_raft = move || is_first_example.get() && shows_experiments.get();
    let by_hand = shared.by_hand;
    let is_after_move = move || by_hand.read().current > 0;
    let go_back = move |_| dispatcher.send(LibraryMsg::LoadPlayScenario);
    let name = move || scenario.with(|scenario| scenario.names[scenario.current].clone());
    let other_run = move || {
        view! {
            <h2>{name}</h2>
            <p class="other-run">
                <Show when=move || !shared.has(Feature::Moves)><span>{t!("Raft keeps the same data on several servers, even when some of them fail.")} " "</span></Show>
                <button class="link" type="button" on:click=go_back>{t!("Back to the first example")}</button>
                <AddServerButton/>
            </p>
            <LatencySlider/>
            <Show when=move || shared.has(Feature::Moves)><TypeLogsButton class="other-logs"/></Show>
        }
    };
    view! {
        <header class="headline" class:about-raft=is_about_raft class:after-move=is_after_move>
            <Show when=is_about_raft fallback=other_run>
                <h2>{t!("Raft keeps five servers in agreement.")}</h2>
                <p>{t!("It is the consensus algorithm inside etcd, Consul and CockroachDB.")}</p>
            </Show>
        </header>
    }
}

/// Adds a new server, where the members can be changed. All other changes are in the menu of a server.
#[component]
fn AddServerButton() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let count = Memo::new(move |_| shared.stage.read().nodes.len() as u32);
    let is_offered = move || shared.shows(Part::Members) && count.get() < NODES_MAX;
    let add = move |_| {
        dispatcher.send(ClusterMsg::Member { node: count.get_untracked(), change: MemberChange::Add })
    };
    view! {
        <Show when=is_offered><button class="add-server" type="button" on:click=add>{t!("Add a server")}</button></Show>
    }
}
