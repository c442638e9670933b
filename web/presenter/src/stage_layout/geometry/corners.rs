//! The places of the clients, and the ways of their messages. Two have an upper corner each, and the rest share a place.

use std::cmp::Reverse;

use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::{Client, World};

use super::{Geometry, RouteEnd};
use crate::analysis::requests::is_left_over;
use crate::graphics::plane::{LineSegment, Point, Rectangle};

/// The width and the height of a client without its request, before [`Geometry::text_scale`].
pub const CLIENT_SIZE: (f64, f64) = (40.0, 49.0);
/// The most room for a request beside its client, likewise.
const REQUEST_WIDTH_MAX: u32 = 156;

/// Who has the left and the right corner: its place among the clients, and the number of its request.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Corners([Option<(u32, u64)>; 2]);

impl Corners {
    /// Returns 0 for the client on the left, and 1 for the one on the right.
    pub fn side(self, position: u32) -> Option<usize> {
        self.0.iter().position(|it| it.is_some_and(|(holder, _)| holder == position))
    }

    #[cfg(test)]
    pub(super) fn of_first_two() -> Corners {
        Corners([Some((0, 0)), Some((1, 0))])
    }
}

impl Geometry {
    /// Gives the corners to the clients with the latest requests. A client goes to the side of the server that it asks,
    /// unless another still waits there. Returns whether anything has changed.
    pub fn seat_clients(&mut self, world: &World) -> bool {
        let old = self.corners;
        // Automatic clients ask too often to move each time.
        let is_manual = |client: &Client| client.setup().is_none();
        let seat = |&(position, client): &(u32, &Client)| {
            Some((position, if is_manual(client) { client.requests() } else { 0 }))
        };
        let is_seated = |it: &(u32, &Client)| old.0.contains(&seat(it));
        let mut clients = Vec::from_iter((0..).zip(world.clients()));
        clients.sort_by_key(|it @ (_, client)| {
            let (open, ended) =
                (client.operation().map(|it| it.started_at), client.last().map(|it| it.ended_at));
            let is_shown = is_manual(client) && !is_left_over(client, world.now());
            Reverse(is_shown.then_some((open.is_some() && is_seated(it), open, ended)))
        });
        self.corners = Corners([0, 1].map(|rank| clients.get(rank).and_then(seat)));
        if let Some(first @ (position, client)) = clients.first() {
            let asked = client.operation().map(|it| it.to).or_else(|| Some(client.last()?.served_by?.0));
            let offset = asked.filter(|_| !is_seated(first)).map_or(0.0, |id| self.offset_of_side(id));
            let other_side = clients.get(1).and_then(|other| old.side(other.0));
            let was_right = old.side(*position).map_or(other_side == Some(0), |side| side == 1);
            if offset > 1.0 || (offset > -1.0 && was_right) {
                self.corners.0.reverse();
            }
        }
        self.corners != old
    }

    /// Returns how far right of the middle a server is. In a partition, all servers of its side count.
    fn offset_of_side(&self, server: NodeId) -> f64 {
        let side = self.arrangement.enclosed().iter().find(|side| side.contains(&server));
        side.map_or(&[server][..], |side| side).iter().map(|id| self.node(id.0).x - self.width / 2.0).sum()
    }

    /// The area of a client, with its request if that has room.
    pub fn client_area(&self, position: u32) -> Rectangle {
        self.corner(self.corners.side(position), self.request_width(position))
    }

    /// The area of a client alone.
    pub fn idle_client_area(&self, position: u32) -> Rectangle {
        self.corner(self.corners.side(position), 0.0)
    }

    /// The room for a request beside this client, before [`Geometry::text_scale`]. 0 if words would not fit.
    pub fn request_width(&self, position: u32) -> f64 {
        self.corners.side(position).map_or(0.0, |_| self.corner_width)
    }

    /// Returns the way between a client and a node. If another node stands in it, it leads through the ring.
    pub fn client_way(&self, from: RouteEnd, to: RouteEnd) -> Vec<LineSegment> {
        let (area, seat) = match (from, to) {
            (RouteEnd::Client(position), RouteEnd::Node(node)) => {
                (self.client_area(position), self.node(node))
            }
            (RouteEnd::Node(_), RouteEnd::Client(_)) => {
                return self
                    .client_way(to, from)
                    .iter()
                    .rev()
                    .map(|it| LineSegment { from: it.to, to: it.from })
                    .collect();
            }
            _ => return Vec::new(),
        };
        let through = |bends: &[Point]| {
            let start = area.nearest(*bends.first().unwrap_or(&seat));
            let back = LineSegment { from: seat, to: *bends.last().unwrap_or(&start) };
            let points = [&[start], bends, &[seat.moved(back.heading(), self.node_radius())]].concat();
            Vec::from_iter(points.windows(2).map(|ends| LineSegment { from: ends[0], to: ends[1] }))
        };
        let is_clear = |way: &Vec<LineSegment>| {
            let mut others = self.centres.iter().filter(|other| **other != seat);
            others.all(|other| way.iter().all(|piece| piece.distance(*other) > self.node_radius() + 2.0))
        };
        let (straight, middle) = (through(&[]), self.area().centre);
        if is_clear(&straight) {
            return straight;
        }
        let gates = (0..self.nodes).flat_map(|a| (0..a).map(move |b| self.node(a).middle(self.node(b))));
        let ways = gates.flat_map(|gate| {
            [
                through(&[gate]),
                through(&[Point { x: gate.x, y: area.top() }]),
                through(&[gate, middle]),
                through(&[Point { x: gate.x, ..area.centre }, gate, middle]),
            ]
        });
        ways.filter(is_clear).min_by(|a, b| length(a).total_cmp(&length(b))).unwrap_or(straight)
    }

    pub(super) fn free_corner_width(&self) -> f64 {
        let mut widths = (REQUEST_WIDTH_MAX / 2..=REQUEST_WIDTH_MAX).rev().step_by(4).map(f64::from);
        widths.find(|width| self.are_corners_free(*width)).unwrap_or(0.0)
    }

    pub(super) fn are_corners_free(&self, request_width: f64) -> bool {
        let areas = [
            self.corner(Some(0), request_width),
            self.corner(Some(1), request_width),
            self.corner(None, 0.0),
        ];
        !areas[0].overlaps(&areas[1])
            && areas.iter().all(|area| (0..self.nodes).all(|node| !self.touches(node, area)))
    }

    pub(super) fn corner(&self, side: Option<usize>, request_width: f64) -> Rectangle {
        let (unit, edge) = (self.text_scale(), if self.is_narrow() { 2.0 } else { 7.0 });
        let (width, height) = ((CLIENT_SIZE.0 + request_width) * unit, CLIENT_SIZE.1 * unit);
        let (x, y) = (edge + width / 2.0, edge + height / 2.0);
        let centre = match side {
            Some(0) => Point { x, y },
            Some(_) => Point { x: self.width - x, y },
            // Three nodes take the lower corners.
            None => Point { x: if self.nodes == 3 { self.width / 2.0 } else { x }, y: self.height - y },
        };
        Rectangle { centre, width, height }
    }
}

/// Returns the point at this part of a way.
pub(super) fn along(way: &[LineSegment], part: f64) -> Point {
    let mut left = part * length(way);
    for piece in way {
        if left < piece.length() {
            return piece.at(left / piece.length());
        }
        left -= piece.length();
    }
    way.last().map(|piece| piece.to).unwrap_or_default()
}

fn length(way: &[LineSegment]) -> f64 {
    way.iter().map(LineSegment::length).sum()
}
