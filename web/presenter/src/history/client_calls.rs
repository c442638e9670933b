//! The operations of clients: when they start and end, their results, and whether these are linearizable.

use std::collections::VecDeque;
use std::sync::Arc;

use mini_raft_protocol::NodeId;
use mini_raft_sim::check::Property;
use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::cluster::{Event, EventKind};
use mini_raft_sim::kv::{ClientId, Op, Outcome};

use super::diagram_data::EventTime;
use super::push_bounded;

/// Maximum number of operations: ten minutes of the default client.
const CALLS_MAX: usize = 5_000;

/// The clients of a run and their operations, in the order in which the operations began.
#[derive(Clone, Debug, Default)]
pub struct Calls {
    clients: Vec<ClientId>,
    calls: VecDeque<Call>,
}

/// An operation of a client.
#[derive(Clone, Debug, PartialEq)]
pub struct Call {
    /// The number of its client: see [`Calls::client`].
    pub client: u32,
    /// The requested operation.
    pub op: Op,
    pub began: EventTime,
    /// How it ended; `None` while it is open.
    pub end: Option<CallEnd>,
    request: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub struct CallEnd {
    /// When it ended.
    pub at: EventTime,
    pub result: Result<Outcome, ClientError>,
    /// The node that answered.
    pub served_by: Option<NodeId>,
    /// Set if the result is not linearizable.
    pub broken: Option<Broken>,
}

/// The report of a result that is not linearizable.
#[derive(Clone, Debug, PartialEq)]
pub struct Broken {
    /// The number of the event that reports it.
    pub event: u64,
    pub why: String,
    /// For a read, values that it could have returned.
    pub expected: Vec<Option<Arc<str>>>,
}

impl Calls {
    /// Returns the number of a client, which stays the same.
    pub fn client(&mut self, id: &ClientId) -> u32 {
        if let Some(position) = self.clients.iter().position(|other| other == id) {
            return position as u32;
        }
        self.clients.push(id.clone());
        self.clients.len() as u32 - 1
    }

    /// The clients by their numbers.
    pub fn clients(&self) -> &[ClientId] {
        &self.clients
    }

    /// Records the start or the end of an operation, or that its result is not linearizable. Events come in order.
    pub fn observe(&mut self, event: &Event) {
        let at = EventTime::of(event);
        match &event.kind {
            EventKind::Invoke { client, request, op } => {
                let client = self.client(client);
                let call = Call { client, request: *request, op: op.clone(), began: at, end: None };
                push_bounded(&mut self.calls, call, CALLS_MAX);
            }
            EventKind::Return { client, request, result, served_by, .. } => {
                let client = self.client(client);
                if let Some(call) =
                    self.calls.iter_mut().rfind(|call| call.client == client && call.request == *request)
                {
                    let served_by = served_by.map(|(node, _)| node);
                    call.end = Some(CallEnd { at, result: result.clone(), served_by, broken: None });
                }
            }
            // The check finds the violation when an operation ends. The end is then the cause of this event.
            EventKind::Violation(found) if found.property == Property::Linearizability.name() => {
                let ends = self.calls.iter_mut().rev().filter_map(|call| call.end.as_mut());
                if let Some(end) = ends.into_iter().find(|end| Some(end.at.event) == event.cause) {
                    end.broken = Some(Broken {
                        event: event.seq,
                        why: found.detail.clone(),
                        expected: found.expected.clone(),
                    });
                }
            }
            _ => {}
        }
    }

    /// Forgets this event and all after it.
    pub fn rewind(&mut self, event: u64) {
        while self.calls.pop_back_if(|call| call.began.event >= event).is_some() {}
        for call in &mut self.calls {
            call.end.take_if(|end| end.at.event >= event);
        }
    }

    /// The operations that were open at some moment of this span.
    pub fn between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &Call> {
        let begun = self.calls.iter().take_while(move |call| call.began.at_us <= to_us);
        begun.filter(move |call| call.end.as_ref().is_none_or(|end| end.at.at_us >= from_us))
    }
}

impl Call {
    /// Returns the end of the operation, or its start while it is unfinished. A click on its bar leads there.
    pub fn moment(&self) -> EventTime {
        self.end.as_ref().map_or(self.began, |end| end.at)
    }

    /// Returns whether this event is the start or the end of the operation, or reports that its result is not
    /// linearizable.
    pub fn is_of(&self, event: u64) -> bool {
        if self.began.event == event {
            return true;
        }
        let Some(end) = &self.end else { return false };
        end.at.event == event || end.broken.as_ref().is_some_and(|broken| broken.event == event)
    }

    pub fn look(&self) -> CallLook {
        match &self.end {
            None => CallLook::Open,
            Some(CallEnd { broken: Some(_), .. }) => CallLook::Broken,
            Some(CallEnd { result: Err(ClientError::Rejected), .. }) => CallLook::Rejected,
            Some(CallEnd { result: Err(ClientError::Unknown), .. }) => CallLook::Unknown,
            Some(_) if matches!(self.op, Op::Get { .. }) => CallLook::Read,
            Some(_) => CallLook::Write,
        }
    }
}

/// How an operation is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallLook {
    Open,
    Read,
    Write,
    Rejected,
    Unknown,
    /// Its result is not linearizable.
    Broken,
}

impl CallLook {
    /// Returns the value of `data-look`.
    pub fn name(self) -> &'static str {
        match self {
            CallLook::Open => "open",
            CallLook::Read => "read",
            CallLook::Write => "write",
            CallLook::Rejected => "rejected",
            CallLook::Unknown => "unknown",
            CallLook::Broken => "broken",
        }
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::scenario::builtin;
    use mini_raft_sim::scenario_runner::play;

    use super::*;
    use crate::test_support::test_run::TestRun;

    fn calls_of(events: &[Event]) -> Calls {
        let mut calls = Calls::default();
        events.iter().for_each(|event| calls.observe(event));
        calls
    }

    fn looks(calls: &Calls) -> Vec<&'static str> {
        calls.between(0, u64::MAX).map(|call| call.look().name()).collect()
    }

    #[test]
    fn a_stale_read_on_a_lease_is_marked_and_says_what_it_should_have_seen() {
        let scenario = builtin("read_lease_beyond_drift_bound").expect("it is in the library").scenario();
        let mut events = Vec::new();
        play(&scenario, |event| events.push(event.clone()));
        let calls = calls_of(&events);
        assert_eq!(looks(&calls), ["write", "write", "broken", "read"]);
        let stale = calls.between(0, u64::MAX).nth(2).expect("it was looked at");
        let stale = stale.end.clone().expect("it ended");
        assert_eq!(stale.result, Ok(Outcome::Value(Some("old".into()))));
        let why = stale.broken.expect("it is marked");
        assert!(why.why.contains("should have got \"new\""), "{why:?}");
    }

    #[test]
    fn an_operation_is_open_until_it_ends_and_again_after_going_back() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.set("city", "Oslo");
        let began = sample.events.len();
        sample.run_for(200);
        sample.crash(leader);
        let mut calls = calls_of(sample.events.make_contiguous());
        assert_eq!(looks(&calls), ["write"]);
        calls.rewind(began as u64);
        assert_eq!(looks(&calls), ["open"]);
        calls.rewind(0);
        assert_eq!(looks(&calls), [""; 0]);
    }
}
