//! Finds a place for a node's menu at which it covers no node.

use crate::cluster_view::menu::MenuItem;
use crate::graphics::plane::{Point, Rectangle};
use crate::graphics::text_width::regular_width;
use crate::stage_layout::geometry::Geometry;

/// The sizes of the menu's parts in CSS pixels, as in `style/stage/menu.css`.
const ITEM_WIDTH_MIN: f64 = 152.0;
const ITEM_PADDING: f64 = 7.0;
const KEY_WIDTH: f64 = 14.0;
const NAME_FONT: f64 = 13.0;
const WORDS_FONT: f64 = 12.0;
/// The height of an item, in pixels.
const ITEM_HEIGHT: f64 = 30.0;
/// The height of an item that explains its name in a second line.
const EXPLAINED_ITEM_HEIGHT: f64 = 38.0;
const HEAD_HEIGHT: f64 = 30.0;
const PADDING: f64 = 6.0;
/// The distance between two places that are tried, and from the edge of the stage.
const STEP: f64 = 6.0;
/// How far a menu may reach below the stage, over the caption or the logs.
const OVERHANG: f64 = 56.0;
/// Another column is worth it if it brings the menu this much nearer to its node.
const COLUMN_COST: f64 = 60.0;

/// The place of a menu on the stage.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MenuLayout {
    /// Where the menu stands.
    pub area: Rectangle,
    pub columns: usize,
    /// The width of a column.
    pub item_width: f64,
}

/// Returns the width and the height that each of these items needs, with or without its second line.
pub fn item_size(items: &[MenuItem], is_explained: bool) -> (f64, f64) {
    let width = |item: &MenuItem| {
        let words = if is_explained { WORDS_FONT * regular_width(item.second_line()) } else { 0.0 };
        (words.max(NAME_FONT * regular_width(item.name) + KEY_WIDTH) + 2.0 * ITEM_PADDING).ceil()
    };
    let height = if is_explained { EXPLAINED_ITEM_HEIGHT } else { ITEM_HEIGHT };
    (items.iter().map(width).fold(ITEM_WIDTH_MIN, f64::max), height)
}

/// Returns the free place for a menu of so many items that is nearest to its node. Returns `None` if the stage has no
/// such place. The menu then opens below the ring.
pub fn menu_layout(
    geometry: &Geometry,
    node: u32,
    items: usize,
    (item_width, item_height): (f64, f64),
) -> Option<MenuLayout> {
    let nodes: Vec<Point> = (0..geometry.nodes).map(|node| geometry.node(node)).collect();
    let (own, reach) = (geometry.node(node), geometry.node_reach() + 0.5);
    let centres = |size: f64, room: f64| {
        let steps = (1..).map(move |step| size / 2.0 + STEP * f64::from(step));
        steps.take_while(move |centre| centre + size / 2.0 + STEP <= room)
    };
    let candidates = (1..=3).flat_map(|columns: usize| {
        let width = columns as f64 * item_width + 2.0 * PADDING;
        let height = items.div_ceil(columns) as f64 * item_height + HEAD_HEIGHT + 2.0 * PADDING;
        let row = move |y| centres(width, geometry.width).map(move |x| Point { x, y });
        let candidates = centres(height, geometry.height + OVERHANG).flat_map(row);
        candidates.map(move |centre| MenuLayout {
            area: Rectangle { centre, width, height },
            columns,
            item_width,
        })
    });
    let cost = |MenuLayout { area, columns, .. }: &MenuLayout| {
        area.distance(own) + 0.2 * area.centre.distance(own) + COLUMN_COST * *columns as f64
    };
    candidates
        .filter(|layout| nodes.iter().all(|node| layout.area.distance(*node) >= reach))
        .min_by(|one, other| cost(one).total_cmp(&cost(other)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_menu_on_the_stage_covers_no_node() {
        for (width, height) in [(846.0, 540.0), (994.0, 300.0), (700.0, 290.0), (390.0, 366.0)] {
            for (nodes, items) in [(1, 1), (2, 3), (3, 7), (5, 7), (5, 14), (9, 7), (9, 14)] {
                let geometry = Geometry::new(width, height, nodes);
                for node in 0..nodes {
                    let Some(MenuLayout { area, .. }) =
                        menu_layout(&geometry, node, items, item_size(&[], false))
                    else {
                        continue;
                    };
                    assert!(
                        (0..nodes).all(|other| area.distance(geometry.node(other)) > geometry.node_reach())
                    );
                    assert!(
                        area.centre.x + area.width / 2.0 < width
                            && area.centre.y + area.height / 2.0 < height + OVERHANG
                    );
                }
            }
        }
    }

    #[test]
    fn on_a_laptop_the_menu_is_beside_its_node() {
        let geometry = Geometry::new(846.0, 520.0, 5);
        for node in 0..5 {
            let layout = menu_layout(&geometry, node, 7, item_size(&[], true)).expect("there is room");
            assert!(layout.area.distance(geometry.node(node)) < 1.5 * geometry.node_reach(), "{node}");
        }
    }
}
