//! Opens and saves files on the user's computer.

use std::rc::Rc;

use js_sys::Array;
use leptos::prelude::{document, window};
use leptos::task::spawn_local;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, BlobPropertyBag, DragEvent, File, HtmlAnchorElement, HtmlInputElement, Url};

use super::{delay, listen};

/// Maximum size of a file that is read. Scenarios and most recordings are smaller.
const FILE_BYTES_MAX: u64 = 256 << 20;
/// Time that the browser has to begin a download, in milliseconds. It does not report when it has.
const DOWNLOAD_MS: i32 = 10_000;

/// Calls `opened` with the name and the text of each file that the user drops on the page, or chooses in an `<input>`
/// with the attribute `data-opens`. For a file that is too large, the text is a short message instead.
pub fn on_file(opened: impl Fn(String, String) + 'static) {
    let opened = Rc::new(opened);
    let open = move |file: File| {
        let opened = opened.clone();
        spawn_local(async move {
            if let Some(text) = read(&file).await {
                opened(file.name(), text);
            }
        });
    };
    let open_chosen = open.clone();
    let on_change = move |event: web_sys::Event| {
        let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        let Some(input) = input.filter(|input| input.has_attribute("data-opens")) else { return };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            open_chosen(file);
        }
        // So that the same file can be opened again.
        input.set_value("");
    };
    let on_drop = move |event: web_sys::Event| {
        let dropped = event.unchecked_ref::<DragEvent>().data_transfer();
        if let Some(file) = dropped.and_then(|dropped| dropped.files()?.get(0)) {
            event.prevent_default();
            open(file);
        }
    };
    listen(&window(), "change", Box::new(on_change));
    // Without this, the browser allows no drop.
    listen(&window(), "dragover", Box::new(|event| event.prevent_default()));
    listen(&window(), "drop", Box::new(on_drop));
}

/// Returns the text of a file. `None` if it cannot be read, as with a folder.
async fn read(file: &File) -> Option<String> {
    let bytes = file.size() as u64;
    if bytes > FILE_BYTES_MAX {
        return Some(format!("{bytes} bytes are too many"));
    }
    file.text().await.ok()?.as_string()
}

/// Saves a text as a file. `kind` is its media type.
pub fn download(name: &str, kind: &str, text: &str) {
    let _ = blob(kind, text).and_then(|blob| save(name, &blob));
}

/// Returns a text as the content of a file with this media type.
pub(super) fn blob(kind: &str, text: &str) -> Result<Blob, JsValue> {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    Blob::new_with_str_sequence_and_options(&Array::of1(&text.into()), &options)
}

/// Saves a file with this content.
pub(super) fn save(name: &str, content: &Blob) -> Result<(), JsValue> {
    let url = Url::create_object_url_with_blob(content)?;
    let link: HtmlAnchorElement = document().create_element("a")?.unchecked_into();
    link.set_href(&url);
    link.set_download(name);
    link.click();
    spawn_local(async move {
        let _ = delay(DOWNLOAD_MS).await;
        let _ = Url::revoke_object_url(&url);
    });
    Ok(())
}
