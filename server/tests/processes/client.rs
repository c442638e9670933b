//! The client against fake nodes: which requests it retries, which node it asks, and which error it returns.

use std::assert_matches;
use std::time::Duration;

use bytes::Bytes;
use mini_raft_node::client::admin::MembersChange;
use mini_raft_node::client::kv::{RequestedConsistency, WriteCondition};
use mini_raft_node::client::{CallFailure, ClusterClient, NodeUrl, REPEAT_SPAN};
use mini_raft_node::store::REQUEST_KEPT_MS;

use super::fake_nodes::{Act, STATUS_OF_NODE_0, fake, ok, problem, redirect, stranger};
use crate::fixture::Ports;

/// The URL of a port on which no process listens.
fn nobody() -> NodeUrl {
    NodeUrl::local(Ports::claim(1).first)
}

fn client(nodes: &[&NodeUrl], timeout_ms: u64) -> ClusterClient {
    ClusterClient::new(nodes.iter().map(|&url| url.clone()).collect(), Duration::from_millis(timeout_ms))
}

const LONG: u64 = 20_000;

#[tokio::test]
async fn a_redirect_is_followed_to_the_leader_and_remembered() {
    let (leader, of_leader) = fake(vec![ok("v")]).await;
    let (follower, of_follower) = fake(vec![redirect(&leader)]).await;
    let mut client = client(&[&follower, &nobody(), &leader], LONG);
    for _ in 0..2 {
        let found =
            client.get("a/b", RequestedConsistency::Linearizable).await.expect("an answer").expect("a value");
        assert_eq!(found.value, "v");
        assert_eq!((found.etag.as_str(), found.served.index), ("\"7\"", Some(9)));
    }
    assert_eq!(of_follower.asked().len(), 1);
    let asked: Vec<String> = of_leader.asked().into_iter().map(|asked| asked.what).collect();
    assert_eq!(asked, ["GET /v1/kv/a%2Fb?consistency=linearizable"; 2]);
}

/// A node names addresses in a redirect, in an error, and in its status. Behind a tunnel, they lead elsewhere.
#[tokio::test]
async fn no_address_is_taken_from_a_node() {
    let (local, of_local) = fake(vec![ok("")]).await;
    let names_leader = format!(r#"{{"code":"stopping","outcome":"not_applied","leader_url":"{local}"}}"#);
    let no_leader = problem(503, "no_leader", "not_applied");
    for refusal in [redirect(&local), Act::Answer(503, vec![], names_leader), no_leader] {
        for others in [&[][..], &[&nobody()]] {
            let (tunnel, of_tunnel) = fake(vec![refusal.clone(), ok("")]).await;
            of_tunnel.is(&format!(
                r#"{{"id":"node-1","role":"follower","term":3,"commit_index":9,"last_applied":9,"last_index":9,
                    "peers":[{{"id":"node-0","url":"{local}"}},{{"id":"node-1","url":"{tunnel}"}}]}}"#
            ));
            let mut client = client(&[&[&tunnel], others].concat(), LONG);
            client.set("a", Bytes::new(), &WriteCondition::Always).await.expect("an answer");
            assert_eq!((of_local.asked(), of_local.signs_of_life()), (vec![], 0));
        }
    }
}

#[tokio::test]
async fn the_leader_is_preferred_under_another_address_than_its_own() {
    let (mapped, of_mapped) = fake(vec![ok("v")]).await;
    of_mapped.is(STATUS_OF_NODE_0);
    let (follower, _) = fake(vec![redirect(&nobody())]).await;
    let found = client(&[&follower, &mapped], LONG).get("a", RequestedConsistency::Linearizable).await;
    assert!(found.expect("the leader answers").is_some());
}

/// The leader is not among the URLs, or its tunnel is closed, or its address is that of a tunnel to this follower.
#[tokio::test]
async fn a_follower_forwards_all_requests_if_the_leader_is_out_of_reach() {
    let closed = nobody();
    for case in 0..3 {
        let (follower, of_follower) = fake(vec![ok("")]).await;
        let named = [&nobody(), &closed, &follower][case].clone();
        of_follower.only(Act::RedirectOrForward(named));
        let mut client = client(&[&follower, &closed], LONG);
        for _ in 0..2 {
            client.get("a", RequestedConsistency::Linearizable).await.expect("it is forwarded");
        }
        let asked = of_follower.asked();
        assert!(asked[0].wants_redirect && asked.iter().rev().take(2).all(|asked| !asked.wants_redirect));
    }
}

