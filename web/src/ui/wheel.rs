//! Zooming and panning with a mouse wheel, or with two fingers on a trackpad.

use web_sys::WheelEvent;

use super::lets_host_scroll;

/// Zoom for each pixel that a wheel turns, as a natural logarithm.
const TURN: f64 = 0.002;
/// Zoom for each pixel of a pinch, as a natural logarithm. Browsers report a pinch as a wheel event with Ctrl held.
const PINCH: f64 = 0.01;
/// Maximum zoom of a single event, as a natural logarithm. Turning a wheel with Ctrl held looks like a pinch, and would
/// otherwise zoom too much.
const ZOOM_MAX: f64 = 0.4;
/// Length of a line in pixels, for browsers that report turns in lines. A notch then has a similar effect in every
/// browser.
const LINE_PX: f64 = 33.0;
/// Length of a page in pixels, for browsers that report turns in pages.
const PAGE_PX: f64 = 800.0;

/// The effect of a wheel event on a view that can be zoomed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WheelTurn {
    /// The factor by which the visible range grows.
    pub zoom: f64,
    /// The distance to pan, in pixels, to the right and down. One of the two is 0, because fingers never move quite
    /// straight.
    pub pan: (f64, f64),
    /// Whether the event is a pinch, or a turn with Ctrl held. Both zoom in every view; other turns only pan some
    /// views.
    pub is_pinch: bool,
}

/// Returns the effect of a wheel event, and keeps the page from scrolling.
///
/// In a frame, a reader must be able to scroll past the view. So this returns `None` there, and lets the page scroll,
/// unless the event is a pinch or the view has the focus.
pub fn wheel_turn(event: &WheelEvent) -> Option<WheelTurn> {
    let is_pinch = event.ctrl_key() || event.meta_key();
    if !is_pinch && lets_host_scroll(event) {
        return None;
    }
    event.prevent_default();
    let unit = match event.delta_mode() {
        WheelEvent::DOM_DELTA_LINE => LINE_PX,
        WheelEvent::DOM_DELTA_PAGE => PAGE_PX,
        _ => 1.0,
    };
    Some(turn_of((event.delta_x() * unit, event.delta_y() * unit), is_pinch))
}

fn turn_of((right, down): (f64, f64), is_pinch: bool) -> WheelTurn {
    let pan = if right.abs() > down.abs() { (right, 0.0) } else { (0.0, down) };
    let speed = if is_pinch { PINCH } else { TURN };
    WheelTurn { zoom: (speed * pan.1).clamp(-ZOOM_MAX, ZOOM_MAX).exp(), pan, is_pinch }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::turn_of;

    #[wasm_bindgen_test]
    fn many_small_turns_zoom_as_much_as_a_large_one_and_back() {
        let zoom = |down| turn_of((0.0, down), false).zoom;
        let small: f64 = (0..50).map(|_| zoom(2.0)).product();
        assert!((small - zoom(100.0)).abs() < 1e-9, "{small}");
        assert!((zoom(100.0) * zoom(-100.0) - 1.0).abs() < 1e-9);
        assert!(zoom(1e9) < 1.5, "at once it is never much");
    }

    #[wasm_bindgen_test]
    fn the_wheel_pans_along_one_axis_at_a_time() {
        let to_the_side = turn_of((40.0, -3.0), false);
        assert_eq!((to_the_side.pan, to_the_side.zoom), ((40.0, 0.0), 1.0));
        assert_eq!(turn_of((3.0, -40.0), false).pan, (0.0, -40.0));
    }
}
