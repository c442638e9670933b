//! The words for sites and the time between them.

use mini_raft_course::sites::Site;
use mini_raft_protocol::time::Micros;

use crate::analysis::distance::{Distance, Latency, NearestMajority};
use crate::{t, tr};

/// Returns the name of a site. Only the usual names are translated, because a teacher may have written any other.
pub(crate) fn site_name(site: &Site) -> &str {
    match &*site.name {
        "West" => t!("site" => "West"),
        "East" => t!("site" => "East"),
        "North" => t!("site" => "North"),
        "South" => t!("site" => "South"),
        other => other,
    }
}

/// Formats a latency: `40 ms`, `5–15 ms`.
pub(crate) fn latency(Latency { least, most }: Latency) -> String {
    if least == most {
        format!("{} ms", most.as_millis_f64())
    } else {
        format!("{}–{} ms", least.as_millis_f64(), most.as_millis_f64())
    }
}

pub(crate) fn between(distance: Distance, sites: &[Site]) -> String {
    let one = site_name(&sites[distance.sites.0]);
    let other = site_name(&sites[distance.sites.1]);
    tr!("A message between {one} and {other} takes {time}.", time = latency(distance.latency))
}

pub(crate) fn majority(nearest: NearestMajority) -> String {
    let server = nearest.leader;
    // A line must not end between a number and its unit.
    let time = latency(nearest.round_trip).replace(' ', "\u{a0}");
    if nearest.is_in_own_site {
        tr!("{server} has a majority in its own site: {time} there and back.")
    } else {
        tr!("{server} needs another site for a majority: {time} there and back.")
    }
}

pub(crate) fn waited(time: Micros) -> String {
    // Translators: below a client’s request. Keep it short.
    tr!("waited {time}", time = format!("{:.0} ms", time.as_millis_f64()))
}
