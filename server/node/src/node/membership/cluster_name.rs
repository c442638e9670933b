//! Finds the name of a node's cluster: in its flags, in its data directory, or by asking a member.

use anyhow::{Context, Result, bail};
use hyper::StatusCode;
use serde::Deserialize;

use super::calls::error_of;
use super::joining::{Retries, ask_leader};
use super::{CallError, Caller};
use crate::node::peers::connection::PeerConnection;
use crate::settings::{NodeSettings, PeerUrl, peers};
use crate::wire::{ClusterId, MemberRequest};

/// Returns the name of the cluster. `remembered` is that in the data directory, if there is one.
///
/// A node that joins also asks whether it may, so that a mistake in its flags leaves no directory behind.
///
/// # Errors
/// When the cluster refuses the node.
pub(crate) async fn cluster_name(settings: &NodeSettings, remembered: Option<&str>) -> Result<ClusterId> {
    let derived = (!settings.peers.is_empty()).then(|| peers::derived_name(&settings.peers));
    let name = match remembered {
        None if !settings.join_urls.is_empty() => return ask_members(settings).await,
        // Another name from `--peers` means that the directory may be another cluster's. The storage refuses it then.
        Some(name) if derived.is_none() || !settings.join_urls.is_empty() || !peers::is_derived(name) => {
            Some(name.parse()?)
        }
        _ => derived,
    };
    settings.cluster.clone().or(name).context("the data directory is empty: give --peers or --join")
}

async fn ask_members(settings: &NodeSettings) -> Result<ClusterId> {
    let own = settings.own_url().context("a node that joins needs --advertise-url")?;
    let request = MemberRequest::MayJoin(settings.id, own.authority());
    let mut retries = Retries::new("join");
    loop {
        for member in settings.join_urls.iter().map(PeerUrl::authority) {
            if member == own.authority() {
                let why = "that is this node itself: --join needs the URL of a member";
                retries.note(&member, &CallError::NoAnswer(why.to_owned()));
                continue;
            }
            let name = match name_at(settings, &member).await? {
                Ok(name) => settings.cluster.clone().unwrap_or(name),
                Err(error) => {
                    retries.note(&member, &error);
                    continue;
                }
            };
            let caller = Caller::new(settings, name.clone());
            match ask_leader(&caller, member, &request).await {
                Ok(_) => return Ok(name),
                Err((asked, error)) => retries.note_unless_final(&asked, &error)?,
            }
        }
        retries.pause().await;
    }
}

/// Reads the name from the status of a member. That is not signed, but the next request proves it.
async fn name_at(settings: &NodeSettings, member: &str) -> Result<Result<ClusterId, CallError>> {
    #[derive(Deserialize)]
    struct Status {
        cluster: String,
    }
    let asked = async {
        PeerConnection::open(member, settings.tls.as_ref())
            .await?
            .get("/v1/status", settings.client_token.as_ref())
            .await
    };
    Ok(match asked.await {
        Ok((StatusCode::UNAUTHORIZED, _)) => bail!(
            "this node cannot join: {member} asks for another client token. Give all nodes the same --client-token-file"
        ),
        Ok((StatusCode::OK, body)) => {
            let name = serde_json::from_slice(&body).ok().and_then(|Status { cluster }| cluster.parse().ok());
            name.ok_or_else(|| CallError::NoAnswer("its status names no cluster".to_owned()))
        }
        Ok((status, body)) => Err(error_of(status, &body)),
        Err(error) => Err(CallError::NoAnswer(format!("{error:#}"))),
    })
}
