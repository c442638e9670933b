//! Gives a tap or a click to the nearest thing that is drawn.
//!
//! Links, messages and power buttons have invisible margins for fingers, which overlap on a small stage. The browser
//! would choose the topmost margin, even where the user sees the cross of another link.

use leptos::prelude::*;
use mini_raft_presenter::graphics::plane::{LineSegment, Point, Rectangle};
use mini_raft_presenter::panels::stage::labels::CROSS_SIZE;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, MouseEvent, PointerEvent};

use crate::ui::target_of;

/// Selects the targets: what the user can press on the stage.
const TARGETS: &str = ".lane, .message, .power, .node";
/// How far beside its cross a link still comes before all lines, in CSS pixels.
const CROSS_MARGIN: f64 = 4.0;

/// The target that the user is pressing.
#[derive(Clone, Copy)]
pub(super) struct Tap(StoredValue<Option<Element>, LocalStorage>);

/// The distance from a point to a target, in CSS pixels. Lines come last, because they pass under all shapes.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Distance {
    Inside,
    FromShape(f64),
    FromLine(f64),
}

impl Tap {
    pub(super) fn new() -> Tap {
        Tap(StoredValue::new_local(None))
    }

    /// Chooses the target. This cannot wait for the click, whose position a browser moves onto its own choice.
    pub(super) fn begin(self, event: &PointerEvent) {
        self.0.set_value(nearest(event));
        self.intercept(event);
    }

    /// Stops an event that is on its way to another target. If it did, it returns the chosen one.
    pub(super) fn intercept(self, event: &Event) -> Option<Element> {
        let chosen = self.0.get_value()?;
        if target_around(&target_of(event)?)? == chosen {
            return None;
        }
        event.stop_propagation();
        Some(chosen)
    }

    /// Passes the click on to the chosen target.
    pub(super) fn end(self, click: &MouseEvent) {
        let is_by_pointer = click.is_trusted() && click.detail() > 0;
        let chosen = if is_by_pointer { self.intercept(click) } else { None };
        self.0.set_value(None);
        if let Some(chosen) = chosen
            && let Ok(copy) = MouseEvent::new("click")
        {
            copy.init_event_with_bubbles("click", true);
            // The copy passes this listener too, which cannot be called while it runs.
            queue_microtask(move || {
                let _ = chosen.dispatch_event(&copy);
            });
        }
    }
}

/// Returns the nearest of the targets whose margins contain the pointer. `None` leaves the choice to the browser.
fn nearest(event: &PointerEvent) -> Option<Element> {
    let at = Point { x: f64::from(event.client_x()), y: f64::from(event.client_y()) };
    let elements = document().elements_from_point(at.x as f32, at.y as f32);
    // A screen reader names the target itself, while a real pointer hits one of its parts.
    let is_named = event.pointer_type() != "touch" && target_of(event)?.matches(TARGETS).ok()?;
    // With Shift, the user aims at one direction of a link.
    if is_named || event.shift_key() {
        return None;
    }
    let mut best: Option<(Distance, Element)> = None;
    for element in elements.iter() {
        if let Some(target) = target_around(element.unchecked_ref())
            && let Some(distance) = distance(&target, at)
            && best.as_ref().is_none_or(|(least, _)| distance < *least)
        {
            best = Some((distance, target));
        }
    }
    best.map(|(_, target)| target)
}

fn target_around(element: &Element) -> Option<Element> {
    element.closest(TARGETS).ok()?
}

fn distance(target: &Element, at: Point) -> Option<Distance> {
    let Some(link) = target.get_attribute("data-link") else {
        let drawn = target.query_selector(".figure, .node-body").ok()?;
        return Some(distance_from_pill(area(drawn.as_ref().unwrap_or(target)), at));
    };
    let cross = area(&target.query_selector(".lane-cross").ok()??);
    let from_cross = cross.centre.distance(at) - CROSS_SIZE / 2.0;
    if cross.width > 0.0 && from_cross <= CROSS_MARGIN {
        return Some(Distance::FromShape(from_cross));
    }
    let (from, to) = link.split_once(':')?;
    let line = LineSegment { from: centre_of(from)?, to: centre_of(to)? };
    Some(Distance::FromLine(line.distance(at)))
}

/// Returns the distance from the pill or the circle that fills this area.
fn distance_from_pill(area: Rectangle, at: Point) -> Distance {
    let diameter = area.width.min(area.height);
    let axis = Rectangle { width: area.width - diameter, height: area.height - diameter, ..area };
    let distance = axis.distance(at) - diameter / 2.0;
    if distance <= 0.0 { Distance::Inside } else { Distance::FromShape(distance) }
}

fn centre_of(node: &str) -> Option<Point> {
    let body = document().query_selector(&format!(".ring [data-node=\"{node}\"] .node-body")).ok()??;
    Some(area(&body).centre)
}

fn area(element: &Element) -> Rectangle {
    let bounds = element.get_bounding_client_rect();
    let centre = Point { x: bounds.x() + bounds.width() / 2.0, y: bounds.y() + bounds.height() / 2.0 };
    Rectangle { centre, width: bounds.width(), height: bounds.height() }
}
