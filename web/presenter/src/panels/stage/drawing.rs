//! Turns a [`Scene`], which says what the picture of the cluster shows, into SVG shapes and texts.
//!
//! It draws what surrounds the servers, each in its fixed place: the areas of sites (places with servers), the sides of
//! a partition and the border between them, the clients, and the *badges*, the small boxes with a server's count or
//! state. The result has a layer below the links and one above the servers. It also lists the areas with words, so that
//! the labels of messages can avoid them.

use super::badge::{Badge, Row};
use super::bands::{band_labels, band_pictures};
use super::clients::{ClientView, LINES_MAX, STATUS_LINE};
use super::figure::{
    BASELINE, Figure, NARROWEST, Picture, PictureKind, WRAP_RATIO, rows_below_middle, transform,
};
use super::groups::{GroupKind, GroupView, SiteView};
use super::scene::Scene;
use super::servers::Face;
use crate::graphics::plane::{LineSegment, Point, Rectangle, line};
use crate::graphics::text_width::{text_width, wrapped};
use crate::stage_layout::geometry::{CLIENT_SIZE, Geometry, RouteEnd, SITE_NAME_SIZE, TEXT_SIZE};
use crate::text::{self, labels};

/// The head and the shoulders of a client, from the middle of its area.
const PERSON: &str = "m-6 -14a6 6 0 1 0 12 0a6 6 0 1 0 -12 0m-5 20c0 -16 22 -16 22 0z";
const PADDING: f64 = 8.0;
const LINE_HEIGHT: f64 = 14.5;
const CORNER_RADIUS: f64 = 8.0;
/// How far a client's name stands below the middle of its area.
const NAME_BASELINE: f64 = 19.0;
/// How much narrower than that area the name is.
const NAME_MARGIN: f64 = 2.0;
/// The part of a person's width that is left out when its request is centred, which brings the two closer.
const REQUEST_OVERLAP: f64 = 4.0;
/// The least distance between a badge and a border.
const BADGE_GAP: f64 = 1.0;
/// What `Corners::side` returns for the client on the right.
const RIGHT_CORNER: usize = 1;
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
    /// Those of these areas that lie over the links, and hide them.
    pub covers: Vec<Rectangle>,
}

/// Returns the pictures of a scene whose servers have these badges.
pub fn drawing(scene: &Scene, badges: &[Badge]) -> Drawing {
    let geometry = &scene.geometry;
    let (mut badges, badge_areas): (Vec<_>, Vec<_>) = badges.iter().map(|badge| badge.draw(geometry)).unzip();
    let mut taken = badge_areas.clone();
    // A screen reader gets every report, also those that the note leaves out.
    badges.extend(scene.faces.iter().filter_map(spoken_report));
    if !scene.illustration_sentences.is_empty() {
        let sentence = text::sentences(&scene.illustration_sentences);
        badges.push(Picture { sentence, ..Picture::empty(PictureKind::Illustration) });
    }

    let mut background = band_pictures(geometry, &scene.bands);
    for (position, view) in scene.sites.iter().enumerate() {
        background.push(site(geometry, position, view));
    }
    for (position, group) in scene.groups.iter().enumerate() {
        background.push(side(geometry, position, group));
    }
    for distance in &scene.distances {
        badges.push(distance.draw(geometry));
        taken.extend(distance.place);
    }
    // The words that follow are in the background, or in a corner that no link reaches.
    let covers = taken.clone();
    let client_areas = client_areas(scene);
    for area in &geometry.sites {
        let free_place =
            area.name_places.iter().find(|place| !client_areas.iter().any(|client| client.overlaps(place)));
        if let Some(site) = scene.sites.get(area.site)
            && let Some(place) = free_place
        {
            background.push(site_name(geometry, site, place.centre));
            taken.push(*place);
        }
    }
    if !scene.groups.is_empty() && !geometry.borders.is_empty() {
        // The border leaves a gap for a client, which is on no side: it reaches all servers. On a low stage, it may
        // also have to pass behind a badge.
        let gaps: Vec<Rectangle> = badge_areas
            .iter()
            .map(|area| area.grown(BADGE_GAP))
            .chain(client_areas.iter().copied())
            .collect();
        let pieces =
            geometry.borders.iter().filter(|piece| !gaps.iter().any(|area| area.is_crossed_by(piece)));
        background.push(lines(PictureKind::Border, "crack", pieces));
    }
    draw_clients(scene, &mut background);
    taken.extend(client_areas);
    badges.extend(band_labels(geometry, &scene.bands, &mut taken));
    Drawing { background, badges, taken, covers }
}

