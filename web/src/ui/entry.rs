//! The one picture of a log entry.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::graphics::entry::{Attribute, EntryView, Mark, key_and_value};
use mini_raft_presenter::{t, tr};
use web_sys::Element;

use super::{Term, around};

/// The number of attributes that an entry has from the start: `translate` and `class`.
const FIXED_ATTRIBUTES: u32 = 2;

/// An entry. The CSS property `--entry` of any ancestor is its size.
#[component]
pub fn Entry(
    /// What it shows.
    #[prop(into)]
    view: Signal<EntryView>,
) -> impl IntoView {
    let element = NodeRef::<html::Span>::new();
    // One effect sets all attributes that have changed. A jump in time changes every entry, and an effect for each
    // attribute would take most of the time of the jump.
    Effect::new(move |before: Option<Vec<Attribute>>| {
        let Some(element) = element.get() else { return Vec::new() };
        let before = before.unwrap_or_default();
        let mut attributes = view.read().attributes();
        attributes.extend(tags(&view.read()));
        // In a list without keys, a new entry takes over the element of another one, with its attributes.
        if before.is_empty() && element.get_attribute_names().length() > FIXED_ATTRIBUTES {
            for (name, _) in attributes.iter().filter(|(_, value)| value.is_none()) {
                let _ = element.remove_attribute(name);
            }
        }
        update_attributes(&element, &before, &attributes);
        attributes
    });
    view! {
        <span translate="no" class="entry" node_ref=element>
            <small>{move || view.read().term_text()}</small>
            " "
            <span>{move || label(&view.read())}</span>
        </span>
    }
    .into_any()
}

/// Sets the attributes that have changed. `before` has the same names in the same order, or is empty for a new element.
pub fn update_attributes(element: &Element, before: &[Attribute], attributes: &[Attribute]) {
    for (position, (name, value)) in attributes.iter().enumerate() {
        let is_unchanged = before.get(position) == attributes.get(position);
        if is_unchanged || (before.is_empty() && value.is_none()) {
            continue;
        }
        // These fail only for an invalid name.
        let _ = match value {
            Some(value) => element.set_attribute(name, value),
            None => element.remove_attribute(name),
        };
    }
}

fn label(entry: &EntryView) -> AnyView {
    if !entry.is_split || entry.is_noop {
        return entry.label.to_string().into_any();
    }
    let (key, value) = key_and_value(&entry.label);
    // An empty text would become a space, and scripts read the text.
    let key = (!key.is_empty()).then(|| key.to_owned());
    let digits = entry.term_text().len().to_string();
    view! { <span class="entry-key" style=("--term-digits", digits)>{key}</span><span class="entry-value">{value.to_owned()}</span> }.into_any()
}

/// Returns the words that the style sheet may write above an entry, and the same for a narrow one.
fn tags(entry: &EntryView) -> [Attribute; 2] {
    let tag = if entry.is_skipped { Some(t!("skipped")) } else { entry.is_unsynced.then(ram) };
    let short = entry.is_skipped.then(|| tr!("short for skipped" => "skip"));
    [("data-tag", tag.map(str::to_owned)), ("data-short-tag", short)]
}

/// Returns the tag of an entry that is not on disk yet.
pub fn ram() -> &'static str {
    // Translators: a tiny tag on an entry that is only in memory.
    t!("RAM")
}

/// Says what a filled entry is. `committed` is the word for that which the student knows.
pub fn known_as(committed: &'static str) -> AnyView {
    // Translators: {committed} is "committed" or "final".
    around(t!("known as {committed}"), view! { <Term id="commit">{committed}</Term> })
}

/// A log of which only the terms matter.
#[component]
pub fn Terms(
    /// The terms of its entries, separated by spaces. Another sign stands for a missing entry.
    #[prop(into)]
    terms: String,
) -> impl IntoView {
    view! { <span class="entries">{terms.split(' ').map(entry_of_term).collect_view()}</span> }.into_any()
}

fn entry_of_term(term: &str) -> impl IntoView + use<> {
    let view = match term.parse() {
        Ok(term) => EntryView::new(term, Mark::Plain),
        Err(_) => EntryView { label: term.into(), ..EntryView::default() },
    };
    view! { <Entry view/> }
}

/// The items of a legend for the entries of a server's log.
#[component]
pub fn EntryKey() -> impl IntoView {
    view! {
        <li><i class="entry" data-look="committed"></i><span>{known_as(t!("committed"))}</span></li>
        <li><i class="entry" data-look="open"></i>{t!("legend" => "not yet")}</li>
        <li><i class="entry" data-unsynced="" data-tag=ram()></i><Term id="sync">{t!("not on disk")}</Term></li>
    }
    .into_any()
}
