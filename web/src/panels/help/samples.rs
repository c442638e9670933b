//! The drawings of the legend. They use the shapes and the classes of the panels, so they look as the page does.

use leptos::prelude::*;
use mini_raft_presenter::graphics::entry::{EntryView, Mark};
use mini_raft_presenter::graphics::plane::Point;
use mini_raft_presenter::panels::help::strings::Sample;
use mini_raft_presenter::panels::stage::badge::sample_badge;
use mini_raft_presenter::panels::stage::shapes;
use mini_raft_presenter::stage_layout::messages_in_flight::{EntryLook, MessageShape};

use crate::panels::logs::equality_sign;
use crate::panels::stage::{ARROW_HEAD, CUT_CROSS, TIMER_RADIUS, TIMER_WIDTH, node_shapes, picture};
use crate::ui::Entry;

/// The area of a drawing, around its centre, and the widest badge in it.
const VIEW_BOX: &str = "-44 -22 88 44";
const BADGE_WIDTH_MAX: f64 = 86.0;
/// The distance between the centres of two servers, and of two messages.
const SERVER_DISTANCE: f64 = 42.0;
const MESSAGE_DISTANCE: f64 = 30.0;
/// The direction in which a row of messages has room for their noses.
const UPWARDS: Point = Point { x: 0.0, y: -1.0 };

const VALUES: &str = r#"<g class="node-text"><text class="node-value" x="-27">7</text><g data-agreement="behind"><text class="node-value">6</text></g><g data-agreement="disagrees"><text class="node-value" x="27">9</text></g></g>"#;
const COPY: &str = r#"<g class="message"><g data-hue="1" data-look="open"><rect class="copy" x="-35" y="-11" width="70" height="22" rx="5"/><text y="4.4" font-size="12.5">Oslo +2</text></g></g>"#;
const TINT: &str = r#"<g class="pictures"><path class="tint" d="M-44 -22H14L2 22H-44z"/><path class="crack" d="M14 -22L2 22"/></g>"#;
const REIGNS: &str = r#"<g class="time-sheet"><path data-look="reign" data-hue="1" d="M-40 -8h30v16h-30z"/><path data-look="gap" d="M-7 0H7"/><path data-look="reign" data-hue="2" d="M10 -8h30v16h-30z"/><text data-about="reign" x="-25" y="4">t1</text><text data-about="reign" x="25" y="4">t2</text></g>"#;

