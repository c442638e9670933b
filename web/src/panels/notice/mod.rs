//! The notice for single messages: which moment a link opened, how a scenario ended, why a file cannot be opened.

use leptos::prelude::*;
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::session::{NoticeView, Offer, Tone};
use mini_raft_presenter::t;

use crate::browser;
use crate::state::{Refresh, use_dispatcher, use_run};
use crate::ui::{Glyph, Icon, named, sentence};

/// Shows the current notice with a button that closes it. Shows nothing if there is no notice.
#[component]
pub fn Notice() -> impl IntoView {
    let view = use_run().view(Refresh::Event, |session| session.player.notices.current().clone());
    let card = move |is_urgent| {
        let view = Some(view.get()).filter(|view| !view.title.is_empty());
        view.filter(|view| (view.tone == Tone::Bad) == is_urgent).map(|view| view! { <Card view/> })
    };
    // A screen reader announces only changes inside an element that already exists.
    view! {
        <div class="notices">
            <div class="notice-region" role="status">{move || card(false)}</div>
            <div class="notice-region" role="alert">{move || card(true)}</div>
        </div>
    }
}

#[component]
fn Card(view: NoticeView) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let language = |text: &String| view.english.contains(text).then_some("en");
    let title_language = language(&view.title);
    let lines = view
        .lines
        .iter()
        .map(|line| view! { <li lang=language(line)>{sentence(line)}</li> })
        .collect::<Vec<_>>();
    let offer = move |Offer { name, msgs: offered }: Offer| {
        let take = move |_| {
            dispatcher.send(Msg::DismissNotice);
            for msg in &offered {
                dispatcher.send(msg.clone());
            }
        };
        view! { <button type="button" on:click=take>{named(&name)}</button> }
    };
    let offers = view.offers.into_iter().map(offer).collect::<Vec<_>>();
    // Good news must not move the page under a reader. But the course has no run, so there it answers the user.
    let urgent = if view.tone == Tone::Bad { ".notice" } else { ".has-course .notice" };
    request_animation_frame(move || browser::reveal_first(urgent));
    let is_progress = use_run().view(Refresh::Event, |session| session.player.notices.shows_progress());
    view! {
        <div class="box raised notice" data-tone=view.tone.name()>
            <div>
                <p lang=title_language><b>{sentence(view.title)}</b></p>
                {(!lines.is_empty()).then(|| view! { <ul>{lines}</ul> })}
            </div>
            {(!offers.is_empty()).then(|| view! { <p class="offers">{offers}</p> })}
            <button
                class="square"
                type="button"
                hidden=move || is_progress.get()
                aria-label=t!("Dismiss")
                on:click=move |_| dispatcher.send(Msg::DismissNotice)
            >
                <Icon glyph=Glyph::Close/>
            </button>
        </div>
    }
}
