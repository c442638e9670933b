//! Calls the Brotli library for the page's builder.
//!
//! That library is generic, so Rust compiles it as a part of the crate that calls it. With the call in this crate, the
//! compression is optimised, and the rest of the builder still compiles quickly.

use std::io;

use brotli::enc::BrotliEncoderParams;

/// `quality` goes from 0, the fastest, to 11, the smallest.
pub fn compress(mut content: &[u8], quality: i32) -> io::Result<Vec<u8>> {
    let mut compressed = Vec::new();
    let parameters = BrotliEncoderParams { quality, ..BrotliEncoderParams::default() };
    brotli::BrotliCompress(&mut content, &mut compressed, &parameters)?;
    Ok(compressed)
}
