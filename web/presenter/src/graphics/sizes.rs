//! The sizes of logs and data that both the presenter and the style sheets need, in multiples of the font's size.

/// The heights of an entry with two lines, of the line below the logs, and of a row of data.
pub(crate) const ROW_EM: f64 = 2.35;
pub(crate) const REMOVAL_EM: f64 = 2.0;
pub(crate) const DATA_ROW_EM: f64 = 1.25;
/// Longer labels are shortened. An entry with two lines has a limit for each, and wraps them while it is selected.
pub(crate) const LABEL_EM_MAX: f64 = 12.5;
pub(crate) const SELECTED_LABEL_EM_MAX: f64 = 18.0;
pub(crate) const LINE_EM_MAX: f64 = 9.0;
/// The font of the votes, and that of a mark after a value.
pub(crate) const VOTE_FONT_EM: f64 = 0.8;
pub(crate) const MARK_SCALE: f64 = 0.85;
/// The height of the lane for `match_index` and `next_index`, in CSS pixels.
pub(crate) const LANE_PX: f64 = 8.0;

/// The same numbers for the style sheets, without units.
pub const CSS_VARIABLES: [(&str, f64); 9] = [
    ("--row-em", ROW_EM),
    ("--removal-em", REMOVAL_EM),
    ("--data-row-em", DATA_ROW_EM),
    ("--label-em-max", LABEL_EM_MAX),
    ("--selected-label-em-max", SELECTED_LABEL_EM_MAX),
    ("--line-em-max", LINE_EM_MAX),
    ("--vote-font-em", VOTE_FONT_EM),
    ("--mark-scale", MARK_SCALE),
    ("--lane-px", LANE_PX),
];
