//! The events that tell watchers of changes. All watchers share one encoding of each.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;

use super::pieces::{ValueRest, json_text, push_value};
use crate::store::{KeyChange, ValueChange};

/// Maximum size of the pieces that are kept, in bytes. The longest event fits. A watcher that is further behind than
/// that has its pieces encoded again.
const KEPT_BYTES_MAX: usize = 8 << 20;
/// About what it costs to keep a piece, besides its bytes.
const PIECE_OVERHEAD: usize = 192;

/// The id of an event, and where in its value a piece begins; `None` for the first piece.
type PieceId = (Arc<str>, Option<ValueRest>);

/// The latest pieces of events that any watcher has asked for. Clones share them.
#[derive(Clone, Debug, Default)]
pub(super) struct ChangeEvents(Arc<Mutex<KeptPieces>>);

#[derive(Debug, Default)]
struct KeptPieces {
    pieces: BTreeMap<PieceId, Piece>,
    /// The order in which the pieces were encoded.
    order: VecDeque<PieceId>,
    bytes: usize,
}

#[derive(Clone, Debug)]
struct Piece {
    bytes: Bytes,
    /// `None` for the last piece of an event.
    next: Option<ValueRest>,
}

impl ChangeEvents {
    /// The pieces of the event of this change. Each is looked up, or encoded, only when the caller asks for it.
    pub(super) fn pieces_of(
        &self,
        change: Arc<KeyChange>,
        event_id: Arc<str>,
    ) -> impl Iterator<Item = Bytes> + use<> {
        let events = self.clone();
        let mut rest = None;
        let mut is_done = false;
        std::iter::from_fn(move || {
            if is_done {
                return None;
            }
            let piece = events.piece(&change, &event_id, rest);
            rest = piece.next;
            is_done = rest.is_none();
            Some(piece.bytes)
        })
    }

    fn piece(&self, change: &KeyChange, event_id: &Arc<str>, rest: Option<ValueRest>) -> Piece {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let id = (event_id.clone(), rest);
        if let Some(piece) = kept.pieces.get(&id) {
            return piece.clone();
        }
        let piece = Piece::of(change, event_id, rest);
        kept.push(id, piece.clone());
        piece
    }
}

impl KeptPieces {
    fn push(&mut self, id: PieceId, piece: Piece) {
        self.bytes += piece.weight();
        self.pieces.insert(id.clone(), piece);
        self.order.push_back(id);
        while self.bytes > KEPT_BYTES_MAX
            && let Some(oldest) = self.order.pop_front().and_then(|id| self.pieces.remove(&id))
        {
            self.bytes -= oldest.weight();
        }
    }
}

impl Piece {
    /// Encodes the piece of an event that begins at `rest`. Without that, it is the first piece, which has the key.
    fn of(KeyChange { index, key, value }: &KeyChange, event_id: &str, rest: Option<ValueRest>) -> Piece {
        let mut out = Vec::new();
        if rest.is_none() {
            let key = json_text(key);
            let deleted = matches!(value, ValueChange::Deleted);
            let fields = format_args!(r#""index":{index},"key":{key},"deleted":{deleted}"#);
            out = format!("event: change\ndata: {{{fields}").into_bytes();
        }
        let next = match value {
            ValueChange::Put(value) => push_value(&mut out, value, rest),
            ValueChange::Deleted => None,
        };
        if next.is_none() {
            out.extend_from_slice(format!("}}\nid: {event_id}\n\n").as_bytes());
        }
        Piece { bytes: out.into_boxed_slice().into(), next }
    }

    fn weight(&self) -> usize {
        self.bytes.len() + PIECE_OVERHEAD
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn zeros(index: u64, length: usize) -> Arc<KeyChange> {
        Arc::new(KeyChange { index, key: "k\n".into(), value: ValueChange::Put(vec![0; length].into()) })
    }

    fn pieces(events: &ChangeEvents, change: &Arc<KeyChange>) -> Vec<Bytes> {
        events.pieces_of(change.clone(), change.index.to_string().into()).collect()
    }

    #[test]
    fn an_event_has_the_index_the_key_and_the_value_of_its_change() {
        let text = |change| String::from_utf8(pieces(&ChangeEvents::default(), &change).concat());
        let event = |fields: &str| {
            Ok(format!("event: change\ndata: {{\"index\":7,\"key\":\"k\\n\",{fields}}}\nid: 7\n\n"))
        };
        let value = r"\u0000".repeat(100_000);
        assert_eq!(text(zeros(7, 100_000)), event(&format!(r#""deleted":false,"value":"{value}""#)));
        let deleted = KeyChange { index: 7, key: "k\n".into(), value: ValueChange::Deleted };
        assert_eq!(text(Arc::new(deleted)), event(r#""deleted":true"#));
    }

    /// A node may learn the identity of its cluster after it has sent a change.
    #[test]
    fn a_change_is_encoded_again_for_another_id() {
        let events = ChangeEvents::default();
        for id in ["7", "7-ab"] {
            let event: Vec<Bytes> = events.pieces_of(zeros(7, 1), id.into()).collect();
            assert!(event.concat().ends_with(format!("\nid: {id}\n\n").as_bytes()), "{event:?}");
        }
    }

    #[test]
    fn watchers_share_one_encoding_of_even_the_longest_event() {
        let (events, change) = (ChangeEvents::default(), zeros(1, crate::store::command::VALUE_MAX));
        let (first, second) = (pieces(&events, &change), pieces(&events.clone(), &change));
        assert!(first.iter().map(|it| it.as_ptr()).eq(second.iter().map(|it| it.as_ptr())));
    }

    #[test]
    fn old_encodings_are_dropped_and_a_late_watcher_gets_the_same_event() {
        let events = ChangeEvents::default();
        let early = pieces(&events, &zeros(1, 100_000));
        for index in 2..=20 {
            pieces(&events, &zeros(index, 100_000));
        }
        assert!(early.iter().all(Bytes::is_unique), "nothing else holds them");
        assert_eq!(pieces(&events, &zeros(1, 100_000)), early);
    }
}
