//! A progress bar: on standard error, on a terminal only, and only for what takes a while.

use std::io::{IsTerminal, stderr};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressState, ProgressStyle};
use mini_raft_protocol::time::Micros;

/// Delay before the bar appears. Shorter runs need none.
const SHOW_AFTER: Duration = Duration::from_secs(1);

/// Number of events between two checks of the clock, because a check costs more than most events.
const EVENTS_PER_CHECK: u32 = 4_096;

/// The progress of a simulated run.
pub struct RunProgress {
    until: Micros,
    started_at: Instant,
    events: u32,
    /// `None` if standard error is not a terminal.
    bar: Option<ProgressBar>,
}

impl RunProgress {
    /// Creates the progress of a run that ends at `until`.
    pub fn new(until: Micros) -> RunProgress {
        let bar = stderr().is_terminal().then(ProgressBar::hidden);
        RunProgress { until, started_at: Instant::now(), events: 0, bar }
    }

    /// Notes that the run has reached this moment.
    pub fn reached(&mut self, at: Micros) {
        let Some(bar) = &mut self.bar else {
            return;
        };
        self.events += 1;
        if !self.events.is_multiple_of(EVENTS_PER_CHECK) || self.started_at.elapsed() < SHOW_AFTER {
            return;
        }
        if bar.is_hidden() {
            *bar = visible(self.until).with_elapsed(self.started_at.elapsed());
        }
        bar.set_position(at.0);
    }

    /// Removes the bar at the end of the run.
    pub fn finish(self) {
        if let Some(bar) = self.bar {
            bar.finish_and_clear();
        }
    }
}

/// A bar for this many runs.
pub fn of_runs(runs: u64) -> ProgressBar {
    let style = ProgressStyle::with_template(
        "{human_pos} of {human_len} runs {wide_bar} {rate} a second, {eta} left",
    );
    bar(ProgressBar::new(runs)).with_style(style.expect("the template is right").with_key("rate", write_rate))
}

fn write_rate(state: &ProgressState, text: &mut dyn std::fmt::Write) {
    // If this fails, only the rate is missing from the bar.
    let _ = write!(text, "{:.0}", state.per_sec());
}

/// A bar for writing this many keys.
pub fn of_keys(keys: u64) -> ProgressBar {
    let style = ProgressStyle::with_template("{human_pos} of {human_len} keys {wide_bar} {eta} left");
    bar(ProgressBar::new(keys)).with_style(style.expect("the template is right"))
}

/// A bar for reading a long file. Call it with the number of bytes read, and the size of the file if that is known.
/// Dropping it removes the bar.
pub fn of_reading() -> impl FnMut(u64, Option<u64>) {
    let started_at = Instant::now();
    let mut shown = None;
    move |read, size| {
        if started_at.elapsed() < SHOW_AFTER {
            return;
        }
        let bar = shown.get_or_insert_with(|| of_bytes(size).with_elapsed(started_at.elapsed()));
        bar.set_position(read);
    }
}

fn of_bytes(size: Option<u64>) -> ProgressBar {
    let template =
        if size.is_some() { "reading {wide_bar} {percent:>3} %, {eta} left" } else { "{bytes} read" };
    let style = ProgressStyle::with_template(template).expect("the template is right");
    bar(ProgressBar::new(size.unwrap_or(u64::MAX))).with_style(style)
}

/// A spinner for work of unknown length.
pub fn of_waiting(what: &'static str) -> ProgressBar {
    let style = ProgressStyle::with_template("{spinner} {msg}, {elapsed}");
    let bar =
        bar(ProgressBar::new_spinner()).with_style(style.expect("the template is right")).with_message(what);
    bar.enable_steady_tick(Duration::from_millis(100));
    bar
}

fn bar(bar: ProgressBar) -> ProgressBar {
    if stderr().is_terminal() { bar } else { ProgressBar::hidden() }
}

fn visible(until: Micros) -> ProgressBar {
    let style = ProgressStyle::with_template("simulating {wide_bar} {percent:>3} %, {eta} left");
    ProgressBar::new(until.0).with_style(style.expect("the template is right"))
}
