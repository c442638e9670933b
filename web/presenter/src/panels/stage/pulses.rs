//! Says where the page plays a *pulse*, a short motion that shows what has changed in a badge.

use mini_raft_protocol::NodeId;
use mini_raft_sim::servers::is_committed;

use super::badge::Badge;
use crate::graphics::plane::Rectangle;
use crate::session::PageSession;
use crate::stage_layout::geometry::Geometry;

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
    let mut pulses: Vec<Pulse> = before.iter().filter_map(|old| committed_copy(session, old)).collect();
    for badge in badges.iter().filter(|badge| !badge.counts.is_empty()) {
        match before.iter().find(|old| old.has_same_count(badge)) {
            Some(old) => pulses.extend(new_answers(badge, old, geometry)),
            None => pulses.push(Pulse { shape: "badge", area: badge.draw(geometry).1, hue: badge.hue }),
        }
    }
    pulses
}

/// Returns a pulse if the server now knows that the copy in its earlier badge is committed. It may instead have replaced
/// that entry, and committed another at its index.
fn committed_copy(session: &PageSession, old: &Badge) -> Option<Pulse> {
    let entry = old.copy.as_ref()?.entry;
    let server = session.analysis().node(NodeId(old.node))?;
    // A snapshot may already have taken the entry's place.
    let is_same = server
        .log()
        .term_at(entry.index)
        .map_or_else(|| is_committed(session.world(), entry), |term| term == entry.term);
    (server.commit_index() >= entry.index && is_same).then(|| {
        let (picture, area) = old.draw(&session.player.stage.geometry);
        Pulse { shape: "copy", area, hue: picture.hue }
    })
}

fn new_answers(badge: &Badge, old: &Badge, geometry: &Geometry) -> Vec<Pulse> {
    let mut pulses = Vec::new();
    for (position, (row, old_row)) in badge.counts.iter().zip(&old.counts).enumerate() {
        let shape = if row.subject.is_election() { "diamond" } else { "dot" };
        let new_dots = old_row.count.arrived() + 1..=row.count.arrived();
        let areas = new_dots.filter_map(|number| badge.dot_area(geometry, position, number));
        pulses.extend(areas.map(|area| Pulse { shape, area, hue: badge.hue }));
    }
    pulses
}
