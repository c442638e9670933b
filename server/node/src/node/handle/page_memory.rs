//! The memory of the pages of lists that are being sent.
//!
//! A page holds its keys and values until its client has read them. So slow clients could fill the memory with pages.
//! When they hold too much, further pages are shorter, and their clients continue with the cursor as usual.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::store::RecordPage;

/// How many bytes all pages together may hold.
const PAGES_BYTES_MAX: usize = 32 << 20;
/// The size that a page may always have. A single larger value still gets a page.
const PAGE_BYTES_MIN: usize = 64 << 10;

/// The memory for pages. Clones share it.
#[derive(Clone, Debug)]
pub struct PageMemory(Arc<Semaphore>);

/// The memory of one page. Dropping it frees that memory for others.
pub type PageReservation = Option<OwnedSemaphorePermit>;

impl PageMemory {
    pub(crate) fn new() -> PageMemory {
        PageMemory(Arc::new(Semaphore::new(PAGES_BYTES_MAX)))
    }

    /// Makes a page with `list`, which gets the maximum size, and reserves its memory.
    pub(in crate::node) fn fill(
        &self,
        list: impl FnOnce(usize) -> RecordPage,
    ) -> (RecordPage, PageReservation) {
        let free = self.0.available_permits();
        let page = list(free.max(PAGE_BYTES_MIN));
        let reservation = Arc::clone(&self.0).try_acquire_many_owned(page.size().min(free) as u32).ok();
        (page, reservation)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{Condition, Store, StoreCommand, StoreOp};

    #[test]
    fn pages_are_shorter_while_others_hold_the_memory() {
        let (mut store, value) = (Store::new(), [0; PAGE_BYTES_MIN]);
        for (index, key) in (1..).zip(["a", "b", "c"]) {
            let op = StoreOp::Put { key, value: &value, condition: Condition::None };
            store.apply(index, &StoreCommand { at_ms: 0, request: None, op }.encode());
        }
        let memory = PageMemory::new();
        let list = || memory.fill(|size_max| store.list_within("", None, 10, size_max));
        let held: Vec<_> = (0..PAGES_BYTES_MAX / (3 * value.len())).map(|_| list()).collect();
        assert_eq!(held[0].0.items.len(), 3);
        let (short, _) = list();
        assert!(short.items.len() < 3 && short.next.is_some());
        drop(held);
        assert_eq!(list().0.items.len(), 3);
    }
}
