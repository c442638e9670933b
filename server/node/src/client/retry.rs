//! The retry loop of a client: which node it asks next, and whether it may send the request again.
//!
//! `ClusterClient::call` makes one attempt after another, until it has an answer or its time is over. After each, an
//! `AfterAttempt` says how to go on: finish, ask the leader, ask the same node again, or ask the next node. The next
//! node must first have answered a *probe*, a request for its status (`probes.rs`).
//!
//! An attempt may take effect although it fails, for example if the connection breaks after the request was sent. What
//! follows depends on the request's `Repeat`:
//!
//! | `Repeat` | after an attempt that may have taken effect |
//! |---|---|
//! | `Read` | it is sent again |
//! | `Keyed`, with an idempotency key | it is sent again, but only while the cluster still remembers the key |
//! | `IfNotApplied` | the call fails at once with `CallFailure::Unknown` |
//!
//! A keyed request is *in doubt* from that attempt on. If the client then gives up, or a node refuses a later attempt,
//! the outcome is unknown too. Only an answer from the state machine, which remembers the key's result, ends the doubt.

use std::future::pending;
use std::pin::pin;
use std::sync::OnceLock;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use hyper::StatusCode;
use hyper::header::LOCATION;
use tokio::time::{Instant, sleep};

use super::ClusterClient;
use super::http::{NoResponse, Reply};
use super::node_errors::NodeErrors;
use super::probes::{NoSignOfLife, Probes, probe};
use super::problem::{ReportedEffect, ReportedProblem};
use super::request::{ApiRequest, Repeat};
use super::status::NodeStatus;
use super::url::NodeUrl;
use super::view::status_of;
use super::wait::Wait;
use crate::platform;

/// Delay before the first retry. It doubles with every failed attempt.
const PAUSE_MIN: Duration = Duration::from_millis(10);
/// Maximum delay before a retry. It is short, because a client may wait this much longer than an election takes.
const PAUSE_MAX: Duration = Duration::from_millis(150);
/// Timeout for the first check whether a node responds.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// After `timeout / PROBE_AFTER_DIVISOR` without an answer, the client repeatedly asks the node for its status. It
/// keeps waiting while the node sends its status: a large value takes time, and sending it again would only add to
/// the load of a busy node.
const PROBE_AFTER_DIVISOR: u32 = 8;
/// If the node does not send its status within `timeout / PROBE_TIMEOUT_DIVISOR`, the client considers it
/// dead, and asks another one.
const PROBE_TIMEOUT_DIVISOR: u32 = 4;
/// If there is another node to ask, a longer timeout than this does not prolong those two waits.
const PROBED_TIMEOUT_MAX: Duration = Duration::from_secs(16);
/// Maximum number of redirects that a call follows before it asks the next node in their order. After more of them, the
/// nodes probably do not agree on who leads: some were removed, or have not heard of the new leader yet.
const REDIRECTS_MAX: u32 = 3;
/// How long the client looks for a way to the leader. A node that hangs costs this much.
const SEARCH_TIMEOUT: Duration = Duration::from_millis(200);
/// Minimum time left for a retry of a request that certainly had no effect. With less time, the answer could come too
/// late, and the client would no longer know the outcome.
const LAST_ATTEMPT_MIN: Duration = Duration::from_millis(50);

/// Maximum time during which a request that may have taken effect is retried. The cluster remembers its idempotency key
/// for a minute, and the last attempt needs some time to arrive. Time during which this machine was suspended counts,
/// because the cluster went on.
pub const REPEAT_SPAN: Duration = Duration::from_secs(50);

/// The error codes that the state machine itself gives to a write. They are the same for all attempts
/// with one idempotency key.
const OF_THE_STATE_MACHINE: [&str; 3] = ["precondition_failed", "not_found", "idempotency_conflict"];

