//! The card that explains what goes wrong without a rule, and shows the search for another run.

use leptos::prelude::*;
use mini_raft_presenter::msg::{CounterexampleMsg, Msg};
use mini_raft_presenter::panels::counterexample::view::{
    CounterexampleView, ExplanationCardView, SearchView, counterexample_view,
};
use mini_raft_presenter::text::count;
use mini_raft_presenter::{t, trn};

use crate::browser;
use crate::state::{Dialog, Refresh, effect, use_dialogs, use_dispatcher, use_run};
use crate::ui::{EnglishNote, Show, explained, sentence};

/// Gives the card and its button their view.
pub fn provide_counterexample() {
    provide_context(
        use_run().view(Refresh::Event, |session| counterexample_view(session).unwrap_or_default()),
    );
}

fn use_view() -> Memo<CounterexampleView> {
    expect_context()
}

/// The card. The page's address is then the link to the counterexample.
#[component]
pub fn Counterexample() -> impl IntoView {
    let view = use_view();
    let link = Memo::new(move |_| view.read().link.clone());
    effect(move || {
        let link = link.get();
        if !link.is_empty() {
            browser::show_link(&link);
        }
    });
    let send = use_send();
    let dialogs = use_dialogs();
    let is_searching = Memo::new(move |_| view.read().search.is_some());
    let search = Signal::derive(move || view.read().search.clone().unwrap_or_default());
    let leave = move |_| send(CounterexampleMsg::Leave);
    view! {
        <section class="card lesson case" aria-labelledby="case-title">
            <header>
                <button class="link" type="button" aria-haspopup="dialog" on:click=move |_| dialogs.open(Dialog::Rules)>
                    {t!("All rules")}
                </button>
                <button class="square" type="button" aria-label=t!("Close") title=t!("The run stays") on:click=leave>
                    "✕"
                </button>
                <h2 id="case-title">{move || view.read().title.clone()}</h2>
            </header>
            <div class="lesson-say">
                <p>{move || explained(&view.read().rule)}</p>
                <Show when=move || is_searching.get()><Search search/></Show>
            </div>
            <Explanation view/>
        </section>
    }
}

/// One of the three sentences that explain the run. A click leads to its moment.
#[component]
fn Card(card: ExplanationCardView) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let ExplanationCardView { title, at, lines, labels, begins_in_english, show_msg } = card;
    let go = move |_| dispatcher.send(show_msg.clone());
    let lines = lines.into_iter().enumerate().map(|(position, line)| {
        let is_english = begins_in_english && position == 0;
        let label = labels.get(position).map(|label| view! { <b>{*label}</b>" " });
        view! { <span lang=is_english.then_some("en")>{label}{sentence(line)}</span> }
    });
    view! {
        <li>
            <button type="button" on:click=go>
                <b>{sentence(title)}</b>
                <small>{at}</small>
                {lines.collect_view()}
            </button>
            {begins_in_english.then(EnglishNote)}
        </li>
    }
}

#[component]
pub fn CounterexampleButton() -> impl IntoView {
    let view = use_view();
    let send = use_send();
    let dispatcher = use_dispatcher();
    let has_run = move || !view.read().cards.is_empty();
    let go_on = move |_| {
        browser::reveal_stage();
        match view.read_untracked().next.clone() {
            Some((_, msg)) => dispatcher.send(msg),
            None => send(CounterexampleMsg::GoBefore),
        }
    };
    let next = move || view.read().next.as_ref().map_or(t!("Once more"), |(name, _)| *name);
    view! { <button class="case-next primary" type="button" disabled=move || !has_run() on:click=go_on>{next}</button> }
}

/// The steps of the explanation.
#[component]
fn Explanation(view: Memo<CounterexampleView>) -> impl IntoView {
    let cards = Memo::new(move |_| view.read().cards.clone());
    let is_broken = use_run().view(Refresh::Event, |session| {
        session.counterexample().is_some_and(|case| case.is_broken(session.run()))
    });
    // The last card says what has just broken. The stage wins where the window has no room for both.
    effect(move || {
        if is_broken.get() {
            request_animation_frame(|| {
                browser::reveal_first(".case-cards > li:last-child");
                browser::reveal_stage();
            });
        }
    });
    view! {
        <div class="details">
            <div class="lesson-now" data-details="">
                <OtherRuns view/>
                <ol class="case-cards">{move || cards.get().into_iter().map(|card| view! { <Card card/> }).collect_view()}</ol>
            </div>
        </div>
    }
}

#[component]
fn OtherRuns(view: Memo<CounterexampleView>) -> impl IntoView {
    let send = use_send();
    let has_run = move || !view.read().cards.is_empty();
    view! {
        <div class="case-more" role="group" aria-label=t!("More about this rule")>
            <button
                type="button"
                title=t!("The same steps with the rule, side by side")
                disabled=move || !has_run()
                on:click=move |_| send(CounterexampleMsg::Compare)
            >
                {t!("Keep the rule")}
            </button>
            <button
                type="button"
                title=move || if view.read().is_only_slow { t!("To a random search, this looks the same as a slow cluster") } else { t!("Search for another run that goes wrong") }
                disabled=move || view.read().is_only_slow || view.read().search.as_ref().is_some_and(|search| search.is_running)
                on:click=move |_| send(CounterexampleMsg::Search)
            >
                {t!("Find another")}
            </button>
        </div>
    }
}

/// The status of the search for another run that goes wrong: how many runs it has tried, how fast, and a button to
/// stop.
#[component]
fn Search(search: Signal<SearchView>) -> impl IntoView {
    // Keeps the rate finite at the very start.
    const SECONDS_MIN: f64 = 0.1;
    let send = use_send();
    let now = || window().performance().map_or(0.0, |clock| clock.now());
    let began_ms = now();
    let runs_before = search.read_untracked().runs;
    let status = Memo::new(move |_| search.read().status.clone());
    // The numbers change many times a second, so they stand outside the live region.
    let progress = move || {
        let SearchView { runs, is_running, .. } = *search.read();
        let seconds = (now() - began_ms) / 1_000.0;
        let rate = runs.saturating_sub(runs_before) as f64 / seconds.max(SECONDS_MIN);
        is_running.then(|| {
            (
                " ",
                trn!(
                    "1 run, {rate} a second",
                    "{runs} runs, {rate} a second",
                    runs,
                    runs = count(runs),
                    rate = count(rate as u64)
                ),
            )
        })
    };
    view! {
        <div class="case-search">
            <span><span role="status">{move || status.get()}</span>{progress}</span>
            <button
                type="button"
                hidden=move || !search.read().is_running
                on:click=move |_| send(CounterexampleMsg::StopSearch)
            >
                {t!("search" => "Stop")}
            </button>
        </div>
    }
}

/// Returns a function that sends a request about the counterexample.
fn use_send() -> impl Fn(CounterexampleMsg) + Copy + Send + Sync + 'static {
    let dispatcher = use_dispatcher();
    move |msg| dispatcher.send(Msg::Counterexample(msg))
}
