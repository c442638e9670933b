//! `/raft/v1/members`: answers nodes that join or move. `node/membership` describes the steps.
//!
//! A request can be replayed. So before this node believes an applicant, it calls it back at its address.

use std::collections::BTreeSet;
use std::time::Duration;

use axum::extract::{Request, State};
use axum::http::{StatusCode, Uri};
use futures_util::future::join_all;
use mini_raft_protocol::{MembershipChange, NodeId, Term};

use super::problem::Problem;
use super::request::read_body_within;
use super::{App, admin, peer};
use crate::node::{ActorStatus, CallError, Consistency, NodeFailure, Query};
use crate::settings::peers::PEERS_MAX;
use crate::store::{Address, AddressBook, WriteResult};
use crate::wire::{Applicant, MemberRequest, SeenDisks};

/// Limits for a request, whose sender is not authenticated before all of it is here. The longest holds a book.
const BODY_BYTES_MAX: usize = 16 << 10;
const BODY_TIMEOUT: Duration = Duration::from_secs(1);
/// Maximum number of retired disks in a book.
const RETIRED_MAX: usize = 64;

pub(super) async fn serve(State(app): State<App>, request: Request) -> Result<Vec<u8>, Problem> {
    let body = read_body_within(request.into_body(), BODY_BYTES_MAX, BODY_TIMEOUT).await?;
    let codec = &app.peer_auth.caller().codec;
    let (nonce, request) = codec.open_request(&body).map_err(|rejected| peer::refused(&app, &rejected))?;
    match request {
        MemberRequest::Identify => {
            let own =
                app.peer_auth.describe_self().ok_or_else(|| failed(&app, app.node.not_ready_reason()))?;
            return Ok(codec.reply(nonce, &own));
        }
        MemberRequest::Disks => return Ok(codec.reply(nonce, &app.peer_auth.seen_disks())),
        MemberRequest::Share(book) => app.addresses().adopt(&book),
        MemberRequest::MayJoin(id, authority) => {
            may_join(&app, &as_leader(&app).await?, id, &authority).await?;
        }
        MemberRequest::Join(applicant) => join(&app, &applicant).await?,
        MemberRequest::Move(applicant) => relocate(&app, &applicant).await?,
    }
    Ok(codec.reply(nonce, &app.addresses().book()))
}

async fn join(app: &App, applicant: &Applicant) -> Result<(), Problem> {
    let _one_at_a_time = app.changing_members.lock().await;
    let status = as_leader(app).await?;
    let steps = async {
        let (id, disk) = (applicant.id, Some(applicant.disk));
        // A node that has ended before it heard of its registration may be back at another address.
        let is_registered = |address: &Address| {
            address.disk == disk && (!address.joining || address.authority == applicant.authority)
        };
        if !app.addresses().book().nodes.get(&id).is_some_and(is_registered) {
            register(app, &status, applicant).await?;
        }
        if !app.addresses().book().nodes.get(&id).is_some_and(|address| address.joining) {
            return Ok(());
        }
        let change = MembershipChange { add: vec![id], ..MembershipChange::default() };
        match admin::change(app, change, &Uri::default()).await {
            // It seems to be a voter already. But a step that was under way may have made it a learner.
            Err(problem) if problem.code() == "bad_change" => must_vote(app, id).await?,
            changed => drop(changed?),
        }
        tracing::info!(node = %id, "{id} has joined");
        end_joins(app, &[id]).await
    };
    // Under another leader, an operator may have removed the node.
    in_term(app, status.term, steps).await
}

/// Fails unless this node is a voter that counts. Nobody would give it its vote after the end of its join.
async fn must_vote(app: &App, id: NodeId) -> Result<(), Problem> {
    let status = as_leader(app).await?;
    let is_forgetful = status.progress.iter().any(|it| it.id == id && it.forgetful);
    if status.voters.contains(&id) && !is_forgetful {
        Ok(())
    } else {
        Err(try_again("the node has no vote yet"))
    }
}

/// Commits a book with a new node, or with the new disk of a member.
async fn register(app: &App, status: &ActorStatus, applicant: &Applicant) -> Result<(), Problem> {
    let Applicant { id, ref authority, disk, .. } = *applicant;
    let seen = may_join(app, status, id, authority).await?;
    call_back(app, applicant).await?;
    let mut book = next_book(app, status, applicant, &seen);
    retire(&mut book, id, applicant, &seen);
    // A learner that has lost its disk stays a learner.
    let joining = !status.learners.contains(&id) || book.nodes.get(&id).is_some_and(|it| it.joining);
    let address = Address { authority: authority.clone(), since: book.version, disk: Some(disk), joining };
    book.nodes.insert(id, address);
    commit(app, &book).await
}