/// Returns an invisible picture with a server's report and counts, for screen readers.
fn spoken_report(face: &Face) -> Option<Picture> {
    let report = face.report.as_ref()?;
    let counts = face.counts.iter().map(Row::sentence);
    let sentence = text::sentences(report.sentences.iter().cloned().chain(counts));
    Some(Picture { sentence, ..Picture::empty(PictureKind::Report) })
}

fn client_areas(scene: &Scene) -> Vec<Rectangle> {
    let mut areas = Vec::new();
    for (position, client) in (0..).zip(&scene.clients) {
        if client.lines.is_empty() {
            areas.push(scene.geometry.idle_client_area(position));
        } else {
            areas.push(scene.geometry.client_area(position));
        }
    }
    areas
}

/// Draws each client, and the line to its server.
///
/// Only two clients have a corner of their own. If several are left, the first of them is drawn for all, with a name
/// such as `+3`.
fn draw_clients(scene: &Scene, pictures: &mut Vec<Picture>) {
    let geometry = &scene.geometry;
    let without_corner: Vec<u32> = (0..scene.clients.len() as u32)
        .filter(|position| geometry.corners.side(*position).is_none())
        .collect();
    for (position, client) in (0..).zip(&scene.clients) {
        let shares_place = without_corner.len() > 1 && without_corner.contains(&position);
        let figures = if !shares_place {
            person(geometry, position, client, labels::client(&client.name))
        } else if position == without_corner[0] {
            let is_wrong = without_corner.iter().any(|other| scene.clients[*other as usize].is_wrong);
            let name = format!("+{}", without_corner.len());
            person(geometry, position, &ClientView { is_wrong, ..client.clone() }, &name)
        } else {
            Vec::new()
        };
        pictures.push(Picture {
            sentence: client.sentence(),
            client: Some(client.name.clone()),
            transform: transform(geometry.client_area(position).centre, geometry.text_scale()),
            figures,
            ..Picture::empty(PictureKind::Client)
        });
        if let Some(server) = client.server {
            let way = geometry.client_way(RouteEnd::Client(position), RouteEnd::Node(server.0));
            let kind = if client.is_wrong { PictureKind::WrongClientLine } else { PictureKind::ClientLine };
            let picture = lines(kind, "client-line", way.iter());
            if !pictures.contains(&picture) {
                pictures.push(picture);
            }
        }
    }
}

fn lines<'a>(
    kind: PictureKind,
    class: &'static str,
    pieces: impl Iterator<Item = &'a LineSegment>,
) -> Picture {
    let path = pieces.map(|piece| line(piece.from, piece.to)).collect();
    Picture { figures: vec![Figure::Path(class, path)], ..Picture::empty(kind) }
}

pub(super) fn polygon(points: &[Point]) -> String {
    let corners: Vec<String> = points.iter().map(Point::to_string).collect();
    format!("M{}z", corners.join("L"))
}

/// Returns the sentence and the tint of a site.
fn site(geometry: &Geometry, position: usize, site: &SiteView) -> Picture {
    let areas = geometry.sites.iter().filter(|area| area.site == position);
    let path = areas.map(|area| polygon(&area.outline)).collect();
    let figures = vec![Figure::Path(SITE_TINTS[position % SITE_TINTS.len()], path)];
    Picture { sentence: site.sentence.clone(), figures, ..Picture::empty(PictureKind::Site) }
}

