//! A leader's lease as bars that run out: by its own clock, and by any clock that differs.

use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::{Command, EventKind, Machine, Target};
use mini_raft_course::parts::Part;

use super::callout::Row;
use super::scene::Moment;
use crate::model::fraction;

/// Returns the bars of a server, if it has or had a lease in the term that it leads.
pub(super) fn rows(moment: &Moment, machine: &Machine) -> Option<Vec<Row>> {
    let lease = machine.node()?.lease().filter(|_| moment.parts.has(Part::Reads))?;
    let length = (lease.end - lease.start).0 as f64;
    let bar = |clock: &str, length: f64, age: f64| match (100.0 * fraction(length - age, length)).ceil() as u8
    {
        0 => Row::Bar(format!("{clock}: over"), 0),
        left => Row::Bar(clock.to_owned(), left),
    };
    let own_age = (machine.to_local(moment.world.now()) - lease.start).0 as f64;
    let true_age =
        convert(own_age, rates(moment, machine.id()).iter().map(|(span, rate)| (span * rate, 1.0 / rate)));
    let clock = match machine.clock_rate() {
        ..1.0 => "by its slow clock",
        1.0 => "by its clock",
        _ => "by its fast clock",
    };
    let mut rows = vec![Row::Title("lease to read".to_owned()), bar(clock, length, own_age)];
    if (true_age - own_age).abs() > 1.0 {
        rows.push(bar("by true time", length, true_age));
    }
    let fast = moment
        .world
        .machines()
        .iter()
        .filter(|other| other.id() != machine.id() && other.node().is_some() && other.clock_rate() > 1.0);
    let ages = fast.map(|other| convert(true_age, rates(moment, other.id()).into_iter()));
    // The others wait longer than the lease, which leaves room for some drift.
    let wait = moment.world.setup().config.election_timeout.0.0 as f64;
    rows.extend(ages.reduce(f64::max).map(|age| bar("a fast server’s wait", wait, age)));
    Some(rows)
}

/// Returns for how many true microseconds a clock has had each of its rates, from now backwards.
fn rates(moment: &Moment, id: NodeId) -> Vec<(f64, f64)> {
    let (mut rates, mut until) = (Vec::new(), moment.world.now());
    for event in moment.past.important.milestones().rev() {
        if let EventKind::Fault(Command::Clock { node, rate }) = event.kind
            && node == Target::Node(id)
        {
            rates.push(((until - event.at).0 as f64, rate));
            until = event.at;
        }
    }
    let unchanged = moment.world.machine(id).filter(|_| rates.is_empty());
    rates.push((f64::INFINITY, unchanged.map_or(1.0, Machine::clock_rate)));
    rates
}

/// Converts an age to another clock, given the length of each span of the past and the factor in it.
fn convert(mut age: f64, spans: impl Iterator<Item = (f64, f64)>) -> f64 {
    let mut converted = 0.0;
    for (span, factor) in spans {
        converted += age.min(span) * factor;
        age -= age.min(span);
    }
    converted
}
