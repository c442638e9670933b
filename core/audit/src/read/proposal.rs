//! Finds likely names for the fields that cannot be read. A saved mapping is believed, so a doubtful name is left blank.

use super::json::Json;
use super::names::{self, Field, mentions, plain};
use super::shown;

/// How many fields of an object are looked at.
const NAMES_MAX: usize = 20;

/// The fields that a message or an entry lacks.
pub(crate) struct Unreadable {
    /// What is missing, and what is there instead.
    pub(crate) problem: String,
    pub(super) proposals: Vec<(&'static Field, Proposal)>,
}

/// What a mapping should probably say about a field.
pub(super) enum Proposal {
    Name(String),
    /// Some field could be it, but the names do not say which.
    Unknown,
    /// No field can be it, so the program seems to leave out what is 0 or false.
    Omitted,
}

impl Unreadable {
    /// `unread` are the fields of `object` that have no meaning yet.
    pub(super) fn new<'a>(
        missing: &[&'static Field],
        object: &Json<'_>,
        unread: impl Iterator<Item = (&'a str, &'a Json<'a>)>,
    ) -> Unreadable {
        let mut paths = paths_of(unread);
        // `term` comes first in a message, and must not take the field of `prev_log_term`.
        let has_term = missing.iter().all(|field| field.name != "term");
        let likely: Vec<_> =
            missing.iter().rev().map(|field| (*field, take_similar(field, has_term, &mut paths))).collect();
        let propose = |(field, name): (&'static Field, Option<String>)| {
            let fitting: Vec<_> = paths.iter().filter(|(_, value)| can_hold(field, value)).collect();
            let is_there = object.fields().iter().any(|(name, _)| field.known.contains(&&*plain(name)));
            let proposal = match (name, &fitting[..]) {
                (Some(name), _) => Proposal::Name(name),
                (None, [(only, _)]) if field.name == "entries" => Proposal::Name(only.clone()),
                (None, []) if !is_there && field.section != "entry" => Proposal::Omitted,
                (None, _) => Proposal::Unknown,
            };
            (field, proposal)
        };
        let list = |names: Vec<String>| if names.is_empty() { "none".to_owned() } else { names.join(", ") };
        let problem = format!(
            "cannot read {} in this {}. Its fields are: {}",
            list(missing.iter().map(|field| field.name.to_owned()).collect()),
            missing.first().map_or("", |field| field.section),
            list(object.fields().iter().take(NAMES_MAX).map(|(name, _)| shown(name)).collect()),
        );
        Unreadable { problem, proposals: likely.into_iter().map(propose).collect() }
    }
}

/// Returns whether a mapping could be proposed for all of these fields.
pub(super) fn finds<'a>(fields: &[&Field], unread: impl Iterator<Item = (&'a str, &'a Json<'a>)>) -> bool {
    let mut paths = paths_of(unread);
    fields.iter().all(|field| take_similar(field, true, &mut paths).is_some())
}

/// Returns the values in these fields and in their objects, each with its path: `PrevLog.Index`.
fn paths_of<'a>(fields: impl Iterator<Item = (&'a str, &'a Json<'a>)>) -> Vec<(String, &'a Json<'a>)> {
    let mut waiting: Vec<_> = fields.map(|(name, value)| (shown(name), name, value)).collect();
    let mut paths = Vec::new();
    while let Some((path, name, value)) = waiting.pop() {
        let inner = value.fields().iter().take(NAMES_MAX);
        waiting.extend(inner.map(|(name, value)| (shown(&format!("{path}.{name}")), &**name, value)));
        paths.extend((name != "type" && !names::is_of_server(&plain(name))).then_some((path, value)));
    }
    paths
}

/// Removes the path whose words describe the field, if there is only one. `has_term` says that the message's own term
/// is not among the paths.
fn take_similar(field: &Field, has_term: bool, paths: &mut Vec<(String, &Json<'_>)>) -> Option<String> {
    let only = |fits: &dyn Fn(&str) -> bool| {
        let mut fitting = (0..paths.len()).filter(|it| can_hold(field, paths[*it].1) && fits(&paths[*it].0));
        fitting.next().filter(|_| fitting.next().is_none())
    };
    // RequestVote and InstallSnapshot name only one entry, so its object need not say "last": `Log.Index`.
    let is_in_entry = |path: &str| {
        path.contains('.')
            && (has_term || plain(path).contains("log"))
            && describes(&format!("last{}", plain(path)), field)
    };
    let position = only(&|path| describes(&plain(path), field)).or_else(|| only(&is_in_entry))?;
    Some(paths.remove(position).0)
}

/// Returns whether a plain name has each word that matters in the name of the field, and none that changes its meaning.
fn describes(name: &str, field: &Field) -> bool {
    let has = |words: &[&str]| mentions(name, words);
    // A length may be one more than an index.
    let is_no_index = has(&["term", "epoch", "len", "num", "count", "size", "next"]);
    let is_of_entry = field.section != "entry" && has(&["pre", "before", "last", "log", "commit"]);
    field.name.split('_').all(|word| match word {
        "prev" => has(&["pre", "before"]),
        "last" if field.section == "install_snapshot" => has(&["last", "includ", "snap", "base"]),
        "last" => has(&["last", "latest"]) && !has(&["commit", "appl"]),
        "index" => has(&["ind", "id", "pos"]) && !is_no_index,
        "commit" => has(&["commit"]) && !is_no_index,
        "term" => has(&["term", "epoch"]) && !(field.name == "term" && is_of_entry),
        "entries" => has(&["entr", "log"]),
        "success" | "granted" => has(&["suc", "grant", "accept", "yes"]) && !has(&["not", "un"]),
        _ => true,
    })
}

fn can_hold(field: &Field, value: &Json<'_>) -> bool {
    match field.name {
        "entries" => matches!(value, Json::List(_)),
        "success" | "vote_granted" => value.flag().is_some(),
        _ => value.number().is_some(),
    }
}