/// Refuses a node that cannot join, or else returns the disks that the members have seen.
async fn may_join(
    app: &App,
    status: &ActorStatus,
    id: NodeId,
    authority: &str,
) -> Result<SeenDisks, Problem> {
    let (members, addresses) = (status.members(), app.addresses().all());
    let is_there = |member: &NodeId| addresses.get(member).is_some_and(|it| it == authority);
    // At the address of the member, it is that member with a new disk.
    if id == app.id() || (members.contains(&id) && !is_there(&id)) {
        let mend = match (0..PEERS_MAX as u32).map(NodeId).find(|free| !members.contains(free)) {
            Some(free) => format!("choose a free id, such as {free}"),
            None => format!("the cluster is full, with {PEERS_MAX} members"),
        };
        let url = app.url_of(id).unwrap_or_default();
        return Err(refusal(format!(
            "the id {id} is in use at {url}: {mend}. To replace that node, first run `mini-raft members --remove {id}`"
        )));
    }
    if let Some(other) = members.iter().find(|member| **member != id && is_there(member)) {
        return Err(refusal(format!(
            "{authority} is the address of {other}: correct --advertise-url, or first run `mini-raft members --remove \
             {other}`"
        )));
    }
    ask_members(app, status, id).await
}

async fn relocate(app: &App, applicant: &Applicant) -> Result<(), Problem> {
    let Applicant { id, ref authority, .. } = *applicant;
    let Some(before) = app.addresses().authority_of(id) else {
        return Err(admin::unknown_node(id, "it must join first"));
    };
    if before != *authority {
        ask_members(app, &app.node.status().await.map_err(|failure| failed(app, failure))?, id).await?;
        call_back(app, applicant).await?;
        if identify(app, &before).await.is_ok_and(|other| other.id == id && other.boot != applicant.boot) {
            return Err(refusal(format!("{id} still runs at {before}: stop it there first")));
        }
        app.addresses().redirect(id, authority.clone());
    }
    let status = as_leader(app).await?;
    if app.addresses().book().nodes.get(&id).is_some_and(|address| address.authority == *authority) {
        return Ok(());
    }
    let seen = ask_members(app, &status, id).await?;
    call_back(app, applicant).await?;
    let mut book = next_book(app, &status, applicant, &seen);
    if let Some(address) = book.nodes.get_mut(&id) {
        (address.authority, address.since) = (authority.clone(), book.version);
    }
    commit(app, &book).await?;
    tracing::info!(node = %id, "{id} has moved to {authority}");
    Ok(())
}

/// Keeps these nodes from becoming voters by themselves, before an operator's change takes them out. The caller holds
/// `changing_members`. Returns those that were joining.
pub(super) async fn cancel_joins(app: &App, ids: &[NodeId], uri: &Uri) -> Result<Vec<NodeId>, Problem> {
    confirm_leadership(app).await.map_err(|failure| app.problem(failure, uri))?;
    let book = app.addresses().book();
    let is_joining = |id: &NodeId| book.nodes.get(id).is_some_and(|address| address.joining);
    end_joins(app, ids).await?;
    Ok(ids.iter().copied().filter(is_joining).collect())
}

async fn end_joins(app: &App, ids: &[NodeId]) -> Result<(), Problem> {
    let before = app.addresses().book();
    let mut book = before.clone();
    book.nodes.iter_mut().filter(|(id, _)| ids.contains(id)).for_each(|(_, address)| address.joining = false);
    if book == before {
        return Ok(());
    }
    book.version += 1;
    commit(app, &book).await
}

/// The next version of the book, with the nodes that only `--peers` has named so far, and without a removed node whose
/// address the applicant has taken.
fn next_book(app: &App, status: &ActorStatus, applicant: &Applicant, seen: &SeenDisks) -> AddressBook {
    let mut book = app.addresses().book();
    book.version += 1;
    for (id, authority) in app.addresses().all() {
        if authority == applicant.authority && id != applicant.id && !status.members().contains(&id) {
            retire(&mut book, id, applicant, seen);
            book.nodes.remove(&id);
        } else {
            book.nodes.entry(id).or_insert(Address {
                authority,
                since: book.version,
                disk: None,
                joining: false,
            });
        }
    }
    book
}

/// Notes the disks that a node has had, so that they cannot come back and speak in the name of its successor.
fn retire(book: &mut AddressBook, id: NodeId, applicant: &Applicant, seen: &SeenDisks) {
    let joined_with = book.nodes.get(&id).and_then(|address| address.disk);
    for disk in seen.iter().filter(|(node, _)| *node == id).map(|(_, disk)| *disk).chain(joined_with) {
        if disk != applicant.disk && !book.retired_disks.contains(&disk) {
            book.retired_disks.push(disk);
        }
    }
    book.retired_disks.drain(..book.retired_disks.len().saturating_sub(RETIRED_MAX));
}

