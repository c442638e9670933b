//! The HTTP server of a node, for clients, operators and peers.
//!
//! `router` lists all endpoints; each file has one group of them. `serve` accepts connections within limits, and
//! `fast_path` receives their requests. Every error is a `problem::Problem`.

mod admin;
mod backup;
mod before_joining;
mod change_events;
mod chaos;
mod client_auth;
mod cluster;
mod connection_slots;
mod counters;
mod cross_site;
mod etag;
mod events;
mod fast_path;
mod forward;
mod half_close;
mod handshake;
mod idempotency;
mod idle_timeout;
mod join;
mod kv;
mod lingering_close;
mod links;
mod list_body;
mod metrics;
mod metrics_format;
mod open_files;
mod openapi;
mod page;
mod peer;
mod pieces;
mod problem;
mod proxied;
mod request;
mod serve;
mod sse;
mod status;
mod watch;
mod write_timeout;

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderValue, StatusCode, Uri};
use axum::middleware;
use axum::response::Response;
use axum::routing::{get, post};
use bytes::Bytes;
use http_body_util::Full;
use hyper_util::client::legacy::Client;
use mini_raft_protocol::NodeId;
use tokio::sync::{Semaphore, watch as watch_channel};
use tokio::time::Instant;

use self::counters::{ApiCounters, CountersView};
use self::problem::Problem;
use crate::client::{Authorities, connections};
use crate::feed::Feed;
use crate::node::{
    Addresses, Coordinator, DiskGauge, Membership, NodeFailure, NodeHandle, PageMemory, PeerAuth,
};
use crate::platform::Connector;
use crate::settings::{ClientToken, NodeSettings, NodeTls, PublicNames};

pub(crate) use before_joining::serve_before_joining;
pub(crate) use open_files::ConnectionLimits;
pub use page::{PageFile, PageFiles, lab_router};
pub(crate) use serve::serve;

/// Maximum time to find out why a request timed out. Its client has already waited for the whole timeout.
const DIAGNOSIS_TIMEOUT: Duration = Duration::from_millis(50);

/// The state that all handlers share. Clones are cheap.
#[derive(Clone)]
pub struct App(Arc<AppState>);

impl std::ops::Deref for App {
    type Target = AppState;

    fn deref(&self) -> &AppState {
        &self.0
    }
}

pub struct AppState {
    identity: ApiIdentity,
    served_by: HeaderValue,
    node: NodeHandle,
    peer_auth: PeerAuth,
    membership: Membership,
    coordinator: Coordinator,
    gauge: Arc<DiskGauge>,
    counters: ApiCounters,
    requests: metrics::RequestMetrics,
    rejected_frames: metrics::RejectedFrames,
    link_probes: links::LinkProbes,
    watchers: Arc<Semaphore>,
    change_events: change_events::ChangeEvents,
    turns: pieces::Turns,
    page_memory: PageMemory,
    followers: Arc<Semaphore>,
    backups: Arc<Semaphore>,
    unproven: Semaphore,
    feed: Arc<Feed>,
    stopping: watch_channel::Receiver<bool>,
    http: Client<Connector, Full<Bytes>>,
    client_token: Option<ClientToken>,
    tls: Option<NodeTls>,
    /// Who signs the certificates of the peers; nobody without TLS.
    authorities: Authorities,
    /// This node's own URL, if it speaks TLS.
    tls_url: Option<HeaderValue>,
    /// Whether this process was started with `--peers`.
    has_peers_flag: bool,
    stall_timeout: Duration,
    started: Instant,
    page: PageFiles,
}

/// The parts of the process that the handlers use.
pub struct ApiParts {
    /// Sends requests to the actor of the node.
    pub node: NodeHandle,
    pub peer_auth: PeerAuth,
    /// The cluster of the node, and its addresses.
    pub membership: Membership,
    /// Measurements of the disk thread.
    pub gauge: Arc<DiskGauge>,
    pub feed: Arc<Feed>,
    /// Becomes true when the node stops: then streams end.
    pub stopping: watch_channel::Receiver<bool>,
    pub page: PageFiles,
}

/// This node and the other nodes of its cluster.
#[derive(Clone, Debug)]
struct ApiIdentity {
    id: NodeId,
    cluster: String,
    addresses: Addresses,
    /// Further names under which clients reach this node.
    public: PublicNames,
    /// Whether `/v1/chaos` is enabled.
    chaos: bool,
    /// `https` if this node speaks TLS, and otherwise `http`.
    scheme: &'static str,
}

