//! Judges the answers to plain clients.
//!
//! An answer of the store names an entry of the log in its header `Raft-Index`, and must be what the reference has
//! there. A refusal must have a cause that exists in this run.

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use hyper::{Method, Response};
use mini_raft_node::limits::Limits;

use super::request::{Cursor, ListRequest, ReadRequest, Request, WriteRequest};
use crate::simulation::addresses::machine_of;
use crate::simulation::fault::SimulatedFault;
use crate::simulation::http::{Delivery, HttpRequest, header, json_of};
use crate::simulation::network::MachineId;
use crate::simulation::plan::SimulationPlan;
use crate::simulation::reference::{Change, Reference, Verdict, Write, excerpt};

/// Maximum and default number of keys on a page.
const PAGE_MAX: usize = 1000;

/// The meaning of a correct answer for its client.
#[derive(Debug)]
pub(super) enum Meaning {
    /// The request has its result.
    Answered,
    /// A page of a list, after which more keys follow.
    MoreKeys(Cursor),
    /// The request had no effect, and this node leads.
    Redirected(MachineId),
    /// The request had no effect.
    Refused,
    /// The request may have an effect.
    Unknown,
}

/// One attempt of a request, and its answer.
pub(super) struct Exchange<'a> {
    pub(super) plan: &'a SimulationPlan,
    pub(super) reference: &'a Reference,
    pub(super) request: &'a Request,
    pub(super) sent: &'a HttpRequest,
    /// The last committed index when the attempt began.
    pub(super) sent_after: u64,
    /// Whether all nodes had leases on during the whole attempt.
    pub(super) all_had_leases: bool,
    pub(super) answer: &'a Response<Bytes>,
}

