//! Gives the loading screen the titles of the lessons and the common questions. `web/assets/start.js` shows the one that
//! the link opens, while the program is on its way.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::files::read;
use crate::html::{insert_at, json_for_script};
use crate::questions::{lesson_titles, read_headings};

/// The comment in `index.html` that marks the place of the titles.
const MARKER: &str = "<!-- The titles of the lessons and the questions come here";
/// The file with the table `SUBJECTS`, which has a row for each built-in lesson.
const LIBRARY: &str = "core/course/src/lesson/library.rs";

/// Adds the titles to the page, in English. The script finds their translations in the catalogue of its language.
pub(crate) fn add_titles(root: &Path, html: &mut String) -> Result<()> {
    let titles = json_for_script(&json!({ "lessons": lessons(root)?, "questions": questions(root)? }));
    insert_at(html, MARKER, &format!("<script id=\"titles\" type=\"application/json\">{titles}</script>"))
}

fn lessons(root: &Path) -> Result<Vec<Value>> {
    let titles = lesson_titles(root)?;
    let source = read(&root.join(LIBRARY))?;
    let subjects = subjects(&source).with_context(|| format!("SUBJECTS in {LIBRARY} cannot be read"))?;
    let mut lessons = Vec::new();
    for (number, subject) in subjects {
        let title = titles.get(&number).with_context(|| format!("lessons/ has no lesson {number}"))?;
        lessons.push(json!({ "number": number, "title": title, "subject": subject }));
    }
    Ok(lessons)
}

/// Returns the number and the subject of each lesson. This reads the table as text, because depending on the course's
/// crate would compile the simulator too.
fn subjects(source: &str) -> Result<Vec<(u64, &str)>> {
    let (_, rest) = source.split_once("const SUBJECTS").context("the table is missing")?;
    let (table, _) = rest.split_once("];").context("the table has no end")?;
    ensure!(!table.contains('\\'), "write its strings without escapes");
    // Every other piece stands between quotes.
    let mut strings = table.split('"').skip(1).step_by(2);
    let mut subjects = Vec::new();
    while let Some(stem) = strings.next() {
        let number = stem.split_once('_').and_then(|(number, _)| number.parse().ok());
        let number = number.with_context(|| format!("{stem:?} is not the name of a lesson's file"))?;
        let subject = strings.next().with_context(|| format!("{stem:?} has no subject"))?;
        subjects.push((number, subject));
    }
    ensure!(!subjects.is_empty(), "the table has no strings");
    Ok(subjects)
}

fn questions(root: &Path) -> Result<Vec<Value>> {
    let headings = read_headings(root)?;
    let questions = headings.iter().flat_map(|heading| &heading.questions);
    Ok(questions.map(|question| json!({ "id": question.id, "ask": question.ask })).collect())
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::{add_titles, lesson_titles, lessons, read, subjects};
    use crate::root;

    #[test]
    fn every_lesson_is_listed_under_the_number_of_its_link() {
        let lessons = lessons(&root()).unwrap();
        assert_eq!(lessons.len(), lesson_titles(&root()).unwrap().len());
        for (position, lesson) in lessons.iter().enumerate() {
            assert_eq!(lesson["number"], position);
        }
    }

    #[test]
    fn a_row_of_subjects_may_take_several_lines() {
        let source = "const SUBJECTS: &[(&str, &str)] = &[(\"00_why\", t!(\"a, b\")),\n(\n\"12_x\",\nt!(\"c\"),\n)];\"d\"";
        assert_eq!(subjects(source).unwrap(), [(0, "a, b"), (12, "c")]);
    }

    #[test]
    fn a_table_of_subjects_that_is_not_understood_is_reported() {
        for (table, expected) in [
            ("&[];", "has no strings"),
            (r#"&[("00_why", WHY)];"#, "has no subject"),
            (r#"&[("00_why", WHY), ("01_x", "a"), ("02_y", "b")];"#, "not the name of a lesson's file"),
            (r#"&[("00_why", "a \"b\"")];"#, "without escapes"),
        ] {
            let error = subjects(&format!("const SUBJECTS = {table}")).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }

    /// Every visitor downloads it before the program, although only those on a slow line see it.
    #[test]
    fn the_text_of_the_loading_screen_stays_under_5_kb_with_gzip() {
        let mut html = read(&root().join("index.html")).unwrap();
        add_titles(&root(), &mut html).unwrap();
        let (_, rest) = html.split_once("<section class=\"loading-reading\">").unwrap();
        let (reading, _) = rest.split_once("</section>").unwrap();
        assert!(reading.contains("id=\"titles\""), "{reading}");

        let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
        gzip.write_all(reading.as_bytes()).unwrap();
        let bytes = gzip.finish().unwrap().len();
        println!("{bytes} bytes with gzip");
        assert!(bytes < 5_000, "it has {bytes} bytes");
    }
}
