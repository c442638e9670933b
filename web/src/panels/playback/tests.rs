//! The playback controls in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{Msg, PlaybackMsg};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use super::{Clock, ClockView, PlayButton, Speed, Steps};
use crate::test_support::{Mounted, attribute, send, settled};

#[wasm_bindgen_test]
async fn playback_says_what_its_button_would_do() {
    let clock = RwSignal::new(ClockView { time_us: 3_482_900, playing: true, can_step_back: true });
    let mounted = Mounted::new(move || {
        view! {
            <PlayButton clock/>
            <Steps clock/>
            <Speed/>
            <Clock clock/>
        }
    });
    settled().await;
    let time = mounted.find("[data-clock]");
    assert_eq!(attribute(&time, "data-time-us"), "3482900");
    assert_eq!(attribute(&time, "data-playing"), "true");
    assert_eq!(time.text_content().as_deref(), Some("t = 3.482 s"));
    mounted.button("Pause").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Playback(PlaybackMsg::Pause)]);

    clock.update(|clock| clock.playing = false);
    settled().await;
    mounted.button("Play").click();
    mounted.button("Step forward").click();
    mounted.button("Step back").click();
    assert_eq!(
        mounted.dispatcher.take(),
        [
            Msg::Playback(PlaybackMsg::Play),
            Msg::Playback(PlaybackMsg::StepForward),
            Msg::Playback(PlaybackMsg::StepBack)
        ]
    );
    assert_eq!(mounted.count("input[type=range][aria-label=Speed]"), 1);
}

#[wasm_bindgen_test]
async fn a_typed_time_moves_the_run_and_a_wrong_one_is_refused() {
    let clock = RwSignal::new(ClockView { time_us: 3_482_900, ..ClockView::default() });
    let mounted = Mounted::new(move || view! { <Clock clock/> });
    settled().await;
    let field: HtmlInputElement = mounted.find("input").unchecked_into();
    field.focus().expect("it is shown");
    assert_eq!(field.value(), "3.482 s");
    field.set_value("soon");
    mounted.press("input", "Enter");
    assert!(!field.check_validity() && mounted.dispatcher.take().is_empty());
    field.set_value("0.099");
    send(&field, "input");
    mounted.press("input", "Enter");
    assert!(field.check_validity());
    assert_eq!(mounted.dispatcher.take(), [Msg::Playback(PlaybackMsg::RunTo { at_us: 99_000 })]);
}
