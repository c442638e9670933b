//! The list of the common questions, and its search.

use leptos::prelude::*;
use mini_raft_course::faq::headings;
use mini_raft_presenter::i18n::translate;
use mini_raft_presenter::links::fragment;
use mini_raft_presenter::msg::{Msg, PlaybackMsg, Unit};
use mini_raft_presenter::panels::faq::search::{Found, Hit, Search};
use mini_raft_presenter::text::glossary;
use mini_raft_presenter::{t, tr, trn};
use web_sys::KeyboardEvent;

use crate::browser;
use crate::panels::course::use_open_lesson;
use crate::state::{use_dialogs, use_dispatcher};
use crate::ui::sentence;

/// The search field and the results that fit. Enter opens the first one. If none fits, the nearest ones stand above
/// all questions, and Enter does nothing.
#[component]
pub(super) fn SearchableList() -> impl IntoView {
    let query = RwSignal::new(String::new());
    // While somebody spells a Chinese word, the field holds Latin letters that are not meant as a query.
    let is_composing = RwSignal::new(false);
    let search = Search::default();
    let found = Memo::new(move |_| match search.find(&query.read()) {
        Found::Nearest(_) if is_composing.get() => Found::NothingAsked,
        found => found,
    });
    let open = use_open_hit();
    let open_best = move |event: KeyboardEvent| {
        if event.key() == "Enter"
            && let Found::Fitting(hits) = found.get_untracked()
        {
            // The key must not press the button to which the focus returns.
            event.prevent_default();
            open(&hits[0]);
        }
    };
    let is_miss = move || matches!(*found.read(), Found::Nearest(_));
    let shows_all = move || !matches!(*found.read(), Found::Fitting(_));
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
            <p class="note" class:is-miss=is_miss role="status">{move || status(&found.read())}</p>
        </div>
        <div class="help-scroll faq-list">
            {move || results(found.get())}
            <Show when=shows_all>{all_questions()}</Show>
        </div>
    }
}

fn status(found: &Found) -> String {
    match found {
        Found::NothingAsked => String::new(),
        Found::Fitting(hits) => {
            let count = hits.len();
            trn!("1 result fits.", "{count} results fit.", count)
        }
        Found::Nearest(hits) if hits.is_empty() => tr!("We found no answer to that."),
        Found::Nearest(_) => tr!("Nothing matches exactly."),
    }
}

fn results(found: Found) -> Option<AnyView> {
    match found {
        Found::Fitting(hits) => Some(list(hits)),
        Found::Nearest(hits) if !hits.is_empty() => Some(
            view! { <div class="faq-nearest"><h3>{t!("These come nearest")}</h3>{list(hits)}</div> }
                .into_any(),
        ),
        Found::Nearest(_) | Found::NothingAsked => None,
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
    view! { <ul>{items.collect_view()}</ul> }.into_any()
}

/// A button that opens a question or a lesson, or the definition of a term.
fn item(hit: Hit) -> AnyView {
    let label = match hit.clone() {
        Hit::Question(entry) => sentence(translate(&entry.ask)),
        Hit::Lesson { number, title } => {
            view! { <span class="note">{tr!("Lesson {number}")}</span>" "{title} }.into_any()
        }
        Hit::Term(term) => {
            let meaning = sentence(glossary::meaning(term));
            return view! { <dl class="faq-term" tabindex="-1"><dt>{glossary::name(term)}</dt><dd>{meaning}</dd></dl> }.into_any();
        }
    };
    let open = use_open_hit();
    view! { <button type="button" on:click=move |_| open(&hit)>{label}</button> }.into_any()
}

/// Returns a function that closes the dialog and shows an answer or a lesson. A definition is already in the list, so
/// it only gets the focus: a screen reader then reads it, and a phone puts its keyboard away.
fn use_open_hit() -> impl Fn(&Hit) + Copy + 'static {
    let dispatcher = use_dispatcher();
    let open_lesson = use_open_lesson();
    let dialogs = use_dialogs();
    move |hit| match hit {
        Hit::Question(entry) => {
            dispatcher.send(Msg::OpenLink(fragment::faq_link(&entry.id)));
            if browser::prefers_reduced_motion() {
                let (_, key_moment) = entry.span();
                dispatcher.send(PlaybackMsg::RunTo { at_us: key_moment.0 });
            }
            dialogs.close();
            browser::focus_once_drawn("#faq-question");
        }
        Hit::Lesson { number, .. } => {
            dialogs.close();
            open_lesson(Unit::Lesson(*number));
        }
        Hit::Term(_) => browser::focus_once_drawn(".faq-term"),
    }
}