/// Why a request failed.
#[derive(Clone, Debug, thiserror::Error)]
pub enum CallFailure {
    /// The cluster refused the request.
    #[error("{}", .0.text())]
    Refused(Box<ReportedProblem>),
    /// The request certainly had no effect, and never will.
    #[error("{0}")]
    Unavailable(String),
    /// The request may have taken effect, or may still do so.
    #[error("{0}")]
    Unknown(String),
}

/// What to do after one attempt.
enum AfterAttempt {
    Done(Reply),
    Fail(CallFailure),
    /// Ask this one of the client's nodes, which is said to lead. If it does not, go on in the order of the nodes.
    AskLeader(NodeUrl),
    /// Ask the leader, which has this address and id, or else let the same node forward the request.
    Redirected {
        address: Option<NodeUrl>,
        id: Option<String>,
    },
    /// Ask the same node again after this delay, or after the default one.
    AskAgain(Option<Duration>),
    /// Ask the next node after this delay, or after the default one.
    AskNext(Option<Duration>),
}

/// A moment on a clock that continues while this machine is suspended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct BootInstant(Duration);

impl BootInstant {
    fn now() -> BootInstant {
        BootInstant(platform::uptime())
    }
}

/// The state of all attempts of one request.
struct Attempts {
    node_errors: NodeErrors,
    /// The start of the current attempt.
    began: BootInstant,
    /// The start of the first attempt that may have taken effect.
    doubt_since: Option<BootInstant>,
    /// Redirects since the last node that was asked in the order of the nodes.
    redirects: u32,
    pauses: u32,
}

impl ClusterClient {
    /// Sends the request until a node answers with a status from 200 to 299, or the time is over.
    ///
    /// The client follows redirects to the leader, if that is among its nodes. After any other failure, it probes all
    /// nodes at once, and asks in turn those that respond. A node that has been silent gets no request until it has
    /// answered a probe.
    ///
    /// # Errors
    /// [`CallFailure`] says whether the request was refused, had no effect, or may have taken effect.
    pub async fn call(&mut self, request: &ApiRequest) -> Result<Reply, CallFailure> {
        let began = Instant::now();
        let mut attempts = Attempts::beginning(BootInstant::now());
        let mut probes = Probes::new(self.first_probe_timeout());
        self.at = self.first_from(self.at, |node| !self.is_silent(node)).unwrap_or(self.at);
        // The last node that was asked in the order of the nodes. Redirects do not change it, so the client asks every
        // node it knows, even if some name a wrong leader for ever.
        let mut turn = self.at;
        let mut wait = Wait::begin(self.report_wait);
        loop {
            attempts.began = BootInstant::now();
            let left = attempts.time_left(self.timeout_left(began), attempts.began);
            if attempts.should_give_up(left) {
                return Err(attempts.give_up(began.elapsed().min(self.timeout), &self.nodes));
            }
            let node = self.nodes[self.at].clone();
            let attempt_began = Instant::now();
            let awaited = || attempts.node_errors.awaited(&node, self.nodes.len());
            let attempt = self.attempt(&node, request, left, probes.timeout_of(&node));
            let answer = wait.during(pin!(attempt), awaited).await;
            probes.note_turn(&node);
            if answer.is_ok() {
                self.silent.remove(&node);
            } else {
                self.silent.insert(&node);
                probes.note_silence(&node, attempt_began.elapsed());
            }
            let mut next = self.after_attempt(&mut attempts, &node, request, answer, left);
            probes.collect(&self.silent, &mut attempts.node_errors);
            if let AfterAttempt::Redirected { address, id } = &next
                && self.wants_redirects()
            {
                let Some(leader) = self.find_leader(address.as_ref(), id.as_deref()).await else {
                    self.needs_forwarding = true;
                    continue;
                };
                next = AfterAttempt::AskLeader(leader);
            }
            if let AfterAttempt::AskNext(_) | AfterAttempt::AskLeader(_) = next {
                self.needs_forwarding = false;
            }
            let pause = match next {
                AfterAttempt::Done(reply) => return Ok(reply),
                AfterAttempt::Fail(failure) => return Err(failure),
                AfterAttempt::AskLeader(leader)
                    if attempts.redirects < REDIRECTS_MAX
                        && !self.is_silent(&leader)
                        && !probes.is_under_way(&leader) =>
                {
                    self.prefer(&leader);
                    attempts.redirects += 1;
                    // Through crossed tunnels, the nodes could name each other's URLs for ever.
                    self.needs_forwarding = attempts.redirects == REDIRECTS_MAX;
                    continue;
                }
                AfterAttempt::AskAgain(pause) => pause,
                next => {
                    attempts.redirects = 0;
                    let pause = if let AfterAttempt::AskNext(pause) = next { pause } else { None };
                    if self.nodes.len() > 1 {
                        turn =
                            self.next_turn(turn, pause, began, &mut attempts, &mut probes, &mut wait).await?;
                        self.at = turn;
                        continue;
                    }
                    pause
                }
            };
            sleep(attempts.pause(pause).min(self.timeout_left(began))).await;
        }
    }

