//! Connects the presenter's navigation, which decides what reload, Back and Forward show, to the browser's history, its
//! storage, its events and its timers.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use js_sys::{Date, Math};
use leptos::prelude::{set_timeout, window_event_listener_untyped};
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::session::navigation::{self, BookmarkStorage, Browser, HistoryId};

use crate::browser::{self, Connection, Storage};
use crate::state::{Dispatcher, RunHandle};

/// How long a change waits to be saved. Saving blocks the page, and a slider sends a message in every frame.
const SAVE_DELAY: Duration = Duration::from_secs(1);
/// How many numbers of places there are for each millisecond in which a page can start.
const NUMBERS_PER_MS: u64 = 1_000_000;

/// Keeps the session and the browser's history in step. The animation loop calls it in each frame.
#[derive(Clone)]
pub(crate) struct Navigation {
    run: RunHandle,
    history: Rc<RefCell<navigation::Navigation<Tab>>>,
    /// Whether a timer will save the changes.
    is_save_scheduled: Rc<Cell<bool>>,
    /// Whether the browser may be at another entry than in the last frame. Asking it in every frame is slow on a phone.
    may_have_moved: Rc<Cell<bool>>,
}

impl Navigation {
    /// Saves the run whenever the page is hidden, and requests a frame when the browser has moved to another entry.
    pub(crate) fn start(run: RunHandle, dispatcher: Dispatcher, connection: Connection) -> Navigation {
        let navigation = Navigation {
            run,
            history: Rc::new(RefCell::new(navigation::Navigation::new(Tab { dispatcher, connection }))),
            is_save_scheduled: Rc::default(),
            may_have_moved: Rc::new(Cell::new(true)),
        };
        for name in ["pagehide", "visibilitychange"] {
            let history = navigation.history.clone();
            window_event_listener_untyped(name, move |_| {
                run.update(|session| history.borrow_mut().save(session))
            });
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

    /// Shows what belongs to the browser's current entry. Returns whether the page has left another entry for it.
    pub(crate) fn follow_browser(&self, session: &mut PageSession) -> bool {
        self.may_have_moved.take() && self.history.borrow_mut().follow_browser(session)
    }

    /// Passes the messages of a frame to the session.
    pub(crate) fn update_session(&self, session: &mut PageSession, msgs: Vec<Msg>) {
        self.history.borrow_mut().update_session(session, msgs);
        if self.history.borrow().has_changes() {
            self.schedule_save();
        }
    }

    /// Adds an entry if the session has begun to show something else.
    pub(crate) fn follow_session(&self, session: &mut PageSession) {
        self.history.borrow_mut().follow_session(session);
    }

    /// Saves the bookmark after [`SAVE_DELAY`], because a tab that crashes has no time to save.
    fn schedule_save(&self) {
        let was_scheduled = self.is_save_scheduled.replace(true);
        if !was_scheduled {
            let navigation = self.clone();
            let save = move || {
                navigation.is_save_scheduled.set(false);
                navigation.run.update(|session| navigation.history.borrow_mut().save_changes(session));
            };
            set_timeout(save, SAVE_DELAY);
        }
    }
}

/// The browser's tab that shows the page.
struct Tab {
    dispatcher: Dispatcher,
    connection: Connection,
}

impl Browser for Tab {
    fn entry_id(&self) -> Option<HistoryId> {
        browser::entry_id()
    }

    fn fragment(&self) -> String {
        browser::fragment()
    }

    fn name_entry(&mut self, id: &HistoryId) {
        browser::name_entry(id);
    }

    fn push_entry(&mut self, id: &HistoryId, link: &str) {
        browser::push_entry(id, link);
    }

    fn replace_entry(&mut self, id: &HistoryId, link: &str) {
        browser::replace_entry(id, link);
    }

    fn storage(&self) -> Option<Box<dyn BookmarkStorage>> {
        if Storage::Tab.is_allowed() { Some(Box::new(browser::TabBookmarks)) } else { None }
    }

    /// The random part tells apart the frames that start in the same millisecond.
    fn first_number(&mut self) -> u64 {
        Date::now() as u64 * NUMBERS_PER_MS + (Math::random() * NUMBERS_PER_MS as f64) as u64
    }

    fn is_frame(&self) -> bool {
        browser::is_in_frame()
    }

    fn connect_msg(&self) -> Option<Msg> {
        self.connection.connect_msg()
    }

    fn prefers_reduced_motion(&self) -> bool {
        browser::prefers_reduced_motion()
    }

    fn send(&mut self, msg: Msg) {
        self.dispatcher.send(msg);
    }
}
