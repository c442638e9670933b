//! The limit of open files: each connection needs one, and a node that cannot open any hears no peer.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use super::lingering_close::LINGERING_MAX;
use super::slots::UNIDENTIFIED_MAX;

/// Open files for the log, snapshots and connections to peers.
const OTHERS: usize = 128;

/// Raises the limit as far as this many connections need; logs what to do if the system does not allow it.
pub(super) fn make_room(connections_max: usize) {
    // Forwarding a client's request takes a second connection.
    let needed = (2 * connections_max + UNIDENTIFIED_MAX + LINGERING_MAX + OTHERS) as u64;
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let allowed = maximum.map_or(needed, |maximum| maximum.min(needed));
    let is_enough = |limit: Option<u64>| limit.is_none_or(|limit| limit >= needed);
    if !is_enough(current) {
        let raised = setrlimit(Resource::Nofile, Rlimit { current: Some(allowed), maximum });
        if raised.is_err() || allowed < needed {
            tracing::warn!(
                allowed,
                needed,
                "this process may open fewer files than its connections need: raise the limit (ulimit -n, LimitNOFILE)"
            );
        }
    }
}
