//! The look of the screen: with or without colour, with or without characters beyond ASCII.

use ratatui::style::{Color, Modifier, Style};
use ratatui::symbols::border;

use crate::output::text::terminal_likes_colour;

/// What a terminal can show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Theme {
    colour: bool,
    /// Whether it can show more than ASCII.
    pub(super) unicode: bool,
}

/// A border that every terminal can show.
const ASCII_BORDER: border::Set<'static> = border::Set {
    top_left: "+",
    top_right: "+",
    bottom_left: "+",
    bottom_right: "+",
    vertical_left: "|",
    vertical_right: "|",
    horizontal_top: "-",
    horizontal_bottom: "-",
};

impl Theme {
    pub(super) fn of_terminal(ascii: bool) -> Theme {
        Theme { colour: terminal_likes_colour(), unicode: !ascii && locale_is_utf8() }
    }

    pub(super) fn without_colour(ascii: bool) -> Theme {
        Theme { colour: false, unicode: !ascii && locale_is_utf8() }
    }

    #[cfg(test)]
    pub(super) fn plain(unicode: bool) -> Theme {
        Theme { colour: false, unicode }
    }

    pub(super) fn border(self) -> border::Set<'static> {
        if self.unicode { border::ROUNDED } else { ASCII_BORDER }
    }

    pub(super) fn title(self) -> Style {
        self.colour(Color::Cyan).add_modifier(Modifier::BOLD)
    }

    /// The normal colour of text, because a grey that is quiet on black cannot be read on white.
    pub(super) fn label(self) -> Style {
        Style::new()
    }

    pub(super) fn frame(self) -> Style {
        self.colour(Color::DarkGray)
    }

    pub(super) fn leader(self) -> Style {
        self.colour(Color::Yellow).add_modifier(Modifier::BOLD)
    }

    pub(super) fn good(self) -> Style {
        self.colour(Color::Green).add_modifier(Modifier::BOLD)
    }

    pub(super) fn warning(self) -> Style {
        self.colour(Color::LightMagenta).add_modifier(Modifier::BOLD)
    }

    /// Without colour, the text is reversed, so that it still stands out.
    pub(super) fn bad(self) -> Style {
        if self.colour {
            self.colour(Color::LightRed).add_modifier(Modifier::BOLD)
        } else {
            Style::new().add_modifier(Modifier::REVERSED)
        }
    }

    pub(super) fn bar(self) -> Style {
        self.colour(Color::Cyan)
    }

    fn colour(self, colour: Color) -> Style {
        if self.colour { Style::new().fg(colour) } else { Style::new() }
    }
}

/// Whether the locale uses UTF-8. The first of these variables that is set decides (`man 7 locale`). If none is set,
/// the terminal may be an old one, so the answer is no.
fn locale_is_utf8() -> bool {
    let set = ["LC_ALL", "LC_CTYPE", "LANG"]
        .iter()
        .find_map(|name| std::env::var(name).ok().filter(|value| !value.is_empty()));
    set.is_some_and(|locale| {
        let locale = locale.to_ascii_lowercase();
        locale.ends_with("utf-8") || locale.ends_with("utf8")
    })
}
