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
    pub(super) fn fill(&self, list: impl FnOnce(usize) -> RecordPage) -> (RecordPage, PageReservation) {
        let free = self.0.available_permits();
        let page = list(free.max(PAGE_BYTES_MIN));
        let reservation = Arc::clone(&self.0).try_acquire_many_owned(page.size().min(free) as u32).ok();
        (page, reservation)
    }
}
