//! A node reads the files of its client token and of TLS again on SIGHUP, and says when it needs new ones.

use std::time::Duration;

use crate::settings::{NodeSettings, NodeTls};

/// Warns when the certificate or its authority is about to expire, or has expired. `logged` has the warnings that
/// were given already. A warning comes again when its words change: daily, and hourly within two days of the date.
pub(crate) async fn warn_of_expiry(tls: NodeTls, mut logged: Vec<String>) {
    loop {
        // The pause is short, because the clock may jump, and the files may change.
        tokio::time::sleep(Duration::from_secs(1)).await;
        let warnings = tls.expiry().warnings();
        for warning in &warnings {
            if !logged.contains(warning) {
                tracing::warn!("{warning}");
            }
        }
        logged = warnings;
    }
}

/// Reads the files, and logs the result. A wrong file of one kind does not keep the other kind from being read.
pub(crate) fn reload(settings: &NodeSettings) {
    if let Some(token) = &settings.client_token {
        match token.reload() {
            Ok((count, warning)) => {
                if let Some(warning) = warning {
                    tracing::warn!("{warning}");
                }
                let tokens = if count == 1 { "one token" } else { "two tokens" };
                tracing::info!("SIGHUP: read the client token again, and accepts {tokens} now");
            }
            Err(why) => tracing::error!("SIGHUP: the client token stays as it was: {why}"),
        }
    }
    if let Some(tls) = &settings.tls {
        match tls.reload() {
            Ok(warnings) => {
                for warning in warnings {
                    tracing::warn!("{warning}");
                }
                tracing::info!("SIGHUP: read the certificate, the key and the authorities again");
            }
            Err(why) => tracing::error!(
                "SIGHUP: the certificate, the key and the authorities stay as they were: {why}"
            ),
        }
    }
    if settings.client_token.is_none() && settings.tls.is_none() {
        tracing::warn!(
            "SIGHUP changes nothing, because this node has neither a client token nor a certificate to read again: \
             restart it to change its settings, or stop it with SIGTERM"
        );
    }
}
