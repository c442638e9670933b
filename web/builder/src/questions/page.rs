//! What surrounds the content of every page: its head, its top bar, and the way its links are written.

use super::content::{ABOUT_SITE, Content, LIST_TITLE};
use super::{LIST, Site, folder_of};
use crate::files::integrity;
use crate::html::escaped;
use crate::languages::Language;
use crate::preview::picture_tag;

/// The only script. It applies the theme that the reader has chosen on the front page.
///
/// It follows the style sheet, so the browser gets that before the frame's large download begins.
const SCRIPT: &str = "const { dataset } = document.documentElement; dataset.theme = 'auto'; \
    try { dataset.theme = localStorage['mini-raft.theme'] || 'auto'; } catch {}";

/// One page in one language.
#[derive(Clone, Copy)]
pub(super) struct Page<'a> {
    pub(super) site: &'a Site<'a>,
    pub(super) language: &'a Language,
    /// The id of its question, or [`LIST`].
    pub(super) id: &'a str,
}

impl Page<'_> {
    pub(super) fn html(&self, content: &Content) -> String {
        format!(
            include_str!("page.html"),
            tag = self.language.tag,
            policy = policy(),
            title = content.title,
            description = self.plain_words(content.description),
            published =
                self.site.addresses.page.map(|address| self.published_tags(address)).unwrap_or_default(),
            up = self.path_to_front(),
            style = self.site.style,
            script = SCRIPT,
            front = self.link_to_front("view=play"),
            about = self.words(ABOUT_SITE),
            list = self.link_to(LIST),
            list_title = self.words(LIST_TITLE),
            languages = self.language_links(),
            main = content.main,
            remark = escaped(&self.language.remark),
        )
    }

    /// Returns the path of this page, from the front page.
    pub(super) fn path(&self) -> String {
        format!("{}/{}.html", folder_of(self.language), self.id)
    }

    /// All links are relative, so that the site works under any path.
    fn path_to_front(&self) -> &'static str {
        if self.language.is_english() { "../" } else { "../../" }
    }

    /// Returns the address of the front page. It names the file, because some hosts have no index for a folder.
    pub(super) fn front_page(&self) -> String {
        format!("{}index.html", self.path_to_front())
    }

    /// Returns the link to another page in this language.
    pub(super) fn link_to(&self, id: &str) -> String {
        format!("{}{}", self.path_to_front(), Page { id, ..*self }.path())
    }

    /// Returns the link that opens this fragment of the front page, as HTML. Like a shared link, it does not name English.
    pub(super) fn link_to_front(&self, fragment: &str) -> String {
        let link = format!("{}#{fragment}", self.front_page());
        if self.language.is_english() { link } else { format!("{link}&amp;lang={}", self.language.tag) }
    }

    /// Translates a text into the content of an element. One that stays English says so, for screen readers.
    pub(super) fn words(&self, english: &str) -> String {
        match self.language.translation(english) {
            Some(words) => with_bold(words, escaped),
            None => format!("<span lang=\"en\">{}</span>", with_bold(english, escaped)),
        }
    }

    /// Translates a text into the value of an attribute.
    pub(super) fn plain_words(&self, english: &str) -> String {
        escaped(&self.language.translation(english).unwrap_or(english).replace("**", "").replace("\n\n", " "))
    }

    /// Returns the links to this page in the other languages.
    fn language_links(&self) -> String {
        let up = self.path_to_front();
        let mut links = String::new();
        for language in self.site.languages.iter().filter(|other| other.tag != self.language.tag) {
            let path = Page { language, ..*self }.path();
            let name = escaped(&language.name);
            links += &format!(r#"<a href="{up}{path}" lang="{}" translate="no">{name}</a>"#, language.tag);
        }
        links
    }

    /// Returns the elements that need the site's whole address.
    fn published_tags(&self, address: &str) -> String {
        let own = self.path();
        let mut tags = vec![
            picture_tag(address),
            format!(r#"<meta property="og:url" content="{address}{own}" />"#),
            format!(r#"<link rel="canonical" href="{address}{own}" />"#),
        ];
        for language in self.site.languages {
            let path = Page { language, ..*self }.path();
            let tag = &language.tag;
            tags.push(format!(r#"<link rel="alternate" hreflang="{tag}" href="{address}{path}" />"#));
            if language.is_english() {
                tags.push(format!(r#"<link rel="alternate" hreflang="x-default" href="{address}{path}" />"#));
            }
        }
        tags.join("\n    ")
    }
}

/// Returns the Content-Security-Policy. The front page keeps its own in the frame.
fn policy() -> String {
    [
        "default-src 'none'",
        &format!("script-src '{}'", integrity(SCRIPT)),
        "style-src 'self'",
        "img-src 'self'",
        "frame-src 'self'",
        "base-uri 'none'",
        "form-action 'none'",
    ]
    .join("; ")
}

/// Returns a text as HTML, in which the words between `**` are bold. `to_html` converts the pieces.
pub(super) fn with_bold(text: &str, mut to_html: impl FnMut(&str) -> String) -> String {
    let mut html = String::new();
    let mut rest = text;
    while let Some((before, opened)) = rest.split_once("**")
        && let Some((bold, after)) = opened.split_once("**")
    {
        html += &format!("{}<b>{}</b>", to_html(before), to_html(bold));
        rest = after;
    }
    html + &to_html(rest)
}
