//! Opens and saves files on the user's computer.

use std::rc::Rc;

use js_sys::{Array, Uint8Array};
use leptos::prelude::{document, window};
use leptos::task::spawn_local;
use mini_raft_presenter::message_log::is_message_log;
use mini_raft_presenter::shared::{Utf16, from_utf8};
use mini_raft_presenter::text::share::NOT_SAVED;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, BlobPropertyBag, DragEvent, File, HtmlAnchorElement, HtmlInputElement, Url};

use super::{delay, listen};

/// Maximum size of a file that is read. Scenarios and most recordings are smaller.
const FILE_BYTES_MAX: u64 = 256 << 20;
/// Time that the browser has to begin a download, in milliseconds. It does not report when it has.
const DOWNLOAD_MS: i32 = 10_000;

/// Calls `opened` with the name and the text of each file that the user drops on the page, or chooses in an `<input>`
/// with the attribute `data-opens`. If a file cannot be read as text, `opened` gets the cause instead.
pub fn on_file(opened: impl Fn(String, Result<String, String>) + 'static) {
    let opened = Rc::new(opened);
    let open = move |file: File| {
        let opened = opened.clone();
        spawn_local(async move { opened(file.name(), read(&file).await) });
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

/// Returns the text of a file, or why it has none.
async fn read(file: &File) -> Result<String, String> {
    check_size(file.size() as u64)?;
    let unreadable = "the browser cannot read it: it is a folder, or it was moved or changed meanwhile";
    let content = file.array_buffer().await.map_err(|_| unreadable)?;
    text_of(&Uint8Array::new(&content).to_vec())
}

fn check_size(bytes: u64) -> Result<(), String> {
    if bytes <= FILE_BYTES_MAX {
        return Ok(());
    }
    const MIB: u64 = 1 << 20;
    let size = bytes.div_ceil(MIB);
    let limit = FILE_BYTES_MAX / MIB;
    Err(format!(
        "it is too large: it has {size} MiB, and the page opens at most {limit} MiB; record a shorter time"
    ))
}

/// Decodes a file, or says why it is not text. It must be UTF-8; only a message log may also be UTF-16.
fn text_of(bytes: &[u8]) -> Result<String, String> {
    // PowerShell writes the output of a program in UTF-16.
    if let Some(utf16) = Utf16::detect(bytes) {
        let (text, _) = utf16.decode(bytes);
        let text = text.trim_start_matches('\u{feff}');
        if is_message_log(text) {
            return Ok(text.to_owned());
        }
    }
    // A trace that was cut short may end in the middle of a character.
    let end = match str::from_utf8(bytes) {
        Err(error) if error.error_len().is_none() => error.valid_up_to(),
        _ => bytes.len(),
    };
    from_utf8(&bytes[..end]).map(str::to_owned)
}

/// Saves a text as a file. `kind` is its media type.
pub fn download(name: &str, kind: &str, text: &str) {
    if blob(kind, text).and_then(|blob| save(name, &blob)).is_err() {
        // The dialog with the button would cover a notice.
        let _ = window().alert_with_message(NOT_SAVED.get());
    }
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

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_file_is_refused_for_its_size_or_its_encoding_but_not_for_a_cut_character() {
        assert_eq!(check_size(FILE_BYTES_MAX), Ok(()));
        assert!(
            check_size(FILE_BYTES_MAX + 1).is_err_and(|cause| cause.contains("too large: it has 257 MiB"))
        );
        assert!(text_of(b"\"Caf\xe9\"").is_err_and(|cause| cause.contains("Windows-1252")));
        assert_eq!(text_of(b"\"Caf\xc3").as_deref(), Ok("\"Caf"));
    }

    #[wasm_bindgen_test]
    fn only_a_message_log_may_be_in_utf_16() {
        let utf16 = |text: &str| {
            format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>()
        };
        let header = r#"{"format":"raft-messages","version":1,"nodes":["é"]}"#;
        assert_eq!(text_of(&utf16(header)).as_deref(), Ok(header));
        assert!(text_of(&utf16("{}")).is_err_and(|cause| cause.contains("UTF-16")));
    }
}
