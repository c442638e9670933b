//! The texts between the page and its worker, which runs the same program: a request, and the output in several parts.

use std::fmt::Write;

use mini_raft_course::odds::{Awaited, Future, Odds};
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::scenario::Scenario;

/// Number of futures in an answer.
pub const FUTURES: u64 = 1_000;

/// Number of futures in each part of an answer.
const BATCH: u64 = 10;
/// Length of a step while the run is replayed up to the moment. After each step, its events are discarded.
const STRIDE: Micros = Micros::from_millis(1_000);
/// First character of an answer that is an error message.
const ERROR_MARK: char = '!';

/// The possible futures of a moment, as far as the worker has simulated them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Futures {
    pub now: Micros,
    /// The length of each future.
    pub span: Micros,
    /// The log entry whose commit the futures are examined for.
    pub entry: Awaited,
    /// The results so far.
    pub known: Vec<Future>,
    /// Whether there are more results to come.
    pub is_running: bool,
    /// The error message if the futures cannot be simulated. Otherwise empty.
    pub error: String,
}

/// Writes a request: the run as a scenario, the moment, the length of the futures, and the log entry.
pub(super) fn request(scenario: &Scenario, futures: &Futures) -> String {
    let Futures { now, span, entry, .. } = futures;
    let term = entry.term.map_or(0, |term| term.0);
    format!("{} {} {} {term}\n{}", now.0, span.0, entry.index.0, scenario.to_json())
}

/// Works on a request. Calls `send` with each part of the answer.
pub fn simulate_futures(request: &str, send: &mut dyn FnMut(&str)) {
    match odds_of_request(request) {
        Ok(odds) => {
            let mut text = String::new();
            for seed in 1..=FUTURES {
                write(&odds.future(seed), &mut text);
                if seed % BATCH == 0 {
                    send(&text);
                    text.clear();
                }
            }
        }
        Err(why) => send(&format!("{ERROR_MARK}{why}")),
    }
}

/// Adds a part of an answer to the results.
pub(super) fn read_output(output: &str, futures: &mut Futures) {
    if let Some(error) = output.strip_prefix(ERROR_MARK) {
        futures.error = error.to_owned();
        futures.is_running = false;
        return;
    }
    futures.known.extend(output.lines().filter_map(read));
    futures.is_running = (futures.known.len() as u64) < FUTURES;
}

/// Parses what [`request`] has written, and replays its run up to the moment at which the futures begin. Term 0 stands
/// for an entry of any term.
fn odds_of_request(request: &str) -> Result<Odds, String> {
    let (numbers, scenario) = request.split_once('\n').ok_or("no question")?;
    let numbers: Vec<u64> = numbers.split(' ').filter_map(|number| number.parse().ok()).collect();
    let [now, span, index, term] = numbers[..] else { return Err("no question".to_owned()) };
    let scenario = Scenario::from_json(scenario).map_err(|mistakes| mistakes.to_string())?;
    let mut events = Vec::new();
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
    while run.now() < Micros(now) {
        run.run_until(Micros(now).min(run.now() + STRIDE), &mut events);
        events.clear();
    }
    let entry = Awaited { index: Index(index), term: (term > 0).then_some(Term(term)) };
    Ok(Odds::new(run, Micros(span), entry))
}

/// Writes a future as a line of numbers.
fn write(future: &Future, text: &mut String) {
    let Future { seed, led_after, led_for, committed_after, is_lost, is_broken } = *future;
    // Writing to a text cannot fail.
    let _ = writeln!(
        text,
        "{seed} {} {} {} {} {}",
        encode_span(led_after),
        led_for.0,
        encode_span(committed_after),
        u8::from(is_lost),
        u8::from(is_broken)
    );
}

/// Parses a line with the six numbers of a future.
fn read(line: &str) -> Option<Future> {
    let numbers: Vec<u64> = line.split(' ').filter_map(|number| number.parse().ok()).collect();
    let [seed, led_after, led_for, committed_after, is_lost, is_broken] = numbers[..] else { return None };
    Some(Future {
        seed,
        led_after: decode_span(led_after),
        led_for: Micros(led_for),
        committed_after: decode_span(committed_after),
        is_lost: is_lost > 0,
        is_broken: is_broken > 0,
    })
}

/// Returns 0 for `None`, and otherwise the microseconds plus 1.
fn encode_span(span: Option<Micros>) -> u64 {
    span.map_or(0, |span| span.0 + 1)
}

fn decode_span(number: u64) -> Option<Micros> {
    number.checked_sub(1).map(Micros)
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::scenario::library;

    use super::*;
    use crate::msg::{Msg, OddsMsg};
    use crate::session::outbox::WorkerTask;
    use crate::session::tests::session;

    #[test]
    fn every_prepared_run_has_odds() {
        for builtin in library() {
            let last_step = builtin.scenario().steps.iter().map(|step| step.at.0).max().unwrap_or_default();
            for at_us in [50_000, last_step.min(3_000_000)] {
                let mut session = session();
                session.update(Msg::OpenLink(format!("#s={}&t={at_us}", builtin.stem)));
                session.update(OddsMsg::Start);
                let Some(WorkerTask::Start(request)) = session.outbox.worker_task.take() else {
                    panic!("{}: no request", builtin.stem)
                };
                assert_eq!(odds_of_request(&request).err(), None, "{} at {at_us}", builtin.stem);
            }
        }
    }

    #[test]
    fn a_future_is_read_as_it_was_written() {
        let some = Future {
            seed: 12,
            led_after: Some(Micros::ZERO),
            led_for: Micros(9),
            committed_after: Some(Micros(41_000)),
            is_lost: false,
            is_broken: true,
        };
        for future in [some, Future::default(), Future { is_lost: true, ..some }] {
            let mut text = String::new();
            write(&future, &mut text);
            assert_eq!(text.lines().map(read).collect::<Vec<_>>(), [Some(future)]);
        }
    }

    #[test]
    fn a_malformed_request_is_answered_with_an_error() {
        for wrong in ["", "1 2 3 4", "1 2 3 4\n{}", "1 2\n{\"version\":1,\"nodes\":5,\"until_ms\":1}"] {
            let mut text = Vec::new();
            simulate_futures(wrong, &mut |part| text.push(part.to_owned()));
            assert!(text.len() == 1 && text[0].starts_with(ERROR_MARK), "{wrong}: {text:?}");
        }
    }
}
