//! Writes `FILE.br` and `FILE.gz` beside each given file, unless they would be no smaller than the file.
//!
//! The page's builder compiles and runs this program only when it needs it. Brotli takes long to compile, and the page
//! of `make serve` or `trunk serve` is never compressed.

use std::io::Write;
use std::path::Path;
use std::{env, fs};

use anyhow::{Context, Result, bail};
use brotli::enc::BrotliEncoderParams;
use flate2::Compression;
use flate2::write::GzEncoder;

struct Levels {
    brotli: i32,
    gzip: Compression,
}

fn main() -> Result<()> {
    let mut arguments = env::args_os().skip(1);
    let effort = arguments.next().unwrap_or_default();
    let levels = match effort.to_str() {
        Some("quick") => Levels { brotli: 1, gzip: Compression::fast() },
        // Brotli's highest quality, 11, takes more than twice as long.
        Some("full") => Levels { brotli: 10, gzip: Compression::best() },
        _ => bail!("usage: mini-raft-compressor quick|full FILE..."),
    };
    for file in arguments {
        write_copies(file.as_ref(), &levels)?;
    }
    Ok(())
}

fn write_copies(file: &Path, levels: &Levels) -> Result<()> {
    let content = fs::read(file).with_context(|| format!("{} cannot be read", file.display()))?;
    let copies = [("br", brotli(&content, levels.brotli)?), ("gz", gzip(&content, levels.gzip)?)];
    for (ending, compressed) in copies {
        if compressed.len() < content.len() {
            let copy = file.with_added_extension(ending);
            fs::write(&copy, compressed).with_context(|| format!("{} cannot be written", copy.display()))?;
        }
    }
    Ok(())
}

fn brotli(mut content: &[u8], quality: i32) -> Result<Vec<u8>> {
    let mut compressed = Vec::new();
    let parameters = BrotliEncoderParams { quality, ..BrotliEncoderParams::default() };
    brotli::BrotliCompress(&mut content, &mut compressed, &parameters)?;
    Ok(compressed)
}

fn gzip(content: &[u8], level: Compression) -> Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(content)?;
    Ok(encoder.finish()?)
}
