//! Metrics in the format that a scraper asks for.

use mini_raft_node::client::ApiRequest;

use crate::fixture::{TestCluster, header};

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
