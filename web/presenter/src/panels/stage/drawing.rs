//! Draws a [`Scene`]: its groups, its clients and its callouts.

use super::callout::{self, Callout, Row};
use super::clients::ClientView;
use super::figure::{Figure, Picture, Tone, transform};
use super::groups::{GroupKind, GroupView};
use super::placement::Room;
use super::scene::Scene;
use super::tags::{self, Tag};
use crate::model::geometry::{TEXT_SIZE, line};
use crate::model::text_width::{fitted, text_width, wrapped};
use crate::model::{Geometry, LineSegment, Point, Rectangle, RouteEnd};
use crate::text::{labels, names};
use crate::{t, tr};

/// The head and the shoulders of a client.
const PERSON: &str = "M-7 -14a7 7 0 1 0 14 0a7 7 0 1 0 -14 0M-13 8c0 -18 26 -18 26 0z";
const LINE_HEIGHT: f64 = 15.0;
/// The width of a line that fits beside a client on a phone, in multiples of the font's size.
const NARROW_WIDTH: f64 = 7.0;

/// The pictures of a scene.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    /// Those below the links.
    pub background: Vec<Picture>,
    /// Those above the links.
    pub callouts: Vec<Picture>,
    /// Those above the servers.
    pub tags: Vec<Picture>,
    /// The areas with words, which the labels of messages must not cover.
    pub taken: Vec<Rectangle>,
}

/// Returns the pictures of a scene whose servers have these tags.
pub fn drawing(scene: &Scene, tags: &[Tag]) -> Drawing {
    let geometry = &scene.geometry;
    let mut room = Room::new(geometry);
    room.leaders.extend((0..).zip(&scene.faces).filter(|(_, face)| face.is_leader).map(|(node, _)| node));
    let mut tags = tags::draw(tags, geometry, &mut room.taken);
    let mut background: Vec<Picture> = scene.groups.iter().filter_map(|it| outline(geometry, it)).collect();
    if !scene.groups.is_empty() && !geometry.borders.is_empty() {
        let path = geometry.borders.iter().map(|piece| line(piece.from, piece.to)).collect();
        background.push(Picture {
            kind: "crack",
            figures: vec![Figure::Path("crack", path)],
            ..Picture::default()
        });
    }
    for (position, client) in (0..).zip(&scene.clients) {
        let area = geometry.client_area(geometry.client(position));
        room.taken.push(area);
        room.reserved.push(area.grown(area.height));
        background.push(person(geometry, position, client));
        let Some(server) = client.server.map(|id| RouteEnd::Node(id.0)) else { continue };
        let way = geometry.lane(RouteEnd::Client(position), server);
        if !geometry.passes_node(&way, server) {
            let figures = vec![Figure::Path("client-line", line(way.from, way.to))];
            background.push(Picture {
                kind: if client.is_wrong() { "wrong" } else { "way" },
                figures,
                ..Picture::default()
            });
            room.links.push(way);
        }
    }
    let mut callouts = Vec::new();
    // While the servers glide, the best places would change in every frame.
    if !scene.is_gliding {
        let all = scene.clients.iter().filter_map(|client| client.callout.as_ref()).chain(&scene.callouts);
        callouts.extend(
            all.clone().filter(|it| it.is_subject).map(|it| boxed(geometry, it, &mut room, &mut tags)),
        );
        room.reserved.clear();
        callouts.extend(all.filter(|it| !it.is_subject).map(|it| quiet(geometry, it, &mut room)));
        callouts.extend(scene.groups.iter().map(|group| heading(scene, group, &mut room)));
    }
    Drawing { background, callouts, tags, taken: room.taken }
}

/// Returns the line around the old or the new members. It bends inwards where it passes a server that is none of them.
fn outline(geometry: &Geometry, group: &GroupView) -> Option<Picture> {
    let radius = match group.kind {
        GroupKind::OldMembers => geometry.node_reach() - 2.0,
        GroupKind::NewMembers => geometry.node_reach() + 4.0,
        GroupKind::Side | GroupKind::Minority => return None,
    };
    let mut edges = Vec::new();
    for (one, next) in group.servers.iter().zip(group.servers.iter().cycle().skip(1)) {
        let link = LineSegment { from: geometry.node(one.0), to: geometry.node(next.0) };
        let skipped = Some((one.0 + 1) % geometry.nodes).filter(|node| *node != next.0);
        let is_tight = skipped.is_some_and(|node| link.distance(geometry.node(node)) < 1.8 * radius);
        let bend = if is_tight { -0.2 } else { 1.0 };
        let [from, control, to] = [(0.0, 1.0), (0.5, bend), (1.0, 1.0)]
            .map(|(part, out)| link.at(part).moved(link.normal(), out * radius));
        edges.push((from, format!("{from}Q{control} {to}A{radius:.1} {radius:.1} 0 0 1 ")));
    }
    let start = edges.first()?.0;
    let figure = match edges.len() {
        1 => Figure::rounded(
            "group-outline",
            Rectangle { centre: start, ..Rectangle::default() }.grown(radius),
            radius,
        ),
        _ => Figure::Path(
            "group-outline",
            format!("M{}{start}", String::from_iter(edges.into_iter().map(|it| it.1))),
        ),
    };
    Some(Picture { kind: group.kind.name(), figures: vec![figure], ..Picture::default() })
}

