//! Finds a place for each callout and heading. It never covers a server, a client or other words, and as few lines as it
//! can. Where room is short, it keeps the size of its letters: it loses words, and at last is left to screen readers.

use std::f64::consts::TAU;

use super::callout::{Row, narrowed, size};
use super::figure::Tone;
use crate::model::{Geometry, LineSegment, Point, Rectangle, RouteEnd};
use crate::tr;

/// The number of directions in which places are tried, and their distances from the owner, before scaling.
const DIRECTIONS: u32 = 32;
const GAPS: [f64; 9] = [1.0, 8.0, 18.0, 25.0, 32.0, 44.0, 56.0, 90.0, 150.0];
/// The best distance from the owner, at which the tail can be seen.
const TAIL: f64 = 14.0;
/// The room that the labels of messages need beside a link. A phone cannot spare it.
const LINK_MARGIN: f64 = 14.0;
/// From this distance on, a callout no longer seems to stand at its owner.
const FAR: f64 = 70.0;
/// The distance that is as bad as each form of a callout, and as breaking its lines.
const FORM_COSTS: [f64; 3] = [0.0, 110.0, 400.0];
const WRAP_COST: f64 = 45.0;
/// The same for covering a link, for one on which the owner's messages travel, and for covering or crossing a border.
const LINK_COST: f64 = 40.0;
const OWN_LINK_COST: f64 = 40.0;
const BORDER_COST: f64 = 45.0;
/// The same for hiding a cross on a border, where a click heals its link.
const CROSS_COST: f64 = 150.0;
const CROSS_RADIUS: f64 = 5.0;
/// The same for taking the room that a client needs for its request, and for a place that needs the owner's name.
const CLIENT_COST: f64 = 60.0;
const NAME_COST: f64 = 60.0;
/// The same for a place at the crown of another server, which looks like the callout's tail.
const CROWN_COST: f64 = 150.0;
/// The same for a place that is far away, or behind another server.
const HIDDEN_COST: f64 = 500.0;

/// The room on the stage.
pub(super) struct Room<'a> {
    geometry: &'a Geometry,
    /// The lines that words avoid if they have a choice.
    pub(super) links: Vec<LineSegment>,
    /// The areas that they avoid likewise.
    pub(super) reserved: Vec<Rectangle>,
    pub(super) taken: Vec<Rectangle>,
    /// The servers that wear a crown.
    pub(super) leaders: Vec<u32>,
    crosses: Vec<Point>,
}

