//! What a leader knows of one follower's log, and how it sends entries to that follower.
//!
//! A follower begins in the state `Probe`: the leader sends one message at a time, to find where the logs match. Once
//! it knows that, and if pipelining is on, the state is `Replicate`: it sends entries without waiting for replies, up
//! to a limit. A mismatch or a lost message leads back to `Probe`. A follower that needs entries which the leader has
//! compacted is in the state `Snapshot`.
//!
//! A *round* is a number that the leader puts into its messages, and that the replies repeat.

use std::sync::Arc;

use super::config::Config;
use super::entry::Snapshot;
use super::ids::{Incarnation, Index};
use crate::time::Micros;

/// What a leader knows of one follower: `next_index` and `match_index` of Figure 2, and how the leader sends entries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The index of the next entry to send to this follower.
    pub next_index: Index,
    /// The index up to which the follower is known to have the leader's log on stable storage.
    pub match_index: Index,
    /// How the leader sends entries to this follower.
    pub state: ProgressState,
    /// When the follower last replied, in the leader's local time. Until its first reply, when the leader began to send
    /// to it.
    pub heard_at: Micros,
    /// Whether the follower has replied since the leader began to send to it.
    pub answered: bool,
    /// The newest round of the leader's messages to which the follower replied.
    pub round_answered: u64,
    /// The round in which the follower was added, or in which `forgetful` last changed. Replies to earlier rounds may
    /// belong to a membership that has ended, or to another disk.
    pub joined_in_round: u64,
    /// The follower's incarnation, if it lost its disk and is not admitted yet: its acknowledgements do not count.
    pub forgetful: Option<Incarnation>,
    /// When an empty AppendEntries is due, if the leader sends nothing else before.
    pub heartbeat_at: Micros,
}

/// How a leader sends entries to a follower.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProgressState {
    /// The leader does not know where the logs match, or pipelining is off. It sends one message at a time.
    Probe {
        /// Whether a message is unanswered. The next one waits for the reply, or for the next heartbeat.
        sent: bool,
    },
    /// The logs match. The leader sends entries without waiting for replies.
    Replicate {
        /// The unanswered messages, the oldest first.
        inflight: Vec<InFlight>,
    },
    /// The follower needs a snapshot, and the leader is sending it.
    Snapshot {
        /// The snapshot that the leader is sending. If the leader takes a newer one meanwhile, it sends that one from
        /// its beginning instead.
        snapshot: Arc<Snapshot>,
        /// The number of bytes that the follower has acknowledged, which is the offset of the next chunk.
        offset: u64,
        /// When the last chunk was sent, in the leader's local time.
        sent_at: Micros,
        /// The round of the leader's messages that began after that chunk.
        next_round: u64,
    },
}

/// An unanswered message with entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InFlight {
    /// The index of the last entry in the message.
    pub last: Index,
    /// The number of bytes of commands in the message.
    pub bytes: u64,
}

impl Progress {
    /// Figure 2: `next_index` begins after the leader's last entry, `match_index` at 0.
    pub(crate) fn new(last_index: Index, now: Micros, round: u64) -> Progress {
        Progress {
            next_index: last_index.next(),
            match_index: Index::ZERO,
            state: ProgressState::Probe { sent: false },
            heard_at: now,
            answered: false,
            round_answered: 0,
            joined_in_round: round,
            forgetful: None,
            heartbeat_at: now,
        }
    }

    /// Whether entries may be sent now.
    pub(crate) fn may_send(&self, config: &Config) -> bool {
        match &self.state {
            ProgressState::Probe { sent } => !sent,
            ProgressState::Replicate { inflight } => {
                if inflight.is_empty() {
                    return true;
                }
                inflight.len() < config.max_inflight as usize
                    && inflight.iter().map(|message| message.bytes).sum::<u64>() < config.max_inflight_bytes
            }
            ProgressState::Snapshot { .. } => false,
        }
    }

    /// Records that the follower's log matches up to `match_index`. Returns whether this is new.
    pub(crate) fn advance(&mut self, match_index: Index) -> bool {
        let is_new = match_index > self.match_index;
        self.match_index = self.match_index.max(match_index);
        self.next_index = self.next_index.max(match_index.next());
        let next_follows_match = self.next_index == match_index.next();
        match &mut self.state {
            // An answer about an earlier entry does not say whether the logs match where the next message begins.
            ProgressState::Probe { .. } if !next_follows_match => {}
            ProgressState::Probe { .. } => self.state = ProgressState::Replicate { inflight: Vec::new() },
            ProgressState::Replicate { inflight } => {
                while inflight.first().is_some_and(|message| message.last <= match_index) {
                    inflight.remove(0);
                }
            }
            ProgressState::Snapshot { snapshot, .. } => {
                if match_index >= snapshot.last_included.index {
                    self.state = ProgressState::Replicate { inflight: Vec::new() };
                }
            }
        }
        is_new
    }

