//! The caption under the stage: one true statement at a time about what happens, why, and what the cluster waits for.
//!
//! The analysis of the run has the statements, the `narrator` chooses one, and `text::statement` words it. The caption
//! is not a live region, because screen readers already hear the same events from the presenter's `speech`. They hear
//! from the caption only that the cluster is stuck, and the story of a common question.

use gloo_timers::callback::Timeout;
use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::panels::caption::narrator::Narrator;
use mini_raft_presenter::panels::caption::view::{CaptionView, caption_view, caption_with};

use crate::browser;
use crate::state::{Refresh, use_run, use_shared};
use crate::ui::{explained_with, is_long, named};

/// How often the caption looks whether the user still reads about one of its terms, in milliseconds.
const HELD_MS: f64 = 250.0;

/// The caption. A statement stays long enough to be read, and for as long as the user reads about one of its terms. The
/// caption of a common question takes its place.
#[component]
pub fn Caption() -> impl IntoView {
    let element = NodeRef::<html::P>::new();
    let narrator = use_shared().narrator;
    // The narrator has missed all that happened while the page had no caption.
    narrator.set_value(Narrator::default());
    // The time to read a statement may end while nothing happens in the run, so a timer updates the caption then.
    let line_read = Trigger::new();
    let timer = StoredValue::new_local(None::<Timeout>);
    let view = use_run().view(Refresh::Event, move |session| {
        line_read.track();
        let is_reading_term =
            element.get_untracked().is_some_and(|caption| browser::is_term_in_use(&caption));
        let mut narrator = narrator.write_value();
        let now_ms = browser::now_ms();
        let line = narrator.update(session, now_ms, is_reading_term);
        let wait_ms = narrator.unread_ms(now_ms).or(is_reading_term.then_some(HELD_MS));
        timer.set_value(wait_ms.map(|ms| Timeout::new(ms.ceil() as u32, move || line_read.notify())));
        match session.faq_caption() {
            Some(caption) => caption_with(caption.to_owned(), caption, session.world()),
            None => caption_view(&line, narrator.announcement(), session),
        }
    });
    let announcement = Memo::new(move |_| view.read().announcement);
    view! {
        <div class="caption">
            <p node_ref=element data-tooltip-anchor="">{move || words(&view.read())}</p>
            <span class="for-screen-readers" aria-live="polite">{move || announcement.get()}</span>
        </div>
    }
}

fn words(view: &CaptionView) -> AnyView {
    explained_with(&view.text, &|literal| {
        let hue = view.servers.iter().find(|(name, _)| *name == literal).and_then(|(_, hue)| *hue);
        view! { <b translate="no" data-hue=hue class:long-literal=is_long(&literal)>{named(&literal)}</b> }
            .into_any()
    })
}
