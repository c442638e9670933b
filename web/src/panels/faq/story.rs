//! The buttons that lead through the story of an answer.

use leptos::prelude::*;
use mini_raft_presenter::msg::{Direction, PlaybackMsg};
use mini_raft_presenter::session::{PageSession, StoryPosition};
use mini_raft_presenter::{t, tr};

use crate::browser;
use crate::state::{Refresh, use_dispatcher, use_run};

/// *Back*, the number of the caption, and *Next*. At the ends, a button keeps its place and the focus.
#[component]
pub fn StoryButtons() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let story = use_run().view(Refresh::Event, PageSession::story_position);
    let position = Memo::new(move |_| story.get().unwrap_or_default());
    let is_first = move || position.get().number == 1;
    let is_last = move || position.get().number == position.get().count;
    let words = move || {
        let StoryPosition { number, count } = position.get();
        tr!("{number} of {count}")
    };
    let step = move |direction: Direction| {
        dispatcher.send(PlaybackMsg::StepKeyMoment(direction));
        browser::reveal_stage();
    };
    view! {
        <div class="story">
            <button type="button" aria-disabled=move || is_first().to_string() on:click=move |_| step(Direction::Previous)>
                {t!("previous page" => "Back")}
            </button>
            <span>{words}</span>
            <button class="primary" type="button" aria-disabled=move || is_last().to_string() on:click=move |_| step(Direction::Next)>
                {t!("next page" => "Next")}
            </button>
        </div>
    }
}
