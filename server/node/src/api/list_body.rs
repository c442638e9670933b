//! A page of keys as JSON: `{"items": [{"key", "value" or "value_base64", "mod_index"}], "next_cursor"}`.

use std::collections::VecDeque;
use std::sync::Arc;

use axum::body::Body;
use bytes::Bytes;
use futures_util::stream;

use super::pieces::{PIECE_BYTES, Turns, ValueRest, json_text, push_value};
use crate::node::PageReservation;
use crate::store::KeyRecord;

/// The body with these keys. A short one has a `Content-Length`.
pub(super) fn of(
    items: Vec<(Arc<str>, KeyRecord)>,
    next_cursor: Option<&str>,
    reservation: PageReservation,
    turns: &Turns,
) -> Body {
    let bytes: usize = items.iter().map(|(key, record)| key.len() + record.value.len()).sum();
    let end = format!(r#"],"next_cursor":{}}}"#, next_cursor.map_or_else(|| "null".to_owned(), json_text));
    let pieces = UnsentItems {
        start: r#"{"items":["#,
        items: items.into(),
        rest: None,
        end: Some(end),
        _reservation: reservation,
    };
    if bytes <= PIECE_BYTES {
        return Body::from(pieces.collect::<Vec<_>>().concat());
    }
    turns.body_of(stream::iter(pieces))
}

/// What is left of a page.
struct UnsentItems {
    /// What comes before the items; empty when that is sent.
    start: &'static str,
    items: VecDeque<(Arc<str>, KeyRecord)>,
    /// What is left of the first item's value, if that item is begun.
    rest: Option<ValueRest>,
    /// What follows the items; `None` when all is sent.
    end: Option<String>,
    _reservation: PageReservation,
}

impl Iterator for UnsentItems {
    type Item = Bytes;

    /// Encodes the next piece of the JSON text. A long value spans several pieces: `self.rest` says where it
    /// continues.
    fn next(&mut self) -> Option<Bytes> {
        let mut out = Vec::from(std::mem::take(&mut self.start));
        while out.len() < PIECE_BYTES {
            let Some((key, record)) = self.items.front() else {
                // The end is sent once. The call after that returns `None` here.
                let end = self.end.take()?;
                out.extend_from_slice(end.as_bytes());
                break;
            };
            if self.rest.is_none() {
                out.extend_from_slice(br#"{"key":"#);
                out.extend_from_slice(json_text(key).as_bytes());
            }
            self.rest = push_value(&mut out, &record.value, self.rest);
            if self.rest.is_none() {
                let comma = if self.items.len() > 1 { "," } else { "" };
                out.extend_from_slice(format!(r#","mod_index":{}}}{comma}"#, record.mod_index).as_bytes());
                self.items.pop_front();
            }
        }
        Some(out.into())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    async fn json_of(body: Body) -> Value {
        let bytes = axum::body::to_bytes(body, usize::MAX).await.expect("a body");
        serde_json::from_slice(&bytes).expect("JSON")
    }

    #[tokio::test]
    async fn a_page_is_the_same_json_in_one_piece_and_in_many() {
        assert_eq!(
            json_of(of(Vec::new(), None, None, &Turns::new())).await,
            json!({ "items": [], "next_cursor": null })
        );
        for length in [0, PIECE_BYTES - 60, PIECE_BYTES, 3 * PIECE_BYTES] {
            let text = "v".repeat(length);
            let record = |value: &[u8], mod_index| KeyRecord { value: value.to_vec().into(), mod_index };
            let items = vec![("\"".into(), record(text.as_bytes(), 1)), ("b".into(), record(&[0xff], 2))];
            let expected = json!([
                { "key": "\"", "value": text, "mod_index": 1 },
                { "key": "b", "value_base64": "/w==", "mod_index": 2 },
            ]);
            assert_eq!(
                json_of(of(items, Some("Yg"), None, &Turns::new())).await,
                json!({ "items": expected, "next_cursor": "Yg" })
            );
        }
    }
}
