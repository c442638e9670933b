//! Components and functions that several panels share.
//!
//! All panels follow these rules:
//!
//! - A control keeps its place. Disable a tool that cannot act, and do not remove it. In a narrow window, tools with the
//!   class `rare` wait behind *More*.
//! - Every part comes from the kit in `style/kit/`. A view or a dialog has one `primary` button. The bar's buttons are
//!   `tool`s. Only the main button may wrap.
//! - To scroll to an element, call `browser::reveal`, which keeps it clear of the pinned controls.
//! - To move the focus, call `browser::focus`. In an iframe, it never takes the focus from the host.

pub mod change;
pub mod close_button;
pub mod copy_field;
pub mod english;
pub mod entry;
pub mod faq_button;
pub mod focus;
pub mod icon;
pub mod link_sliders;
pub mod list;
pub mod modal;
pub mod once_caught_up;
pub mod one_file;
pub mod paths;
pub mod pointer;
pub mod scroll;
pub mod sentence;
pub mod show;
pub mod size;
pub mod slider;
pub mod term;
pub mod type_logs_button;
pub mod wheel;

pub use change::{end_all_changes, end_change, show_change};
pub use close_button::CloseButton;
pub use copy_field::CopyField;
pub use english::{EnglishNote, InEnglish};
pub use entry::{Entry, EntryKey, Terms, known_as, ram, update_attributes};
pub use faq_button::FaqButton;
pub use focus::{Press, focus_by_digit, pressable, shows_focus};
pub use icon::{Glyph, Icon, tool_face};
pub use link_sliders::LinkSliders;
pub use list::For;
pub use modal::{Backdrop, Modal, dialog_element};
pub use once_caught_up::OnceCaughtUp;
pub use one_file::{LocalLinkWarning, SaveOneFile};
pub use paths::Paths;
pub use pointer::{
    handler_of, is_finger, is_main_button, lets_host_scroll, may_scroll_host, position_in_handler,
};
pub use scroll::{MoreBelow, scroll_into_view};
pub use sentence::{
    TermIds, around, explained, explained_except, explained_with, is_long, named, node_name, sentence,
    terms_of,
};
pub use show::Show;
pub use size::watch_size;
pub use slider::{Slider, SliderScale};
pub use term::{Term, glossary_tooltip};
pub use type_logs_button::TypeLogsButton;
pub use wheel::wheel_turn;
