//! The choice of the page's language.

use leptos::prelude::*;
use leptos::task::spawn_local;
use mini_raft_presenter::msg::Msg;

use super::{Dispatcher, RunHandle};
use crate::browser::{self, ENGLISH, Storage};

/// The name in the storage, where `web/assets/start.js` reads it.
const STORED: &str = "language";

/// The language of the page. It changes only if the user or a link asks for that, because scripts rely on English names.
#[derive(Clone, Copy)]
pub struct LanguageChoice {
    /// The tag of the language on the screen.
    pub shown: RwSignal<String>,
    /// The tag of the language that is on its way.
    pub awaited: RwSignal<Option<String>>,
    /// Whether the user or a link has chosen one.
    pub is_made: RwSignal<bool>,
    run: RunHandle,
    dispatcher: Dispatcher,
}

impl LanguageChoice {
    /// Begins with the language of the loading screen, and follows later links.
    pub fn new(run: RunHandle, dispatcher: Dispatcher) -> LanguageChoice {
        let shown = browser::language();
        let linked = browser::linked_language();
        // The link names a language that the page does not have, or that has failed to load.
        let is_missing = linked.as_ref().is_some_and(|tag| browser::own_tag(tag).as_ref() != Some(&shown));
        if is_missing {
            dispatcher.send(Msg::LanguageMissing);
        }
        let is_chosen = (linked.is_some() && !is_missing) || Storage::Local.get(STORED).is_some();
        let is_made = RwSignal::new(is_chosen || shown != ENGLISH);
        let choice = LanguageChoice {
            shown: RwSignal::new(shown),
            awaited: RwSignal::new(None),
            is_made,
            run,
            dispatcher,
        };
        browser::follow_linked_language(move |tag| {
            choice.switch(browser::own_tag(&tag).unwrap_or(tag), |_| ())
        });
        choice
    }

    /// Switches to the user's own choice, and remembers it. A link's choice is not remembered.
    pub fn choose(self, tag: String) {
        self.switch(tag, |tag| {
            // Without a storage, the address keeps the language for a reload.
            let is_stored = Storage::Local.set(STORED, tag);
            browser::link_language(if is_stored { None } else { Some(tag) });
            browser::focus_once_drawn(".language-open");
        });
    }

    /// Downloads the translations of a language if necessary, shows the page in it, and calls `then` with its tag. If
    /// the download fails, the language stays, and the user is told.
    fn switch(self, tag: String, then: fn(&str)) {
        self.awaited.set(Some(tag.clone()));
        spawn_local(async move {
            let is_new = tag != *self.shown.read_untracked();
            let needs_catalogue = is_new && tag != ENGLISH;
            let catalogue = if needs_catalogue { browser::load_catalogue(&tag).await } else { None };
            // A later choice has taken its place.
            if self.awaited.read_untracked().as_ref() != Some(&tag) {
                return;
            }
            self.awaited.set(None);
            if needs_catalogue && catalogue.is_none() {
                self.dispatcher.send(Msg::LanguageMissing);
                return;
            }
            if is_new {
                // The session must get this `Msg` while the old language is still set, so it bypasses the dispatcher's
                // queue.
                self.run.update(|session| session.update(Msg::LeaveLanguage));
                browser::set_language(&tag, catalogue);
                self.run.reword();
                self.shown.set(tag.clone());
                // The canvas of the new stage is empty until the next frame.
                request_animation_frame(move || self.dispatcher.wake());
            }
            self.is_made.set(true);
            then(&tag);
        });
    }
}
