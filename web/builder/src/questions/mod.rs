//! Writes a page for each common question, and their list, in each language. Search engines and chat programs can read
//! these pages, and a reader need not wait for the program.
//!
//! Their addresses must not change. `web/presenter/src/links/address.rs`, `web/assets/start.js` and
//! `web/offline/sw.js` know them too.

mod content;
mod page;
mod source;
mod terms;
#[cfg(test)]
mod tests;

use std::path::Path;

use anyhow::Result;

use self::page::Page;
use self::source::{Heading, Question};
pub(crate) use self::source::{lesson_titles, read_headings};
use crate::files::{create_empty, marked_as_utf8, write, write_named};
use crate::languages::{Language, read_languages};
use crate::style::on_basic_style;

const FOLDER: &str = "questions";
/// What the list has in place of a question's id.
const LIST: &str = "index";

/// Where things will be published, as far as the build knows.
#[derive(Clone, Copy)]
pub(crate) struct Addresses<'a> {
    /// The folder of the front page, with a slash at its end.
    pub(crate) page: Option<&'a str>,
    /// The repository, without a slash at its end.
    pub(crate) repository: Option<&'a str>,
}

/// What all pages share.
struct Site<'a> {
    /// English comes first.
    languages: &'a [Language],
    addresses: Addresses<'a>,
    /// The path of the style sheet, from the front page.
    style: String,
}

/// Adds the pages to the front page in `folder`. If its address is known, it adds a sitemap too.
pub(crate) fn add_questions(root: &Path, folder: &Path, addresses: Addresses) -> Result<()> {
    let languages = read_languages(root)?;
    // The folder of English holds the others.
    for language in &languages {
        create_empty(&folder.join(folder_of(language)))?;
    }
    let css = on_basic_style(root, include_str!("page.css"))?;
    let sheet = write_named(&folder.join(FOLDER), "style", "css", &marked_as_utf8(&css))?;
    let site = Site { languages: &languages, addresses, style: format!("{FOLDER}/{sheet}") };

    let pages = all_pages(&site, &read_headings(root)?);
    for (path, html) in &pages {
        write(&folder.join(path), &marked_as_utf8(html))?;
    }
    if let Some(address) = addresses.page {
        let paths = pages.iter().map(|(path, _)| path.as_str());
        write(&folder.join("sitemap.xml"), &sitemap(address, paths))?;
    }
    Ok(())
}

/// Whether `file` is one of the pages that [`add_questions`] writes for the front page in `folder`.
pub(crate) fn is_question_page(folder: &Path, file: &Path) -> bool {
    file.starts_with(folder.join(FOLDER)) && file.extension().is_some_and(|ending| ending == "html")
}

/// Returns the path and the HTML of each page.
fn all_pages(site: &Site, headings: &[Heading]) -> Vec<(String, String)> {
    let questions: Vec<&Question> = headings.iter().flat_map(|heading| &heading.questions).collect();
    let mut pages = Vec::new();
    for language in site.languages {
        let page = Page { site, language, id: LIST };
        pages.push((page.path(), page.html(&content::list(&page, headings))));
        for (position, question) in questions.iter().enumerate() {
            let page = Page { site, language, id: &question.id };
            pages.push((page.path(), page.html(&content::answer(&page, &questions, position))));
        }
    }
    pages
}

/// Lists the front page and these paths for search engines.
fn sitemap<'a>(address: &str, paths: impl Iterator<Item = &'a str>) -> String {
    let mut xml = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    xml += "<urlset xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n";
    for path in [""].into_iter().chain(paths) {
        xml += &format!("<url><loc>{address}{path}</loc></url>\n");
    }
    xml + "</urlset>\n"
}

/// Returns the folder of a language's pages, from the front page.
fn folder_of(language: &Language) -> String {
    if language.is_english() { FOLDER.to_owned() } else { format!("{FOLDER}/{}", language.tag) }
}
