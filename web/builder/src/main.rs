//! Builds the page without trunk, finishes a page that trunk has built, and keeps the catalogues of its languages.
//!
//! ```text
//! mini-raft-page-builder build FOLDER [quick]   builds the page into FOLDER (`quick`: in less time, but larger and slower)
//! mini-raft-page-builder local                  builds the quick page, without compression, into target/serve
//! mini-raft-page-builder serve PORT             builds that page, and serves it on 127.0.0.1
//! mini-raft-page-builder trunk-hook             completes the page that trunk has built
//! mini-raft-page-builder translations [TAG]     updates the catalogues in po/, and adds one for the language TAG
//! mini-raft-page-builder check-translations     checks them, and counts the messages that each lacks
//! mini-raft-page-builder messages               prints all messages to translate, as JSON
//! ```

#[cfg(feature = "build")]
mod bindings;
#[cfg(feature = "build")]
mod build;
mod cargo;
mod compress;
mod effort;
mod files;
mod finish;
mod html;
mod languages;
mod pack;
mod preview;
mod program;
mod questions;
mod repository;
mod rustflags;
#[cfg(feature = "build")]
mod serve;
mod style;
mod titles;
mod trunk;

// The pages of the answers find their terms as the program does. Depending on the course's crate for these two files
// would compile the simulator too.
#[allow(dead_code, unreachable_pub)]
#[path = "../../../core/course/src/glossary.rs"]
mod glossary;
#[allow(dead_code, unreachable_pub)]
#[path = "../../../core/course/src/words.rs"]
mod words;

use std::path::PathBuf;

use anyhow::{Result, bail};
#[cfg(feature = "build")]
use effort::Effort;

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match arguments[..] {
        ["trunk-hook"] => trunk::post_build(&root()),
        #[cfg(feature = "build")]
        ["build", folder] => build::build_compressed(&root(), folder.as_ref(), Effort::Full),
        #[cfg(feature = "build")]
        ["build", folder, "quick"] => build::build_compressed(&root(), folder.as_ref(), Effort::Quick),
        #[cfg(feature = "build")]
        ["local"] => build::build_local(&root()).map(drop),
        #[cfg(feature = "build")]
        ["serve", port] => {
            let Ok(port) = port.parse() else { bail!("{port} is not a port number") };
            let server = serve::listen(port)?;
            serve::serve(&server, &build::build_local(&root())?)
        }
        #[cfg(feature = "build")]
        ["translations"] => languages::update_all(&root()),
        #[cfg(feature = "build")]
        ["translations", tag] => languages::add(&root(), tag),
        #[cfg(feature = "build")]
        ["check-translations"] => languages::check_all(&root()),
        #[cfg(feature = "build")]
        ["messages"] => languages::print_messages(&root()),
        _ => bail!(
            "usage: mini-raft-page-builder build FOLDER [quick] | local | serve PORT | trunk-hook \
             | translations [TAG] | check-translations | messages"
        ),
    }
}

/// The root folder of the workspace in which Cargo has started this program. It may have been compiled in another one.
fn root() -> PathBuf {
    let package = PathBuf::from(std::env::var_os("CARGO_MANIFEST_DIR").expect("Cargo starts this program"));
    package.ancestors().nth(2).expect("the package is in the workspace").to_path_buf()
}
