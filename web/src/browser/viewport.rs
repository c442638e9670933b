//! Where an element is on the screen, and how it gets into view.

use leptos::prelude::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element, HtmlElement, ScrollIntoViewOptions, ScrollLogicalPosition};

/// Whether the page is inside another one.
pub fn is_in_frame() -> bool {
    window().top().ok().flatten() != Some(window())
}

/// Returns the area of an element in the window. Under CSS `zoom`, as on a projector, WebKit before October 2025 and
/// Chromium before 128 report it without the magnification.
pub(super) fn area_on_screen(element: &Element) -> DomRect {
    let (area, zoom) = (element.get_bounding_client_rect(), zoom_of(element));
    // This width is never magnified.
    let own = element.dyn_ref().map(|element: &HtmlElement| f64::from(element.offset_width()));
    if own.is_some_and(|own| (area.width() - own).abs() < (area.width() - own * zoom).abs()) {
        area.set_x(area.x() * zoom);
        area.set_y(area.y() * zoom);
        area.set_width(area.width() * zoom);
        area.set_height(area.height() * zoom);
    }
    area
}

/// Scrolls just far enough to show an element. Unlike `scrollIntoView`, this never moves a page that embeds this one.
pub fn reveal(element: &Element) {
    if !is_in_frame() {
        let nearest = ScrollIntoViewOptions::new();
        nearest.set_block(ScrollLogicalPosition::Nearest);
        return element.scroll_into_view_with_scroll_into_view_options(&nearest);
    }
    let margin = |side: &str| number(element, &format!("scroll-margin-{side}")).unwrap_or(0.0);
    for scroller in ancestors(element).skip(1) {
        let (area, zoom) = (area_on_screen(element), zoom_of(&scroller));
        let is_root = Some(&scroller) == document().document_element().as_ref();
        let corner = if is_root { DomRect::new().unwrap_or(area.clone()) } else { area_on_screen(&scroller) };
        let distance = |start: f64, end: f64, room: i32, [before, after]: [&str; 2]| {
            let padding = |side: &str| {
                let padding = computed(&scroller, &format!("scroll-padding-{side}")).unwrap_or_default();
                let unit = if padding.ends_with('%') { f64::from(room) / 100.0 } else { 1.0 };
                unit * padding.trim_end_matches(['%', 'p', 'x']).parse().unwrap_or(0.0)
            };
            let start = start / zoom - margin(before) - padding(before);
            let beyond = end / zoom + margin(after) + padding(after) - f64::from(room);
            // The start of an element matters more than its end.
            beyond.max(0.0).min(start)
        };
        let (x, y) = (area.x() - corner.x(), area.y() - corner.y());
        scroller.scroll_by_with_x_and_y(
            distance(x, x + area.width(), scroller.client_width(), ["left", "right"]),
            distance(y, y + area.height(), scroller.client_height(), ["top", "bottom"]),
        );
    }
}

/// Returns the element and all that contain it, from the inside out.
fn ancestors(element: &Element) -> impl Iterator<Item = Element> {
    std::iter::successors(Some(element.clone()), |element| element.parent_element())
}

fn zoom_of(element: &Element) -> f64 {
    ancestors(element).filter_map(|element| number(&element, "zoom")).product()
}

/// Returns a computed property that is a number, or a length in pixels.
fn number(element: &Element, property: &str) -> Option<f64> {
    computed(element, property)?.trim_end_matches("px").parse().ok()
}

fn computed(element: &Element, property: &str) -> Option<String> {
    window().get_computed_style(element).ok()??.get_property_value(property).ok()
}
