//! Runs async code on the current thread.

use std::future::Future;

use anyhow::Context;

/// Runs a future until it completes.
pub fn block_on<T>(future: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .context("cannot wait for the network")?;
    let result = runtime.block_on(future);
    // A name lookup cannot be cancelled, and must not delay the exit.
    runtime.shutdown_background();
    result
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_command_does_not_wait_for_a_lookup_that_it_gave_up() {
        let (answer, lookup) = mpsc::channel();
        let (begin, begun) = tokio::sync::oneshot::channel();
        let command = async {
            tokio::task::spawn_blocking(move || {
                (begin.send(()), lookup.recv_timeout(Duration::from_secs(60)))
            });
            Ok(begun.await?)
        };
        block_on(command).expect("it ends");
        assert!(answer.send(()).is_ok(), "the lookup is still waiting");
    }
}
