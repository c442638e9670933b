//! Finds the element of the stage that the pointer points at. This file measures what is on the page, and the
//! presenter's [`Targets`] chooses.

use leptos::prelude::document;
use mini_raft_presenter::graphics::plane::{Point, Rectangle};
use mini_raft_presenter::panels::stage::targets::{Target, Targets};
use mini_raft_presenter::stage_layout::geometry::Geometry;
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::lanes;
use crate::browser::find_all;

/// Selects the drawing and its buttons, but not what may lie over them.
pub(super) const STAGE_PARTS: &str = ".stage-svg, .power";
/// Selects everything that the user can press on the stage.
pub(super) const TARGETS: &str = ".lane, .message, .node, .power, .waiting [role=button]";
/// Selects the targets that nothing covers. They have no invisible margin, so the browser knows where they are.
const TOPMOST: &str = ".node, .power, .waiting [role=button]";
/// Selects the buttons that the pointer also reaches from beside them.
const SMALL_BUTTONS: &str = ".power, .waiting [role=button]";
/// Selects the messages that are drawn over the badges.
const RAISED_MESSAGES: &str = "[data-motion=held], [data-selected=true]";
/// Selects the labels of stopped messages that cannot be pressed. They hide links, as badges do.
const INERT_LABELS: &str =
    ".messages[data-inert]:not(.moving) [data-message]:not([data-motion=lost]):has(.pill ~ text) .hit";

/// Returns the target at this point of the window. `drawn` has the links and the badges of the stage in `ring`.
pub(super) fn target_at(ring: &Element, geometry: &Geometry, drawn: Targets, at: Point) -> Option<Element> {
    let under_pointer = document().elements_from_point(at.x as f32, at.y as f32);
    let topmost: Element = under_pointer.get(0).dyn_into().ok()?;
    closest(&topmost, STAGE_PARTS)?;
    if let Some(target) = closest(&topmost, TOPMOST) {
        return Some(target);
    }

    let frame = Frame::new(ring, geometry);
    let mut messages = Vec::new();
    let mut message_centres = Vec::new();
    for element in under_pointer.iter() {
        if let Some(message) = closest(element.unchecked_ref(), ".message") {
            messages.push(message);
            message_centres.push(frame.area(element.unchecked_ref()).centre);
        }
    }
    let mut buttons = Vec::new();
    let mut button_areas = Vec::new();
    for button in find_all(ring, SMALL_BUTTONS) {
        let area = frame.area(&button);
        // A hidden button has no size.
        if area.width > 0.0 {
            buttons.push(button);
            button_areas.push(area);
        }
    }
    let mut covers = Vec::new();
    if messages.iter().all(|message| closest(message, RAISED_MESSAGES).is_none()) {
        covers.extend(drawn.covers);
        for label in find_all(ring, INERT_LABELS) {
            covers.push(frame.area(&label));
        }
    }

    let targets = Targets { buttons: &button_areas, messages: &message_centres, covers: &covers, ..drawn };
    match targets.at(frame.point(at))? {
        Target::Lane { from, to } => ring.query_selector(&lanes::selector(from, to)).ok()?,
        Target::Button(position) => Some(buttons.swap_remove(position).into()),
        Target::Message(position) => Some(messages.swap_remove(position)),
    }
}

pub(super) fn closest(element: &Element, selector: &str) -> Option<Element> {
    element.closest(selector).ok()?
}

/// Converts the coordinates of the window to those of the stage.
struct Frame {
    /// Where the top left corner of the drawing is in the window.
    origin: Point,
    scale: f64,
}

impl Frame {
    /// The drawing fills the ring. In a very small ring, it is scaled down and centred.
    fn new(ring: &Element, geometry: &Geometry) -> Frame {
        let ring = area_in_window(ring);
        let scale = (ring.width / geometry.width).min(ring.height / geometry.height);
        let origin = ring.centre.moved(Point { x: geometry.width, y: geometry.height }, -scale / 2.0);
        Frame { origin, scale }
    }

    fn point(&self, at: Point) -> Point {
        Point { x: (at.x - self.origin.x) / self.scale, y: (at.y - self.origin.y) / self.scale }
    }

    fn area(&self, element: &Element) -> Rectangle {
        let Rectangle { centre, width, height } = area_in_window(element);
        Rectangle { centre: self.point(centre), width: width / self.scale, height: height / self.scale }
    }
}

fn area_in_window(element: &Element) -> Rectangle {
    let bounds = element.get_bounding_client_rect();
    let centre = Point { x: bounds.x() + bounds.width() / 2.0, y: bounds.y() + bounds.height() / 2.0 };
    Rectangle { centre, width: bounds.width(), height: bounds.height() }
}
