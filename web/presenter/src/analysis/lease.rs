//! How much is left of a leader's lease, by each clock that matters.

use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::{Command, EventKind, Machine, Target};

use super::Analysis;
use crate::graphics::scale::fraction;

/// What is left of a lease, as fractions of it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Lease {
    pub by_own_clock: f64,
    /// `None` if that is the same.
    pub by_true_time: Option<f64>,
    /// What is left of the time for which the fastest other server ignores candidates. `None` if no clock is fast.
    pub fastest_wait: Option<f64>,
}

impl Analysis<'_> {
    /// Returns the lease that a server has or had in the term that it leads.
    pub fn lease(self, machine: &Machine) -> Option<Lease> {
        let lease = machine.node()?.lease()?;
        let length = (lease.end - lease.start).0 as f64;
        let own_age = (machine.to_local(self.world.now()) - lease.start).0 as f64;
        // A span of true time lasts `span * rate` by the server's own clock.
        let rates = self.rates(machine.id());
        let true_age = convert(own_age, rates.iter().map(|(span, rate)| (span * rate, 1.0 / rate)));
        const ROUNDING_US: f64 = 1.0;
        let has_drifted = (true_age - own_age).abs() > ROUNDING_US;

        let others =
            self.world.machines().iter().filter(|other| other.id() != machine.id() && other.node().is_some());
        let fast = others.filter(|other| other.clock_rate() > 1.0);
        let ages = fast.map(|other| convert(true_age, self.rates(other.id()).into_iter()));
        // The others wait longer than the lease, which leaves room for some drift.
        let (shortest_timeout, _) = self.world.setup().config.election_timeout;
        let wait = shortest_timeout.0 as f64;
        Some(Lease {
            by_own_clock: fraction(length - own_age, length),
            by_true_time: has_drifted.then(|| fraction(length - true_age, length)),
            fastest_wait: ages.reduce(f64::max).map(|age| fraction(wait - age, wait)),
        })
    }

    /// Returns for how many true microseconds a clock has had each of its rates, from now backwards.
    fn rates(self, id: NodeId) -> Vec<(f64, f64)> {
        let mut rates = Vec::new();
        let mut until = self.world.now();
        for event in self.past.important.milestones().rev() {
            if let EventKind::Fault(Command::Clock { node, rate }) = event.kind
                && node == Target::Node(id)
            {
                rates.push(((until - event.at).0 as f64, rate));
                until = event.at;
            }
        }
        // Before its first change, a clock is taken to have been exact.
        let first_rate =
            if rates.is_empty() { self.world.machine(id).map_or(1.0, Machine::clock_rate) } else { 1.0 };
        rates.push((f64::INFINITY, first_rate));
        rates
    }
}

/// Converts an age to another clock, given the length of each span of the past and the factor in it.
///
/// The latest span comes first. With the spans (10, 2.0) and (∞, 1.0), an age of 30 becomes 10 × 2 + 20 × 1 = 40.
fn convert(mut age: f64, spans: impl Iterator<Item = (f64, f64)>) -> f64 {
    let mut converted = 0.0;
    for (span, factor) in spans {
        converted += age.min(span) * factor;
        age -= age.min(span);
    }
    converted
}