    /// Pauses, and returns the index of the next node after `turn` that has answered a probe. If none has, it pauses
    /// again.
    async fn next_turn(
        &self,
        turn: usize,
        mut pause: Option<Duration>,
        began: Instant,
        attempts: &mut Attempts,
        probes: &mut Probes,
        wait: &mut Wait,
    ) -> Result<usize, CallFailure> {
        loop {
            probes.start(&self.http, &self.nodes);
            let paused = sleep(attempts.pause(pause.take()).min(self.timeout_left(began)));
            let awaited =
                || format!("waiting for any node: {}", attempts.node_errors.in_words(self.nodes.len()));
            wait.during(pin!(paused), awaited).await;
            probes.collect(&self.silent, &mut attempts.node_errors);
            if let Some(next) = self.first_from(turn + 1, |node| probes.is_responsive(node)) {
                return Ok(next);
            }
            if attempts.should_give_up(attempts.time_left(self.timeout_left(began), BootInstant::now())) {
                return Err(attempts.give_up(began.elapsed().min(self.timeout), &self.nodes));
            }
        }
    }

    /// The index of the first node that `fits`, going round from the index `start`.
    fn first_from(&self, start: usize, fits: impl Fn(&NodeUrl) -> bool) -> Option<usize> {
        let count = self.nodes.len();
        (start..start + count).map(|at| at % count).find(|&at| fits(&self.nodes[at]))
    }

    /// If there are other nodes to ask, a probe must leave time for them.
    fn first_probe_timeout(&self) -> Duration {
        if self.nodes.len() > 1 {
            PROBE_TIMEOUT.min(self.timeout / PROBE_TIMEOUT_DIVISOR)
        } else {
            PROBE_TIMEOUT
        }
    }

    fn timeout_left(&self, call_began: Instant) -> Duration {
        self.timeout.saturating_sub(call_began.elapsed())
    }

    /// Decides what follows an attempt at `node`, which had `time_limit` to answer.
    fn after_attempt(
        &self,
        attempts: &mut Attempts,
        node: &NodeUrl,
        request: &ApiRequest,
        answer: Result<Reply, NoResponse>,
        time_limit: Duration,
    ) -> AfterAttempt {
        match answer {
            Ok(reply) if reply.status == StatusCode::UNAUTHORIZED => {
                let detail = self.http.unauthorized(node);
                let problem = ReportedProblem { detail, node: None, ..ReportedProblem::of(&reply) };
                AfterAttempt::Fail(attempts.refused(problem))
            }
            Ok(reply) if request.is_about_keys() && !reply.is_about_keys() => {
                attempts.after_foreign_response(node, reply.status, request.repeat, self.nodes.len())
            }
            // A user who names one node for a stale read wants that node's keys, not its peers'.
            Ok(reply) if self.nodes.len() == 1 && has_applied_nothing(&reply) => {
                AfterAttempt::Fail(attempts.unavailable(ReportedProblem::of(&reply).text()))
            }
            Ok(reply) => attempts.after_reply(&self.nodes, node, reply, request.repeat),
            Err(NoResponse::Mistrusted(why)) if self.nodes.len() == 1 => {
                AfterAttempt::Fail(attempts.unavailable(why))
            }
            Err(silence) => {
                let was_short = time_limit < self.timeout / PROBE_TIMEOUT_DIVISOR;
                attempts.after_no_response(node, &silence, request.repeat, was_short)
            }
        }
    }