impl Exchange<'_> {
    /// Returns what the answer means, or what is wrong with it.
    pub(super) fn judge(&self) -> anyhow::Result<Meaning> {
        let status = self.answer.status().as_u16();
        let index = header(self.answer, "raft-index").map(str::parse).transpose()?;
        match (self.request, index) {
            (Request::Write(request), Some(index)) => self.write(request, index),
            (Request::Read(request), Some(index)) => self.read(request, index),
            (Request::List(request), Some(index)) => self.list(request, index),
            (Request::Status, None) if status == 200 => self.status(),
            (Request::Health(target), None) if status == 200 || status == 503 && *target != "/livez" => {
                Ok(Meaning::Answered)
            }
            (_, Some(_)) => bail!("the store has executed it"),
            (_, None) if status == 307 => self.redirect(),
            (_, None) => self.refusal(),
        }
    }

    /// Checks that the committed entry at `index` is this write, and that the answer has the result which the model
    /// gives.
    fn write(&self, request: &WriteRequest, index: u64) -> anyhow::Result<Meaning> {
        let committed = self.reference.committed(index).context("no node has applied its entry")?;
        let (write, verdict) = committed.write.as_ref().context("its entry is not a write")?;
        ensure!(*write == request.write(), "its entry {index} is {write}");
        // A repeated request may join an attempt that is under way.
        let after =
            if request.idempotency_key.is_some() { request.first_sent_after } else { self.sent_after };
        ensure!(index > after, "its entry {index} is older than the request");
        let term = committed.entry.term.0.to_string();
        ensure!(header(self.answer, "raft-term") == Some(&term), "its entry {index} has the term {term}");
        self.check_verdict(*verdict, index)?;
        Ok(Meaning::Answered)
    }

    /// Checks the status, the ETag and the value against the model's state after the entry `index`.
    fn read(&self, request: &ReadRequest, index: u64) -> anyhow::Result<Meaning> {
        self.may_read_at(index)?;
        let found = self.reference.store.get(&request.key, index);
        let status = found.map_or(404, |(tag, _)| request.conditions.status_of_read(tag));
        self.check_verdict(Verdict { status, etag: found.map(|(tag, _)| tag) }, index)?;
        if let Some((_, value)) = found
            && status == 200
            && request.method == Method::GET
        {
            ensure!(value == self.answer.body(), "the value at index {index} is {}", excerpt(value));
        }
        Ok(Meaning::Answered)
    }

    /// Checks that the page has exactly the keys that the model has after the entry `index`, and a cursor if more
    /// follow.
    fn list(&self, request: &ListRequest, index: u64) -> anyhow::Result<Meaning> {
        self.may_read_at(index)?;
        self.check_verdict(Verdict { status: 200, etag: None }, index)?;
        let wanted: Vec<&Change> =
            self.reference.store.all_at(index).filter(|version| request.asks_for(&version.key)).collect();
        // A page has at least one key, however large its value is.
        let count = self.values_that_fit_on_a_page(&wanted).clamp(1, request.limit.unwrap_or(PAGE_MAX));
        let (on_page, later) = wanted.split_at(count.min(wanted.len()));
        let page = json_of(self.answer);
        let items = page["items"].as_array().context("it has no items")?;
        for (position, expected) in on_page.iter().enumerate() {
            let item = items.get(position).and_then(|item| Change::of_json(item, "mod_index"));
            ensure!(item.as_ref() == Some(expected), "item {position} at index {index} must be {expected}");
        }
        ensure!(items.len() == on_page.len(), "it has {} items instead of {}", items.len(), on_page.len());
        match (page["next_cursor"].as_str(), on_page.last(), later.first()) {
            (None, _, None) => Ok(Meaning::Answered),
            (None, _, Some(next)) => bail!("it has no cursor, but {next} follows"),
            (Some(text), Some(last), Some(_)) => {
                Ok(Meaning::MoreKeys(Cursor { text: text.to_owned(), after: last.key.clone() }))
            }
            (Some(_), ..) => bail!("it has a cursor, but no key follows"),
        }
    }

    fn values_that_fit_on_a_page(&self, versions: &[&Change]) -> usize {
        let mut bytes = 0;
        for (count, version) in versions.iter().enumerate() {
            bytes += version.value.as_ref().map_or(0, Bytes::len);
            if bytes > self.plan.limits.page_bytes {
                return count;
            }
        }
        versions.len()
    }

    /// Checks a node's digest and number of keys against the reference, at the last entry that the node has applied.
    fn status(&self) -> anyhow::Result<Meaning> {
        let status = json_of(self.answer);
        let index = status["last_applied"].as_u64().context("it has no last_applied")?;
        if index > 0 {
            let digest = self.reference.committed(index).context("no node has applied that much")?.digest;
            ensure!(status["digest"] == format!("{digest:016x}"), "the digest at {index} is {digest:016x}");
            let keys = self.reference.store.all_at(index).count();
            ensure!(status["keys"] == keys, "there are {keys} keys at index {index}");
        }
        Ok(Meaning::Answered)
    }

    /// Checks that a read may show the state after this entry.
    fn may_read_at(&self, index: u64) -> anyhow::Result<()> {
        let consistency = self.request.consistency();
        ensure!(index > 0, "a node that has applied nothing cannot tell which keys exist");
        ensure!(index <= self.reference.last_index(), "no node has applied entry {index}");
        ensure!(
            consistency == Some("stale") || index >= self.sent_after,
            "it shows index {index}, but entry {} was applied before the request",
            self.sent_after
        );
        ensure!(consistency != Some("lease") || self.plan.has_leases, "lease reads are off");
        Ok(())
    }

    fn check_verdict(&self, expected: Verdict, index: u64) -> anyhow::Result<()> {
        let etag = header(self.answer, "etag");
        ensure!(
            self.answer.status() == expected.status
                && etag == expected.etag.map(|tag| format!("\"{tag}\"")).as_deref(),
            "its ETag is {}, and the answer at index {index} must be {expected}",
            etag.unwrap_or("missing")
        );
        Ok(())
    }

    fn redirect(&self) -> anyhow::Result<Meaning> {
        let target = &self.sent.target;
        let is_forwarded = !target.contains("forward=false");
        ensure!(self.request.needs_leader() && !is_forwarded, "the node must answer or forward it");
        let location = header(self.answer, "location").unwrap_or_default();
        let leader = location.strip_prefix("http://").and_then(|rest| machine_of(rest.strip_suffix(target)?));
        leader.map(Meaning::Redirected).with_context(|| format!("it leads to {location:?}"))
    }

    /// Checks that an error has a cause in this run, and returns what it says about the request's effect.
    fn refusal(&self) -> anyhow::Result<Meaning> {
        let status = self.answer.status().as_u16();
        let problem = json_of(self.answer);
        // The answer to `HEAD` has no body, so only its status can be checked.
        if self.sent.method == Method::HEAD {
            ensure!([409, 429, 503, 504].contains(&status), "nothing in this run can cause that");
            return Ok(Meaning::Refused);
        }
        ensure!(problem["status"] == status, "it is not a problem document with that status");
        let code = problem["code"].as_str().unwrap_or_default();
        ensure!(self.has_cause(status, code), "nothing in this run can cause that");
        match (problem["outcome"].as_str(), self.request) {
            (Some("not_applied"), _) if self.may_hide_earlier_attempt() => {
                bail!("a proxy may have repeated it")
            }
            // For a deliberately wrong request, the refusal is the final answer.
            (Some("not_applied"), Request::Mistake(_)) => Ok(Meaning::Answered),
            (Some("not_applied"), _) => Ok(Meaning::Refused),
            (Some("unknown"), Request::Write(_)) => Ok(Meaning::Unknown),
            (Some("unknown"), Request::Mistake(_)) if self.may_hide_earlier_attempt() => {
                Ok(Meaning::Answered)
            }
            _ => bail!("its outcome is wrong"),
        }
    }

    /// A proxy may repeat a `PUT` or a `DELETE`. Its earlier attempt may have succeeded, unless every node refuses that
    /// write.
    fn may_hide_earlier_attempt(&self) -> bool {
        let is_write = [Method::PUT, Method::DELETE].contains(&self.sent.method);
        let is_refused_by_all = [400, 403, 405, 413, 414].contains(&self.answer.status().as_u16());
        is_write && !is_refused_by_all
    }

    /// Whether the request, or the faults and limits of this run, can explain a refusal with this status and code.
    fn has_cause(&self, status: u16, code: &str) -> bool {
        let limits = &self.plan.limits;
        let default = &Limits::DEFAULT;
        let has_body = !self.sent.body.is_empty() || self.sent.delivery != Delivery::Whole;
        match (self.request, status, code) {
            (Request::Mistake(mistake), ..) if mistake.refusal == (status, code) => true,
            // The network has cut the body short, or has held it up.
            (_, 400, "bad_request") => {
                has_body
                    && self
                        .plan
                        .has_fault(|fault| matches!(fault, SimulatedFault::Reset { is_half: true, .. }))
            }
            (_, 408, "body_too_slow") => has_body && !self.plan.strikes.is_empty(),
            // A node that waits to join looks at no request.
            (Request::Mistake(_), 503, "starting") => {
                json_of(self.answer)["detail"].as_str().is_some_and(|detail| detail.contains("to join"))
            }
            (Request::Mistake(_), ..) => false,
            (_, 503, "starting" | "stopping") | (_, 504, "timeout") => true,
            (_, 503, "no_leader" | "transferring") => self.request.needs_leader(),
            (_, 503, "nothing_applied") => self.request.consistency() == Some("stale"),
            (_, 409, "no_lease") => self.request.consistency() == Some("lease") && !self.all_had_leases,
            (Request::Status | Request::Health(_), 429, "overloaded") => limits.questions < default.questions,
            (_, 429, "overloaded") if limits.proposals < default.proposals => true,
            (Request::Write(request), ..) => self.has_cause_for_write(&request.write(), status, code),
            _ => false,
        }
    }

    /// Whether this run can explain one of the refusals that only a write can get.
    fn has_cause_for_write(&self, write: &Write, status: u16, code: &str) -> bool {
        let limits = &self.plan.limits;
        let default = &Limits::DEFAULT;
        match (status, code) {
            (409, "request_under_way") => self.reference.is_key_reused(write),
            (429, "overloaded") => {
                limits.uncommitted_bytes < default.uncommitted_bytes
                    || limits.log_bytes < default.log_bytes
                    || write.idempotency_key.is_some() && limits.requests.bytes < default.requests.bytes
            }
            (504, "leadership_lost") => true,
            (507, "disk_full") => {
                self.plan.has_fault(|fault| matches!(fault, SimulatedFault::FullDisk { .. }))
            }
            (507, "quota_exceeded") => self.reference.may_exceed_quota(write),
            _ => false,
        }
    }
}
