//! Reload, Back and Forward. Each scenario or lesson that the user opens gets an entry in the browser's history, and
//! so does each switch of the view and each run that replaces a changed one. The tab's storage keeps a [`Bookmark`] for
//! each run. The entries of two views of one run share it, so Back changes the view and keeps the work.
//!
//! The entry itself holds only an id: when the page hears of Back, it can no longer write to the entry that was left.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use leptos::prelude::{set_timeout, window_event_listener_untyped};
use mini_raft_presenter::links::fragment;
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::session::{Bookmark, PageSession, Subject, Tone};
use mini_raft_presenter::text;

use crate::browser::{self, Connection, HistoryId, Storage};
use crate::state::{Dispatcher, RunHandle};

/// How long a change waits to be saved. Saving blocks the page, and a slider sends a message in every frame.
const SAVE_DELAY: Duration = Duration::from_secs(1);

/// Keeps the session and the browser's history in step. The animation loop calls it in each frame.
#[derive(Clone)]
pub(crate) struct Navigation {
    run: RunHandle,
    dispatcher: Dispatcher,
    connection: Connection,
    /// Whether a timer will save the changes.
    is_save_scheduled: Rc<Cell<bool>>,
    /// Whether the browser may be at another entry than in the last frame. Asking it in every frame is slow on a phone.
    may_have_moved: Rc<Cell<bool>>,
    /// The entry that the session shows. `None` before the first frame.
    entry: Rc<RefCell<Option<Entry>>>,
    /// The id of the run that the session keeps for the user to return to, and the entry that has shown it.
    kept_run: Rc<RefCell<Option<(u64, HistoryId)>>>,
}

struct Entry {
    id: HistoryId,
    subject: Subject,
    has_run_of_lesson: bool,
    /// The session's run when `subject` was last compared.
    run_id: u64,
    /// Whether the entry's link has not opened its run: it is wrong, or it needs more time. A reload then tries the link
    /// again, and the next run takes the entry over.
    is_pending: bool,
    /// Whether the session has had messages since the bookmark was saved.
    has_changes: bool,
    /// Whether the storage has refused the last bookmark. The user is told only once.
    is_refused: bool,
    /// Whether the user has switched to another view, which needs an entry of its own.
    has_switched_view: bool,
}

impl Navigation {
    /// Saves the run whenever the page is hidden, and requests a frame when the browser has moved to another entry.
    pub(crate) fn start(run: RunHandle, dispatcher: Dispatcher, connection: Connection) -> Navigation {
        let navigation = Navigation {
            run,
            dispatcher,
            connection,
            is_save_scheduled: Rc::default(),
            may_have_moved: Rc::new(Cell::new(true)),
            entry: Rc::default(),
            kept_run: Rc::default(),
        };
        for name in ["pagehide", "visibilitychange"] {
            let navigation = navigation.clone();
            window_event_listener_untyped(name, move |_| run.update(|session| navigation.save(session)));
        }
        for name in ["popstate", "pageshow"] {
            let may_have_moved = navigation.may_have_moved.clone();
            window_event_listener_untyped(name, move |_| {
                may_have_moved.set(true);
                dispatcher.wake();
            });
        }
        navigation
    }

    /// Shows what belongs to the browser's current entry, if that has changed: its bookmark, or else its link.
    /// Returns whether the page has left another entry for it.
    pub(crate) fn follow_browser(&self, session: &mut PageSession) -> bool {
        if !self.may_have_moved.take() {
            return false;
        }
        let id = browser::entry_id();
        let left = self.entry.borrow().as_ref().map(|entry| entry.id.clone());
        if left.is_some() && left == id {
            return false;
        }
        // The session still shows the entry that the user has left, and may return to.
        self.save(session);
        // The page gives an id to each entry that it shows, so an entry without one is new.
        match id {
            Some(id) => self.return_to_entry(id, left.as_ref(), session),
            None => self.open_new_entry(left.as_ref(), session),
        }
        left.is_some()
    }

    fn open_new_entry(&self, left: Option<&HistoryId>, session: &mut PageSession) {
        let run_id = session.run().id();
        let is_pending = open_link(session);
        if let Some(left) = left {
            self.note_if_kept(run_id, left, session);
        }
        // A link such as `#view=play` keeps the run.
        let id = match left {
            Some(left) if !is_pending && session.run().id() == run_id => left.in_view(session.view()),
            _ => HistoryId::of_new_run(session.view()),
        };
        browser::name_entry(&id);
        respect_reduced_motion(session);
        self.enter(id, session, is_pending);
    }

