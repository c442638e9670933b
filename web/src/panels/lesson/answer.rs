//! The page that tells the answer of a question.

use leptos::prelude::*;
use mini_raft_presenter::msg::CourseMsg;
use mini_raft_presenter::panels::lesson::view::{AnswerView, DecisionView, WrongView};

use super::text::{marked, paragraphs};
use super::use_send;
use crate::panels::decision::Figure;
use crate::ui::{explained, sentence};

/// The student's answer and the right one.
#[component]
pub(super) fn Verdict(answer: AnswerView) -> impl IntoView {
    let AnswerView { is_right, said, right, .. } = answer;
    view! {
        <p class="lesson-answer" data-right=is_right.map(|is_right| is_right.to_string())>
            {sentence(said)} " " {marked(&right)}
        </p>
    }
}

/// Offers to show the answer in the run, and explains the wrong marks one at a time.
#[component]
pub(super) fn Reasons(answer: AnswerView) -> impl IntoView {
    let send = use_send();
    let chosen = RwSignal::new(0);
    let show = move |msg: CourseMsg| {
        view! { <button class="link" type="button" on:click=move |_| send(msg.clone())>"Show it"</button> }
    };
    let choice = move |(position, wrong): (usize, &WrongView)| {
        let is_chosen = move || (chosen.get() == position).to_string();
        view! {
            <button type="button" aria-pressed=is_chosen on:click=move |_| chosen.set(position)>
                {sentence(wrong.mark.clone())}
            </button>
        }
    };
    let choices = answer.wrong.iter().enumerate().map(choice).collect_view();
    let has_wrong = !answer.wrong.is_empty();
    let wrong = answer.wrong;
    let reason = move || {
        let position = chosen.get();
        let WrongView { why, can_show, .. } = wrong.get(position)?.clone();
        Some(view! { {explained(why)} " " {can_show.then(|| show(CourseMsg::ShowMark(position)))} })
    };
    let list = has_wrong.then(|| {
        view! {
            <div class="lesson-wrong">
                <p role="group" aria-label="Your mistakes">"Look again at " {choices}</p>
                <p aria-live="polite">{reason}</p>
            </div>
        }
    });
    let decision = answer.decision.map(|DecisionView { case, clause, consequence, other_run }| {
        let proof = match other_run {
            Some(link) => view! { <a href=link>"Show such a run"</a> }.into_any(),
            None => show(CourseMsg::ShowConsequence).into_any(),
        };
        let consequence = (!consequence.is_empty()).then(
            || view! { <div class="decision-consequence">{paragraphs(&consequence)} " " {proof}</div> },
        );
        view! { <div class="decision-reason"><Figure case/>{paragraphs(&clause)}{consequence}</div> }
    });
    view! { {answer.can_show.then(|| view! { <p>{show(CourseMsg::Show)}</p> })} {list} {decision} }
}
