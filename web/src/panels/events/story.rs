//! Shows the *story*: a short account of the run, with a line for each important event, the oldest at the top. A click
//! on a line goes to its moment.
//!
//! Most of this file decides how the list scrolls:
//!
//! - Usually it follows the run, and keeps the last line of the past in sight.
//! - While the reader has scrolled away, or the mouse is over the list, it does not move.
//! - A clicked line keeps its place on the screen, even if the jump adds lines above it, until the run plays or the
//!   reader scrolls.
//!
//! The list follows again when a new *reading* begins: when another run opens, or the user acts or jumps in time.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::panels::events::story::{StoryLine, StoryView, story};
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::shared::Micros;
use mini_raft_presenter::text::moment;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, MouseEvent, PointerEvent};

use crate::browser;
use crate::panels::intro::Intro;
use crate::state::{Refresh, effect, use_dispatcher, use_run};
use crate::ui::{For, sentence, watch_size};

/// A line counts as in sight if no more than this is hidden, in pixels. Positions are rounded.
const SLACK_PX: f64 = 4.0;
/// How far the mark of the present reaches below its line.
const MARK_PX: f64 = 5.0;

/// The line that the reader has clicked. It keeps its place, although a coming key moment brings new lines before it.
#[derive(Clone)]
struct ClickedLine {
    element: Element,
    /// Its distance from the top of the visible part, in pixels.
    top: f64,
    /// The stretch of reading that the click begins.
    reading: (u64, u64),
}

#[component]
pub fn Story() -> impl IntoView {
    let run = use_run();
    let scroller = NodeRef::<html::Div>::new();
    // While the reader has scrolled away from the present, or points at the lines, none of them may move.
    let has_scrolled_away = RwSignal::new(false);
    let is_pointed_at = RwSignal::new(false);
    let is_read = move || has_scrolled_away.get_untracked() || is_pointed_at.get_untracked();
    let clicked = StoredValue::new_local(None::<ClickedLine>);
    // The reading, and the event with which its list begins.
    let listed = StoredValue::new(((0, 0), None));
    let view = run.view(Refresh::Text, move |session| {
        let (listed_reading, first_event) = listed.get_value();
        let stays = is_read() && listed_reading == reading(session);
        let view = story(session, first_event.filter(|_| stays));
        listed.set_value((reading(session), view.lines.iter().find_map(|line| line.event)));
        view
    });

    let reading = run.view(Refresh::Event, reading);
    let is_playing = run.view(Refresh::Event, |session| session.player.is_playing());
    effect(move || {
        let reading = reading.get();
        has_scrolled_away.set(false);
        if clicked.get_value().is_none_or(|line| line.reading != reading) {
            clicked.set_value(None);
            is_pointed_at.set(false);
        }
    });
    effect(move || {
        if is_playing.get() {
            clicked.set_value(None);
        }
    });
    // The notes of the last lines appear later than these, and need room too.
    let present = Memo::new(move |_| {
        let view = view.read();
        let last = view.lines.iter().rfind(|line| !line.is_coming);
        last.map(|line| (line.at_us, line.note.len()))
    });
    let followed_to = StoredValue::new(None);
    let scroll = move || {
        let Some(scroller) = scroller.try_get_untracked().flatten() else { return };
        let distance = match clicked.get_value().filter(|line| line.element.is_connected()) {
            Some(line) => make_room_for(&line, &scroller),
            None if is_read() => return,
            None => {
                set_length(&scroller, 0.0);
                distance_to_present(&scroller)
            }
        };
        scroller.set_scroll_top(scroller.scroll_top() + distance.round() as i32);
        followed_to.set_value(Some(scroller.scroll_top()));
    };
    effect(move || {
        present.get();
        is_pointed_at.track();
        request_animation_frame(scroll);
    });
    let on_scroll = move |_| {
        let Some(scroller) = scroller.get_untracked() else { return };
        // The page's own scrolling is reported a frame later, when there may be further lines.
        if followed_to.get_value() == Some(scroller.scroll_top()) {
            return;
        }
        followed_to.set_value(None);
        clicked.set_value(None);
        has_scrolled_away.set(distance_to_present(&scroller).abs() > SLACK_PX);
        // The pointer is only here for its wheel.
        is_pointed_at.set(false);
    };
    let on_move = move |event: PointerEvent| {
        if event.pointer_type() == "mouse" && !is_pointed_at.get_untracked() {
            is_pointed_at.set(true);
        }
    };
    let on_click = Callback::new(move |event: MouseEvent| {
        let Some(scroller) = scroller.get_untracked() else { return };
        let Ok(Some(element)) = event_target::<Element>(&event).closest("li") else { return };
        let top = top_in(&scroller, &element);
        let (run_id, interventions) = reading.get_untracked();
        clicked.set_value(Some(ClickedLine { element, top, reading: (run_id, interventions + 1) }));
        request_animation_frame(move || browser::reveal_stage_above(&scroller));
    });

    let last_us = move || view.read().lines.last().map_or(0, |line| line.at_us);
    let time_length = move || moment(Micros(last_us())).len().to_string();
    let lines = move || view.read().lines.clone();
    // This is called before the new lines are painted, so the clicked one is never seen in another place.
    let on_resize = move |_, _| scroll();
    view! {
        <div
            class="events-lines story"
            node_ref=scroller
            on:scroll=on_scroll
            on:pointermove=on_move
            on:pointerleave=move |_| is_pointed_at.set(false)
        >
            <Intro/>
            <p class="note" hidden=move || !view.read().has_earlier>"For earlier lines, go back on the timeline."</p>
            <p class="note" hidden=move || !view.read().lines.is_empty()>"There is nothing to tell yet."</p>
            <ol class="items" style=("--time-length", time_length) use:watch_size=on_resize>
                <For each=lines key=identity let:line><Line view line on_click/></For>
            </ol>
            <p class="note" hidden=move || !view.read().has_later>"The story goes on."</p>
        </div>
    }
}

