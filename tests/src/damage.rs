//! Random damage to valid bytes, for tests of readers.

use proptest::prelude::*;
use proptest::sample::Index;

/// One change. Its positions are relative, so that they fit bytes of any length.
#[derive(Clone, Debug)]
pub enum Damage {
    /// Replaces a byte.
    Change(Index, u8),
    /// Flips a bit.
    Flip(Index, u8),
    /// Removes the rest.
    Cut(Index),
    /// Removes a piece.
    Remove(Index, Index),
    /// Copies a piece to another offset.
    Copy(Index, Index, Index),
    /// Inserts these bytes.
    Insert(Index, Vec<u8>),
}

/// Inputs that often cause bugs in readers of numbers, lists and texts.
const TRIPS: &[&[u8]] = &[
    b"0",
    b"-1",
    b"1e9",
    b"1e400",
    b"0.0000001",
    b"18446744073709551616",
    b"[",
    b"{",
    b"]",
    b"}",
    b"\"",
    b",",
    b"null",
    b"\\u0000",
    b"\xff\xff\xff\xff\xff\xff\xff\xff",
    b"\x80",
    b"\xc0\x80",
    b"leader",
    b"node-8",
];

impl Damage {
    /// Generates a few changes, to be applied one after another.
    pub fn some() -> impl Strategy<Value = Vec<Damage>> {
        let offset = any::<Index>;
        let inserted = prop_oneof![
            proptest::sample::select(TRIPS).prop_map(<[u8]>::to_vec),
            proptest::collection::vec(any::<u8>(), 1..12),
        ];
        let one = prop_oneof![
            3 => (offset(), any::<u8>()).prop_map(|(at, byte)| Damage::Change(at, byte)),
            3 => (offset(), 0u8..8).prop_map(|(at, bit)| Damage::Flip(at, bit)),
            1 => offset().prop_map(Damage::Cut),
            2 => (offset(), offset()).prop_map(|(from, to)| Damage::Remove(from, to)),
            2 => (offset(), offset(), offset()).prop_map(|(from, to, at)| Damage::Copy(from, to, at)),
            4 => (offset(), inserted).prop_map(|(at, bytes)| Damage::Insert(at, bytes)),
        ];
        proptest::collection::vec(one, 1..4)
    }
}

/// Maximum length of a piece that is removed or copied. With longer ones, hardly anything would stay intact.
const PIECE: usize = 40;

pub fn damaged(bytes: &[u8], damage: &[Damage]) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    for one in damage {
        let len = bytes.len() + 1;
        let piece = |from: &Index, to: &Index| {
            let from = from.index(len);
            from..(from + to.index(PIECE)).min(len - 1)
        };
        match one {
            Damage::Change(at, byte) => {
                bytes.iter_mut().skip(at.index(len)).take(1).for_each(|it| *it = *byte)
            }
            Damage::Flip(at, bit) => {
                bytes.iter_mut().skip(at.index(len)).take(1).for_each(|it| *it ^= 1 << bit)
            }
            Damage::Cut(at) => bytes.truncate(at.index(len)),
            Damage::Remove(from, to) => drop(bytes.drain(piece(from, to))),
            Damage::Copy(from, to, at) => {
                let again = bytes[piece(from, to)].to_vec();
                let at = at.index(len);
                bytes.splice(at..at, again);
            }
            Damage::Insert(at, more) => {
                let at = at.index(len);
                bytes.splice(at..at, more.iter().copied());
            }
        }
    }
    bytes
}
