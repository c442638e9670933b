//! Where an element is on the screen, and how it gets into view.

use leptos::prelude::{document, window};
use web_sys::{DomRect, Element};

use super::{find, find_all};

/// What a layout may pin to the bottom of the window.
const PINNED: &str = ".foot, .requests, .lesson-help, .experiment, .figure-words";

/// Whether the page is inside another one.
pub fn is_in_frame() -> bool {
    window().top().ok().flatten() != Some(window())
}

/// Whether the page is inside the page of this common question, which has the answer's words already.
/// `web/builder/src/questions/content.rs` names the frame.
pub fn is_in_answer_page(id: &str) -> bool {
    window().name().is_ok_and(|name| name == format!("answer-{id}"))
}

/// Whether the page is longer than its window.
pub fn page_scrolls() -> bool {
    document().document_element().is_some_and(|root| root.scroll_height() > root.client_height() + 1)
}

/// Returns how far above the window's bottom the page goes out of sight. `None` if its end is in sight.
pub fn fold_height() -> Option<f64> {
    /// So little is only the margin of the last line.
    const MARGIN_PX: i32 = 4;
    let root = document().document_element()?;
    let below = root.scroll_height() - root.client_height() - root.scroll_top();
    let stage = find(".stage")?;
    (below > MARGIN_PX).then(|| pinned_height(&root, &stage))
}

/// Brings the servers into sight. A button that plays calls this.
pub fn reveal_stage() {
    reveal_first(".ring");
}

/// Brings the servers into sight if this element stands below them, as on a phone. Beside them, it must not move.
pub fn reveal_stage_above(element: &Element) {
    let top = element.get_bounding_client_rect().top();
    if let Some(ring) = find(".ring").filter(|ring| ring.get_bounding_client_rect().bottom() <= top) {
        reveal(&ring);
    }
}

/// Reveals the first element that matches the selector, if there is one.
pub fn reveal_first(selector: &str) {
    if let Some(element) = find(selector) {
        reveal(&element);
    }
}

/// Like [`reveal_first`], but first waits until the page shows the effects of all `Msg`s sent so far.
pub fn reveal_once_drawn(selector: &'static str) {
    super::focus::once_drawn(Box::new(move || reveal_first(selector)));
}

/// Scrolls just far enough to show an element. Unlike `scrollIntoView`, this keeps it clear of what is pinned, and never
/// moves a page that embeds this one.
pub fn reveal(element: &Element) {
    for inner in ancestors(element) {
        let Some(scroller) = inner.parent_element() else { return };
        if is_pinned(&inner) {
            return;
        }
        reveal_in(element, &scroller);
    }
}

/// Like [`reveal`], but scrolls only this ancestor.
pub fn reveal_in(element: &Element, scroller: &Element) {
    let area = element.get_bounding_client_rect();
    let is_root = Some(scroller) == document().document_element().as_ref();
    let corner =
        if is_root { DomRect::new().unwrap_or(area.clone()) } else { scroller.get_bounding_client_rect() };
    let (x, y) = (area.x() - corner.x(), area.y() - corner.y());
    let horizontal = Extent {
        start: x,
        end: x + area.width(),
        room: f64::from(scroller.client_width()),
        sides: ["left", "right"],
    };
    let vertical = Extent {
        start: y,
        end: y + area.height(),
        room: f64::from(scroller.client_height()) - pinned_height(scroller, element),
        sides: ["top", "bottom"],
    };
    scroller.scroll_by_with_x_and_y(
        scroll_distance(element, scroller, horizontal),
        scroll_distance(element, scroller, vertical),
    );
}

/// Whether an element stays in sight, however the boxes around it scroll.
fn is_pinned(element: &Element) -> bool {
    match computed(element, "position").as_deref() {
        Some("fixed") => true,
        Some("sticky") => element.matches(PINNED).unwrap_or(false),
        _ => false,
    }
}

/// Returns how many pixels at the bottom of `scroller` are covered by pinned parts, in the column of `element`.
fn pinned_height(scroller: &Element, element: &Element) -> f64 {
    let column = element.get_bounding_client_rect();
    let mut height: f64 = 0.0;
    for part in find_all(scroller, PINNED) {
        let area = part.get_bounding_client_rect();
        if is_pinned(&part) && area.left() < column.right() - 1.0 && area.right() > column.left() {
            height = height.max(number(&part, "bottom").unwrap_or(0.0) + area.height());
        }
    }
    height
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

/// Whether `visibility` or `opacity` hides an element, which keeps its place all the same.
pub(super) fn is_made_invisible(element: &Element) -> bool {
    let is_hidden = computed(element, "visibility").as_deref() == Some("hidden");
    is_hidden || ancestors(element).any(|outer| number(&outer, "opacity") == Some(0.0))
}

/// Returns the element and all that contain it, from the inside out.
fn ancestors(element: &Element) -> impl Iterator<Item = Element> {
    std::iter::successors(Some(element.clone()), |element| element.parent_element())
}

/// Returns a computed property that is a number, or a length in pixels.
fn number(element: &Element, property: &str) -> Option<f64> {
    computed(element, property)?.trim_end_matches("px").parse().ok()
}

fn computed(element: &Element, property: &str) -> Option<String> {
    window().get_computed_style(element).ok()??.get_property_value(property).ok()
}
