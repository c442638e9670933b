//! Joins all style sheets in `style/` into one, so that a new sheet needs no link in `index.html`.

use std::path::Path;

use anyhow::{Result, ensure};

use crate::files::{files_in, marked_as_utf8, read, write, write_named};
use crate::html::insert_at;

/// The comment in `index.html` that marks the place of the link.
const MARKER: &str = "<!-- The style sheet comes here";
/// The sheets that the panels' sheets build on, and those that override them. Between equally specific rules, the
/// later one wins.
const FIRST: [&str; 3] = ["tokens.css", "base.css", "layout.css"];
const LAST: [&str; 3] = ["embed.css", "projector.css", "handout.css"];

/// Writes the joined sheet into `folder`, and links it in the page there.
pub(crate) fn add_style(root: &Path, folder: &Path) -> Result<()> {
    let name = write_named(folder, "style", "css", &marked_as_utf8(&joined(&root.join("style"))?))?;
    let page = folder.join("index.html");
    let mut html = read(&page)?;
    insert_at(&mut html, MARKER, &format!("<link rel=\"stylesheet\" href=\"./{name}\" />"))?;
    write(&page, &html)
}

/// Returns a sheet for another page than `index.html`: the colours and the basic styles, and then these rules. They may
/// name the layouts.
pub(crate) fn on_basic_style(root: &Path, rules: &str) -> Result<String> {
    let style = root.join("style");
    let mut css = read(&style.join("tokens.css"))? + &read(&style.join("base.css"))?;
    let layouts = read(&style.join("layout.css"))?;
    css.extend(layouts.split_inclusive('\n').filter(|line| line.starts_with("@custom-media ")));
    with_layouts(&compact(&(css + rules)))
}

/// Returns the rules of all sheets in this folder. The panels' sheets come in alphabetical order.
fn joined(style: &Path) -> Result<String> {
    let first = FIRST.map(|name| style.join(name));
    let last = LAST.map(|name| style.join(name));
    let mut panels = files_in(style)?;
    panels.retain(|file| file.extension() == Some("css".as_ref()));
    panels.retain(|sheet| !first.contains(sheet) && !last.contains(sheet));
    // As text, `stage.css` comes before `stage/strip.css`, which builds on it.
    panels.sort_by(|one, other| one.as_os_str().cmp(other.as_os_str()));
    let mut css = String::new();
    for sheet in first.iter().chain(&panels).chain(&last) {
        css += &compact(&read(sheet)?);
    }
    with_layouts(&css)
}

/// Replaces the name of each layout by its query. Browsers do not know the standard's `@custom-media` yet.
fn with_layouts(css: &str) -> Result<String> {
    let layouts: Vec<(&str, &str)> =
        css.lines().filter_map(|line| line.strip_circumfix("@custom-media ", ';')?.split_once(' ')).collect();
    let mut rules = String::new();
    for line in css.lines().filter(|line| !line.starts_with("@custom-media ")) {
        let mut line = line.to_owned();
        if line.starts_with("@media ") {
            for (name, query) in &layouts {
                line = line.replace(&format!("({name})"), &format!("({query})"));
            }
            ensure!(!line.contains("(--"), "style/layout.css does not name the layout in `{line}`");
        }
        rules += &(line + "\n");
    }
    Ok(rules)
}

/// Returns a style sheet without its comments, its indentation and its empty lines.
fn compact(css: &str) -> String {
    let mut parts = css.split("/*");
    let mut rules = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        if let Some((_comment, after)) = part.split_once("*/") {
            rules += after;
        }
    }
    rules.lines().map(str::trim).filter(|line| !line.is_empty()).flat_map(|line| [line, "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use std::{env, fs, process};

    use super::{FIRST, LAST, joined, with_layouts};

    #[test]
    fn a_layout_is_named_once() {
        let css = "@custom-media --low (height <= 560px);\n@media not (--low) {\ntop: var(--low);\n}\n";
        assert_eq!(with_layouts(css).unwrap(), "@media not ((height <= 560px)) {\ntop: var(--low);\n}\n");
        assert!(with_layouts("@media (--low) {\n}\n").is_err());
    }

    #[test]
    fn the_sheets_of_panels_come_between_the_shared_ones_and_lose_their_comments() {
        let style = env::temp_dir().join(format!("mini-raft-style-{}", process::id()));
        fs::create_dir_all(style.join("stage")).unwrap();
        let names = [&FIRST[..], &["author.css", "stage.css", "stage/strip.css"], &LAST].concat();
        for name in names.iter().chain(&[".stage.css.swp"]) {
            fs::write(style.join(name), format!("/* Why. */\n\n  {name}\n")).unwrap();
        }
        assert_eq!(joined(&style).unwrap(), names.join("\n") + "\n");
        fs::remove_dir_all(style).unwrap();
    }
}
