//! Fits the chunks of a snapshot to a follower's link.
//!
//! In a link's packet queue, heartbeats wait behind a chunk, even on a connection of their own. If that takes an
//! election timeout, the leader loses its follower, and the next leader begins the snapshot again. But each chunk also
//! costs a round trip, so no fixed size suits both a narrow link and a long one.
//!
//! So a transfer begins with small chunks, and the fastest answer stands for the round trip of the idle link. Whatever a
//! chunk takes beyond that, it has occupied the link. The chunks grow until this is a third of an election timeout, or
//! until they have the core's size. The follower asks for the bytes after those that it has got, so the core need not
//! know that a chunk was shortened.
//!
//! The round trip itself may grow, for example on a new route. The chunks then shrink, but get no faster. So each of the
//! smallest chunks measures the idle link again: if even that one is slow, its size is not the cause.
//!
//! That holds only if no large chunk for another follower is ahead of it in the leader's queue. Otherwise two transfers
//! would take each other's chunks for the idle link, and outgrow each other in turn. So when one transfer measures, all
//! start again with small chunks, and the next answers correct the measurement.

use std::collections::BTreeMap;
use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, InstallSnapshot, NodeId, Term};

/// The size of the first chunk, and the least size to which a chunk is shortened.
const BYTES_MIN: usize = 2 << 10;

/// Chooses the size of the chunks for all followers.
#[derive(Debug, Default)]
pub(super) struct ChunkSizes {
    last: BTreeMap<NodeId, SentChunk>,
}

#[derive(Clone, Copy, Debug)]
struct SentChunk {
    /// The leader's term, and the last entry of its snapshot.
    transfer: (Term, EntryId),
    offset: u64,
    bytes: usize,
    sent_at: Micros,
    /// The fastest answer since the last of the smallest chunks; `None` if this is one of them.
    idle_round_trip: Option<Micros>,
    next_bytes_max: usize,
}

impl ChunkSizes {
    /// Cuts off the part of a chunk that would occupy the link for too long.
    pub(super) fn shorten(
        &mut self,
        follower: NodeId,
        chunk: &mut InstallSnapshot,
        now: Micros,
        term: Term,
        election_timeout: Micros,
    ) {
        let transfer = (term, chunk.last_included);
        let offset = chunk.offset;
        let smallest = SentChunk {
            transfer,
            offset,
            bytes: BYTES_MIN,
            sent_at: now,
            idle_round_trip: None,
            next_bytes_max: grown(BYTES_MIN),
        };
        let sent = match self.last.get(&follower).copied().filter(|last| last.transfer == transfer) {
            // The core repeats the chunk, and the original may still be on its way.
            Some(last) if offset == last.offset => last,
            // The core sends the next chunk as soon as it has the answer to the last one.
            Some(last) if offset > last.offset => {
                let round_trip = now - last.sent_at;
                let idle = self.idle_round_trip_after(last, round_trip);
                let fitting = fitting_size(last.bytes, round_trip - idle, election_timeout);
                let bytes = fitting.min(last.next_bytes_max).min(chunk.data.len());
                if bytes > BYTES_MIN {
                    SentChunk { bytes, idle_round_trip: Some(idle), next_bytes_max: grown(bytes), ..smallest }
                } else {
                    smallest
                }
            }
            _ => smallest,
        };
        self.last.insert(follower, sent);
        if chunk.data.len() > sent.bytes {
            chunk.data = Arc::from(&chunk.data[..sent.bytes]);
            chunk.done = false;
        }
    }

    /// Returns the round trip of the idle link. If the answered chunk has measured it again, all transfers go back to
    /// small chunks.
    fn idle_round_trip_after(&mut self, answered: SentChunk, round_trip: Micros) -> Micros {
        if let Some(idle) = answered.idle_round_trip {
            return idle.min(round_trip);
        }
        for last in self.last.values_mut() {
            last.next_bytes_max = grown(BYTES_MIN);
        }
        round_trip
    }
}

/// The largest size that the link allows, after a chunk of `bytes` has occupied it for this time.
fn fitting_size(bytes: usize, occupied: Micros, election_timeout: Micros) -> usize {
    // The interval between two heartbeats may take another half of the timeout.
    let allowed_us = election_timeout.0 / 3;
    let fitting = bytes as u64 * allowed_us / occupied.0.max(1);
    usize::try_from(fitting).unwrap_or(usize::MAX)
}

/// Chunks grow in small steps, because a rate limiter lets a first burst through at full speed.
fn grown(bytes: usize) -> usize {
    bytes + bytes / 4
}

#[cfg(test)]
mod tests {
    use super::*;

    const CORE_BYTES: usize = 256 << 10;
    const TIMEOUT: Micros = Micros::from_millis(600);

    fn chunk_at(offset: u64) -> InstallSnapshot {
        InstallSnapshot {
            last_included: EntryId::new(1, 9),
            configuration: Arc::default(),
            offset,
            data: vec![0; CORE_BYTES].into(),
            done: true,
            round: 1,
        }
    }

    #[derive(Default)]
    struct Link {
        sizes: ChunkSizes,
        now_ms: u64,
        offset: u64,
        term: Term,
        round_trip_ms: u64,
    }

