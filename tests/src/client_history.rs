//! Histories of client operations, random or from other sources, for testing the check of linearizability.

use std::sync::Arc;

use mini_raft_protocol::Term;
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::check::{Checks, Property};
use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::cluster::{Event, EventKind, Setup};
use mini_raft_sim::kv::{APPENDED_BYTES_MAX, ClientId, Op, Outcome};

/// The operations of several clients, in the order of time. A client runs one operation at a time, and no further one
/// after an operation without an answer.
pub type ClientHistory = Vec<Happening>;

/// The beginning or the end of an operation.
#[derive(Clone, Debug)]
pub enum Happening {
    /// A client begins an operation.
    Begins(u32, Op),
    /// A client's operation ends.
    Ends(u32, Result<Outcome, ClientError>),
}

/// The result of checking a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Some order of the operations explains the history.
    Linearizable,
    /// No order explains the history.
    Broken,
    /// The search for an order was too long, and was stopped.
    Undecided,
}

/// An operation, with its beginning and, if it has one, its end.
#[derive(Clone, Debug)]
pub struct Whole {
    pub client: u32,
    pub op: Op,
    /// The position of the beginning in the history.
    pub begins: usize,
    /// The position of the end in the history, and the result.
    pub ends: Option<(usize, Result<Outcome, ClientError>)>,
}

/// Returns the verdict of the core's check.
pub fn verdict(history: &[Happening]) -> Verdict {
    let mut checks = Checks::new(&Setup::default());
    let mut under_way: Vec<(u32, u64, Op)> = Vec::new();
    for (seq, happening) in (0..).zip(history) {
        let kind = match happening {
            Happening::Begins(client, op) => {
                under_way.push((*client, seq, op.clone()));
                EventKind::Invoke { client: id(*client), request: seq, op: op.clone() }
            }
            Happening::Ends(client, result) => {
                let position =
                    under_way.iter().position(|(other, ..)| other == client).expect("it has begun");
                let (_, request, op) = under_way.remove(position);
                EventKind::Return {
                    client: id(*client),
                    request,
                    op,
                    result: result.clone(),
                    served_by: None,
                }
            }
        };
        checks.observe(&Event { seq, at: Micros(seq), cause: None, node: None, term: Term::ZERO, kind });
    }
    match checks.status(Property::Linearizability).holds() {
        false => Verdict::Broken,
        true if checks.undecided() > 0 => Verdict::Undecided,
        true => Verdict::Linearizable,
    }
}

/// Returns the operations of a history, in the order of their beginnings.
pub fn operations(history: &[Happening]) -> Vec<Whole> {
    let mut operations: Vec<Whole> = Vec::new();
    for (position, happening) in history.iter().enumerate() {
        match happening {
            Happening::Begins(client, op) => {
                operations.push(Whole { client: *client, op: op.clone(), begins: position, ends: None });
            }
            Happening::Ends(client, result) => {
                let operation = operations.iter_mut().rev().find(|it| it.client == *client);
                operation.expect("it has begun").ends = Some((position, result.clone()));
            }
        }
    }
    operations
}

/// A slot for one client at a time. When a client gives up, a new one takes its place.
struct Seat {
    client: u32,
    /// The client's operation, with its outcome once it has taken effect.
    under_way: Option<(Op, Option<Outcome>)>,
}

