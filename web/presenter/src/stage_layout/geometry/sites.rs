//! The sites of a lesson or a question. They have areas like the sides of a partition, but they move no server.

use mini_raft_core::raft::NodeId;
use mini_raft_course::sites::Site;

use super::Geometry;
use crate::graphics::plane::{Point, Rectangle};

/// The width and the height of a site's name, before [`Geometry::site_scale`].
pub const SITE_NAME_SIZE: (f64, f64) = (42.0, 14.0);
/// The places that are tried for a name, across and down the stage.
const GRID: (u32, u32) = (72, 44);

/// The area of a site's servers that sit side by side. A partition may seat them apart, and then the site has several.
#[derive(Clone, Debug, PartialEq)]
pub struct SiteArea {
    /// The position of its site.
    pub site: usize,
    /// A polygon.
    pub outline: Vec<Point>,
    /// The place of its name, and the one to which the name moves if a third client stands there.
    pub name_places: Vec<Rectangle>,
}

impl Geometry {
    /// Divides the stage among these sites.
    pub fn draw_sites(&mut self, sites: &[Site]) {
        let site_of = |id: &NodeId| sites.iter().position(|site| site.servers.contains(id));
        let mut seating = self.arrangement.seating(self.nodes);
        let first = seating.windows(2).position(|pair| site_of(&pair[0]) != site_of(&pair[1]));
        seating.rotate_left(first.map_or(0, |seat| seat + 1));
        let rows = Vec::from_iter(seating.chunk_by(|a, b| site_of(a) == site_of(b)).map(<[NodeId]>::to_vec));
        let area = |row: &Vec<NodeId>| {
            let (site, outline) = (site_of(&row[0])?, self.outline(&seating, row, &rows)?);
            Some(SiteArea { site, outline, name_places: self.name_places(row, &rows) })
        };
        self.sites = rows.iter().filter_map(area).collect();
    }

    /// The scale of a site's name.
    pub fn site_scale(&self) -> f64 {
        self.text_scale() * if self.is_narrow() { 1.0 } else { 1.4 }
    }

    /// Returns the free places in the area of a row that are nearest to a corner. The upper corners belong to clients.
    fn name_places(&self, row: &[NodeId], rows: &[Vec<NodeId>]) -> Vec<Rectangle> {
        let (width, height) = (SITE_NAME_SIZE.0 * self.site_scale(), SITE_NAME_SIZE.1 * self.site_scale());
        let margin = if self.is_narrow() { 4.0 } else { 10.0 };
        let room = Rectangle { width: self.width - width, height: self.height - height, ..self.area() };
        let room = room.grown(-margin);
        let place = |column, line| {
            let x = room.left() + room.width * f64::from(column) / f64::from(GRID.0);
            let y = room.top() + room.height * f64::from(line) / f64::from(GRID.1);
            Rectangle { centre: Point { x, y }, width, height }
        };
        let from_corner = |it: &Rectangle| {
            let Point { x, y } = it.centre;
            (x - room.left()).min(room.right() - x).hypot((y - room.top()).min(room.bottom() - y))
        };
        let clients = [0, 1].map(|side| self.corner(Some(side), self.corner_width));
        let is_free = |it: &&Rectangle| {
            let area = it.grown(margin / 2.0);
            let corners =
                [area.left(), area.right()].map(|x| [area.top(), area.bottom()].map(|y| Point { x, y }));
            !clients.iter().any(|client| client.overlaps(&area))
                && corners.as_flattened().iter().all(|at| self.belongs_to(row, rows, *at))
                && !(0..self.nodes).any(|node| self.touches(node, &area))
                && !self.borders.iter().any(|piece| area.is_crossed_by(piece))
        };
        let mut places =
            Vec::from_iter((0..=GRID.0).flat_map(|column| (0..=GRID.1).map(move |line| place(column, line))));
        places.sort_by_cached_key(|it| from_corner(it).to_bits());
        let (mut free, third_client) = (places.iter().filter(is_free).copied(), self.corner(None, 0.0));
        let best = free.next();
        let other = best.filter(|it| it.overlaps(&third_client));
        best.into_iter().chain(other.and_then(|_| free.find(|it| !it.overlaps(&third_client)))).collect()
    }
}
