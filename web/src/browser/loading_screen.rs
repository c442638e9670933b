//! The screen that the page shows until its program runs.

use wasm_bindgen::JsCast;
use web_sys::SvgsvgElement;

use super::find;

/// Removes that screen. Returns for how many milliseconds it has played the recorded beginning of Play.
pub fn end_loading() -> f64 {
    let recording = find("#start .loading-animation").map(JsCast::unchecked_into::<SvgsvgElement>);
    let played_ms = recording.map_or(0.0, |recording| f64::from(recording.get_current_time()) * 1_000.0);
    if let Some(screen) = find("#start") {
        screen.remove();
    }
    played_ms
}
