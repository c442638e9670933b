//! The two lists with a sign at each item: the choices of an answered question, and the parts of a task.

use leptos::prelude::*;
use mini_raft_presenter::msg::CourseMsg;
use mini_raft_presenter::panels::course::view::AchievementView;
use mini_raft_presenter::panels::lesson::checklist::PartView;
use mini_raft_presenter::panels::lesson::view::{AnswerView, ChoiceSign, ChoiceView};
use mini_raft_presenter::t;

use super::text::paragraphs;
use super::use_send;
use crate::browser;
use crate::panels::decision::Figure;
use crate::ui::{Terms, explained, sentence};

/// Whether the student was right, and the right answer.
#[component]
pub(super) fn Verdict(answer: AnswerView) -> impl IntoView {
    let AnswerView { is_right, verdict, right, .. } = answer;
    view! {
        <div class="lesson-answer" data-right=is_right.map(|is_right| is_right.to_string())>
            <strong>{sentence(verdict)}</strong> " " {paragraphs(&right)} " "
        </div>
    }
}

/// The end of a lesson: links to its sources, and a dot for each lesson, filled if it is done.
#[component]
pub(super) fn Achievement(achievement: AchievementView) -> impl IntoView {
    let AchievementView { lessons, words, is_complete, sources } = achievement;
    let links = sources
        .into_iter()
        .map(|source| view! { <a href=source.url target="_blank" rel="noopener">{source.words}</a> });
    let dots = lessons.into_iter().map(|is_done| view! { <i class:done=is_done></i> });
    view! {
        <p class="lesson-sources">{links.collect_view()}</p>
        <div class="achievement" data-complete=is_complete>
            <div aria-hidden="true">{dots.collect_view()}</div>
            <p>{words}</p>
        </div>
    }
}

/// Why each choice is right or wrong.
#[component]
pub(super) fn Answer(answer: AnswerView) -> impl IntoView {
    let AnswerView { choices, are_logs, beside, case, ask, can_show, right, .. } = answer;
    let choice = move |choice: ChoiceView| {
        let repeats = choice.sign == ChoiceSign::Right
            && !right.is_empty()
            && choice.why.is_empty()
            && choice.show.is_none();
        let name =
            if are_logs { view! { <Terms terms=choice.name/> }.into_any() } else { sentence(choice.name) };
        let remark = (!choice.remark.is_empty()).then(|| view! { <em>{choice.remark}</em> });
        let other_run = choice.other_run.map(|link| view! { <a href=link>{t!("Show such a run")}</a> });
        let note = view! { {remark} " " {paragraphs(&choice.why)} " " {choice.show.map(show)} {other_run} };
        let spoken = match choice.sign {
            ChoiceSign::Right | ChoiceSign::Missed => t!("choice" => "right"),
            ChoiceSign::Wrong | ChoiceSign::Mistaken => t!("choice" => "wrong"),
        };
        item(choice.sign.name(), spoken, name, note.into_any(), repeats)
    };
    view! {
        {case.map(|case| view! { <Figure case/> })}
        {(!beside.is_empty()).then(|| view! { <p class="lesson-beside"><Terms terms=beside/></p> })}
        <ul class="lesson-list" aria-label=t!("The choices") data-logs=are_logs.to_string()>
            {choices.into_iter().map(choice).collect_view()}
        </ul>
        {(can_show || !ask.is_empty()).then(|| view! { <div class="lesson-rule lesson-asked">{paragraphs(&ask)} " " {can_show.then(|| show(CourseMsg::Show))}</div> })}
    }
}

#[component]
pub(super) fn Checklist(parts: Vec<PartView>) -> impl IntoView {
    (!parts.is_empty()).then(|| {
        view! { <ol class="lesson-list" aria-label=t!("The parts of the task")>{parts.into_iter().map(task_part).collect_view()}</ol> }
    })
}

fn task_part(PartView { name, state, note, .. }: PartView) -> impl IntoView {
    item(state.name(), state.spoken(), explained(name).into_any(), sentence(note), false)
}

fn show(msg: CourseMsg) -> impl IntoView {
    let send = use_send();
    let play = move |_| {
        send(msg.clone());
        browser::reveal_stage();
    };
    view! { <button class="link" type="button" on:click=play>{t!("Show it")}</button> }
}

/// `repeats` says that the item adds nothing to the words of the card.
fn item(sign: &'static str, spoken: &'static str, name: AnyView, note: AnyView, repeats: bool) -> AnyView {
    view! { <li data-sign=sign class:repeats=repeats><i role="img" aria-label=spoken></i><b>{name}</b> " " <div>{note}</div></li> }
        .into_any()
}
