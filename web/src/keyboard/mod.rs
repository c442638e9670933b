//! The keyboard shortcuts, which work wherever the focus is.

mod keys;
mod layout;
#[cfg(all(test, target_arch = "wasm32"))]
mod tests;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::KeyboardEvent;

use self::keys::{KeyWish, wish_of_key, wish_of_remote};
use self::layout::latin;
use crate::browser;
use crate::model::{speed_at, step_of};
use crate::msg::{OddsWish, Selection, Wish};
use crate::state::{SharedViews, tab, use_choices, use_shared, use_wishes};
use crate::ui::{focus_by_digit, target_of};

/// Selects controls that the space bar would activate, and that got the focus from a click.
const POINTED: &str =
    ":is(button, a, summary, select, input[type=checkbox], input[type=radio], [role=tab])[data-pointed]";

/// Handles key presses for as long as the page is open.
pub fn listen() {
    let SharedViews { stage, is_asked, .. } = use_shared();
    let wishes = use_wishes();
    let choices = use_choices();
    end_black_screen_by_pointer(choices.blank);
    window_event_listener_untyped("keydown", move |event| {
        // When a password manager fills in a form, it sends events with this name that are no keyboard events.
        let Ok(event) = event.dyn_into::<KeyboardEvent>() else { return };
        if choices.blank.get_untracked() {
            // Any key ends the black screen, and has no other effect.
            event.prevent_default();
            return choices.blank.set(false);
        }
        let in_dialog = document().query_selector("dialog[open]").is_ok_and(|open| open.is_some());
        if let Some(wish) = undo_or_redo(&event).filter(|_| !in_dialog) {
            event.prevent_default();
            wishes.send(wish);
            return;
        }
        let key = typed(&event);
        let closes_help = key == "?" && choices.help_open.get_untracked();
        let is_off = is_sign(&key) && !choices.letters.get_untracked();
        let has_its_own_use = has_its_own_use(&event);
        if !has_its_own_use && is_in_menu(&event) && (turns(&key) || is_sign(&key)) {
            // In the closed menu of scenarios, each of these keys would load another scenario, and the run would be
            // lost.
            event.prevent_default();
        }
        if is_off || has_its_own_use || (in_dialog && !closes_help) {
            return;
        }
        let nodes = stage.read_untracked().nodes.len() as u32;
        let focused = focused_node(&event);
        if key == "ArrowDown" && focused.is_some() {
            // Moves the focus into the node's menu, if it is open.
            event.prevent_default();
            return browser::focus(".node-menu button:not(:disabled)");
        }
        let of_remote = choices.projector.get_untracked().then(|| wish_of_remote(&key)).flatten();
        let Some(wish) = of_remote.or_else(|| wish_of_key(&key, nodes, focused)) else { return };
        if key == "Escape" {
            wishes.send(Wish::DismissNotice);
        } else {
            // The browser closes a popover on Escape only if the event is not prevented.
            event.prevent_default();
        }
        match wish {
            KeyWish::Send(wish) => {
                // The focus follows the selection, so that the next letter and the next Tab start from there.
                match wish {
                    Wish::Select(Selection::Node(node)) => focus_by_digit(node),
                    // The menu closes, and its items with it.
                    Wish::Letter { .. } => browser::catch_focus(".stage-svg"),
                    Wish::SelectMessage(_) => browser::focus_once_drawn(".message-card:not(:focus-within)"),
                    _ => {}
                }
                wishes.send(wish);
            }
            // The session says why it is too early.
            KeyWish::Toggle(_) | KeyWish::Odds if is_asked.get_untracked() => {
                wishes.send(Wish::Odds(OddsWish::Ask));
            }
            KeyWish::Toggle(overlay) => choices.overlays.update(|shown| *shown = shown.toggled(overlay)),
            KeyWish::Breaks => {
                choices.projector.set(false);
                choices.tab.set(tab::EVENTS.to_owned());
                browser::focus_once_drawn(".breaks summary");
            }
            KeyWish::Projector => choices.projector.update(|on| *on = !*on),
            KeyWish::Blank => {
                choices.blank.set(true);
                wishes.send(Wish::Pause);
            }
            KeyWish::Rules => choices.rules_open.set(true),
            KeyWish::Odds => choices.odds_open.set(true),
            KeyWish::ToggleHelp => choices.help_open.set(!choices.help_open.get_untracked()),
            KeyWish::Faster(steps) => {
                let speed = speed_at(step_of(choices.speed.get_untracked()).saturating_add_signed(steps));
                choices.speed.set(speed);
                wishes.send(Wish::Speed(speed));
            }
        }
    });
}

