//! A slider with its name and its value.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use mini_raft_presenter::text::percent;
use web_sys::{Event, KeyboardEvent};

use super::explained;

/// The scale of a slider, whose positions go from 0 to 100.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SliderScale {
    /// Milliseconds, from 0 to 500, in finer steps near 0.
    LatencyMs,
    /// A probability, from 0 to 1, in steps of 0.01.
    Share,
}

const POSITIONS: u32 = 100;
const LATENCY_MS_MAX: f64 = 500.0;
/// How long after the last arrow key its change takes effect, in milliseconds.
const KEY_PAUSE_MS: u32 = 800;

impl SliderScale {
    /// Returns the value at a position of the slider. A latency grows with the square of the position: 50 is 125 ms.
    pub fn value_at(self, position: f64) -> f64 {
        let share = (position / f64::from(POSITIONS)).clamp(0.0, 1.0);
        match self {
            SliderScale::LatencyMs => {
                let value = LATENCY_MS_MAX * share * share;
                // Half milliseconds below 10 ms, whole ones above.
                if value < 10.0 { (value * 2.0).round() / 2.0 } else { value.round() }
            }
            SliderScale::Share => share,
        }
    }

    pub fn position_of(self, value: f64) -> f64 {
        let share = match self {
            SliderScale::LatencyMs => (value / LATENCY_MS_MAX).max(0.0).sqrt(),
            SliderScale::Share => value,
        };
        (share.clamp(0.0, 1.0) * f64::from(POSITIONS)).round()
    }

    /// Formats a value with its unit.
    pub fn text(self, value: f64) -> String {
        match self {
            SliderScale::LatencyMs if value.fract() == 0.0 => format!("{value:.0} ms"),
            SliderScale::LatencyMs => format!("{value:.1} ms"),
            SliderScale::Share => percent(value),
        }
    }
}

/// A slider with its name, and its value as text.
#[component]
pub fn Slider(
    name: &'static str,
    scale: SliderScale,
    #[prop(into)] value: Signal<f64>,
    /// Called with the new value after the user has moved the slider.
    on_change: impl Fn(f64) + 'static,
) -> impl IntoView {
    // The user may be dragging the slider, so the page moves it only if the value belongs to another position.
    let position = Memo::new(move |_| scale.position_of(value.get()));
    // Each change is a step of the run, so only the release makes one. Until then, the words follow the thumb.
    let dragged = RwSignal::new(None);
    let words = move || scale.text(dragged.get().unwrap_or_else(|| value.get()));
    let filled =
        move || format!("{}%", dragged.get().map_or(position.get(), |value| scale.position_of(value)));
    let value_of = move |event: Event| {
        event_target_value(&event).parse::<u32>().ok().map(|position| scale.value_at(position.into()))
    };
    let on_change = StoredValue::new_local(on_change);
    // Keys have no release that ends the movement, so a row of them counts as one change once it pauses.
    let is_moved_by_key = StoredValue::new(false);
    let pause = StoredValue::new_local(None::<Timeout>);
    let finish = move || {
        if let Some(value) = dragged.try_update(Option::take).flatten() {
            on_change.with_value(|on_change| on_change(value));
        }
    };
    let change = move |event| {
        dragged.set(value_of(event));
        if is_moved_by_key.get_value() {
            is_moved_by_key.set_value(false);
            pause.set_value(Some(Timeout::new(KEY_PAUSE_MS, finish)));
        } else {
            finish();
        }
    };
    let press_key = move |event: KeyboardEvent| {
        let key = event.key();
        let is_step = key.starts_with("Arrow") || key.starts_with("Page");
        is_moved_by_key.set_value(is_step);
        if !is_step {
            finish();
        }
    };
    let press_pointer = move |_| {
        is_moved_by_key.set_value(false);
        // Otherwise it would make a change in the middle of the drag.
        pause.set_value(None);
        finish();
    };
    view! {
        <label class="slider">
            <span>{explained(name)}</span>
            <input
                type="range"
                min="0"
                step="1"
                max=POSITIONS
                aria-valuetext=words
                style=("--filled", filled)
                prop:value=move || position.get().to_string()
                on:input=move |event| dragged.set(value_of(event))
                on:change=change
                on:keydown=press_key
                on:pointerdown=press_pointer
                on:blur=move |_| finish()
                // A drag that ends where it began is not a change.
                on:pointerup=move |_| dragged.set(None)
            />
            <output>{words}</output>
        </label>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_slider_position_converts_to_a_value_and_back() {
        for scale in [SliderScale::LatencyMs, SliderScale::Share] {
            for position in [0.0, 1.0, 10.0, 17.0, 50.0, 99.0, 100.0] {
                let found = scale.position_of(scale.value_at(position));
                assert!((found - position).abs() <= 1.0, "{scale:?} {position} {found}");
            }
        }
    }

    #[wasm_bindgen_test]
    fn values_are_whole_and_within_bounds() {
        assert_eq!(SliderScale::LatencyMs.value_at(10.0), 5.0);
        assert_eq!(SliderScale::LatencyMs.value_at(1_000.0), 500.0);
        assert_eq!(SliderScale::LatencyMs.text(7.5), "7.5 ms");
        assert_eq!(SliderScale::Share.value_at(7.0), 0.07);
        assert_eq!(SliderScale::Share.text(0.07), "7 %");
    }
}
