//! What a write leaves on the disk in a power failure.

use mini_raft_protocol::rng::Rng;

/// Size of a sector, which reaches a disk as a whole or not at all.
const SECTOR: usize = 512;

pub(super) fn coin(rng: &mut Rng) -> bool {
    rng.next_u64() & 1 == 0
}

pub(super) fn put(file: &mut Vec<u8>, offset: usize, bytes: &[u8]) {
    file.resize(file.len().max(offset + bytes.len()), 0);
    file[offset..offset + bytes.len()].copy_from_slice(bytes);
}

/// Splits a write at the borders of sectors, and tosses a coin for each piece: it is stored or lost.
pub(super) fn put_some_sectors(file: &mut Vec<u8>, offset: usize, bytes: &[u8], rng: &mut Rng) {
    let mut at = 0;
    while at < bytes.len() {
        let left_in_sector = SECTOR - (offset + at) % SECTOR;
        let end = bytes.len().min(at + left_in_sector);
        if coin(rng) {
            put(file, offset + at, &bytes[at..end]);
        }
        at = end;
    }
}