    impl Link {
        /// Sends one chunk at this speed, and returns its size.
        fn send(&mut self, bytes_per_ms: u64) -> usize {
            let mut chunk = chunk_at(self.offset);
            self.sizes.shorten(NodeId(1), &mut chunk, Micros::from_millis(self.now_ms), self.term, TIMEOUT);
            let bytes = chunk.data.len();
            assert_eq!(chunk.done, bytes == CORE_BYTES, "a shortened chunk is not the last one");
            self.offset += bytes as u64;
            self.now_ms += self.round_trip_ms + bytes as u64 / bytes_per_ms;
            bytes
        }

        fn largest_of_many(&mut self, bytes_per_ms: u64) -> usize {
            (0..30).map(|_| self.send(bytes_per_ms)).max().expect("there are chunks")
        }
    }

    #[test]
    fn the_size_follows_the_bandwidth_whatever_the_round_trip() {
        for round_trip_ms in [0, 100, 400] {
            let link = || Link { round_trip_ms, ..Link::default() };
            let occupied_ms = link().largest_of_many(60) / 60;
            assert!((200..250).contains(&occupied_ms), "{occupied_ms}");
            assert_eq!(link().largest_of_many(10_000), CORE_BYTES);
        }
    }

    #[test]
    fn one_slow_chunk_shrinks_the_next_ones() {
        let mut link = Link::default();
        link.largest_of_many(10_000);
        link.send(60);
        assert!(link.largest_of_many(60) / 60 < 250);
    }

    #[test]
    fn the_size_follows_the_bandwidth_again_after_the_round_trip_has_grown() {
        for chunks_before in [1, 5, 30] {
            for (bytes_per_ms, fitting) in [(60, 12_000..15_000), (10_000, CORE_BYTES..CORE_BYTES + 1)] {
                let mut link = Link { round_trip_ms: 20, ..Link::default() };
                for _ in 0..chunks_before {
                    link.send(bytes_per_ms);
                }
                link.round_trip_ms = 320;
                link.largest_of_many(bytes_per_ms);
                let largest = link.largest_of_many(bytes_per_ms);
                assert!(fitting.contains(&largest), "{largest} after {chunks_before} at {bytes_per_ms}");
            }
        }
    }

    #[test]
    fn one_late_answer_to_the_smallest_chunk_does_not_overfill_a_narrow_link() {
        let mut link = Link::default();
        link.largest_of_many(60);
        link.round_trip_ms = 2000;
        while link.send(60) > BYTES_MIN {}
        link.round_trip_ms = 0;
        let occupied_ms = link.largest_of_many(60) / 60;
        assert!(occupied_ms < 300, "{occupied_ms} ms leave less than half a timeout for a heartbeat");
    }

    /// Sends snapshots through one packet queue of 1 Mbit/s for a minute, beginning at these times. Returns the longest
    /// wait in the queue, and the number of bytes that each follower has got.
    fn share_a_queue(starts_ms: &[u64]) -> (u64, Vec<u64>) {
        const BYTES_PER_MS: u64 = 125;
        const ROUND_TRIP_MS: u64 = 5;
        let mut sizes = ChunkSizes::default();
        let mut due_ms = starts_ms.to_vec();
        let mut offsets = vec![0; starts_ms.len()];
        let mut free_at_ms = 0;
        let mut longest_ms = 0;
        while free_at_ms < 60_000 {
            let follower = (0..due_ms.len()).min_by_key(|follower| due_ms[*follower]).expect("a follower");
            let now_ms = due_ms[follower];
            let mut chunk = chunk_at(offsets[follower]);
            sizes.shorten(NodeId(follower as u32), &mut chunk, Micros::from_millis(now_ms), Term(1), TIMEOUT);
            let bytes = chunk.data.len() as u64;
            offsets[follower] += bytes;
            free_at_ms = free_at_ms.max(now_ms) + bytes / BYTES_PER_MS;
            longest_ms = longest_ms.max(free_at_ms - now_ms);
            due_ms[follower] = free_at_ms + ROUND_TRIP_MS;
        }
        (longest_ms, offsets)
    }

    #[test]
    fn transfers_that_share_a_queue_keep_it_short_and_all_advance() {
        for starts_ms in [&[0, 30][..], &[0, 9000], &[0, 9000, 18_000]] {
            let (longest_ms, bytes) = share_a_queue(starts_ms);
            assert!(longest_ms < 300, "{starts_ms:?}: {longest_ms} ms leave too little for a heartbeat");
            assert!(bytes.iter().all(|bytes| *bytes > 1_000_000), "{starts_ms:?}: {bytes:?}");
        }
    }

    #[test]
    fn a_follower_that_does_not_answer_slows_down_no_other() {
        let mut link = Link::default();
        link.largest_of_many(10_000);
        for _ in 0..3 {
            link.sizes.shorten(
                NodeId(2),
                &mut chunk_at(0),
                Micros::from_millis(link.now_ms),
                link.term,
                TIMEOUT,
            );
            assert_eq!(link.send(10_000), CORE_BYTES);
        }
    }

    #[test]
    fn each_transfer_begins_with_a_small_chunk() {
        let mut link = Link::default();
        link.largest_of_many(10_000);
        link.offset = 0;
        assert_eq!(link.send(10_000), BYTES_MIN);
        link.term = Term(2);
        assert_eq!(link.send(10_000), BYTES_MIN);
    }
}
