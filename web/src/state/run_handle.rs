//! Gives components read access to the `PageSession`, which holds the run and is not itself reactive.
//!
//! A component calls `use_run().view(Refresh::Event, |session| …)`, and gets a memo of that function, a *view*. Each
//! kind of `Refresh` has a trigger. After the frame loop has changed the session, it fires the triggers that are due,
//! and their views are computed again.

use std::ops::Deref;

use leptos::prelude::*;
use mini_raft_presenter::session::PageSession;

use super::in_own_task;

/// When a view is computed again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refresh {
    /// After each new event, and ten times a second while only time passes.
    Frame,
    /// After each new event, in the next frame at the latest. For graphics.
    Event,
    /// Eight times a second while the run plays. For text.
    Text,
}

/// The run that the page shows. Copies are handles to the same run.
#[derive(Clone, Copy)]
pub struct RunHandle {
    session: StoredValue<PageSession, LocalStorage>,
    frame: Trigger,
    event: Trigger,
    text: Trigger,
    language: Trigger,
    /// The id of the run for which [`RunHandle::expect_large_change`] was called since the last frame.
    large_change: StoredValue<Option<u64>>,
}

impl RunHandle {
    pub fn new(session: PageSession) -> RunHandle {
        RunHandle {
            session: StoredValue::new_local(session),
            frame: Trigger::new(),
            event: Trigger::new(),
            text: Trigger::new(),
            language: Trigger::new(),
            large_change: StoredValue::new(None),
        }
    }

    /// Returns a memo of a function of the session. The page computes it only while a component uses it, and notifies
    /// components only when the value changes.
    pub fn view<T>(self, pace: Refresh, of: impl Fn(&PageSession) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| of(&self.tracked_session(pace)))
    }

    /// It is not generic, so that the compiler does not repeat it for each view.
    #[inline(never)]
    fn tracked_session(self, pace: Refresh) -> impl Deref<Target = PageSession> {
        self.trigger(pace).track();
        self.session.read_value()
    }

    /// Like [`RunHandle::view`], for expensive functions: computes the value again only when `key` changes.
    pub fn view_of<K, T>(
        self,
        key: fn(&PageSession) -> K,
        of: impl Fn(&PageSession) -> T + Send + Sync + 'static,
    ) -> Memo<T>
    where
        K: PartialEq + Send + Sync + 'static,
        T: PartialEq + Send + Sync + 'static,
    {
        let key = self.follow(key);
        Memo::new(move |_| {
            key.track();
            self.language.track();
            self.session.with_value(&of)
        })
    }

    /// Like [`RunHandle::view`], for a value that seldom changes and has many readers. An ordinary view wakes each of
    /// them at every event, only to learn that nothing has changed.
    pub fn steady_view<T>(self, of: fn(&PageSession) -> T) -> Memo<T>
    where
        T: Clone + PartialEq + Send + Sync + 'static,
    {
        let value = self.follow(of);
        Memo::new(move |_| value.get())
    }

    /// Computes a value after each event, even if nobody reads it, and sets the returned signal if it has changed.
    fn follow<T>(self, of: fn(&PageSession) -> T) -> RwSignal<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        let value = RwSignal::new(self.session.with_value(of));
        // It is immediate, so that no reader sees this value lag behind another view.
        ImmediateEffect::new_scoped(move || {
            self.event.track();
            let now = self.session.with_value(of);
            if *value.read_untracked() != now {
                value.set(now);
            }
        });
        value
    }

    /// Reads the session once. The caller does not run again when that changes.
    pub fn peek<T>(self, of: impl FnOnce(&PageSession) -> T) -> T {
        self.session.with_value(of)
    }

    /// Changes the session. Views are updated only by [`RunHandle::refresh`].
    pub(crate) fn update<T>(self, change: impl FnOnce(&mut PageSession) -> T) -> T {
        self.session.try_update_value(change).expect("the session lives as long as the page")
    }

    /// Updates the views with this pace.
    pub(crate) fn refresh(self, pace: Refresh) {
        self.trigger(pace).notify();
    }

    /// Says that the next update of the views changes most of the page. The update and the layout then take a task each.
    pub fn expect_large_change(self) {
        self.large_change.set_value(Some(self.id()));
    }

    /// Updates the views that are due after a frame.
    pub(crate) fn refresh_after_frame(self, due: Vec<Refresh>) {
        let refresh = move || due.into_iter().for_each(|pace| self.refresh(pace));
        let large_change = self.large_change.write_value().take();
        // The frame has drawn the messages already. Those of another run must not be seen over the old servers.
        if large_change == Some(self.id()) {
            in_own_task(Box::new(refresh));
        } else {
            refresh();
        }
    }

    fn id(self) -> u64 {
        self.session.read_value().run().id()
    }

    /// Updates all views, because the language has changed.
    pub(super) fn reword(self) {
        for trigger in [self.language, self.frame, self.event, self.text] {
            trigger.notify();
        }
    }

    fn trigger(self, pace: Refresh) -> Trigger {
        match pace {
            Refresh::Frame => self.frame,
            Refresh::Event => self.event,
            Refresh::Text => self.text,
        }
    }
}

/// Returns the run of this page.
pub fn use_run() -> RunHandle {
    expect_context::<RunHandle>()
}

#[cfg(test)]
mod tests {
    use mini_raft_presenter::msg::LibraryMsg;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn an_expensive_view_is_computed_again_when_its_key_changes() {
        let owner = Owner::new();
        owner.set();
        let run = RunHandle::new(PageSession::new(1.0));
        let seed = run.view_of(|session| session.run().id(), |session| session.run().seed);
        let other = seed.get_untracked() + 1;
        run.update(|session| session.update(LibraryMsg::Restart { seed: other }));
        run.refresh(Refresh::Event);
        assert_eq!(seed.get_untracked(), other);
    }
}
