//! Publishes the program a second time, packed with xz. That is a quarter smaller than gzip, the best that most hosts
//! send. Browsers cannot unpack it, so `web/assets/start.js` loads a decoder.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::compress::run_compressor;
use crate::files::{read, write, write_named};
use crate::program::find_file;

/// Where `scripts/setup.sh` installs the decoder, in the folder of the tools.
const DECODER: &str = "npm/node_modules/xz-decompress/dist/package/xz-decompress.min.js";
/// The decoder's own comment names its parts and their authors, but its package lacks the terms of their licence.
const DECODER_CREDIT: &str = "xz-decompress, by Tim Perry and Steven Sanderson, is under the MIT licence.\n\
    The next comment names the holders of the copyright.";

/// Adds the packed program and its decoder to the finished page in `folder`. Without the decoder, nothing changes.
///
/// The offline worker is written by then, so it downloads neither file: it keeps the unpacked program.
pub(crate) fn add_packed_program(root: &Path, folder: &Path) -> Result<()> {
    let tools = env::var_os("MINI_RAFT_TOOLS").filter(|tools| !tools.is_empty());
    let decoder = root.join(tools.map_or(".tools".into(), PathBuf::from)).join(DECODER);
    if !decoder.exists() {
        println!("no decoder for xz, which `scripts/setup.sh build` installs: a first visit takes longer");
        return Ok(());
    }
    pack(root, folder, &read(&decoder)?)
}

fn pack(root: &Path, folder: &Path, decoder: &str) -> Result<()> {
    let wasm = find_file(folder, ".wasm")?;
    println!("packing the program");
    run_compressor(root, "xz", &[folder.join(&wasm)])?;

    let licence = read(&root.join("LICENSE-MIT"))?;
    let terms = licence.find("Permission is hereby granted").context("LICENSE-MIT has lost its terms")?;
    let script = format!("/*! {DECODER_CREDIT}\n\n{}*/\n{decoder}", &licence[terms..]);
    let decoder = write_named(folder, "xz-decompress", "js", &script)?;

    let page = folder.join("index.html");
    let program = format!("data-program=\"./{wasm}\"");
    let attributes = format!("{program} data-packed=\"./{wasm}.xz\" data-decoder=\"./{decoder}\"");
    write(&page, &read(&page)?.replacen(&program, &attributes, 1))
}

#[cfg(test)]
mod tests {
    use std::io::read_to_string;
    use std::{env, fs, process};

    use super::{pack, read};
    use crate::html::tags;
    use crate::root;

    #[test]
    fn the_page_names_a_packed_copy_of_its_program_and_a_decoder_with_its_licence() {
        let folder = env::temp_dir().join(format!("mini-raft-pack-{}", process::id()));
        fs::create_dir(&folder).unwrap();
        let program = "Five servers keep the same data. ".repeat(100);
        fs::write(folder.join("mini-raft-web_bg.wasm"), &program).unwrap();
        fs::write(folder.join("index.html"), "<script data-program=\"./mini-raft-web_bg.wasm\">").unwrap();
        pack(&root(), &folder, "decode()").unwrap();

        let html = read(&folder.join("index.html")).unwrap();
        let file = |attribute| folder.join(tags(&html, "script")[0].attribute(attribute).unwrap());
        let packed = fs::File::open(file("data-packed")).unwrap();
        assert_eq!(read_to_string(lzma_rust2::XzReader::new(packed, false)).unwrap(), program);
        let decoder = read(&file("data-decoder")).unwrap();
        assert!(decoder.contains("Permission is hereby granted"), "{decoder}");
        assert!(decoder.ends_with("*/\ndecode()"), "{decoder}");
        fs::remove_dir_all(folder).unwrap();
    }
}