async fn commit(app: &App, book: &AddressBook) -> Result<(), Problem> {
    match app.node.write(book.encode()).await {
        Ok(written) if matches!(written.outcome, WriteResult::Replaced { .. }) => Ok(()),
        Ok(_) => Err(try_again("another change of the addresses came first")),
        // A redirect would lack the path of an operator's request.
        Err(failure) => Err(try_again(failed(app, failure).detail())),
    }
}

/// Asks all members but the applicant.
async fn ask_members(app: &App, status: &ActorStatus, applicant: NodeId) -> Result<SeenDisks, Problem> {
    let mut members = status.members();
    members.remove(&applicant);
    ask(app, &members).await
}

/// Refuses to add nodes that could not read the cluster's book.
pub(super) async fn may_add(app: &App, ids: &BTreeSet<NodeId>) -> Result<(), Problem> {
    if app.addresses().book().exists() {
        ask(app, ids).await?;
    }
    Ok(())
}

/// Returns the disks that this node and those nodes have seen: this one may have joined after a node died.
///
/// Refuses if one of them runs a version that cannot read a book. One that is down must not block its replacement.
async fn ask(app: &App, ids: &BTreeSet<NodeId>) -> Result<SeenDisks, Problem> {
    let mut nodes = app.addresses().all();
    nodes.retain(|id, _| *id != app.id() && ids.contains(id));
    let calls =
        nodes.values().map(|node| app.peer_auth.caller().call::<SeenDisks>(node, &MemberRequest::Disks));
    let (mut seen, mut old) = (app.peer_auth.seen_disks(), Vec::new());
    for (id, reply) in nodes.keys().zip(join_all(calls).await) {
        match reply {
            Ok(disks) => seen.extend(disks),
            Err(CallError::OldVersion) => old.push(*id),
            Err(_) => {}
        }
    }
    if old.is_empty() {
        return Ok(seen);
    }
    Err(refusal(format!(
        "an older version of mini-raft runs on {}: update all members first",
        admin::list(&old)
    )))
}

/// Makes sure that the applicant runs now, and that this node reaches it at its address.
async fn call_back(app: &App, applicant: &Applicant) -> Result<(), Problem> {
    let found = identify(app, &applicant.authority).await;
    // This comes after the wait, during which a successor may have joined.
    if app.addresses().is_retired(applicant.disk) {
        return Err(refusal(
            "another node has replaced this one: start it with an empty directory".to_owned(),
        ));
    }
    let (own, url) = (app.id(), app.addresses().url(&applicant.authority));
    let mend = "check --advertise-url and --listen";
    match found {
        Ok(found) if found == *applicant => Ok(()),
        Ok(found) if found.id != applicant.id => {
            Err(refusal(format!("{own} finds {} at {url}: {mend}", found.id)))
        }
        Ok(found) => {
            Err(unreachable(format!("{own} finds another process of {} at {url}: {mend}", found.id)))
        }
        Err(error) => Err(unreachable(format!("{own} calls {url}, which {error}: {mend}"))),
    }
}

async fn identify(app: &App, authority: &str) -> Result<Applicant, CallError> {
    app.peer_auth.caller().call(authority, &MemberRequest::Identify).await
}

/// The status of this node, if it leads. Its book is then the latest.
async fn as_leader(app: &App) -> Result<ActorStatus, Problem> {
    let term = confirm_leadership(app).await.map_err(|failure| failed(app, failure))?;
    let status = app.node.status().await.map_err(|failure| failed(app, failure))?;
    if status.term == term { Ok(status) } else { Err(try_again("leadership has changed")) }
}

/// A linearizable read is answered only by the leader, and only when it has applied all that is committed.
async fn confirm_leadership(app: &App) -> Result<Term, NodeFailure> {
    Ok(app.node.read(Query::Key(String::new()), Consistency::Linearizable).await?.term)
}

/// Takes these steps, but none after the term has ended.
async fn in_term(
    app: &App,
    term: Term,
    steps: impl Future<Output = Result<(), Problem>>,
) -> Result<(), Problem> {
    tokio::select! {
        biased;
        () = app.node.leadership_is(|now, _| now > term) => Err(try_again("leadership has changed")),
        result = steps => result,
    }
}

fn failed(app: &App, failure: NodeFailure) -> Problem {
    Problem::of(failure, app, "")
}

/// The applicant gives up after this answer.
fn refusal(detail: String) -> Problem {
    Problem::new(StatusCode::CONFLICT, "bad_change", detail)
}

fn unreachable(detail: String) -> Problem {
    Problem::new(StatusCode::CONFLICT, "node_unreachable", detail)
}

fn try_again(why: &str) -> Problem {
    Problem::new(StatusCode::CONFLICT, "change_under_way", why).retry_after_ms(500)
}
