//! The short motions that show what has changed in a badge. They are not part of the stage's SVG, because the browser would
//! lay that out and paint it in each of their frames.

use leptos::prelude::*;
use mini_raft_presenter::panels::stage::badge::Badge;
use mini_raft_presenter::panels::stage::pulses::{Pulse, pulses};

use super::power::percent;
use crate::state::{deduplicated, effect, use_run, use_shared};
use crate::ui::For;

#[component]
pub(super) fn Pulses(badges: Memo<Vec<Badge>>) -> impl IntoView {
    let run = use_run();
    let shared = use_shared();
    let size = deduplicated(move || shared.scene.with(|scene| (scene.geometry.width, scene.geometry.height)));
    let running = RwSignal::new(Vec::new());
    let mut before = Vec::new();
    let mut ids = 0_u64..;
    effect(move || {
        let badges = badges.get();
        if shared.animates_changes.get_untracked() {
            let new = run.peek(|session| pulses(session, &badges, &before));
            if !new.is_empty() {
                running.write().extend(new.into_iter().zip(&mut ids));
            }
        }
        before = badges;
    });
    effect(move || {
        if !shared.animates_changes.get() {
            running.set(Vec::new());
        }
    });
    let pulse = move |(Pulse { shape, area, hue }, id): (Pulse, u64)| {
        let (width, height) = size.get_untracked();
        view! {
            <i
                data-shape=shape
                data-hue=hue
                style:left=percent(area.centre.x - area.width / 2.0, width)
                style:top=percent(area.centre.y - area.height / 2.0, height)
                style:width=percent(area.width, width)
                style:height=percent(area.height, height)
                on:animationend=move |_| running.write().retain(|(_, own)| *own != id)
            ></i>
        }
    };
    view! {
        <div class="pulses" style:aspect-ratio=move || size.with(|(width, height)| format!("{width} / {height}"))>
            <For each=move || running.get() key=|(_, id)| *id children=pulse/>
        </div>
    }
}
