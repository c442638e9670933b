//! What the stage says about the present moment: the parts of the analysis that it has chosen.
//! [`drawing`](super::drawing) gives them their places.

use mini_raft_core::raft::NodeId;
use mini_raft_course::parts::{Part, Parts};

use super::badge::Tag;
use super::clients::{ClientView, clients};
use super::figure::Tone;
use super::groups::{GroupView, SiteView, groups, site};
use super::note::Rank;
use super::servers::{Face, describe};
use super::values::{shown_key, value_view};
use crate::analysis::{Analysis, BRIEFLY};
use crate::msg::Selection;
use crate::session::PageSession;
use crate::stage_layout::arrangement::Arrangement;
use crate::stage_layout::geometry::Geometry;
use crate::t;
use crate::text::Names;

/// Maximum width of a request or an entry, in multiples of the font's size.
pub(super) const SUBJECT_WIDTH: f64 = 13.0;

/// What the stage says.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// The places of the servers and the clients.
    pub geometry: Geometry,
    /// The face of each server. Empty for a message log, which proves neither values nor what a server has counted.
    pub faces: Vec<Face>,
    pub clients: Vec<ClientView>,
    pub groups: Vec<GroupView>,
    pub sites: Vec<SiteView>,
}

/// The present moment of a run, and how much of it the page shows.
pub(super) struct Moment<'a> {
    pub(super) analysis: Analysis<'a>,
    pub(super) names: Names,
    pub(super) parts: Parts,
    pub(super) geometry: &'a Geometry,
    /// Whether the run is Play's scenario.
    pub(super) is_play_scenario: bool,
    subject: Option<Vec<String>>,
    is_described: bool,
    is_asked: bool,
}

/// Returns the scene of a page that shows these parts.
pub fn scene(session: &PageSession, parts: Parts) -> Scene {
    let (moment, stage) = (Moment::of(session, parts), &session.player.stage);
    let mut scene = Scene {
        geometry: stage.geometry.clone(),
        faces: Vec::new(),
        clients: if parts.has(Part::Clients) { clients(&moment) } else { Vec::new() },
        groups: groups(&moment),
        sites: stage.sites.iter().map(|it| site(&moment, it)).collect(),
    };
    if session.message_log().is_none() {
        let key = shown_key(&moment).filter(|_| parts.has(Part::Data));
        for (machine, news) in moment.analysis.world.machines().iter().zip(moment.analysis.log_events()) {
            let mut face = describe(&moment, machine, news, key.as_deref());
            face.is_wrong |= face.is_deposed
                && scene.clients.iter().any(|it| it.is_wrong && it.server == Some(machine.id()));
            scene.faces.push(face);
        }
    }
    if matches!(stage.geometry.arrangement, Arrangement::Pair(..)) {
        (scene.clients, scene.faces) = Default::default();
    }
    for node in session.course.possible_winners(session.run()) {
        if let Some(face) = scene.faces.get_mut(node as usize) {
            (face.tags, face.counts) = (vec![Tag::new(t!("could win"), Tone::Good)], Vec::new());
        }
    }
    scene
}

/// Returns a number that changes whenever time alone may have changed the scene: all the time while the bar of a lease
/// runs out, and otherwise often enough to end old news.
pub fn tick(session: &PageSession) -> u64 {
    let world = session.world();
    let has_lease = world.machines().iter().any(|it| it.node().is_some_and(|node| node.lease().is_some()));
    if has_lease { world.now().0 } else { world.now().0 / BRIEFLY.0 }
}

/// Whether the servers have data that the stage does not show: another key, or the rest of a long value.
pub fn hides_data(session: &PageSession) -> bool {
    let moment = Moment::of(session, Parts::ALL);
    let Some(shown) = shown_key(&moment) else { return false };
    moment.analysis.world.machines().iter().any(|machine| {
        let mut pairs = machine.kv().into_iter().flat_map(|kv| kv.iter());
        pairs.any(|(key, value)| {
            *key != shown || value_view(&moment, machine, key).is_some_and(|it| it.words != **value)
        })
    })
}

impl<'a> Moment<'a> {
    pub(super) fn of(session: &'a PageSession, parts: Parts) -> Moment<'a> {
        Moment {
            analysis: session.analysis(),
            names: session.names(),
            parts,
            geometry: &session.player.stage.geometry,
            is_play_scenario: session.shows_play_scenario(),
            subject: match session.selection.current() {
                Selection::Node(node) => Some(vec![NodeId(node).to_string()]),
                _ => session.course.subject(session.run()),
            },
            is_described: session.course.describes_present(session.run()),
            is_asked: session.withholds_hints(),
        }
    }

    /// Whether the page shows this part, and no question is open that an explanation could give away.
    pub(super) fn explains(&self, part: Part) -> bool {
        self.parts.has(part) && !self.is_asked
    }

    /// Whether the user or a lesson points at the server or the client with this name.
    pub(super) fn is_about(&self, name: &str) -> bool {
        self.subject.iter().flatten().any(|it| it == name)
    }

    /// Returns the rank of the server or the client with this name. Beside the subject of a card, nothing stands out.
    pub(super) fn rank(&self, name: &str, usual: Rank) -> Rank {
        match self.subject {
            _ if self.is_about(name) => Rank::Named,
            Some(_) if self.is_described => Rank::Aside,
            _ => usual,
        }
    }
}
