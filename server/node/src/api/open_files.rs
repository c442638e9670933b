//! The limit of open files: each connection needs one, and a node that cannot open any hears no peer.

use super::connection_slots::UNIDENTIFIED_MAX;
use super::lingering_close::LINGERING_MAX;
use crate::platform::os;

/// Open files for the log, snapshots and connections to peers.
const OTHERS: usize = 128;

/// Raises the limit as far as this many connections need; logs what to do if the system does not allow it.
pub(super) fn make_room(connections_max: usize) {
    // Forwarding a client's request takes a second connection.
    let needed = (2 * connections_max + UNIDENTIFIED_MAX + LINGERING_MAX + OTHERS) as u64;
    if let Some(allowed) = os::raise_open_files_limit(needed).filter(|allowed| *allowed < needed) {
        tracing::warn!(
            allowed,
            needed,
            "this process may open fewer files than its connections need: raise the limit (ulimit -n, LimitNOFILE)"
        );
    }
}
