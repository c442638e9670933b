//! The one font size of the logs and the data in a free run.
//!
//! It follows from the window and the number of servers, and not from what the logs hold. So no write changes
//! the size: longer logs are folded, and the table of data has its room before it appears.

use mini_raft_course::parts::Part;

use super::fit::FOLDED_PX_MIN;
use crate::graphics::sizes::{DATA_ROW_EM, LANE_PX, REMOVAL_EM, ROW_EM};
use crate::panels::experiment::view::has_experiments;
use crate::session::{Feature, PageSession};

/// The width for the names, a fold and four entries, in multiples of the font's size.
const WIDTH_EM: f64 = 30.0;
/// The height of the indexes and the legend, in the same unit.
const HEADINGS_EM: f64 = 2.2;

/// Estimates of the height that the bars, the buttons and the form take, in CSS pixels.
const CONTROLS_PX: f64 = 225.0;
const LABORATORY_CONTROLS_PX: f64 = 330.0;
/// The same for the card *Try this*, or for the name of another run.
const CARD_PX: f64 = 60.0;

/// Returns the font size for logs of this width, in a page of this height.
pub(super) fn scale_px(session: &PageSession, width_px: f64, height_px: f64) -> f64 {
    let screen = session.screen();
    let servers = session.world().machines().len() as f64;
    let mut taken_px = if screen.parts.has(Part::Laboratory) {
        LABORATORY_CONTROLS_PX
    } else if screen.has(Feature::Experiments) || !has_experiments(session) {
        CONTROLS_PX + CARD_PX
    } else {
        CONTROLS_PX
    };
    if screen.parts.has(Part::ReplicationMarks) {
        taken_px += servers * LANE_PX;
    }
    let height_em = HEADINGS_EM + servers * ROW_EM + REMOVAL_EM + (servers + 1.0) * DATA_ROW_EM;
    let by_height = (height_px - taken_px) / height_em;
    let by_width = width_px / WIDTH_EM;
    by_height.min(by_width).floor().max(FOLDED_PX_MIN)
}
