//! Writes compressed copies of the page's files, so that a server need not compress while it answers.

use std::fs;
use std::io::Write;
use std::path::Path;

use anyhow::{Context, Result};
use flate2::Compression;
use flate2::write::GzEncoder;

use crate::effort::Effort;
use crate::files::files_in;
use crate::questions::is_question_page;

/// Writes `NAME.br` and `NAME.gz` beside each file in `folder`, unless they would be no smaller than the file.
///
/// Brotli is smaller, but browsers accept it only over HTTPS and from localhost.
pub(crate) fn compress_all(folder: &Path, effort: Effort) -> Result<()> {
    for file in files_in(folder)? {
        // These pages are small and many, and some hosts limit the number of files in an upload.
        if is_question_page(folder, &file) {
            continue;
        }
        let content = fs::read(&file).with_context(|| format!("{} cannot be read", file.display()))?;
        for (ending, compressed) in [("br", brotli(&content, effort)?), ("gz", gzip(&content, effort)?)] {
            if compressed.len() < content.len() {
                let copy = file.with_added_extension(ending);
                fs::write(&copy, compressed)
                    .with_context(|| format!("{} cannot be written", copy.display()))?;
            }
        }
    }
    Ok(())
}

fn brotli(content: &[u8], effort: Effort) -> Result<Vec<u8>> {
    // The highest quality, 11, takes more than twice as long.
    let quality = match effort {
        Effort::Quick => 1,
        Effort::Full => 10,
    };
    Ok(mini_raft_brotli::compress(content, quality)?)
}

fn gzip(content: &[u8], effort: Effort) -> Result<Vec<u8>> {
    let level = match effort {
        Effort::Quick => Compression::fast(),
        Effort::Full => Compression::best(),
    };
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(content)?;
    Ok(encoder.finish()?)
}

#[cfg(test)]
mod tests {
    use std::io::read_to_string;
    use std::{env, fs, process};

    use super::{Effort, compress_all};

    #[test]
    fn a_file_gets_copies_with_the_same_content_if_they_are_smaller() {
        let text = "Five servers keep the same data. ".repeat(100);
        for effort in [Effort::Quick, Effort::Full] {
            let folder = env::temp_dir().join(format!("mini-raft-compress-{}", process::id()));
            fs::create_dir(&folder).unwrap();
            fs::write(folder.join("long.js"), &text).unwrap();
            fs::write(folder.join("short.js"), "1").unwrap();
            compress_all(&folder, effort).unwrap();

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
        compress_all(&folder, Effort::Quick).unwrap();

        for ending in ["br", "gz"] {
            let copied = names.map(|name| folder.join(name).with_added_extension(ending).exists());
            assert_eq!(copied, [true, true, false, false]);
        }
        fs::remove_dir_all(folder).unwrap();
    }
}
