//! Starts the page.

use leptos::mount::mount_to_body;
use leptos::prelude::*;

use crate::browser::{self, Connection, ServingNode, use_connection};
use crate::frame_loop;
use crate::keyboard;
use crate::model::fragment;
use crate::msg::Wish;
use crate::panels::author::Author;
use crate::panels::compare::Compare;
use crate::panels::connecting::Connecting;
use crate::panels::course::Course;
use crate::panels::handout::Handout;
use crate::panels::help::Help;
use crate::panels::logs::Logs;
use crate::panels::odds::Odds;
use crate::panels::rules::Rules;
use crate::panels::scenarios::Scenarios;
use crate::panels::share::Share;
use crate::panels::sidebar::Side;
use crate::panels::sign_in::SignIn;
use crate::panels::stage::Stage;
use crate::panels::timeline::Timeline;
use crate::panels::top_bar::Top;
use crate::session::PageSession;
use crate::state::{
    Choices, Refresh, RunHandle, SharedViews, WishQueue, keep_progress, mark_page, use_choices, use_run,
    use_wishes,
};

/// Mounts the page in the document's body, once it is known whether a cluster node has served it. That decides what the
/// page shows.
pub fn start() {
    console_error_panic_hook::set_once();
    browser::once_node_is_known(mount);
}

fn mount(node: RwSignal<Option<ServingNode>>) {
    mount_to_body(move || {
        let choices = Choices::remembered();
        choices.keep();
        let wishes = WishQueue::default();
        let connection = Connection::new(node, wishes);
        let run = RunHandle::new(PageSession::new(choices.speed.get_untracked()));
        if let Some(watch) = connection.wish_to_watch().filter(|_| !address_names_a_run()) {
            run.update(|session| session.grant(watch));
        }
        keep_progress(run, choices);
        provide_context(choices);
        provide_context(wishes);
        provide_context(connection);
        provide_context(run);
        provide_context(SharedViews::new(run, choices));
        if let Some(start) = document().get_element_by_id("start") {
            start.remove();
        }
        let news = RwSignal::new(String::new());
        frame_loop::start(run, wishes, choices, connection, news);
        follow_layout(choices);
        browser::follow_focus();
        keyboard::listen();
        view! { <Page news/> }
    });
}

/// The whole page. Screen readers announce each new text in `news`.
#[component]
fn Page(news: RwSignal<String>) -> impl IntoView {
    let is_awaited = use_run().view(Refresh::Event, |session| session.awaited_node().is_some());
    let is_locked = use_connection().is_locked;
    // Once the page is visible, it stays. Otherwise a click could hit something that has just replaced its target.
    let is_known = Memo::new(move |before: Option<&bool>| {
        let is_known = !is_awaited.get() || is_locked.get();
        is_known || before == Some(&true)
    });
    open_files(is_known);
    view! {
        <Show when=move || is_known.get() fallback=Connecting>
            <div class="page">
                <Top/>
                <Stage/>
                <div class="sheet">
                    <Logs/>
                    <Side/>
                </div>
                <Timeline/>
                <Author/>
                <Compare/>
                <Course/>
                <Help/>
                <Odds/>
                <Rules/>
                <Scenarios/>
                <Share/>
                <SignIn/>
                <Handout/>
                <p class="for-screen-readers" aria-live="polite">{news}</p>
            </div>
        </Show>
    }
}

/// Applies the layout that the fragment of the page's URL names, now and whenever the fragment changes.
fn follow_layout(choices: Choices) {
    let apply = move || {
        let address = browser::fragment();
        let parsed = fragment::parse(&address).and_then(Result::ok).unwrap_or_default();
        choices.embedded.set(parsed.panels.is_some());
        if parsed.projector {
            choices.projector.set(true);
        }
        let panels = parsed.panels.map(|panels| panels.join(" ")).filter(|panels| !panels.is_empty());
        mark_page("data-embed", panels.as_deref());
    };
    apply();
    window_event_listener_untyped("hashchange", move |_| apply());
}

/// Whether the page's URL names a run. The page of a node then shows that run instead of its cluster.
fn address_names_a_run() -> bool {
    fragment::parse(&browser::fragment()).is_some_and(|it| it.is_ok_and(|it| it.scenario.is_some()))
}

/// Opens the files that the user chooses or drops while the panels are visible.
fn open_files(is_visible: Memo<bool>) {
    let (wishes, choices) = (use_wishes(), use_choices());
    browser::on_file(move |name, text| {
        if is_visible.get_untracked() {
            // These dialogs have the buttons for files, and would cover the result.
            choices.scenarios_open.set(false);
            choices.course_open.set(false);
            wishes.send(match text {
                Ok(text) => Wish::OpenFile { name, text },
                Err(cause) => Wish::RefuseFile { name, cause },
            });
        }
    });
}
