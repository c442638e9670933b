//! The screen that the page shows until its program runs.

use std::iter::successors;

use wasm_bindgen::JsCast;
use web_sys::{Element, SvgsvgElement};

use super::find;

/// Returns the number of the server that the visitor has tapped on that screen. `web/assets/start.js` marks it.
pub fn server_tapped_while_loading() -> Option<u32> {
    let tapped = find("#start .tapped")?;
    let earlier = successors(tapped.previous_element_sibling(), Element::previous_element_sibling);
    u32::try_from(earlier.count()).ok()
}

/// Removes that screen. Returns for how many milliseconds it has played the recorded beginning of Play.
pub fn end_loading() -> f64 {
    let animation = find("#start .loading-animation").map(JsCast::unchecked_into::<SvgsvgElement>);
    let played_ms = animation.map_or(0.0, |animation| f64::from(animation.get_current_time()) * 1_000.0);
    if let Some(screen) = find("#start") {
        screen.remove();
    }
    played_ms
}
