//! The sentences of a chain of causes.

use mini_raft_core::sim::{Event, EventKind};

use crate::model::causes::RootCause;
use crate::text;

/// Describes the origin of a chain of causes.
pub(super) fn root(root: RootCause) -> &'static str {
    match root {
        RootCause::Timer => "It began by itself: a timer ran out.",
        RootCause::Client => "It began with a client.",
        RootCause::Person => "It began by hand, or with a step of the scenario.",
        RootCause::Forgotten => "What came before is too long ago to be shown from here.",
    }
}

/// Describes an event without the values behind it: its sentence up to the colon.
pub(super) fn brief(event: &Event) -> String {
    let whole = text::event(event);
    let whole = whole.trim_end_matches('.');
    match event.kind {
        // Here, only a key or a value can contain a colon.
        EventKind::Invoke { .. } | EventKind::Append { .. } => whole.to_owned(),
        _ => whole.split(": ").next().unwrap_or(whole).to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::kv::{ClientId, Op};
    use mini_raft_core::raft::Term;
    use mini_raft_core::time::Micros;

    use super::*;

    #[test]
    fn a_colon_in_a_key_does_not_end_a_request() {
        let op = Op::Set { key: "user: 1".into(), value: "Ada".into() };
        let kind = EventKind::Invoke { client: ClientId::new(text::YOU), request: 1, op };
        let event = Event { seq: 0, at: Micros::ZERO, cause: None, node: None, term: Term::ZERO, kind };
        assert_eq!(brief(&event), "You want to set user: 1 to “Ada”");
    }
}
