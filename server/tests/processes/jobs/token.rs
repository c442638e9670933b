//! "Change the client token".

use mini_raft_harness::cluster::token_in;
use mini_raft_node::client::feed::FeedSubscription;
use mini_raft_node::client::{ApiRequest, Authorities, ClusterClient, Http, NodeUrl, Reply};

use super::site::MACHINES;
use super::{Site, Writer, manual};
use crate::fixture::{BlockOn, TIMEOUT, eventually, until};

/// Gives each machine its own file, so that the nodes differ while the operator goes from one to the next.
fn with_own_file(command: &str) -> String {
    command.replace(" client-token", " /var/lib/client-token")
}

fn http_with(site: &mut Site, file: &str) -> Http {
    Http::with(Some(token_in(&site.path(MACHINES[0], file)).expect("a token")), Authorities::none())
}

fn ask(http: &Http, node: &NodeUrl, request: &ApiRequest) -> Reply {
    http.with_new_connections().ask(node, request, TIMEOUT).block_on().expect("an answer")
}

/// Checks that each node passes a request with this token on to each other node.
fn assert_all_serve(http: &Http, nodes: &[NodeUrl]) {
    for (node, number) in nodes.iter().flat_map(|node| (0..3).map(move |number| (node, number))) {
        let request = ApiRequest::get(format!("/v1/cluster/node-{number}/status"));
        until("an answer of another node", || {
            let status = ask(http, node, &request).status;
            assert!(!status.is_client_error(), "{node} to node-{number}: {status}");
            status.is_success()
        });
    }
}

#[test]
fn a_change_of_the_token_refuses_no_write_and_ends_what_the_old_token_began() {
    let mut site = Site::new();
    site.done(MACHINES[0], "mini-raft secret peer-secret && mini-raft secret client-token");
    for (number, machine) in MACHINES.into_iter().enumerate() {
        // Without the end of the line, as some tools write it.
        site.done(machine, "umask 077 && tr -d '\\n' < client-token > /var/lib/client-token");
        let start = format!("{} --client-token-file client-token", Site::first_start(number));
        site.start(machine, &with_own_file(&start));
    }
    let nodes = MACHINES.map(|machine| site.url(machine));
    let old = http_with(&mut site, "client-token");
    let client = |http: &Http| ClusterClient::over(http.with_new_connections(), nodes.to_vec(), TIMEOUT);
    let old_writer = Writer::start(client(&old));
    for machine in MACHINES {
        site.until(machine, "a ready node", |status| status.ready);
    }
    let watch = |http| {
        eventually("a stream", || FeedSubscription::watch(http, &nodes[0], "watched", None).block_on().ok())
    };
    let mut old_stream = watch(&old);

    let [make, accept_both, accept_new] = manual::job("Change the client token");
    site.done(MACHINES[0], &make);
    let new = http_with(&mut site, "new-token");
    for machine in MACHINES {
        site.done(machine, &with_own_file(&accept_both));
        site.nodes.until_logged(machine, "accepts two tokens");
        assert_all_serve(&old, &nodes);
    }
    let mut new_stream = watch(&new);
    let status_of = |http| ask(http, &nodes[0], &ApiRequest::get("/v1/status".to_owned())).status.as_u16();
    assert_eq!([status_of(&old), status_of(&new)], [200, 200]);
    old_writer.assert_none_refused();
    old_writer.finish(client(&new));

    let new_writer = Writer::start(client(&new));
    for machine in MACHINES {
        site.done(machine, &with_own_file(&accept_new));
        site.nodes.until_logged(machine, "accepts one token");
        assert_all_serve(&new, &nodes);
    }
    assert_eq!([status_of(&old), status_of(&new)], [401, 200]);
    let refusal = ask(&old, &nodes[0], &ApiRequest::get("/v1/kv/a".to_owned()));
    assert_eq!(refusal.headers["www-authenticate"], r#"Bearer realm="mini-raft", error="invalid_token""#);
    site.done(
        MACHINES[0],
        "mini-raft set watched 1 --timeout 60 --url http://10.0.0.1:8000 --client-token-file new-token",
    );
    assert_eq!(old_stream.next().block_on(), Err("the connection was closed".to_owned()));
    new_stream.next().block_on().expect("this stream goes on");

    site.done(MACHINES[0], ": > /var/lib/client-token && systemctl reload mini-raft");
    site.nodes.until_logged(MACHINES[0], "the client token stays as it was");
    assert_all_serve(&new, &nodes);
    new_writer.assert_none_refused();
    new_writer.finish(client(&new));
}