impl Room<'_> {
    pub(super) fn new(geometry: &Geometry) -> Room<'_> {
        let pairs = (0..geometry.nodes).flat_map(|a| (0..a).map(move |b| (a, b)));
        let links: Vec<_> = pairs.map(|(a, b)| geometry.lane(RouteEnd::Node(a), RouteEnd::Node(b))).collect();
        let mut crosses = Vec::new();
        for link in &links {
            crosses.extend(geometry.borders.iter().find_map(|piece| Some(link.at(link.crossing(piece)?))));
        }
        Room {
            geometry,
            links,
            reserved: Vec::new(),
            taken: [geometry.button_corners(), geometry.roles.clone()].concat(),
            leaders: Vec::new(),
            crosses,
        }
    }

    /// Finds the best place for one of the forms of a callout. Where it could seem to be another's, it begins with `name`.
    pub(super) fn find(
        &self,
        owner: RouteEnd,
        name: &str,
        forms: &[Vec<Row>],
    ) -> Option<(Rectangle, Vec<Row>)> {
        let (mut best, mut least) = (None, f64::INFINITY);
        for (form, loss) in forms.iter().zip(FORM_COSTS) {
            for (is_narrow, is_named) in [(false, false), (true, false), (false, true), (true, true)] {
                let loss = loss + WRAP_COST * f64::from(is_narrow) + NAME_COST * f64::from(is_named);
                if loss >= least {
                    break;
                }
                let mut rows = if is_narrow { narrowed(form) } else { form.clone() };
                match rows.first() {
                    _ if !is_named => {}
                    Some(Row::Title(title)) if !is_narrow => {
                        rows[0] = Row::Status(tr!("{name}: {words}", words = title), Tone::Notable)
                    }
                    _ => rows.insert(0, Row::Status(tr!("{name}:"), Tone::Notable)),
                }
                for area in self.around(owner, size(&rows), &GAPS).chain(self.in_the_middle(size(&rows))) {
                    let cost = loss + self.cost(owner, &area) + self.callout_cost(owner, &area);
                    if cost < least && (is_named || self.is_nearest(&[owner], &area)) {
                        (best, least) = (Some((area, rows.clone())), cost);
                    }
                }
            }
        }
        best
    }

    /// Whether a callout in this area stands at its owner, and hides no cross.
    pub(super) fn suits(&self, owner: RouteEnd, area: &Rectangle) -> bool {
        !self.is_remote(owner, area) && self.crosses_under(area) == 0
    }

    /// Takes the best place of this size close to any of these owners. For servers, it is on their side of all borders.
    pub(super) fn take_beside(&mut self, owners: &[RouteEnd], size: (f64, f64)) -> Option<Rectangle> {
        let (mut best, mut least) = (None, f64::INFINITY);
        for owner in owners {
            // Only nearness tells whose request it is.
            let gaps: &[f64] = if matches!(owner, RouteEnd::Client(_)) { &GAPS[..3] } else { &GAPS };
            for area in self.around(*owner, size, gaps) {
                // Between two servers, the words are not taken for those of one.
                let to_all = owners.iter().map(|it| self.gap(*it, &area)).sum::<f64>() / owners.len() as f64;
                let cost = self.cost(*owner, &area) + 0.1 * to_all;
                let is_clear = || self.is_nearest(owners, &area) && self.border_conflicts(*owner, &area) == 0;
                if cost < least && (matches!(owner, RouteEnd::Client(_)) || is_clear()) {
                    (best, least) = (Some(area), cost);
                }
            }
        }
        best.inspect(|area| self.taken.push(*area))
    }

    /// Returns the free places of this size around an owner.
    fn around(
        &self,
        owner: RouteEnd,
        (width, height): (f64, f64),
        gaps: &'static [f64],
    ) -> impl Iterator<Item = Rectangle> {
        let (geometry, unit) = (self.geometry, self.geometry.text_scale());
        let (middle, reach) = (geometry.position_of(owner), 1.17 * geometry.reach(owner));
        let (width, height) = (width * unit, height * unit);
        let places = (0..DIRECTIONS).flat_map(move |step| {
            let (y, x) = (TAU * f64::from(step) / f64::from(DIRECTIONS)).sin_cos();
            let corner =
                Point { x: (1.6 * x).clamp(-1.0, 1.0) * width, y: (1.6 * y).clamp(-1.0, 1.0) * height };
            gaps.iter().map(move |gap| {
                let centre = middle.moved(Point { x, y }, reach + gap * unit).moved(corner, 0.5);
                geometry.pushed_in(Rectangle { centre, width, height })
            })
        });
        places.filter(move |area| self.is_free(area))
    }

    /// Returns the free places of this size inside the flat ring of a phone, which has room for a large callout only there.
    fn in_the_middle(&self, (width, height): (f64, f64)) -> impl Iterator<Item = Rectangle> {
        let (geometry, unit) = (self.geometry, self.geometry.text_scale());
        let offsets = (-8..=8)
            .flat_map(|x| (-4..=8).map(move |y| Point { x: 5.0 * f64::from(x), y: 2.0 * f64::from(y) }));
        let middle = Point { x: geometry.width / 2.0, y: geometry.height / 2.0 };
        let places = offsets.map(move |offset| Rectangle {
            centre: middle.moved(offset, 1.0),
            width: width * unit,
            height: height * unit,
        });
        places.filter(move |area| geometry.is_narrow() && self.is_free(area))
    }

    /// Whether an area covers nothing.
    fn is_free(&self, area: &Rectangle) -> bool {
        let geometry = self.geometry;
        let is_clear = |node| {
            area.distance(geometry.node(node)) >= geometry.node_reach()
                && !area.overlaps(&geometry.power_button(node))
        };
        (0..geometry.nodes).all(is_clear) && !self.taken.iter().any(|other| other.overlaps(&area.grown(1.0)))
    }

    /// Whether no other server is clearly nearer to an area than one of its owners is.
    fn is_nearest(&self, owners: &[RouteEnd], area: &Rectangle) -> bool {
        let own = owners.iter().map(|owner| self.gap(*owner, area)).fold(f64::INFINITY, f64::min);
        // In the middle of a narrow ring, all servers are near.
        let clearly = if self.geometry.is_narrow() { TAIL } else { 3.0 };
        (0..self.geometry.nodes).all(|node| self.gap(RouteEnd::Node(node), area) > own - clearly)
    }

    fn gap(&self, end: RouteEnd, area: &Rectangle) -> f64 {
        area.distance(self.geometry.position_of(end)) - self.geometry.reach(end)
    }

    /// Counts whether an area covers a border, and whether it lies beyond one.
    fn border_conflicts(&self, owner: RouteEnd, area: &Rectangle) -> u8 {
        let way = LineSegment { from: self.geometry.position_of(owner), to: area.centre };
        let pieces = || self.geometry.borders.iter();
        u8::from(pieces().any(|it| area.is_crossed_by(it)))
            + u8::from(pieces().any(|it| way.crossing(it).is_some()))
    }

    fn crosses_under(&self, area: &Rectangle) -> usize {
        self.crosses.iter().filter(|it| area.distance(**it) < CROSS_RADIUS).count()
    }

    /// Whether an area is far from its owner, or behind another server.
    pub(super) fn is_remote(&self, owner: RouteEnd, area: &Rectangle) -> bool {
        let from = self.geometry.position_of(owner);
        self.gap(owner, area) > FAR * self.geometry.text_scale()
            || self.geometry.passes_node(&LineSegment { from, to: area.nearest(from) }, owner)
    }

    /// Returns what a place costs a callout, beyond what it costs any words.
    fn callout_cost(&self, owner: RouteEnd, area: &Rectangle) -> f64 {
        let geometry = self.geometry;
        let cost = |other| {
            let crown = geometry.node(other).moved(Point { x: 0.0, y: -1.0 }, geometry.node_reach());
            let is_at_crown =
                self.leaders.contains(&other) && area.distance(crown) < 1.5 * TAIL * geometry.text_scale();
            CROWN_COST * f64::from(is_at_crown)
                + OWN_LINK_COST * f64::from(area.is_crossed_by(&geometry.lane(owner, RouteEnd::Node(other))))
        };
        (0..geometry.nodes).filter(|node| RouteEnd::Node(*node) != owner).map(cost).sum()
    }

    fn cost(&self, owner: RouteEnd, area: &Rectangle) -> f64 {
        let (middle, unit) = (self.geometry.position_of(owner), self.geometry.text_scale());
        let margin = if self.geometry.is_narrow() { 0.0 } else { LINK_MARGIN * unit };
        let links = self.links.iter().filter(|link| area.grown(margin).is_crossed_by(link)).count();
        ((self.gap(owner, area) - TAIL * unit).abs() + 0.1 * area.centre.distance(middle)) / unit
            + HIDDEN_COST * f64::from(self.is_remote(owner, area))
            + LINK_COST * (links as f64).sqrt()
            + BORDER_COST * f64::from(self.border_conflicts(owner, area))
            + CROSS_COST * self.crosses_under(area) as f64
            + CLIENT_COST
                * self.reserved.iter().filter(|it| it.centre != middle && it.overlaps(area)).count() as f64
    }
}
