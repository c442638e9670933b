//! The card that explains what goes wrong without a rule, and shows the search for another run.

use leptos::prelude::*;
use mini_raft_presenter::msg::{CounterexampleMsg, Msg};
use mini_raft_presenter::panels::counterexample::view::{
    CounterexampleView, SearchView, StepView, counterexample_view,
};
use mini_raft_presenter::text::count;
use mini_raft_presenter::{t, trn};

use super::faq::WalkthroughButtons;
use crate::browser;
use crate::state::{Dialog, Refresh, effect, use_dialogs, use_dispatcher, use_run};
use crate::ui::{EnglishNote, Glyph, Icon, Show, explained, sentence};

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
                <WalkthroughButtons/>
                <button class="square" type="button" aria-label=t!("Close") title=t!("The run stays") on:click=leave>
                    <Icon glyph=Glyph::Close/>
                </button>
                <h2 id="case-title">{move || view.read().title.clone()}</h2>
            </header>
            <div class="lesson-say">
                <p>{move || explained(&view.read().rule)}" "<b>{move || view.read().rule_is_off.clone()}</b></p>
                <Show when=move || is_searching.get()><Search search/></Show>
            </div>
            <Explanation view/>
        </section>
    }
}

/// One moment of the run. A click leads there.
#[component]
fn Step(step: StepView, is_current: Signal<bool>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let StepView { at, say, is_english, verdict, show_msg } = step;
    let go = move |_| {
        browser::reveal_stage();
        dispatcher.send(show_msg.clone());
    };
    view! {
        <li class:current=is_current>
            <button class="box" type="button" on:click=go>
                <small>{at}</small>" "
                <span lang=is_english.then_some("en")>{sentence(say)}</span>
                {(!verdict.is_empty()).then(|| view! { " "<b>{sentence(verdict)}</b> })}
            </button>
            {is_english.then(EnglishNote)}
        </li>
    }
}

#[component]
pub fn CounterexampleButton() -> impl IntoView {
    let view = use_view();
    let dispatcher = use_dispatcher();
    let go_on = move |_| {
        browser::reveal_stage();
        let next = view.read_untracked().next.clone();
        if let Some((_, msg)) = next {
            dispatcher.send(msg);
        }
    };
    let label = move || view.read().next.as_ref().map_or(t!("See it break"), |(label, _)| *label);
    let has_no_run = move || view.read().next.is_none();
    view! { <button class="case-next primary" type="button" disabled=has_no_run on:click=go_on>{label}</button> }
}

/// The steps of the run.
#[component]
fn Explanation(view: Memo<CounterexampleView>) -> impl IntoView {
    let steps = Memo::new(move |_| view.read().steps.clone());
    let is_broken = use_run().view(Refresh::Event, |session| {
        session.counterexample().is_some_and(|case| case.is_broken(session.run()))
    });
    // The last step says what has just broken. The stage wins where the window has no room for both.
    effect(move || {
        if is_broken.get() {
            request_animation_frame(|| {
                browser::reveal_first(".case-cards > li:last-child");
                browser::reveal_stage();
            });
        }
    });
    let number =
        use_run().view(Refresh::Event, |session| session.walkthrough_position().unwrap_or_default().number);
    let step_view =
        move |(own, step)| view! { <Step step is_current=Signal::derive(move || number.get() == own)/> };
    view! {
        <div class="details">
            <div class="lesson-now" data-details="">
                <OtherRuns view/>
                <Show when=move || view.read().is_changed>
                    <p>{t!("You have changed this run, so the explanation no longer applies.")}</p>
                </Show>
                <ol class="items case-cards">{move || (1_usize..).zip(steps.get()).map(step_view).collect_view()}</ol>
            </div>
        </div>
    }
}

#[component]
fn OtherRuns(view: Memo<CounterexampleView>) -> impl IntoView {
    let send = use_send();
    let has_run = move || !view.read().steps.is_empty();
    view! {
        <div class="buttons case-more" role="group" aria-label=t!("More about this rule")>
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
                title=t!("Search for another run that goes wrong")
                hidden=move || !view.read().can_search
                disabled=move || view.read().search.as_ref().is_some_and(|search| search.is_running)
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
    let began_ms = browser::now_ms();
    let runs_before = search.read_untracked().runs;
    let status = Memo::new(move |_| search.read().status.clone());
    // The numbers change many times a second, so they stand outside the live region.
    let progress = move || {
        let SearchView { runs, is_running, .. } = *search.read();
        let seconds = (browser::now_ms() - began_ms) / 1_000.0;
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
        <div class="box setting case-search">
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
