//! Work on other threads. On a simulated machine, a task takes the place of each: it waits for as long as the work
//! takes, and then does it at once.

use std::future::Future;
use std::io;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use futures_util::FutureExt;
use tokio::sync::mpsc as tokio_mpsc;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use super::machine;

/// Does this work on a thread of tokio's pool.
pub fn spawn_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> JoinHandle<T> {
    match machine() {
        None => tokio::task::spawn_blocking(work),
        Some(machine) => tokio::spawn(after(machine.work_span(), work)),
    }
}

/// Does this work on a new thread with this name.
///
/// # Errors
/// When there is no thread for it.
pub fn spawn_thread(name: &str, work: impl FnOnce() + Send + 'static) -> io::Result<()> {
    match machine() {
        None => drop(std::thread::Builder::new().name(name.to_owned()).spawn(work)?),
        Some(machine) => drop(tokio::spawn(after(machine.work_span(), work))),
    }
    Ok(())
}

async fn after<T>(span: Duration, work: impl FnOnce() -> T) -> T {
    sleep(span).await;
    work()
}

/// A thread that does jobs, one after the other.
#[derive(Debug)]
pub struct Worker(Running);

#[derive(Debug)]
enum Running {
    Thread(std::thread::JoinHandle<()>),
    Task(JoinHandle<()>),
}

/// Gives jobs to a [`Worker`]. Clones give them to the same one.
#[derive(Debug)]
pub struct Jobs<J>(Sender<J>);

#[derive(Debug)]
enum Sender<J> {
    ToThread(mpsc::Sender<J>),
    ToTask(tokio_mpsc::UnboundedSender<J>),
}

/// The jobs that wait for a [`Worker`].
#[derive(Debug)]
pub struct JobQueue<J>(Receiver<J>);

#[derive(Debug)]
enum Receiver<J> {
    OfThread(mpsc::Receiver<J>),
    OfTask(tokio_mpsc::UnboundedReceiver<J>),
}

/// Starts a thread that does this work. The work may wait only for its [`JobQueue`], with [`pause_thread`] and with
/// [`simulated_disk_delay`]: on a real thread, these block it.
///
/// # Errors
/// When there is no thread for it.
pub fn start_worker<J, F>(
    name: &str,
    work: impl FnOnce(JobQueue<J>) -> F + Send + 'static,
) -> io::Result<(Jobs<J>, Worker)>
where
    J: Send + 'static,
    F: Future<Output = ()> + Send + 'static,
{
    if machine().is_some() {
        let (jobs, queue) = tokio_mpsc::unbounded_channel();
        let task = tokio::spawn(work(JobQueue(Receiver::OfTask(queue))));
        return Ok((Jobs(Sender::ToTask(jobs)), Worker(Running::Task(task))));
    }
    let (jobs, queue) = mpsc::channel();
    let run = move || {
        let ended = work(JobQueue(Receiver::OfThread(queue))).now_or_never();
        ended.expect("what the work waits for blocks the thread");
    };
    let thread = std::thread::Builder::new().name(name.to_owned()).spawn(run)?;
    Ok((Jobs(Sender::ToThread(jobs)), Worker(Running::Thread(thread))))
}

impl Worker {
    /// Waits until the thread has ended.
    pub async fn ended(self) {
        match self.0 {
            Running::Thread(thread) => drop(tokio::task::spawn_blocking(move || thread.join()).await),
            Running::Task(task) => drop(task.await),
        }
    }
}

impl<J> Jobs<J> {
    /// Adds a job. Nobody does it if the worker has ended.
    pub fn send(&self, job: J) {
        match &self.0 {
            Sender::ToThread(jobs) => drop(jobs.send(job)),
            Sender::ToTask(jobs) => drop(jobs.send(job)),
        }
    }
}

impl<J> Clone for Jobs<J> {
    fn clone(&self) -> Jobs<J> {
        Jobs(match &self.0 {
            Sender::ToThread(jobs) => Sender::ToThread(jobs.clone()),
            Sender::ToTask(jobs) => Sender::ToTask(jobs.clone()),
        })
    }
}

impl<J> JobQueue<J> {
    /// Waits for the next job, for at most this time.
    ///
    /// # Errors
    /// When none came in time, or nothing can send one any more.
    pub async fn next(&mut self, within: Duration) -> Result<J, RecvTimeoutError> {
        match &mut self.0 {
            Receiver::OfThread(queue) => queue.recv_timeout(within),
            Receiver::OfTask(queue) => match timeout(within, queue.recv()).await {
                Ok(job) => job.ok_or(RecvTimeoutError::Disconnected),
                Err(_) => Err(RecvTimeoutError::Timeout),
            },
        }
    }

    /// Returns the next job, if one is waiting.
    pub fn ready(&mut self) -> Option<J> {
        match &mut self.0 {
            Receiver::OfThread(queue) => queue.try_recv().ok(),
            Receiver::OfTask(queue) => queue.try_recv().ok(),
        }
    }
}

/// Lets the thread of a [`Worker`] rest for this time.
pub async fn pause_thread(duration: Duration) {
    if machine().is_some() {
        sleep(duration).await;
        return;
    }
    #[expect(clippy::disallowed_methods, reason = "the caller has nothing to wait for but the time")]
    std::thread::sleep(duration);
}

/// Waits for the disk of a simulated machine. A real disk takes its time while it is used.
pub async fn simulated_disk_delay() {
    let span = machine().map(|machine| machine.disk_span());
    if let Some(span) = span {
        sleep(span).await;
    }
}
