//! The view of the odds: the results of many futures of one moment, as histograms.

use mini_raft_course::odds::Future;

use super::chart::{ChartView, Measurement, Pick, chart};
use super::strings;
use crate::session::PageSession;
use crate::session::odds::Futures;

/// The content of the dialog.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OddsView {
    /// A sentence that says at which moment the futures start, and how long they are. Empty if there are none.
    pub about: String,
    /// The number of simulated futures.
    pub count: u64,
    /// Whether the worker simulates more futures.
    pub is_running: bool,
    /// The reason why futures cannot be simulated. Empty if they can.
    pub error: String,
    /// The histograms.
    pub charts: Vec<ChartView>,
}

/// Returns the view of the session's futures.
pub fn odds(session: &PageSession) -> OddsView {
    session.odds.futures().map(odds_of).unwrap_or_default()
}

/// Returns the view of these futures.
pub(super) fn odds_of(futures: &Futures) -> OddsView {
    let mut charts = Vec::new();
    if !futures.known.is_empty() {
        charts = vec![leaders(futures), commits(futures), availability(futures)];
        charts.extend(broken(futures));
    }
    OddsView {
        about: strings::about(futures.now, futures.span),
        count: futures.known.len() as u64,
        is_running: futures.is_running,
        error: futures.error.clone(),
        charts,
    }
}

/// Returns the chart of the time until a majority follows a leader.
fn leaders(futures: &Futures) -> ChartView {
    let values = values(futures, |future| future.led_after.map(|after| after.0));
    let summary = strings::leaders(&values, futures.known.len(), futures.span);
    // If there is such a leader already, the sentence is enough.
    let values = if values.iter().all(|value| value.amount == 0) { Vec::new() } else { values };
    chart("leader", "Until a leader is at work".to_owned(), summary, values, strings::after)
}

/// Returns the chart of the time until the entry is committed.
fn commits(futures: &Futures) -> ChartView {
    let values = values(futures, |future| future.committed_after.map(|after| after.0));
    let lost = futures.known.iter().filter(|future| future.is_lost).count();
    let summary = strings::commits(&values, futures, lost);
    let title = format!("Until entry {} is committed", strings::awaited(futures.entry));
    chart("commit", title, summary, values, strings::after)
}

/// Returns the chart of the availability: the percentage of the time in which a majority follows a leader.
fn availability(futures: &Futures) -> ChartView {
    let span_us = futures.span.0.max(1);
    let values = values(futures, |future| Some(future.led_for.0 * 100 / span_us));
    let summary = strings::availability(&values, futures);
    let all_have = |percent| values.iter().all(|value| value.amount == percent);
    let values = if all_have(0) || all_have(100) { Vec::new() } else { values };
    let title = "How much of the time a leader is at work".to_owned();
    chart("availability", title, summary, values, |part| format!("{part} %"))
}

/// Returns the description of futures that violate a safety property, or `None` if there are none.
fn broken(futures: &Futures) -> Option<ChartView> {
    let broken: Vec<&Future> = futures.known.iter().filter(|future| future.is_broken).collect();
    let first = broken.first()?;
    let summary = strings::broken(broken.len(), futures.known.len());
    let pick = Pick { label: "one of them".to_owned(), seed: first.seed };
    let title = "Raft’s guarantees".to_owned();
    Some(ChartView { name: "broken", title, summary, picks: vec![pick], ..ChartView::default() })
}

/// Returns the measured values in ascending order. Futures without a value are left out.
fn values(futures: &Futures, of: impl Fn(&Future) -> Option<u64>) -> Vec<Measurement> {
    let mut values = Vec::new();
    for future in &futures.known {
        if let Some(amount) = of(future) {
            values.push(Measurement { amount, seed: future.seed });
        }
    }
    values.sort_unstable();
    values
}

#[cfg(test)]
mod tests {
    use mini_raft_course::odds::Awaited;
    use mini_raft_protocol::time::Micros;
    use mini_raft_protocol::{Index, Term};

    use super::*;

    fn futures(known: Vec<Future>) -> Futures {
        Futures {
            now: Micros::from_millis(1_200),
            span: Micros::from_millis(3_000),
            entry: Awaited { index: Index(7), term: None },
            known,
            is_running: false,
            error: String::new(),
        }
    }

