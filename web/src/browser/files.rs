//! Opens and saves files on the user's computer.

use std::rc::Rc;

use js_sys::{Array, Uint8Array};
use leptos::prelude::{document, window};
use leptos::task::spawn_local;
use mini_raft_presenter::message_log::is_message_log;
use mini_raft_presenter::session::FilePart;
use mini_raft_presenter::shared::{Utf16, from_utf8};
use mini_raft_presenter::text::share::NOT_SAVED;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, BlobPropertyBag, DragEvent, File, HtmlAnchorElement, HtmlInputElement, Url};

use super::{delay, listen};

/// Maximum size of a file that is read. Scenarios and most recordings are smaller.
const FILE_BYTES_MAX: u64 = 256 << 20;
/// A file is read in pieces of this size, each in a task of its own, so that the page does not freeze.
const PIECE_BYTES: u64 = 4 << 20;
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
    let size = file.size() as u64;
    check_size(size)?;
    let unreadable = "the browser cannot read it: it is a folder, or it was moved or changed meanwhile";
    let mut decoder = Decoder { text: String::with_capacity(size as usize), ..Decoder::default() };
    // Even a file of size 0 is read once, because it may be a folder.
    let mut piece = Blob::clone(file);
    for start in (0..size.max(1)).step_by(PIECE_BYTES as usize) {
        if size > PIECE_BYTES {
            piece = file
                .slice_with_f64_and_f64(start as f64, (start + PIECE_BYTES) as f64)
                .map_err(|_| unreadable)?;
        }
        let content = piece.array_buffer().await.map_err(|_| unreadable)?;
        decoder.add(&Uint8Array::new(&content).to_vec())?;
    }
    Ok(decoder.text)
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

/// Decodes a file piece by piece. It must be UTF-8; only a message log may also be UTF-16.
#[derive(Default)]
struct Decoder {
    text: String,
    /// The beginning of a character that the next piece completes. A trace that was cut short may end with one.
    rest: Vec<u8>,
    utf16: Option<Utf16>,
}

impl Decoder {
    /// Adds the next piece, or says why the file is not text. The first piece must have the whole first line.
    fn add(&mut self, piece: &[u8]) -> Result<(), String> {
        let bytes = [&self.rest, piece].concat();
        let is_first = self.text.is_empty();
        if is_first {
            // PowerShell writes the output of a program in UTF-16.
            self.utf16 = Utf16::detect(&bytes)
                .filter(|utf16| is_message_log(utf16.decode(&bytes).0.trim_start_matches('\u{feff}')));
        }
        if let Some(utf16) = self.utf16 {
            let (text, rest) = utf16.decode(&bytes);
            self.text.push_str(if is_first { text.trim_start_matches('\u{feff}') } else { &text });
            self.rest = rest.to_vec();
            return Ok(());
        }
        let end = match str::from_utf8(&bytes) {
            Err(error) if error.error_len().is_none() => error.valid_up_to(),
            _ => bytes.len(),
        };
        let (whole, rest) = bytes.split_at(end);
        self.rest = rest.to_vec();
        if is_first {
            self.text.push_str(from_utf8(whole)?);
        } else if let Ok(text) = str::from_utf8(whole) {
            self.text.push_str(text);
        } else {
            // The cause names the line, so it needs the file from its beginning.
            let mut so_far = std::mem::take(&mut self.text).into_bytes();
            so_far.extend_from_slice(whole);
            from_utf8(&so_far)?;
        }
        Ok(())
    }
}

/// Saves a text as a file. `kind` is its media type.
pub fn download(name: &str, kind: &str, text: &str) {
    save_or_alert(name, blob(kind, text));
}

/// Collects the parts of a long file outside the program's memory, and saves the file after the last one.
#[derive(Default)]
pub struct FileParts {
    blobs: Array,
    has_failed: bool,
}

impl FileParts {
    pub fn add(&mut self, FilePart { file, is_last }: FilePart) {
        match blob(file.kind, &file.text) {
            Ok(part) => _ = self.blobs.push(&part),
            Err(_) => self.has_failed = true,
        }
        if is_last {
            let FileParts { blobs, has_failed } = std::mem::take(self);
            save_or_alert(
                &file.name,
                if has_failed { Err(JsValue::NULL) } else { joined(file.kind, &blobs) },
            );
        }
    }
}

fn save_or_alert(name: &str, content: Result<Blob, JsValue>) {
    if content.and_then(|blob| save(name, &blob)).is_err() {
        // The dialog with the button would cover a notice.
        let _ = window().alert_with_message(NOT_SAVED.get());
    }
}

/// Returns a text as the content of a file with this media type.
pub(super) fn blob(kind: &str, text: &str) -> Result<Blob, JsValue> {
    joined(kind, &Array::of1(&text.into()))
}

/// Returns strings or blobs, one after the other, as the content of a file with this media type.
fn joined(kind: &str, parts: &Array) -> Result<Blob, JsValue> {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    Blob::new_with_str_sequence_and_options(parts, &options)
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

    fn text_of(bytes: &[u8]) -> Result<String, String> {
        text_of_pieces(bytes, bytes.len())
    }

    /// Decodes a file whose second piece begins at `cut`.
    fn text_of_pieces(bytes: &[u8], cut: usize) -> Result<String, String> {
        let mut decoder = Decoder::default();
        decoder.add(&bytes[..cut])?;
        decoder.add(&bytes[cut..])?;
        Ok(decoder.text)
    }

    #[wasm_bindgen_test]
    fn a_piece_may_end_within_a_character() {
        let header = r#"{"format":"raft-messages","version":1}"#;
        let text = format!("{header}\né选\u{feff}😀\n");
        let utf16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for (bytes, header_bytes) in [(text.as_bytes(), header.len()), (&utf16[..], 2 * header.len())] {
            for cut in header_bytes..bytes.len() {
                assert_eq!(text_of_pieces(bytes, cut).as_ref(), Ok(&text), "{cut}");
            }
        }
        assert!(text_of_pieces(b"a\nb\nCaf\xe9\n", 4).is_err_and(|cause| cause.contains("line 3 has")));
    }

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
