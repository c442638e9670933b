//! The dialog with all lessons and the student's progress.

mod ending;
mod save_reminder;
mod start;

use leptos::prelude::*;
use mini_raft_course::syllabus::LAST_ESSENTIAL;
use mini_raft_presenter::msg::{CourseMsg, Unit};
use mini_raft_presenter::panels::course::view::{UnitView, course_view};
use mini_raft_presenter::{t, tr};

use self::ending::Ending;
use self::save_reminder::SaveReminder;
pub use self::start::{CourseStart, CourseStartButton, LearnButton};
use crate::browser;
use crate::state::{Dialog, Refresh, use_dialogs, use_dispatcher, use_run};
use crate::ui::{FaqButton, Modal, TypeLogsButton};

/// The dialog, and the last page of the course.
#[component]
pub fn Course() -> impl IntoView {
    view! { <Modal name="course" title=t!("Learn Raft") dialog=Dialog::Course><Contents/></Modal><Ending/> }
}

/// The list of lessons, the ways to practise, and the buttons that save and open the progress.
#[component]
fn Contents() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let view = use_run().view(Refresh::Event, course_view);
    let essentials = Memo::new(move |_| view.read().essentials().to_vec());
    let open = use_open_lesson();
    let open_next = move |_| {
        if let Some(unit) = view.read_untracked().next {
            open(unit);
        }
    };
    let practice = move |_| open(Unit::Practice(view.read_untracked().practice));
    let decide = move |_| open(Unit::Decision(view.read_untracked().decision));
    view! {
        <div class="help-scroll" tabindex="0" data-scrolls="">
            <p>{t!("Each lesson takes a few minutes. You try something, predict what will happen, watch it, and then solve a \
                     task. The cluster itself decides whether you have solved it, so every way that leads there is right.")}</p>
            <p class="files">
                <button class="primary" type="button" on:click=open_next>{move || view.read().continue_label.clone()}</button>
                <span class="note">{move || view.read().summary.clone()}</span>
            </p>
            <p class="files">
                <FaqButton/>
                <span class="note">{t!("Short answers, most with a run that shows them.")}</span>
            </p>
            <SaveReminder/>
            <h3>{t!("The essentials")}</h3>
            <p class="note">{t!("Take these in order. They show how Raft works, and why it is safe.")}</p>
            <Items items=essentials first=0 label=t!("Essential lessons")/>
            <Subjects/>
            <h3>{t!("heading in the list of lessons" => "Practice")}</h3>
            <p class="files">
                <button type="button" on:click=practice>{move || tr!("Practice {number}", number = view.read().practice)}</button>
                <span class="note">{t!("Random runs that stop where it gets interesting. There is always another one.")}</span>
            </p>
            <p class="files">
                <button type="button" on:click=decide>{move || tr!("Be the server {number}", number = view.read().decision)}</button>
                <span class="note">{t!("Practice too: a message arrives, and you decide what to do with it.")}</span>
            </p>
            <p class="files">
                <TypeLogsButton/>
                <span class="note">{t!("For a question that begins with logs: can they exist, who could win, what is safe?")}</span>
            </p>
            <h3>{t!("Your progress")}</h3>
            <p class="files">
                <button type="button" on:click=move |_| dispatcher.send(CourseMsg::Save)>{t!("Save as a file")}</button>
                <label class="button">
                    {t!("Open a saved one …")}
                    <input class="for-screen-readers" type="file" accept=".json,application/json" data-opens=""/>
                </label>
                <span class="note">{t!("Opening a file adds to your progress in this browser.")}</span>
            </p>
        </div>
    }
}

/// The lessons after the essentials, below their heading.
#[component]
fn Subjects() -> impl IntoView {
    let items = use_run().view(Refresh::Event, |session| course_view(session).subjects().to_vec());
    let first = LAST_ESSENTIAL + 1;
    view! {
        <h3>{t!("Subjects to choose from")}</h3>
        <p class="note">{t!("After the essentials, take those that interest you.")}</p>
        <Items items first label=t!("Further lessons")/>
    }
}

/// A list whose first lesson has the number `first`.
#[component]
fn Items(items: Memo<Vec<UnitView>>, first: usize, label: &'static str) -> impl IntoView {
    view! {
        <ol class="lessons" start=first.to_string() aria-label=label>
            {move || items.get().into_iter().map(|item| view! { <Item item/> }).collect_view()}
        </ol>
    }
}

/// A lesson or a sheet of questions in the list, with its duration and the student's progress. A click opens it.
#[component]
fn Item(item: UnitView) -> impl IntoView {
    let open = use_open_lesson();
    let UnitView { unit, title, line, time, state, is_open } = item;
    let is_sheet = !matches!(unit, Unit::Lesson(_));
    view! {
        <li data-sheet=is_sheet.to_string()>
            <button type="button" aria-current=is_open.then_some("true") on:click=move |_| open(unit)>
                <b>{title}</b>
                <small><span data-state=state.name()>{state.words()}</span>{time}</small>
                <span class="note">{line}</span>
            </button>
        </li>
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
