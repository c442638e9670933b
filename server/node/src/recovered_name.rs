//! The names that `mini-raft recover` gives to clusters: `recovered-`, and 16 random hexadecimal digits.

const PREFIX: &str = "recovered-";
pub(crate) const DIGIT_COUNT: usize = 16;

/// What to do about a node of another cluster that meets a recovered one.
pub(crate) const ADVICE: &str = "`mini-raft recover` made a new cluster, and the old one may have newer writes. \
     Decide which of them counts: nodes of the other can join it only with empty directories";

/// The name for this random number.
pub(crate) fn of(number: u64) -> String {
    format!("{PREFIX}{number:016x}")
}

/// The random digits in the name of a recovered cluster; `None` for any other name.
pub(crate) fn digits_in(cluster: &str) -> Option<&str> {
    let digits = cluster.strip_prefix(PREFIX)?;
    let is_hexadecimal = digits.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    (digits.len() == DIGIT_COUNT && is_hexadecimal).then_some(digits)
}