#[tokio::test]
async fn a_follower_forwards_if_crossed_tunnels_redirect_to_each_other() {
    let (one, of_one) = fake(vec![ok("")]).await;
    let (other, _) = fake(vec![Act::RedirectOrForward(one.clone())]).await;
    of_one.only(Act::RedirectOrForward(other.clone()));
    client(&[&one, &other], LONG)
        .get("a", RequestedConsistency::Linearizable)
        .await
        .expect("it is forwarded");
}

/// Nodes that were removed from the cluster may name leaders of the past for ever.
#[tokio::test]
async fn nodes_that_name_wrong_leaders_do_not_hide_the_right_one() {
    let (former, _) = fake(vec![problem(503, "no_leader", "not_applied")]).await;
    let (removed, _) = fake(vec![redirect(&former)]).await;
    let (leader, _) = fake(vec![ok("v")]).await;
    let found =
        client(&[&former, &removed, &leader], LONG).get("a", RequestedConsistency::Linearizable).await;
    assert!(found.expect("the last node leads").is_some());

    let (one, of_one) = fake(vec![ok("")]).await;
    let (other, _) = fake(vec![redirect(&one)]).await;
    of_one.only(redirect(&other));
    let found = client(&[&one, &other, &leader], LONG).get("a", RequestedConsistency::Linearizable).await;
    assert!(found.expect("the last node leads").is_some());
}

#[tokio::test]
async fn a_node_that_is_gone_is_passed_over() {
    let (alive, _) = fake(vec![ok("v")]).await;
    let mut client = client(&[&nobody(), &alive], LONG);
    assert!(client.get("a", RequestedConsistency::Stale).await.expect("an answer").is_some());
}

#[tokio::test]
async fn a_write_that_was_not_answered_is_sent_again_with_the_same_key() {
    let (stopped, of_stopped) = fake(vec![Act::Hang]).await;
    let (late, of_late) = fake(vec![problem(504, "timeout", "unknown"), ok("")]).await;
    let mut client = client(&[&stopped, &late], 2_000);
    let written = client.set("a", Bytes::from("1"), &WriteCondition::Always).await.expect("an answer");
    assert_eq!(written.expect("no condition").mod_index, Some(7));
    let keys: Vec<Option<String>> =
        of_stopped.asked().into_iter().chain(of_late.asked()).map(|asked| asked.key).collect();
    assert!(keys.len() >= 3 && keys[0].is_some(), "{keys:?}");
    assert!(keys.iter().all(|key| *key == keys[0]), "one request, one key: {keys:?}");
}

#[tokio::test]
async fn a_write_is_a_post_that_names_what_it_does() {
    let (node, of_node) = fake(vec![ok(""), ok("")]).await;
    let mut client = client(&[&node], LONG);
    client.set("a", Bytes::from("1"), &WriteCondition::Absent).await.expect("an answer");
    client.delete("a", &WriteCondition::Always).await.expect("an answer");
    let asked = of_node.asked();
    let what: Vec<&str> = asked.iter().map(|asked| asked.what.as_str()).collect();
    assert_eq!(what, ["POST /v1/kv/a"; 2]);
    let has = |at: usize, name: &str, value: &str| asked[at].headers.contains(&(name.into(), value.into()));
    assert!(has(0, "raft-write", "put") && has(0, "if-none-match", "*") && has(0, "content-length", "1"));
    assert!(has(1, "raft-write", "delete") && has(1, "content-length", "6"));
    assert!(asked.iter().all(|asked| asked.key.is_some()));
}

/// A proxy does not repeat a `POST` when its node dies, so the client must.
#[tokio::test]
async fn a_write_is_sent_again_after_the_error_of_a_proxy_which_leaves_it_in_doubt() {
    for status in [502, 504] {
        let (proxy, of_proxy) = fake(vec![stranger(status), ok("")]).await;
        let written = client(&[&proxy], LONG).set("a", Bytes::new(), &WriteCondition::Always).await;
        assert!(written.expect("an answer").is_some());
        let asked = of_proxy.asked();
        assert!(asked.len() == 2 && asked[0].key == asked[1].key, "{asked:?}");

        let (proxy, _) = fake(vec![stranger(status), problem(507, "quota_exceeded", "not_applied")]).await;
        let refused = client(&[&proxy], LONG).set("a", Bytes::new(), &WriteCondition::Always).await;
        assert_matches!(refused, Err(CallFailure::Unknown(_)));
    }
}

