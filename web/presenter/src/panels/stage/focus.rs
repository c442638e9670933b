//! Chooses the one callout that the stage is about, or the two that are to be compared. The others recede: a client's
//! loses its box, and a server's is left to screen readers.

use mini_raft_core::raft::{NodeId, RoleName};

use super::callout::Callout;
use super::figure::Tone;
use super::scene::{Moment, Scene};
use super::tags::TagText;
use crate::account::election::{candidates, reaches_majority};
use crate::model::RouteEnd;
use crate::msg::Selection;
use crate::session::PageSession;
use crate::trn;

/// Why a callout matters, from the least to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Other,
    Candidate,
    Leader,
    Named,
    Wrong,
}

/// Returns the names of those whom the user has selected, or else of those whom a lesson talks about.
pub(super) fn subject(session: &PageSession) -> Option<Vec<String>> {
    match session.selection.current() {
        Selection::Node(node) => Some(vec![NodeId(node).to_string()]),
        _ => session.course.subject(session.run()),
    }
}

/// Marks at most two callouts as the subject. A candidate that is not the subject shows its votes in a tag.
pub(super) fn focus(moment: &Moment, scene: &mut Scene) {
    let requests = scene.clients.iter_mut().filter_map(|client| client.callout.as_mut());
    let mut callouts: Vec<&mut Callout> = scene.callouts.iter_mut().chain(requests).collect();
    let highest = callouts.iter().filter_map(|callout| rank(moment, callout)).max();
    // Beside a wrong answer, the named server shows its cause.
    callouts.retain(|callout| rank(moment, callout) >= highest.min(Some(Rank::Named)));
    let (wrong, others): (Vec<_>, Vec<_>) = callouts.into_iter().partition(|callout| callout.is_wrong);
    let shown = match highest {
        None => 0,
        // No two of many candidates matter more than the rest.
        Some(Rank::Candidate) if others.len() > 2 => 0,
        Some(Rank::Other | Rank::Leader) => 1,
        Some(Rank::Candidate | Rank::Named | Rank::Wrong) => 2,
    };
    wrong.into_iter().chain(others).take(shown).for_each(|callout| callout.is_subject = true);
    for node in candidates(moment.account.world).filter(|node| node.role() == RoleName::Candidate) {
        if scene.callouts.iter().any(|it| it.owner == RouteEnd::Node(node.id().0) && !it.is_subject) {
            let count = moment.account.votes(node).counted().len();
            scene.faces[node.id().0 as usize]
                .tag
                .get_or_insert(TagText::new(trn!("1 vote", "{count} votes", count), Tone::Quiet));
        }
    }
}

fn rank(moment: &Moment, callout: &Callout) -> Option<Rank> {
    Some(match callout.owner {
        _ if callout.is_wrong => Rank::Wrong,
        RouteEnd::Node(node) if moment.is_about(&NodeId(node).to_string()) => Rank::Named,
        RouteEnd::Client(_) if moment.is_about(&callout.name) => Rank::Named,
        _ if moment.shows_only_subject() => return None,
        RouteEnd::Client(_) => return None,
        RouteEnd::Node(node)
            if moment.account.world.leader() == Some(NodeId(node))
                && reaches_majority(moment.account.world, NodeId(node)) =>
        {
            Rank::Leader
        }
        RouteEnd::Node(node) if candidates(moment.account.world).any(|it| it.id().0 == node) => {
            Rank::Candidate
        }
        RouteEnd::Node(_) => Rank::Other,
    })
}
