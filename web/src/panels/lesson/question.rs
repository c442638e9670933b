//! The question that the student answers before the run shows what happens.

use leptos::prelude::*;
use mini_raft_course::answer::AnswerPart;
use mini_raft_presenter::msg::CourseMsg;
use mini_raft_presenter::panels::lesson::picture_choices::choose;
use mini_raft_presenter::panels::lesson::view::QuestionView;
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::t;
use web_sys::SubmitEvent;

use super::text::paragraphs;
use super::{MAIN_BUTTON, use_send};
use crate::browser;
use crate::panels::decision::Decide;
use crate::state::{Refresh, use_run, use_shared};
use crate::ui::{Terms, glossary_tooltip, sentence};

/// The id of the form, which the main button submits.
pub(super) const FORM: &str = "lesson-question";

/// The largest number that the student can type.
const NUMBER_MAX: u64 = 99;

/// The possible answers, a field for a number, or the case in which the student is a server.
#[component]
pub(super) fn Question(question: QuestionView) -> impl IntoView {
    let send = use_send();
    let QuestionView { choices, many, are_logs, beside, case, .. } = question;
    let is_number = choices.is_empty() && case.is_none();
    let unsent = use_shared().answer;
    unsent.turn_to(use_run().view(Refresh::Event, PageSession::link_to_screen).get_untracked());
    let said = unsent.said;
    let was_sent_empty = RwSignal::new(false);
    let offered: Vec<AnswerPart> = choices.iter().map(|(part, _)| part.clone()).collect();
    let answer = move |event: SubmitEvent| {
        event.prevent_default();
        let mut said = said.get_untracked();
        // Where several choices can be right, none may be. But the student must mean it.
        let means_none = many && was_sent_empty.get_untracked();
        if said.is_empty() && !means_none {
            was_sent_empty.set(true);
            request_animation_frame(|| browser::reveal_first(".lesson-missing"));
            return;
        }
        if !offered.is_empty() {
            // In the order of the choices, however they were marked.
            said = offered.iter().filter(|part| said.contains(part)).cloned().collect();
        }
        unsent.forget();
        send(CourseMsg::Answer(said));
        // The focused choice disappears with the question.
        browser::focus_without_scrolling(MAIN_BUTTON);
    };
    let choice = move |(part, label): (AnswerPart, String)| {
        let title = glossary_tooltip(&label);
        let part = StoredValue::new(part);
        let is_marked = move || said.read().contains(&part.read_value());
        let choose = move |_| said.update(|said| choose(said, &part.read_value(), many));
        let kind = if many { "checkbox" } else { "radio" };
        let words = if are_logs { view! { <Terms terms=label/> }.into_any() } else { sentence(label) };
        view! { <label title=title><input type=kind name="prediction" required=!many autocomplete="off" prop:checked=is_marked on:change=choose/> {words}</label> }
    };
    let beside = (!beside.is_empty()).then(|| view! { <p class="lesson-beside"><Terms terms=beside/></p> });
    let number = is_number.then(|| {
        let kept = match said.read_untracked()[..] {
            [AnswerPart::Number(number)] => Some(number),
            _ => None,
        };
        let type_in = move |event| {
            let typed = event_target_value(&event).parse().ok().filter(|number| *number <= NUMBER_MAX);
            said.set(typed.into_iter().map(AnswerPart::Number).collect());
        };
        view! {
            <input type="number" min="0" max=NUMBER_MAX value=kept required autocomplete="off" aria-label=t!("Your prediction") placeholder=t!("A number") on:input=type_in/>
        }
    });
    let missing = move || {
        let words = if is_number {
            t!("Type a whole number from 0 to 99 first.")
        } else if many {
            t!("Nothing is marked. If that is your answer, press again.")
        } else {
            t!("Choose an answer first.")
        };
        (was_sent_empty.get() && said.read().is_empty())
            .then(|| view! { <p class="lesson-missing" role="alert">{words}</p> })
    };
    view! {
        <form id=FORM class="lesson-question" novalidate data-logs=are_logs.to_string() aria-label=t!("Your prediction") on:submit=answer>
            {beside}
            {number}
            {case.map(|(case, ask)| view! { <Decide case said>{paragraphs(&ask)}</Decide> })}
            {choices.into_iter().map(choice).collect_view()}
            {missing}
        </form>
    }
}
