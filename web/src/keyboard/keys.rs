//! The actions of the keyboard shortcuts.

use crate::model::what_if::Overlay;
use crate::msg::{Follow, ListStep, Selection, Wish};

/// Number of steps by which a key moves the speed slider.
const STEPS_OF_A_KEY: i32 = 5;

/// The action of a key.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum KeyWish {
    /// Sends a wish to the session.
    Send(Wish),
    /// Switches the layout for projectors on or off.
    Projector,
    /// Turns the screen black.
    Blank,
    /// Shows or hides the help.
    ToggleHelp,
    /// Opens the break-points.
    Breaks,
    /// Opens the dialog with the odds.
    Odds,
    /// Opens the dialog with the rules that can be left out.
    Rules,
    /// Shows or hides a "what if" overlay.
    Toggle(Overlay),
    /// Moves the speed slider by this many steps.
    Faster(i32),
}

/// The letters of the menus of nodes and messages.
const LETTERS: &str = "CRPUTLSWIHDKOAJ";

/// Returns the action of a key. `nodes` is the number of nodes, and `focused` the node with the focus.
///
/// The session decides what a letter does when it processes the wish, because that depends on the selection. A digit
/// that was pressed just before may not have changed the selection yet.
pub(super) fn wish_of_key(key: &str, nodes: u32, focused: Option<u32>) -> Option<KeyWish> {
    let send = |wish| Some(KeyWish::Send(wish));
    match key {
        // A presenter's remote sends `.` to blank the screen, and Page Down and Page Up to change the slide.
        " " | "." => send(Wish::TogglePlay),
        "ArrowRight" | "PageDown" => send(Wish::StepForward),
        "ArrowLeft" | "PageUp" => send(Wish::StepBack),
        "m" => send(Wish::SelectMessage(ListStep::Next)),
        "M" => send(Wish::SelectMessage(ListStep::Previous)),
        "g" | "G" => send(Wish::GoOn),
        "n" => send(Wish::StepEvent(ListStep::Next)),
        "N" => send(Wish::StepEvent(ListStep::Previous)),
        "q" | "Q" => send(Wish::Follow(Follow::Cause)),
        "e" | "E" => send(Wish::Follow(Follow::Effect)),
        "Backspace" => send(Wish::Follow(Follow::Back)),
        "Escape" => send(Wish::Select(Selection::Nothing)),
        "z" | "Z" => Some(KeyWish::Projector),
        "b" | "B" => Some(KeyWish::Breaks),
        "y" | "Y" => Some(KeyWish::Odds),
        "!" => Some(KeyWish::Rules),
        "?" => Some(KeyWish::ToggleHelp),
        "+" | "=" => Some(KeyWish::Faster(STEPS_OF_A_KEY)),
        "-" => Some(KeyWish::Faster(-STEPS_OF_A_KEY)),
        _ => match key.parse::<u32>() {
            Ok(node) if node < nodes => send(Wish::Select(Selection::Node(node))),
            Ok(_) => None,
            Err(_) => {
                let key = key.parse::<char>().ok()?.to_ascii_uppercase();
                match Overlay::ALL.into_iter().find(|overlay| overlay.letter() == key) {
                    Some(overlay) => Some(KeyWish::Toggle(overlay)),
                    None if LETTERS.contains(key) => send(Wish::Letter { key, focused }),
                    None => None,
                }
            }
        },
    }
}

/// Returns the action of a key of a presenter's remote in the layout for projectors. `None` for all other keys, which
/// keep their usual actions.
pub(super) fn wish_of_remote(key: &str) -> Option<KeyWish> {
    match key {
        "PageDown" => Some(KeyWish::Send(Wish::StepMoment(ListStep::Next))),
        "PageUp" => Some(KeyWish::Send(Wish::StepMoment(ListStep::Previous))),
        "b" | "B" => Some(KeyWish::Blank),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_presenters_remote_plays_and_steps() {
        let wish = |key| wish_of_key(key, 5, None);
        assert_eq!(wish("."), Some(KeyWish::Send(Wish::TogglePlay)));
        assert_eq!(wish("PageDown"), Some(KeyWish::Send(Wish::StepForward)));
        assert_eq!(wish("PageUp"), Some(KeyWish::Send(Wish::StepBack)));
    }

    #[test]
    fn digits_select_the_nodes_there_are() {
        assert_eq!(wish_of_key("4", 5, None), Some(KeyWish::Send(Wish::Select(Selection::Node(4)))));
        assert_eq!(wish_of_key("5", 5, None), None);
    }

    #[test]
    fn letters_are_those_of_the_menus() {
        let letter = |key| Some(KeyWish::Send(Wish::Letter { key, focused: Some(2) }));
        assert_eq!(wish_of_key("c", 5, Some(2)), letter('C'));
        assert_eq!(wish_of_key("C", 5, Some(2)), letter('C'));
        for other in ["Control", "é", "F5"] {
            assert_eq!(wish_of_key(other, 5, Some(2)), None, "{other}");
        }
    }

    /// No overlay has the letter of a menu item.
    #[test]
    fn each_overlay_has_a_letter_of_its_own() {
        for overlay in Overlay::ALL {
            let letter = overlay.letter();
            assert!(!LETTERS.contains(letter), "{letter}");
            for key in [letter.to_string(), letter.to_ascii_lowercase().to_string()] {
                assert_eq!(wish_of_key(&key, 5, Some(2)), Some(KeyWish::Toggle(overlay)));
            }
        }
    }
}
