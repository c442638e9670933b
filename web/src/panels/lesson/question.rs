//! The question that the student answers before the run shows what happens.

use leptos::prelude::*;
use mini_raft_course::answer::AnswerPart;
use mini_raft_presenter::msg::CourseMsg;
use mini_raft_presenter::panels::lesson::view::QuestionView;
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::t;
use web_sys::SubmitEvent;

use super::text::paragraphs;
use super::{MAIN_BUTTON, use_send};
use crate::browser;
use crate::panels::decision::Decide;
use crate::state::{Refresh, effect, use_run};
use crate::ui::{Terms, glossary_tooltip, sentence};

/// The id of the form, which the main button submits.
pub(super) const FORM: &str = "lesson-question";

/// The answer that the student has marked or typed but not sent, with the link to its question. It is a context outside
/// the panels, because a change of language mounts them again.
#[derive(Clone, Copy, Default)]
pub struct UnsentAnswer(StoredValue<(String, Vec<AnswerPart>)>);

/// The possible answers, a field for a number, or the case in which the student is a server.
#[component]
pub(super) fn Question(question: QuestionView) -> impl IntoView {
    let send = use_send();
    let QuestionView { choices, many, are_logs, beside, case, .. } = question;
    let is_number = choices.is_empty() && case.is_none();
    // Restore the unsent answer, but only if it belongs to this question, which its link identifies.
    let UnsentAnswer(unsent) = use_context().unwrap_or_default();
    let link = use_run().view(Refresh::Event, PageSession::link_to_screen).get_untracked();
    let kept =
        unsent.with_value(|(saved_link, said)| if *saved_link == link { said.clone() } else { Vec::new() });
    let said = RwSignal::new(kept);
    effect(move || unsent.set_value((link.clone(), said.get())));
    let offered: Vec<AnswerPart> = choices.iter().map(|(part, _)| part.clone()).collect();
    let answer = move |event: SubmitEvent| {
        event.prevent_default();
        let mut said = said.get_untracked();
        if !offered.is_empty() {
            // In the order of the choices, however they were marked.
            said = offered.iter().filter(|part| said.contains(part)).cloned().collect();
        }
        unsent.set_value(Default::default());
        send(CourseMsg::Answer(said));
        // The focused choice disappears with the question.
        browser::focus_without_scrolling(MAIN_BUTTON);
    };
    let choice = move |(part, label): (AnswerPart, String)| {
        let title = glossary_tooltip(&label);
        let is_marked = said.read_untracked().contains(&part);
        let choose = move |event| {
            said.update(|said| {
                // A radio button replaces the whole answer. A checkbox changes only its own part.
                said.retain(|other| many && *other != part);
                if event_target_checked(&event) {
                    said.push(part.clone());
                }
            });
        };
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
            let typed = event_target_value(&event).parse::<u64>();
            said.set(typed.into_iter().map(AnswerPart::Number).collect());
        };
        view! {
            <input type="number" min="0" max="99" value=kept required autocomplete="off" aria-label=t!("Your prediction") placeholder=t!("A number") on:input=type_in/>
        }
    });
    view! {
        <form id=FORM class="lesson-question" data-logs=are_logs.to_string() aria-label=t!("Your prediction") on:submit=answer>
            {beside}
            {number}
            {case.map(|(case, ask)| view! { <Decide case said>{paragraphs(&ask)}</Decide> })}
            {choices.into_iter().map(choice).collect_view()}
        </form>
    }
}
