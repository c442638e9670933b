//! Fits the logs of Play and Learn into their width. The widths here estimate those of `style/logs/simple.css`, in units of
//! the font size.

use super::view::LogView;
use super::votes::VoteColumn;
use crate::cluster_view::log::LogRow;
use crate::graphics::text_width::{regular_width, text_width};
use crate::text::labels::snapshot_words;

const NAME_EM: f64 = 5.4;
/// The widest name for which that has room.
const NAME_TEXT_EM: f64 = 4.4;
/// A snapshot without its words.
const SNAPSHOT_EM: f64 = 1.74;
/// An entry that shows only its term.
const TERM_EM: f64 = 2.0;
/// What a crown adds, or the gap before a label.
const CROWN_EM: f64 = 1.0;
const GAP_EM: f64 = 0.4;
/// What = or ≠ adds to a compared entry, whose font is smaller.
const SIGN_EM: f64 = 0.6;
/// The font of the votes, unless that is below [`TERM_PX_MIN`].
const VOTE_FONT_EM: f64 = 0.8;
/// The least room for a `next_index` in a run by hand, and the size of its font.
const MARK_EM: f64 = 7.5;
const MARK_FONT_EM: f64 = 0.68;
/// Longer labels are cut.
const LABEL_EM_MAX: f64 = 9.0;
/// The smallest fonts for labels and for terms, and the font of logs that scroll.
const LABEL_PX_MIN: f64 = 11.5;
const TERM_PX_MIN: f64 = 11.0;
const SCROLLING_PX: f64 = 13.0;
/// Maximum length of logs that scroll rather than lose their labels.
const SHORT_LOG: usize = 6;

/// How the logs are drawn.
#[derive(Clone, Debug, PartialEq)]
pub struct Fit {
    /// The largest font with which they fit, in CSS pixels.
    pub font_px: f64,
    /// Whether each entry shows only its term, as in the figures of the paper.
    pub is_narrow: bool,
    /// Whether they are too long for the width.
    pub scrolls: bool,
    /// The widths of the names, the snapshots and each index, as CSS. A browser without `subgrid` needs them.
    pub columns: String,
}

/// Returns the largest picture that shows all columns. Logs that are too long for that scroll.
pub fn fit(view: &LogView, width_px: f64, may_drop_labels: bool) -> Fit {
    let (first, last) = view.built;
    let mut labels_em = vec![0.0; (last + 1).saturating_sub(first) as usize];
    let own = view.rows.iter().flat_map(LogRow::labels).map(|(index, label)| (index, label, 0.0));
    let below = view
        .notes
        .iter()
        .flat_map(|note| &note.below)
        .map(|it| (*it.indexes.start(), &it.entry.label, SIGN_EM));
    for (index, label, sign) in own.chain(below) {
        if let Some(most) = index.checked_sub(first).and_then(|column| labels_em.get_mut(column as usize)) {
            let width = if label.is_empty() { CROWN_EM } else { GAP_EM + text_width(label) };
            *most = (width.min(LABEL_EM_MAX) + sign).max(*most);
        }
    }
    let has_snapshot = view.rows.iter().any(|row| (1..=first).contains(&row.snapshot));
    let snapshot = if has_snapshot { SNAPSHOT_EM + regular_width(&snapshot_words(9)) } else { 0.0 };
    let votes = view.votes.as_ref().map_or(0.0, VoteColumn::width_em);
    let mark = |words: &String| MARK_EM.max(GAP_EM + MARK_FONT_EM * regular_width(words));
    let marks = view.marks.iter().map(mark).fold(1.0, f64::max);
    let names = NAME_EM + (text_width(&view.widest_name) - NAME_TEXT_EM).max(0.0);
    let as_terms = names + snapshot + labels_em.len() as f64 * TERM_EM + marks;
    let with_labels = as_terms + labels_em.iter().sum::<f64>();
    let font_px =
        |em: f64| (width_px / (em + VOTE_FONT_EM * votes)).min((width_px - TERM_PX_MIN * votes) / em);
    let (terms_px, labels_px) = (font_px(as_terms), font_px(with_labels));
    let (font_px, is_narrow) = if labels_em.len() <= SHORT_LOG
        && (labels_px >= LABEL_PX_MIN || !view.are_entries_choices)
    {
        (labels_px.max(LABEL_PX_MIN), false)
    } else if may_drop_labels && labels_px < SCROLLING_PX && width_px / (as_terms - marks) >= TERM_PX_MIN {
        (terms_px.max(TERM_PX_MIN), true)
    } else {
        (labels_px.max(SCROLLING_PX), false)
    };
    let entries = labels_em.iter().map(|label| if is_narrow { TERM_EM } else { TERM_EM + label });
    let columns = [names, snapshot].into_iter().chain(entries).map(|width| format!("{width:.2}em"));
    let scrolls = font_px > if is_narrow { terms_px } else { labels_px };
    Fit { font_px, is_narrow, scrolls, columns: Vec::from_iter(columns).join(" ") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster_view::log::LogCell;

    /// Figure 7 fits a phone.
    #[test]
    fn entries_lose_their_labels_only_if_that_makes_a_long_log_fit() {
        let logs = |last| {
            let cell = |index| LogCell { index, term: 1, label: "city = Oslo".into(), is_noop: false };
            let row = LogRow { cells: (1..=last).map(cell).collect(), ..LogRow::default() };
            LogView { built: (1, last), rows: vec![row], ..LogView::default() }
        };
        assert!(fit(&logs(12), 358.0, true).is_narrow);
        assert_eq!(fit(&logs(12), 358.0, true).columns, format!("5.40em 0.00em{}", " 2.00em".repeat(12)));
        for (last, width_px) in [(12, 1_900.0), (4, 358.0), (40, 358.0), (0, 358.0)] {
            assert!(!fit(&logs(last), width_px, true).is_narrow, "{last} in {width_px}");
        }
    }
}
