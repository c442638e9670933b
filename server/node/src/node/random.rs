//! Random ids and nonces.

use anyhow::{Context, Result};

use crate::platform;

pub(super) fn random() -> Result<u64> {
    random_bytes().map(u64::from_le_bytes)
}

pub(super) fn random_bytes<const N: usize>() -> Result<[u8; N]> {
    let mut bytes = [0; N];
    platform::fill_random(&mut bytes).context("cannot get random bytes from the system")?;
    Ok(bytes)
}
