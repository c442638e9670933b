//! Tokio's `watch` channel, but its receivers wake in a fixed order.
//!
//! Tokio wakes them in a random order, which no seed determines. That does not matter if they only end. If they
//! connect, draw random numbers or take turns, a simulated run could not be repeated.

use std::sync::Arc;

use tokio::sync::Notify;
use tokio::sync::watch::error::RecvError;
use tokio::sync::watch::{self, Ref};

/// Holds a value, and tells its receivers of each change. Clones share the value.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sender<T> {
    value: watch::Sender<T>,
    /// It is dropped after `value`, so the receivers wake to find the channel closed.
    waiters: WakeOnDrop,
}

/// Follows the value of a [`Sender`].
#[derive(Clone, Debug)]
pub(crate) struct Receiver<T> {
    value: watch::Receiver<T>,
    waiters: Arc<Notify>,
}

#[derive(Clone, Debug, Default)]
struct WakeOnDrop(Arc<Notify>);

impl<T> Sender<T> {
    pub(crate) fn new(value: T) -> Sender<T> {
        Sender { value: watch::Sender::new(value), waiters: WakeOnDrop::default() }
    }

    /// Returns a receiver that has seen the current value.
    pub(crate) fn subscribe(&self) -> Receiver<T> {
        Receiver { value: self.value.subscribe(), waiters: Arc::clone(&self.waiters.0) }
    }

    pub(crate) fn borrow(&self) -> Ref<'_, T> {
        self.value.borrow()
    }

    pub(crate) fn send_modify(&self, modify: impl FnOnce(&mut T)) {
        self.value.send_modify(modify);
        self.waiters.0.notify_waiters();
    }

    pub(crate) fn send(&self, value: T) {
        self.send_modify(|old| *old = value);
    }
}

impl<T> Receiver<T> {
    /// Returns the value, and marks it as seen.
    pub(crate) fn borrow_and_update(&mut self) -> Ref<'_, T> {
        self.value.borrow_and_update()
    }

    /// Whether the value has changed since it was last seen. It counts as seen then.
    pub(crate) fn take_change(&mut self) -> bool {
        self.value.borrow_and_update().has_changed()
    }

    /// Waits for a value that was not seen yet. Fails if there is none, and all senders are gone.
    pub(crate) async fn changed(&mut self) -> Result<(), RecvError> {
        loop {
            // It gets every notification from now on, also before it is awaited.
            let woken = self.waiters.notified();
            let is_open = self.value.has_changed();
            if self.value.borrow_and_update().has_changed() {
                return Ok(());
            }
            is_open?;
            woken.await;
        }
    }

    /// Waits until the value meets a condition. Fails if it does not, and all senders are gone.
    pub(crate) async fn wait_for(&mut self, condition: impl Fn(&T) -> bool) -> Result<(), RecvError> {
        while !condition(&self.borrow_and_update()) {
            self.changed().await?;
        }
        Ok(())
    }
}

impl Drop for WakeOnDrop {
    fn drop(&mut self) {
        self.0.notify_waiters();
    }
}

#[cfg(test)]
mod tests {
    use tokio::task::{JoinSet, yield_now};

    use super::*;

    #[tokio::test]
    async fn receivers_wake_in_the_order_in_which_they_began_to_wait() {
        let (sender, woken, mut tasks) = (Sender::new(0), Sender::new(Vec::new()), JoinSet::new());
        for number in 0..20 {
            let (mut receiver, woken) = (sender.subscribe(), woken.clone());
            tasks.spawn(async move {
                receiver.wait_for(|value| *value == 1).await.expect("the last value is not lost");
                woken.send_modify(|order| order.push(number));
            });
        }
        yield_now().await;
        sender.send(1);
        drop(sender);
        tasks.join_all().await;
        assert_eq!(*woken.borrow(), Vec::from_iter(0..20));
    }

    #[tokio::test]
    async fn a_wait_ends_with_the_last_sender() {
        let sender = Sender::new(0);
        let mut receiver = sender.subscribe();
        let waiting = tokio::spawn(async move { receiver.changed().await });
        yield_now().await;
        drop(sender);
        assert!(waiting.await.expect("no panic").is_err());
    }
}
