//! `/v1/chaos/*`: faults on demand. Without `--enable-chaos`, these paths answer 404.

use std::time::Duration;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::routing::{any, post};
use mini_raft_protocol::NodeId;
use serde::Deserialize;

use super::App;
use super::problem::Problem;
use super::request::json_of;
use crate::node::{Direction, InjectedLinkFault};

/// The longest pause or delay.
const SPAN_MAX_MS: u64 = 60_000;

pub(super) fn router() -> Router<App> {
    Router::new()
        .route("/v1/chaos/cut", post(cut))
        .route("/v1/chaos/heal", post(heal))
        .route("/v1/chaos/delay", post(delay))
        .route("/v1/chaos/pause", post(pause))
        .route("/v1/chaos/crash", post(crash))
}

/// The routes of a node without `--enable-chaos`.
pub(super) fn disabled_router() -> Router<App> {
    Router::new().route("/v1/chaos/{fault}", any(async |State(app): State<App>| disabled(&app)))
}

/// Says that this node lacks the flag, which is easily lost at a restart.
pub(super) fn disabled(app: &App) -> Problem {
    let detail = format!(
        "{} runs without --enable-chaos, which holds for one start only. Restart it with that flag, for example with \
         `mini-raft stop` and then `mini-raft start -- --enable-chaos`",
        app.id()
    );
    Problem::not_applied(StatusCode::NOT_FOUND, "not_found", detail)
}

/// The links to and from these peers; all links if none is named.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Links {
    #[serde(default)]
    peers: Vec<NodeId>,
    #[serde(default)]
    direction: Direction,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Delay {
    #[serde(default)]
    peers: Vec<NodeId>,
    ms: u64,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Pause {
    ms: u64,
}

/// The body of a request without options.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Nothing {}

async fn cut(State(app): State<App>, request: Request) -> Result<StatusCode, Problem> {
    let Links { peers, direction } = json_of(request).await?;
    app.peer_auth.links().set(&app.known(peers)?, InjectedLinkFault::Cut(direction));
    Ok(StatusCode::NO_CONTENT)
}

async fn heal(State(app): State<App>, request: Request) -> Result<StatusCode, Problem> {
    let Links { peers, direction: _ } = json_of(request).await?;
    app.peer_auth.links().set(&app.known(peers)?, InjectedLinkFault::None);
    Ok(StatusCode::NO_CONTENT)
}

async fn delay(State(app): State<App>, request: Request) -> Result<StatusCode, Problem> {
    let Delay { peers, ms } = json_of(request).await?;
    app.peer_auth.links().set(&app.known(peers)?, InjectedLinkFault::Delay(span(ms)?));
    Ok(StatusCode::NO_CONTENT)
}

async fn pause(State(app): State<App>, request: Request) -> Result<StatusCode, Problem> {
    let Pause { ms } = json_of(request).await?;
    app.node.pause(span(ms)?);
    Ok(StatusCode::NO_CONTENT)
}

/// Ends the process like kill -9, without an answer or any cleanup.
async fn crash(request: Request) -> Result<StatusCode, Problem> {
    let Nothing {} = json_of(request).await?;
    tracing::warn!("crashing, since somebody asked for it");
    crate::platform::stderr::flush();
    std::process::abort()
}

impl App {
    fn known(&self, peers: Vec<NodeId>) -> Result<Vec<NodeId>, Problem> {
        let others: Vec<NodeId> = self.peers().map(|(id, _)| id).filter(|id| *id != self.id()).collect();
        match peers.iter().find(|id| !others.contains(id)) {
            Some(stranger) => Err(Problem::bad_request(format!("{stranger} is not a peer of this node"))),
            None if peers.is_empty() => Ok(others),
            None => Ok(peers),
        }
    }
}

fn span(ms: u64) -> Result<Duration, Problem> {
    if ms > SPAN_MAX_MS {
        return Err(Problem::bad_request(format!("ms is {ms}, and may be at most {SPAN_MAX_MS}")));
    }
    Ok(Duration::from_millis(ms))
}
