//! Small hashes of bytes. They are implemented here so that their values stay the same after an update of the compiler.

/// The hash FNV-1a with 64 bits (Fowler, Noll and Vo), which anyone can reimplement in five lines.
///
/// Start with 14695981039346656037; for every byte, first exclusive-or the byte in, then multiply by 1099511628211,
/// modulo 2^64.
#[derive(Clone, Copy, Debug)]
pub struct Fnv1a(u64);

impl Default for Fnv1a {
    fn default() -> Fnv1a {
        Fnv1a(0xcbf2_9ce4_8422_2325)
    }
}

impl Fnv1a {
    /// Adds these bytes to the hash.
    pub fn bytes(mut self, bytes: &[u8]) -> Fnv1a {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
        }
        self
    }

    /// Returns the hash.
    pub fn finish(self) -> u64 {
        self.0
    }
}

/// A hash of several fields: [`Fnv1a`], with a final mixing of the bits.
///
/// It distinguishes contents that differ by accident, but does not protect against deliberate collisions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FieldHasher {
    state: Fnv1a,
}

impl FieldHasher {
    pub(crate) fn new() -> FieldHasher {
        FieldHasher { state: Fnv1a::default() }
    }

    /// Adds a field and its length to the hash, so that `ab`, `c` differs from `a`, `bc`.
    pub(crate) fn field(self, bytes: &[u8]) -> FieldHasher {
        FieldHasher { state: self.state.bytes(bytes) }.number(bytes.len() as u64)
    }

    /// Adds a number to the hash.
    pub(crate) fn number(self, number: u64) -> FieldHasher {
        FieldHasher { state: self.state.bytes(&number.to_le_bytes()) }
    }

    /// Returns the hash.
    pub(crate) fn finish(self) -> u64 {
        let mut z = self.state.finish();
        z = (z ^ (z >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
        z = (z ^ (z >> 33)).wrapping_mul(0xc4ce_b9fe_1a85_ec53);
        z ^ (z >> 33)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hash_matches_the_published_test_vectors() {
        assert_eq!(Fnv1a::default().bytes(b"").finish(), 0xcbf2_9ce4_8422_2325);
        assert_eq!(Fnv1a::default().bytes(b"a").finish(), 0xaf63_dc4c_8601_ec8c);
        assert_eq!(Fnv1a::default().bytes(b"foobar").finish(), 0x8594_4171_f739_67e8);
    }

    #[test]
    fn the_hash_depends_on_the_boundaries_of_fields() {
        let hash = |fields: [&[u8]; 2]| FieldHasher::new().field(fields[0]).field(fields[1]).finish();
        assert_ne!(hash([b"ab", b"c"]), hash([b"a", b"bc"]));
    }
}
