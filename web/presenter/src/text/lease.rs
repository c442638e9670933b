//! The words for a lease and the followers' promise.

use mini_raft_protocol::time::Micros;

use crate::analysis::lease::{Lease, LeaseState, Length};
use crate::tr;

/// Says what follows from a lease now.
pub(crate) fn verdict(lease: &Lease, now: Micros) -> String {
    let server = lease.holder;
    match lease.state(now) {
        LeaseState::WithinPromise => {
            tr!("The lease ends before the promise, so {server} can answer reads alone.")
        }
        LeaseState::OutlastsPromise => tr!("The lease of {server} lasts longer than the promise."),
        LeaseState::Overlaps(leader) => {
            tr!("{leader} leads, but {server} still trusts its lease: it can answer with an old value.")
        }
        LeaseState::Over => {
            tr!("The lease is over, so {server} must ask a majority before it answers a read.")
        }
    }
}

/// Returns the words on the bar of the promise.
pub(crate) fn promise(length: Length) -> String {
    let time = seconds(length.in_fact);
    let measured = seconds(length.by_clock);
    if time != measured && length.in_fact < length.by_clock {
        tr!("{measured} by a fast clock, {time} in fact")
    } else {
        tr!("no vote for {time}")
    }
}

/// Returns the words on the bar of the lease.
pub(crate) fn length(length: Length) -> String {
    let time = seconds(length.in_fact);
    let measured = seconds(length.by_clock);
    if time == measured {
        tr!("answers alone for {time}")
    } else {
        tr!("{measured} by its clock, {time} in fact")
    }
}

/// Formats a duration with at most two decimals. All bars have the same unit, so that they are easy to compare.
pub(crate) fn seconds(span: Micros) -> String {
    let hundredths = (span.as_millis_f64() / 10.0).round();
    format!("{} s", hundredths / 100.0)
}
