//! "Raise the quota".

use super::site::MACHINES;
use super::{Site, Writer, manual};
use crate::fixture::{stderr, until};

#[test]
fn the_quota_is_raised_node_by_node() {
    let mut site = Site::with_cluster("--quota 1MiB");
    let writer = Writer::start(site.client(&MACHINES));
    let large = "head -c 1048576 /dev/zero | mini-raft set large";
    until("a full store", || stderr(&site.run(MACHINES[0], large)).contains("--quota"));

    let [stop, start] = manual::job("Raise the quota");
    for (number, machine) in MACHINES.into_iter().enumerate() {
        let pid = site.nodes.pid(machine).expect("it runs");
        site.done(machine, &stop.replace("PID", &pid.to_string()));
        assert!(site.nodes.until_ended(machine).success());
        site.start(machine, &start.replace("node-0", &format!("node-{number}")));
        site.until(machine, "a ready node", |status| status.ready);
    }
    site.until_done(MACHINES[0], large);
    writer.assert_none_refused();
    writer.finish(site.client(&MACHINES));
}
