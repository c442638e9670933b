//! Lays out the column beside the stage. From the top, it has:
//!
//! - the *guide*: a headline, the answer to a common question, or the description of the scenario;
//! - the logs of all servers;
//! - at most one *detail*: the fields of the selection, what the receiver of a message has checked, or a short note;
//! - the key-value data of the servers.

use leptos::prelude::*;
use mini_raft_course::illustration::Illustration;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::{ClusterMsg, LibraryMsg, MemberChange, PageMode, Selection};
use mini_raft_presenter::panels::experiment::view::has_experiments;
use mini_raft_presenter::panels::network::view::NODES_MAX;
use mini_raft_presenter::session::{Feature, PageSession};
use mini_raft_presenter::{i18n, t};

use super::by_hand::LastChecked;
use super::course::LearnButton;
use super::experiment::Experiment;
use super::faq::{Answer, LatencySlider};
use super::inspector::{Inspector, SelectedMessage};
use super::intro::Intro;
use super::logs::Logs;
use super::stage::Footer;
use super::state_machines::ServerData;
use crate::state::{Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::{InEnglish, Show, explained};

/// The column. Parts that a lesson has not introduced are hidden, but keep their `data-` attributes for scripts.
#[component]
pub fn LogsColumn() -> impl IntoView {
    let shared = use_shared();
    let has_illustration = move || !shared.scene.read().illustration_sentences.is_empty();
    let has_large_lease = move || shared.scene.read().lease.as_ref().is_some_and(|lease| lease.is_large);
    let is_about_distance = move || {
        shared.faq_entry.get().and_then(|entry| entry.run.as_ref()?.shows) == Some(Illustration::Distance)
    };
    // If the whole page is English, the logs keep their elements when the view changes.
    let is_translated = i18n::is_translated();
    let has_english_logs = move || is_translated && shared.has(Feature::EnglishLogs);
    view! {
        <section class="logs-column" class:has-reason=has_illustration class:has-large-lease=has_large_lease class:is-about-distance=is_about_distance aria-label=t!("Logs and data")>
            <div class="guide">
                <Show when=move || shared.has(Feature::Introduction)><Headline/></Show>
                {move || shared.faq_entry.get().map(|entry| view! { <Answer entry/> })}
                <Intro/>
            </div>
            <Show when=move || shared.has(Feature::Introduction)><Experiment/></Show>
            <Show when=has_english_logs fallback=Logs><InEnglish><Logs/></InEnglish></Show>
            <Show when=move || shared.has(Feature::Introduction) && shared.has(Feature::Slots)>
                <p class="note paper-words">{explained(t!("Vote requests are RequestVote, and copies are AppendEntries."))}</p>
            </Show>
            <Detail/>
            <Show when=move || shared.has(Feature::DataBelowLogs)><ServerData/></Show>
        </section>
    }
}

/// The fields of the selection, or else what a receiver has checked, or else the note.
#[component]
fn Detail() -> impl IntoView {
    let shared = use_shared();
    let selection = use_run().view(Refresh::Event, |session| session.selection.current());
    let has_message = use_run().view(Refresh::Event, |session| session.selected_flight().is_some());
    // The laboratory's tabs tell all but the note.
    let has_room = move || shared.has(Feature::Column) && !shared.shows(Part::Laboratory);
    let shows_message = move || shared.has(Feature::MessageDetails) && has_message.get();
    let shows_inspector =
        move || has_room() && shared.shows(Part::Inspector) && selection.get() != Selection::Nothing;
    let shows_selection = Memo::new(move |_| shows_message() || shows_inspector());
    let shows_checks =
        move || has_room() && !shows_selection.get() && shared.by_hand.read().checked.is_some();
    // Below a caption, the note would only repeat what the laboratory's inspector says, and push the data away.
    let is_explained_by_tab = move || {
        let screen = shared.screen.get();
        let has_tab = screen.mode == PageMode::Laboratory && screen.has(Feature::SidePanel);
        has_tab && screen.narration.is_caption() && matches!(selection.get(), Selection::Node(_))
    };
    let has_note = Memo::new(move |_| !shows_selection.get() && !shows_checks() && !is_explained_by_tab());
    view! {
        <div class="detail">
            <Show when=move || shared.has(Feature::MessageDetails)><SelectedMessage/></Show>
            <Footer has_note=Signal::from(has_note)/>
            <Show when=shows_checks><LastChecked/></Show>
            <Show when=shows_inspector><Inspector/></Show>
        </div>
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
    let go_back = move |_| dispatcher.send(LibraryMsg::ReturnToPlayScenario);
    let name = move || scenario.with(|scenario| scenario.names[scenario.current].clone());
    let is_for_newcomer = move || shared.has(Feature::LearnButton);
    let other_run = move || {
        view! {
            <h2 class="title">{name}</h2>
            <p class="other-run">
                <button class="link" type="button" on:click=go_back>{t!("Back to the first example")}</button>
                <AddServerButton/>
            </p>
            <LatencySlider/>
            <p class="about" hidden=move || !is_for_newcomer()>{t!("Raft keeps the same data on several servers, even when some of them fail.")}</p>
        }
    };
    view! {
        <header class="headline" class:about-raft=is_about_raft>
            <Show when=is_about_raft fallback=other_run>
                <h2 class="title">{t!("Raft keeps five servers in agreement.")}</h2>
                <p class="about" hidden=move || !is_for_newcomer()>{t!("It is the consensus algorithm inside etcd, Consul and CockroachDB.")}</p>
            </Show>
            <Show when=is_for_newcomer><LearnButton/></Show>
        </header>
    }
}

/// Adds a new server, where the members can be changed. All other changes are in the strip of a server.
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