/// A large value takes time. Sending it again and again would only add to the load of a busy node.
#[tokio::test]
async fn a_node_that_lives_is_waited_for() {
    let (busy, of_busy) = fake(vec![Act::Slow(4, ""), problem(503, "no_leader", "not_applied")]).await;
    let (other, of_other) = fake(vec![problem(503, "no_leader", "not_applied")]).await;
    let written = client(&[&busy, &other], 4_000).set("a", Bytes::from("1"), &WriteCondition::Always).await;
    assert!(written.expect("an answer").is_some());
    assert_eq!((of_busy.asked().len(), of_other.asked().len()), (1, 0));
}

/// "Did not answer" alone would make users look for a fault in the network.
#[tokio::test]
async fn the_error_says_that_a_node_is_still_loading_its_log() {
    let (node, of_node) = fake(vec![Act::Slow(usize::MAX / 2, "")]).await;
    of_node.is(r#"{"id":"node-0","role":"leader","term":3,"commit_index":9,"last_applied":4,"last_index":9,
            "loading":{"doing":"applying","done":4,"total":10}}"#);
    let failure =
        client(&[&node], 4_000).set("a", Bytes::new(), &WriteCondition::Always).await.expect_err("it loads");
    assert!(failure.to_string().contains("it is applying its log, 40 %"), "{failure}");
}

#[tokio::test]
async fn a_request_without_idempotency_key_is_retried_only_if_it_had_no_effect() {
    let (node, of_node) =
        fake(vec![problem(503, "no_leader", "not_applied"), problem(504, "timeout", "unknown")]).await;
    let failure = client(&[&node], LONG).transfer(None).await.expect_err("nobody knows");
    assert_matches!(failure, CallFailure::Unknown(_));
    assert_eq!(of_node.asked().len(), 2, "after an unknown outcome it is not asked again");
}

