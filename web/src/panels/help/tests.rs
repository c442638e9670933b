//! Tests of the help in a real browser.

use leptos::prelude::*;
use wasm_bindgen_test::wasm_bindgen_test;

use super::Help;
use crate::state::{Dialog, use_dialogs};
use crate::test_support::{Mounted, settled};

#[wasm_bindgen_test]
async fn the_help_is_a_dialog_that_the_choice_opens_and_a_button_closes() {
    let mounted = Mounted::new(|| {
        use_dialogs().open(Dialog::Help);
        view! { <Help/> }
    });
    settled().await;
    assert_eq!(mounted.count("dialog[open] .help-keys"), 1);
    mounted.button("Close").click();
    settled().await;
    assert_eq!((mounted.count("dialog[open]"), mounted.count(".help-keys")), (0, 0));
}