/// Returns a random linearizable history of one key: each operation takes effect at some moment between its beginning
/// and its end. A few operations get no answer, and take effect later or never; a few are rejected.
pub fn made_up(rng: &mut Rng) -> ClientHistory {
    let clients = rng.between(2, 5);
    let length = rng.between(10, 120);
    let never_answered = if rng.chance(0.5) { 0.05 } else { 0.0 };
    // In some histories, the value has room for only a few appends.
    let value_bytes = if rng.chance(0.2) { APPENDED_BYTES_MAX / 3 } else { 0 };
    let mut value: Option<Arc<str>> = None;
    let mut history = Vec::new();
    let mut next_client = clients as u32;
    let mut seats: Vec<Seat> = (0..next_client).map(|client| Seat { client, under_way: None }).collect();
    let mut late: Vec<Op> = Vec::new();
    while (history.len() as u64) < length {
        if !late.is_empty() && rng.chance(0.2) {
            apply(&mut value, &late.swap_remove(rng.below(late.len() as u64) as usize));
        }
        let Seat { client, under_way } = &mut seats[rng.below(clients) as usize];
        match under_way.take() {
            None => {
                let new = Arc::from(format!("{:value_bytes$} ", history.len()));
                let op = some_op(&value, new, rng);
                history.push(Happening::Begins(*client, op.clone()));
                *under_way = Some((op, None));
            }
            Some((op, None)) if rng.chance(never_answered) => {
                history.push(Happening::Ends(*client, Err(ClientError::Unknown)));
                if rng.chance(0.5) {
                    late.push(op);
                }
                *client = next_client;
                next_client += 1;
            }
            Some((_, None)) if rng.chance(0.02) => {
                history.push(Happening::Ends(*client, Err(ClientError::Rejected)));
            }
            Some((op, None)) => {
                let outcome = apply(&mut value, &op);
                *under_way = Some((op, Some(outcome)));
            }
            Some((_, Some(Outcome::TooLong))) => {
                history.push(Happening::Ends(*client, Err(ClientError::Rejected)));
            }
            Some((_, Some(outcome))) => history.push(Happening::Ends(*client, Ok(outcome))),
        }
    }
    history
}

/// Makes a mistake in a history, by changing a random result. Often, no order explains the history afterwards.
pub fn spoil(history: &mut [Happening], rng: &mut Rng) {
    for _ in 0..100 {
        let position = rng.below(history.len() as u64) as usize;
        let value = history[rng.below(position as u64 + 1) as usize..].iter().find_map(|it| match it {
            Happening::Begins(_, Op::Set { value, .. }) => Some(value.clone()),
            Happening::Ends(_, Ok(Outcome::Value(value))) => value.clone(),
            _ => None,
        });
        match &mut history[position] {
            Happening::Ends(_, Ok(Outcome::Value(found))) if *found != value => {
                *found = value;
                return;
            }
            Happening::Ends(_, Ok(Outcome::Swapped(swapped))) => {
                *swapped = !*swapped;
                return;
            }
            Happening::Ends(_, result) if rng.chance(0.1) => {
                *result = Err(ClientError::Rejected);
                return;
            }
            _ => {}
        }
    }
}

fn some_op(value: &Option<Arc<str>>, new: Arc<str>, rng: &mut Rng) -> Op {
    let key = "k".into();
    match rng.below(10) {
        0..=3 => Op::Get { key },
        4 | 5 => Op::Set { key, value: new },
        6 => Op::Delete { key },
        7 => Op::Cas { key, expected: if rng.chance(0.8) { value.clone() } else { None }, value: new },
        _ => Op::Append { key, value: new },
    }
}

/// Applies an operation to the value of its key, and returns the outcome.
pub fn apply(value: &mut Option<Arc<str>>, op: &Op) -> Outcome {
    match op {
        Op::Get { .. } => return Outcome::Value(value.clone()),
        Op::Set { value: new, .. } => *value = Some(new.clone()),
        Op::Delete { .. } => *value = None,
        Op::Cas { expected, value: new, .. } => {
            let swapped = value == expected;
            if swapped {
                *value = Some(new.clone());
            }
            return Outcome::Swapped(swapped);
        }
        Op::Append { value: more, .. } => {
            let longer = format!("{}{more}", value.as_deref().unwrap_or_default());
            if longer.len() > APPENDED_BYTES_MAX {
                return Outcome::TooLong;
            }
            *value = Some(Arc::from(longer));
        }
    }
    Outcome::Done
}

fn id(client: u32) -> ClientId {
    ClientId::new(&format!("c{client}"))
}
