//! Scrolls a control into view when it appears.

use leptos::prelude::request_animation_frame;
use web_sys::Element;

use crate::browser;

/// Scrolls just far enough to show this new element. On a phone, it would otherwise appear out of sight.
pub fn scroll_into_view(element: Element) {
    request_animation_frame(move || browser::reveal(&element));
}
