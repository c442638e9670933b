//! The built page, which this program contains.

use mini_raft_node::api::PageFile;
use rust_embed::RustEmbed;

// Defines `Dist`, the files of the built page. `build.rs` generates this code, because it knows where they are.
include!(concat!(env!("OUT_DIR"), "/dist.rs"));

pub(crate) fn file(path: &str) -> Option<PageFile> {
    Dist::get(path).map(|file| PageFile { sha256: file.metadata.sha256_hash(), content: file.data })
}
