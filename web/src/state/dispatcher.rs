//! The queue of the user's requests. Components send wishes, and the driver takes them once a frame.

use leptos::reactive::owner::{LocalStorage, StoredValue, expect_context};
use leptos::reactive::traits::{Set, SetValue, UpdateValue, WithValue};

use super::{tab, use_choices};
use crate::msg::{Act, Selection, Wish};

/// The queue of wishes. Copies are handles to the same queue.
#[derive(Clone, Copy)]
pub struct WishQueue {
    queue: StoredValue<Vec<Wish>, LocalStorage>,
    wake: StoredValue<Box<dyn Fn()>, LocalStorage>,
}

impl Default for WishQueue {
    /// Creates an empty queue without a callback.
    fn default() -> WishQueue {
        WishQueue { queue: StoredValue::new_local(Vec::new()), wake: StoredValue::new_local(Box::new(|| ())) }
    }
}

impl WishQueue {
    /// Calls `wake` after each wish.
    pub fn on_wish(self, wake: impl Fn() + 'static) {
        self.wake.set_value(Box::new(wake));
    }

    /// Sends a wish.
    pub fn send(self, wish: Wish) {
        self.queue.update_value(|queue| {
            // A pointer can move several times in a frame. Only the last position counts.
            if let (Wish::Seek { .. }, Some(Wish::Seek { .. })) = (&wish, queue.last()) {
                queue.pop();
            }
            queue.push(wish);
        });
        self.wake();
    }

    /// Requests a frame.
    pub fn wake(self) {
        self.wake.with_value(|wake| wake());
    }

    /// Sends an action that changes the world.
    pub fn act(self, act: Act) {
        self.send(Wish::Act(act));
    }

    /// Selects an object. For a node, this also opens its menu on the stage.
    pub fn select(self, selection: Selection) {
        self.send(Wish::Select(selection));
    }

    /// Returns all wishes since the last call, in their order.
    pub fn take(self) -> Vec<Wish> {
        self.queue.try_update_value(std::mem::take).unwrap_or_default()
    }
}

/// Returns the queue of this page.
pub fn use_wishes() -> WishQueue {
    expect_context::<WishQueue>()
}

/// Returns a function that selects an object and opens the inspector.
pub(crate) fn use_inspect() -> impl Fn(Selection) + Copy + 'static {
    let wishes = use_wishes();
    let open = use_choices().tab;
    move |selection| {
        wishes.select(selection);
        open.set(tab::INSPECTOR.to_owned());
    }
}