fn site_name(geometry: &Geometry, site: &SiteView, centre: Point) -> Picture {
    let (width, _) = SITE_NAME_SIZE;
    Picture {
        transform: transform(centre, geometry.site_scale()),
        figures: vec![Figure::line("subject", &site.name, Point { x: 0.0, y: BASELINE }, width)],
        ..Picture::empty(PictureKind::SiteName)
    }
}

/// Returns the sentence of a group, and its tint if it cannot decide.
fn side(geometry: &Geometry, position: usize, group: &GroupView) -> Picture {
    let mut figures = Vec::new();
    if group.kind == GroupKind::Minority && !geometry.outlines.is_empty() {
        let path = match geometry.outlines.get(position) {
            Some(outline) => polygon(outline),
            None => rest_of_stage(geometry),
        };
        figures.push(Figure::Path("tint", path));
    }
    Picture { sentence: group.sentence(), figures, ..Picture::empty(PictureKind::Group(group.kind)) }
}

/// Returns the area of the largest group, which has no outline: the whole stage, with a hole for each other group.
fn rest_of_stage(geometry: &Geometry) -> String {
    let holes: String = geometry.outlines.iter().map(|outline| polygon(outline)).collect();
    format!("M0 0V{:.1}H{:.1}V0z{holes}", geometry.height, geometry.width)
}

/// Draws a client at the outer end of its area, and its request beside it.
fn person(geometry: &Geometry, position: u32, client: &ClientView, name: &str) -> Vec<Figure> {
    let (width, height) = CLIENT_SIZE;
    let room = geometry.request_width(position);
    let inward = if geometry.corners.side(position) == Some(RIGHT_CORNER) { -1.0 } else { 1.0 };
    let at = Point { x: -inward * room / 2.0, y: 0.0 };
    let lines = if room > 0.0 { request_lines(client, room) } else { Vec::new() };

    let whole_area = Rectangle { centre: Point::default(), width: width + room, height };
    let frame = if client.is_wrong {
        Figure::rounded("client-box client-wrong", whole_area, CORNER_RADIUS)
    } else if client.is_subject {
        Figure::rounded("client-box client-subject", whole_area, CORNER_RADIUS)
    } else if lines.is_empty() {
        Figure::rounded("client-idle", Rectangle { centre: at, width, height }, CORNER_RADIUS)
    } else {
        Figure::rounded("client-box", whole_area, CORNER_RADIUS)
    };
    let mut figures = vec![
        frame,
        Figure::Path("person", format!("M{at}{PERSON}")),
        Figure::line("aside", name, Point { y: NAME_BASELINE, ..at }, width - NAME_MARGIN),
    ];
    let x = inward * (width - REQUEST_OVERLAP) / 2.0;
    for (row, (class, words)) in lines.iter().enumerate() {
        let y = LINE_HEIGHT * rows_below_middle(row, lines.len()) + BASELINE;
        figures.push(Figure::line(class, words, Point { x, y }, room - PADDING));
    }
    figures
}

/// Returns the CSS class and the words of each line beside a client.
///
/// Only the status may wrap: if a line is free, or if it would be cut short. In that case it pushes out the last line.
fn request_lines(client: &ClientView, room: f64) -> Vec<(&'static str, &str)> {
    let has_free_line = client.lines.len() < LINES_MAX;
    let mut lines = Vec::new();
    for (number, (words, tone)) in client.lines.iter().enumerate().take(LINES_MAX) {
        let may_wrap = number == STATUS_LINE && (has_free_line || !fits_line(words, room));
        let width = if may_wrap { WRAP_RATIO * room / TEXT_SIZE } else { f64::INFINITY };
        for line in wrapped(words, width) {
            lines.push((tone.class(), line));
        }
    }
    lines.truncate(LINES_MAX);
    lines
}

/// Whether these words can stand beside a client without being cut short.
fn fits_line(words: &str, room: f64) -> bool {
    NARROWEST * TEXT_SIZE * text_width(words) <= room - PADDING
}
