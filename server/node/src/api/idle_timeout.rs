//! How long a connection may wait for its next request.
//!
//! Proxies, load balancers and browsers keep connections open between requests, often for a minute, and open some
//! before they need them. A request that meets a closing connection fails, so idle connections stay open for minutes,
//! unless slots for new ones run short. Once the headers of a request have begun, the rest of them must arrive soon.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use hyper::rt::{Sleep, Timer};
use tokio::time::Instant;

use super::connection_slots::ClientSlots;

/// How long the headers of a request may take, and how long a connection may be idle while slots run short.
pub(super) const HEADERS_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a connection may be idle: longer than the load balancers of the large clouds keep theirs.
pub(super) const IDLE_TIMEOUT: Duration = Duration::from_secs(620);

/// What is known of the bytes that a connection has read.
#[derive(Clone, Debug, Default)]
pub(super) struct SharedReadState(Arc<ReadState>);

#[derive(Debug, Default)]
struct ReadState {
    /// Number of reads that returned something.
    count: AtomicU64,
    /// The last four bytes.
    end: AtomicU32,
    /// Whether the last request had a body, which may end with any bytes.
    had_body: AtomicBool,
}

impl SharedReadState {
    pub(super) fn add(&self, bytes: &[u8]) {
        self.0.count.fetch_add(1, Ordering::Relaxed);
        let end = self.0.end.load(Ordering::Relaxed);
        let last = &bytes[bytes.len().saturating_sub(4)..];
        let end = last.iter().fold(end, |end, byte| (end << 8) | u32::from(*byte));
        self.0.end.store(end, Ordering::Relaxed);
    }

    /// Notes the headers of a request.
    pub(super) fn request(&self, has_body: bool) {
        self.0.had_body.store(has_body, Ordering::Relaxed);
    }

    fn count(&self) -> u64 {
        self.0.count.load(Ordering::Relaxed)
    }

    /// Whether the beginning of the next request was read already. A request without a body ends with an empty line, so
    /// what follows that line belongs to the next request.
    fn has_partial_headers(&self) -> bool {
        let end = self.0.end.load(Ordering::Relaxed);
        // Some clients end lines without a carriage return.
        let is_whole = end == 0 || end == u32::from_be_bytes(*b"\r\n\r\n") || end & 0xffff == 0x0a0a;
        !is_whole && !self.0.had_body.load(Ordering::Relaxed)
    }
}

/// The timer of one connection. Whenever hyper begins to wait for headers, it asks for a sleep, and closes the
/// connection if that ends first.
#[derive(Clone, Debug)]
pub(super) struct HeadersTimer {
    pub(super) reads: SharedReadState,
    pub(super) slots: ClientSlots,
}

impl HeadersTimer {
    /// Begins the wait for the headers of the next request. If none begin to arrive, it ends at `idle_until` at the
    /// latest.
    fn wait(&self, idle_until: Instant) -> HeadersWait {
        let began = Instant::now();
        HeadersWait {
            reads_before: self.reads.count(),
            timer: self.clone(),
            began,
            headers_began: self.reads.has_partial_headers().then_some(began),
            idle_until,
            next_check: Box::pin(tokio::time::sleep_until(began + HEADERS_TIMEOUT)),
        }
    }
}

impl Timer for HeadersTimer {
    fn now(&self) -> std::time::Instant {
        Instant::now().into()
    }

    fn sleep(&self, duration: Duration) -> Pin<Box<dyn Sleep>> {
        Box::pin(self.wait(Instant::now() + duration))
    }

    fn sleep_until(&self, deadline: std::time::Instant) -> Pin<Box<dyn Sleep>> {
        Box::pin(self.wait(deadline.into()))
    }
}

/// Ends when the headers of a request are late.
struct HeadersWait {
    timer: HeadersTimer,
    reads_before: u64,
    began: Instant,
    headers_began: Option<Instant>,
    idle_until: Instant,
    /// The deadline moves when slots run short, so it is checked again and again.
    next_check: Pin<Box<tokio::time::Sleep>>,
}