/// A paused process would accept the request, and perhaps process it later.
#[tokio::test]
async fn a_request_without_idempotency_key_goes_only_to_a_responsive_node() {
    let (stopped, of_stopped) = fake(vec![Act::Hang]).await;
    let (leader, of_leader) = fake(vec![ok(r#"{"leader":"node-1"}"#)]).await;
    let done = client(&[&stopped, &leader], LONG).transfer(None).await;
    assert_eq!((of_stopped.asked().len(), of_leader.asked().len()), (0, 1), "{done:?}");
}

#[tokio::test]
async fn when_all_refuse_for_the_whole_time_it_is_certain_that_nothing_was_done() {
    // With two nodes, the time ends during a request for the status, so no write is under way.
    let refusal = problem(503, "no_leader", "not_applied");
    let (node, of_node) = fake(vec![refusal.clone(), refusal, Act::Hang]).await;
    for url in [node, nobody()] {
        let done = client(&[&url, &nobody()], 1_000).set("a", Bytes::new(), &WriteCondition::Always).await;
        assert_matches!(done, Err(CallFailure::Unavailable(_)));
    }
    assert!(of_node.asked().len() > 1);
}

#[tokio::test]
async fn one_attempt_without_an_answer_makes_the_outcome_unknown() {
    let (node, _) = fake(vec![Act::Hang, problem(503, "no_leader", "not_applied")]).await;
    let failure = client(&[&node], 2_000)
        .set("a", Bytes::new(), &WriteCondition::Always)
        .await
        .expect_err("there is no leader");
    assert_matches!(failure, CallFailure::Unknown(_));
}

/// The refusal of a retry says nothing about the attempt before it, which may have taken effect.
#[tokio::test]
async fn a_refusal_after_an_attempt_without_an_answer_leaves_the_outcome_unknown() {
    for (status, code) in [(400, "bad_request"), (403, "forbidden"), (404, ""), (413, "too_large")] {
        let (node, _) = fake(vec![Act::Hang, problem(status, code, "not_applied")]).await;
        let failure = client(&[&node], 2_000)
            .set("a", Bytes::new(), &WriteCondition::Always)
            .await
            .expect_err("it is refused");
        assert_matches!(failure, CallFailure::Unknown(_), "{status}");
    }
}

/// The first attempt waits for room on the disk, and takes effect when there is some.
#[tokio::test]
async fn a_full_disk_after_an_attempt_without_an_answer_is_asked_again() {
    let full = problem(507, "disk_full", "not_applied");
    let (node, of_node) = fake(vec![Act::Hang, full.clone()]).await;
    let failure = client(&[&node], 2_000)
        .set("a", Bytes::new(), &WriteCondition::Always)
        .await
        .expect_err("it is full");
    assert_matches!(failure, CallFailure::Unknown(_));
    assert!(of_node.asked().len() > 2, "it is asked for the whole time");
    let (node, _) = fake(vec![Act::Hang, full, ok("")]).await;
    let written = client(&[&node], 2_000).set("a", Bytes::new(), &WriteCondition::Always).await;
    assert!(written.expect("there is room").is_some());
}

/// Only deletes make room in a full store, so the client says at once what it knows.
#[tokio::test]
async fn a_full_store_is_not_asked_again() {
    let (node, _) = fake(vec![Act::Hang, problem(507, "quota_exceeded", "not_applied"), ok("")]).await;
    let written = client(&[&node], 2_000).set("a", Bytes::new(), &WriteCondition::Always).await;
    assert_matches!(written, Err(CallFailure::Unknown(_)));
}

/// A web server, such as `mini-raft lab`, answers 200 or 404 to everything.
#[tokio::test]
async fn an_answer_from_another_program_is_not_a_result() {
    let lab = Act::Answer(404, vec![], r#"{"code":"not_found","outcome":"not_applied"}"#.to_owned());
    for act in [stranger(200), stranger(404), lab] {
        let (url, of_stranger) = fake(vec![act]).await;
        let mut client = client(&[&url], LONG);
        let read = client.get("a", RequestedConsistency::Linearizable).await.map(drop);
        let written = client.set("a", Bytes::new(), &WriteCondition::Always).await.map(drop);
        let deleted = client.delete("a", &WriteCondition::Always).await.map(drop);
        let listed = client.list("", 1, None).await.map(drop);
        for result in [read, written, deleted, listed] {
            let failure = result.expect_err("it is not a node");
            assert!(failure.to_string().contains("is not the answer of a node"), "{failure}");
            assert_matches!(failure, CallFailure::Refused(_));
        }
        assert_eq!(of_stranger.asked().len(), 4);
        let (node, _) = fake(vec![ok("v")]).await;
        let found = self::client(&[&url, &node], LONG).get("a", RequestedConsistency::Linearizable).await;
        assert!(found.expect("the other address is right").is_some());
    }
}

/// The state machine gives the same answer to all attempts with one idempotency key.
#[tokio::test]
async fn a_remembered_outcome_is_certain_whatever_came_before_it() {
    for (status, code) in [(404, "not_found"), (412, "precondition_failed"), (422, "idempotency_conflict")] {
        let (node, _) = fake(vec![Act::Hang, problem(status, code, "not_applied")]).await;
        let failure = client(&[&node], 2_000)
            .set("a", Bytes::new(), &WriteCondition::Always)
            .await
            .expect_err("it is refused");
        assert_matches!(&failure, CallFailure::Refused(problem) if problem.code == code);
    }
}

#[tokio::test]
async fn a_read_that_fails_changed_nothing() {
    let (node, _) = fake(vec![Act::Hang]).await;
    let failure =
        client(&[&node], 100).get("a", RequestedConsistency::Lease).await.expect_err("nobody answers");
    assert_matches!(failure, CallFailure::Unavailable(_));
}

#[tokio::test]
async fn a_refusal_is_final() {
    for (status, code) in
        [(400, "bad_request"), (413, "too_large"), (422, "idempotency_conflict"), (507, "disk_full")]
    {
        let (node, of_node) = fake(vec![problem(status, code, "not_applied")]).await;
        let failure = client(&[&node], LONG)
            .set("a", Bytes::new(), &WriteCondition::Always)
            .await
            .expect_err("it is refused");
        assert_matches!(&failure, CallFailure::Refused(problem) if problem.code == code);
        assert_eq!(failure.to_string(), "told to");
        assert_eq!(of_node.asked().len(), 1);
    }
}

#[tokio::test]
async fn a_condition_that_is_not_true_and_a_missing_key_are_not_failures() {
    let (node, of_node) = fake(vec![problem(412, "precondition_failed", "not_applied")]).await;
    let mut client = client(&[&node], LONG);
    let unchanged = WriteCondition::Unchanged("\"3\"".to_owned());
    assert_eq!(client.set("a", Bytes::new(), &unchanged).await.expect("an answer"), None);
    assert_eq!(client.set("a", Bytes::new(), &WriteCondition::Absent).await.expect("an answer"), None);
    let has = |index: usize, name: &str, value: &str| {
        of_node.asked()[index].headers.contains(&(name.to_owned(), value.to_owned()))
    };
    assert!(has(0, "if-match", "\"3\"") && has(1, "if-none-match", "*"));
    of_node.only(problem(404, "not_found", "not_applied"));
    assert_eq!(client.get("a", RequestedConsistency::Stale).await.expect("an answer"), None);
    assert_eq!(client.delete("a", &WriteCondition::Always).await.expect("an answer"), None);
}

#[tokio::test]
async fn a_retry_that_meets_its_first_attempt_under_way_waits_for_it() {
    let (node, of_node) = fake(vec![problem(409, "request_under_way", "unknown"), ok("")]).await;
    let written = client(&[&node], LONG).set("a", Bytes::new(), &WriteCondition::Always).await;
    assert!(written.expect("an answer").is_some());
    assert_eq!(of_node.asked().len(), 2);
}

/// The change before will end, and this one had no effect yet. The client waits for the same node, because no
/// other one could do it sooner.
#[tokio::test]
async fn a_change_of_the_members_waits_for_the_one_before() {
    let members = r#"{"voters":["node-0"],"learners":[],"index":9}"#;
    let (node, of_node) = fake(vec![problem(409, "change_under_way", "not_applied"), ok(members)]).await;
    let changed = client(&[&node, &nobody()], LONG).change_members(&MembersChange::default()).await;
    assert_eq!(changed.expect("an answer").index, 9);
    assert_eq!(of_node.asked().len(), 2);
}

#[tokio::test]
async fn values_that_are_not_text_come_back_as_they_were() {
    let items = r#"{"items":[{"key":"a","value":"é","mod_index":1},{"key":"b","value_base64":"/wA=","mod_index":2}],"next_cursor":"b"}"#;
    let (node, of_node) = fake(vec![ok(items)]).await;
    let page = client(&[&node], LONG).list("p/", 2, Some("x y")).await.expect("an answer");
    let values: Vec<_> = page.items.iter().map(|item| item.bytes().expect("a value")).collect();
    assert_eq!(values, ["é".as_bytes().to_vec(), vec![0xff, 0]]);
    assert_eq!(page.next_cursor.as_deref(), Some("b"));
    assert_eq!(of_node.asked()[0].what, "GET /v1/kv?limit=2&prefix=p%2F&cursor=x%20y");
}

#[test]
fn a_cluster_remembers_a_request_for_longer_than_it_is_repeated() {
    assert!(REPEAT_SPAN < Duration::from_millis(REQUEST_KEPT_MS));
}

/// Each would take three eighths of the timeout, if the client asked them in turn.
#[tokio::test]
async fn only_the_first_of_many_hanging_nodes_gets_the_request() {
    let mut nodes = Vec::new();
    for act in [Act::Hang, Act::Hang, Act::Hang, Act::Hang, problem(503, "no_leader", "not_applied"), ok("v")]
    {
        nodes.push(fake(vec![act]).await);
    }
    let urls: Vec<&NodeUrl> = nodes.iter().map(|(url, _)| url).collect();
    let found = client(&urls, 8_000).get("a", RequestedConsistency::Linearizable).await;
    assert!(found.expect("the last node leads").is_some());
    assert_eq!(nodes[..4].iter().map(|(_, node)| node.asked().len()).sum::<usize>(), 1);
}

/// Without its identity, a backup could be replaced by that of another cluster.
#[tokio::test]
async fn a_backup_waits_for_the_identity_or_fails() {
    let (node, of_node) = fake(vec![ok(r#"{"items":[],"next_cursor":null}"#)]).await;
    let mut bytes = Vec::new();
    let failure =
        client(&[&node], 2_000).backup(&mut bytes, |_, _| {}, |_, _| {}).await.expect_err("no status");
    assert!(failure.to_string().contains("cannot learn the cluster's identity"), "{failure}");
    assert!(bytes.is_empty() && of_node.signs_of_life() > 1);
}