    fn return_to_entry(&self, id: HistoryId, left: Option<&HistoryId>, session: &mut PageSession) {
        let is_same_run = left.is_some_and(|left| left.bookmark == id.bookmark);
        let mut is_pending = false;
        if !is_same_run && !self.restore(&id, session) {
            // Back or Forward has led to an entry with neither a bookmark nor a link, so it shows what the plain
            // address does.
            if left.is_some() && fragment::parse(&browser::fragment()).is_none() {
                session.load_first_scenario();
            }
            is_pending = open_link(session);
            // A visited entry should have had a bookmark, unless the browser forbids storage.
            if !is_pending && Storage::Tab.is_allowed() {
                session.update(Msg::Warn(text::share::BOOKMARK_LOST));
            }
        }
        if let Some(view) = id.view
            && view != session.view()
        {
            session.update(Msg::SwitchView(view));
        }
        respect_reduced_motion(session);
        self.enter(id, session, is_pending);
    }

    /// Passes the messages of a frame to the session. Saves the run before it can be replaced, and other changes later.
    pub(crate) fn update_session(&self, session: &mut PageSession, msgs: Vec<Msg>) {
        // The reading of a file and the search for a counterexample replace the run when they end, in any frame.
        if session.is_reading() || session.counterexamples.is_searching() {
            self.save_changes(session);
        }
        let mut is_saved = false;
        for msg in msgs {
            // After the first such message, the run may no longer belong to the entry.
            if !is_saved && msg.may_replace_run() {
                self.save(session);
                is_saved = true;
            }
            if !matches!(msg, Msg::WorkerOutput(_)) {
                self.schedule_save();
            }
            // Another view gets its own history entry, except in a recording, which Back could not restore. An entry
            // whose link has not opened a run yet is left as it is.
            if matches!(msg, Msg::SwitchView(view) if view != session.view())
                && !session.run().is_recording()
                && let Some(entry) = self.entry.borrow_mut().as_mut()
            {
                entry.has_switched_view = !entry.is_pending;
            }
            session.update(msg);
        }
    }

    /// Adds an entry if the session has begun to show another scenario or lesson, has left a lesson, or has replaced a run
    /// that the user changed, or if the user has switched the view.
    pub(crate) fn follow_session(&self, session: &PageSession) {
        let mut borrowed = self.entry.borrow_mut();
        let Some(entry) = borrowed.as_mut() else { return };
        let old_run_id = std::mem::replace(&mut entry.run_id, session.run().id());
        let view = session.view();
        // A run has one bookmark, also if the user returns to it. Otherwise, Back would show an old copy of it.
        let returned = self.kept_run.borrow_mut().take_if(|(run_id, _)| *run_id == entry.run_id);
        if returned.is_none() && !entry.is_left(session, old_run_id) {
            if entry.id.view != Some(view) {
                entry.id = entry.id.in_view(view);
                browser::name_entry(&entry.id);
            }
            return;
        }
        let is_cluster = session.live.is_watched() || entry.subject == Subject::Cluster;
        let id = match returned {
            Some((_, earlier)) => earlier.in_view(view),
            None if old_run_id == entry.run_id && !is_cluster => entry.id.in_view(view),
            None => HistoryId::of_new_run(view),
        };
        if !is_cluster {
            self.note_if_kept(old_run_id, &entry.id, session);
        }
        // A pending entry has no run of its own for Back to return to, so it is reused.
        if entry.is_pending {
            browser::replace_entry(&id, &Subject::link(session));
        } else {
            browser::push_entry(&id, &Subject::link(session));
        }
        drop(borrowed);
        self.enter(id, session, false);
    }

    fn note_if_kept(&self, run_id: u64, entry: &HistoryId, session: &PageSession) {
        if session.player.previous_run_id() == Some(run_id) {
            self.kept_run.replace(Some((run_id, entry.clone())));
        }
    }

