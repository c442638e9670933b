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
    let area = element.get_bounding_client_rect();
    let zoom = zoom_of(element);
    // This width is never magnified.
    let own = element.dyn_ref().map(|element: &HtmlElement| f64::from(element.offset_width()));
    let lacks_zoom = own.is_some_and(|own| (area.width() - own).abs() < (area.width() - own * zoom).abs());
    if lacks_zoom {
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
        element.scroll_into_view_with_scroll_into_view_options(&nearest);
        return;
    }
    for scroller in ancestors(element).skip(1) {
        let area = area_on_screen(element);
        let zoom = zoom_of(&scroller);
        let is_root = Some(&scroller) == document().document_element().as_ref();
        let corner = if is_root { DomRect::new().unwrap_or(area.clone()) } else { area_on_screen(&scroller) };
        let (x, y) = (area.x() - corner.x(), area.y() - corner.y());
        let horizontal = Extent {
            start: x / zoom,
            end: (x + area.width()) / zoom,
            room: f64::from(scroller.client_width()),
            sides: ["left", "right"],
        };
        let vertical = Extent {
            start: y / zoom,
            end: (y + area.height()) / zoom,
            room: f64::from(scroller.client_height()),
            sides: ["top", "bottom"],
        };
        scroller.scroll_by_with_x_and_y(
            scroll_distance(element, &scroller, horizontal),
            scroll_distance(element, &scroller, vertical),
        );
    }
}

/// Where an element lies along one axis of a scrolling ancestor, which shows the pixels from 0 to `room`.
struct Extent {
    start: f64,
    end: f64,
    room: f64,
    /// What CSS calls the two ends of the axis.
    sides: [&'static str; 2],
}

/// Returns how far `scroller` must scroll along one axis to show the element. A negative distance scrolls back.
fn scroll_distance(element: &Element, scroller: &Element, extent: Extent) -> f64 {
    let Extent { start, end, room, sides: [before, after] } = extent;
    let start = start - scroll_margin(element, before) - scroll_padding(scroller, before, room);
    let beyond = end + scroll_margin(element, after) + scroll_padding(scroller, after, room) - room;
    // The start of an element matters more than its end.
    beyond.max(0.0).min(start)
}

fn scroll_margin(element: &Element, side: &str) -> f64 {
    number(element, &format!("scroll-margin-{side}")).unwrap_or(0.0)
}

/// Returns the padding in pixels. A percentage refers to `room`.
fn scroll_padding(scroller: &Element, side: &str, room: f64) -> f64 {
    let padding = computed(scroller, &format!("scroll-padding-{side}")).unwrap_or_default();
    let unit = if padding.ends_with('%') { room / 100.0 } else { 1.0 };
    unit * padding.trim_end_matches(['%', 'p', 'x']).parse().unwrap_or(0.0)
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
