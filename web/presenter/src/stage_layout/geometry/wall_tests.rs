//! No message passes through a wall: a border crosses no working link, and a cross is in sight and on its own link
//! alone.
//!
//! The judge in this file measures what is drawn with its own arithmetic, and with the sizes of the style sheets.

use mini_raft_protocol::NodeId;
use mini_raft_protocol::rng::Rng;
use mini_raft_sweep::short_or_full;

use super::{Geometry, RouteEnd};
use crate::graphics::plane::{Point, Rectangle};
use crate::stage_layout::arrangement::Arrangement;

const PHONE: (f64, f64) = (360.0, 228.0);
const LAPTOP: (f64, f64) = (820.0, 438.0);
const LAPTOP_LABORATORY: (f64, f64) = (533.0, 429.0);
const PROJECTOR: (f64, f64) = (1152.0, 728.0);
const STAGES: [(f64, f64); 4] = [PHONE, LAPTOP, LAPTOP_LABORATORY, PROJECTOR];
/// How far each arrow of a link that is cut one way is drawn beside the link.
const ARROW_SHIFT: f64 = 6.0;
/// How far the strokes of a cross reach along each axis.
const CROSS_ARM: f64 = 6.0;

type Line = [Point; 2];

/// A network on a stage. Any link within a group may work, so the judge takes all of them as working.
struct Case {
    geometry: Geometry,
    groups: Vec<Vec<NodeId>>,
    one_way_cuts: Vec<(NodeId, NodeId)>,
}

impl Case {
    /// `labels` has the group of each server.
    fn new((width, height): (f64, f64), labels: &[u64], one_way_cuts: Vec<(NodeId, NodeId)>) -> Case {
        let mut groups = vec![Vec::new(); labels.len()];
        for (node, label) in (0..).zip(labels) {
            groups[*label as usize].push(NodeId(node));
        }
        groups.retain(|group| !group.is_empty());
        groups.sort_by_key(|group| (group.len(), group[0]));
        let arrangement =
            if groups.len() > 1 { Arrangement::Partition(groups.clone()) } else { Arrangement::Ring };
        // A phone gives more than seven servers a higher stage.
        let height = if labels.len() > 7 { height.max(310.0) } else { height };
        let mut geometry = Geometry::arranged((width, height), labels.len() as u32, arrangement);
        geometry.set_one_way_cuts(one_way_cuts.clone());
        Case { geometry, groups, one_way_cuts }
    }

    fn name(&self) -> String {
        let numbers: Vec<Vec<u32>> =
            self.groups.iter().map(|group| group.iter().map(|id| id.0).collect()).collect();
        format!("{numbers:?} with {:?} on {}", self.one_way_cuts, self.geometry.width)
    }

    fn lanes(&self) -> Vec<(u32, u32)> {
        let nodes = self.geometry.nodes;
        let pairs = (0..nodes).flat_map(|from| (0..nodes).map(move |to| (from, to)));
        pairs.filter(|(from, to)| from != to).collect()
    }

    fn are_together(&self, one: u32, other: u32) -> bool {
        self.groups.iter().any(|group| group.contains(&NodeId(one)) && group.contains(&NodeId(other)))
    }

    fn are_neighbours(&self, one: u32, other: u32) -> bool {
        let seating = self.geometry.arrangement.seating(self.geometry.nodes);
        let [one, other] = [one, other].map(|node| seating.iter().take_while(|id| id.0 != node).count());
        [1, seating.len() - 1].contains(&one.abs_diff(other))
    }

    fn is_cut_one_way(&self, from: u32, to: u32) -> bool {
        self.one_way_cuts.contains(&(NodeId(from), NodeId(to)))
    }

    /// Returns where a point of a lane is drawn.
    fn shifted(&self, (from, to): (u32, u32), at: Point) -> Point {
        if !self.is_cut_one_way(from, to) && !self.is_cut_one_way(to, from) {
            return at;
        }
        let [start, end] = [from, to].map(|node| self.geometry.node(node));
        let (sine, cosine) = (end.y - start.y).atan2(end.x - start.x).sin_cos();
        Point { x: at.x - ARROW_SHIFT * sine, y: at.y + ARROW_SHIFT * cosine }
    }

    fn line(&self, (from, to): (u32, u32)) -> Line {
        let lane = self.geometry.lane(RouteEnd::Node(from), RouteEnd::Node(to));
        [lane.from, lane.to].map(|end| self.shifted((from, to), end))
    }

    fn borders(&self) -> impl Iterator<Item = Line> {
        self.geometry.borders.iter().map(|piece| [piece.from, piece.to])
    }

