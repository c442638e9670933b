//! Prepares a page for publication: adds its scripts, its style sheet, a strict Content-Security-Policy, the worker that
//! makes the page work offline, and the pages of the common questions.

use std::path::Path;
use std::{env, fs};

use anyhow::{Context, Result};

use crate::files::{files_in, fingerprint, integrity, read, write, write_named};
use crate::html::{insert_at, tags, without_comments};
use crate::languages::FILE_PREFIX;
use crate::preview::{ADDRESS, PICTURE, add_picture, folder_address};
use crate::program::add_program;
use crate::questions::{Addresses, add_questions};
use crate::style::add_style;

/// The comment in `index.html` that marks the place of the policy. It comes early, so that the policy covers everything
/// after it.
const POLICY_MARKER: &str = "<!-- The Content-Security-Policy comes here";

/// Who will open a page, which decides whether it works offline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// A host or a node serves the page. It has the offline worker.
    Publication,
    /// `make serve` or `trunk serve` does. The page has no worker, and removes one that it finds.
    Development,
}

/// Finishes the page in `folder`, which trunk or [`crate::build`] has built.
pub(crate) fn finish(root: &Path, folder: &Path, repository: Option<&str>, purpose: Purpose) -> Result<()> {
    add_style(root, folder)?;
    add_program(root, folder, repository)?;
    add_offline_script(root, folder, purpose)?;
    let page = folder.join("index.html");
    let mut html = add_policy(read(&page)?)?;
    let address = folder_address(env::var(ADDRESS).ok().as_deref())?;
    add_picture(&mut html, address.as_deref(), root, folder)?;
    write(&page, &without_comments(&html))?;
    if purpose == Purpose::Publication {
        write_offline_worker(root, folder)?;
    }
    // These come after the worker, which would download them all for every visitor.
    add_questions(root, folder, Addresses { page: address.as_deref(), repository })
}

/// Whether this page has the script with which `trunk serve` reloads it.
pub(crate) fn is_for_trunk_serve(html: &str) -> bool {
    html.contains("__TRUNK_ADDRESS__")
}

/// Adds the script that starts the offline worker, or the one that removes it.
///
/// Call this after [`add_program`], which makes every script that it finds a part of a saved file.
pub(crate) fn add_offline_script(root: &Path, folder: &Path, purpose: Purpose) -> Result<()> {
    let source = match purpose {
        Purpose::Publication => "web/offline/register.js",
        Purpose::Development => "web/offline/unregister.js",
    };
    let name = write_named(folder, "offline", "js", &read(&root.join(source))?)?;
    let script = format!("<script type=\"module\" src=\"./{name}\"></script>\n  </head>");
    let page = folder.join("index.html");
    write(&page, &read(&page)?.replacen("</head>", &script, 1))
}

/// Adds the policy. It allows inline scripts, such as the one that starts the wasm, by their hashes.
fn add_policy(mut html: String) -> Result<String> {
    if is_for_trunk_serve(&html) {
        println!(
            "no Content-Security-Policy: trunk changes its script for reloading while it serves the page"
        );
        return Ok(html);
    }
    let inline = tags(&html, "script").into_iter().filter(|script| script.attribute("src").is_none());
    let hashes: String = inline
        .filter_map(|script| html[script.span.end..].split_once("</script>"))
        .map(|(text, _)| format!(" '{}'", integrity(text)))
        .collect();
    let policy = [
        "default-src 'none'",
        &format!("script-src 'self' 'wasm-unsafe-eval'{hashes}"),
        "style-src 'self'",
        // The page draws a picture of the stage from a blob.
        "img-src 'self' blob:",
        "font-src 'self'",
        "connect-src 'self'",
        "worker-src 'self'",
        "manifest-src 'self'",
        "base-uri 'none'",
        "form-action 'none'",
    ]
    .join("; ");
    let meta = format!("<meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\" />");
    insert_at(&mut html, POLICY_MARKER, &meta)?;
    Ok(html)
}

