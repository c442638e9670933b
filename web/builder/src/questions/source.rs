//! Reads what the pages need of the questions and the lessons. Using the course's crate for that would compile it twice.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::LIST;
use crate::files::{files_in, read};

const QUESTIONS: &str = "core/course/src/faq/questions.json";
const CITATIONS: &str = "core/course/src/faq/citations.json";

pub(crate) struct Heading {
    pub(super) title: String,
    pub(crate) questions: Vec<Question>,
}

/// A question, in English. `core/course/src/faq/mod.rs` describes the fields.
pub(crate) struct Question {
    pub(crate) id: String,
    pub(crate) ask: String,
    pub(super) answer: String,
    pub(super) link: Option<Link>,
    pub(super) lesson: Option<Lesson>,
    pub(super) has_run: bool,
    pub(super) citations: Vec<Citation>,
}

/// A place that an answer is based on.
pub(super) struct Citation {
    pub(super) work: String,
    pub(super) section: String,
    url: Option<String>,
    /// For our own manual: the path of the file in the repository, with the section's anchor.
    path: Option<String>,
}

impl Citation {
    /// Returns the address of the section, if it is known.
    pub(super) fn link(&self, repository: Option<&str>) -> Option<String> {
        match (repository, &self.path) {
            (Some(repository), Some(path)) => Some(format!("{repository}/blob/HEAD/{path}")),
            _ => self.url.clone(),
        }
    }
}

pub(super) struct Link {
    pub(super) say: String,
    pub(super) fragment: String,
}

pub(super) struct Lesson {
    pub(super) number: u64,
    pub(super) title: String,
}

/// Returns the headings that have questions.
pub(crate) fn read_headings(root: &Path) -> Result<Vec<Heading>> {
    let file = read_json(&root.join(QUESTIONS))?;
    let citations = read_json(&root.join(CITATIONS))?;
    headings_of(&file, &citations, &lesson_titles(root)?)
        .with_context(|| format!("{QUESTIONS} has a mistake"))
}

pub(super) fn headings_of(
    file: &Value,
    citations: &Value,
    lesson_titles: &BTreeMap<u64, String>,
) -> Result<Vec<Heading>> {
    let mut headings = Vec::new();
    for heading in file["headings"].as_array().context("\"headings\" must be a list")? {
        let mut questions = Vec::new();
        for entry in heading["questions"].as_array().into_iter().flatten() {
            let question = question_of(entry, citations, lesson_titles);
            questions.push(question.with_context(|| format!("in the question {}", entry["id"]))?);
        }
        if !questions.is_empty() {
            headings.push(Heading { title: text_of(heading, "title")?, questions });
        }
    }
    Ok(headings)
}

fn question_of(entry: &Value, citations: &Value, lesson_titles: &BTreeMap<u64, String>) -> Result<Question> {
    let id = text_of(entry, "id")?;
    let is_kebab_case =
        !id.is_empty() && id.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
    ensure!(is_kebab_case && id != LIST, "the id names a file: write it in kebab-case, and avoid \"{LIST}\"");
    let mut lesson = None;
    if let Some(number) = entry["lesson"].as_u64() {
        let title = lesson_titles.get(&number).with_context(|| format!("there is no lesson {number}"))?;
        lesson = Some(Lesson { number, title: title.clone() });
    }
    let has_run = entry["run"].is_object();
    let citations = citations_of(&citations[&id]).with_context(|| format!("in {CITATIONS}"))?;
    Ok(Question {
        id,
        ask: text_of(entry, "ask")?,
        answer: text_of(entry, "answer")?,
        link: entry.get("link").map(link_of).transpose()?,
        lesson,
        has_run,
        citations,
    })
}

fn link_of(link: &Value) -> Result<Link> {
    Ok(Link { say: text_of(link, "say")?, fragment: text_of(link, "fragment")? })
}

fn citations_of(list: &Value) -> Result<Vec<Citation>> {
    let mut citations = Vec::new();
    for item in list.as_array().into_iter().flatten() {
        let url = item["url"].as_str().map(str::to_owned);
        let path = item["path"].as_str().map(str::to_owned);
        citations.push(Citation {
            work: text_of(item, "work")?,
            section: text_of(item, "section")?,
            url,
            path,
        });
    }
    ensure!(!citations.is_empty(), "list at least one source under the question's id");
    Ok(citations)
}

/// Returns the title of each lesson, by the number with which its file's name begins.
pub(crate) fn lesson_titles(root: &Path) -> Result<BTreeMap<u64, String>> {
    let mut titles = BTreeMap::new();
    for file in files_in(&root.join("lessons"))? {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        // A sheet of exam questions has the number of the lesson before it.
        if let Some(stem) = name.strip_suffix(".json")
            && let Some((number, subject)) = stem.split_once('_')
            && let Ok(number) = number.parse()
            && subject != "questions"
        {
            let title = text_of(&read_json(&file)?, "title");
            titles.insert(number, title.with_context(|| format!("lessons/{name} has a mistake"))?);
        }
    }
    Ok(titles)
}

fn read_json(file: &Path) -> Result<Value> {
    serde_json::from_str(&read(file)?).with_context(|| format!("{} is not JSON", file.display()))
}

fn text_of(object: &Value, key: &str) -> Result<String> {
    Ok(object[key].as_str().with_context(|| format!("{key:?} must be a text"))?.to_owned())
}
