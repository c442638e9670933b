//! The view of the source.

use crate::model::RunSource;
use crate::session::PageSession;
use crate::text::{live, message_log, record};

/// The source of what the page shows, with its description.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceView {
    pub source: RunSource,
    /// The name of the source or its state, in a few words.
    pub words: &'static str,
    pub about: String,
    /// Whether the page has lost the connection to the watched cluster.
    pub is_lost: bool,
    /// The address of another node to watch the cluster from, if the connection is lost. Empty otherwise.
    pub fallback_url: String,
}

pub fn source_view(session: &PageSession) -> SourceView {
    let source = session.source();
    let is_lost = session.live.is_lost();
    let (words, about) = match source {
        RunSource::Simulation => {
            ("Simulation", "This cluster is simulated: everything happens in this page.".to_owned())
        }
        RunSource::Recording => ("Recording", record::READ_ONLY.to_owned()),
        RunSource::MessageLog => ("Message log", message_log::ABOUT.to_owned()),
        RunSource::Live { .. } if is_lost => (
            "No connection",
            "The node that serves this page does not answer. The page keeps trying, and keeps what it has recorded."
                .to_owned(),
        ),
        RunSource::Live { now: true, .. } => ("Live", session.run().description()),
        RunSource::Live { .. } => {
            (if session.live.is_in_gap(session.run().now()) { "Past: no record" } else { "Past" }, live::PAST.to_owned())
        }
    };
    SourceView {
        source,
        words,
        about,
        is_lost,
        fallback_url: session.live.fallback_url(session.run()).to_owned(),
    }
}
