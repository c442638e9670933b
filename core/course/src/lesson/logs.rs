//! Logs that are given by the terms of their entries, and the question whether they can exist.

/// Logs to choose from. A log is the list of its entries' terms, from index 1 on; 0 stands for a missing entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logs {
    /// The choices, in the order of the file.
    pub logs: Vec<Vec<u64>>,
    /// The log of another server in the same cluster.
    pub beside: Option<Vec<u64>>,
}

impl Logs {
    /// Whether a server can have the log at this position.
    pub fn can_exist(&self, position: usize) -> bool {
        let log = &self.logs[position];
        // A leader appends at the end (§5.3), and its term is never lower than an earlier entry's term.
        let is_a_log = !log.contains(&0) && log.is_sorted();
        is_a_log && self.term_with_two_pasts(position).is_none()
    }

    /// A term before which this log and the one beside it differ. There must be none, because all entries of a term
    /// come from one leader. Log Matching (§5.3) follows from that.
    pub fn term_with_two_pasts(&self, position: usize) -> Option<u64> {
        let log = &self.logs[position];
        let beside = self.beside.as_ref()?;
        log.iter()
            .copied()
            .find(|&term| beside.contains(&term) && before_term(log, term) != before_term(beside, term))
    }
}

/// Returns the entries before the first one of this term.
fn before_term(log: &[u64], term: u64) -> &[u64] {
    let length = log.iter().take_while(|other| **other != term).count();
    &log[..length]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_term_begins_at_the_same_index_in_every_log() {
        let logs = Logs { logs: vec![vec![1, 1, 3], vec![1, 1, 2, 3]], beside: Some(vec![1, 1, 2, 3, 3]) };
        assert_eq!([logs.can_exist(0), logs.can_exist(1)], [false, true]);
    }

    #[test]
    fn terms_never_fall_and_no_entry_is_missing() {
        let logs = vec![vec![1, 1, 3], vec![1, 2, 1], vec![1, 0, 2], vec![]];
        let logs = Logs { logs, beside: None };
        assert_eq!([0, 1, 2, 3].map(|position| logs.can_exist(position)), [true, false, false, true]);
    }

    #[test]
    fn logs_that_share_an_entry_must_agree_before_it() {
        let logs = vec![vec![1, 1, 2], vec![1, 2, 3], vec![2, 2, 2, 2], vec![1, 1, 3, 3]];
        let logs = Logs { logs, beside: Some(vec![1, 1, 3]) };
        assert_eq!([0, 1, 2, 3].map(|position| logs.can_exist(position)), [true, false, true, true]);
    }
}