/// Identifies a stretch of reading. It ends when another run opens, and when the reader acts or jumps in time.
fn reading(session: &PageSession) -> (u64, u64) {
    (session.run().id(), session.intervention_count)
}

/// Returns how far the list must scroll down to put a line back in its place, and makes it long enough for that.
fn make_room_for(line: &ClickedLine, scroller: &Element) -> f64 {
    let distance = top_in(scroller, &line.element) - line.top;
    set_length(scroller, f64::from(scroller.scroll_top() + scroller.client_height()) + distance);
    distance
}

/// Makes the list at least this long, in pixels.
fn set_length(scroller: &Element, length: f64) {
    // The page's Content-Security-Policy forbids the attribute `style`, but not its properties.
    let style = HtmlElement::style(scroller.unchecked_ref());
    let _ = style.set_property("--length", &format!("{}px", length.round() as i32));
}

fn top_in(scroller: &Element, line: &Element) -> f64 {
    line.get_bounding_client_rect().top() - scroller.get_bounding_client_rect().top()
}

/// Returns how far the list must scroll down to show the last line of the past, in pixels. It is 0 if that is in sight.
fn distance_to_present(scroller: &Element) -> f64 {
    let selector = "li:has([aria-current])";
    let Ok(Some(line)) = scroller.query_selector(selector) else { return -f64::from(scroller.scroll_top()) };
    let room = scroller.get_bounding_client_rect();
    let position = line.get_bounding_client_rect();
    if position.top() < room.top() {
        return position.top() - room.top();
    }
    (position.bottom() + MARK_PX - room.bottom()).max(0.0)
}

/// What stays the same when the words of a line change. Its element stays too, and keeps the focus.
fn identity(line: &StoryLine) -> (u64, Option<u64>, Option<String>) {
    (line.at_us, line.event, line.event.is_none().then(|| line.text.clone()))
}

/// One line. A click goes to its moment.
#[component]
fn Line(view: Memo<StoryView>, line: StoryLine, on_click: Callback<MouseEvent>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let StoryLine { at_us, is_translated, .. } = line;
    let line = Memo::new(move |_| {
        let view = view.read();
        let from = view.lines.partition_point(|other| other.at_us < at_us);
        let same = view.lines[from..].iter().find(|other| identity(other) == identity(&line));
        same.unwrap_or(&line).clone()
    });
    let words = move || {
        let StoryLine { subject: (name, hue), text, .. } = line.get();
        let subject = (!name.is_empty()).then(|| view! { <b translate="no" data-hue=hue>{name}</b> });
        (subject, sentence(text))
    };
    let note = move || {
        let StoryLine { note, is_note_coming, .. } = line.get();
        (!note.is_empty()).then(|| view! { <small class:coming=is_note_coming>{sentence(note)}</small> })
    };
    let go_there = move |event| {
        on_click.run(event);
        dispatcher.send(line.read_untracked().go_there());
    };
    let is_present = move || view.read().lines.iter().rfind(|line| !line.is_coming) == Some(&*line.read());
    view! {
        <li
            data-past=move || (!line.read().is_coming).to_string()
            class=move || line.read().mark.name()
        >
            <button
                type="button"
                aria-current=move || is_present().then_some("time")
                on:click=go_there
            >
                <time>{moment(Micros(at_us))}</time>
                <i aria-hidden="true" data-hue=move || line.read().rail></i>
                <span lang=is_translated.then(browser::language)>
                    <span class="for-screen-readers" lang="en" hidden=move || !line.read().is_coming>"Still to come: "</span>
                    {words}
                    {note}
                </span>
            </button>
        </li>
    }
}