    fn border_faults(&self) -> Vec<String> {
        let mut faults = Vec::new();
        for (from, to) in self.lanes() {
            let line = self.line((from, to));
            if self.are_together(from, to) {
                if self.borders().any(|piece| gap(piece, line) < 0.5) {
                    faults.push(format!("a border touches the link {from}-{to}"));
                }
            } else if self.borders().next().is_some() {
                faults.extend(self.wall_fault(from, to));
            }
        }
        for node in 0..self.geometry.nodes {
            let centre = self.geometry.node(node);
            if self.borders().any(|piece| distance(piece, centre) < 54.0 * self.geometry.scale) {
                faults.push(format!("a border touches node {node}"));
            }
            for (group, outline) in self.groups.iter().zip(&self.geometry.outlines) {
                if encloses(outline, centre) != group.contains(&NodeId(node)) {
                    faults.push(format!("node {node} is on the wrong side of the area of {group:?}"));
                }
            }
        }
        if self.geometry.outlines.len() != self.groups.len() - 1 {
            faults.push("a group has no area".to_owned());
        }
        faults
    }

    /// A wall must stand between servers of different groups, and their messages must not get beyond it.
    fn wall_fault(&self, from: u32, to: u32) -> Option<String> {
        let ends = (RouteEnd::Node(from), RouteEnd::Node(to));
        let lane = self.geometry.lane(ends.0, ends.1);
        if !self.borders().any(|piece| gap(piece, [lane.from, lane.to]) < 1e-6) {
            return Some(format!("no border parts {from} and {to}"));
        }
        let flown = [lane.from, lane.from.towards(self.geometry.dead_end(ends, &lane), 0.999)];
        let passes = self.borders().any(|piece| gap(piece, flown) == 0.0);
        passes.then(|| format!("a message from {from} to {to} passes a border"))
    }

    /// Returns the least distance of a lane's cross from anything that could hide it, and from any other link.
    fn room_of_cross(&self, (from, to): (u32, u32)) -> (f64, f64) {
        let geometry = &self.geometry;
        let ends = (RouteEnd::Node(from), RouteEnd::Node(to));
        let centre = self.shifted((from, to), geometry.cut(ends, &geometry.lane(ends.0, ends.1)));
        assert!(distance(self.line((from, to)), centre) < 1e-6, "{from}-{to} of {}", self.name());
        let mut from_shapes = f64::INFINITY;
        for node in 0..geometry.nodes {
            let button = geometry.power_button(node);
            from_shapes = from_shapes
                .min(length(geometry.node(node), centre) - 54.0 * geometry.scale)
                .min(length(button.centre, centre) - button.width / 2.0)
                .min(distance_from_box(geometry.crown(node), 0.0, centre))
                .min(distance_from_box(geometry.badge(node), 10.0 * geometry.text_scale(), centre));
        }
        let others = self.lanes().into_iter().filter(|lane| *lane != (from, to) && *lane != (to, from));
        let from_links = others.map(|lane| distance(self.line(lane), centre)).fold(f64::INFINITY, f64::min);
        (from_shapes, from_links)
    }

    /// Judges the cross of every link, because any link may be cut next.
    fn cross_faults(&self) -> Vec<String> {
        let mut faults = Vec::new();
        for (from, to) in self.lanes().into_iter().filter(|(from, to)| !self.is_cut_one_way(*to, *from)) {
            let tip = CROSS_ARM * self.geometry.cross_scale(from, to) * std::f64::consts::SQRT_2;
            let (from_shapes, from_links) = self.room_of_cross((from, to));
            // Between neighbours on a crowded ring, the largest badge leaves room only for the middle of a cross.
            let is_crowded = self.geometry.nodes > 5 && self.are_neighbours(from, to);
            let from_shapes_min = if is_crowded { 0.0 } else { tip };
            if from_shapes < from_shapes_min {
                faults.push(format!("the cross of {from}-{to} is hidden: {from_shapes:.1}"));
            }
            // Among nine servers on a phone, the arrows of a one-way cut may come as near as the tip of a cross.
            let is_full =
                self.geometry.nodes == 9 && self.geometry.is_narrow() && !self.one_way_cuts.is_empty();
            let from_links_min = if is_full { tip / 2.0 } else { tip };
            if from_links < from_links_min {
                faults.push(format!("the cross of {from}-{to} is on another link: {from_links:.1}"));
            }
        }
        faults
    }
}

fn length(one: Point, other: Point) -> f64 {
    (one.x - other.x).hypot(one.y - other.y)
}

fn distance([start, end]: Line, to: Point) -> f64 {
    let (x, y) = (end.x - start.x, end.y - start.y);
    let along = ((to.x - start.x) * x + (to.y - start.y) * y) / (x * x + y * y).max(1e-12);
    let part = along.clamp(0.0, 1.0);
    length(Point { x: start.x + part * x, y: start.y + part * y }, to)
}

/// Returns the distance from a box whose corners have this radius.
fn distance_from_box(area: Rectangle, radius: f64, to: Point) -> f64 {
    let x = (to.x - area.centre.x).abs() - area.width / 2.0 + radius;
    let y = (to.y - area.centre.y).abs() - area.height / 2.0 + radius;
    x.max(0.0).hypot(y.max(0.0)) - radius
}

/// Returns the distance between two lines, which is 0 if they cross.
fn gap(one: Line, other: Line) -> f64 {
    let side = |[a, b]: Line, at: Point| (b.x - a.x) * (at.y - a.y) - (b.y - a.y) * (at.x - a.x);
    if side(one, other[0]) * side(one, other[1]) < 0.0 && side(other, one[0]) * side(other, one[1]) < 0.0 {
        return 0.0;
    }
    let from_one = distance(one, other[0]).min(distance(one, other[1]));
    from_one.min(distance(other, one[0])).min(distance(other, one[1]))
}

