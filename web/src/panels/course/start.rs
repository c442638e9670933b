//! The buttons that open the next lesson: one in Play, and the main button of the home of Learn.

use leptos::prelude::*;
use mini_raft_presenter::i18n::Phrase;
use mini_raft_presenter::panels::course::view::course_view;
use mini_raft_presenter::{phrase, t};

use super::use_open_lesson;
use crate::state::{Refresh, use_run};

/// Play says this without reading the lessons.
const FIRST_LESSON: Phrase = phrase!("first lesson: 3 minutes");

/// The button that opens the next lesson.
#[component]
pub fn LearnButton() -> impl IntoView {
    let run = use_run();
    let open = use_open_lesson();
    // Nothing reads this before the click, so Play starts without reading the lessons.
    let next = run.view(Refresh::Event, |session| course_view(session).next);
    let is_begun = run.view(Refresh::Event, |session| session.course.is_begun());
    let open_next = move |_| open(next.get_untracked());
    view! {
        <p class="learn-more">
            <button class="link" type="button" aria-label=t!("Learn how it works") on:click=open_next>{t!("Learn how")}</button>
            <span>{move || if is_begun.get() { t!("go on where you stopped") } else { FIRST_LESSON.get() }}</span>
        </p>
    }
}

/// The main button of the home.
#[component]
pub fn CourseButton() -> impl IntoView {
    let open = use_open_lesson();
    let view = use_run().view(Refresh::Event, course_view);
    let open_next = move |_| open(view.read_untracked().next);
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
