//! The home of Learn, with all lessons and the student's progress, and the last pages of the course.

mod ending;
mod list;
mod save_reminder;
mod start;

use leptos::prelude::*;
use mini_raft_presenter::links::fragment::FIGURE_2;
use mini_raft_presenter::msg::{CourseMsg, Msg, Unit};
use mini_raft_presenter::panels::course::view::course_view;
use mini_raft_presenter::{t, tr};

pub use self::ending::Ending;
use self::list::{Essentials, Subjects};
use self::save_reminder::SaveReminder;
pub use self::start::{CourseButton, LearnButton};
use crate::browser;
use crate::state::{Refresh, use_dialogs, use_dispatcher, use_run};
use crate::ui::{FaqButton, TypeLogsButton};

/// The list of lessons, the ways to practise, and the buttons that save and open the progress.
#[component]
pub fn Course() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let view = use_run().view(Refresh::Event, course_view);
    let open = use_open_lesson();
    let practice = move |_| open(Unit::Practice(view.read_untracked().practice));
    let decide = move |_| open(Unit::Decision(view.read_untracked().decision));
    let open_figure = move |_| {
        dispatcher.send(Msg::OpenLink(FIGURE_2.to_owned()));
        browser::focus_without_scrolling("#tab-events");
    };
    let back_to_own = move |title: String| {
        view! { <p><button class="link" type="button" on:click=move |_| open(Unit::Own)>{tr!("Back to “{title}”")}</button></p> }
    };
    // The page may still be scrolled to the end of a long card.
    request_animation_frame(|| browser::reveal_first(".top, .frame-header"));
    view! {
        <section class="course" id="course" aria-labelledby="course-title">
            <h2 class="title" id="course-title">{t!("Learn Raft, one idea at a time")}</h2>
            <p class="note">
                {t!("Watch the servers, predict what they do, and then try it yourself.")} " "
                <b>{move || view.read().summary.clone()}</b>
            </p>
            <p class="buttons">
                <FaqButton attr:title=t!("Short answers, most with a run that shows them.")/>
                <button type="button" title=t!("Random runs that stop where it gets interesting. There is always another one.") on:click=practice>
                    {t!("button in the list of lessons" => "Practice")}
                </button>
                <TypeLogsButton attr:title=t!("For a question that begins with logs: can they exist, who could win, what is safe?")/>
                <button type="button" title=t!("For people who write a Raft: each rule of the paper, at work.") on:click=open_figure>
                    {t!("Figure 2")}
                </button>
            </p>
            {move || view.read().own_title.clone().map(back_to_own)}
            <SaveReminder/>
            <Essentials/>
            <Subjects/>
            <h3>{t!("More practice")}</h3>
            <p class="buttons">
                <button type="button" on:click=decide>{move || tr!("Be the server {number}", number = view.read().decision)}</button>
                <span class="note">{t!("A message arrives, and you decide what to do with it.")}</span>
            </p>
            <h3>{t!("Your progress")}</h3>
            <p class="buttons">
                <button type="button" on:click=move |_| dispatcher.send(CourseMsg::Save)>{t!("Save as a file")}</button>
                <label class="button">
                    {t!("Open a saved one …")}
                    <input class="for-screen-readers" type="file" accept=".json,application/json" data-opens=""/>
                </label>
                <span class="note">{t!("Opening a file adds to your progress in this browser.")}</span>
            </p>
        </section>
    }
}

/// Returns a function that opens a lesson or a question and closes the dialogs.
pub(super) fn use_open_lesson() -> impl Fn(Unit) + Copy + 'static {
    let dialogs = use_dialogs();
    let dispatcher = use_dispatcher();
    move |unit| {
        dispatcher.send(CourseMsg::Open(unit));
        dialogs.close();
        browser::focus_without_scrolling(".lesson-next");
    }
}

/// Returns a function that shows the home of Learn and closes the dialogs.
pub(super) fn use_show_course() -> impl Fn() + Copy + 'static {
    let dialogs = use_dialogs();
    let dispatcher = use_dispatcher();
    move || {
        dispatcher.send(Msg::ShowCourse);
        dialogs.close();
        browser::focus_without_scrolling("#course [aria-current]");
    }
}
