//! The element under the pointer, and the pointer's position in it.

use mini_raft_presenter::graphics::plane::Point;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, MouseEvent, PointerEvent};

use crate::browser;

/// Returns the element whose handler was called for this event.
pub fn handler_of(event: &Event) -> Element {
    event.current_target().expect("a handler is called by its element").unchecked_into()
}

/// Returns the position of the pointer in that element: the distances from its left edge and from its top.
pub fn position_in_handler(event: &MouseEvent) -> Point {
    let edge = handler_of(event).get_bounding_client_rect();
    Point { x: f64::from(event.client_x()) - edge.left(), y: f64::from(event.client_y()) - edge.top() }
}

/// Whether this press may begin a drag. Any other may open the browser's menu, and then the page never sees its release.
/// On a Mac, a click with Ctrl does that too.
pub fn is_main_button(press: &MouseEvent) -> bool {
    press.button() == 0 && !press.ctrl_key()
}

/// Whether the handler's element leaves scrolling to the page around the frame, as it does until it has the focus.
pub fn lets_host_scroll(event: &Event) -> bool {
    browser::is_in_frame() && !handler_of(event).matches(":focus-within").unwrap_or(false)
}

pub fn is_finger(press: &PointerEvent) -> bool {
    press.pointer_type() == "touch"
}

/// Whether this press is a finger or a pen in a frame, which may only want to scroll the page around it (style/embed.css).
pub fn may_scroll_host(press: &PointerEvent) -> bool {
    matches!(press.pointer_type().as_str(), "touch" | "pen") && browser::is_in_frame()
}
