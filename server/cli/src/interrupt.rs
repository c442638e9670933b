//! Signals that interrupt a command.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};

use anyhow::Context;

use crate::signals::{self, EndSignal, SignalListener};

/// The exit code of an interrupted command, as shells set it for Ctrl-C.
pub const INTERRUPTED: u8 = 130;

static CTRL_C: AtomicBool = AtomicBool::new(false);

/// The error of an interrupted command. The text says what the command has not done.
#[derive(Debug, thiserror::Error)]
#[error("interrupted: {0}")]
pub struct Interrupted(pub &'static str);

/// Listens for signals from now on. The future completes at Ctrl-C, at SIGTERM, and when the terminal is closed,
/// except under `nohup`. Must be called on a runtime.
///
/// # Errors
/// When the system does not let this process listen for signals.
pub fn interrupted() -> anyhow::Result<impl Future<Output = ()>> {
    let ended = termination_signal()?;
    let hung_up = if signals::ignores_hangup() { None } else { Some(listen_to(EndSignal::Hangup)?) };
    Ok(async move {
        let Some(mut hung_up) = hung_up else { return ended.await };
        tokio::select! {
            () = ended => {}
            _ = hung_up.recv() => {}
        }
    })
}

/// Whether the command has handled a Ctrl-C.
pub fn has_seen_ctrl_c() -> bool {
    CTRL_C.load(Ordering::Relaxed)
}

/// Ends the process of an interrupted command. After Ctrl-C it dies by that signal, which a shell also reports as 130:
/// if it exited, the shell would go on with its loop or script.
pub fn end_process() -> ! {
    #[cfg(unix)]
    if has_seen_ctrl_c() {
        // If this fails, the exit code is the next best thing.
        let _ = signal_hook::low_level::emulate_default_handler(signal_hook::consts::SIGINT);
    }
    std::process::exit(INTERRUPTED.into())
}

/// Like [`interrupted`], but only for Ctrl-C and SIGTERM.
fn termination_signal() -> anyhow::Result<impl Future<Output = ()>> {
    let mut interrupted = listen_to(EndSignal::Interrupt)?;
    let mut terminated = listen_to(EndSignal::Terminate)?;
    Ok(async move {
        tokio::select! {
            _ = interrupted.recv() => CTRL_C.store(true, Ordering::Relaxed),
            _ = terminated.recv() => {}
        }
    })
}

fn listen_to(kind: EndSignal) -> anyhow::Result<SignalListener> {
    SignalListener::new(kind).context("cannot listen to signals")
}

/// For work on threads: returns a flag that Ctrl-C or SIGTERM sets. A signal that finds it set ends the process.
/// A closed terminal does not count, so that `nohup` protects work that takes hours.
///
/// # Errors
/// When the system does not let this process listen for signals.
pub fn flag() -> anyhow::Result<Arc<AtomicBool>> {
    let flag = Arc::new(AtomicBool::new(false));
    let (report_listening, listening) = mpsc::channel();
    let shared = flag.clone();
    let listen = async move {
        loop {
            let signal = termination_signal()?;
            // This fails from the second time on, when the caller no longer waits for it.
            let _ = report_listening.send(());
            signal.await;
            if shared.swap(true, Ordering::Relaxed) {
                end_process();
            }
        }
    };
    let thread = std::thread::Builder::new().name("signals".to_owned());
    thread.spawn(|| crate::runtime::block_on::<()>(listen)).context("cannot start a thread")?;
    listening.recv().context("cannot listen to signals")?;
    Ok(flag)
}
