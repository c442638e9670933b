//! Metrics: their formats, their labels, and when they exist.

use mini_raft_node::client::ApiRequest;

use crate::fixture::{TestCluster, eventually, header, until};

#[test]
fn metrics_come_in_the_form_that_the_scraper_asks_for() {
    let test = TestCluster::start(1, &[]);
    let classic = test.fetch("node-0", "/metrics");
    assert_eq!(header(&classic, "content-type"), "text/plain; version=0.0.4; charset=utf-8");
    let text = String::from_utf8(classic.body.to_vec()).expect("UTF-8");
    assert!(text.contains("\n# TYPE raft_elections_total counter\nraft_elections_total 1\n"), "{text}");
    assert!(!text.contains("# EOF") && !text.contains("# UNIT"), "{text}");

    let asked = "application/openmetrics-text;version=1.0.0;q=0.6,text/plain;version=0.0.4;q=0.3,*/*;q=0.2";
    let open_metrics = test.ask("node-0", &ApiRequest::get("/metrics".to_owned()).with("accept", asked));
    let kind = "application/openmetrics-text; version=1.0.0; charset=utf-8";
    assert_eq!(header(&open_metrics, "content-type"), kind);
    let text = String::from_utf8(open_metrics.body.to_vec()).expect("UTF-8");
    assert!(text.contains("\n# TYPE raft_elections counter\nraft_elections_total 1\n"), "{text}");
    assert!(text.ends_with("\n# EOF\n"), "{text}");
}

fn metrics_of(test: &TestCluster, id: &str) -> String {
    let reply = eventually("metrics", || test.try_ask(id, &ApiRequest::get("/metrics".to_owned())).ok());
    String::from_utf8(reply.body.to_vec()).expect("UTF-8")
}

#[test]
fn no_label_comes_from_a_client() {
    let test = TestCluster::start(1, &[]);
    for path in ["/", "/INVENTED", "/v1/kv/INVENTED", "/v1/cluster/INVENTED/INVENTED", "/raft/v1/hello"] {
        for method in ["INVENTED", "GET"] {
            let method = method.parse().expect("a method");
            test.ask("node-0", &ApiRequest::write_once(method, path.to_owned(), "".into()));
        }
    }
    let text = metrics_of(&test, "node-0");
    assert!(text.contains(r#"method="OTHER""#) && !text.contains("INVENTED"), "{text}");
}

#[test]
fn a_node_that_waits_to_found_or_to_join_has_no_leader_and_counts_from_zero() {
    let test = TestCluster::unstarted(3);
    test.spawn("node-0");
    let (own, absent) = (test.url("node-1"), test.url("node-2"));
    let mut join = test.command(&["node", "--id=node-1", "--data=new", "--listen", own.authority()]);
    join.args(["--advertise-url", own.as_str(), "--join", absent.as_str(), "--peer-secret-file"]);
    test.spawn_command("node-1", join.arg(test.dir().join("secret")));
    for id in ["node-0", "node-1"] {
        let text = metrics_of(&test, id);
        for name in
            ["ready", "has_leader", "leader_changes_total", r#"rejected_frames_total{code="not_authentic"}"#]
        {
            assert!(text.contains(&format!("\nraft_{name} 0\n")), "{id} lacks {name}: {text}");
        }
        assert_eq!(["/livez", "/readyz"].map(|path| test.fetch(id, path).status.as_u16()), [200, 503]);
    }
}

/// The cluster then survives no further failure, although all nodes run and know the leader.
#[test]
fn a_node_that_does_not_vote_is_not_ready() {
    let test = TestCluster::start(3, &[]);
    test.put("key", "v");
    test.all_equal();
    until("readiness", || metrics_of(&test, "node-2").contains("\nraft_ready 1\n"));
    test.kill("node-2");
    test.wipe("node-2");
    test.spawn("node-2");
    test.until("node-2", "word of the loss", |status| status.forgetful);
    let text = eventually("a leader", || {
        Some(metrics_of(&test, "node-2")).filter(|text| text.contains("\nraft_has_leader 1\n"))
    });
    assert!(text.contains("\nraft_ready 0\n"), "{text}");
}