    /// The time until there is a leader grows with the seed. Every tenth future violates a property, and the last one
    /// has no leader.
    fn different() -> Futures {
        let mut known: Vec<Future> = (1..=100)
            .map(|seed| Future {
                seed,
                led_after: Some(Micros::from_millis(100 + seed)),
                led_for: Micros::from_millis(3_000 - 10 * seed),
                committed_after: Some(Micros::from_millis(130 + seed)),
                is_broken: seed % 10 == 0,
                ..Future::default()
            })
            .collect();
        known[99] = Future { seed: 100, ..Future::default() };
        futures(known)
    }

    #[test]
    fn each_distribution_is_described_in_a_sentence() {
        let view = odds_of(&different());
        let summary: Vec<&str> = view.charts.iter().map(|chart| chart.summary.as_str()).collect();
        assert_eq!(
            summary,
            [
                "In half of the futures, a leader is at work within 150 ms. In nine of ten, it takes at most 190 ms. \
                 In 1 of 100 futures, it does not happen within 3 s.",
                "In half of the futures, entry 7 is committed within 180 ms. In nine of ten, it takes at most 220 ms. \
                 In 1 of 100 futures, it does not happen within 3 s.",
                "In half of the futures a leader is at work for at least 83 % of the next 3 s. In nine of ten, one is \
                 at work for at least 70 %.",
                "In 9 of 100 futures a guarantee is broken.",
            ]
        );
    }

    #[test]
    fn every_future_is_in_one_bar_and_the_picks_are_the_ends_and_the_middle() {
        let view = odds_of(&different());
        let leaders = &view.charts[0];
        assert_eq!(leaders.bars.iter().map(|bar| bar.count).sum::<u64>(), 99);
        assert!(leaders.bars.iter().all(|bar| bar.height > 0.0 && bar.height <= 1.0));
        assert!(leaders.bars.iter().any(|bar| bar.height == 1.0));
        let picks: Vec<u64> = leaders.picks.iter().map(|pick| pick.seed).collect();
        assert_eq!(picks, [1, 50, 99]);
    }

    #[test]
    fn futures_without_a_leader_are_not_said_to_have_one_for_at_least_0_percent() {
        let availability = |with_leader: u64| {
            let future = |seed| {
                let led_after = (seed <= with_leader).then_some(Micros::from_millis(1_500));
                Future { seed, led_after, led_for: led_after.unwrap_or_default(), ..Future::default() }
            };
            odds_of(&futures((1..=10).map(future).collect())).charts.remove(2)
        };
        assert_eq!(availability(0).summary, "In no future is a leader at work during the next 3 s.");
        assert!(availability(0).bars.is_empty());
        assert_eq!(
            availability(4).summary,
            "In most futures a leader is at work for less than 1 % of the next 3 s."
        );
        assert_eq!(
            availability(5).summary,
            "In half of the futures a leader is at work for at least 50 % of the next 3 s."
        );
    }

    /// The next leader may well commit another entry at its index.
    #[test]
    fn an_entry_that_exists_is_named_with_its_term() {
        let entry = Awaited { index: Index(7), term: Some(Term(2)) };
        let view = odds_of(&Futures { entry, ..futures(vec![Future::default()]) });
        assert_eq!(view.charts[1].title, "Until entry 7 of term 2 is committed");
        assert_eq!(view.charts[1].summary, "Entry 7 of term 2 is not committed within 3 s in any future.");
    }

    #[test]
    fn where_nothing_differs_there_is_a_sentence_and_no_drawing() {
        let span = Micros::from_millis(3_000);
        let quiet = |seed| Future { seed, led_after: Some(Micros::ZERO), led_for: span, ..Future::default() };
        let view = odds_of(&futures((1..=5).map(quiet).collect()));
        let summary: Vec<&str> = view.charts.iter().map(|chart| chart.summary.as_str()).collect();
        assert_eq!(
            summary,
            [
                "A leader is at work now.",
                "Entry 7 is not committed within 3 s in any future.",
                "In every future a leader is at work all the time.",
            ]
        );
        assert!(view.charts.iter().all(|chart| chart.bars.is_empty() && chart.picks.is_empty()));
    }
}
