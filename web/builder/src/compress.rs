//! Writes compressed copies of the page's files, so that a server need not compress while it answers.

use std::path::{self, Path, PathBuf};

use anyhow::{Context, Result, ensure};

use crate::cargo::{cargo, target_folder};
use crate::effort::Effort;
use crate::files::files_in;
use crate::questions::is_question_page;

/// Writes `NAME.br` and `NAME.gz` beside each file in `folder`, unless they would be no smaller than the file.
///
/// Brotli is smaller, but browsers accept it only over HTTPS and from localhost.
pub(crate) fn compress_all(root: &Path, folder: &Path, effort: Effort) -> Result<()> {
    let mut files = files_in(folder)?;
    // These pages are small and many, and some hosts limit the number of files in an upload.
    files.retain(|file| !is_question_page(folder, file));
    files.retain(|file| file.extension() != Some("xz".as_ref()));
    let effort = match effort {
        Effort::Quick => "quick",
        Effort::Full => "full",
    };
    println!("compressing the page");
    run_compressor(root, effort, &files)
}

/// Runs the program in `web/builder/compressor` in this mode.
pub(crate) fn run_compressor(root: &Path, mode: &str, files: &[PathBuf]) -> Result<()> {
    let mut compressor = cargo(root);
    compressor.args(["run", "--locked", "--manifest-path", "web/builder/compressor/Cargo.toml"]);
    compressor.arg("--target-dir").arg(target_folder(root)?.join("tool"));
    compressor.args(["--", mode]);
    for file in files {
        // The compressor runs in `root`, which need not be the current folder.
        compressor.arg(path::absolute(file)?);
    }
    let status = compressor.status().context("cargo does not start")?;
    ensure!(status.success(), "the page cannot be compressed: {status}");
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::io::read_to_string;
    use std::{env, fs, process};

    use super::{Effort, compress_all};
    use crate::root;

    #[test]
    fn a_file_gets_copies_with_the_same_content_if_they_are_smaller() {
        let text = "Five servers keep the same data. ".repeat(100);
        for effort in [Effort::Quick, Effort::Full] {
            let folder = env::temp_dir().join(format!("mini-raft-compress-{}", process::id()));
            fs::create_dir(&folder).unwrap();
            fs::write(folder.join("long.js"), &text).unwrap();
            fs::write(folder.join("short.js"), "1").unwrap();
            compress_all(&root(), &folder, effort).unwrap();

            let open = |name| fs::File::open(folder.join(name)).unwrap();
            assert_eq!(read_to_string(brotli::Decompressor::new(open("long.js.br"), 4096)).unwrap(), text);
            assert_eq!(read_to_string(flate2::read::GzDecoder::new(open("long.js.gz"))).unwrap(), text);
            assert_eq!(fs::read_dir(&folder).unwrap().count(), 4);
            fs::remove_dir_all(folder).unwrap();
        }
    }

    #[test]
    fn the_pages_of_the_questions_get_no_copies() {
        let folder = env::temp_dir().join(format!("mini-raft-compress-questions-{}", process::id()));
        fs::create_dir_all(folder.join("questions/de")).unwrap();
        let names = ["index.html", "questions/style.css", "questions/why.html", "questions/de/why.html"];
        for name in names {
            fs::write(folder.join(name), "Raft ".repeat(100)).unwrap();
        }
        compress_all(&root(), &folder, Effort::Quick).unwrap();

        for ending in ["br", "gz"] {
            let copied = names.map(|name| folder.join(name).with_added_extension(ending).exists());
            assert_eq!(copied, [true, true, false, false]);
        }
        fs::remove_dir_all(folder).unwrap();
    }
}
