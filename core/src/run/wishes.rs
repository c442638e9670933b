//! Steps that a server may still refuse after it has accepted them: changes of membership, transfers and elections.

use crate::raft::{Fact, NodeId, RoleName};
use crate::sim::{Command, Event, EventKind, Target};

/// The kind of request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WishKind {
    Members,
    Transfer(Target),
    Election,
}

/// A request that has not failed so far.
#[derive(Clone, Copy, Debug)]
struct OpenWish {
    wish: WishKind,
    /// The server that got the request.
    node: NodeId,
    /// The number of the event with which it began.
    seq: u64,
    /// The place of the step.
    step: usize,
}

/// The requests that may still fail.
#[derive(Clone, Debug, Default)]
pub(super) struct OpenWishes(Vec<OpenWish>);

impl OpenWishes {
    /// Handles the next event; `step` is the step that caused it, if one did. If the event shows that a request has
    /// failed, returns the place of the request's step and the reason.
    pub(super) fn observe(&mut self, event: &Event, step: Option<usize>) -> Option<(usize, String)> {
        let node = event.node?;
        match &event.kind {
            EventKind::Fault(command) => {
                let wish = match command {
                    Command::Members { .. } => WishKind::Members,
                    Command::Transfer { to } => WishKind::Transfer(*to),
                    Command::Timeout { .. } => WishKind::Election,
                    _ => return None,
                };
                // A server that accepts another change has finished the one before.
                self.0.retain(|open| open.node != node || open.wish != wish || wish != WishKind::Members);
                self.0.push(OpenWish { wish, node, seq: event.seq, step: step? });
            }
            EventKind::Fact(Fact::RoleChanged { from: RoleName::Leader, .. }) | EventKind::Crash { .. } => {
                self.0.retain(|open| open.node != node);
            }
            EventKind::Fact(fact) => {
                let (wish, why) = refused(node, fact)?;
                let is_it = |open: &OpenWish| {
                    let caused = wish != WishKind::Election || event.cause == Some(open.seq);
                    open.node == node && open.wish == wish && caused
                };
                let place = self.0.iter().position(is_it)?;
                return Some((self.0.remove(place).step, why));
            }
            _ => {}
        }
        None
    }
}

/// Returns the refused request and the reason, if this fact is a refusal.
fn refused(node: NodeId, fact: &Fact) -> Option<(WishKind, String)> {
    Some(match fact {
        Fact::ChangeRefused { refusal } => {
            (WishKind::Members, format!("{node} does not change the cluster: {refusal}"))
        }
        Fact::TransferAborted { to, why } => {
            let wish = WishKind::Transfer(Target::Node(*to));
            (wish, format!("{node} does not hand leadership over to {to}: {why}"))
        }
        Fact::ElectionNotStarted { lost_disk } => {
            let why = if *lost_disk { "lost its disk" } else { "has no vote" };
            (WishKind::Election, format!("{node} starts no election: it {why}"))
        }
        _ => return None,
    })
}
