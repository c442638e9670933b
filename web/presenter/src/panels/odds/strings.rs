//! The texts of the odds.

use mini_raft_core::time::Micros;

use super::chart::Measurement;
use crate::session::odds::Futures;
use crate::text::{count, moment, span};

/// Explains when a leader is at work, and what differs between the futures.
pub const NOTE: &str = "A leader is at work while a majority follows it. All futures begin with the present \
     timers and messages under way. They differ in what chance decides after that.";

/// Says at which moment the futures start, and how long they are.
pub fn about(now: Micros, length: Micros) -> String {
    format!("A thousand futures from {} on, {} of each.", moment(now), long(length))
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
    within(values, all, length, ["have a leader", "has a leader", "has none", "have none"])
}

/// Describes the time until the entry is committed.
pub(super) fn commits(values: &[Measurement], futures: &Futures, lost: usize) -> String {
    let all = futures.known.len();
    let [many, one] = ["commit", "commits"].map(|verb| format!("{verb} entry {}", futures.entry.index));
    let summary = within(values, all, futures.span, [&many, &one, "does not", "do not"]);
    if lost == 0 {
        return summary;
    }
    format!("{summary} In {} it is lost: a leader commits a log without it.", of(lost, all))
}

/// Says for what share of the time half of the futures, and nine of ten, have a leader. `values` are percentages in
/// ascending order, so nine of ten are at least as high as the one after the first tenth.
pub(super) fn availability(values: &[Measurement], length: Micros) -> String {
    if values.iter().all(|value| value.amount == 100) {
        return "In every future a leader is at work all the time.".to_owned();
    }
    let [half, most] = [values.len() / 2, values.len() / 10].map(|position| values[position].amount);
    format!(
        "In half of the futures a leader is at work for at least {half} % of the next {}, in nine of ten for at least \
         {most} %.",
        long(length)
    )
}

/// Says how many futures violate a safety property.
pub(super) fn broken(broken: usize, all: usize) -> String {
    format!("In {} futures a guarantee is broken.", of(broken, all))
}

/// Says within which time half of the futures and nine of ten reach a goal, and how many never do. The four verbs are
/// for many futures that do, one that does, one that does not, and many that do not.
fn within(
    values: &[Measurement],
    all: usize,
    length: Micros,
    [many, one, one_not, many_not]: [&str; 4],
) -> String {
    let never = all - values.len();
    let Some(half) = values.get(decile_position(all, 5)) else {
        return match values.len() {
            0 => format!("No future {one} within {}.", long(length)),
            few => format!(
                "{} futures {} within {}.",
                of(few, all),
                if few == 1 { one } else { many },
                long(length)
            ),
        };
    };
    let mut summary = format!("Half of the futures {many} within {}", after(half.amount));
    if let Some(most) = values.get(decile_position(all, 9)) {
        summary += &format!(", nine of ten within {}", after(most.amount));
    }
    if never > 0 {
        let verb = if never == 1 { one_not } else { many_not };
        summary += &format!(". {} {verb} within {}", of(never, all), long(length));
    }
    summary + "."
}

/// Returns the position of the value that completes this many tenths of `all` sorted values.
fn decile_position(all: usize, tenths: usize) -> usize {
    (all * tenths).div_ceil(10).saturating_sub(1)
}

fn of(part: usize, all: usize) -> String {
    format!("{} of {}", count(part as u64), count(all as u64))
}
