//! Decides whether a node may serve, from its flags and the reports of other nodes. Nothing here does I/O.

use std::collections::{BTreeMap, BTreeSet};

use super::report::Report;

/// What a node knows when it decides. All addresses are `HOST:PORT`.
#[derive(Debug, Default)]
pub(super) struct Evidence {
    /// Whether this disk began as the only voter, and no node has ever joined it. No peer has then confirmed that its
    /// cluster should exist.
    pub(super) is_alone: bool,
    /// The addresses in `--join`.
    pub(super) join: BTreeSet<String>,
    /// The addresses of the other nodes in `--peers`.
    pub(super) listed: BTreeSet<String>,
    /// The addresses under which this node is reached.
    pub(super) own_addresses: BTreeSet<String>,
    /// The last report from each address at which a node of another cluster runs.
    pub(super) strangers: BTreeMap<String, Report>,
    /// Whether a member of the own cluster has known a leader in the last seconds.
    pub(super) has_active_peer: bool,
}

/// Why a node does not serve.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Hold {
    #[error("it has not asked its peers for their cluster yet")]
    Asking,
    #[error("it waits a moment, in case another cluster has a member at its address")]
    Listening,
    #[error(
        "this node serves no client: its data is a cluster of its own, but --join names {0}. To join, give it an \
         empty directory. If it is the first node of the cluster, leave out --join"
    )]
    ToldToJoin(String),
    #[error(
        "this node serves no client: its data is a cluster of its own, but {0} names other nodes. Run `mini-raft \
         recover` on one machine only, and start that node with --advertise-url in place of {0}. The others join it \
         with empty directories"
    )]
    NamesOthers(&'static str),
    #[error(
        "this node serves no client: its place belongs to another cluster, {label}, which runs at {nodes}. If that \
         one counts, move this node's directory aside, and let it join with an empty one. Otherwise stop those \
         nodes; if their machines no longer answer, restart this one"
    )]
    Claimed { cluster: String, label: String, nodes: String },
    /// Like `Claimed`, but for good: otherwise a restart of the other cluster would hand its clients to this node.
    #[error(
        "this node serves no client: its place belongs to another cluster, {0}, which ran beside this one. If \
         that one counts, move this node's directory aside, and let it join with an empty one. Otherwise stop all \
         those nodes and this one, and run `mini-raft recover` on this directory"
    )]
    Yielded(String),
    /// The node ends.
    #[error(
        "this node cannot join: it has data, and {at} belongs to another cluster, {label}. To join that one, give \
         this node an empty directory; otherwise leave out --join"
    )]
    CannotJoin { at: String, label: String },
    /// The node ends, and does not start again.
    #[error(
        "this node's place belongs to another cluster: `mini-raft recover` made {0}, which has replaced this one. This \
         directory may have writes that the new cluster lacks. If the new one counts, move the directory aside, and \
         let the node join with an empty one. Otherwise stop the new one, and delete identity.json in this directory"
    )]
    Replaced(String),
}

impl Hold {
    /// Whether an operator has to act.
    pub(super) fn is_conflict(&self) -> bool {
        !matches!(self, Hold::Asking | Hold::Listening)
    }

    /// Whether the node also keeps out of elections, and lets no node join.
    pub(super) fn withdraws(&self) -> bool {
        !matches!(self, Hold::Asking | Hold::NamesOthers(_))
    }
}

impl Evidence {
    /// Why the node `own` must not serve; `None` if it may. `before` is the last decision.
    pub(super) fn decide(&self, own: &Report, before: Option<&Hold>) -> Option<Hold> {
        self.replaced(own)
            .or_else(|| self.cannot_join())
            .or_else(|| self.claimed(own, before))
            .or_else(|| self.misled_by_flags(own))
    }

    /// Whether the cluster of this stranger has a member at this node's address.
    pub(super) fn is_claimed_by(&self, stranger: &Report) -> bool {
        !stranger.members.is_disjoint(&self.own_addresses)
    }

    /// A cluster yields to its successor where they share an address. While it works, one node is not enough for that.
    fn replaced(&self, own: &Report) -> Option<Hold> {
        let works = own.is_active || self.has_active_peer;
        let is_named = |at: &String| own.members.contains(at) || self.join.contains(at);
        let successors = || self.strangers.iter().filter(|(_, it)| it.succeeds(own) && it.is_in_service);
        let working = successors().find(|(at, it)| {
            it.is_active && (is_named(at) || self.is_claimed_by(it)) && (!works || it.voters.len() > 1)
        });
        if let Some((_, successor)) = working {
            return Some(Hold::Replaced(successor.cluster.clone()));
        }
        // A node without a leader may be left over from before this cluster was founded under its source's name.
        let (at, idle) = successors().find(|(at, _)| !works && is_named(at))?;
        Some(Hold::Claimed { cluster: idle.cluster.clone(), label: idle.label(), nodes: at.clone() })
    }

    fn cannot_join(&self) -> Option<Hold> {
        let (at, other) = self.strangers.iter().find(|(at, _)| self.is_alone && self.join.contains(*at))?;
        Some(Hold::CannotJoin { at: at.clone(), label: other.label() })
    }

    /// Two nodes of a working cluster are no strays. The hold then lasts while any of its nodes runs, so that neither
    /// an election nor a restart there lets this node serve.
    fn claimed(&self, own: &Report, before: Option<&Hold>) -> Option<Hold> {
        let prevails_over = |other: &Report| own.succeeds(other) && !self.is_alone;
        let disputes =
            |at, other| self.is_claimed_by(other) || (self.is_alone && self.listed.contains::<String>(at));
        // A copy has members at the addresses of its original until they move, and the other way round.
        let rivals = || self.strangers.iter().filter(|(_, it)| !own.shares_founding_with(it));
        let claims = || rivals().filter(|&(at, it)| disputes(at, it) && !prevails_over(it));
        claims().find_map(|(_, claim)| {
            let allies = || claims().filter(|(_, it)| !it.is_foreign(claim));
            let active: BTreeSet<_> = allies().filter(|(_, it)| it.is_active).map(|(_, it)| it.id).collect();
            let lasts = matches!(before, Some(Hold::Claimed { cluster, .. }) if *cluster == claim.cluster);
            // The founder of a cluster that has grown since may have lost its disk, and kept its flags.
            let is_founded_again = self.is_alone && claim.cluster == own.cluster;
            (active.len() > 1 || lasts || is_founded_again).then(|| Hold::Claimed {
                cluster: claim.cluster.clone(),
                label: claim.label(),
                nodes: listed(allies().map(|(at, _)| at)),
            })
        })
    }

    /// Flags that all machines share may name the first node too. It serves as soon as another one has joined it.
    fn misled_by_flags(&self, own: &Report) -> Option<Hold> {
        if !self.is_alone {
            None
        } else if self.join.is_subset(&self.own_addresses) {
            (own.is_recovered() && !self.listed.is_empty()).then_some(Hold::NamesOthers("--peers"))
        } else if self.join.is_disjoint(&self.own_addresses) {
            Some(Hold::ToldToJoin(listed(self.join.iter())))
        } else {
            Some(Hold::NamesOthers("--join"))
        }
    }
}

fn listed<'a>(addresses: impl Iterator<Item = &'a String>) -> String {
    addresses.map(String::as_str).collect::<Vec<_>>().join(", ")
}