    /// A forwarded answer does not say where the leader is. But with one node, there is no choice.
    fn wants_redirects(&self) -> bool {
        self.nodes.len() > 1 && !self.needs_forwarding
    }

    /// Finds the leader with this address and id among the other nodes; `None` if the current node is the way to it.
    async fn find_leader(&self, address: Option<&NodeUrl>, id: Option<&str>) -> Option<NodeUrl> {
        let follower = &self.nodes[self.at];
        let others = self.nodes.iter().filter(|node| *node != follower);
        if let Some(leader) = others.clone().find(|node| Some(*node) == address) {
            // Its tunnel may be closed. But if the leader itself hangs, a forwarded request would wait for it again.
            let is_silent_only_here = self.is_silent(leader)
                && status_of(&self.http, &follower.behind_proxy(id?), SEARCH_TIMEOUT).await.is_ok();
            return if is_silent_only_here { None } else { Some(leader.clone()) };
        }
        // Mapped ports and host names differ from the leader's address, so only the status tells.
        let mut answers = FuturesUnordered::new();
        for node in others.filter(|node| !self.is_silent(node)) {
            answers.push(async move { (node, status_of(&self.http, node, SEARCH_TIMEOUT).await) });
        }
        while let Some((node, status)) = answers.next().await {
            if status.is_ok_and(|status| Some(status.id.as_str()) == id) {
                return Some(node.clone());
            }
        }
        None
    }

    /// Makes one attempt. The system accepts a request for a paused process too, which may process it after it resumes.
    /// So a request that may be sent only once is preceded by a check that the node responds.
    async fn attempt(
        &self,
        node: &NodeUrl,
        request: &ApiRequest,
        within: Duration,
        probe_timeout: Duration,
    ) -> Result<Reply, NoResponse> {
        let began = Instant::now();
        if request.repeat == Repeat::IfNotApplied {
            probe(&self.http, node, within.min(probe_timeout)).await.map_err(NoSignOfLife::not_sent)?;
        }
        let within = within.saturating_sub(began.elapsed());
        let may_be_sent_again = request.repeat != Repeat::IfNotApplied;
        let mut request = request.clone();
        if self.wants_redirects() && (request.is_about_keys() || !request.body.is_empty()) {
            request = request.not_forwarded();
        }
        let loading = OnceLock::new();
        let give_up = async {
            if may_be_sent_again { self.until_unresponsive(node, &loading).await } else { pending().await }
        };
        let answer = self.http.exchange_until(node, &request, within, give_up).await;
        match (answer, loading.get()) {
            (Err(NoResponse::MaybeSent(why)), Some(loading)) => {
                Err(NoResponse::MaybeSent(format!("{why}: it is {loading}")))
            }
            (answer, _) => answer,
        }
    }

    /// Completes when this node, which owes an answer to a request, does not send its status either. Its process may be
    /// blocked as a whole or in part, so this asks for the status, which needs all parts of the node. If the node is
    /// still loading its data, this notes its progress in `loading`.
    async fn until_unresponsive(&self, node: &NodeUrl, loading: &OnceLock<String>) {
        let probe = ApiRequest::get("/v1/status".to_owned());
        let timeout = if self.nodes.len() > 1 { self.timeout.min(PROBED_TIMEOUT_MAX) } else { self.timeout };
        loop {
            sleep(timeout / PROBE_AFTER_DIVISOR).await;
            let Ok(reply) = self.http.exchange(node, &probe, timeout / PROBE_TIMEOUT_DIVISOR).await else {
                return;
            };
            if let Some(found) = reply.json::<NodeStatus>().ok().and_then(|status| status.loading) {
                loading.get_or_init(|| found.in_words());
            }
        }
    }
}

