//! The components of a *run by hand* (*Teach by hand*), which is meant for lectures. The simulation stands still until
//! the teacher makes a *move*, such as choosing a leader or delivering one message.
//!
//! Other panels place these components: the button that begins such a run, the caption of the last move, the checks of
//! Figure 2 that a receiver has made, the list of moves, and the buttons in the logs that add or copy entries.

use leptos::prelude::*;
use mini_raft_course::moves::{Move, SmallMove};
use mini_raft_presenter::msg::{ByHandMsg, Direction, PlaybackMsg};
use mini_raft_presenter::panels::by_hand::view::{LogMark, LogTarget};
use mini_raft_presenter::session::{Feature, Leads};
use mini_raft_presenter::text::checked::{Checklist, Line};
use mini_raft_presenter::{t, tr};

use crate::browser;
use crate::state::{effect, use_dispatcher, use_shared};
use crate::ui::{For, Glyph, Show, named, sentence, tool_face, watch_size};

#[component]
pub fn ByHandButton(class: &'static str) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let begin = move |_| dispatcher.send(ByHandMsg::Begin);
    let title = t!("For a lecture: the run waits, and you choose each leader, or deliver each message");
    view! { <button class=class type="button" title=title on:click=begin>{t!("Teach by hand")}</button> }
}

/// The caption of a run by hand. Below it stands a remark, or else a hint, with a button for the move that it suggests.
#[component]
pub fn MoveCaption() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let view = use_shared().by_hand;
    let caption = Memo::new(move |_| view.read().caption.clone());
    let hint = Memo::new(move |_| {
        let view = view.read();
        let words = if view.remark.is_empty() { &view.hint } else { &view.remark };
        (words.clone(), view.offer.clone())
    });
    let suggested_move_button = move |(name, wanted): (String, Move)| {
        let make = move |_| dispatcher.send(ByHandMsg::Make(wanted.clone()));
        view! { " " <button type="button" on:click=make>{sentence(name)}</button> }
    };
    view! {
        <div class="caption">
            <p role="status">{move || sentence(caption.get())}</p>
            <div class="move-hint">{move || sentence(hint.get().0)} {move || hint.get().1.map(suggested_move_button)}</div>
        </div>
    }
}

/// What the receiver of the last message has checked.
#[component]
pub fn LastChecked() -> impl IntoView {
    let view = use_shared().by_hand;
    let checked = Memo::new(move |_| view.read().checked.clone());
    move || checked.get().map(|checked| view! { <CheckedBox checked/> })
}

#[component]
pub fn CheckedBox(checked: Checklist) -> impl IntoView {
    view! { <section class="box checked"><h2>{sentence(&checked.title)}</h2>{checked_lines(checked)}</section> }
}

/// The lines of Figure 2, with the one in bold that has decided.
pub fn checked_lines(Checklist { lines, deciding, .. }: Checklist) -> AnyView {
    let lines =
        lines.into_iter().enumerate().map(|(position, line)| checked_line(line, position == deciding));
    view! { <ol class="checked-lines">{lines.collect_view()}</ol> }.into_any()
}

fn checked_line(Line { number, rule, values, sign, is_harmless }: Line, is_deciding: bool) -> impl IntoView {
    let [name, picture, spoken] = sign.words();
    let values = (!values.is_empty()).then(|| view! { " " <span>{sentence(values)}</span> });
    let title = number.map(|number| tr!("Figure 2, AppendEntries {number}"));
    let number = number.map_or_else(String::new, |number| format!("{number}. "));
    view! {
        <li title=title data-sign=name class:harmless=is_harmless aria-current=is_deciding.then_some("true")>
            <i role="img" aria-label=spoken>{picture}</i><div>{number + rule}{values}</div>
        </li>
    }
}

/// The caption of a run by hand in the laboratory. A click in its logs makes no move, so a button leads to Play.
#[component]
pub fn MoveNote() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let view = use_shared().by_hand;
    let to_play = move |_| dispatcher.send(ByHandMsg::Begin);
    view! {
        <p class="move-note">
            {move || sentence(&view.read().caption)}
            " "
            <button class="link" type="button" on:click=to_play>{t!("Show the moves")}</button>
        </p>
    }
}

/// The *Play* of a run by hand.
#[component]
pub fn LetItRun() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let let_it_run = move |_| {
        dispatcher.send(ByHandMsg::LetItRun);
        browser::reveal_stage();
    };
    view! {
        <button class="tool play" type="button" on:click=let_it_run>
            {tool_face(Glyph::Play, t!("Let it run"))}
        </button>
    }
}

