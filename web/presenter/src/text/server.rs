//! The tags of a server that are not about votes or copies: its data, its crown, and its part in a broken promise.

use mini_raft_core::check::Property;

use crate::account::data::Repeat;
use crate::account::news::News;
use crate::i18n::Phrase;
use crate::model::Names;
use crate::phrase;

pub const OLD_LEADER: Phrase = phrase!("old leader");
pub const LOST_DISK: Phrase = phrase!("lost its disk");
pub const LEAVING: Phrase = phrase!("leaving");
pub const BEHIND: Phrase = phrase!("behind");
pub const GOT_SNAPSHOT: Phrase = phrase!("got a snapshot");
pub const SKIPPED_SNAPSHOT: Phrase = phrase!("late snapshot skipped");

/// Tells the server that counts answers why one does not count.
pub fn lost_disk(voter: &str) -> String {
    format!("{voter} lost its disk")
}

pub fn repeat(repeat: Repeat) -> &'static str {
    match repeat {
        Repeat::Skipped => "repeat skipped",
        Repeat::AppliedTwice => "applied twice",
    }
}

/// Says why a leader has stepped down. `None` for other news.
pub fn step_down(news: &News, names: &Names) -> Option<String> {
    match news {
        News::Deposed { by, term, .. } => Some(format!("{} has term {term}", names.node(by.0))),
        News::Resigned { .. } => Some("it hears no majority".to_owned()),
        News::Retired { .. } => Some("its removal is committed".to_owned()),
        _ => None,
    }
}

/// Says what a server did to break a property.
pub fn offence(property: Property) -> &'static str {
    match property {
        Property::ElectionSafety => "won the same term",
        Property::VoteOnce => "voted twice in a term",
        Property::StateMachineSafety => "applied something else",
        Property::LeaderCompleteness => "lacked a committed entry",
        Property::ExactlyOnce => "not exactly once",
        Property::LeaderAppendOnly => "overwrote its own log",
        Property::LogMatching => "its log did not match",
        Property::CommitMonotonic => "left the order of commits",
        Property::TermMonotonic => "its term went back",
        Property::Durability => "promised, but not on disk",
        Property::Linearizability => "gave a wrong answer",
    }
}

/// Returns a term as it stands in an entry, or in a small server: `t2`.
pub fn short_term(term: u64) -> String {
    format!("t{term}")
}
