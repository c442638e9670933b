//! The dialog in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::session::ShareView;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlElement, HtmlTextAreaElement};

use super::{Embed, Link};
use crate::browser;
use crate::test_support::{Mounted, settled};

#[wasm_bindgen_test]
async fn the_link_and_the_embed_code_lead_to_the_run_and_show_what_was_chosen() {
    let share = RwSignal::new(ShareView::default());
    let mounted = Mounted::new(move || {
        view! {
            <Link share is_primary=Signal::stored(true)/>
            <Embed share screen=Signal::derive(move || share.read().fragment.clone())/>
        }
    });
    settled().await;
    let text = |name: &str| {
        let field: HtmlTextAreaElement =
            mounted.find(&format!("textarea[aria-label='{name}']")).unchecked_into();
        field.value()
    };
    assert_eq!(
        (mounted.count("[hidden]"), text("Link")),
        (3, String::new()),
        "a run that is too long has neither a link nor an embed code"
    );

    share.set(ShareView { fragment: "#s=1.abc&t=7".to_owned(), ..ShareView::default() });
    settled().await;
    let address = browser::address();
    assert_eq!((mounted.count("[hidden]"), text("Link")), (1, format!("{address}#s=1.abc&t=7")));
    let source = |rest: &str| format!("src=\"{address}#s=1.abc&amp;t=7&amp;embed=stage{rest}\"");
    assert!(text("Embed code").contains(&source(",logs")), "{}", text("Embed code"));
    for choice in mounted.all("input") {
        choice.unchecked_into::<HtmlElement>().click();
    }
    settled().await;
    assert!(text("Embed code").contains(&source(",side,top&amp;play")), "{}", text("Embed code"));
    assert!(text("Link").ends_with("&t=7&projector"), "{}", text("Link"));

    share.set(ShareView { fragment: format!("#s=1.{}&t=7", "a".repeat(2_000)), ..ShareView::default() });
    settled().await;
    assert_eq!(mounted.count(".warning:last-child:not([hidden])"), 1, "a file is better than so long a link");
}