fn has_applied_nothing(reply: &Reply) -> bool {
    reply.status == StatusCode::SERVICE_UNAVAILABLE && ReportedProblem::of(reply).code == "nothing_applied"
}

/// The failure of a request that may have taken effect, with this reason.
fn outcome_unknown(why: &str) -> CallFailure {
    CallFailure::Unknown(format!("{why}; it may have been done, or may still be done later"))
}

impl Attempts {
    fn beginning(began: BootInstant) -> Attempts {
        Attempts { node_errors: NodeErrors::default(), began, doubt_since: None, redirects: 0, pauses: 0 }
    }

    /// How much of `time_limit` is left for further attempts. After an attempt that may have taken effect, retries must
    /// end before the cluster forgets the idempotency key.
    fn time_left(&self, time_limit: Duration, now: BootInstant) -> Duration {
        let Some(since) = self.doubt_since else { return time_limit };
        let in_doubt_for = now.0.saturating_sub(since.0);
        time_limit.min(REPEAT_SPAN.saturating_sub(in_doubt_for))
    }

    /// Whether to give up when this much time is left.
    fn should_give_up(&self, left: Duration) -> bool {
        let is_certain = !self.node_errors.is_empty() && self.doubt_since.is_none();
        left.is_zero() || is_certain && left < LAST_ATTEMPT_MIN
    }

    /// Notes that the current attempt may have taken effect.
    fn mark_outcome_unknown(&mut self, repeat: Repeat) {
        if repeat == Repeat::Keyed {
            self.doubt_since.get_or_insert(self.began);
        }
    }

    /// Decides what follows a node's answer. A temporary error leads to a retry, at the leader if the answer names
    /// one. But a request that may be sent only once is not repeated if it may have taken effect.
    fn after_reply(
        &mut self,
        nodes: &[NodeUrl],
        node: &NodeUrl,
        reply: Reply,
        repeat: Repeat,
    ) -> AfterAttempt {
        if reply.status.is_success() {
            return AfterAttempt::Done(reply);
        }
        let problem = ReportedProblem::of(&reply).at_address(node);
        if reply.status.is_redirection() {
            // A proxy may have made another attempt before the one that is redirected.
            if problem.outcome == ReportedEffect::Unknown {
                if repeat == Repeat::IfNotApplied {
                    return AfterAttempt::Fail(outcome_unknown(&problem.text()));
                }
                self.mark_outcome_unknown(repeat);
            }
            return self.after_redirect(node, &reply, problem);
        }
        let pause = problem.retry_after_ms.map(Duration::from_millis);
        // A request with the same idempotency key is still in progress. It may be an earlier attempt of this one.
        let is_under_way = problem.code == "request_under_way";
        // Another membership change is in progress, and will end.
        let is_other_change_under_way = problem.code == "change_under_way";
        let is_temporary = self.is_temporary(reply.status, &problem);
        if !is_temporary && !is_under_way && !is_other_change_under_way {
            return AfterAttempt::Fail(self.refused(problem));
        }
        self.node_errors.said(node, problem.text());
        if problem.outcome == ReportedEffect::Unknown || is_under_way {
            if repeat == Repeat::IfNotApplied {
                return AfterAttempt::Fail(outcome_unknown(&problem.text()));
            }
            self.mark_outcome_unknown(repeat);
        }
        match problem.leader_url.filter(|leader| nodes.contains(leader)) {
            Some(leader) if leader == *node => AfterAttempt::AskAgain(pause),
            Some(leader) => AfterAttempt::AskLeader(leader),
            None if is_under_way || is_other_change_under_way => AfterAttempt::AskAgain(pause),
            None => AfterAttempt::AskNext(pause),
        }
    }

