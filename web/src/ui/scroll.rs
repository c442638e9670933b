//! Scrolls a control into view when it appears, and says when the page goes on below its window.

use leptos::prelude::*;
use web_sys::Element;

use super::size::after_resize;
use crate::browser;

/// Scrolls just far enough to show this new element. On a phone, it would otherwise appear out of sight.
pub fn scroll_into_view(element: Element) {
    request_animation_frame(move || browser::reveal(&element));
}

/// A shadow above the pinned buttons, until the reader has scrolled to the end of the page.
#[component]
pub fn MoreBelow() -> impl IntoView {
    let bottom = RwSignal::new(None);
    let measure = move || {
        // A change of language may have removed the component since the last frame.
        bottom.try_set(browser::fold_height());
    };
    for name in ["scroll", "resize"] {
        let listener = window_event_listener_untyped(name, move |_| measure());
        on_cleanup(move || listener.remove());
    }
    if let Some(body) = document().body() {
        // What stands on the foot moves only after the foot has been measured.
        after_resize(body.into(), measure);
    }
    view! {
        <div class="more-below" hidden=move || bottom.get().is_none() style:bottom=move || bottom.get().map(|bottom| format!("{bottom}px"))></div>
    }
}
