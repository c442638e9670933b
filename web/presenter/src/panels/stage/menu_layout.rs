//! Finds a place for a node's menu at which it covers no node, and one for the card of a message.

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
/// How far a menu may reach below a crowded stage.
const OVERHANG: f64 = 56.0;
/// Another column is worth it if it brings the menu this much nearer to its node.
const COLUMN_COST: f64 = 60.0;
const COLUMNS_MAX: usize = 3;
/// How much the distance from a node to the centre of its menu counts, compared with that to the menu's edge.
const CENTRE_WEIGHT: f64 = 0.2;
/// The least gap between a menu and a node.
const NODE_GAP: f64 = 0.5;

/// The size of a message's card, as in `style/stage/menu.css`.
const CARD_WIDTH: f64 = 292.0;
const CARD_HEIGHT: f64 = 100.0;
/// The room around a message for its label, which may have moved aside, before scaling.
const MESSAGE_WIDTH: f64 = 220.0;
const MESSAGE_HEIGHT: f64 = 80.0;
/// A card goes this much further from its message if it then covers one server fewer.
const COVERED_SERVER_COST: f64 = 150.0;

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
    let width = items.iter().map(|item| needed_width(item, is_explained)).fold(ITEM_WIDTH_MIN, f64::max);
    let height = if is_explained { EXPLAINED_ITEM_HEIGHT } else { ITEM_HEIGHT };
    (width, height)
}

fn needed_width(item: &MenuItem, is_explained: bool) -> f64 {
    let first_line = NAME_FONT * regular_width(item.name) + KEY_WIDTH;
    let second_line = if is_explained { WORDS_FONT * regular_width(item.second_line()) } else { 0.0 };
    (second_line.max(first_line) + 2.0 * ITEM_PADDING).ceil()
}

/// Returns the free place for a menu of so many items that is nearest to its node. Returns `None` if the stage has no
/// such place. The menu then opens below the ring.
pub fn menu_layout(
    geometry: &Geometry,
    node: u32,
    items: usize,
    item_size: (f64, f64),
) -> Option<MenuLayout> {
    // In a lesson, the stage ends at the bar, which covers whatever reaches below it.
    let within_stage = nearest_layout(geometry, node, items, item_size, geometry.height);
    within_stage.or_else(|| nearest_layout(geometry, node, items, item_size, geometry.height + OVERHANG))
}

fn nearest_layout(
    geometry: &Geometry,
    node: u32,
    items: usize,
    (item_width, item_height): (f64, f64),
    bottom: f64,
) -> Option<MenuLayout> {
    let nodes: Vec<Point> = (0..geometry.nodes).map(|node| geometry.node(node)).collect();
    let own = geometry.node(node);
    let reach = geometry.node_reach() + NODE_GAP;
    let mut best = None;
    for columns in 1..=COLUMNS_MAX {
        let width = columns as f64 * item_width + 2.0 * PADDING;
        let height = items.div_ceil(columns) as f64 * item_height + HEAD_HEIGHT + 2.0 * PADDING;
        for y in centres(height, bottom) {
            for x in centres(width, geometry.width) {
                let area = Rectangle { centre: Point { x, y }, width, height };
                let layout = MenuLayout { area, columns, item_width };
                let is_free = nodes.iter().all(|node| area.distance(*node) >= reach);
                if is_free && best.is_none_or(|best| cost(&layout, own) < cost(&best, own)) {
                    best = Some(layout);
                }
            }
        }
    }
    best
}

/// Returns the top left corner for the card of a message, at which it covers neither the message nor its
/// `ends`. `None` if the stage has no such place. `zoom` is how much larger the card is than on a laptop.
pub fn card_corner(geometry: &Geometry, at: Point, ends: [Rectangle; 2], zoom: f64) -> Option<Point> {
    let width = zoom * CARD_WIDTH;
    let height = zoom * CARD_HEIGHT;
    let scale = geometry.text_scale();
    let message = Rectangle { centre: at, width: MESSAGE_WIDTH * scale, height: MESSAGE_HEIGHT * scale };
    let nodes: Vec<Point> = (0..geometry.nodes).map(|node| geometry.node(node)).collect();
    let kept_clear = [message, ends[0], ends[1]];
    let reach = geometry.node_reach();
    let mut best = None;
    let mut least_cost = f64::INFINITY;
    for y in centres(height, geometry.height) {
        for x in centres(width, geometry.width) {
            let card = Rectangle { centre: Point { x, y }, width, height };
            let covered = nodes.iter().filter(|node| card.distance(**node) < reach).count();
            let cost = card.centre.distance(at) + COVERED_SERVER_COST * covered as f64;
            if cost < least_cost && !kept_clear.iter().any(|area| area.overlaps(&card)) {
                best = Some(Point { x: card.left(), y: card.top() });
                least_cost = cost;
            }
        }
    }
    best
}

/// Returns the centres to try along one axis, for a menu of this size.
fn centres(size: f64, room: f64) -> impl Iterator<Item = f64> {
    let steps = (1..).map(move |step| size / 2.0 + STEP * f64::from(step));
    steps.take_while(move |centre| centre + size / 2.0 + STEP <= room)
}

/// Rates a layout: it should be near its node, and have few columns.
fn cost(layout: &MenuLayout, node: Point) -> f64 {
    layout.area.distance(node)
        + CENTRE_WEIGHT * layout.area.centre.distance(node)
        + COLUMN_COST * layout.columns as f64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::panels::stage::view::area_of;
    use crate::stage_layout::geometry::RouteEnd;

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
    fn a_card_on_the_stage_covers_neither_its_message_nor_its_ends() {
        for (width, height) in [(846.0, 440.0), (560.0, 440.0), (380.0, 360.0), (360.0, 228.0)] {
            let geometry = Geometry::new(width, height, 5);
            for ends in (0..5).flat_map(|from| (0..from).map(move |to| [from, to])) {
                let [from, to] = ends.map(|node| geometry.node(node));
                let at = from.towards(to, 0.4);
                let areas = ends.map(|node| area_of(&geometry, RouteEnd::Node(node)));
                let Some(Point { x, y }) = card_corner(&geometry, at, areas, 1.0) else {
                    assert!(width < 800.0, "a laptop has room");
                    continue;
                };
                assert!(x >= 0.0 && x + CARD_WIDTH <= width && y >= 0.0 && y + CARD_HEIGHT <= height);
                let centre = Point { x: x + CARD_WIDTH / 2.0, y: y + CARD_HEIGHT / 2.0 };
                let card = Rectangle { centre, width: CARD_WIDTH, height: CARD_HEIGHT };
                assert!(card.distance(from).min(card.distance(to)) >= geometry.node_reach());
                assert!(card.distance(at) > 20.0);
            }
        }
    }

    #[test]
    fn a_menu_stays_within_a_stage_that_has_room() {
        for (width, height) in [(792.0, 784.0), (751.0, 534.0), (1056.0, 950.0)] {
            let geometry = Geometry::new(width, height, 5);
            for node in 0..5 {
                for items in 1..=3 {
                    let layout = menu_layout(&geometry, node, items, item_size(&[], true));
                    let area = layout.expect("there is room").area;
                    assert!(area.top() + area.height <= height, "node-{node} at {width}, {items} items");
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
