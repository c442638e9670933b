//! What this node knows as a member: who it is, where the others are, and how to call them.

use std::sync::Arc;

use mini_raft_protocol::NodeId;

use super::{Addresses, CallError, Caller};
use crate::node::disk::identities::DiskIdentities;
use crate::settings::NodeSettings;
use crate::wire::{Applicant, BootId, ClusterId, MemberCodec, MemberRequest, SeenDisks};

/// This node's membership of its cluster. Clones share the same state.
#[derive(Clone)]
pub struct Membership {
    pub(super) id: NodeId,
    pub(super) caller: Caller,
    boot: BootId,
    addresses: Addresses,
    disks: Arc<DiskIdentities>,
}

impl Membership {
    pub(in crate::node) fn new(
        settings: &NodeSettings,
        codec: MemberCodec,
        boot: BootId,
        addresses: Addresses,
        disks: Arc<DiskIdentities>,
    ) -> Membership {
        Membership { id: settings.id, caller: Caller::with_codec(settings, codec), boot, addresses, disks }
    }

    pub(crate) fn addresses(&self) -> &Addresses {
        &self.addresses
    }

    /// Signs and opens requests about members, and their replies.
    pub(crate) fn codec(&self) -> &MemberCodec {
        &self.caller.codec
    }

    pub(crate) fn cluster(&self) -> &ClusterId {
        &self.caller.codec.cluster
    }

    /// Who this node is; `None` while the data directory is being read.
    pub(crate) fn describe_self(&self) -> Option<Applicant> {
        let disk = self.disks.own_id()?;
        let authority = self.addresses.authority_of(self.id)?;
        Some(Applicant { id: self.id, authority, disk, boot: self.boot })
    }

    /// Asks who runs at this `HOST:PORT`.
    pub(super) async fn identify(&self, authority: &str) -> Result<Applicant, CallError> {
        self.caller.call(authority, &MemberRequest::Identify).await
    }

    /// Whether the address book says that this node, with this disk, is to become a voter.
    pub(crate) fn is_joining(&self) -> bool {
        let book = self.addresses.book();
        let disk = self.disks.own_id();
        book.nodes.get(&self.id).is_some_and(|address| address.joining && address.disk == disk)
    }

    pub(crate) fn seen_disks(&self) -> SeenDisks {
        self.disks.seen()
    }
}
