//! The clipboard.

use leptos::prelude::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{HtmlDocument, HtmlTextAreaElement};

/// Copies the text of a field to the clipboard. If the browser does not allow it, this returns `false`, and leaves the
/// text selected.
pub async fn copy(field: &HtmlTextAreaElement) -> bool {
    let clipboard = window().navigator().clipboard();
    // Over plain HTTP, browsers provide no `navigator.clipboard`, but can copy selected text.
    if !clipboard.is_undefined() && clipboard.write_text(&field.value()).await.is_ok() {
        return true;
    }
    field.select();
    document().unchecked_into::<HtmlDocument>().exec_command("copy").unwrap_or(false)
}
