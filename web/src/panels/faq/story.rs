//! The buttons that lead through the story of an answer.

use leptos::prelude::*;
use mini_raft_presenter::msg::{Direction, PlaybackMsg};
use mini_raft_presenter::session::{PageSession, StoryPosition};
use mini_raft_presenter::{t, tr};

use crate::browser;
use crate::state::{Refresh, use_dispatcher, use_run};
use crate::ui::{Glyph, tool_face};

/// *Back*, the number of the caption, and *Next*. At the ends, and once the user has left the story, a button keeps
/// its place and the focus.
#[component]
pub fn StoryButtons() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let story = use_run().view(Refresh::Event, PageSession::story_position);
    let position = Memo::new(move |_| story.get().unwrap_or_default());
    let is_first = move || position.get().number <= 1;
    let is_last = move || position.get().number == position.get().count;
    let words = move || {
        let StoryPosition { number, count } = story.get()?;
        Some(tr!("{number} of {count}"))
    };
    let step = move |direction: Direction| {
        if story.read_untracked().is_none() {
            return;
        }
        dispatcher.send(PlaybackMsg::StepKeyMoment(direction));
        browser::reveal_stage();
    };
    view! {
        <div class="story">
            <button class="tool" type="button" aria-disabled=move || is_first().to_string() on:click=move |_| step(Direction::Previous)>
                {tool_face(Glyph::Back, t!("previous page" => "Back"))}
            </button>
            <span>{words}</span>
            <button class="primary" type="button" aria-disabled=move || is_last().to_string() on:click=move |_| step(Direction::Next)>
                {t!("next page" => "Next")}
            </button>
        </div>
    }
}
