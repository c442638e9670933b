//! The texts of the odds.

use mini_raft_course::odds::Awaited;
use mini_raft_protocol::time::Micros;

use super::chart::Measurement;
use crate::session::odds::Futures;
use crate::text::{count, moment, span};

/// Explains when a leader is at work, and what differs between the futures.
pub const NOTE: &str = "A leader is at work while a majority follows it. All futures begin with the present \
     timers and messages under way. They differ in what chance decides after that.";

/// Says at which moment the futures start, and how long they are.
pub fn about(now: Micros, length: Micros) -> String {
    format!("A thousand futures from {} on, each {} long.", moment(now), long(length))
}

/// Formats the length of a future: `3 s`, `1.5 s`.
fn long(length: Micros) -> String {
    let digits = if length.0.is_multiple_of(1_000_000) { 0 } else { 1 };
    format!("{:.digits$} s", length.as_millis_f64() / 1_000.0)
}

/// Says how many futures have been simulated.
pub fn progress(known: u64) -> String {
    format!("{} simulated", count(known))
}

/// Formats a time given in microseconds.
pub(super) fn after(us: u64) -> String {
    span(Micros(us))
}

/// Describes the time until there is a leader.
pub(super) fn leaders(values: &[Measurement], all: usize, length: Micros) -> String {
    if values.len() == all && values.iter().all(|value| value.amount == 0) {
        return "A leader is at work now.".to_owned();
    }
    within(values, all, length, ["a leader is at work", "No leader is at work"])
}

/// Names an entry after the word "entry": `7`, or `7 of term 2` if another entry 7 would not count.
pub(super) fn awaited(Awaited { index, term }: Awaited) -> String {
    match term {
        Some(term) => format!("{index} of term {term}"),
        None => index.to_string(),
    }
}

/// Describes the time until the entry is committed.
pub(super) fn commits(values: &[Measurement], futures: &Futures, lost: usize) -> String {
    let all = futures.known.len();
    let entry = awaited(futures.entry);
    let reached = format!("entry {entry} is committed");
    let missed = format!("Entry {entry} is not committed");
    let summary = within(values, all, futures.span, [&reached, &missed]);
    if lost == 0 {
        return summary;
    }
    format!("{summary} In {} futures, the entry is lost for good.", of(lost, all))
}

/// Says for what share of the time half of the futures, and nine of ten, have a leader. `values` are percentages in
/// ascending order, so nine of ten are at least as high as the one after the first tenth.
pub(super) fn availability(values: &[Measurement], futures: &Futures) -> String {
    let length = long(futures.span);
    if futures.known.iter().all(|future| future.led_after.is_none()) {
        return format!("In no future is a leader at work during the next {length}.");
    }
    if values.iter().all(|value| value.amount == 100) {
        return "In every future a leader is at work all the time.".to_owned();
    }
    let [half, most] = [values.len() / 2, values.len() / 10].map(|position| values[position].amount);
    if half == 0 {
        return format!("In most futures a leader is at work for less than 1 % of the next {length}.");
    }
    let mut summary =
        format!("In half of the futures a leader is at work for at least {half} % of the next {length}.");
    if most > 0 {
        summary += &format!(" In nine of ten, one is at work for at least {most} %.");
    }
    summary
}

/// Says how many futures violate a safety property.
pub(super) fn broken(broken: usize, all: usize) -> String {
    format!("In {} futures a guarantee is broken.", of(broken, all))
}

/// Says within which time half of the futures and nine of ten reach a goal, and how many never do. `reached` states the
/// goal as a clause, and `missed` denies it at the beginning of a sentence.
fn within(values: &[Measurement], all: usize, length: Micros, [reached, missed]: [&str; 2]) -> String {
    let length = long(length);
    let Some(half) = values.get(decile_position(all, 5)) else {
        return match values.len() {
            0 => format!("{missed} within {length} in any future."),
            few => format!("In {} futures, {reached} within {length}.", of(few, all)),
        };
    };
    let mut summary = format!("In half of the futures, {reached} within {}.", after(half.amount));
    if let Some(most) = values.get(decile_position(all, 9)) {
        summary += &format!(" In nine of ten, it takes at most {}.", after(most.amount));
    }
    let never = all - values.len();
    if never > 0 {
        summary += &format!(" In {} futures, it does not happen within {length}.", of(never, all));
    }
    summary
}

/// Returns the position of the value that completes this many tenths of `all` sorted values.
fn decile_position(all: usize, tenths: usize) -> usize {
    (all * tenths).div_ceil(10).saturating_sub(1)
}

fn of(part: usize, all: usize) -> String {
    format!("{} of {}", count(part as u64), count(all as u64))
}