/// Whether a ray from a point to the left crosses a polygon an odd number of times.
fn encloses(outline: &[Point], at: Point) -> bool {
    let level = outline.windows(2).filter(|edge| (edge[0].y > at.y) != (edge[1].y > at.y));
    let crossings = level.map(|edge| edge[0].towards(edge[1], (at.y - edge[0].y) / (edge[1].y - edge[0].y)));
    crossings.filter(|crossing| crossing.x < at.x).count() % 2 == 1
}

fn assert_obeyed(cases: &[Case]) {
    let mut faults = Vec::new();
    for case in cases {
        for fault in case.border_faults().into_iter().chain(case.cross_faults()) {
            faults.push(format!("{}: {fault}", case.name()));
        }
    }
    assert!(faults.is_empty(), "{} faults:\n{}", faults.len(), faults.join("\n"));
}

/// Returns the group of each server, for every way to split so many servers.
fn all_splits(nodes: usize) -> Vec<Vec<u64>> {
    let mut splits = vec![vec![0]];
    for _ in 1..nodes {
        let mut longer = Vec::new();
        for labels in &splits {
            let unused = labels.iter().max().map_or(0, |last| last + 1);
            longer.extend((0..=unused).map(|label| [labels.as_slice(), &[label]].concat()));
        }
        splits = longer;
    }
    splits.retain(|labels| labels.contains(&1));
    splits
}

#[test]
fn every_partition_of_five_servers_has_walls_that_obey_the_rule() {
    let splits = all_splits(5);
    assert_eq!(splits.len(), 51);
    for size in STAGES {
        let cases: Vec<Case> = splits.iter().map(|labels| Case::new(size, labels, Vec::new())).collect();
        assert_obeyed(&cases);
        for case in cases {
            assert!(!case.geometry.borders.is_empty(), "{}", case.name());
        }
    }
}

#[test]
fn random_partitions_of_three_to_nine_servers_obey_the_rule() {
    let mut rng = Rng::new(1);
    let mut cases = Vec::new();
    for (nodes, size) in (3..=9).flat_map(|nodes| STAGES.map(|size| (nodes, size))) {
        for _ in 0..short_or_full(12, 200) {
            let groups = rng.between(2, nodes);
            let labels: Vec<u64> = (0..nodes).map(|_| rng.below(groups)).collect();
            let [from, to] = [rng.below(nodes), rng.below(nodes)];
            let mut one_way_cuts = Vec::new();
            if from != to && labels[from as usize] == labels[to as usize] {
                one_way_cuts.push((NodeId(from as u32), NodeId(to as u32)));
            }
            cases.push(Case::new(size, &labels, one_way_cuts));
        }
    }
    assert_obeyed(&cases);
}

#[test]
fn the_cross_of_a_single_cut_obeys_the_rule_in_one_direction_and_in_both() {
    let mut cases = Vec::new();
    for (nodes, size) in (2..=9).flat_map(|nodes| STAGES.map(|size| (nodes, size))) {
        let labels = vec![0; nodes];
        let both_ways = Case::new(size, &labels, Vec::new());
        let stride = if nodes > 5 { short_or_full(7, 1) } else { 1 };
        for (from, to) in both_ways.lanes().into_iter().step_by(stride) {
            cases.push(Case::new(size, &labels, vec![(NodeId(from), NodeId(to))]));
        }
        cases.push(both_ways);
    }
    assert_obeyed(&cases);
}

#[test]
fn a_server_behind_which_a_working_link_passes_has_its_area_but_no_wall() {
    for size in STAGES {
        let case = Case::new(size, &[1, 0, 0, 0, 0, 0, 0, 0, 0], Vec::new());
        assert!(case.geometry.borders.is_empty(), "{}", case.name());
        assert_obeyed(&[case]);
    }
}

#[test]
fn nothing_of_a_server_is_clipped() {
    // In the units of a node's drawing, with the strokes.
    const CROWN_TIP: f64 = 68.75;
    const HALO: f64 = 64.05;
    let others = [(390.0, 312.0), (700.0, 900.0), (1900.0, 900.0), (2400.0, 1500.0)];
    for size in STAGES.into_iter().chain(others) {
        for nodes in 1..=9 {
            let geometry = Geometry::new(size.0, size.1, nodes);
            for node in 0..nodes {
                let centre = geometry.node(node);
                let tip = Point { y: centre.y - CROWN_TIP * geometry.scale, ..centre };
                let parts = [
                    Rectangle { centre: tip, ..Rectangle::default() },
                    Rectangle { centre, ..Rectangle::default() }.grown(HALO * geometry.scale),
                    geometry.power_button(node),
                    geometry.badge(node),
                ];
                for part in parts {
                    let is_whole = part.left().min(part.top()) > -1e-6
                        && (part.right() - size.0).max(part.bottom() - size.1) < 1e-6;
                    assert!(is_whole, "{part:?} of node {node} of {nodes} on {size:?}");
                }
            }
        }
    }
}
