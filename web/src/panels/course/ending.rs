//! The last pages of the essentials and of the course: what the student knows now, and where to go from here.

use leptos::prelude::*;
use mini_raft_course::syllabus::LAST_ESSENTIAL;
use mini_raft_presenter::msg::Unit;
use mini_raft_presenter::panels::course::sources::PAPER;
use mini_raft_presenter::t;

use super::list::Subjects;
use super::{use_open_lesson, use_show_course};
use crate::browser::repository;
use crate::state::{Dialog, Refresh, use_run};
use crate::ui::{FaqButton, Modal, Show};

const LAB: &str = "https://pdos.csail.mit.edu/6.824/";
const TOUR: &str = "core/raft/README.md";

#[component]
pub fn Ending() -> impl IntoView {
    let ends_essentials = use_run().view(Refresh::Event, |session| {
        session.course.open().is_some_and(|lesson| lesson.unit == Unit::Lesson(LAST_ESSENTIAL))
    });
    view! {
        <Modal name="ending" title=t!("What you know now") dialog=Dialog::Ending>
            <Show when=move || ends_essentials.get() fallback=AfterCourse><AfterEssentials/></Show>
        </Modal>
    }
}

/// What the essentials have shown, as the items of a list.
fn essential_takeaways() -> impl IntoView {
    let takeaways = [
        t!("A majority elects the leader, and each term has at most one."),
        t!("A leader commits an entry of its own term when it knows that a majority has it on disk."),
        t!("Voters compare logs, so every new leader has all committed entries."),
        t!("A minority commits nothing. Without a majority, the cluster stops, but stays correct."),
    ];
    takeaways.map(|line| view! { <li>{line}</li> })
}

#[component]
fn AfterEssentials() -> impl IntoView {
    let open = use_open_lesson();
    let go_on = move |_| open(Unit::Lesson(LAST_ESSENTIAL + 1));
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="">
            <ol class="numbered">{essential_takeaways()}</ol>
            <p><b>{t!("That is the heart of Raft. You can stop here, or choose a subject.")}</b></p>
            <p class="buttons"><button class="primary" type="button" on:click=go_on>{t!("Next lesson")}</button></p>
            <Subjects/>
        </div>
    }
}

#[component]
fn AfterCourse() -> impl IntoView {
    let show_course = use_show_course();
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="">
            <ol class="numbered">
                {essential_takeaways()}
                <li>{t!("Five servers survive two crashes. As 2 + 2 + 1, they survive the loss of any one site.")}</li>
            </ol>
            <h3>{t!("Where to go from here")}</h3>
            <ul class="onward">
                <li>
                    <FaqButton class="link"/>
                    <span class="note">{t!("Short answers, most with a run that shows them.")}</span>
                </li>
                <li>
                    <a href=PAPER target="_blank" rel="noopener">{t!("The Raft paper ↗")}</a>
                    <span class="note">{t!("Its Figure 2 has the rules on one page.")}</span>
                </li>
                <li>
                    {tour()}
                    <span class="note">{t!("A tour of the code that runs these servers. It is in the source of Mini-Raft.")}</span>
                </li>
                <li>
                    <a href=LAB target="_blank" rel="noopener">{t!("The Raft lab of MIT ↗")}</a>
                    <span class="note">{t!("Write your own Raft in Go. The command mini-raft-audit checks its messages.")}</span>
                </li>
            </ul>
            <p class="buttons"><button type="button" on:click=move |_| show_course()>{t!("All lessons")}</button></p>
        </div>
    }
}

/// Names the file of the tour, as a link if the page knows its repository.
fn tour() -> AnyView {
    let name = view! { <code translate="no">{TOUR}</code> };
    let Some(repository) = repository() else { return name.into_any() };
    let address = format!("{repository}/blob/HEAD/{TOUR}");
    view! { <a href=address target="_blank" rel="noopener">{name}" ↗"</a> }.into_any()
}