pub(super) fn draw(sample: Sample) -> AnyView {
    let committed = EntryView::new(1, Mark::Committed);
    let open = EntryView::new(1, Mark::Open);
    match sample {
        Sample::Leader | Sample::OldLeader => servers(&["leader"], sample),
        Sample::Timer => servers(&["follower"], sample),
        Sample::DownAndPaused => servers(&["down", "paused"], sample),
        Sample::Values => markup(VALUES.to_owned()),
        Sample::Count => badge(1),
        Sample::TwoCounts => badge(2),
        Sample::Copy => markup(COPY.to_owned()),
        Sample::LedLink => markup(format!(r#"<g class="link-line" data-hue="1">{}</g>"#, lane("", 0))),
        Sample::Tint => markup(TINT.to_owned()),
        Sample::CutLink => markup(format!(r#"<g class="link-line">{}</g>"#, lane("data-broken", 0))),
        Sample::OneWayCut => {
            let lanes = lane("data-broken", 0) + &lane("", 180);
            markup(format!(r#"<g class="link-line" data-cuts="one">{lanes}</g>"#))
        }
        Sample::Heartbeats => messages(&[MessageShape::Heartbeat, MessageShape::HeartbeatReply]),
        Sample::Entries => {
            messages(&[MessageShape::Entries { looks: vec![EntryLook::open(1); 2], count: 2 }])
        }
        Sample::VoteRequests => {
            messages(&[false, true].map(|pre_vote| MessageShape::VoteRequest { pre_vote }))
        }
        Sample::Replies => messages(&[
            MessageShape::VoteReply { pre_vote: false, granted: true },
            MessageShape::AppendReply { accepted: true },
            MessageShape::AppendReply { accepted: false },
        ]),
        Sample::Terms => entries(&[1, 2, 3].map(|term| EntryView::new(term, Mark::Committed))),
        Sample::Noop => entries(&[EntryView { is_noop: true, ..committed }]),
        Sample::Commit => entries(&[committed, open]),
        Sample::UnsyncedAndRemoved => {
            entries(&[EntryView { is_unsynced: true, ..open }, EntryView::new(1, Mark::Removed)])
        }
        Sample::Contradiction => {
            entries(&[1, 2].map(|term| EntryView { is_wrong: true, ..EntryView::new(term, Mark::Committed) }))
        }
        Sample::Safety => entries(&[
            EntryView { is_safe: Some(true), ..committed },
            EntryView { is_safe: Some(false), ..open },
        ]),
        Sample::Conflict => equality_sign(false).into_any(),
        Sample::Progress => view! { <i class="match-mark"></i><i class="next-mark"></i> }.into_any(),
        Sample::Reigns => markup(REIGNS.to_owned()),
    }
}

fn sheet(content: AnyView) -> AnyView {
    view! { <svg class="sample-sheet" viewBox=VIEW_BOX>{content}</svg> }.into_any()
}

fn markup(markup: String) -> AnyView {
    sheet(view! { <g inner_html=markup></g> }.into_any())
}

/// Returns where the item at this position stands in a centred row.
fn x_in_row(position: usize, count: usize, distance: f64) -> f64 {
    distance * (position as f64 - (count - 1) as f64 / 2.0)
}

/// Draws a server for each value of `data-shape`.
fn servers(states: &[&'static str], sample: Sample) -> AnyView {
    let server = |(position, state): (usize, &&'static str)| {
        let x = x_in_row(position, states.len(), SERVER_DISTANCE);
        let timer = (sample == Sample::Timer).then(|| {
            // Three quarters of the ring, which end at its top.
            let arc = format!("M{TIMER_RADIUS} 0A{TIMER_RADIUS} {TIMER_RADIUS} 0 1 1 0 -{TIMER_RADIUS}");
            view! { <path class="sample-timer" stroke-width=2.0 * TIMER_WIDTH d=arc></path> }
        });
        view! {
            <g class="nodes" data-hue="1" transform=format!("translate({x} 2) scale(0.33)")>
                <g
                    class="node"
                    data-hue="1"
                    data-shape=*state
                    data-deposed=(sample == Sample::OldLeader).then_some("true")
                >
                    {node_shapes()}
                </g>
                {timer}
            </g>
        }
    };
    sheet(states.iter().enumerate().map(server).collect_view().into_any())
}

fn badge(rows: usize) -> AnyView {
    sheet(view! { <g class="pictures">{picture(sample_badge(rows, BADGE_WIDTH_MAX))}</g> }.into_any())
}

/// Returns the markup of one direction of a link.
fn lane(attribute: &str, degrees: u32) -> String {
    format!(
        r#"<g class="lane" {attribute} transform="rotate({degrees})"><path class="lane-line" d="M-36 0H32"/><path class="lane-arrow" d="M38 0{ARROW_HEAD}"/><path class="lane-cross" d="{CUT_CROSS}"/></g>"#
    )
}

fn messages(row: &[MessageShape]) -> AnyView {
    let mut all = String::new();
    for (position, shape) in row.iter().enumerate() {
        let x = x_in_row(position, row.len(), MESSAGE_DISTANCE);
        all += &format!(
            r#"<g class="message" data-hue="1" transform="translate({x} 5)">{}{}</g>"#,
            shapes::draw_nose(shape, UPWARDS),
            shapes::draw(shape)
        );
    }
    markup(all)
}

fn entries(row: &[EntryView]) -> AnyView {
    row.iter().map(|entry| view! { <Entry view=entry.clone()/> }).collect_view().into_any()
}
