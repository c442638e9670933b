//! Long answers, encoded and sent in pieces.
//!
//! JSON makes a value up to six times as long. The next piece of an answer is encoded only when the connection has taken
//! the last one. So a slow reader costs the memory of one piece, and no answer blocks the thread of the actor for long.

use std::convert::Infallible;

use axum::body::Body;
use bytes::Bytes;
use futures_util::{Stream, StreamExt};

/// The usual size of a piece, in bytes. It is a multiple of three, so that pieces in base64 need no padding.
pub(super) const PIECE_BYTES: usize = 24 << 10;

/// A body of these pieces. Other tasks run between them, also if the client reads fast.
pub(super) fn body_of(pieces: impl Stream<Item = Bytes> + Send + 'static) -> Body {
    let mut sent = 0;
    Body::from_stream(pieces.then(move |piece| {
        let gives_way = sent >= PIECE_BYTES;
        sent = if gives_way { 0 } else { sent } + piece.len();
        async move {
            if gives_way {
                tokio::task::yield_now().await;
            }
            Ok::<_, Infallible>(piece)
        }
    }))
}

/// Where the next piece of a value begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ValueRest {
    offset: usize,
    is_text: bool,
}

/// Appends a piece of a value's field in a JSON object: the first piece, or the one at `rest`. The field is `value` if
/// the value is UTF-8, else `value_base64`. Returns `None` when the field is complete.
pub(super) fn push_value(out: &mut Vec<u8>, value: &[u8], rest: Option<ValueRest>) -> Option<ValueRest> {
    let ValueRest { offset, is_text } = rest.unwrap_or_else(|| {
        let is_text = str::from_utf8(value).is_ok();
        out.extend_from_slice(if is_text { br#","value":""# } else { br#","value_base64":""# });
        ValueRest { offset: 0, is_text }
    });
    let piece = &value[offset..value.len().min(offset + PIECE_BYTES)];
    let taken = if is_text {
        // A character that the piece would cut belongs to the next one.
        let text = piece.utf8_chunks().next().map_or("", |chunk| chunk.valid());
        let quoted = json_text(text);
        out.extend_from_slice(&quoted.as_bytes()[1..quoted.len() - 1]);
        text.len()
    } else {
        out.extend_from_slice(data_encoding::BASE64.encode(piece).as_bytes());
        piece.len()
    };
    if offset + taken < value.len() {
        return Some(ValueRest { offset: offset + taken, is_text });
    }
    out.push(b'"');
    None
}

/// This text as JSON, in quotes.
pub(super) fn json_text(text: &str) -> String {
    serde_json::to_string(text).expect("JSON can hold any text")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn object_with(value: &[u8]) -> Value {
        let (mut out, mut rest) = (br#"{"key":"k""#.to_vec(), None);
        loop {
            let before = out.len();
            rest = push_value(&mut out, value, rest);
            assert!(out.len() - before < 7 * PIECE_BYTES);
            if rest.is_none() {
                out.push(b'}');
                return serde_json::from_slice(&out).expect("JSON");
            }
        }
    }

    #[test]
    fn the_pieces_of_a_value_are_its_json_wherever_they_are_cut() {
        assert_eq!(object_with(b""), json!({ "key": "k", "value": "" }));
        for length in PIECE_BYTES - 8..=PIECE_BYTES + 1 {
            let text = "\0".repeat(length) + "🦀\"\\\n" + &"ä".repeat(PIECE_BYTES);
            assert_eq!(object_with(text.as_bytes()), json!({ "key": "k", "value": text }));
            let bytes = [&text.as_bytes()[..length], &[0xff]].concat();
            let base64 = data_encoding::BASE64.encode(&bytes);
            assert_eq!(object_with(&bytes), json!({ "key": "k", "value_base64": base64 }));
        }
    }
}
