//! Writes `FILE.br` and `FILE.gz` beside each given file, unless they would be no smaller than the file. With `xz`,
//! it writes `FILE.xz` instead.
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
use lzma_rust2::{CheckType, LzmaOptions, XzOptions, XzWriter};

struct Levels {
    brotli: i32,
    gzip: Compression,
}

fn main() -> Result<()> {
    let mut arguments = env::args_os().skip(1);
    let mode = arguments.next().unwrap_or_default();
    let levels = match mode.to_str() {
        Some("xz") => return arguments.try_for_each(|file| write_xz(file.as_ref())),
        Some("quick") => Levels { brotli: 1, gzip: Compression::fast() },
        // Brotli's highest quality, 11, takes more than twice as long.
        Some("full") => Levels { brotli: 10, gzip: Compression::best() },
        _ => bail!("usage: mini-raft-compressor quick|full|xz FILE..."),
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

fn write_xz(file: &Path) -> Result<()> {
    let content = fs::read(file).with_context(|| format!("{} cannot be read", file.display()))?;
    let copy = file.with_added_extension("xz");
    fs::write(&copy, xz(&content)?).with_context(|| format!("{} cannot be written", copy.display()))
}

fn xz(content: &[u8]) -> Result<Vec<u8>> {
    // The instructions of wasm are not aligned, so the byte before one says more about it than its position does.
    let lzma_options =
        LzmaOptions { lc: 4, pb: 0, nice_len: LzmaOptions::NICE_LEN_MAX, ..LzmaOptions::with_preset(6) };
    let options = XzOptions { lzma_options, check_type: CheckType::Crc32, ..XzOptions::default() };
    let mut encoder = XzWriter::new(Vec::new(), options)?;
    encoder.write_all(content)?;
    Ok(encoder.finish()?)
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
