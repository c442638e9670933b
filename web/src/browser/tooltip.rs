//! The one tooltip of the page, which explains a term on hover, focus or tap.
//!
//! It listens on the window and reads the text from the term's attribute, so it also works for the copies that a
//! browser's translator makes of a term.

use leptos::prelude::{document, request_animation_frame, window};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, KeyboardEvent, PointerEvent};

use super::{find, listen};

/// Selects the terms.
const TERM: &str = "[data-glossary]";
/// The attribute of the term whose tooltip is open.
const OPEN: &str = "data-explaining";
/// Selects that term.
const OPEN_TERM: &str = "[data-explaining]";
/// Selects the tooltip. It exists only while it is open.
const TOOLTIP: &str = ".tooltip";
/// Selects a text that the tooltips of its terms do not cover.
const ANCHOR: &str = "[data-tooltip-anchor]";
/// The least distance between the tooltip and the edges of the window, in pixels.
const MARGIN: f64 = 8.0;
/// The distance between the tooltip and its term, in pixels.
const GAP: f64 = 4.0;

/// Opens and closes the tooltip for as long as the page is open.
pub fn explain_terms() {
    // Not `pointerover`: a text that appears under a resting pointer must not open the tooltip.
    on_window("pointermove", follow_mouse);
    // A finger and a keyboard cannot hover, so a tap or the focus opens the tooltip too.
    for name in ["pointerup", "focusin"] {
        on_window(name, |event| match closest_to_target(event, TERM) {
            Some(term) => open(&term),
            None => close(),
        });
    }
    on_window("click", |event| {
        // A label would pass the click on to its control.
        if closest_to_target(event, "label [data-glossary]").is_some() {
            event.prevent_default();
        }
    });
    on_window("focusout", |event| {
        if closest_to_target(event, OPEN_TERM).is_some() {
            close();
        }
    });
    on_window("keydown", |event| {
        let is_escape = event.dyn_ref().is_some_and(|event: &KeyboardEvent| event.key() == "Escape");
        if is_escape && find(TOOLTIP).is_some() {
            // The dialog or the menu behind the tooltip stays open.
            event.prevent_default();
            event.stop_propagation();
            close();
        }
    });
}

/// Opens the tooltip of the term under the mouse, and closes it when the mouse has left.
fn follow_mouse(event: &Event) {
    let is_mouse = event.dyn_ref().is_some_and(|event: &PointerEvent| event.pointer_type() != "touch");
    if !is_mouse {
        return;
    }
    if let Some(term) = closest_to_target(event, TERM) {
        open(&term);
        return;
    }
    // The mouse may be on the tooltip, or on its way there.
    let is_near = closest_to_target(event, TOOLTIP).is_some() || closest_to_target(event, ANCHOR).is_some();
    if !is_near && !is_opened_by_keyboard() {
        close();
    }
}

fn on_window(event_name: &'static str, handle: fn(&Event)) {
    listen(&window(), event_name, Box::new(move |event| handle(&event)));
}

/// Whether the user reads about a term inside this element, or has moved the keyboard's focus to one.
pub fn is_term_in_use(within: &Element) -> bool {
    within.query_selector("[data-explaining], [data-glossary]:focus-visible").is_ok_and(|term| term.is_some())
}

/// Returns the event's target or its nearest ancestor that matches the selector.
fn closest_to_target(event: &Event, selector: &str) -> Option<Element> {
    event.target()?.dyn_ref::<Element>()?.closest(selector).ok()?
}

fn is_opened_by_keyboard() -> bool {
    find("[data-explaining]:focus-visible").is_some()
}

/// Shows the tooltip of a term of the glossary, in place of any other.
fn open(term: &Element) {
    if term.has_attribute(OPEN) {
        return;
    }
    close();
    let Some(meaning) = meaning_of(term) else { return };
    let Ok(tooltip) = document().create_element("div") else { return };
    let tooltip: HtmlElement = tooltip.unchecked_into();
    // As a popover, it lies above everything, and no panel cuts it off.
    for (name, value) in [("class", "tooltip"), ("role", "tooltip"), ("popover", "manual")] {
        let _ = tooltip.set_attribute(name, value);
    }
    tooltip.set_text_content(Some(&meaning));
    // Outside an open dialog, the pointer could not reach it. Outside all landmarks, a screen reader may skip it.
    if let Ok(Some(parent)) = term.closest("dialog, main, .page > section, .top, body") {
        let _ = parent.append_child(&tooltip);
        let _ = tooltip.show_popover();
        let _ = term.set_attribute(OPEN, "");
        // Only now, or a screen reader would read every definition in the middle of its sentence.
        let _ = term.set_attribute("aria-description", &meaning);
        follow(term.clone(), tooltip, meaning);
    }
}

fn close() {
    if let Some(term) = find(OPEN_TERM) {
        let _ = term.remove_attribute(OPEN);
        let _ = term.remove_attribute("aria-description");
    }
    if let Some(tooltip) = find(TOOLTIP) {
        tooltip.remove();
    }
}

fn meaning_of(term: &Element) -> Option<String> {
    term.get_attribute("data-meaning")
}

/// Keeps the tooltip at its term, which may move. Closes it when the term disappears, or becomes another one.
fn follow(term: Element, tooltip: HtmlElement, meaning: String) {
    if !tooltip.is_connected() {
        return;
    }
    let word = term.get_bounding_client_rect();
    if word.width() == 0.0 || meaning_of(&term).as_ref() != Some(&meaning) {
        close();
        return;
    }
    // The tooltip is centred on the term, but stays inside the window. It stands above the text if it fits there, and
    // else below.
    let size = tooltip.get_bounding_client_rect();
    let page_width = document().document_element().map_or(0, |page| page.client_width());
    let centred = word.left() + (word.width() - size.width()) / 2.0;
    let left = centred.min(f64::from(page_width) - size.width() - MARGIN).max(MARGIN);
    let anchor = term.closest(ANCHOR).ok().flatten().map_or(word, |text| text.get_bounding_client_rect());
    let above = anchor.top() - size.height() - GAP;
    let top = if above >= MARGIN { above } else { anchor.bottom() + GAP };
    let _ = tooltip.style().set_property("translate", &format!("{left:.0}px {top:.0}px"));
    request_animation_frame(move || follow(term, tooltip, meaning));
}
