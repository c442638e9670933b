//! The ways into the course: the button in Play, and the card of Learn while no lesson is open.

use leptos::prelude::*;
use mini_raft_presenter::i18n::Phrase;
use mini_raft_presenter::panels::course::view::course_view;
use mini_raft_presenter::{phrase, t};

use super::use_open_lesson;
use crate::state::{Dialog, Refresh, use_dialogs, use_run};
use crate::ui::{FaqButton, TypeLogsButton};

/// Play says this without reading the lessons.
const FIRST_LESSON: Phrase = phrase!("first lesson: 4 minutes");

/// The button that opens the next lesson.
#[component]
pub fn LearnButton() -> impl IntoView {
    let run = use_run();
    let open = use_open_lesson();
    // Nothing reads this before the click, so Play starts without reading the lessons.
    let next = run.view(Refresh::Event, |session| course_view(session).next);
    let is_begun = run.view(Refresh::Event, |session| session.course.is_begun());
    let open_next = move |_| {
        if let Some(unit) = next.get_untracked() {
            open(unit);
        }
    };
    view! {
        <p class="learn-more">
            <button class="link" type="button" aria-label=t!("Learn how it works") on:click=open_next>{t!("Learn how")}</button>
            <span>{move || if is_begun.get() { t!("go on where you stopped") } else { FIRST_LESSON.get() }}</span>
        </p>
    }
}

/// Offers the next lesson while neither a lesson nor an answer is open. It leaves the run alone, so a click on Learn loses nothing.
#[component]
pub fn CourseStart() -> impl IntoView {
    let run = use_run();
    let dialogs = use_dialogs();
    let view = run.view(Refresh::Event, course_view);
    let title = move || {
        let view = view.read();
        view.items.iter().find(|item| Some(item.unit) == view.next).map(|item| item.title.clone())
    };
    // The title is bold, so the translated sentence is cut where the title goes.
    let (before_title, after_title) = t!("Next: {title}").split_once("{title}").unwrap_or_default();
    view! {
        <section class="card course-start" aria-labelledby="course-start-title">
            <header><h2 id="course-start-title">{t!("Learn Raft, one idea at a time")}</h2></header>
            <div class="lesson-say">
                <p>
                    {t!("Each lesson takes a few minutes. You watch the servers, guess what they will do, and then try it yourself.")}
                </p>
                <p>{before_title}<b>{title}</b>{after_title}" "<span class="note">{move || view.read().summary.clone()}</span></p>
            </div>
            <div class="lesson-links">
                <button class="link" type="button" aria-haspopup="dialog" on:click=move |_| dialogs.open(Dialog::Course)>
                    {t!("All lessons")}
                </button>
                <FaqButton class="link"/>
                <TypeLogsButton class="link"/>
            </div>
        </section>
    }
}

/// The main button of that card.
#[component]
pub fn CourseStartButton() -> impl IntoView {
    let open = use_open_lesson();
    let view = use_run().view(Refresh::Event, course_view);
    let open_next = move |_| {
        if let Some(unit) = view.read_untracked().next {
            open(unit);
        }
    };
    view! { <button class="course-next primary" type="button" on:click=open_next>{move || view.read().continue_label.clone()}</button> }
}

#[cfg(test)]
mod tests {
    use mini_raft_course::syllabus::{Syllabus, minutes};
    use wasm_bindgen_test::wasm_bindgen_test;

    #[wasm_bindgen_test]
    fn the_first_lesson_takes_as_long_as_the_list_says() {
        let minutes = minutes([&Syllabus::default().lessons()[0].1]);
        assert!(super::FIRST_LESSON.get().contains(&format!(" {minutes} ")), "{minutes}");
    }
}
