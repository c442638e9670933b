//! The question that the student answers before the run shows what happens.

use leptos::prelude::*;
use web_sys::SubmitEvent;

use super::view::{AnswerView, QuestionView};
use super::{strings, use_send};
use crate::browser;
use crate::model::hue;
use crate::msg::CourseMsg;
use crate::ui::sentence;

/// The possible answers, or a field for a number.
#[component]
pub(super) fn Question(question: QuestionView) -> impl IntoView {
    let send = use_send();
    let QuestionView { choices, many, are_logs, beside, submit } = question;
    let is_number = choices.is_empty();
    let said = RwSignal::new(Vec::<String>::new());
    let names = choices.clone();
    let answer = move |event: SubmitEvent| {
        event.prevent_default();
        let mut said = said.get_untracked();
        if !is_number {
            // In the order of the choices, however they were marked.
            said = names.iter().filter(|name| said.contains(name)).cloned().collect();
        }
        send(CourseMsg::Answer(said));
        // The focused button disappears with the question.
        browser::focus_once_drawn(".lesson-next");
    };
    let choice = move |name: String| {
        let label = name.clone();
        let choose = move |event| {
            said.update(|said| {
                said.retain(|other| many && *other != name);
                if event_target_checked(&event) {
                    said.push(name.clone());
                }
            });
        };
        let kind = if many { "checkbox" } else { "radio" };
        let words = if are_logs { view! { <Log terms=label/> }.into_any() } else { sentence(label) };
        view! { <label><input type=kind name="prediction" autocomplete="off" on:change=choose/> {words}</label> }
    };
    let beside = (!beside.is_empty()).then(|| view! { <p class="lesson-beside"><Log terms=beside/></p> });
    let number = is_number.then(|| {
        let type_in = move |event| {
            let typed = event_target_value(&event).parse::<u64>();
            said.set(typed.iter().map(ToString::to_string).collect());
        };
        view! {
            <input type="number" min="0" max="99" autocomplete="off" aria-label="Your prediction" on:input=type_in/>
        }
    });
    view! {
        <form class="lesson-question" data-logs=are_logs.to_string() aria-label="Your prediction" on:submit=answer>
            {beside}
            {number}
            {choices.into_iter().map(choice).collect_view()}
            <button class="primary" type="submit" disabled=move || said.read().is_empty() && !many>
                {submit}
            </button>
        </form>
    }
}

/// A log as a row of cells, one for each entry, with its term.
#[component]
fn Log(terms: String) -> impl IntoView {
    let cell = |term: &str| {
        let hue = term.parse().ok().and_then(hue);
        // The space separates the terms for a screen reader.
        view! { <i data-hue=hue>{term.to_owned()}</i> " " }
    };
    view! { <span class="lesson-log">{terms.split(' ').map(cell).collect_view()}</span> }
}

/// The prediction, and what the run has shown.
#[component]
pub(super) fn AnswerCard(answer: AnswerView) -> impl IntoView {
    let send = use_send();
    let AnswerView { said, is_right, explanation, wrong } = answer;
    let show = |position| {
        view! {
            <button type="button" on:click=move |_| send(CourseMsg::ShowMark(position))>
                "Show it"
            </button>
        }
    };
    let wrong = wrong.into_iter().enumerate().map(|(position, (why, can_show))| {
        view! { <li>{can_show.then(|| show(position))} " " {sentence(why)}</li> }
    });
    view! {
        <div class="lesson-answer" data-right=is_right.map(|is_right| is_right.to_string())>
            <p>"You said: " <b>{sentence(strings::within_a_sentence(&said))}</b> ". " {sentence(explanation)}</p>
            <ul class="lesson-wrong">{wrong.collect_view()}</ul>
        </div>
    }
}
