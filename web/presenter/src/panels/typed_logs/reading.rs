//! What the dialog says about how it has read a text: the other readings, and the skipped parts.

use mini_raft_course::typed_logs::{Ambiguity, Choice, Reading, Skipped};

/// A remark below the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadingNote {
    pub text: String,
    /// The other reading in words, and its logs as a text.
    pub offer: Option<(&'static str, String)>,
}

pub(super) fn notes(reading: &Reading) -> Vec<ReadingNote> {
    let offer = |Ambiguity { choice, taken, other }: &Ambiguity| ReadingNote {
        text: sentence(*choice, *taken),
        offer: Some((wording(*choice, !taken).1, other.to_string())),
    };
    let is_order_open = reading.ambiguities.iter().any(|it| it.choice == Choice::IndexIsFirst);
    let order =
        reading.index_is_first.filter(|_| !is_order_open).map(|it| sentence(Choice::IndexIsFirst, it));
    let plain =
        order.into_iter().chain(skipped(&reading.skipped)).map(|text| ReadingNote { text, offer: None });
    reading.ambiguities.iter().map(offer).chain(plain).collect()
}

fn sentence(choice: Choice, answer: bool) -> String {
    let (subject, meaning) = wording(choice, answer);
    format!("{subject} read as {meaning}.")
}

/// Returns what a choice is about, and what it is with this answer.
fn wording(choice: Choice, answer: bool) -> (&'static str, &'static str) {
    let (subject, yes, no) = match choice {
        Choice::DigitsAreEntries => ("Two digits are", "two entries", "one term"),
        Choice::PairIsEntry => ("A pair of numbers is", "one entry with its index", "two entries"),
        Choice::SlashJoinsPair => ("A slash is", "part of an entry", "the end of a log"),
        Choice::IndexIsFirst => ("Pairs are", "(index, term)", "(term, index)"),
        Choice::ListsAreLogs => ("Each pair of brackets is", "a log", "an entry"),
        Choice::SemicolonEndsLog => ("A semicolon is", "the end of a log", "the end of an entry"),
        Choice::FirstRowIsIndexes => ("The first row is", "indexes", "a log"),
        Choice::SpaceIsHole => ("A gap in a row is", "a missing entry", "mere space"),
        Choice::OddNameIsServer => ("A name unlike the others is", "a server", "a remark"),
        Choice::NumberApartIsEntry => ("A number set apart by brackets is", "an entry", "the current term"),
        Choice::HashIsComment => ("A line with a comment sign is", "a comment", "part of the logs"),
        Choice::LetterIsCommand => ("A part such as t=1 is", "a command", "the term"),
        Choice::NumbersAreIndexes => ("The numbers are", "indexes in one term", "terms"),
        Choice::FirstColumnIsServers => ("The first column is", "the numbers of the servers", "entries"),
        Choice::UnlistedAreDown => ("Servers without a log are", "empty and down", "empty and running"),
    };
    (subject, if answer { yes } else { no })
}

fn skipped(parts: &[Skipped]) -> Option<String> {
    let line = |parts: &[Skipped]| {
        let quoted: Vec<String> = parts.iter().map(|part| format!("“{}”", part.text)).collect();
        format!("{} (line {})", quoted.join(", "), parts[0].line)
    };
    let lines: Vec<String> = parts.chunk_by(|one, next| one.line == next.line).map(line).collect();
    (!lines.is_empty()).then(|| format!("Skipped, so the answers ignore it: {}.", lines.join("; ")))
}
