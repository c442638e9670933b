//! Tests of the keyboard shortcuts in a real browser.

use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::*;
use mini_raft_presenter::msg::{Msg, PlaybackMsg, Selection, SelectionMsg};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::state::{Dialog, Dialogs};
use crate::test_support::Mounted;

/// This is one test, because the listener outlives it, and would take the keys of another one.
#[wasm_bindgen_test]
fn shortcuts_work_everywhere_except_behind_an_open_dialog() {
    let dialogs = Dialogs::default();
    let mounted = Mounted::new(move || {
        provide_context(dialogs);
        super::listen();
        view! { <p>"Anywhere"</p> }
    });
    dialogs.open(Dialog::Share);
    mounted.press("p", ".");
    mounted.press("p", "3");
    assert_eq!(mounted.dispatcher.take(), []);

    dialogs.close();
    mounted.press("p", ".");
    mounted.press("p", "3");
    assert_eq!(
        mounted.dispatcher.take(),
        [Msg::Playback(PlaybackMsg::TogglePlay), Msg::Selection(SelectionMsg::Select(Selection::Node(3)))]
    );

    // Some events of this name have no key.
    let errors = Rc::new(Cell::new(0));
    let counted = errors.clone();
    window_event_listener_untyped("error", move |_| counted.set(counted.get() + 1));
    mounted.send("p", "keydown");
    assert_eq!((errors.get(), mounted.dispatcher.take()), (0, Vec::new()));
}
