//! Draws a [`Scene`]: the sites, the sides of a partition, the clients and the badges, each in its fixed place.

use super::badge::Badge;
use super::clients::{ClientView, LINES_MAX};
use super::figure::{Figure, NARROWEST, Picture, transform};
use super::groups::{GroupKind, GroupView, SiteView};
use super::scene::Scene;
use crate::graphics::plane::{LineSegment, Point, Rectangle, line};
use crate::graphics::text_width::{text_width, wrapped};
use crate::stage_layout::geometry::{CLIENT_SIZE, Geometry, RouteEnd, SITE_NAME_SIZE, TEXT_SIZE};
use crate::text::{self, labels};

/// The head and the shoulders of a client, from the middle of its area.
const PERSON: &str = "m-6 -14a6 6 0 1 0 12 0a6 6 0 1 0 -12 0m-5 20c0 -16 22 -16 22 0z";
const PADDING: f64 = 8.0;
const LINE_HEIGHT: f64 = 14.5;
/// The classes of the sites' areas, in their order.
const SITE_TINTS: [&str; 3] = ["site-tint site-light", "site-tint site-dark", "site-tint"];

/// The pictures of a scene.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    /// Those below the links.
    pub background: Vec<Picture>,
    /// Those above the servers.
    pub badges: Vec<Picture>,
    /// The areas with words, which messages must not cover.
    pub taken: Vec<Rectangle>,
}

/// Returns the pictures of a scene whose servers have these badges.
pub fn drawing(scene: &Scene, badges: &[Badge]) -> Drawing {
    let geometry = &scene.geometry;
    let (mut badges, mut taken): (Vec<_>, Vec<_>) = badges.iter().map(|it| it.draw(geometry)).unzip();
    // A screen reader gets every report, also those that the note leaves out.
    badges.extend(scene.faces.iter().filter_map(|face| {
        let counts = face.counts.iter().map(|count| labels::full_stop(&text::tally::spoken(count)));
        let sentence = text::sentences(face.report.as_ref()?.written().into_iter().chain(counts));
        Some(Picture { kind: "report", sentence, ..Picture::default() })
    }));
    let areas = Vec::from_iter((0..).zip(&scene.clients).map(|(position, client)| match client.lines[..] {
        [] => geometry.idle_client_area(position),
        _ => geometry.client_area(position),
    }));
    let mut background = Vec::from_iter(scene.sites.iter().enumerate().map(|it| site(geometry, it)));
    background.extend(scene.groups.iter().enumerate().map(|it| side(geometry, it)));
    for area in &geometry.sites {
        let is_free = |place: &&Rectangle| !areas.iter().any(|client| client.overlaps(place));
        if let Some((site, place)) = scene.sites.get(area.site).zip(area.name_places.iter().find(is_free)) {
            background.push(Picture {
                kind: "site-name",
                transform: transform(place.centre, geometry.site_scale()),
                figures: vec![Figure::line(
                    "subject",
                    &site.name,
                    Point { x: 0.0, y: 4.3 },
                    SITE_NAME_SIZE.0,
                )],
                ..Picture::default()
            });
            taken.push(*place);
        }
    }
    if !scene.groups.is_empty() && !geometry.borders.is_empty() {
        // A client is on no side: it reaches all servers.
        let is_free = |piece: &&LineSegment| !areas.iter().any(|area| area.is_crossed_by(piece));
        background.push(lines("crack", "crack", geometry.borders.iter().filter(is_free)));
    }
    let further =
        Vec::from_iter((0..scene.clients.len() as u32).filter(|it| geometry.corners.side(*it).is_none()));
    for (position, client) in (0..).zip(&scene.clients) {
        let area = geometry.client_area(position);
        let figures = match further.iter().position(|it| *it == position) {
            Some(1..) => Vec::new(),
            Some(0) if further.len() > 1 => {
                let is_wrong = further.iter().any(|it| scene.clients[*it as usize].is_wrong);
                person(
                    geometry,
                    position,
                    &ClientView { is_wrong, ..client.clone() },
                    &format!("+{}", further.len()),
                )
            }
            _ => person(geometry, position, client, labels::client(&client.name)),
        };
        background.push(Picture {
            kind: "client",
            sentence: client.sentence(),
            client: Some(client.name.clone()),
            hue: None,
            transform: transform(area.centre, geometry.text_scale()),
            figures,
        });
        if let Some(server) = client.server {
            let way = geometry.client_way(RouteEnd::Client(position), RouteEnd::Node(server.0));
            let way = lines(if client.is_wrong { "wrong" } else { "way" }, "client-line", way.iter());
            background.extend((!background.contains(&way)).then_some(way));
        }
    }
    taken.extend(areas);
    Drawing { background, badges, taken }
}