/// Ends the black screen on a click or a tap, which has no other effect.
fn end_black_screen_by_pointer(blank: RwSignal<bool>) {
    // Without `touchend`, the click that follows a tap would hit what has just appeared.
    for name in ["click", "touchend"] {
        window_event_listener_untyped(name, move |event| {
            if blank.get_untracked() {
                event.prevent_default();
                blank.set(false);
            }
        });
    }
}

/// Returns the wish for Ctrl+Z, Ctrl+Shift+Z and Ctrl+Y. `None` in text fields, which have an undo of their own.
fn undo_or_redo(event: &KeyboardEvent) -> Option<Wish> {
    let types = target_of(event)?.closest("input:not([type=range]), textarea").ok().flatten().is_some();
    if types || event.alt_key() || !(event.ctrl_key() || event.meta_key()) {
        return None;
    }
    match typed(event).as_str() {
        "z" => Some(Wish::Undo),
        "Z" | "y" | "Y" => Some(Wish::Redo),
        _ => None,
    }
}

/// Returns the key's character for shortcuts. Shift makes a letter upper-case, but Caps Lock does not.
fn typed(event: &KeyboardEvent) -> String {
    let key = latin(event.key(), &event.code());
    match (is_sign(&key), event.shift_key()) {
        (true, false) => key.to_ascii_lowercase(),
        (true, true) => key.to_ascii_uppercase(),
        (false, _) => key,
    }
}

/// Whether this key types a character, other than a space. The user can disable the shortcuts of such keys, because
/// speech input may trigger them by mistake.
fn is_sign(key: &str) -> bool {
    key != " " && key.chars().count() == 1
}

/// Returns the node with the focus.
fn focused_node(event: &KeyboardEvent) -> Option<u32> {
    target_of(event)?.get_attribute("data-node")?.strip_prefix("node-")?.parse().ok()
}

/// Whether this key moves through lists and sliders.
fn turns(key: &str) -> bool {
    key.starts_with("Arrow") || key.starts_with("Page") || key == "Home" || key == "End"
}

/// Whether the menu of scenarios has the focus. Once the menu is open, the browser keeps all keys for it.
fn is_in_menu(event: &KeyboardEvent) -> bool {
    target_of(event).is_some_and(|target| target.matches(".scenario").unwrap_or(false))
}

/// Whether the browser or the control with the focus needs this key.
fn has_its_own_use(event: &KeyboardEvent) -> bool {
    if event.ctrl_key() || event.meta_key() || event.alt_key() || event.default_prevented() {
        return true;
    }
    let Some(target) = target_of(event) else { return false };
    let is = |selector: &str| target.closest(selector).ok().flatten().is_some();
    let key = event.key();
    let turns = turns(&key);
    // Outside dialogs, the space bar does not activate a control that got the focus from a click; see
    // `browser::follow_focus`.
    if key == " " && target.matches(POINTED).unwrap_or(false) && !is("dialog") {
        return false;
    }
    if is("input[type=range]") {
        return turns;
    }
    if is_in_menu(event) {
        return matches!(key.as_str(), " " | "Enter");
    }
    if is("input, textarea, select, [contenteditable]") {
        return key != "Escape";
    }
    // Space and Enter activate buttons. The other keys move through tabs, tables, and everything that scrolls.
    (is("button, a, summary, [role=button][data-focus=keyboard], [role=tab]")
        && matches!(key.as_str(), " " | "Enter"))
        || (turns && is("[role=tablist], [role=grid], [data-scrolls]"))
}