/// The moves, in place of the timeline. A click goes to the end of one.
#[component]
pub fn Moves() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let view = use_shared().by_hand;
    let current = Memo::new(move |_| view.read().current);
    // The projector, a new button or another window resizes the list, and the present move must stay in sight.
    let size = RwSignal::new((0.0, 0.0));
    let resized = move |width: f64, height: f64| size.set((width, height));
    let item = move |(position, name): (usize, String)| {
        let button = NodeRef::<leptos::html::Button>::new();
        effect(move || {
            if let Some(button) = button.get()
                && current.get() == position
            {
                size.track();
                // Only the list scrolls, because the reader watches the stage.
                request_animation_frame(move || {
                    if let Ok(Some(list)) = button.closest("ol") {
                        browser::reveal_in(&button, &list);
                    }
                });
            }
        });
        view! {
            <li>
                <button
                    class="move"
                    type="button"
                    node_ref=button
                    aria-current=move || (current.get() == position).then_some("step")
                    on:click=move |_| dispatcher.send(ByHandMsg::GoTo(position))
                >
                    {sentence(name)}
                </button>
            </li>
        }
    };
    view! {
        <div class="moves">
            <ol aria-label=t!("Moves") use:watch_size=resized>
                <For each=move || view.get().moves.into_iter().enumerate() key=Clone::clone children=item/>
            </ol>
        </div>
    }
}

/// *Deliver all* and *Next*. While the lecture runs by itself, the main button takes it over again.
#[component]
pub fn LectureButtons() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let view = shared.by_hand;
    let next = move |_| {
        dispatcher.send(PlaybackMsg::StepKeyMoment(Direction::Next));
        browser::reveal_stage();
    };
    let deliver_all = move |_| {
        dispatcher.send(ByHandMsg::Make(Move::Small(SmallMove::DeliverAll)));
        browser::reveal_stage();
    };
    let is_at_end = move || view.read().current + 1 >= view.read().moves.len();
    let leads = move || shared.is_led_by(Leads::Lecture);
    let has_next = move || shared.has(Feature::Moves) || !leads();
    let next_name = t!("move" => "Next");
    view! {
        <div class="lecture-buttons">
            <button class="tool rare" type="button" disabled=move || !view.read().can_deliver on:click=deliver_all>
                {tool_face(Glyph::Deliver, t!("Deliver all"))}
            </button>
            <Show when=has_next fallback=|| view! { <ByHandButton class="primary"/> }>
                <button
                    class=move || if leads() { "primary" } else { "tool rare" }
                    type="button"
                    title=t!("Play the next move (Page Down)")
                    disabled=is_at_end
                    on:click=next
                >
                    {move || if leads() { next_name.into_any() } else { tool_face(Glyph::StepForward, next_name) }}
                </button>
            </Show>
        </div>
    }
}

/// What a run by hand adds to the log of a server. A place is a button at an index, which adds an entry there or copies
/// entries up to there. A mark is a few words after the log, with an arrow at an index.
///
/// `column` returns the column of the grid for an index that is drawn.
pub fn log_targets(node: u32, column: impl Fn(u64) -> Option<u64> + Copy + Send + Sync + 'static) -> AnyView {
    let dispatcher = use_dispatcher();
    let view = use_shared().by_hand;
    let visible_targets = move || {
        view.get()
            .log_targets
            .into_iter()
            .filter(move |target| target.node == node && column(target.index).is_some())
    };
    let button = move |LogTarget { index, is_taken, makes, label, .. }| {
        let words =
            if matches!(makes, Move::Append { .. }) { t!("add an entry") } else { t!("copy up to here") };
        let make = move |_| dispatcher.send(ByHandMsg::Make(makes.clone()));
        view! {
            <span class="place" role="gridcell" data-taken=is_taken style:grid-column=move || column(index).map(|line| format!("{line} / span 1"))>
                <button type="button" aria-label=move || named(&label) data-words=words on:click=make></button>
            </span>
        }
    };
    let marks = move || view.get().marks.into_iter().filter(move |mark| mark.node == node);
    let mark = move |LogMark { index, words, .. }| {
        let arrow = move || {
            let line = column(index)?;
            Some(
                view! { <i class="next-arrow" role="presentation" style:grid-column=format!("{line} / span 1")></i> },
            )
        };
        view! { {arrow}<span class="log-mark" role="gridcell">{sentence(words)}</span> }
    };
    view! {
        <For each=visible_targets key=|target| (target.index, target.is_taken, target.label.clone()) children=button/>
        <For each=marks key=Clone::clone children=mark/>
    }
    .into_any()
}
