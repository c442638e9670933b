//! The story of the run. It reads downwards, and follows the present moment unless somebody reads another part.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::panels::events::story::{StoryLine, StoryView, story};
use mini_raft_presenter::shared::Micros;
use mini_raft_presenter::text::moment;
use web_sys::{Element, PointerEvent};

use crate::panels::intro::Intro;
use crate::state::{Refresh, effect, use_dispatcher, use_run, use_shared};
use crate::ui::{For, sentence};

/// A line counts as in sight if no more than this is hidden, in pixels. Positions are rounded.
const SLACK_PX: f64 = 4.0;

#[component]
pub fn Story() -> impl IntoView {
    let run = use_run();
    let scroller = NodeRef::<html::Div>::new();
    // While the reader has scrolled away from the present, or points at the lines, none of them may move.
    let has_scrolled_away = RwSignal::new(false);
    let is_pointed_at = RwSignal::new(false);
    let is_read = move || has_scrolled_away.get_untracked() || is_pointed_at.get_untracked();
    // The run, and the event with which its list begins.
    let listed = StoredValue::new((0, None));
    let view = run.view(Refresh::Text, move |session| {
        let (listed_run, first_event) = listed.get_value();
        let stays = is_read() && listed_run == session.run().id();
        let view = story(session, first_event.filter(|_| stays));
        listed.set_value((session.run().id(), view.lines.iter().find_map(|line| line.event)));
        view
    });

    let run_id = run.view(Refresh::Event, |session| session.run().id());
    effect(move || {
        run_id.get();
        has_scrolled_away.set(false);
    });
    // The notes of the last lines appear later than these, and need room too.
    let present = Memo::new(move |_| {
        let view = view.read();
        let last = view.lines.iter().rfind(|line| !line.is_coming);
        last.map(|line| (line.at_us, line.note.len()))
    });
    let followed_to = StoredValue::new(None);
    effect(move || {
        present.get();
        is_pointed_at.track();
        request_animation_frame(move || {
            if let Some(scroller) = scroller.try_get_untracked().flatten()
                && !is_read()
            {
                scroller
                    .set_scroll_top(scroller.scroll_top() + distance_to_present(&scroller).round() as i32);
                followed_to.set_value(Some(scroller.scroll_top()));
            }
        });
    });
    let on_scroll = move |_| {
        let Some(scroller) = scroller.get_untracked() else { return };
        // The page's own scrolling is reported a frame later, when there may be further lines.
        let is_by_reader = followed_to.get_value() != Some(scroller.scroll_top());
        followed_to.set_value(None);
        has_scrolled_away.set(is_by_reader && distance_to_present(&scroller).abs() > SLACK_PX);
    };
    let on_enter = move |event: PointerEvent| is_pointed_at.set(event.pointer_type() == "mouse");

    // A coming key moment brings new lines before it, which would push it out of sight.
    let follow_again = Callback::new(move |()| {
        has_scrolled_away.set(false);
        is_pointed_at.set(false);
    });

    let last_us = move || view.read().lines.last().map_or(0, |line| line.at_us);
    let time_length = move || moment(Micros(last_us())).len().to_string();
    let lines = move || view.read().lines.clone();
    view! {
        <div
            class="events-lines story"
            node_ref=scroller
            on:scroll=on_scroll
            on:pointerenter=on_enter
            on:pointerleave=move |_| is_pointed_at.set(false)
        >
            <Intro/>
            <p class="note" hidden=move || !view.read().has_earlier>"For earlier lines, go back on the timeline."</p>
            <p class="note" hidden=move || !view.read().lines.is_empty()>"There is nothing to tell yet."</p>
            <ol style=("--time-length", time_length)>
                <For each=lines key=identity let:line><Line view line on_key_moment=follow_again/></For>
            </ol>
            <p class="note" hidden=move || !view.read().has_later>"The story goes on."</p>
        </div>
    }
}

/// Returns how far the list must scroll down to show the last line of the past, in pixels. It is 0 if that is in sight.
fn distance_to_present(scroller: &Element) -> f64 {
    let selector = "li[data-past=true]:not(:has(+ [data-past=true]))";
    let Ok(Some(line)) = scroller.query_selector(selector) else { return -f64::from(scroller.scroll_top()) };
    let room = scroller.get_bounding_client_rect();
    let position = line.get_bounding_client_rect();
    if position.top() < room.top() {
        return position.top() - room.top();
    }
    (position.bottom() - room.bottom()).max(0.0)
}

/// What stays the same when the words of a line change. Its element stays too, and keeps the focus.
fn identity(line: &StoryLine) -> (u64, Option<u64>, Option<String>) {
    (line.at_us, line.event, line.event.is_none().then(|| line.text.clone()))
}

/// One line. A click goes to its moment.
#[component]
fn Line(view: Memo<StoryView>, line: StoryLine, on_key_moment: Callback<()>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let causes = use_shared().causes;
    let StoryLine { event, at_us, .. } = line;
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
    let go_there = move |_| {
        dispatcher.send(line.read_untracked().go_there());
        if event.is_none() {
            on_key_moment.run(());
        }
    };
    let is_selected = move || event.is_some() && causes.read().event == event;
    view! {
        <li
            data-past=move || (!line.read().is_coming).to_string()
            class=move || line.read().mark.name()
        >
            <button
                type="button"
                aria-current=move || is_selected().then_some("true")
                on:click=go_there
            >
                <time>{moment(Micros(at_us))}</time>
                <i aria-hidden="true" data-hue=move || line.read().rail></i>
                <span>
                    <span class="for-screen-readers" hidden=move || !line.read().is_coming>"Still to come: "</span>
                    {words}
                    {note}
                </span>
            </button>
        </li>
    }
}
