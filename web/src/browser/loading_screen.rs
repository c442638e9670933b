//! The screen that the page shows until its program runs.

use wasm_bindgen::JsCast;
use web_sys::SvgsvgElement;

use super::find;

/// Removes that screen. Returns for how many milliseconds it has played the recorded beginning of Play.
pub fn end_loading() -> f64 {
    let animation = find("#start .loading-animation").map(JsCast::unchecked_into::<SvgsvgElement>);
    let played_ms = animation.map_or(0.0, |animation| f64::from(animation.get_current_time()) * 1_000.0);
    if let Some(screen) = find("#start") {
        screen.remove();
    }
    played_ms
}
