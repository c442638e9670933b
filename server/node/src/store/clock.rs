//! The clock by which a cluster measures the age of client requests.

use std::time::Duration;

/// The clock with which a leader stamps commands. It counts the milliseconds during which the cluster has had a leader.
///
/// The clock continues from the time that the state machine has reached, at the pace of the leader's monotonic clock.
/// It does not depend on a wall clock: one that jumps by hours would make the cluster forget requests that their
/// clients still retry.
#[derive(Clone, Copy, Debug)]
pub struct ClusterClock {
    reached_ms: u64,
    since: Duration,
}

impl ClusterClock {
    /// Starts the clock of a new leader. `reached_ms` is the state machine's [`Store::time_ms`](super::Store::time_ms),
    /// and `now` is the leader's monotonic clock.
    pub fn begin(reached_ms: u64, now: Duration) -> ClusterClock {
        ClusterClock { reached_ms, since: now }
    }

    /// Returns the cluster's time when the leader's monotonic clock stands at `now`.
    pub fn read_ms(&self, now: Duration) -> u64 {
        let passed = now.saturating_sub(self.since).as_millis();
        self.reached_ms.saturating_add(u64::try_from(passed).unwrap_or(u64::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_leader_continues_the_clock_of_the_state_machine() {
        let clock = ClusterClock::begin(5000, Duration::from_secs(77));
        assert_eq!(clock.read_ms(Duration::from_millis(77_250)), 5250);
        assert_eq!(clock.read_ms(Duration::ZERO), 5000, "it never goes back");
    }
}