impl HeadersWait {
    /// Returns the current deadline. It depends on whether headers have begun to arrive, and on
    /// whether slots run short.
    fn deadline(&mut self, now: Instant) -> Instant {
        if self.headers_began.is_none() && self.timer.reads.count() > self.reads_before {
            self.headers_began = Some(now);
        }
        match self.headers_began {
            Some(began) => began + HEADERS_TIMEOUT,
            None if self.timer.slots.is_nearly_full() => self.began + HEADERS_TIMEOUT,
            None => self.idle_until,
        }
    }
}

impl Future for HeadersWait {
    type Output = ();

    /// Completes when the deadline has passed, upon which hyper closes the connection. hyper polls this after each
    /// read that did not complete the headers. The deadline can also move without a read, so a timer checks it
    /// regularly.
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        loop {
            let now = Instant::now();
            let deadline = self.deadline(now);
            if now >= deadline {
                return Poll::Ready(());
            }
            if self.next_check.is_elapsed() {
                self.next_check.as_mut().reset(deadline.min(now + HEADERS_TIMEOUT));
            }
            ready!(self.next_check.as_mut().poll(context));
        }
    }
}

impl Sleep for HeadersWait {}

#[cfg(test)]
mod tests {
    use super::*;

    fn timer(slots: usize) -> HeadersTimer {
        HeadersTimer { reads: SharedReadState::default(), slots: ClientSlots::new(slots) }
    }

    #[tokio::test]
    async fn partial_headers_time_out_sooner_than_an_idle_connection() {
        let timer = timer(8);
        let idle_until = Instant::now() + IDLE_TIMEOUT;
        let mut wait = timer.wait(idle_until);
        assert_eq!(wait.deadline(wait.began), idle_until, "the first request may come late too");
        let later = wait.began + Duration::from_secs(60);
        timer.reads.add(b"GET /");
        assert_eq!(wait.deadline(later), later + HEADERS_TIMEOUT);
        assert_eq!(wait.deadline(idle_until), later + HEADERS_TIMEOUT, "the deadline does not move on");
    }

    /// The reads do not tell where a body ends. So headers that came together with one have as long as an idle
    /// connection.
    #[tokio::test]
    async fn pipelined_partial_headers_get_the_short_timeout() {
        let timer = timer(8);
        let idle_until = Instant::now() + IDLE_TIMEOUT;
        let deadline_after = |parts: [&[u8]; 2], has_body| {
            parts.into_iter().for_each(|part| timer.reads.add(part));
            timer.reads.request(has_body);
            let mut wait = timer.wait(idle_until);
            (
                wait.deadline(wait.began) == idle_until,
                wait.began + HEADERS_TIMEOUT == wait.deadline(wait.began),
            )
        };
        assert_eq!(deadline_after([b"GET / HTTP/1.1\r\n\r\n", b"GET /li"], false), (false, true));
        assert_eq!(deadline_after([b"GET / HTTP/1.1\r\n\r", b"\n"], false), (true, false));
        assert_eq!(deadline_after([b"PUT / HTTP/1.1\r\n\r\n", b"value"], true), (true, false));
    }

    #[tokio::test]
    async fn idle_connections_close_early_only_while_slots_run_short() {
        let timer = timer(8);
        let idle_until = Instant::now() + IDLE_TIMEOUT;
        let mut wait = timer.wait(idle_until);
        let mut taken: Vec<_> = (0..6).map(|_| timer.slots.take().expect("a free slot")).collect();
        assert_eq!(wait.deadline(wait.began), idle_until);
        taken.push(timer.slots.take().expect("a free slot"));
        assert_eq!(wait.deadline(wait.began), wait.began + HEADERS_TIMEOUT);
        taken.pop();
        assert_eq!(wait.deadline(wait.began), idle_until, "another connection has made room");
    }
}
