//! Fetches a backup, and checks it as it comes.

use std::io::{self, Write};
use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::{Response, StatusCode};
use tokio::time::{Instant, sleep, timeout};

use super::http::{Reply, innermost};
use super::view::status_of;
use super::wait::Wait;
use super::{ApiRequest, CallFailure, ClusterClient, NodeUrl, ReportedProblem};
use crate::backup::{BackupHead, Converter};

/// Delay before a request that was refused for the moment is sent again.
const PAUSE: Duration = Duration::from_millis(150);
/// Maximum size of an answer that is an error, in bytes.
const PROBLEM_BYTES_MAX: usize = 64 << 10;

/// Why there is no complete backup.
#[derive(Debug, thiserror::Error)]
pub enum BackupFailure {
    /// The cluster sent none, or not all of it.
    #[error(transparent)]
    Call(#[from] CallFailure),
    /// The backup cannot be written.
    #[error(transparent)]
    Write(#[from] io::Error),
}

impl ClusterClient {
    /// Writes a backup to `out`. It has every write that was acknowledged before this call. `progress` gets the number
    /// of keys that have come, and the total. `each_key` gets every key with its value, in order. The client's timeout
    /// limits each wait, not the whole backup.
    ///
    /// # Errors
    /// What was written to `out` is then no backup.
    pub async fn backup(
        &mut self,
        out: &mut impl Write,
        mut progress: impl FnMut(u64, u64),
        mut each_key: impl FnMut(&str, &[u8]),
    ) -> Result<BackupHead, BackupFailure> {
        let (node, mut body) = self.begin_backup().await?;
        let broken = |why: String| CallFailure::Unavailable(format!("the backup from {node} failed: {why}"));
        let identity = self.identity_at(&node).await;
        let identity =
            identity.map_err(|why| broken(format!("cannot learn the cluster's identity: {why}")))?;
        let mut converter = Converter::new(identity);
        let awaited = || format!("waiting for the rest of the backup from {node}");
        loop {
            let next = pin!(timeout(self.timeout, body.frame()));
            let next = Wait::begin(self.report_wait).during(next, awaited).await;
            let Ok(next) = next else {
                return Err(broken(format!("nothing came for {} ms", self.timeout.as_millis())).into());
            };
            let Some(frame) = next else { break };
            let frame =
                frame.map_err(|error| broken(format!("the connection broke: {}", innermost(&error))))?;
            let Ok(bytes) = frame.into_data() else { continue };
            out.write_all(&converter.push(&bytes, &mut each_key).map_err(|bad| broken(bad.to_string()))?)?;
            if let Some((done, total)) = converter.progress() {
                progress(done, total);
            }
        }
        let (head, checksum) = converter.finish().map_err(|bad| broken(bad.to_string()))?;
        out.write_all(&checksum)?;
        Ok(head)
    }

    /// The identity of this node's cluster, without its branch; `None` if it has none yet. Asks until the timeout.
    async fn identity_at(&self, node: &NodeUrl) -> Result<Option<String>, String> {
        let began = Instant::now();
        loop {
            match status_of(&self.http, node, self.timeout.saturating_sub(began.elapsed())).await {
                Ok(status) => {
                    return Ok(status.identity.and_then(|whole| whole.split('.').next().map(str::to_owned)));
                }
                Err(why) if began.elapsed() + PAUSE >= self.timeout => return Err(why),
                Err(_) => sleep(PAUSE).await,
            }
        }
    }

    /// Asks until a node begins to send a backup.
    async fn begin_backup(&mut self) -> Result<(NodeUrl, Incoming), CallFailure> {
        let began = Instant::now();
        let request = ApiRequest::get("/v1/backup".to_owned());
        let mut wait = Wait::begin(self.report_wait);
        let mut why = "it has not answered yet".to_owned();
        loop {
            // An ordinary read finds a node that reaches the leader, or says why there is none.
            self.list("", 1, None).await?;
            let node = self.nodes[self.at].clone();
            let awaited = || format!("waiting for a backup from {node}: {why}");
            let answer =
                wait.during(pin!(timeout(self.timeout, self.http.send(&node, &request))), awaited).await;
            why = match answer {
                Err(_) => format!("{node} did not answer within {} ms", self.timeout.as_millis()),
                Ok(Err(silence)) => silence.why().to_owned(),
                Ok(Ok(answer)) if answer.status() == StatusCode::OK => return Ok((node, answer.into_body())),
                Ok(Ok(answer)) => {
                    let problem = read_problem(answer, self.timeout).await.at_address(&node);
                    match problem.status {
                        // A redirect, too many requests, or a server error: a retry may succeed.
                        307 | 429 | 500.. => problem.text(),
                        _ => return Err(CallFailure::Refused(Box::new(problem))),
                    }
                }
            };
            if began.elapsed() + PAUSE >= self.timeout {
                return Err(CallFailure::Unavailable(why));
            }
            sleep(PAUSE).await;
        }
    }
}

/// Reads an answer with an error status. A body that is late, too long or broken counts as empty.
async fn read_problem(answer: Response<Incoming>, within: Duration) -> ReportedProblem {
    let (head, body) = answer.into_parts();
    let body = match timeout(within, Limited::new(body, PROBLEM_BYTES_MAX).collect()).await {
        Ok(Ok(collected)) => collected.to_bytes(),
        _ => Bytes::new(),
    };
    ReportedProblem::of(&Reply { status: head.status, headers: head.headers, body })
}
