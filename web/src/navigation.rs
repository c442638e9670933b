//! Reload, Back and Forward. Each scenario or lesson that the user opens gets an entry in the browser's history, and
//! the tab's storage keeps a [`Bookmark`] for each entry.
//!
//! The entry itself holds only an id: when the page hears of Back, it can no longer write to the entry that was left.

use std::cell::RefCell;
use std::rc::Rc;

use leptos::prelude::window_event_listener_untyped;

use crate::browser::{self, Connection, Storage};
use crate::model::fragment;
use crate::msg::{LibraryMsg, Msg};
use crate::session::{Bookmark, PageSession, Subject, Tone};
use crate::state::RunHandle;

/// How the names of bookmarks in the storage begin. The id of the entry follows.
const BOOKMARK: &str = "bookmark.";

/// Keeps the session and the browser's history in step. The animation loop calls it in each frame.
#[derive(Clone)]
pub(crate) struct Navigation {
    connection: Connection,
    /// The entry that the session shows. `None` before the first frame.
    entry: Rc<RefCell<Option<Entry>>>,
}

struct Entry {
    id: String,
    subject: Subject,
    /// The session's run when `subject` was last compared.
    run_id: u64,
    /// Whether the entry's link has not opened its run: it is wrong, or a search is running. A reload then tries the link
    /// again, and the next run takes the entry over.
    is_pending: bool,
    /// The bookmark in the storage.
    stored: String,
}

impl Navigation {
    /// Saves the run whenever the page is hidden, and calls `wake` when the browser has moved to another entry.
    pub(crate) fn start(run: RunHandle, connection: Connection, wake: impl Fn() + 'static) -> Navigation {
        let navigation = Navigation { connection, entry: Rc::default() };
        for name in ["pagehide", "visibilitychange"] {
            let navigation = navigation.clone();
            window_event_listener_untyped(name, move |_| run.update(|session| navigation.save(session)));
        }
        window_event_listener_untyped("popstate", move |_| wake());
        navigation
    }

    /// Shows what belongs to the browser's current entry, if that has changed: its bookmark, or else its link.
    pub(crate) fn follow_browser(&self, session: &mut PageSession) {
        let id = browser::entry_id();
        let is_first = match &*self.entry.borrow() {
            Some(entry) if Some(&entry.id) == id.as_ref() => return,
            entry => entry.is_none(),
        };
        self.save(session);
        let is_return = id.is_some() && !is_first;
        let id = id.unwrap_or_else(browser::name_entry);
        let is_restored = take_bookmark(&id).is_some_and(|bookmark| self.restore(&bookmark, session));
        let mut is_pending = false;
        if !is_restored {
            let link = browser::fragment();
            let is_link = fragment::parse(&link).is_some();
            if is_return && !is_link {
                session.update(LibraryMsg::Load(0));
            }
            session.update(Msg::OpenLink(link));
            let is_searching = session.counterexamples.is_searching();
            is_pending = is_link && (is_searching || session.player.notices.current().tone == Tone::Bad);
        }
        self.enter(id, session, is_pending);
    }

    /// Adds an entry if the session has begun to show another scenario or lesson. [`Navigation::save`] must have saved
    /// the previous one before.
    pub(crate) fn follow_session(&self, session: &PageSession) {
        let mut borrowed = self.entry.borrow_mut();
        let Some(entry) = borrowed.as_mut() else { return };
        let is_same_run = std::mem::replace(&mut entry.run_id, session.run().id()) == session.run().id();
        // The page watches a cluster before it has a run of it.
        if is_same_run && (!session.live.is_watched() || entry.subject == Subject::Cluster) {
            return;
        }
        if Subject::of(session) != entry.subject {
            let link = Subject::link(session);
            let id =
                if entry.is_pending { browser::replace_entry(&link) } else { browser::push_entry(&link) };
            drop(borrowed);
            self.enter(id, session, false);
        }
    }

    /// Stores the bookmark of the entry that the session shows.
    pub(crate) fn save(&self, session: &PageSession) {
        let mut entry = self.entry.borrow_mut();
        let Some(entry) = entry.as_mut() else { return };
        entry.is_pending &= !session.run().branches().can_undo();
        if entry.is_pending {
            return;
        }
        let text = serde_json::to_string(&Bookmark::of(session)).unwrap_or_default();
        if text != entry.stored {
            store_bookmark(&entry.id, &text);
            entry.stored = text;
        }
    }

    fn enter(&self, id: String, session: &PageSession, is_pending: bool) {
        let (subject, run_id) = (Subject::of(session), session.run().id());
        self.entry.replace(Some(Entry { id, subject, run_id, is_pending, stored: String::new() }));
        self.save(session);
    }

    fn restore(&self, bookmark: &Bookmark, session: &mut PageSession) -> bool {
        if !matches!(bookmark, Bookmark::Cluster) {
            return bookmark.restore(session);
        }
        // If the node wants a token first, the page watches after the user has signed in.
        if let Some(watch) = self.connection.connect_msg().filter(|_| !session.live.is_watched()) {
            session.update(watch);
        }
        true
    }
}

/// Takes the bookmark out of the storage. If restoring it stops the page, the next reload then starts without it.
fn take_bookmark(id: &str) -> Option<Bookmark> {
    let name = format!("{BOOKMARK}{id}");
    let text = Storage::Tab.get(&name)?;
    Storage::Tab.remove(&name);
    serde_json::from_str(&text).ok()
}

/// Stores a bookmark. If the storage is full, the bookmarks of the oldest entries make room.
fn store_bookmark(id: &str, text: &str) {
    let name = format!("{BOOKMARK}{id}");
    while !Storage::Tab.set(&name, text) {
        let others =
            Storage::Tab.names().into_iter().filter(|other| other.starts_with(BOOKMARK) && *other != name);
        let Some(oldest) = others.min() else { return };
        Storage::Tab.remove(&oldest);
    }
}
