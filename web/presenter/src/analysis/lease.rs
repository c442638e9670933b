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
        let left = |length: f64, age: f64| fraction(length - age, length);
        let own_age = (machine.to_local(self.world.now()) - lease.start).0 as f64;
        let true_age =
            convert(own_age, self.rates(machine.id()).iter().map(|(span, rate)| (span * rate, 1.0 / rate)));
        let others = self.world.machines().iter().filter(|it| it.id() != machine.id() && it.node().is_some());
        let fast = others.filter(|other| other.clock_rate() > 1.0);
        let ages = fast.map(|other| convert(true_age, self.rates(other.id()).into_iter()));
        // The others wait longer than the lease, which leaves room for some drift.
        let wait = self.world.setup().config.election_timeout.0.0 as f64;
        Some(Lease {
            by_own_clock: left(length, own_age),
            by_true_time: ((true_age - own_age).abs() > 1.0).then(|| left(length, true_age)),
            fastest_wait: ages.reduce(f64::max).map(|age| left(wait, age)),
        })
    }

    /// Returns for how many true microseconds a clock has had each of its rates, from now backwards.
    fn rates(self, id: NodeId) -> Vec<(f64, f64)> {
        let (mut rates, mut until) = (Vec::new(), self.world.now());
        for event in self.past.important.milestones().rev() {
            if let EventKind::Fault(Command::Clock { node, rate }) = event.kind
                && node == Target::Node(id)
            {
                rates.push(((until - event.at).0 as f64, rate));
                until = event.at;
            }
        }
        let unchanged = self.world.machine(id).filter(|_| rates.is_empty());
        rates.push((f64::INFINITY, unchanged.map_or(1.0, Machine::clock_rate)));
        rates
    }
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