fn lines<'a>(
    kind: &'static str,
    class: &'static str,
    pieces: impl Iterator<Item = &'a LineSegment>,
) -> Picture {
    let path = pieces.map(|piece| line(piece.from, piece.to)).collect();
    Picture { kind, figures: vec![Figure::Path(class, path)], ..Picture::default() }
}

fn polygon(points: &[Point]) -> String {
    format!("M{}z", Vec::from_iter(points.iter().map(Point::to_string)).join("L"))
}

/// Returns the sentence and the tint of a site.
fn site(geometry: &Geometry, (position, site): (usize, &SiteView)) -> Picture {
    let areas = geometry.sites.iter().filter(|area| area.site == position);
    let path = areas.map(|area| polygon(&area.outline)).collect();
    let figures = vec![Figure::Path(SITE_TINTS[position % SITE_TINTS.len()], path)];
    Picture { kind: "site", sentence: site.sentence.clone(), figures, ..Picture::default() }
}

/// Returns the sentence of a group, and its tint if it cannot decide. The largest has what the others leave of the stage.
fn side(geometry: &Geometry, (position, group): (usize, &GroupView)) -> Picture {
    let rest = || {
        let others = String::from_iter(geometry.outlines.iter().map(|it| polygon(it)));
        format!("M0 0V{:.1}H{:.1}V0z{others}", geometry.height, geometry.width)
    };
    let tint = (group.kind == GroupKind::Minority && !geometry.outlines.is_empty())
        .then(|| Figure::Path("tint", geometry.outlines.get(position).map_or_else(rest, |it| polygon(it))));
    Picture {
        kind: group.kind.name(),
        sentence: group.sentence(),
        figures: Vec::from_iter(tint),
        ..Picture::default()
    }
}

/// Draws a client at the outer end of its area, and its request beside it.
fn person(geometry: &Geometry, position: u32, client: &ClientView, name: &str) -> Vec<Figure> {
    let ((width, height), room) = (CLIENT_SIZE, geometry.request_width(position));
    let inward = if geometry.corners.side(position) == Some(1) { -0.5 } else { 0.5 };
    let at = Point { x: -inward * room, y: 0.0 };
    let mut lines = Vec::new();
    for (number, (words, tone)) in
        client.lines.iter().enumerate().take(if room > 0.0 { LINES_MAX } else { 0 })
    {
        let may_break = number == 1
            && (client.lines.len() < LINES_MAX || NARROWEST * TEXT_SIZE * text_width(words) > room - PADDING);
        let broken = wrapped(words, if may_break { 1.15 * room / TEXT_SIZE } else { f64::INFINITY });
        lines.extend(broken.into_iter().map(|words| (tone.class(), words)));
    }
    lines.truncate(LINES_MAX);
    let frame = Rectangle { centre: Point::default(), width: width + room, height };
    let mut figures = vec![
        match client.is_wrong {
            true => Figure::rounded("client-box client-wrong", frame, 8.0),
            false if lines.is_empty() => {
                Figure::rounded("client-idle", Rectangle { centre: at, width, height }, 8.0)
            }
            false => Figure::rounded("client-box", frame, 8.0),
        },
        Figure::Path("person", format!("M{at}{PERSON}")),
        Figure::line("aside", name, Point { y: 19.0, ..at }, width - 2.0),
    ];
    for (number, (class, words)) in lines.iter().enumerate() {
        let y = LINE_HEIGHT * (number as f64 - (lines.len() - 1) as f64 / 2.0) + 4.3;
        figures.push(Figure::line(class, words, Point { x: inward * (width - 4.0), y }, room - PADDING));
    }
    figures
}
