//! While a free run has one key, its Sets show only their values, as they do in flight.

use std::sync::Arc;

use crate::graphics::entry::{EntryView, key_and_value};
use crate::panels::stage::scene::key_on_stage;
use crate::panels::state_machines::keys::written_keys;
use crate::session::PageSession;

/// The only key of a run, unless it has several. It is empty before the first request.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SoleKey(Option<Arc<str>>);

impl SoleKey {
    pub(super) fn of(session: &PageSession) -> SoleKey {
        // Only the stage and the data name the key then. A read can bring another one there.
        let key = key_on_stage(session);
        let is_only_one = written_keys(session).all(|written| Some(written) == key.as_ref());
        // A real cluster may have written other keys before the page was loaded.
        if is_only_one && session.world().record().is_none() {
            SoleKey(Some(key.unwrap_or_default()))
        } else {
            SoleKey(None)
        }
    }

    pub(super) fn exists(&self) -> bool {
        self.0.is_some()
    }

    /// Returns the entry without its key, if it can do without.
    pub fn shorten(&self, entry: EntryView) -> EntryView {
        EntryView { is_value_only: self.is_set_by(&entry.label), ..entry }
    }

    /// Whether an entry with this label does nothing but set the key. The label of a conditional write has "…",
    /// unless it is selected, and a selected entry shows all its words anyway.
    pub fn is_set_by(&self, label: &str) -> bool {
        let (key, value) = key_and_value(label);
        let is_sole = self.0.as_deref().is_some_and(|sole| key.strip_suffix(" = ") == Some(sole));
        is_sole && !value.trim().is_empty() && !value.contains('…')
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::kv::Op;

    use super::*;
    use crate::text::labels::op_words;

    #[test]
    fn only_a_set_of_the_sole_key_does_without_it() {
        let sole = SoleKey(Some("city".into()));
        let set = |key: &str, value: &str| Op::Set { key: key.into(), value: value.into() };
        assert!(sole.is_set_by(&op_words(&set("city", "Oslo"))));
        assert!(!SoleKey(None).is_set_by(&op_words(&set("city", "Oslo"))));
        let key: Arc<str> = "city".into();
        for op in [
            set("name", "Eve"),
            set("city", ""),
            Op::Append { key: key.clone(), value: "s".into() },
            Op::Cas { key: key.clone(), expected: None, value: "Oslo".into() },
            Op::Delete { key },
        ] {
            assert!(!sole.is_set_by(&op_words(&op)), "{op:?}");
        }
    }
}
