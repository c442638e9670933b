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

/// Returns the name of the cluster. `remembered` is the name in the data directory, if there is one.
///
/// `--cluster` comes first, then the remembered name, then a name derived from `--peers`. But if the remembered name
/// was itself derived, and there is no `--join`, it is derived again from the current list.
pub(crate) fn cluster_name(settings: &NodeSettings, remembered: Option<&str>) -> Result<ClusterId> {
    let derived = (!settings.peers.is_empty()).then(|| peers::derived_name(&settings.peers));
    let relies_on_peers = derived.is_some() && settings.join_urls.is_empty();
    let name = match remembered {
        // If `--peers` now gives another name, the directory may be another cluster's. The storage refuses it then.
        Some(name) if relies_on_peers && peers::is_derived(name) => derived,
        Some(name) => Some(name.parse()?),
        None => derived,
    };
    settings.cluster.clone().or(name).context("the data directory is empty: give --peers or --join")
}

/// Returns the name and the branch of the cluster in `--join`. It also asks whether this node may join, so that a
/// mistake in its flags leaves no directory behind.
///
/// # Errors
/// When the cluster refuses the node.
pub(crate) async fn cluster_to_join(settings: &NodeSettings) -> Result<(ClusterId, String)> {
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
            let (name, branch) = match name_at(settings, &member).await? {
                Ok((name, branch)) => (settings.cluster.clone().unwrap_or(name), branch),
                Err(error) => {
                    retries.note(&member, &error);
                    continue;
                }
            };
            let caller = Caller::new(settings, name.clone(), &branch);
            match ask_leader(&caller, member, &request).await {
                Ok(_) => return Ok((name, branch)),
                Err((asked, error)) => retries.note_unless_final(&asked, &error)?,
            }
        }
        retries.pause().await;
    }
}

/// Reads the name and the branch from the status of a member. The next request proves them.
///
/// The outer error ends the join. After the inner one, the node may ask again.
async fn name_at(settings: &NodeSettings, member: &str) -> Result<Result<(ClusterId, String), CallError>> {
    #[derive(Deserialize)]
    struct Status {
        cluster: String,
        branch: Option<String>,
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
            if let Ok(status) = serde_json::from_slice::<Status>(&body)
                && let Ok(name) = status.cluster.parse()
            {
                Ok((name, status.branch.unwrap_or_default()))
            } else {
                Err(CallError::NoAnswer("its status does not name a cluster".to_owned()))
            }
        }
        Ok((status, body)) => Err(error_of(status, &body)),
        Err(error) => Err(CallError::NoAnswer(format!("{error:#}"))),
    })
}
