//! Says where the page plays a *pulse*, a short motion that shows what has changed in a badge.

use mini_raft_protocol::NodeId;

use super::badge::Badge;
use crate::graphics::plane::Rectangle;
use crate::session::PageSession;

#[derive(Clone, Debug, PartialEq)]
pub struct Pulse {
    /// `badge` for a count that has begun, `diamond` or `dot` for an answer, and `copy` for a copy that is committed.
    pub shape: &'static str,
    pub area: Rectangle,
    pub hue: Option<u8>,
}

/// Returns the pulses for all that has changed since the stage had the badges `before`.
pub fn pulses(session: &PageSession, badges: &[Badge], before: &[Badge]) -> Vec<Pulse> {
    let geometry = &session.player.stage.geometry;
    let whole = |shape, badge: &Badge| Pulse { shape, area: badge.draw(geometry).1, hue: badge.hue };
    let committed = before.iter().filter(|old| is_copy_committed(session, old));
    let mut pulses: Vec<Pulse> = committed.map(|old| whole("copy", old)).collect();
    for badge in badges.iter().filter(|badge| !badge.counts.is_empty()) {
        let Some(old) = before.iter().find(|old| old.has_same_count(badge)) else {
            pulses.push(whole("badge", badge));
            continue;
        };
        for (position, (row, old_row)) in badge.counts.iter().zip(&old.counts).enumerate() {
            let shape = if row.subject.is_election() { "diamond" } else { "dot" };
            let new_dots = old_row.count.arrived() + 1..=row.count.arrived();
            let areas = new_dots.filter_map(|number| badge.dot_area(geometry, position, number));
            pulses.extend(areas.map(|area| Pulse { shape, area, hue: badge.hue }));
        }
    }
    pulses
}

/// Whether the server now knows that the copy in its earlier badge is committed. It may instead have replaced that
/// entry, and committed another at its index.
fn is_copy_committed(session: &PageSession, old: &Badge) -> bool {
    let Some(copy) = &old.copy else { return false };
    let Some(server) = session.analysis().node(NodeId(old.node)) else { return false };
    server.commit_index() >= copy.entry.index && server.log().holds(copy.entry)
}
