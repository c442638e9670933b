//! The list of the common questions, and its search.

use leptos::prelude::*;
use mini_raft_course::faq::{Entry, headings};
use mini_raft_presenter::i18n::translate;
use mini_raft_presenter::links::fragment;
use mini_raft_presenter::msg::{Msg, Unit};
use mini_raft_presenter::panels::faq::search::{Hit, Search};
use mini_raft_presenter::text::glossary;
use mini_raft_presenter::{t, tr};
use web_sys::KeyboardEvent;

use crate::browser;
use crate::panels::course::use_open_lesson;
use crate::panels::rules::use_open_counterexample;
use crate::state::{use_dialogs, use_dispatcher};
use crate::ui::sentence;

/// The search field and the closest results. Enter opens the first one. Without results, all questions are listed.
#[component]
pub(super) fn SearchableList() -> impl IntoView {
    let query = RwSignal::new(String::new());
    // While somebody spells a Chinese word, the field holds Latin letters that are not meant as a query.
    let is_composing = RwSignal::new(false);
    let search = Search::default();
    let found = Memo::new(move |_| match search.find(&query.read()) {
        Some(hits) if hits.is_empty() && is_composing.get() => None,
        found => found,
    });
    let open = use_open_hit();
    let open_best = move |event: KeyboardEvent| {
        if event.key() == "Enter"
            && let Some(hits) = found.get_untracked()
            && let Some(first) = hits.first()
        {
            // The key must not press the button to which the focus returns.
            event.prevent_default();
            open(first);
        }
    };
    let results = move || match found.get() {
        Some(hits) if !hits.is_empty() => list(hits),
        _ => all_questions(),
    };
    browser::focus_once_drawn(".faq-search input");
    view! {
        <div class="faq-search" role="search">
            <input
                type="text"
                enterkeyhint="go"
                autocomplete="off"
                autocapitalize="off"
                maxlength="1000"
                aria-label=t!("Search the questions")
                placeholder=t!("Type a word, such as “split brain”")
                bind:value=query
                on:keydown=open_best
                on:compositionstart=move |_| is_composing.set(true)
                on:compositionend=move |_| is_composing.set(false)
            />
            <p class="note" role="status">{move || status(found.get().as_deref())}</p>
        </div>
        <div class="dialog-body faq-list">{results}</div>
    }
}

fn status(found: Option<&[Hit]>) -> String {
    match found {
        None => String::new(),
        Some([]) => tr!("We found no answer to that."),
        Some(hits) => tr!("Closest results ({count})", count = hits.len()),
    }
}

fn all_questions() -> AnyView {
    let mut sections = Vec::new();
    for heading in headings().iter().filter(|heading| !heading.questions.is_empty()) {
        let questions = heading.questions.iter().map(Hit::Question).collect();
        sections.push(view! { <h3>{translate(&heading.title)}</h3>{list(questions)} });
    }
    sections.into_any()
}

fn list(hits: Vec<Hit>) -> AnyView {
    let items = hits.into_iter().map(|hit| view! { <li>{item(hit)}</li> });
    view! { <ul class="items">{items.collect_view()}</ul> }.into_any()
}

/// A button that opens a question, a lesson or a counterexample, or the definition of a term.
fn item(hit: Hit) -> AnyView {
    let label = match hit.clone() {
        Hit::Question(entry) => sentence(translate(&entry.ask)),
        Hit::Lesson { number, title } => {
            view! { <span class="note">{tr!("Lesson {number}")}</span>" "{title} }.into_any()
        }
        Hit::Rule { question, .. } => {
            view! { <span class="note">{t!("Break it")}</span>" "{question} }.into_any()
        }
        Hit::Term(term) => {
            let meaning = sentence(glossary::meaning(term));
            return view! { <dl class="box faq-term" tabindex="-1"><dt>{glossary::name(term)}</dt><dd>{meaning}</dd></dl> }.into_any();
        }
    };
    let open = use_open_hit();
    view! { <button type="button" on:click=move |_| open(&hit)>{label}</button> }.into_any()
}

/// Returns a function that closes the dialog and shows a result. A definition is already in the list, so
/// it only gets the focus: a screen reader then reads it, and a phone puts its keyboard away.
fn use_open_hit() -> impl Fn(&Hit) + Copy + 'static {
    let open_question = use_open_question();
    let open_lesson = use_open_lesson();
    let open_counterexample = use_open_counterexample();
    let dialogs = use_dialogs();
    move |hit| match hit {
        Hit::Question(entry) => {
            dialogs.close();
            open_question(entry);
        }
        Hit::Lesson { number, .. } => {
            dialogs.close();
            open_lesson(Unit::Lesson(*number));
        }
        Hit::Rule { name, .. } => open_counterexample(&[*name]),
        Hit::Term(_) => browser::focus_once_drawn(".faq-term"),
    }
}

/// Returns a function that shows the answer to a question.
pub(super) fn use_open_question() -> impl Fn(&Entry) + Copy + 'static {
    let dispatcher = use_dispatcher();
    move |entry| {
        let mut link = fragment::faq_link(&entry.id);
        if browser::prefers_reduced_motion() {
            let (_, key_moment) = entry.span();
            link += &format!("&t={}", key_moment.0);
        }
        dispatcher.send(Msg::OpenLink(link));
        browser::focus_once_drawn("#faq-question");
    }
}
