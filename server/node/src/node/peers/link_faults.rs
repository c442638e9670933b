//! Network faults, which `/v1/chaos` injects into the links of this node.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use mini_raft_protocol::NodeId;
use serde::{Deserialize, Serialize};

/// Which way a link is cut.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Direction {
    #[default]
    Both,
    /// Messages from the peer are lost.
    In,
    /// Messages to the peer are lost.
    Out,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InjectedLinkFault {
    /// The link works.
    None,
    /// Messages are lost.
    Cut(Direction),
    /// Messages to the peer are delayed by this time.
    Delay(Duration),
}

/// The links that this node has cut, as its status reports them.
#[derive(Debug, Default, Serialize)]
pub struct InjectedCuts {
    to: Vec<NodeId>,
    from: Vec<NodeId>,
}

/// The faults of all links of this node. Clones share the same faults.
#[derive(Clone, Debug, Default)]
pub struct LinkFaults {
    any: Arc<AtomicBool>,
    faults: Arc<RwLock<BTreeMap<NodeId, InjectedLinkFault>>>,
}

impl LinkFaults {
    pub fn set(&self, peers: &[NodeId], fault: InjectedLinkFault) {
        let mut faults = self.faults.write().unwrap_or_else(PoisonError::into_inner);
        for peer in peers {
            match fault {
                InjectedLinkFault::None => faults.remove(peer),
                fault => faults.insert(*peer, fault),
            };
        }
        self.any.store(!faults.is_empty(), Ordering::Release);
    }

    pub fn cuts(&self) -> InjectedCuts {
        let mut cuts = InjectedCuts::default();
        for (peer, fault) in self.faults.read().unwrap_or_else(PoisonError::into_inner).iter() {
            let InjectedLinkFault::Cut(direction) = *fault else { continue };
            if direction != Direction::In {
                cuts.to.push(*peer);
            }
            if direction != Direction::Out {
                cuts.from.push(*peer);
            }
        }
        cuts
    }

    /// Whether messages from this peer are lost.
    pub fn loses_from(&self, peer: NodeId) -> bool {
        matches!(self.of(peer), InjectedLinkFault::Cut(Direction::Both | Direction::In))
    }

    /// Whether messages to or from this peer are lost.
    pub(super) fn is_cut(&self, peer: NodeId) -> bool {
        matches!(self.of(peer), InjectedLinkFault::Cut(_))
    }

    /// What happens to messages to this peer.
    pub(super) fn to(&self, peer: NodeId) -> Delivery {
        match self.of(peer) {
            InjectedLinkFault::Cut(Direction::Both | Direction::Out) => Delivery::Lost,
            InjectedLinkFault::Delay(delay) => Delivery::After(delay),
            InjectedLinkFault::None | InjectedLinkFault::Cut(Direction::In) => Delivery::Now,
        }
    }

    fn of(&self, peer: NodeId) -> InjectedLinkFault {
        if !self.any.load(Ordering::Acquire) {
            return InjectedLinkFault::None;
        }
        let faults = self.faults.read().unwrap_or_else(PoisonError::into_inner);
        faults.get(&peer).copied().unwrap_or(InjectedLinkFault::None)
    }
}

/// What happens to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delivery {
    Now,
    After(Duration),
    Lost,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_cut_one_way_or_both_and_heals() {
        let (links, peer) = (LinkFaults::default(), NodeId(3));
        assert_eq!((links.loses_from(peer), links.to(peer)), (false, Delivery::Now));
        links.set(&[peer], InjectedLinkFault::Cut(Direction::Out));
        assert_eq!((links.loses_from(peer), links.to(peer)), (false, Delivery::Lost));
        links.set(&[peer], InjectedLinkFault::Cut(Direction::In));
        assert_eq!((links.loses_from(peer), links.to(peer)), (true, Delivery::Now));
        links.set(&[peer], InjectedLinkFault::Cut(Direction::Both));
        assert_eq!((links.loses_from(peer), links.to(peer)), (true, Delivery::Lost));
        assert_eq!(links.to(NodeId(4)), Delivery::Now, "another peer's link is as it was");
        links.set(&[peer], InjectedLinkFault::None);
        assert_eq!((links.loses_from(peer), links.to(peer)), (false, Delivery::Now));
    }
}
