//! The limit of open files. Each connection needs one, and a node that cannot open any can neither write its log nor
//! hear its peers. So every kind of connection has a limit, and together they leave files for the rest.

use anyhow::{Result, ensure};

use crate::platform::{self, os};

/// Files for the data directory, the node's own connections to its peers, the lookup of names, and runtimes.
const OWN_FILES: usize = 96;
/// Maximum number of connections that wait for their first bytes, or for their client to close them.
const WAITING_MAX: usize = 1024 + 128;
/// The limit of open files lowers `--max-connections` at most to this. It reserves two slots for each possible peer.
const CONNECTIONS_MIN: usize = 48;

/// How many connections of each kind a node may have open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ConnectionLimits {
    /// Those that it serves.
    pub(super) served: usize,
    /// Those whose first bytes must show whether they may use a reserved slot.
    pub(super) unidentified: usize,
    /// Those that it has closed, and still drains.
    pub(super) lingering: usize,
    /// Those that it opens for its clients, mostly to forward their requests.
    outgoing: usize,
}

impl ConnectionLimits {
    /// The limits for this `--max-connections`, where files are not short.
    pub(crate) fn of(connections_max: usize) -> ConnectionLimits {
        ConnectionLimits::within(files_for(connections_max), connections_max)
    }

    /// Raises this process's limit of open files as far as `--max-connections` needs, and divides the files that it
    /// gets. Logs a warning if they allow fewer connections.
    ///
    /// # Errors
    /// If they are too few to keep a reserve for the disk and the peers.
    pub(crate) fn claim_files(connections_max: usize) -> Result<ConnectionLimits> {
        let needed = files_for(connections_max);
        let allowed = os::raise_open_files_limit(needed as u64);
        let allowed = allowed.map_or(needed, |allowed| allowed.min(needed as u64) as usize);
        let limits = ConnectionLimits::within(allowed, connections_max);
        let advice = format!("raise the limit to {needed} (ulimit -n, or LimitNOFILE for systemd)");
        ensure!(
            limits.served >= connections_max.min(CONNECTIONS_MIN),
            "this process may open only {allowed} files, which is too few for a node: {advice}"
        );
        if limits.served < connections_max {
            tracing::warn!(
                "this process may open only {allowed} files, so --max-connections is {} instead of \
                 {connections_max}: {advice}",
                limits.served
            );
        }
        platform::limit_outgoing_connections(limits.outgoing);
        Ok(limits)
    }

    /// Divides the files that the node does not need itself. Up to a quarter are for connections without a slot, of which
    /// a ninth may linger. The rest is for served and for outgoing connections.
    fn within(files: usize, connections_max: usize) -> ConnectionLimits {
        let spare = files.saturating_sub(OWN_FILES).max(1);
        let waiting = (spare / 4).clamp(1, WAITING_MAX);
        // Forwarding a client's request takes a second connection.
        let served = ((spare - waiting) / 2).min(connections_max);
        let lingering = waiting / 9;
        ConnectionLimits {
            served,
            unidentified: waiting - lingering,
            lingering,
            outgoing: spare - waiting - served,
        }
    }
}

fn files_for(connections_max: usize) -> usize {
    connections_max.saturating_mul(2).saturating_add(OWN_FILES + WAITING_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_connections_together_leave_the_node_its_own_files() {
        for connections_max in [1, 10, 100, 1024, 100_000] {
            assert_eq!(ConnectionLimits::of(connections_max).served, connections_max);
            for files in OWN_FILES + 1..5000 {
                let limits = ConnectionLimits::within(files, connections_max);
                let ConnectionLimits { served, unidentified, lingering, outgoing } = limits;
                assert!(served + unidentified + lingering + outgoing + OWN_FILES <= files, "{limits:?}");
                assert!(outgoing >= served, "every client may have a request forwarded: {limits:?}");
                assert!(unidentified > 0, "peers need a way past the clients: {limits:?}");
            }
        }
    }
}
