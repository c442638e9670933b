//! Histograms: the number of futures for each range of a measured value.

use crate::graphics::scale::first_round;

/// Maximum number of bars in a chart.
const BARS_MAX: u64 = 50;

/// A value measured in one future. Values are ordered by amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Measurement {
    pub(super) amount: u64,
    /// The future's seed.
    pub seed: u64,
}

/// A histogram and its description.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ChartView {
    /// The identifier: `leader`, `commit`, `availability` or `broken`.
    pub name: &'static str,
    pub title: String,
    /// The description, in a sentence or two.
    pub summary: String,
    /// The bars, from left to right. Empty if the description is enough.
    pub bars: Vec<BarView>,
    /// The labels of the left and the right end.
    pub ends: [String; 2],
    /// Futures that the user may want to open.
    pub picks: Vec<Pick>,
}

/// A bar, which represents the futures with values in one range. Positions and sizes are fractions of the chart, from 0
/// to 1.
#[derive(Clone, Debug, PartialEq)]
pub struct BarView {
    pub left: f64,
    pub width: f64,
    pub height: f64,
    /// The number of futures.
    pub count: u64,
    /// The range of the values, and the number of futures.
    pub label: String,
    /// The seed of the future with the middle value.
    pub seed: u64,
}

/// A future that the user may want to open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pick {
    pub label: String,
    /// The future's seed.
    pub seed: u64,
}

/// Returns the histogram of these values, which must be in ascending order. `amount` formats a value.
///
/// Each bar covers a round step, such as 1, 2, 5 or 10, so large that there are at most `BARS_MAX` bars. Bars begin
/// at multiples of the step, and empty ones are left out.
pub(super) fn chart(
    name: &'static str,
    title: String,
    summary: String,
    values: Vec<Measurement>,
    amount: fn(u64) -> String,
) -> ChartView {
    let mut chart = ChartView { name, title, summary, ..ChartView::default() };
    let [Some(least), Some(most)] = [values.first(), values.last()] else { return chart };
    let step = first_round(&[1, 2, 5], &|step| (most.amount - least.amount) / step < BARS_MAX - 1);
    let first = least.amount / step;
    let bars = most.amount / step - first + 1;
    let mut rest = &values[..];
    let mut highest = 1;
    for position in 0..bars {
        let from = (first + position) * step;
        let to = from + step;
        let (of_bar, later) = rest.split_at(rest.partition_point(|value| value.amount < to));
        rest = later;
        let Some(middle) = of_bar.get(of_bar.len() / 2) else { continue };
        let count = of_bar.len() as u64;
        highest = highest.max(count);
        chart.bars.push(BarView {
            left: position as f64 / bars as f64,
            width: 1.0 / bars as f64,
            height: 0.0,
            count,
            label: format!("{} to {}: {count}", amount(from), amount(to)),
            seed: middle.seed,
        });
    }
    for bar in &mut chart.bars {
        bar.height = bar.count as f64 / highest as f64;
    }
    chart.ends = [first * step, (first + bars) * step].map(amount);
    let picks = [("least", least), ("middle", &values[(values.len() - 1) / 2]), ("most", most)];
    chart.picks = picks
        .map(|(which, value)| Pick { label: format!("{which}: {}", amount(value.amount)), seed: value.seed })
        .to_vec();
    chart
}
