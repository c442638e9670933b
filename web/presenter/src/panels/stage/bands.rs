//! Draws a group of servers as a band behind them, with its label in the nearest free corner of the stage.

use super::drawing::polygon;
use super::figure::{BASELINE, Figure, Picture, PictureKind, rows_below_middle, transform};
use super::two_groups::{Band, BandLook};
use crate::graphics::plane::{Point, Rectangle, line};
use crate::graphics::text_width::text_width;
use crate::sort::sort_by;
use crate::stage_layout::geometry::{Geometry, TEXT_SIZE};

const LINE_HEIGHT: f64 = 14.5;
const PADDING: f64 = 8.0;
const CORNER_RADIUS: f64 = 9.0;
/// Longer words are narrowed.
const WORDS_WIDTH_MAX: f64 = 66.0;
/// How much larger a label is on a stage that is not narrow.
const WIDE_ZOOM: f64 = 1.3;

/// Returns the bands, the lowest first. The outlined one is a wide line under a narrower opaque one, so it lies below
/// every tint.
pub(super) fn band_pictures(geometry: &Geometry, bands: &[Band]) -> Vec<Picture> {
    bands.iter().rev().filter(|band| !band.servers.is_empty()).map(|band| picture(geometry, band)).collect()
}

/// Returns the labels, and adds their areas to `taken`.
pub(super) fn band_labels(geometry: &Geometry, bands: &[Band], taken: &mut Vec<Rectangle>) -> Vec<Picture> {
    let mut labels = Vec::new();
    for band in bands {
        labels.extend(place_label(geometry, band, middle_of_own_part(geometry, band, bands), taken));
    }
    labels
}

/// Puts a label into the free corner that is nearest to a point. Where room is short, it loses its last line or is left
/// out: the note and the column beside the logs say the same.
fn place_label(geometry: &Geometry, band: &Band, near: Point, taken: &mut Vec<Rectangle>) -> Option<Picture> {
    let zoom = geometry.text_scale() * if geometry.is_narrow() { 1.0 } else { WIDE_ZOOM };
    let lines = [band.title.as_str(), band.size.as_str()];
    for kept in (1..=lines.len()).rev() {
        let (frame, figures) = label(&lines[..kept]);
        let size = Rectangle { width: zoom * frame.width, height: zoom * frame.height, ..frame };
        let free = corners(geometry, size).into_iter().filter(|area| is_free(geometry, area, taken));
        if let Some(area) = free.min_by(|a, b| a.distance(near).total_cmp(&b.distance(near))) {
            taken.push(area);
            let transform = transform(area.centre, zoom);
            return Some(Picture { transform, figures, ..Picture::empty(PictureKind::Band(band.look)) });
        }
    }
    None
}

/// Returns the middle of the servers that are only in this band, or else of all its servers.
fn middle_of_own_part(geometry: &Geometry, band: &Band, bands: &[Band]) -> Point {
    let mut nodes: Vec<u32> = band.servers.iter().map(|server| server.0).collect();
    if nodes.iter().any(|node| is_in_one_band(bands, *node)) {
        nodes.retain(|node| is_in_one_band(bands, *node));
    }
    let weight = 1.0 / nodes.len() as f64;
    nodes.iter().fold(Point::default(), |middle, node| middle.moved(geometry.node(*node), weight))
}

fn is_in_one_band(bands: &[Band], node: u32) -> bool {
    bands.iter().filter(|band| band.has(node)).count() == 1
}

/// Draws a band in the units of a server's drawing, in which the style sheet gives its width. It joins only neighbours
/// on the ring, so that it never passes under a server of another group.
fn picture(geometry: &Geometry, band: &Band) -> Picture {
    let ring = clockwise(geometry);
    let mut path = String::new();
    for (&node, &next) in ring.iter().zip(ring.iter().cycle().skip(1)) {
        if band.has(node) {
            let end = if band.has(next) { next } else { node };
            path += &line(unscaled_centre(geometry, node), unscaled_centre(geometry, end));
        }
    }
    // A group of all servers needs no hole in its middle.
    if band.servers.len() == ring.len() {
        let centres: Vec<Point> = ring.into_iter().map(|node| unscaled_centre(geometry, node)).collect();
        path = polygon(&centres);
    }
    let figures = match band.look {
        BandLook::Tinted => vec![Figure::Path("band-tint", path)],
        BandLook::Outlined => {
            vec![Figure::Path("band-edge", path.clone()), Figure::Path("band-inside", path)]
        }
    };
    let transform = Some(format!("scale({:.4})", geometry.scale));
    Picture { sentence: band.sentence(), transform, figures, ..Picture::empty(PictureKind::Band(band.look)) }
}

fn unscaled_centre(geometry: &Geometry, node: u32) -> Point {
    Point::default().towards(geometry.node(node), 1.0 / geometry.scale)
}

/// Returns the servers in the order of their seats.
fn clockwise(geometry: &Geometry) -> Vec<u32> {
    let mut nodes: Vec<u32> = (0..geometry.nodes).collect();
    sort_by(&mut nodes, |a, b| angle(geometry, *a).total_cmp(&angle(geometry, *b)));
    nodes
}

fn angle(geometry: &Geometry, node: u32) -> f64 {
    let Point { x, y } = geometry.node(node);
    (y - geometry.height / 2.0).atan2(x - geometry.width / 2.0)
}

/// Returns the frame of a label around the origin, and its figures.
fn label(lines: &[&str]) -> (Rectangle, Vec<Figure>) {
    let widest = lines.iter().map(|words| TEXT_SIZE * text_width(words)).fold(0.0, f64::max);
    let width = widest.min(WORDS_WIDTH_MAX);
    let height = LINE_HEIGHT * lines.len() as f64;
    let frame = Rectangle { centre: Point::default(), width: width + PADDING, height: height + PADDING };
    let mut figures = vec![Figure::rounded("band-label", frame, CORNER_RADIUS)];
    for (row, words) in lines.iter().enumerate() {
        let y = LINE_HEIGHT * rows_below_middle(row, lines.len()) + BASELINE;
        figures.push(Figure::line("subject", words, Point { x: 0.0, y }, width));
    }
    (frame, figures)
}

fn corners(geometry: &Geometry, size: Rectangle) -> [Rectangle; 4] {
    let Geometry { width, height, .. } = *geometry;
    // The margin keeps a label's outline off the edge.
    let with_margin = Rectangle { height: size.height + PADDING, ..size };
    [(width, 0.0), (width, height), (0.0, height), (0.0, 0.0)]
        .map(|(x, y)| geometry.pushed_in(Rectangle { centre: Point { x, y }, ..with_margin }))
}

fn is_free(geometry: &Geometry, area: &Rectangle, taken: &[Rectangle]) -> bool {
    let touches_server = (0..geometry.nodes).any(|node| {
        area.distance(geometry.node(node)) < geometry.node_radius()
            || area.overlaps(&geometry.power_button(node))
            || area.overlaps(&geometry.crown(node))
    });
    let touches_border = geometry.borders.iter().any(|piece| area.is_crossed_by(piece));
    !touches_server && !touches_border && !taken.iter().any(|other| other.overlaps(area))
}
