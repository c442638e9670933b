//! The kind of run that is shown: a simulation, a recording, or a live cluster.

use crate::msg::Act;
use crate::text;

/// The kind of run that is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RunSource {
    /// A simulation, in which all actions are possible.
    #[default]
    Simulation,
    /// A recording of real nodes.
    Recording,
    /// A real cluster while it runs.
    Live {
        /// Whether the page can crash, pause and isolate the nodes.
        chaos: bool,
        /// Whether the page shows the present, and not an earlier moment.
        now: bool,
    },
}

impl RunSource {
    /// The name in `data-source`.
    pub fn name(self) -> &'static str {
        match self {
            RunSource::Simulation => "simulation",
            RunSource::Recording => "recording",
            RunSource::Live { .. } => "live",
        }
    }

    /// Returns why this action is impossible, or an empty text if it is possible.
    pub fn forbids(self, act: &Act) -> &'static str {
        let without_chaos = match self {
            RunSource::Simulation => return "",
            RunSource::Recording => return text::record::OVER,
            RunSource::Live { now: false, .. } => return text::live::PAST,
            RunSource::Live { chaos: true, .. } => "",
            RunSource::Live { chaos: false, .. } => text::live::NO_CHAOS,
        };
        match act {
            Act::Request { .. } | Act::TransferTo(_) | Act::TakeSnapshot(_) | Act::Member { .. } => "",
            Act::Crash(_)
            | Act::Pause(_)
            | Act::Isolate(_)
            | Act::Rejoin(_)
            | Act::Cut { .. }
            | Act::Heal { .. }
            | Act::HealAll
            | Act::Partition(_) => without_chaos,
            Act::Restart(_) => text::live::NO_RESTART,
            Act::Resume(_) => text::live::NO_RESUME,
            Act::Drop(_) | Act::Hold(_) | Act::Release(_) | Act::Duplicate(_) | Act::Delay { .. } => {
                text::live::NO_MESSAGES
            }
            _ => text::live::THEIR_OWN,
        }
    }
}
