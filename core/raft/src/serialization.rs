//! Serialization of bytes and entries, for which serde's defaults do not fit.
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