    /// Like `advance`, but without pipelining. A reply that brings nothing new leaves the last probe unanswered.
    pub(crate) fn advance_probe(&mut self, match_index: Index) -> bool {
        let was_sent = self.state == ProgressState::Probe { sent: true };
        let is_new = self.advance(match_index);
        if let ProgressState::Replicate { .. } = self.state {
            self.state = ProgressState::Probe { sent: was_sent && !is_new };
        }
        is_new
    }

    /// Stops waiting for the reply to a probe.
    pub(crate) fn probe_again(&mut self) {
        if let ProgressState::Probe { sent } = &mut self.state {
            *sent = false;
        }
    }

    /// Starts to probe from `next_index`, because the logs do not match before it, or because a message was lost.
    /// Entries that are known to match are not probed again.
    pub(crate) fn probe_from(&mut self, next_index: Index) {
        self.next_index = next_index.max(self.match_index.next());
        self.state = ProgressState::Probe { sent: false };
    }

    /// Records that a message with entries was sent.
    pub(crate) fn sent_entries(&mut self, message: InFlight) {
        match &mut self.state {
            ProgressState::Probe { sent } => *sent = true,
            ProgressState::Replicate { inflight } => {
                // Optimistic: the next message begins where this one ends (thesis 10.2.2, pipelining).
                inflight.push(message);
                self.next_index = message.last.next();
            }
            ProgressState::Snapshot { .. } => unreachable!("entries sent while a snapshot is under way"),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::configuration::Configuration;
    use crate::ids::NodeId;

    #[test]
    fn a_repeated_acknowledgement_is_not_progress() {
        let mut progress = Progress::new(Index(5), Micros::ZERO, 0);
        assert!(progress.advance(Index(3)));
        assert!(!progress.advance(Index(3)) && !progress.advance(Index(2)));
        assert_eq!((progress.match_index, progress.next_index), (Index(3), Index(6)));
    }

    fn config(max_inflight: u32, max_inflight_bytes: u64) -> Config {
        Config { max_inflight, max_inflight_bytes, ..Config::new(NodeId(0), Configuration::of_size(3), 0) }
    }

    fn message(last: u64, bytes: u64) -> InFlight {
        InFlight { last: Index(last), bytes }
    }

    #[test]
    fn a_full_window_stops_sending_and_an_answer_frees_it() {
        for config in [config(2, 1_000), config(9, 20)] {
            let mut progress = Progress::new(Index(0), Micros::ZERO, 0);
            progress.advance(Index(0));
            progress.sent_entries(message(3, 10));
            progress.sent_entries(message(5, 10));
            assert!(!progress.may_send(&config));
            progress.advance(Index(3));
            assert!(progress.may_send(&config));
            assert_eq!(progress.next_index, Index(6));
        }
    }

    #[test]
    fn an_old_answer_lowers_nothing() {
        let mut progress = Progress::new(Index(0), Micros::ZERO, 0);
        assert!(progress.advance(Index(5)));
        assert!(!progress.advance(Index(3)));
        assert_eq!(progress.match_index, Index(5));
        progress.probe_from(Index(2));
        assert_eq!(progress.next_index, Index(6), "probing never goes back behind what matches");
    }

    /// An answer that proves nothing about the end of the log must not count, or the follower waits forever.
    #[test]
    fn a_probe_ends_where_the_logs_are_known_to_match() {
        let mut progress = Progress::new(Index(9), Micros::ZERO, 0);
        progress.advance(Index(0));
        progress.advance(Index(8));
        assert_matches!(progress.state, ProgressState::Probe { .. }, "nothing is known of entry 9");
        progress.advance(Index(9));
        assert_matches!(progress.state, ProgressState::Replicate { .. });
    }

    #[test]
    fn a_probe_sends_one_message_at_a_time() {
        let mut progress = Progress::new(Index(9), Micros::ZERO, 0);
        assert!(progress.may_send(&config(8, 8)));
        progress.sent_entries(message(9, 1));
        assert!(!progress.may_send(&config(8, 8)));
        assert_eq!(progress.next_index, Index(10), "a probe does not move next_index");
    }
}
