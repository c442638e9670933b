//! Serialization of bytes, entries and votes, for which serde's defaults do not fit.
//!
//! JSON has bytes as base64; compact formats have them as they are.

/// Serialization of a field of bytes, for `#[serde(with = "bytes")]`.
pub(crate) mod bytes {
    use std::borrow::Cow;
    use std::fmt;

    use data_encoding::BASE64;
    use serde::de::{Error, Visitor};
    use serde::{Deserialize, Deserializer, Serializer};

    use crate::Bytes;

    pub(crate) fn serialize<S: Serializer>(bytes: &Bytes, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.serialize_str(&BASE64.encode(bytes))
        } else {
            serializer.serialize_bytes(bytes)
        }
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Bytes, D::Error> {
        if !deserializer.is_human_readable() {
            return deserializer.deserialize_bytes(Raw);
        }
        let text = Cow::<'de, str>::deserialize(deserializer)?;
        BASE64.decode(text.as_bytes()).map(Bytes::from).map_err(D::Error::custom)
    }

    struct Raw;

    impl Visitor<'_> for Raw {
        type Value = Bytes;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("bytes")
        }

        fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<Bytes, E> {
            Ok(bytes.into())
        }
    }

    #[test]
    fn a_compact_format_must_have_raw_bytes() {
        use serde::de::value::Error;
        assert_eq!(Raw.visit_bytes::<Error>(b"raft"), Ok(Bytes::from(*b"raft")));
        assert!(
            Raw.visit_bool::<Error>(true).is_err_and(|error| error.to_string().ends_with("expected bytes"))
        );
    }
}

/// Reading of entries. It does not trust the number of entries that a message claims: memory grows only as entries
/// arrive.
pub(crate) mod entries {
    use std::fmt;
    use std::sync::Arc;

    use serde::Deserializer;
    use serde::de::{SeqAccess, Visitor};

    use crate::Entry;

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Arc<[Entry]>, D::Error> {
        deserializer.deserialize_seq(List)
    }

    struct List;

    impl<'de> Visitor<'de> for List {
        type Value = Arc<[Entry]>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a list of entries")
        }

        fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Arc<[Entry]>, A::Error> {
            let mut entries = Vec::new();
            while let Some(entry) = list.next_element()? {
                entries.push(entry);
            }
            Ok(entries.into())
        }
    }
}

/// Serialization of a [`VoteReply`](crate::VoteReply), whose `last_log` takes no bytes if it is `None`.
mod vote_reply {
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use crate::{EntryId, Term, VoteReply};

    #[derive(Serialize, Deserialize)]
    #[serde(remote = "VoteReply", deny_unknown_fields)]
    struct Readable {
        campaign_term: Term,
        vote_granted: bool,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        last_log: Option<EntryId>,
    }

    /// A compact format cannot skip a field, so one tag stands for `vote_granted` and for whether a `last_log` follows.
    /// In `postcard`, the first two tags are the bytes of `false` and `true`.
    #[derive(Serialize, Deserialize)]
    enum Answer {
        Refused,
        Granted,
        RefusedFor(EntryId),
        GrantedFor(EntryId),
    }

    impl Serialize for VoteReply {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            if serializer.is_human_readable() {
                return Readable::serialize(self, serializer);
            }
            let answer = match (self.vote_granted, self.last_log) {
                (false, None) => Answer::Refused,
                (true, None) => Answer::Granted,
                (false, Some(last_log)) => Answer::RefusedFor(last_log),
                (true, Some(last_log)) => Answer::GrantedFor(last_log),
            };
            (self.campaign_term, answer).serialize(serializer)
        }
    }

    impl<'de> Deserialize<'de> for VoteReply {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<VoteReply, D::Error> {
            if deserializer.is_human_readable() {
                return Readable::deserialize(deserializer);
            }
            let (campaign_term, answer) = <(Term, Answer)>::deserialize(deserializer)?;
            let (vote_granted, last_log) = match answer {
                Answer::Refused => (false, None),
                Answer::Granted => (true, None),
                Answer::RefusedFor(last_log) => (false, Some(last_log)),
                Answer::GrantedFor(last_log) => (true, Some(last_log)),
            };
            Ok(VoteReply { campaign_term, vote_granted, last_log })
        }
    }
}
