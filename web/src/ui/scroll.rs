//! Scrolls a control into view when it appears.

use leptos::prelude::request_animation_frame;
use web_sys::{Element, ScrollIntoViewOptions, ScrollLogicalPosition};

/// Scrolls just far enough to show this new element. On a phone, it would otherwise appear out of sight.
pub fn scroll_into_view(element: Element) {
    request_animation_frame(move || {
        let nearest = ScrollIntoViewOptions::new();
        nearest.set_block(ScrollLogicalPosition::Nearest);
        element.scroll_into_view_with_scroll_into_view_options(&nearest);
    });
}