/// Writes `sw.js`, the worker that caches the files that are in the folder at this point.
fn write_offline_worker(root: &Path, folder: &Path) -> Result<()> {
    let mut files = files_in(folder)?;
    // Only chat programs fetch that picture.
    files.retain(|file| !file.ends_with(PICTURE));
    files.sort();
    let mut contents = Vec::new();
    let mut names = Vec::new();
    let mut languages = Vec::new();
    for file in &files {
        let content = fs::read(file)?;
        let name = file.strip_prefix(folder)?.to_str().context("a file's name is not UTF-8")?;
        let list = if name.starts_with(FILE_PREFIX) { &mut languages } else { &mut names };
        list.push(format!("[\"./{name}\",\"{}\"]", integrity(&content)));
        contents.extend(content);
    }
    let worker = read(&root.join("web/offline/sw.js"))?
        .replace("const FILES = []", &format!("const FILES = [{}]", names.join(",")))
        .replace("const LANGUAGES = []", &format!("const LANGUAGES = [{}]", languages.join(",")))
        .replace("const FINGERPRINT = \"\"", &format!("const FINGERPRINT = \"{}\"", fingerprint(&contents)));
    write(&folder.join("sw.js"), &worker)
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;
    use std::{env, fs, process};

    use super::{Purpose, finish, read};
    use crate::root;

    const BUILT: &str = "<html><head>\n<!-- The Content-Security-Policy comes here. -->\n\
        <!-- The scripts that start the program come here. -->\n\
        <!-- The style sheet comes here. -->\n\
        <script type=\"module\">start()</script>\n<script src=\"./one-file-1.js\"></script>\n</head>\n\
        <!-- The titles of the lessons and the questions come here. -->\n\
        <!-- The recorded beginning of Play comes here. --></html>\n";

    /// Returns the folder of a small page that is finished for this purpose.
    fn finished_page(purpose: Purpose) -> PathBuf {
        let folder = env::temp_dir().join(format!("mini-raft-page-builder-{purpose:?}-{}", process::id()));
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("index.html"), BUILT).unwrap();
        fs::write(folder.join("mini-raft-web_bg.wasm"), [0; 1000]).unwrap();
        fs::write(folder.join("mini-raft-web.js"), "").unwrap();
        fs::write(folder.join("one-file-1.js"), "start()").unwrap();
        finish(&root(), &folder, Some("https://example.org/me/raft"), purpose).unwrap();
        folder
    }

    #[test]
    fn a_page_for_development_removes_the_worker_and_keeps_that_script_out_of_a_saved_file() {
        let folder = finished_page(Purpose::Development);
        assert!(!folder.join("sw.js").exists());
        let html = read(&folder.join("index.html")).unwrap();
        let (_, rest) = html.split_once("<script type=\"module\" src=\"./").unwrap();
        let (script, _) = rest.split_once('"').unwrap();
        assert!(read(&folder.join(script)).unwrap().contains(".unregister()"));
        assert_eq!(html.matches(script).count(), 1, "{html}");
        fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn a_finished_page_has_one_style_sheet_a_policy_and_a_worker_that_knows_every_file() {
        let folder = finished_page(Purpose::Publication);
        let folder = folder.as_path();
        let mut names: Vec<String> = fs::read_dir(folder)
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        let languages = Vec::from_iter(names.extract_if(.., |name| name.starts_with("language-")));
        names.retain(|name| name != "questions");
        names.sort();
        let [_, _, _, _, _, _, style, worker] = &names[..] else { panic!("{names:?}") };
        assert_eq!(worker, "sw.js");

        let html = read(&folder.join("index.html")).unwrap();
        assert!(html.contains(&format!("<link rel=\"stylesheet\" href=\"./{style}\" />")), "{html}");
        // The hash of `start()`, by `openssl dgst -sha256 -binary | base64`.
        assert!(html.contains("'sha256-DIm7WJS6ZKDYe5qFLPy+h4JFI9Bol5QmYC57mt3Fb00='"), "{html}");
        assert!(html.contains("data-program=\"./mini-raft-web_bg.wasm\" data-bytes=\"1000\""), "{html}");
        assert!(html.contains("data-repository=\"https://example.org/me/raft\""), "{html}");
        assert!(!html.contains("<!--"), "{html}");

        let worker = read(&folder.join(worker)).unwrap();
        for name in &names[..names.len() - 1] {
            assert!(worker.contains(&format!("[\"./{name}\",\"sha256-")), "{name} in {worker}");
        }
        assert!(
            worker.contains("1.js\",\"sha256-DIm7WJS6ZKDYe5qFLPy+h4JFI9Bol5QmYC57mt3Fb00=\"]"),
            "{worker}"
        );
        assert!(folder.join("questions/index.html").exists());
        assert!(!worker.contains("[\"./questions"), "{worker}");
        let (in_advance, on_demand) = worker.split_once("const LANGUAGES").unwrap();
        assert!(!languages.is_empty());
        for name in languages {
            assert!(
                html.contains(&name) && on_demand.contains(&name) && !in_advance.contains(&name),
                "{name}"
            );
        }
        assert!(!worker.contains("FINGERPRINT = \"\""), "{worker}");
        fs::remove_dir_all(folder).unwrap();
    }
}
