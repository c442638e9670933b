//! The queue of the user's requests. Components send `Msg`s, and the frame loop takes them once a frame.

use leptos::reactive::owner::{LocalStorage, StoredValue, expect_context};
use leptos::reactive::traits::{Set, SetValue, UpdateValue, WithValue};
use mini_raft_presenter::msg::{Msg, PlaybackMsg, Selection, SelectionMsg};

use super::{tab, use_preferences};

/// The queue of `Msg`s. Copies are handles to the same queue.
#[derive(Clone, Copy)]
pub struct Dispatcher {
    queue: StoredValue<Vec<Msg>, LocalStorage>,
    wake: StoredValue<Box<dyn Fn()>, LocalStorage>,
}

impl Default for Dispatcher {
    /// Creates an empty queue without a callback.
    fn default() -> Dispatcher {
        Dispatcher {
            queue: StoredValue::new_local(Vec::new()),
            wake: StoredValue::new_local(Box::new(|| ())),
        }
    }
}

impl Dispatcher {
    /// Calls `wake` after each `Msg`.
    pub fn on_send(self, wake: impl Fn() + 'static) {
        self.wake.set_value(Box::new(wake));
    }

    /// Queues a `Msg` for the next frame, and requests that frame.
    pub fn send(self, msg: impl Into<Msg>) {
        let msg = msg.into();
        self.queue.update_value(|queue| {
            // A pointer can move several times in a frame. Only the last position counts.
            if matches!(msg, Msg::Playback(PlaybackMsg::Seek { .. }))
                && matches!(queue.last(), Some(Msg::Playback(PlaybackMsg::Seek { .. })))
            {
                queue.pop();
            }
            queue.push(msg);
        });
        self.wake();
    }

    /// Requests a frame.
    pub fn wake(self) {
        self.wake.with_value(|wake| wake());
    }

    /// Selects an object. For a node or a message, this also opens the strip below the stage.
    pub fn select(self, selection: Selection) {
        self.send(SelectionMsg::Select(selection));
    }

    /// Returns all `Msg`s since the last call, in their order.
    pub fn take(self) -> Vec<Msg> {
        self.queue.try_update_value(std::mem::take).unwrap_or_default()
    }
}

/// Returns the queue of this page.
pub fn use_dispatcher() -> Dispatcher {
    expect_context::<Dispatcher>()
}

/// Returns a function that selects an object and opens the inspector.
pub(crate) fn use_inspect() -> impl Fn(Selection) + Copy + 'static {
    let dispatcher = use_dispatcher();
    let open = use_preferences().tab;
    move |selection| {
        dispatcher.select(selection);
        open.set(tab::INSPECTOR.to_owned());
    }
}