/// Returns the words of a group, beside a server that is in no other group if it has one.
fn heading(scene: &Scene, group: &GroupView, room: &mut Room) -> Picture {
    let (lines, tone) = &group.heading;
    let heading = lines.join(t!("between a heading and its explanation" => ": "));
    let sentence = tr!("The group of {servers}: {heading}.", servers = names(&group.servers));

    let groups_of = |id| scene.groups.iter().filter(|it| it.servers.contains(id)).count();
    let fewest = group.servers.iter().map(groups_of).min();
    let own = group.servers.iter().filter(|id| Some(groups_of(id)) == fewest);
    let servers: Vec<RouteEnd> = own.map(|id| RouteEnd::Node(id.0)).collect();
    let is_old = group.kind == GroupKind::OldMembers;
    // On a phone, a wide heading of the old members would reach the line around the new ones.
    let width = if scene.geometry.is_narrow() && is_old { NARROW_WIDTH } else { f64::INFINITY };
    let lines: Vec<_> =
        lines.iter().flat_map(|line| wrapped(line, width)).map(|line| (tone.class(), line)).collect();
    // That a side of a partition is alone or has crashed can be seen without words.
    let picture =
        (*tone != Tone::Quiet || is_old).then(|| label(&scene.geometry, &servers, &lines, room)).flatten();
    Picture { kind: group.kind.name(), sentence, ..picture.unwrap_or_default() }
}

/// Returns a callout that is not the subject: small words beside a client, and only a sentence for a server.
fn quiet(geometry: &Geometry, callout: &Callout, room: &mut Room) -> Picture {
    let mut picture = None;
    if let RouteEnd::Client(_) = callout.owner {
        // A long value gets shorter before the whole request is left out.
        picture = [f64::INFINITY, 1.4 * NARROW_WIDTH].into_iter().find_map(|width| {
            let [Row::Title(title), rest @ ..] = &callout.rows[..] else { return None };
            let title = fitted(title, width);
            let mut lines = vec![("aside", title.as_str())];
            for row in rest {
                if let Row::Status(words, tone) = row {
                    lines.push((tone.class(), words));
                }
            }
            label(geometry, &[callout.owner], &lines, room)
        });
    }
    Picture { kind: "quiet", sentence: callout.sentence(), ..picture.unwrap_or_default() }
}

/// Writes lines, each with its class, beside one of their owners if there is room. Long ones break if they must.
fn label(
    geometry: &Geometry,
    owners: &[RouteEnd],
    lines: &[(&'static str, &str)],
    room: &mut Room,
) -> Option<Picture> {
    let (lines, frame, area) = [f64::INFINITY, NARROW_WIDTH].into_iter().find_map(|width_max| {
        let mut broken = Vec::new();
        for &(class, words) in lines {
            broken.extend(wrapped(words, width_max).into_iter().map(|line| (class, line)));
        }
        let width = broken.iter().map(|(_, words)| text_width(words)).fold(0.0, f64::max) * TEXT_SIZE;
        let height = LINE_HEIGHT * broken.len() as f64 + 4.0;
        let area = room.take_beside(owners, (width + 4.0, height))?;
        // Its round ends may reach into the margins of the stage and of the servers.
        Some((broken, Rectangle { centre: Point::default(), width: width + 10.0, height }, area))
    })?;
    let mut figures = vec![Figure::rounded("group-outline label-box", frame, 8.0)];
    for (number, (class, words)) in (1..).zip(lines) {
        let baseline = Point { x: 0.0, y: frame.top() + LINE_HEIGHT * f64::from(number) - 1.0 };
        figures.push(Figure::text(class, words, baseline, TEXT_SIZE));
    }
    Some(Picture { transform: transform(area.centre, geometry.text_scale()), figures, ..Picture::default() })
}

fn person(geometry: &Geometry, position: u32, client: &ClientView) -> Picture {
    let shown = labels::client(&client.name);
    let name = Figure::text("aside", &fitted(shown, 3.8), Point { x: 0.0, y: 20.0 }, TEXT_SIZE);
    Picture {
        kind: "client",
        sentence: tr!("A client: {name}.", name = shown),
        client: Some(client.name.clone()),
        hue: None,
        transform: transform(geometry.client(position), geometry.text_scale()),
        figures: vec![Figure::Path("person", PERSON.to_owned()), name],
    }
}

/// Returns a callout that is the subject. A tally that finds no good place adds its result to `tags` instead.
fn boxed(geometry: &Geometry, callout: &Callout, room: &mut Room, tags: &mut Vec<Picture>) -> Picture {
    let kind = if callout.is_wrong { "wrong" } else { "callout" };
    if geometry.is_narrow() {
        // A client's box would find room only among the servers.
        let small = quiet(geometry, callout, room);
        if !small.figures.is_empty() {
            return Picture { kind, ..small };
        }
    }
    let mut picture = Picture { kind, sentence: callout.sentence(), hue: callout.hue, ..Picture::default() };
    let place = room.find(callout.owner, callout.shown_name(), &callout.forms());
    if !place.as_ref().is_some_and(|(area, _)| room.suits(callout.owner, area))
        && let (RouteEnd::Node(node), Some(result)) = (callout.owner, callout.result())
        && let Some(tag) = tags::draw_below(node, result, geometry, &mut room.taken)
    {
        tags.push(tag);
    } else if let Some((area, rows)) = place {
        room.taken.push(area);
        let (owner, unit) = (geometry.position_of(callout.owner), geometry.text_scale());
        let tail = LineSegment { from: owner, to: area.grown(-9.0).nearest(owner) };
        room.links.push(tail);
        let tip = match geometry.passes_node(&tail, callout.owner) {
            true => area.centre,
            false => owner.moved(tail.heading(), geometry.reach(callout.owner)),
        };
        picture.figures =
            callout::draw(&rows, Point::default().moved(tip.moved(area.centre, -1.0), 1.0 / unit));
        picture.transform = transform(area.centre, unit);
    }
    picture
}
