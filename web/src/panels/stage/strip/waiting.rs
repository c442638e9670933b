//! The strip of a link in a run by hand: a row for each message that waits on it.

use leptos::prelude::*;
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::panels::stage::waiting::{WaitingLink, WaitingMessage};
use mini_raft_presenter::t;
use web_sys::MouseEvent;

use super::super::waiting::FocusAfterMove;
use super::Frame;
use crate::browser;
use crate::state::use_dispatcher;
use crate::ui::For;

#[component]
pub(super) fn WaitingStrip(link: Memo<Option<WaitingLink>>) -> impl IntoView {
    let frame = Frame::new(".waiting [aria-expanded=true]".to_owned());
    view! {
        <section class="box raised strip waiting-menu" aria-label=t!("Waiting messages") on:keydown=move |event| frame.on_key(&event)>
            <h2><b translate="no">{move || link.get().map(|link| link.name)}</b></h2>
            <div class="actions" node_ref=frame.actions>
                <For each=move || link.get().map(|link| link.messages).unwrap_or_default() key=|message| message.id children=row/>
            </div>
            {frame.close_button()}
        </section>
    }
}

fn row(WaitingMessage { id, words, style, .. }: WaitingMessage) -> impl IntoView {
    view! {
        <div role="group" aria-label=words.clone() data-hue=style.hue>
            <b translate="no">{words.clone()}</b>
            {action(t!("action on a message" => "Deliver"), ClusterMsg::Release(id))}
            {action(t!("action on a message" => "Lose"), ClusterMsg::Drop(id))}
            {action(t!("action on a message" => "Duplicate"), ClusterMsg::Duplicate(id))}
        </div>
    }
}

fn action(name: &'static str, msg: ClusterMsg) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let focus = expect_context::<FocusAfterMove>();
    let choose = move |click: MouseEvent| {
        let by_keyboard = click.detail() == 0;
        focus.begin_move(by_keyboard);
        dispatcher.send(msg.clone());
        browser::focus(".stage-svg");
    };
    view! { <button type="button" on:click=choose>{name}</button> }
}