    /// Whether an error with this status may go away if the request is sent again.
    fn is_temporary(&self, status: StatusCode, problem: &ReportedProblem) -> bool {
        // Retries do not help against a full disk. But if an earlier attempt may still wait there for room, a
        // retry learns its outcome. A leader at its quota has looked for an earlier attempt already.
        if status == StatusCode::INSUFFICIENT_STORAGE {
            return self.doubt_since.is_some() && problem.code != "quota_exceeded";
        }
        // Nodes never send this status, so it comes from another program.
        if status == StatusCode::NOT_IMPLEMENTED {
            return false;
        }
        status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS
    }

    /// Handles an answer that did not come from a node. The other addresses may be right.
    fn after_foreign_response(
        &mut self,
        node: &NodeUrl,
        status: StatusCode,
        repeat: Repeat,
        nodes: usize,
    ) -> AfterAttempt {
        let mut problem = ReportedProblem::from_foreign_response(status).at_address(node);
        if repeat == Repeat::Read {
            problem.outcome = ReportedEffect::NotApplied;
        }
        if nodes == 1 {
            return AfterAttempt::Fail(self.refused(problem));
        }
        if problem.outcome == ReportedEffect::Unknown {
            if repeat == Repeat::IfNotApplied {
                return AfterAttempt::Fail(outcome_unknown(&problem.text()));
            }
            self.mark_outcome_unknown(repeat);
        }
        self.node_errors.said(node, problem.text());
        AfterAttempt::AskNext(None)
    }

    /// Handles a redirect: the node has not executed the request.
    fn after_redirect(&mut self, node: &NodeUrl, reply: &Reply, problem: ReportedProblem) -> AfterAttempt {
        // A proxy itself redirects, perhaps to a login page.
        if problem.code.is_empty() {
            return AfterAttempt::Fail(self.refused(problem));
        }
        self.node_errors.said(node, problem.text());
        let location = reply.headers.get(LOCATION).and_then(|value| value.to_str().ok());
        let address = location.and_then(|location| NodeUrl::of_location(location).ok());
        AfterAttempt::Redirected { address, id: problem.leader }
    }

    /// Returns what a refusal of the current attempt means for the whole request. The refusal is certain if no earlier
    /// attempt can have taken effect, or if it comes from the state machine, which remembers the result for the
    /// idempotency key. Otherwise the outcome is unknown.
    fn refused(&self, problem: ReportedProblem) -> CallFailure {
        if self.doubt_since.is_some() && !OF_THE_STATE_MACHINE.contains(&problem.code.as_str()) {
            let text = problem.text();
            return CallFailure::Unknown(format!(
                "an earlier attempt may have been done, and the last was refused: {text}"
            ));
        }
        CallFailure::Refused(Box::new(problem))
    }

    /// Returns the failure when the current attempt had no effect and the client gives up. An earlier
    /// attempt may have had one.
    fn unavailable(&self, why: String) -> CallFailure {
        if self.doubt_since.is_some() { outcome_unknown(&why) } else { CallFailure::Unavailable(why) }
    }

    /// Handles a missing answer. If the attempt was short, the node's earlier answer remains the reported reason,
    /// because the node had no time to repeat it.
    fn after_no_response(
        &mut self,
        node: &NodeUrl,
        silence: &NoResponse,
        repeat: Repeat,
        was_short: bool,
    ) -> AfterAttempt {
        let had_no_time = was_short && matches!(silence, NoResponse::MaybeSent(_) | NoResponse::NotSent(_));
        let keeps_earlier_answer = had_no_time && self.node_errors.has_answered(node);
        if !keeps_earlier_answer {
            self.node_errors.silent(node, silence.why().to_owned());
        }
        if let NoResponse::MaybeSent(why) = silence {
            if repeat == Repeat::IfNotApplied {
                return AfterAttempt::Fail(outcome_unknown(why));
            }
            self.mark_outcome_unknown(repeat);
        }
        AfterAttempt::AskNext(None)
    }

