//! Starts the page.

use leptos::mount::mount_to_body;
use leptos::prelude::*;
use wasm_bindgen::closure::Closure;

use crate::browser;
use crate::driver;
use crate::keyboard;
use crate::model::fragment;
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
use crate::panels::side::Side;
use crate::panels::sign_in::SignIn;
use crate::panels::stage::Stage;
use crate::panels::timeline::Timeline;
use crate::panels::top::Top;
use crate::session::PageSession;
use crate::state::{Choices, Refresh, RunHandle, SharedViews, WishQueue, use_run};
use crate::wish::{ClusterReply, LessonWish, Wish};

/// Mounts the page in the document's body, once it is known whether a cluster node has served it. That decides what the
/// page shows.
pub fn start() {
    console_error_panic_hook::set_once();
    browser::once_known(&Closure::once_into_js(mount));
}

fn mount() {
    mount_to_body(|| {
        let choices = Choices::remembered();
        choices.keep();
        let wishes = WishQueue::default();
        let run = RunHandle::new(PageSession::new(choices.speed.get_untracked()));
        if let Some(watch) = cluster_of_the_page() {
            run.update(|session| session.grant(watch));
        }
        let progress = choices.lessons.get_untracked();
        run.update(|session| session.grant(Wish::Lesson(LessonWish::Restore(progress))));
        provide_context(choices);
        provide_context(wishes);
        provide_context(run);
        provide_context(SharedViews::new(run, choices));
        if let Some(start) = document().get_element_by_id("start") {
            start.remove();
        }
        let news = RwSignal::new(String::new());
        driver::start(run, wishes, choices, news);
        follow_address(wishes, choices);
        hear_cluster(wishes);
        keyboard::listen();
        view! { <Page news/> }
    });
}

/// The whole page. Screen readers announce each new text in `news`.
#[component]
fn Page(news: RwSignal<String>) -> impl IntoView {
    let is_awaited = use_run().view(Refresh::Event, |session| session.awaited_node().is_some());
    let is_locked = browser::follow("mini-raft-lock", browser::locked);
    // Once the page is visible, it stays. Otherwise a click could hit something that has just replaced its target.
    let is_known = Memo::new(move |before: Option<&bool>| {
        let is_known = !is_awaited.get() || is_locked.get();
        is_known || before == Some(&true)
    });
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

/// Opens the run that the fragment of the page's URL names, now and whenever the fragment changes.
fn follow_address(wishes: WishQueue, choices: Choices) {
    let open = move || {
        let address = browser::fragment();
        let parsed = fragment::parse(&address).and_then(Result::ok).unwrap_or_default();
        choices.embedded.set(parsed.panels.is_some());
        if parsed.projector {
            choices.projector.set(true);
        }
        browser::embed(&parsed.panels.map(|panels| panels.join(" ")).unwrap_or_default());
        wishes.send(Wish::OpenLink(address));
    };
    open();
    window_event_listener_untyped("hashchange", move |_| open());
}

/// Returns the wish to watch the cluster of the node that has served the page. `None` if no node has, or if the page's
/// URL names a run.
fn cluster_of_the_page() -> Option<Wish> {
    let (node, address) = (browser::node(), browser::fragment());
    let names_a_run = fragment::parse(&address).is_some_and(|it| it.is_ok_and(|it| it.scenario.is_some()));
    (!node.is_empty() && !names_a_run).then(|| Wish::Watch { by: node, chaos: browser::chaos() })
}

/// Passes the events of the watched cluster, and the results of requests to it, on to the session.
fn hear_cluster(wishes: WishQueue) {
    window_event_listener_untyped("mini-raft-heard", move |_| wishes.send(Wish::Hear(browser::heard())));
    let answered = move |_| {
        let answer = browser::answer();
        let mut parts = answer.splitn(6, '\n');
        let mut next = || parts.next().unwrap_or_default();
        wishes.send(Wish::ClusterReply(ClusterReply {
            number: next().parse().unwrap_or_default(),
            status: next().parse().unwrap_or_default(),
            by: next().to_owned(),
            index: next().parse().unwrap_or_default(),
            took_us: next().parse().unwrap_or_default(),
            text: next().to_owned(),
        }));
    };
    window_event_listener_untyped("mini-raft-answer", answered);
}
