//! The odds: the results of a thousand possible futures of the current moment. The user can open each future as a
//! branch.

#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_presenter::msg::{Msg, OddsMsg};
use mini_raft_presenter::panels::odds::chart::{BarView, ChartView, Pick};
use mini_raft_presenter::panels::odds::strings;
use mini_raft_presenter::panels::odds::view::{OddsView, odds};
use mini_raft_presenter::session::odds::FUTURES;

use crate::state::{Dialog, Refresh, use_dialogs, use_dispatcher, use_run};
use crate::ui::{EnglishNote, InEnglish, Modal, OnceCaughtUp, explained};

/// The size of a chart, in units of the SVG.
const WIDTH: f64 = 300.0;
const HEIGHT: f64 = 64.0;
/// The minimum height of a bar, so that a single future of a thousand is visible.
const BAR_MIN: f64 = 2.0;
/// The gap between two bars, and the minimum width of one.
const BAR_GAP: f64 = 1.0;
const BAR_WIDTH_MIN: f64 = 1.0;

/// The dialog. The simulation of futures starts when the dialog opens,
/// and stops when it closes.
#[component]
pub fn Odds() -> impl IntoView {
    view! {
        <InEnglish>
            <Modal name="odds" title="Odds" dialog=Dialog::Odds>
                <EnglishNote/>
                <OnceCaughtUp><Simulation/></OnceCaughtUp>
            </Modal>
        </InEnglish>
    }
}

#[component]
fn Simulation() -> impl IntoView {
    let dispatcher = use_dispatcher();
    dispatcher.send(OddsMsg::Start);
    on_cleanup(move || dispatcher.send(OddsMsg::Stop));
    view! { <Futures view=use_run().view(Refresh::Event, odds)/> }
}

/// The progress of the simulation of futures, a button that stops or repeats it, and the charts of the results so far.
#[component]
fn Futures(#[prop(into)] view: Signal<OddsView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let count = move || view.read().count;
    let toggle = move |_| {
        let msg = if view.read().is_running { OddsMsg::Stop } else { OddsMsg::Start };
        dispatcher.send(Msg::Odds(msg));
    };
    let charts = move || {
        let charts = view.read().charts.clone();
        charts.into_iter().map(|chart| view! { <Chart chart/> }).collect_view()
    };
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="" data-odds="" data-count=count>
            <p>{move || explained(&view.read().about)}</p>
            <p class="buttons odds-progress">
                <progress aria-label="Futures looked at" max=FUTURES value=count></progress>
                <span>{move || strings::progress(count())}</span>
                <button type="button" on:click=toggle>
                    {move || if view.read().is_running { "Stop" } else { "Look again" }}
                </button>
            </p>
            <p class="error" role="alert">{move || view.read().error.clone()}</p>
            <div class="odds-charts">{charts}</div>
            <p class="note">{strings::NOTE}</p>
        </div>
    }
}

/// A histogram of one result over all futures. Each pick is a button that opens one future as a branch.
#[component]
fn Chart(chart: ChartView) -> impl IntoView {
    let ChartView { name, title, summary, bars, ends: [least, most], picks } = chart;
    let open = use_open();
    // The drawing is hidden from screen readers. The text describes it, and buttons open the futures with the least,
    // the middle and the greatest value.
    let drawing = (!bars.is_empty()).then(|| {
        view! {
            <div class="note odds-drawing">
                <svg viewBox=format!("0 0 {WIDTH:.0} {HEIGHT:.0}") preserveAspectRatio="none" aria-hidden="true">
                    {bars.into_iter().map(|bar| view! { <Bar bar/> }).collect_view()}
                </svg>
                <small>{least}</small>
                <small>{most}</small>
            </div>
        }
    });
    let pick = move |Pick { label, seed }| {
        view! { <button type="button" data-seed=seed on:click=move |_| open(seed)>{label}</button> }
    };
    let picks = (!picks.is_empty()).then(|| {
        view! {
            <p class="buttons odds-picks">
                <span class="note">"See it happen, as a branch:"</span>
                {picks.into_iter().map(pick).collect_view()}
            </p>
        }
    });
    view! {
        <section data-chart=name>
            <h3>{explained(title)}</h3>
            <p>{explained(summary)}</p>
            {drawing}
            {picks}
        </section>
    }
}

/// A bar of a histogram, whose place and size are given as fractions of the chart. A click opens one of its futures.
#[component]
fn Bar(bar: BarView) -> impl IntoView {
    let open = use_open();
    let BarView { left, width, height, label, seed, .. } = bar;
    let height = (height * HEIGHT).max(BAR_MIN);
    let width = (width * WIDTH - BAR_GAP).max(BAR_WIDTH_MIN);
    let position = [left * WIDTH + BAR_GAP / 2.0, HEIGHT - height, width, height];
    let [x, y, width, height] = position.map(|number| format!("{number:.1}"));
    view! {
        <rect data-seed=seed x=x y=y width=width height=height on:click=move |_| open(seed)>
            <title>{label}</title>
        </rect>
    }
}

/// Returns a function that opens the future with this seed and closes the dialog.
fn use_open() -> impl Fn(u64) + Copy + 'static {
    let dialogs = use_dialogs();
    let dispatcher = use_dispatcher();
    move |seed| {
        dispatcher.send(OddsMsg::Open(seed));
        dialogs.close();
    }
}