    fn give_up(&self, after: Duration, nodes: &[NodeUrl]) -> CallFailure {
        let after = after.as_millis();
        let node_errors = self.node_errors.in_words(nodes.len());
        let what = if self.doubt_since.is_some() { "no answer" } else { "not done" };
        self.unavailable(format!("{what} within {after} ms: {node_errors}"))
    }

    /// The delay before the next attempt: the one that a node has `asked` for, or else one that grows.
    fn pause(&mut self, asked: Option<Duration>) -> Duration {
        const DOUBLINGS_MAX: u32 = 5;
        if let Some(asked) = asked {
            return asked.min(PAUSE_MAX);
        }
        let doublings = self.pauses.min(DOUBLINGS_MAX);
        self.pauses += 1;
        PAUSE_MAX.min(PAUSE_MIN * 2_u32.pow(doublings))
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn the_boot_clock_advances() {
        let before = BootInstant::now();
        assert!((0..1_000_000).any(|_| BootInstant::now() > before));
    }

    #[test]
    fn a_last_attempt_without_time_for_an_answer_is_not_made() {
        let node = "http://127.0.0.1:1".parse().expect("a URL");
        let short = LAST_ATTEMPT_MIN / 2;
        let mut attempts = Attempts::beginning(BootInstant::now());
        assert!(!attempts.should_give_up(short), "the first is made, however short the time");
        attempts.node_errors.said(&node, "no leader".to_owned());
        assert!(attempts.should_give_up(short) && !attempts.should_give_up(LAST_ATTEMPT_MIN));
        attempts.mark_outcome_unknown(Repeat::Keyed);
        assert!(!attempts.should_give_up(short), "another answer could end the doubt");
    }

    #[test]
    fn a_reason_outlasts_a_last_attempt_without_time_for_an_answer() {
        let node = "http://127.0.0.1:1".parse().expect("a URL");
        let mut attempts = Attempts::beginning(BootInstant::now());
        attempts.node_errors.said(&node, "the disk is full".to_owned());
        let silence = NoResponse::MaybeSent("it did not answer".to_owned());
        attempts.after_no_response(&node, &silence, Repeat::Keyed, true);
        assert!(attempts.node_errors.in_words(1).contains("the disk is full"));
        attempts.after_no_response(&node, &silence, Repeat::Keyed, false);
        assert_eq!(attempts.node_errors.in_words(1), "it did not answer");
    }

    /// Otherwise the cluster could have forgotten the idempotency key, and apply the request twice.
    #[test]
    fn retries_end_before_the_cluster_forgets_the_idempotency_key() {
        let at = |seconds| BootInstant(Duration::from_secs(seconds));
        let (short, long) = (Duration::from_secs(20), Duration::from_secs(3600));
        let node = "http://127.0.0.1:1".parse().expect("a URL");
        let mut attempts = Attempts::beginning(at(0));
        attempts.after_no_response(&node, &NoResponse::NotSent("refused".to_owned()), Repeat::Keyed, false);
        assert_eq!(attempts.time_left(long, at(100)), long, "nothing was done yet");
        for second in [100, 120] {
            attempts.began = at(second);
            attempts.after_no_response(
                &node,
                &NoResponse::MaybeSent("reset".to_owned()),
                Repeat::Keyed,
                false,
            );
            // The first attempt that may have taken effect counts.
            assert_eq!(attempts.time_left(long, at(120)), REPEAT_SPAN - Duration::from_secs(20));
        }
        assert_eq!(attempts.time_left(short, at(120)), short);
        // The machine was suspended for an hour, during which the client's timeout did not run.
        assert_eq!(attempts.time_left(short, at(3_720)), Duration::ZERO);
        assert_matches!(attempts.give_up(Duration::ZERO, &[]), CallFailure::Unknown(_));
    }
}