impl App {
    pub fn new(settings: &NodeSettings, parts: ApiParts) -> App {
        let ApiParts { node, peer_auth, membership, gauge, feed, stopping, page } = parts;
        let authorities =
            settings.tls.as_ref().map_or_else(Authorities::none, |tls| tls.authorities().clone());
        let tls_url = if settings.tls.is_some() { membership.addresses().url_of(settings.id) } else { None };
        let http = connections(authorities.clone());
        let coordinator = Coordinator::new(settings, membership.clone(), node.clone());
        App(Arc::new(AppState {
            identity: ApiIdentity {
                id: settings.id,
                cluster: membership.cluster().to_string(),
                addresses: membership.addresses().clone(),
                public: settings.public_names.clone(),
                chaos: settings.enable_chaos,
                scheme: if settings.tls.is_some() { "https" } else { "http" },
            },
            served_by: HeaderValue::try_from(settings.id.to_string())
                .expect("a node's name is a header's value"),
            node,
            peer_auth,
            membership,
            coordinator,
            gauge,
            counters: ApiCounters::default(),
            requests: metrics::RequestMetrics::default(),
            rejected_frames: metrics::RejectedFrames::default(),
            link_probes: links::LinkProbes::default(),
            watchers: Arc::new(Semaphore::new(settings.limits.watchers)),
            change_events: change_events::ChangeEvents::default(),
            turns: pieces::Turns::new(),
            page_memory: PageMemory::new(),
            followers: Arc::new(Semaphore::new(cluster::FOLLOWERS_MAX)),
            backups: Arc::new(Semaphore::new(backup::BACKUPS_MAX)),
            unproven: Semaphore::new(peer::UNPROVEN_MAX),
            feed,
            stopping,
            http,
            client_token: settings.client_token.clone(),
            tls: settings.tls.clone(),
            authorities,
            tls_url: tls_url.and_then(|url| HeaderValue::try_from(url).ok()),
            has_peers_flag: !settings.peers.is_empty(),
            stall_timeout: settings.stall_timeout(),
            started: Instant::now(),
            page,
        }))
    }

    fn id(&self) -> NodeId {
        self.identity.id
    }

    fn cluster(&self) -> &str {
        &self.identity.cluster
    }

    fn addresses(&self) -> &Addresses {
        &self.identity.addresses
    }

    /// All known nodes with their URLs.
    fn peers(&self) -> impl Iterator<Item = (NodeId, String)> {
        self.addresses().all().into_iter().map(|(id, authority)| (id, self.addresses().url(&authority)))
    }

    /// The URL of a node, without a slash at the end.
    fn url_of(&self, id: NodeId) -> Option<String> {
        self.addresses().url_of(id)
    }

    fn uptime(&self) -> Duration {
        self.started.elapsed()
    }

    /// Completes when the node stops, so that endless streams can end.
    fn stopped(&self) -> impl Future<Output = ()> + Send + use<> {
        let mut stopping = self.stopping.clone();
        async move { drop(stopping.wait_for(|stopping| *stopping).await) }
    }

    fn served_by(&self) -> HeaderValue {
        self.served_by.clone()
    }

    fn problem(&self, failure: NodeFailure, uri: &Uri) -> Problem {
        Problem::of(failure, self, request::path_and_query(uri))
    }

    /// Like `problem`, for a read or a write. If the request timed out while this node was still applying its log, the
    /// problem says so.
    async fn timeout_problem(&self, failure: NodeFailure, uri: &Uri) -> Problem {
        let has_waited = matches!(failure, NodeFailure::TimedOut { .. });
        let problem = self.problem(failure, uri);
        if !has_waited {
            return problem;
        }
        let status = tokio::time::timeout(DIAGNOSIS_TIMEOUT, self.node.status()).await;
        match status.ok().and_then(|status| status.ok()?.loading) {
            Some(loading) => problem.because(format!("this node is {}", loading.in_words())),
            None => problem,
        }
    }
}

/// All routes. A layer applies only to the routes above it, so their order decides which are forwarded to the leader,
/// and which need a token.
fn router(app: App) -> Router {
    let clients = Router::new()
        .route("/v1/kv", get(kv::list))
        .route("/v1/kv/", get(kv::list))
        .route(kv::ROUTE_OF_A_KEY, get(kv::get).put(kv::put).delete(kv::delete).post(kv::post))
        .route("/v1/members", post(admin::members))
        .route("/v1/backup", get(backup::backup))
        .route("/v1/transfer", post(admin::transfer))
        .route("/v1/snapshot", post(admin::snapshot))
        .route(
            "/v1/cluster/{node}/{*path}",
            get(cluster::relay).put(cluster::relay).post(cluster::relay).delete(cluster::relay),
        )
        .layer(middleware::from_fn_with_state(app.clone(), forward::layer))
        .route("/v1/watch", get(watch::watch))
        .route("/v1/events", get(events::events))
        .route("/v1/cluster/events", get(cluster::events))
        .route("/v1/status", get(status::status))
        .route("/version", get(status::version))
        .route("/metrics", get(metrics::metrics))
        .route("/v1/openapi.json", get(openapi::document));
    let faults = if app.identity.chaos { chaos::router() } else { chaos::disabled_router() };
    let clients = clients
        .merge(faults)
        .route_layer(middleware::from_fn_with_state(app.clone(), client_auth::check))
        // These need no token: they say only whether the node works, and the page has no data in it.
        .route("/livez", get(status::livez))
        .route("/readyz", get(status::readyz))
        .route("/", get(page::file).options(status::readyz).fallback(page::file))
        .route_layer(middleware::from_fn_with_state(app.clone(), metrics::count))
        .method_not_allowed_fallback(other_methods)
        .fallback(page::file)
        // Not for peers: their frames are authenticated.
        .layer(middleware::from_fn_with_state(app.clone(), cross_site::check));
    let peers = peer::router().method_not_allowed_fallback(other_methods);
    let completed = middleware::map_response_with_state(app.clone(), completed);
    clients.merge(peers).layer(completed).with_state(app)
}

async fn completed(State(app): State<App>, answer: Response) -> Response {
    client_auth::add_public_details(&app, answer)
}

async fn other_methods() -> Problem {
    Problem::not_applied(
        StatusCode::METHOD_NOT_ALLOWED,
        "method_not_allowed",
        "this path does not allow this method",
    )
}
