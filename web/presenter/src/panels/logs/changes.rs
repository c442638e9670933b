//! What has changed between two pictures of the logs, so that the page can show it by motion.

use super::view::LogView;
use crate::cluster_view::log::{LogCell, LogRow};
use crate::graphics::change::Change;
use crate::graphics::entry::{EntryView, Mark};

/// An entry that moves less than this many tenths of the font's size is not seen to move.
const SHIFT_MIN: i32 = 5;

/// The changes of one log, by index. Entries inside a fold have none.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RowChanges {
    pub entries: Vec<(u64, Change)>,
    /// The entries that the log has lost, as they are seen to go.
    pub removed: Vec<(u64, EntryView)>,
}

impl RowChanges {
    pub fn at(&self, index: u64) -> Option<Change> {
        self.entries.iter().find(|(own, _)| *own == index).map(|(_, change)| *change)
    }
}

/// Returns the changes of each log. `after` must show a later moment of the same run as `before`.
pub fn changes(before: &LogView, after: &LogView) -> Vec<RowChanges> {
    let mut all = Vec::new();
    for (old, new) in before.rows.iter().zip(&after.rows) {
        let mut changes = RowChanges::default();
        for cell in old.cells.iter().filter(|cell| is_lost(cell, new)) {
            if after.fit.left_em(cell.index).is_some() {
                let picture =
                    EntryView { mark: Mark::Removed, is_split: after.fit.is_folded, ..old.reach.draw(cell) };
                changes.removed.push((cell.index, after.fit.sole_key.shorten(picture)));
            }
        }
        for index in new.cells.iter().map(|cell| cell.index) {
            let Some(left_em) = after.fit.left_em(index) else { continue };
            let shift = before.fit.left_em(index).map(|old_em| (10.0 * (old_em - left_em)).round() as i32);
            // Only folded logs have the widths that are estimated here.
            let are_folded = before.fit.is_folded && after.fit.is_folded;
            let change = if changes.removed.iter().any(|(removed, _)| *removed <= index) {
                Change::Replacing
            } else if index > old.last {
                Change::Added
            } else if old.reach.known < index && index <= new.reach.known {
                Change::Committed
            } else if new.reach.known < index && index <= old.reach.known {
                Change::Reopened
            } else if let Some(from) = shift.filter(|from| are_folded && from.abs() >= SHIFT_MIN) {
                Change::Shifted { from }
            } else if shift.is_none() {
                Change::Unfolded
            } else {
                continue;
            };
            changes.entries.push((index, change));
        }
        all.push(changes);
    }
    all
}

/// Whether a log no longer has this entry, not even in its snapshot.
fn is_lost(cell: &LogCell, row: &LogRow) -> bool {
    let same_index = row.cells.iter().find(|other| other.index == cell.index);
    // A message log may learn the term of an entry, which is 0 until then.
    let is_replaced = cell.term != 0 && same_index.is_some_and(|other| other.term != cell.term);
    !row.is_untracked && (cell.index > row.last || is_replaced)
}
