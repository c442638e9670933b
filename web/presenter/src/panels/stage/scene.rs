//! What the stage says about the present moment: the parts of the account that it has chosen.
//! [`drawing`](super::drawing) gives them their places.

use mini_raft_course::parts::{Part, Parts};

use super::callout::Callout;
use super::clients::{ClientView, clients};
use super::figure::Tone;
use super::focus::{focus, subject};
use super::groups::{GroupView, groups};
use super::servers::{Face, describe};
use super::tags::TagText;
use super::values::{shown_key, value_view};
use crate::account::{Account, BRIEFLY};
use crate::model::arrangement::Arrangement;
use crate::model::messages_in_flight::ends;
use crate::model::{Geometry, Names, RouteEnd};
use crate::session::PageSession;
use crate::t;

/// Maximum width of a request or an entry in a callout, in multiples of the font's size.
pub(super) const SUBJECT_WIDTH: f64 = 13.0;

/// What the stage says.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// The places of the servers and the clients.
    pub geometry: Geometry,
    /// The face of each server. Empty for a message log, which proves neither values nor what a server has counted.
    pub faces: Vec<Face>,
    pub callouts: Vec<Callout>,
    pub clients: Vec<ClientView>,
    pub groups: Vec<GroupView>,
    /// Whether the servers are on their way to other places.
    pub is_gliding: bool,
}

/// The present moment of a run, and how much of it the page shows.
pub(super) struct Moment<'a> {
    pub(super) account: Account<'a>,
    pub(super) names: Names,
    pub(super) parts: Parts,
    pub(super) geometry: &'a Geometry,
    /// Whether the run is the example of Play.
    pub(super) is_example: bool,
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
        callouts: Vec::new(),
        clients: if parts.has(Part::Clients) { clients(&moment) } else { Vec::new() },
        groups: groups(&moment),
        is_gliding: stage.is_gliding(),
    };
    if session.message_log().is_none() {
        let key = shown_key(&moment).filter(|_| parts.has(Part::Data));
        for (machine, news) in moment.account.world.machines().iter().zip(moment.account.log_events()) {
            let (mut face, callout) = describe(&moment, machine, news, key.as_deref());
            face.is_wrong |= face.is_deposed
                && scene.clients.iter().any(|it| it.is_wrong() && it.server == Some(machine.id()));
            scene.faces.push(face);
            scene.callouts.extend(callout);
        }
    }
    if matches!(stage.geometry.arrangement, Arrangement::Pair(..)) {
        (scene.callouts, scene.clients, scene.faces) = Default::default();
    }
    make_room(session, &mut scene);
    for node in session.course.possible_winners(session.run()) {
        if let Some(face) = scene.faces.get_mut(node as usize) {
            face.tag = Some(TagText::new(t!("could win"), Tone::Good));
        }
    }
    focus(&moment, &mut scene);
    scene
}

/// Removes the callouts that would stand where messages wait. The logs show what a server counts, and a client's message
/// says what it asks.
fn make_room(session: &PageSession, Scene { geometry, callouts, clients, .. }: &mut Scene) {
    let world = session.world();
    for flight in world.flights().filter(|_| world.waits()) {
        callouts.retain(|_| !geometry.is_narrow());
        if let Some((RouteEnd::Client(position), server) | (server, RouteEnd::Client(position))) =
            ends(world, geometry, &flight.from, &flight.to)
        {
            callouts.retain(|it| it.owner != server || it.is_wrong);
            if let Some(client) = clients.get_mut(position as usize) {
                client.callout.take_if(|it| !it.is_wrong);
            }
        }
    }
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
    moment.account.world.machines().iter().any(|machine| {
        let mut pairs = machine.kv().into_iter().flat_map(|kv| kv.iter());
        pairs.any(|(key, value)| {
            *key != shown || value_view(&moment, machine, key).is_some_and(|it| it.words != **value)
        })
    })
}

impl<'a> Moment<'a> {
    pub(super) fn of(session: &'a PageSession, parts: Parts) -> Moment<'a> {
        Moment {
            account: session.account(),
            names: session.names(),
            parts,
            geometry: &session.player.stage.geometry,
            is_example: session.shows_example(),
            subject: subject(session),
            is_described: session.course.describes_present(session.run()),
            is_asked: session.asks_question(),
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

    /// Whether a lesson describes this moment and names its subject, so that nothing else may stand out.
    pub(super) fn shows_only_subject(&self) -> bool {
        self.is_described && self.subject.is_some()
    }
}