    /// Stores the bookmark of the entry that the session shows, and warns once if the storage refuses it.
    ///
    /// A pending entry, whose link has not opened its run, gets no bookmark, so that a reload tries the link again.
    /// That ends as soon as the user has changed the run on the screen.
    fn save(&self, session: &PageSession) {
        let mut entry = self.entry.borrow_mut();
        let Some(entry) = entry.as_mut() else { return };
        entry.has_changes = false;
        if session.run().branches().can_undo() {
            entry.is_pending = false;
        }
        if entry.is_pending {
            return;
        }
        let bookmark = serde_json::to_string(&Bookmark::of(session)).unwrap_or_default();
        let is_refused = Storage::Tab.is_allowed() && !browser::store_bookmark(&entry.id.bookmark, &bookmark);
        if is_refused && !entry.is_refused {
            self.dispatcher.send(Msg::Warn(text::share::BOOKMARK_TOO_LARGE));
        }
        entry.is_refused = is_refused;
    }

    fn save_changes(&self, session: &PageSession) {
        let has_changes = self.entry.borrow().as_ref().is_some_and(|entry| entry.has_changes);
        if has_changes {
            self.save(session);
        }
    }

    /// Saves the bookmark after [`SAVE_DELAY`], because a tab that crashes has no time to save.
    fn schedule_save(&self) {
        if let Some(entry) = self.entry.borrow_mut().as_mut() {
            entry.has_changes = true;
        }
        let was_scheduled = self.is_save_scheduled.replace(true);
        if !was_scheduled {
            let navigation = self.clone();
            let save = move || {
                navigation.is_save_scheduled.set(false);
                navigation.run.update(|session| navigation.save_changes(session));
            };
            set_timeout(save, SAVE_DELAY);
        }
    }

    /// Makes the history entry with this id the one that the session shows, and saves its bookmark. `is_pending` says
    /// that its link has not opened its run.
    fn enter(&self, id: HistoryId, session: &PageSession, is_pending: bool) {
        let subject = Subject::of(session);
        let run_id = session.run().id();
        self.entry.replace(Some(Entry {
            id,
            subject,
            has_run_of_lesson: session.has_run_of_lesson(),
            run_id,
            is_pending,
            has_changes: false,
            is_refused: false,
            has_switched_view: false,
        }));
        self.save(session);
    }

    /// Shows an entry's bookmark, and returns whether that has worked. For a real cluster, the page connects again.
    fn restore(&self, id: &HistoryId, session: &mut PageSession) -> bool {
        // The bookmark leaves the storage. If restoring it stops the page, the next reload then starts without it.
        let text = browser::take_bookmark(&id.bookmark).unwrap_or_default();
        let Ok(bookmark) = serde_json::from_str::<Bookmark>(&text) else { return false };
        if !matches!(bookmark, Bookmark::Cluster) {
            return bookmark.restore(session);
        }
        // If the node wants a token first, the page watches after the user has signed in.
        if let Some(watch) = self.connection.connect_msg()
            && !session.live.is_watched()
        {
            session.update(watch);
        }
        true
    }
}

impl Entry {
    /// Whether the session shows something that needs another entry. `old_run_id` was its run in the last frame.
    fn is_left(&self, session: &PageSession, old_run_id: u64) -> bool {
        if self.has_switched_view {
            return true;
        }
        // The subject can change without the run: the page watches a cluster before it has a run of it, and the run of a
        // lesson stays when the student leaves.
        let is_same_kind = match self.subject {
            Subject::Cluster => true,
            Subject::Course(..) => !session.live.is_watched() && session.shows_lesson(),
            Subject::Scenario(_) | Subject::Faq(_) => !session.live.is_watched() && !session.shows_lesson(),
        };
        if old_run_id == self.run_id && is_same_kind {
            return false;
        }
        // If the session keeps the old run for the user to return to, Back should lead there too. But the run that a
        // cluster replaces already has the entry before the cluster's entry.
        let keeps_old_run =
            session.player.previous_run_id() == Some(old_run_id) && self.subject != Subject::Cluster;
        // An entry in Learn may share the bookmark, and needs the lesson in it.
        let has_lost_lesson = self.has_run_of_lesson && !session.has_run_of_lesson();
        keeps_old_run || has_lost_lesson || Subject::of(session) != self.subject
    }
}

/// Opens the link in the page's address. Returns whether it is pending: its run takes more time, or the page shows an
/// error.
fn open_link(session: &mut PageSession) -> bool {
    let link = browser::fragment();
    let is_link = fragment::parse(&link).is_some();
    session.update(Msg::OpenLink(link));
    let is_busy = session.counterexamples.is_searching() || session.is_reading();
    is_link && (is_busy || session.player.notices.current().tone == Tone::Bad)
}

fn respect_reduced_motion(session: &mut PageSession) {
    if browser::prefers_reduced_motion() {
        session.wait_for_play();
    }
}
