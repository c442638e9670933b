//! The widths of logs and data that both the presenter and the style sheets need, in multiples of the font's size.

/// Longer labels are shortened. An entry with two lines has a limit for each, and wraps them while it is selected.
pub(crate) const LABEL_EM_MAX: f64 = 12.5;
pub(crate) const SELECTED_LABEL_EM_MAX: f64 = 18.0;
pub(crate) const LINE_EM_MAX: f64 = 9.0;
/// The font of the votes, and that of a mark after a value.
pub(crate) const VOTE_FONT_EM: f64 = 0.8;
pub(crate) const MARK_SCALE: f64 = 0.85;

/// The same numbers for the style sheets, without units.
pub const CSS_VARIABLES: [(&str, f64); 5] = [
    ("--label-em-max", LABEL_EM_MAX),
    ("--selected-label-em-max", SELECTED_LABEL_EM_MAX),
    ("--line-em-max", LINE_EM_MAX),
    ("--vote-font-em", VOTE_FONT_EM),
    ("--mark-scale", MARK_SCALE),
];
